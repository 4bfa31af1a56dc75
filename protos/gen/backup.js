/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars*/
import $protobuf from "protobufjs/minimal.js";
import { readerOf as $readerOf } from "../message-reader.ts";
import { MessageWriter as $Writer } from "../message-writer.ts";

// Common aliases
const $Reader = $protobuf.Reader, $util = $protobuf.util;

const $number = (value) => (typeof value === 'number' ? value : value.toNumber());

// Exported root namespace
const $root = $protobuf.roots["backup"] || ($protobuf.roots["backup"] = {});

export const kvorum = $root.kvorum = (() => {

    /**
     * Namespace kvorum.
     * @exports kvorum
     * @namespace
     */
    const kvorum = {};

    kvorum.backup = (function() {

        /**
         * Namespace backup.
         * @memberof kvorum
         * @namespace
         */
        const backup = {};

        backup.v1 = (function() {

            /**
             * Namespace v1.
             * @memberof kvorum.backup
             * @namespace
             */
            const v1 = {};

            v1.SaveRequest = (function() {

                /**
                 * Properties of a SaveRequest.
                 * @memberof kvorum.backup.v1
                 * @interface ISaveRequest
                 * @property {string|null} [database] SaveRequest database
                 */

                /**
                 * Constructs a new SaveRequest.
                 * @memberof kvorum.backup.v1
                 * @classdesc Represents a SaveRequest.
                 * @implements ISaveRequest
                 * @constructor
                 * @param {kvorum.backup.v1.ISaveRequest=} [properties] Properties to set
                 */
                function SaveRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SaveRequest database.
                 * @member {string} database
                 * @memberof kvorum.backup.v1.SaveRequest
                 * @instance
                 */
                SaveRequest.prototype.database = "";

                /**
                 * Encodes the specified SaveRequest message. Does not implicitly {@link kvorum.backup.v1.SaveRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.backup.v1.SaveRequest
                 * @static
                 * @param {kvorum.backup.v1.ISaveRequest} message SaveRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SaveRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.database != null && Object.hasOwnProperty.call(message, "database"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.database);
                    return writer;
                };

                /**
                 * Decodes a SaveRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.backup.v1.SaveRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.backup.v1.SaveRequest} SaveRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SaveRequest.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.backup.v1.SaveRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.database = reader.string();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SaveRequest;
            })();

            v1.SaveResponse = (function() {

                /**
                 * Properties of a SaveResponse.
                 * @memberof kvorum.backup.v1
                 * @interface ISaveResponse
                 * @property {Uint8Array|null} [data] SaveResponse data
                 */

                /**
                 * Constructs a new SaveResponse.
                 * @memberof kvorum.backup.v1
                 * @classdesc Represents a SaveResponse.
                 * @implements ISaveResponse
                 * @constructor
                 * @param {kvorum.backup.v1.ISaveResponse=} [properties] Properties to set
                 */
                function SaveResponse(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SaveResponse data.
                 * @member {Uint8Array} data
                 * @memberof kvorum.backup.v1.SaveResponse
                 * @instance
                 */
                SaveResponse.prototype.data = $util.newBuffer([]);

                /**
                 * Encodes the specified SaveResponse message. Does not implicitly {@link kvorum.backup.v1.SaveResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.backup.v1.SaveResponse
                 * @static
                 * @param {kvorum.backup.v1.ISaveResponse} message SaveResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SaveResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.data != null && Object.hasOwnProperty.call(message, "data"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.data);
                    return writer;
                };

                /**
                 * Decodes a SaveResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.backup.v1.SaveResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.backup.v1.SaveResponse} SaveResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SaveResponse.decode = function decode(reader, length, error, long) {
                    if (!(reader instanceof $Reader))
                        reader = $readerOf(reader);
                    if (long === undefined)
                        long = 0;
                    if (long > $Reader.recursionLimit)
                        throw Error("maximum nesting depth exceeded");
                    let end, message;
                    if (length === undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = new $root.kvorum.backup.v1.SaveResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.data = reader.bytes();
                                break;
                            }
                        default:
                            reader.skipType(tag & 7, long);
                            break;
                        }
                    }
                    if (length !== undefined) {
                        if (reader.pos !== end)
                            throw RangeError("index out of range");
                        reader.len = length;
                    }
                    return message;
                };

                return SaveResponse;
            })();

            return v1;
        })();

        return backup;
    })();

    return kvorum;
})();

export { $root as default };
