import * as $protobuf from "protobufjs";
import Long = require("long");
/** Namespace kvorum. */
export namespace kvorum {

    /** Namespace backup. */
    namespace backup {

        /** Namespace v1. */
        namespace v1 {

            /** Properties of a SaveRequest. */
            interface ISaveRequest {

                /** SaveRequest database */
                database?: (string|null);
            }

            /** Represents a SaveRequest. */
            class SaveRequest implements ISaveRequest {

                /**
                 * Constructs a new SaveRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.backup.v1.ISaveRequest);

                /** SaveRequest database. */
                public database: string;

                /**
                 * Encodes the specified SaveRequest message. Does not implicitly {@link kvorum.backup.v1.SaveRequest.verify|verify} messages.
                 * @param message SaveRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.backup.v1.ISaveRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SaveRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SaveRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.backup.v1.SaveRequest;
            }

            /** Properties of a SaveResponse. */
            interface ISaveResponse {

                /** SaveResponse data */
                data?: (Uint8Array|null);
            }

            /** Represents a SaveResponse. */
            class SaveResponse implements ISaveResponse {

                /**
                 * Constructs a new SaveResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.backup.v1.ISaveResponse);

                /** SaveResponse data. */
                public data: Uint8Array;

                /**
                 * Encodes the specified SaveResponse message. Does not implicitly {@link kvorum.backup.v1.SaveResponse.verify|verify} messages.
                 * @param message SaveResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.backup.v1.ISaveResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SaveResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SaveResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.backup.v1.SaveResponse;
            }
        }
    }
}
