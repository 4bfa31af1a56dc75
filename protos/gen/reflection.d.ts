import * as $protobuf from "protobufjs";
import Long = require("long");
/** Namespace grpc. */
export namespace grpc {

    /** Namespace reflection. */
    namespace reflection {

        /** Namespace v1. */
        namespace v1 {

            /** Properties of a Question. */
            interface IQuestion {

                /** Question host */
                host?: (string|null);

                /** Question fileByFilename */
                fileByFilename?: (string|null);

                /** Question fileContainingSymbol */
                fileContainingSymbol?: (string|null);

                /** Question fileContainingExtension */
                fileContainingExtension?: (Uint8Array|null);

                /** Question allExtensionNumbersOfType */
                allExtensionNumbersOfType?: (string|null);

                /** Question listServices */
                listServices?: (string|null);
            }

            /** Represents a Question. */
            class Question implements IQuestion {

                /**
                 * Constructs a new Question.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IQuestion);

                /** Question host. */
                public host: string;

                /** Question fileByFilename. */
                public fileByFilename?: (string|null);

                /** Question fileContainingSymbol. */
                public fileContainingSymbol?: (string|null);

                /** Question fileContainingExtension. */
                public fileContainingExtension?: (Uint8Array|null);

                /** Question allExtensionNumbersOfType. */
                public allExtensionNumbersOfType?: (string|null);

                /** Question listServices. */
                public listServices?: (string|null);

                /** Question kind. */
                public kind?: ("fileByFilename"|"fileContainingSymbol"|"fileContainingExtension"|"allExtensionNumbersOfType"|"listServices");

                /**
                 * Encodes the specified Question message. Does not implicitly {@link grpc.reflection.v1.Question.verify|verify} messages.
                 * @param message Question message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: grpc.reflection.v1.IQuestion, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Question message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Question
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.Question;
            }

            /** Properties of an Answer. */
            interface IAnswer {

                /** Answer validHost */
                validHost?: (string|null);

                /** Answer originalRequest */
                originalRequest?: (Uint8Array|null);

                /** Answer files */
                files?: (grpc.reflection.v1.IFiles|null);

                /** Answer services */
                services?: (grpc.reflection.v1.IServices|null);

                /** Answer refusal */
                refusal?: (grpc.reflection.v1.IRefusal|null);
            }

            /** Represents an Answer. */
            class Answer implements IAnswer {

                /**
                 * Constructs a new Answer.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IAnswer);

                /** Answer validHost. */
                public validHost: string;

                /** Answer originalRequest. */
                public originalRequest: Uint8Array;

                /** Answer files. */
                public files?: (grpc.reflection.v1.IFiles|null);

                /** Answer services. */
                public services?: (grpc.reflection.v1.IServices|null);

                /** Answer refusal. */
                public refusal?: (grpc.reflection.v1.IRefusal|null);

                /** Answer kind. */
                public kind?: ("files"|"services"|"refusal");

                /**
                 * Encodes the specified Answer message. Does not implicitly {@link grpc.reflection.v1.Answer.verify|verify} messages.
                 * @param message Answer message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: grpc.reflection.v1.IAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Answer message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Answer
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.Answer;
            }

            /** Properties of a Files. */
            interface IFiles {

                /** Files descriptors */
                descriptors?: (Uint8Array[]|null);
            }

            /** Represents a Files. */
            class Files implements IFiles {

                /**
                 * Constructs a new Files.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IFiles);

                /** Files descriptors. */
                public descriptors: Uint8Array[];

                /**
                 * Encodes the specified Files message. Does not implicitly {@link grpc.reflection.v1.Files.verify|verify} messages.
                 * @param message Files message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: grpc.reflection.v1.IFiles, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Files message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Files
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.Files;
            }

            /** Properties of a Services. */
            interface IServices {

                /** Services services */
                services?: (grpc.reflection.v1.IService[]|null);
            }

            /** Represents a Services. */
            class Services implements IServices {

                /**
                 * Constructs a new Services.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IServices);

                /** Services services. */
                public services: grpc.reflection.v1.IService[];

                /**
                 * Encodes the specified Services message. Does not implicitly {@link grpc.reflection.v1.Services.verify|verify} messages.
                 * @param message Services message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: grpc.reflection.v1.IServices, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Services message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Services
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.Services;
            }

            /** Properties of a Service. */
            interface IService {

                /** Service name */
                name?: (string|null);
            }

            /** Represents a Service. */
            class Service implements IService {

                /**
                 * Constructs a new Service.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IService);

                /** Service name. */
                public name: string;

                /**
                 * Encodes the specified Service message. Does not implicitly {@link grpc.reflection.v1.Service.verify|verify} messages.
                 * @param message Service message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: grpc.reflection.v1.IService, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Service message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Service
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.Service;
            }

            /** Properties of a Refusal. */
            interface IRefusal {

                /** Refusal code */
                code?: (number|null);

                /** Refusal message */
                message?: (string|null);
            }

            /** Represents a Refusal. */
            class Refusal implements IRefusal {

                /**
                 * Constructs a new Refusal.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IRefusal);

                /** Refusal code. */
                public code: number;

                /** Refusal message. */
                public message: string;

                /**
                 * Encodes the specified Refusal message. Does not implicitly {@link grpc.reflection.v1.Refusal.verify|verify} messages.
                 * @param message Refusal message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: grpc.reflection.v1.IRefusal, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Refusal message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Refusal
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.Refusal;
            }
        }
    }
}
