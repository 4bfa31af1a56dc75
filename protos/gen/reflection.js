/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars*/
import $protobuf from "protobufjs/minimal.js";
import { readerOf as $readerOf } from "../message-reader.ts";
import { MessageWriter as $Writer } from "../message-writer.ts";

// Common aliases
const $Reader = $protobuf.Reader, $util = $protobuf.util;

const $number = (value) => (typeof value === 'number' ? value : value.toNumber());

// Exported root namespace
const $root = $protobuf.roots["reflection"] || ($protobuf.roots["reflection"] = {});

export const grpc = $root.grpc = (() => {

    /**
     * Namespace grpc.
     * @exports grpc
     * @namespace
     */
    const grpc = {};

    grpc.reflection = (function() {

        /**
         * Namespace reflection.
         * @memberof grpc
         * @namespace
         */
        const reflection = {};

        reflection.v1 = (function() {

            /**
             * Namespace v1.
             * @memberof grpc.reflection
             * @namespace
             */
            const v1 = {};

            v1.Question = (function() {

                /**
                 * Properties of a Question.
                 * @memberof grpc.reflection.v1
                 * @interface IQuestion
                 * @property {string|null} [host] Question host
                 * @property {string|null} [fileByFilename] Question fileByFilename
                 * @property {string|null} [fileContainingSymbol] Question fileContainingSymbol
                 * @property {Uint8Array|null} [fileContainingExtension] Question fileContainingExtension
                 * @property {string|null} [allExtensionNumbersOfType] Question allExtensionNumbersOfType
                 * @property {string|null} [listServices] Question listServices
                 */

                /**
                 * Constructs a new Question.
                 * @memberof grpc.reflection.v1
                 * @classdesc Represents a Question.
                 * @implements IQuestion
                 * @constructor
                 * @param {grpc.reflection.v1.IQuestion=} [properties] Properties to set
                 */
                function Question(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Question host.
                 * @member {string} host
                 * @memberof grpc.reflection.v1.Question
                 * @instance
                 */
                Question.prototype.host = "";

                /**
                 * Question fileByFilename.
                 * @member {string|null|undefined} fileByFilename
                 * @memberof grpc.reflection.v1.Question
                 * @instance
                 */
                Question.prototype.fileByFilename = null;

                /**
                 * Question fileContainingSymbol.
                 * @member {string|null|undefined} fileContainingSymbol
                 * @memberof grpc.reflection.v1.Question
                 * @instance
                 */
                Question.prototype.fileContainingSymbol = null;

                /**
                 * Question fileContainingExtension.
                 * @member {Uint8Array|null|undefined} fileContainingExtension
                 * @memberof grpc.reflection.v1.Question
                 * @instance
                 */
                Question.prototype.fileContainingExtension = null;

                /**
                 * Question allExtensionNumbersOfType.
                 * @member {string|null|undefined} allExtensionNumbersOfType
                 * @memberof grpc.reflection.v1.Question
                 * @instance
                 */
                Question.prototype.allExtensionNumbersOfType = null;

                /**
                 * Question listServices.
                 * @member {string|null|undefined} listServices
                 * @memberof grpc.reflection.v1.Question
                 * @instance
                 */
                Question.prototype.listServices = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                /**
                 * Question kind.
                 * @member {"fileByFilename"|"fileContainingSymbol"|"fileContainingExtension"|"allExtensionNumbersOfType"|"listServices"|undefined} kind
                 * @memberof grpc.reflection.v1.Question
                 * @instance
                 */
                Object.defineProperty(Question.prototype, "kind", {
                    get: $util.oneOfGetter($oneOfFields = ["fileByFilename", "fileContainingSymbol", "fileContainingExtension", "allExtensionNumbersOfType", "listServices"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified Question message. Does not implicitly {@link grpc.reflection.v1.Question.verify|verify} messages.
                 * @function encode
                 * @memberof grpc.reflection.v1.Question
                 * @static
                 * @param {grpc.reflection.v1.IQuestion} message Question message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Question.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.host != null && Object.hasOwnProperty.call(message, "host"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.host);
                    if (message.fileByFilename != null && Object.hasOwnProperty.call(message, "fileByFilename"))
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.fileByFilename);
                    if (message.fileContainingSymbol != null && Object.hasOwnProperty.call(message, "fileContainingSymbol"))
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.fileContainingSymbol);
                    if (message.fileContainingExtension != null && Object.hasOwnProperty.call(message, "fileContainingExtension"))
                        writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.fileContainingExtension);
                    if (message.allExtensionNumbersOfType != null && Object.hasOwnProperty.call(message, "allExtensionNumbersOfType"))
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.allExtensionNumbersOfType);
                    if (message.listServices != null && Object.hasOwnProperty.call(message, "listServices"))
                        writer.uint32(/* id 7, wireType 2 =*/58).string(message.listServices);
                    return writer;
                };

                /**
                 * Decodes a Question message from the specified reader or buffer.
                 * @function decode
                 * @memberof grpc.reflection.v1.Question
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.Question} Question
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Question.decode = function decode(reader, length, error, long) {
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
                    message = new $root.grpc.reflection.v1.Question();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.host = reader.string();
                                break;
                            }
                        case 3: {
                                message.fileByFilename = reader.string();
                                break;
                            }
                        case 4: {
                                message.fileContainingSymbol = reader.string();
                                break;
                            }
                        case 5: {
                                message.fileContainingExtension = reader.bytes();
                                break;
                            }
                        case 6: {
                                message.allExtensionNumbersOfType = reader.string();
                                break;
                            }
                        case 7: {
                                message.listServices = reader.string();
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

                return Question;
            })();

            v1.Answer = (function() {

                /**
                 * Properties of an Answer.
                 * @memberof grpc.reflection.v1
                 * @interface IAnswer
                 * @property {string|null} [validHost] Answer validHost
                 * @property {Uint8Array|null} [originalRequest] Answer originalRequest
                 * @property {grpc.reflection.v1.IFiles|null} [files] Answer files
                 * @property {grpc.reflection.v1.IServices|null} [services] Answer services
                 * @property {grpc.reflection.v1.IRefusal|null} [refusal] Answer refusal
                 */

                /**
                 * Constructs a new Answer.
                 * @memberof grpc.reflection.v1
                 * @classdesc Represents an Answer.
                 * @implements IAnswer
                 * @constructor
                 * @param {grpc.reflection.v1.IAnswer=} [properties] Properties to set
                 */
                function Answer(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Answer validHost.
                 * @member {string} validHost
                 * @memberof grpc.reflection.v1.Answer
                 * @instance
                 */
                Answer.prototype.validHost = "";

                /**
                 * Answer originalRequest.
                 * @member {Uint8Array} originalRequest
                 * @memberof grpc.reflection.v1.Answer
                 * @instance
                 */
                Answer.prototype.originalRequest = $util.newBuffer([]);

                /**
                 * Answer files.
                 * @member {grpc.reflection.v1.IFiles|null|undefined} files
                 * @memberof grpc.reflection.v1.Answer
                 * @instance
                 */
                Answer.prototype.files = null;

                /**
                 * Answer services.
                 * @member {grpc.reflection.v1.IServices|null|undefined} services
                 * @memberof grpc.reflection.v1.Answer
                 * @instance
                 */
                Answer.prototype.services = null;

                /**
                 * Answer refusal.
                 * @member {grpc.reflection.v1.IRefusal|null|undefined} refusal
                 * @memberof grpc.reflection.v1.Answer
                 * @instance
                 */
                Answer.prototype.refusal = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                /**
                 * Answer kind.
                 * @member {"files"|"services"|"refusal"|undefined} kind
                 * @memberof grpc.reflection.v1.Answer
                 * @instance
                 */
                Object.defineProperty(Answer.prototype, "kind", {
                    get: $util.oneOfGetter($oneOfFields = ["files", "services", "refusal"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified Answer message. Does not implicitly {@link grpc.reflection.v1.Answer.verify|verify} messages.
                 * @function encode
                 * @memberof grpc.reflection.v1.Answer
                 * @static
                 * @param {grpc.reflection.v1.IAnswer} message Answer message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Answer.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.validHost != null && Object.hasOwnProperty.call(message, "validHost"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.validHost);
                    if (message.originalRequest != null && Object.hasOwnProperty.call(message, "originalRequest"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.originalRequest);
                    if (message.files != null && Object.hasOwnProperty.call(message, "files"))
                        $root.grpc.reflection.v1.Files.encode(message.files, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.services != null && Object.hasOwnProperty.call(message, "services"))
                        $root.grpc.reflection.v1.Services.encode(message.services, writer.uint32(/* id 6, wireType 2 =*/50).fork(), q + 1).ldelim();
                    if (message.refusal != null && Object.hasOwnProperty.call(message, "refusal"))
                        $root.grpc.reflection.v1.Refusal.encode(message.refusal, writer.uint32(/* id 7, wireType 2 =*/58).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes an Answer message from the specified reader or buffer.
                 * @function decode
                 * @memberof grpc.reflection.v1.Answer
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.Answer} Answer
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Answer.decode = function decode(reader, length, error, long) {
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
                    message = new $root.grpc.reflection.v1.Answer();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.validHost = reader.string();
                                break;
                            }
                        case 2: {
                                message.originalRequest = reader.bytes();
                                break;
                            }
                        case 4: {
                                message.files = $root.grpc.reflection.v1.Files.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 6: {
                                message.services = $root.grpc.reflection.v1.Services.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 7: {
                                message.refusal = $root.grpc.reflection.v1.Refusal.decode(reader, reader.uint32(), undefined, long + 1);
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

                return Answer;
            })();

            v1.Files = (function() {

                /**
                 * Properties of a Files.
                 * @memberof grpc.reflection.v1
                 * @interface IFiles
                 * @property {Array.<Uint8Array>|null} [descriptors] Files descriptors
                 */

                /**
                 * Constructs a new Files.
                 * @memberof grpc.reflection.v1
                 * @classdesc Represents a Files.
                 * @implements IFiles
                 * @constructor
                 * @param {grpc.reflection.v1.IFiles=} [properties] Properties to set
                 */
                function Files(properties) {
                    this.descriptors = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Files descriptors.
                 * @member {Array.<Uint8Array>} descriptors
                 * @memberof grpc.reflection.v1.Files
                 * @instance
                 */
                Files.prototype.descriptors = $util.emptyArray;

                /**
                 * Encodes the specified Files message. Does not implicitly {@link grpc.reflection.v1.Files.verify|verify} messages.
                 * @function encode
                 * @memberof grpc.reflection.v1.Files
                 * @static
                 * @param {grpc.reflection.v1.IFiles} message Files message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Files.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.descriptors != null && message.descriptors.length)
                        for (let i = 0; i < message.descriptors.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.descriptors[i]);
                    return writer;
                };

                /**
                 * Decodes a Files message from the specified reader or buffer.
                 * @function decode
                 * @memberof grpc.reflection.v1.Files
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.Files} Files
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Files.decode = function decode(reader, length, error, long) {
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
                    message = new $root.grpc.reflection.v1.Files();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.descriptors && message.descriptors.length))
                                    message.descriptors = [];
                                message.descriptors.push(reader.bytes());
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

                return Files;
            })();

            v1.Services = (function() {

                /**
                 * Properties of a Services.
                 * @memberof grpc.reflection.v1
                 * @interface IServices
                 * @property {Array.<grpc.reflection.v1.IService>|null} [services] Services services
                 */

                /**
                 * Constructs a new Services.
                 * @memberof grpc.reflection.v1
                 * @classdesc Represents a Services.
                 * @implements IServices
                 * @constructor
                 * @param {grpc.reflection.v1.IServices=} [properties] Properties to set
                 */
                function Services(properties) {
                    this.services = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Services services.
                 * @member {Array.<grpc.reflection.v1.IService>} services
                 * @memberof grpc.reflection.v1.Services
                 * @instance
                 */
                Services.prototype.services = $util.emptyArray;

                /**
                 * Encodes the specified Services message. Does not implicitly {@link grpc.reflection.v1.Services.verify|verify} messages.
                 * @function encode
                 * @memberof grpc.reflection.v1.Services
                 * @static
                 * @param {grpc.reflection.v1.IServices} message Services message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Services.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.services != null && message.services.length)
                        for (let i = 0; i < message.services.length; ++i)
                            $root.grpc.reflection.v1.Service.encode(message.services[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a Services message from the specified reader or buffer.
                 * @function decode
                 * @memberof grpc.reflection.v1.Services
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.Services} Services
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Services.decode = function decode(reader, length, error, long) {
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
                    message = new $root.grpc.reflection.v1.Services();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.services && message.services.length))
                                    message.services = [];
                                message.services.push($root.grpc.reflection.v1.Service.decode(reader, reader.uint32(), undefined, long + 1));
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

                return Services;
            })();

            v1.Service = (function() {

                /**
                 * Properties of a Service.
                 * @memberof grpc.reflection.v1
                 * @interface IService
                 * @property {string|null} [name] Service name
                 */

                /**
                 * Constructs a new Service.
                 * @memberof grpc.reflection.v1
                 * @classdesc Represents a Service.
                 * @implements IService
                 * @constructor
                 * @param {grpc.reflection.v1.IService=} [properties] Properties to set
                 */
                function Service(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Service name.
                 * @member {string} name
                 * @memberof grpc.reflection.v1.Service
                 * @instance
                 */
                Service.prototype.name = "";

                /**
                 * Encodes the specified Service message. Does not implicitly {@link grpc.reflection.v1.Service.verify|verify} messages.
                 * @function encode
                 * @memberof grpc.reflection.v1.Service
                 * @static
                 * @param {grpc.reflection.v1.IService} message Service message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Service.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.name != null && Object.hasOwnProperty.call(message, "name"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                    return writer;
                };

                /**
                 * Decodes a Service message from the specified reader or buffer.
                 * @function decode
                 * @memberof grpc.reflection.v1.Service
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.Service} Service
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Service.decode = function decode(reader, length, error, long) {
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
                    message = new $root.grpc.reflection.v1.Service();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.name = reader.string();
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

                return Service;
            })();

            v1.Refusal = (function() {

                /**
                 * Properties of a Refusal.
                 * @memberof grpc.reflection.v1
                 * @interface IRefusal
                 * @property {number|null} [code] Refusal code
                 * @property {string|null} [message] Refusal message
                 */

                /**
                 * Constructs a new Refusal.
                 * @memberof grpc.reflection.v1
                 * @classdesc Represents a Refusal.
                 * @implements IRefusal
                 * @constructor
                 * @param {grpc.reflection.v1.IRefusal=} [properties] Properties to set
                 */
                function Refusal(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Refusal code.
                 * @member {number} code
                 * @memberof grpc.reflection.v1.Refusal
                 * @instance
                 */
                Refusal.prototype.code = 0;

                /**
                 * Refusal message.
                 * @member {string} message
                 * @memberof grpc.reflection.v1.Refusal
                 * @instance
                 */
                Refusal.prototype.message = "";

                /**
                 * Encodes the specified Refusal message. Does not implicitly {@link grpc.reflection.v1.Refusal.verify|verify} messages.
                 * @function encode
                 * @memberof grpc.reflection.v1.Refusal
                 * @static
                 * @param {grpc.reflection.v1.IRefusal} message Refusal message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Refusal.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.code != null && Object.hasOwnProperty.call(message, "code"))
                        writer.uint32(/* id 1, wireType 0 =*/8).int32(message.code);
                    if (message.message != null && Object.hasOwnProperty.call(message, "message"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.message);
                    return writer;
                };

                /**
                 * Decodes a Refusal message from the specified reader or buffer.
                 * @function decode
                 * @memberof grpc.reflection.v1.Refusal
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.Refusal} Refusal
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Refusal.decode = function decode(reader, length, error, long) {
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
                    message = new $root.grpc.reflection.v1.Refusal();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.code = reader.int32();
                                break;
                            }
                        case 2: {
                                message.message = reader.string();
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

                return Refusal;
            })();

            return v1;
        })();

        return reflection;
    })();

    return grpc;
})();

export { $root as default };
