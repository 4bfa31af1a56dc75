/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars*/
import $protobuf from "protobufjs/minimal.js";
import { readerOf as $readerOf } from "../message-reader.ts";
import { MessageWriter as $Writer } from "../message-writer.ts";

// Common aliases
const $Reader = $protobuf.Reader, $util = $protobuf.util;

const $number = (value) => (typeof value === 'number' ? value : value.toNumber());

// Exported root namespace
const $root = $protobuf.roots["queue"] || ($protobuf.roots["queue"] = {});

export const kvorum = $root.kvorum = (() => {

    /**
     * Namespace kvorum.
     * @exports kvorum
     * @namespace
     */
    const kvorum = {};

    kvorum.queue = (function() {

        /**
         * Namespace queue.
         * @memberof kvorum
         * @namespace
         */
        const queue = {};

        queue.v1 = (function() {

            /**
             * Namespace v1.
             * @memberof kvorum.queue
             * @namespace
             */
            const v1 = {};

            v1.ListenRequest = (function() {

                /**
                 * Properties of a ListenRequest.
                 * @memberof kvorum.queue.v1
                 * @interface IListenRequest
                 * @property {kvorum.queue.v1.ISubscribe|null} [subscribe] ListenRequest subscribe
                 * @property {kvorum.queue.v1.ISettle|null} [settle] ListenRequest settle
                 * @property {kvorum.queue.v1.IExtend|null} [extend] ListenRequest extend
                 * @property {kvorum.queue.v1.IWant|null} [want] ListenRequest want
                 * @property {kvorum.queue.v1.IGiveBack|null} [giveBack] ListenRequest giveBack
                 */

                /**
                 * Constructs a new ListenRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a ListenRequest.
                 * @implements IListenRequest
                 * @constructor
                 * @param {kvorum.queue.v1.IListenRequest=} [properties] Properties to set
                 */
                function ListenRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ListenRequest subscribe.
                 * @member {kvorum.queue.v1.ISubscribe|null|undefined} subscribe
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @instance
                 */
                ListenRequest.prototype.subscribe = null;

                /**
                 * ListenRequest settle.
                 * @member {kvorum.queue.v1.ISettle|null|undefined} settle
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @instance
                 */
                ListenRequest.prototype.settle = null;

                /**
                 * ListenRequest extend.
                 * @member {kvorum.queue.v1.IExtend|null|undefined} extend
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @instance
                 */
                ListenRequest.prototype.extend = null;

                /**
                 * ListenRequest want.
                 * @member {kvorum.queue.v1.IWant|null|undefined} want
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @instance
                 */
                ListenRequest.prototype.want = null;

                /**
                 * ListenRequest giveBack.
                 * @member {kvorum.queue.v1.IGiveBack|null|undefined} giveBack
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @instance
                 */
                ListenRequest.prototype.giveBack = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                /**
                 * ListenRequest request.
                 * @member {"subscribe"|"settle"|"extend"|"want"|"giveBack"|undefined} request
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @instance
                 */
                Object.defineProperty(ListenRequest.prototype, "request", {
                    get: $util.oneOfGetter($oneOfFields = ["subscribe", "settle", "extend", "want", "giveBack"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified ListenRequest message. Does not implicitly {@link kvorum.queue.v1.ListenRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @static
                 * @param {kvorum.queue.v1.IListenRequest} message ListenRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ListenRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.subscribe != null && Object.hasOwnProperty.call(message, "subscribe"))
                        $root.kvorum.queue.v1.Subscribe.encode(message.subscribe, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.settle != null && Object.hasOwnProperty.call(message, "settle"))
                        $root.kvorum.queue.v1.Settle.encode(message.settle, writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    if (message.extend != null && Object.hasOwnProperty.call(message, "extend"))
                        $root.kvorum.queue.v1.Extend.encode(message.extend, writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    if (message.want != null && Object.hasOwnProperty.call(message, "want"))
                        $root.kvorum.queue.v1.Want.encode(message.want, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.giveBack != null && Object.hasOwnProperty.call(message, "giveBack"))
                        $root.kvorum.queue.v1.GiveBack.encode(message.giveBack, writer.uint32(/* id 5, wireType 2 =*/42).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a ListenRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ListenRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ListenRequest} ListenRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ListenRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ListenRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.subscribe = $root.kvorum.queue.v1.Subscribe.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 2: {
                                message.settle = $root.kvorum.queue.v1.Settle.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 3: {
                                message.extend = $root.kvorum.queue.v1.Extend.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 4: {
                                message.want = $root.kvorum.queue.v1.Want.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 5: {
                                message.giveBack = $root.kvorum.queue.v1.GiveBack.decode(reader, reader.uint32(), undefined, long + 1);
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

                return ListenRequest;
            })();

            v1.Subscribe = (function() {

                /**
                 * Properties of a Subscribe.
                 * @memberof kvorum.queue.v1
                 * @interface ISubscribe
                 * @property {string|null} [topic] Subscribe topic
                 * @property {number|null} [maxInFlight] Subscribe maxInFlight
                 * @property {number|null} [leaseMs] Subscribe leaseMs
                 * @property {number|null} [wanted] Subscribe wanted
                 * @property {Array.<Uint8Array>|null} [held] Subscribe held
                 */

                /**
                 * Constructs a new Subscribe.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Subscribe.
                 * @implements ISubscribe
                 * @constructor
                 * @param {kvorum.queue.v1.ISubscribe=} [properties] Properties to set
                 */
                function Subscribe(properties) {
                    this.held = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Subscribe topic.
                 * @member {string} topic
                 * @memberof kvorum.queue.v1.Subscribe
                 * @instance
                 */
                Subscribe.prototype.topic = "";

                /**
                 * Subscribe maxInFlight.
                 * @member {number} maxInFlight
                 * @memberof kvorum.queue.v1.Subscribe
                 * @instance
                 */
                Subscribe.prototype.maxInFlight = 0;

                /**
                 * Subscribe leaseMs.
                 * @member {number} leaseMs
                 * @memberof kvorum.queue.v1.Subscribe
                 * @instance
                 */
                Subscribe.prototype.leaseMs = 0;

                /**
                 * Subscribe wanted.
                 * @member {number|null|undefined} wanted
                 * @memberof kvorum.queue.v1.Subscribe
                 * @instance
                 */
                Subscribe.prototype.wanted = null;

                /**
                 * Subscribe held.
                 * @member {Array.<Uint8Array>} held
                 * @memberof kvorum.queue.v1.Subscribe
                 * @instance
                 */
                Subscribe.prototype.held = $util.emptyArray;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                // Virtual OneOf for proto3 optional field
                Object.defineProperty(Subscribe.prototype, "_wanted", {
                    get: $util.oneOfGetter($oneOfFields = ["wanted"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified Subscribe message. Does not implicitly {@link kvorum.queue.v1.Subscribe.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Subscribe
                 * @static
                 * @param {kvorum.queue.v1.ISubscribe} message Subscribe message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Subscribe.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.topic);
                    if (message.maxInFlight != null && Object.hasOwnProperty.call(message, "maxInFlight"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.maxInFlight);
                    if (message.leaseMs != null && Object.hasOwnProperty.call(message, "leaseMs"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.leaseMs);
                    if (message.wanted != null && Object.hasOwnProperty.call(message, "wanted"))
                        writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.wanted);
                    if (message.held != null && message.held.length)
                        for (let i = 0; i < message.held.length; ++i)
                            writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.held[i]);
                    return writer;
                };

                /**
                 * Decodes a Subscribe message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Subscribe
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Subscribe} Subscribe
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Subscribe.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Subscribe();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.topic = reader.string();
                                break;
                            }
                        case 2: {
                                message.maxInFlight = reader.uint32();
                                break;
                            }
                        case 3: {
                                message.leaseMs = reader.uint32();
                                break;
                            }
                        case 4: {
                                message.wanted = reader.uint32();
                                break;
                            }
                        case 5: {
                                if (!(message.held && message.held.length))
                                    message.held = [];
                                message.held.push(reader.bytes());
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

                return Subscribe;
            })();

            v1.Want = (function() {

                /**
                 * Properties of a Want.
                 * @memberof kvorum.queue.v1
                 * @interface IWant
                 * @property {number|null} [count] Want count
                 */

                /**
                 * Constructs a new Want.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Want.
                 * @implements IWant
                 * @constructor
                 * @param {kvorum.queue.v1.IWant=} [properties] Properties to set
                 */
                function Want(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Want count.
                 * @member {number} count
                 * @memberof kvorum.queue.v1.Want
                 * @instance
                 */
                Want.prototype.count = 0;

                /**
                 * Encodes the specified Want message. Does not implicitly {@link kvorum.queue.v1.Want.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Want
                 * @static
                 * @param {kvorum.queue.v1.IWant} message Want message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Want.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.count != null && Object.hasOwnProperty.call(message, "count"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.count);
                    return writer;
                };

                /**
                 * Decodes a Want message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Want
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Want} Want
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Want.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Want();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.count = reader.uint32();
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

                return Want;
            })();

            v1.GiveBack = (function() {

                /**
                 * Properties of a GiveBack.
                 * @memberof kvorum.queue.v1
                 * @interface IGiveBack
                 * @property {Array.<Uint8Array>|null} [deliveries] GiveBack deliveries
                 */

                /**
                 * Constructs a new GiveBack.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a GiveBack.
                 * @implements IGiveBack
                 * @constructor
                 * @param {kvorum.queue.v1.IGiveBack=} [properties] Properties to set
                 */
                function GiveBack(properties) {
                    this.deliveries = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * GiveBack deliveries.
                 * @member {Array.<Uint8Array>} deliveries
                 * @memberof kvorum.queue.v1.GiveBack
                 * @instance
                 */
                GiveBack.prototype.deliveries = $util.emptyArray;

                /**
                 * Encodes the specified GiveBack message. Does not implicitly {@link kvorum.queue.v1.GiveBack.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.GiveBack
                 * @static
                 * @param {kvorum.queue.v1.IGiveBack} message GiveBack message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                GiveBack.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.deliveries != null && message.deliveries.length)
                        for (let i = 0; i < message.deliveries.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.deliveries[i]);
                    return writer;
                };

                /**
                 * Decodes a GiveBack message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.GiveBack
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.GiveBack} GiveBack
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                GiveBack.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.GiveBack();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.deliveries && message.deliveries.length))
                                    message.deliveries = [];
                                message.deliveries.push(reader.bytes());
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

                return GiveBack;
            })();

            v1.Settle = (function() {

                /**
                 * Properties of a Settle.
                 * @memberof kvorum.queue.v1
                 * @interface ISettle
                 * @property {Array.<Uint8Array>|null} [acknowledge] Settle acknowledge
                 * @property {Array.<Uint8Array>|null} [reject] Settle reject
                 */

                /**
                 * Constructs a new Settle.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Settle.
                 * @implements ISettle
                 * @constructor
                 * @param {kvorum.queue.v1.ISettle=} [properties] Properties to set
                 */
                function Settle(properties) {
                    this.acknowledge = [];
                    this.reject = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Settle acknowledge.
                 * @member {Array.<Uint8Array>} acknowledge
                 * @memberof kvorum.queue.v1.Settle
                 * @instance
                 */
                Settle.prototype.acknowledge = $util.emptyArray;

                /**
                 * Settle reject.
                 * @member {Array.<Uint8Array>} reject
                 * @memberof kvorum.queue.v1.Settle
                 * @instance
                 */
                Settle.prototype.reject = $util.emptyArray;

                /**
                 * Encodes the specified Settle message. Does not implicitly {@link kvorum.queue.v1.Settle.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Settle
                 * @static
                 * @param {kvorum.queue.v1.ISettle} message Settle message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Settle.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.acknowledge != null && message.acknowledge.length)
                        for (let i = 0; i < message.acknowledge.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.acknowledge[i]);
                    if (message.reject != null && message.reject.length)
                        for (let i = 0; i < message.reject.length; ++i)
                            writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.reject[i]);
                    return writer;
                };

                /**
                 * Decodes a Settle message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Settle
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Settle} Settle
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Settle.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Settle();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.acknowledge && message.acknowledge.length))
                                    message.acknowledge = [];
                                message.acknowledge.push(reader.bytes());
                                break;
                            }
                        case 2: {
                                if (!(message.reject && message.reject.length))
                                    message.reject = [];
                                message.reject.push(reader.bytes());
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

                return Settle;
            })();

            v1.Extend = (function() {

                /**
                 * Properties of an Extend.
                 * @memberof kvorum.queue.v1
                 * @interface IExtend
                 * @property {Array.<Uint8Array>|null} [deliveries] Extend deliveries
                 */

                /**
                 * Constructs a new Extend.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents an Extend.
                 * @implements IExtend
                 * @constructor
                 * @param {kvorum.queue.v1.IExtend=} [properties] Properties to set
                 */
                function Extend(properties) {
                    this.deliveries = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Extend deliveries.
                 * @member {Array.<Uint8Array>} deliveries
                 * @memberof kvorum.queue.v1.Extend
                 * @instance
                 */
                Extend.prototype.deliveries = $util.emptyArray;

                /**
                 * Encodes the specified Extend message. Does not implicitly {@link kvorum.queue.v1.Extend.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Extend
                 * @static
                 * @param {kvorum.queue.v1.IExtend} message Extend message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Extend.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.deliveries != null && message.deliveries.length)
                        for (let i = 0; i < message.deliveries.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.deliveries[i]);
                    return writer;
                };

                /**
                 * Decodes an Extend message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Extend
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Extend} Extend
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Extend.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Extend();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.deliveries && message.deliveries.length))
                                    message.deliveries = [];
                                message.deliveries.push(reader.bytes());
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

                return Extend;
            })();

            v1.ListenResponse = (function() {

                /**
                 * Properties of a ListenResponse.
                 * @memberof kvorum.queue.v1
                 * @interface IListenResponse
                 * @property {kvorum.queue.v1.ISubscribed|null} [subscribed] ListenResponse subscribed
                 * @property {kvorum.queue.v1.IDelivered|null} [delivered] ListenResponse delivered
                 * @property {kvorum.queue.v1.ISettled|null} [settled] ListenResponse settled
                 * @property {kvorum.queue.v1.IListenKeepAlive|null} [keepAlive] ListenResponse keepAlive
                 * @property {kvorum.queue.v1.ILapsed|null} [lapsed] ListenResponse lapsed
                 * @property {kvorum.queue.v1.INoMore|null} [noMore] ListenResponse noMore
                 */

                /**
                 * Constructs a new ListenResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a ListenResponse.
                 * @implements IListenResponse
                 * @constructor
                 * @param {kvorum.queue.v1.IListenResponse=} [properties] Properties to set
                 */
                function ListenResponse(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ListenResponse subscribed.
                 * @member {kvorum.queue.v1.ISubscribed|null|undefined} subscribed
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @instance
                 */
                ListenResponse.prototype.subscribed = null;

                /**
                 * ListenResponse delivered.
                 * @member {kvorum.queue.v1.IDelivered|null|undefined} delivered
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @instance
                 */
                ListenResponse.prototype.delivered = null;

                /**
                 * ListenResponse settled.
                 * @member {kvorum.queue.v1.ISettled|null|undefined} settled
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @instance
                 */
                ListenResponse.prototype.settled = null;

                /**
                 * ListenResponse keepAlive.
                 * @member {kvorum.queue.v1.IListenKeepAlive|null|undefined} keepAlive
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @instance
                 */
                ListenResponse.prototype.keepAlive = null;

                /**
                 * ListenResponse lapsed.
                 * @member {kvorum.queue.v1.ILapsed|null|undefined} lapsed
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @instance
                 */
                ListenResponse.prototype.lapsed = null;

                /**
                 * ListenResponse noMore.
                 * @member {kvorum.queue.v1.INoMore|null|undefined} noMore
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @instance
                 */
                ListenResponse.prototype.noMore = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                /**
                 * ListenResponse response.
                 * @member {"subscribed"|"delivered"|"settled"|"keepAlive"|"lapsed"|"noMore"|undefined} response
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @instance
                 */
                Object.defineProperty(ListenResponse.prototype, "response", {
                    get: $util.oneOfGetter($oneOfFields = ["subscribed", "delivered", "settled", "keepAlive", "lapsed", "noMore"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified ListenResponse message. Does not implicitly {@link kvorum.queue.v1.ListenResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @static
                 * @param {kvorum.queue.v1.IListenResponse} message ListenResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ListenResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.subscribed != null && Object.hasOwnProperty.call(message, "subscribed"))
                        $root.kvorum.queue.v1.Subscribed.encode(message.subscribed, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.delivered != null && Object.hasOwnProperty.call(message, "delivered"))
                        $root.kvorum.queue.v1.Delivered.encode(message.delivered, writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    if (message.settled != null && Object.hasOwnProperty.call(message, "settled"))
                        $root.kvorum.queue.v1.Settled.encode(message.settled, writer.uint32(/* id 3, wireType 2 =*/26).fork(), q + 1).ldelim();
                    if (message.keepAlive != null && Object.hasOwnProperty.call(message, "keepAlive"))
                        $root.kvorum.queue.v1.ListenKeepAlive.encode(message.keepAlive, writer.uint32(/* id 4, wireType 2 =*/34).fork(), q + 1).ldelim();
                    if (message.lapsed != null && Object.hasOwnProperty.call(message, "lapsed"))
                        $root.kvorum.queue.v1.Lapsed.encode(message.lapsed, writer.uint32(/* id 5, wireType 2 =*/42).fork(), q + 1).ldelim();
                    if (message.noMore != null && Object.hasOwnProperty.call(message, "noMore"))
                        $root.kvorum.queue.v1.NoMore.encode(message.noMore, writer.uint32(/* id 6, wireType 2 =*/50).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a ListenResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ListenResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ListenResponse} ListenResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ListenResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ListenResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.subscribed = $root.kvorum.queue.v1.Subscribed.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 2: {
                                message.delivered = $root.kvorum.queue.v1.Delivered.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 3: {
                                message.settled = $root.kvorum.queue.v1.Settled.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 4: {
                                message.keepAlive = $root.kvorum.queue.v1.ListenKeepAlive.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 5: {
                                message.lapsed = $root.kvorum.queue.v1.Lapsed.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 6: {
                                message.noMore = $root.kvorum.queue.v1.NoMore.decode(reader, reader.uint32(), undefined, long + 1);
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

                return ListenResponse;
            })();

            v1.Subscribed = (function() {

                /**
                 * Properties of a Subscribed.
                 * @memberof kvorum.queue.v1
                 * @interface ISubscribed
                 * @property {number|null} [maxInFlight] Subscribed maxInFlight
                 * @property {number|null} [leaseMs] Subscribed leaseMs
                 */

                /**
                 * Constructs a new Subscribed.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Subscribed.
                 * @implements ISubscribed
                 * @constructor
                 * @param {kvorum.queue.v1.ISubscribed=} [properties] Properties to set
                 */
                function Subscribed(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Subscribed maxInFlight.
                 * @member {number} maxInFlight
                 * @memberof kvorum.queue.v1.Subscribed
                 * @instance
                 */
                Subscribed.prototype.maxInFlight = 0;

                /**
                 * Subscribed leaseMs.
                 * @member {number} leaseMs
                 * @memberof kvorum.queue.v1.Subscribed
                 * @instance
                 */
                Subscribed.prototype.leaseMs = 0;

                /**
                 * Encodes the specified Subscribed message. Does not implicitly {@link kvorum.queue.v1.Subscribed.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Subscribed
                 * @static
                 * @param {kvorum.queue.v1.ISubscribed} message Subscribed message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Subscribed.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.maxInFlight != null && Object.hasOwnProperty.call(message, "maxInFlight"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.maxInFlight);
                    if (message.leaseMs != null && Object.hasOwnProperty.call(message, "leaseMs"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.leaseMs);
                    return writer;
                };

                /**
                 * Decodes a Subscribed message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Subscribed
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Subscribed} Subscribed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Subscribed.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Subscribed();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.maxInFlight = reader.uint32();
                                break;
                            }
                        case 2: {
                                message.leaseMs = reader.uint32();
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

                return Subscribed;
            })();

            v1.Delivered = (function() {

                /**
                 * Properties of a Delivered.
                 * @memberof kvorum.queue.v1
                 * @interface IDelivered
                 * @property {Array.<kvorum.queue.v1.IMessage>|null} [messages] Delivered messages
                 */

                /**
                 * Constructs a new Delivered.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Delivered.
                 * @implements IDelivered
                 * @constructor
                 * @param {kvorum.queue.v1.IDelivered=} [properties] Properties to set
                 */
                function Delivered(properties) {
                    this.messages = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Delivered messages.
                 * @member {Array.<kvorum.queue.v1.IMessage>} messages
                 * @memberof kvorum.queue.v1.Delivered
                 * @instance
                 */
                Delivered.prototype.messages = $util.emptyArray;

                /**
                 * Encodes the specified Delivered message. Does not implicitly {@link kvorum.queue.v1.Delivered.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Delivered
                 * @static
                 * @param {kvorum.queue.v1.IDelivered} message Delivered message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Delivered.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.messages != null && message.messages.length)
                        for (let i = 0; i < message.messages.length; ++i)
                            $root.kvorum.queue.v1.Message.encode(message.messages[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a Delivered message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Delivered
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Delivered} Delivered
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Delivered.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Delivered();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.messages && message.messages.length))
                                    message.messages = [];
                                message.messages.push($root.kvorum.queue.v1.Message.decode(reader, reader.uint32(), undefined, long + 1));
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

                return Delivered;
            })();

            v1.Message = (function() {

                /**
                 * Properties of a Message.
                 * @memberof kvorum.queue.v1
                 * @interface IMessage
                 * @property {Uint8Array|null} [delivery] Message delivery
                 * @property {Uint8Array|null} [id] Message id
                 * @property {number|null} [attempt] Message attempt
                 * @property {Uint8Array|null} [payload] Message payload
                 * @property {Uint8Array|null} [enqueuedVersionstamp] Message enqueuedVersionstamp
                 * @property {number|null} [dueMs] Message dueMs
                 * @property {kvorum.queue.v1.IRetries|null} [retries] Message retries
                 */

                /**
                 * Constructs a new Message.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Message.
                 * @implements IMessage
                 * @constructor
                 * @param {kvorum.queue.v1.IMessage=} [properties] Properties to set
                 */
                function Message(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Message delivery.
                 * @member {Uint8Array} delivery
                 * @memberof kvorum.queue.v1.Message
                 * @instance
                 */
                Message.prototype.delivery = $util.newBuffer([]);

                /**
                 * Message id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.queue.v1.Message
                 * @instance
                 */
                Message.prototype.id = $util.newBuffer([]);

                /**
                 * Message attempt.
                 * @member {number} attempt
                 * @memberof kvorum.queue.v1.Message
                 * @instance
                 */
                Message.prototype.attempt = 0;

                /**
                 * Message payload.
                 * @member {Uint8Array} payload
                 * @memberof kvorum.queue.v1.Message
                 * @instance
                 */
                Message.prototype.payload = $util.newBuffer([]);

                /**
                 * Message enqueuedVersionstamp.
                 * @member {Uint8Array} enqueuedVersionstamp
                 * @memberof kvorum.queue.v1.Message
                 * @instance
                 */
                Message.prototype.enqueuedVersionstamp = $util.newBuffer([]);

                /**
                 * Message dueMs.
                 * @member {number} dueMs
                 * @memberof kvorum.queue.v1.Message
                 * @instance
                 */
                Message.prototype.dueMs = 0;

                /**
                 * Message retries.
                 * @member {kvorum.queue.v1.IRetries|null|undefined} retries
                 * @memberof kvorum.queue.v1.Message
                 * @instance
                 */
                Message.prototype.retries = null;

                /**
                 * Encodes the specified Message message. Does not implicitly {@link kvorum.queue.v1.Message.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Message
                 * @static
                 * @param {kvorum.queue.v1.IMessage} message Message message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Message.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.delivery != null && Object.hasOwnProperty.call(message, "delivery"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.delivery);
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.id);
                    if (message.attempt != null && Object.hasOwnProperty.call(message, "attempt"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.attempt);
                    if (message.payload != null && Object.hasOwnProperty.call(message, "payload"))
                        writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.payload);
                    if (message.enqueuedVersionstamp != null && Object.hasOwnProperty.call(message, "enqueuedVersionstamp"))
                        writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.enqueuedVersionstamp);
                    if (message.dueMs != null && Object.hasOwnProperty.call(message, "dueMs"))
                        writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.dueMs);
                    if (message.retries != null && Object.hasOwnProperty.call(message, "retries"))
                        $root.kvorum.queue.v1.Retries.encode(message.retries, writer.uint32(/* id 7, wireType 2 =*/58).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a Message message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Message
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Message} Message
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Message.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Message();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.delivery = reader.bytes();
                                break;
                            }
                        case 2: {
                                message.id = reader.bytes();
                                break;
                            }
                        case 3: {
                                message.attempt = reader.uint32();
                                break;
                            }
                        case 4: {
                                message.payload = reader.bytes();
                                break;
                            }
                        case 5: {
                                message.enqueuedVersionstamp = reader.bytes();
                                break;
                            }
                        case 6: {
                                message.dueMs = $number(reader.uint64());
                                break;
                            }
                        case 7: {
                                message.retries = $root.kvorum.queue.v1.Retries.decode(reader, reader.uint32(), undefined, long + 1);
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

                return Message;
            })();

            v1.Retries = (function() {

                /**
                 * Properties of a Retries.
                 * @memberof kvorum.queue.v1
                 * @interface IRetries
                 * @property {Array.<number>|null} [backoffMs] Retries backoffMs
                 * @property {Array.<Uint8Array>|null} [keysIfUndelivered] Retries keysIfUndelivered
                 */

                /**
                 * Constructs a new Retries.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Retries.
                 * @implements IRetries
                 * @constructor
                 * @param {kvorum.queue.v1.IRetries=} [properties] Properties to set
                 */
                function Retries(properties) {
                    this.backoffMs = [];
                    this.keysIfUndelivered = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Retries backoffMs.
                 * @member {Array.<number>} backoffMs
                 * @memberof kvorum.queue.v1.Retries
                 * @instance
                 */
                Retries.prototype.backoffMs = $util.emptyArray;

                /**
                 * Retries keysIfUndelivered.
                 * @member {Array.<Uint8Array>} keysIfUndelivered
                 * @memberof kvorum.queue.v1.Retries
                 * @instance
                 */
                Retries.prototype.keysIfUndelivered = $util.emptyArray;

                /**
                 * Encodes the specified Retries message. Does not implicitly {@link kvorum.queue.v1.Retries.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Retries
                 * @static
                 * @param {kvorum.queue.v1.IRetries} message Retries message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Retries.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.backoffMs != null && message.backoffMs.length) {
                        writer.uint32(/* id 1, wireType 2 =*/10).fork();
                        for (let i = 0; i < message.backoffMs.length; ++i)
                            writer.uint32(message.backoffMs[i]);
                        writer.ldelim();
                    }
                    if (message.keysIfUndelivered != null && message.keysIfUndelivered.length)
                        for (let i = 0; i < message.keysIfUndelivered.length; ++i)
                            writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.keysIfUndelivered[i]);
                    return writer;
                };

                /**
                 * Decodes a Retries message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Retries
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Retries} Retries
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Retries.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Retries();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.backoffMs && message.backoffMs.length))
                                    message.backoffMs = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.backoffMs.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.backoffMs.push(reader.uint32());
                                break;
                            }
                        case 2: {
                                if (!(message.keysIfUndelivered && message.keysIfUndelivered.length))
                                    message.keysIfUndelivered = [];
                                message.keysIfUndelivered.push(reader.bytes());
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

                return Retries;
            })();

            v1.Settled = (function() {

                /**
                 * Properties of a Settled.
                 * @memberof kvorum.queue.v1
                 * @interface ISettled
                 * @property {Array.<number>|null} [failedAcknowledge] Settled failedAcknowledge
                 * @property {Array.<number>|null} [failedReject] Settled failedReject
                 */

                /**
                 * Constructs a new Settled.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Settled.
                 * @implements ISettled
                 * @constructor
                 * @param {kvorum.queue.v1.ISettled=} [properties] Properties to set
                 */
                function Settled(properties) {
                    this.failedAcknowledge = [];
                    this.failedReject = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Settled failedAcknowledge.
                 * @member {Array.<number>} failedAcknowledge
                 * @memberof kvorum.queue.v1.Settled
                 * @instance
                 */
                Settled.prototype.failedAcknowledge = $util.emptyArray;

                /**
                 * Settled failedReject.
                 * @member {Array.<number>} failedReject
                 * @memberof kvorum.queue.v1.Settled
                 * @instance
                 */
                Settled.prototype.failedReject = $util.emptyArray;

                /**
                 * Encodes the specified Settled message. Does not implicitly {@link kvorum.queue.v1.Settled.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Settled
                 * @static
                 * @param {kvorum.queue.v1.ISettled} message Settled message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Settled.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.failedAcknowledge != null && message.failedAcknowledge.length) {
                        writer.uint32(/* id 1, wireType 2 =*/10).fork();
                        for (let i = 0; i < message.failedAcknowledge.length; ++i)
                            writer.uint32(message.failedAcknowledge[i]);
                        writer.ldelim();
                    }
                    if (message.failedReject != null && message.failedReject.length) {
                        writer.uint32(/* id 2, wireType 2 =*/18).fork();
                        for (let i = 0; i < message.failedReject.length; ++i)
                            writer.uint32(message.failedReject[i]);
                        writer.ldelim();
                    }
                    return writer;
                };

                /**
                 * Decodes a Settled message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Settled
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Settled} Settled
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Settled.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Settled();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.failedAcknowledge && message.failedAcknowledge.length))
                                    message.failedAcknowledge = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.failedAcknowledge.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.failedAcknowledge.push(reader.uint32());
                                break;
                            }
                        case 2: {
                                if (!(message.failedReject && message.failedReject.length))
                                    message.failedReject = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.failedReject.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.failedReject.push(reader.uint32());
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

                return Settled;
            })();

            v1.ListenKeepAlive = (function() {

                /**
                 * Properties of a ListenKeepAlive.
                 * @memberof kvorum.queue.v1
                 * @interface IListenKeepAlive
                 */

                /**
                 * Constructs a new ListenKeepAlive.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a ListenKeepAlive.
                 * @implements IListenKeepAlive
                 * @constructor
                 * @param {kvorum.queue.v1.IListenKeepAlive=} [properties] Properties to set
                 */
                function ListenKeepAlive(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Encodes the specified ListenKeepAlive message. Does not implicitly {@link kvorum.queue.v1.ListenKeepAlive.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ListenKeepAlive
                 * @static
                 * @param {kvorum.queue.v1.IListenKeepAlive} message ListenKeepAlive message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ListenKeepAlive.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    return writer;
                };

                /**
                 * Decodes a ListenKeepAlive message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ListenKeepAlive
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ListenKeepAlive} ListenKeepAlive
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ListenKeepAlive.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ListenKeepAlive();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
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

                return ListenKeepAlive;
            })();

            v1.NoMore = (function() {

                /**
                 * Properties of a NoMore.
                 * @memberof kvorum.queue.v1
                 * @interface INoMore
                 */

                /**
                 * Constructs a new NoMore.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a NoMore.
                 * @implements INoMore
                 * @constructor
                 * @param {kvorum.queue.v1.INoMore=} [properties] Properties to set
                 */
                function NoMore(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Encodes the specified NoMore message. Does not implicitly {@link kvorum.queue.v1.NoMore.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.NoMore
                 * @static
                 * @param {kvorum.queue.v1.INoMore} message NoMore message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                NoMore.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    return writer;
                };

                /**
                 * Decodes a NoMore message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.NoMore
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.NoMore} NoMore
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                NoMore.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.NoMore();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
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

                return NoMore;
            })();

            v1.Lapsed = (function() {

                /**
                 * Properties of a Lapsed.
                 * @memberof kvorum.queue.v1
                 * @interface ILapsed
                 * @property {Array.<Uint8Array>|null} [deliveries] Lapsed deliveries
                 */

                /**
                 * Constructs a new Lapsed.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a Lapsed.
                 * @implements ILapsed
                 * @constructor
                 * @param {kvorum.queue.v1.ILapsed=} [properties] Properties to set
                 */
                function Lapsed(properties) {
                    this.deliveries = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * Lapsed deliveries.
                 * @member {Array.<Uint8Array>} deliveries
                 * @memberof kvorum.queue.v1.Lapsed
                 * @instance
                 */
                Lapsed.prototype.deliveries = $util.emptyArray;

                /**
                 * Encodes the specified Lapsed message. Does not implicitly {@link kvorum.queue.v1.Lapsed.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.Lapsed
                 * @static
                 * @param {kvorum.queue.v1.ILapsed} message Lapsed message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Lapsed.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.deliveries != null && message.deliveries.length)
                        for (let i = 0; i < message.deliveries.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.deliveries[i]);
                    return writer;
                };

                /**
                 * Decodes a Lapsed message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.Lapsed
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.Lapsed} Lapsed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Lapsed.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.Lapsed();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.deliveries && message.deliveries.length))
                                    message.deliveries = [];
                                message.deliveries.push(reader.bytes());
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

                return Lapsed;
            })();

            v1.PollRequest = (function() {

                /**
                 * Properties of a PollRequest.
                 * @memberof kvorum.queue.v1
                 * @interface IPollRequest
                 * @property {kvorum.queue.v1.ISubscribe|null} [subscribe] PollRequest subscribe
                 * @property {kvorum.queue.v1.IGiveBack|null} [giveBack] PollRequest giveBack
                 */

                /**
                 * Constructs a new PollRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a PollRequest.
                 * @implements IPollRequest
                 * @constructor
                 * @param {kvorum.queue.v1.IPollRequest=} [properties] Properties to set
                 */
                function PollRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * PollRequest subscribe.
                 * @member {kvorum.queue.v1.ISubscribe|null|undefined} subscribe
                 * @memberof kvorum.queue.v1.PollRequest
                 * @instance
                 */
                PollRequest.prototype.subscribe = null;

                /**
                 * PollRequest giveBack.
                 * @member {kvorum.queue.v1.IGiveBack|null|undefined} giveBack
                 * @memberof kvorum.queue.v1.PollRequest
                 * @instance
                 */
                PollRequest.prototype.giveBack = null;

                /**
                 * Encodes the specified PollRequest message. Does not implicitly {@link kvorum.queue.v1.PollRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.PollRequest
                 * @static
                 * @param {kvorum.queue.v1.IPollRequest} message PollRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                PollRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.subscribe != null && Object.hasOwnProperty.call(message, "subscribe"))
                        $root.kvorum.queue.v1.Subscribe.encode(message.subscribe, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.giveBack != null && Object.hasOwnProperty.call(message, "giveBack"))
                        $root.kvorum.queue.v1.GiveBack.encode(message.giveBack, writer.uint32(/* id 2, wireType 2 =*/18).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a PollRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.PollRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.PollRequest} PollRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                PollRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.PollRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.subscribe = $root.kvorum.queue.v1.Subscribe.decode(reader, reader.uint32(), undefined, long + 1);
                                break;
                            }
                        case 2: {
                                message.giveBack = $root.kvorum.queue.v1.GiveBack.decode(reader, reader.uint32(), undefined, long + 1);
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

                return PollRequest;
            })();

            v1.PollResponse = (function() {

                /**
                 * Properties of a PollResponse.
                 * @memberof kvorum.queue.v1
                 * @interface IPollResponse
                 * @property {Array.<kvorum.queue.v1.IMessage>|null} [messages] PollResponse messages
                 */

                /**
                 * Constructs a new PollResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a PollResponse.
                 * @implements IPollResponse
                 * @constructor
                 * @param {kvorum.queue.v1.IPollResponse=} [properties] Properties to set
                 */
                function PollResponse(properties) {
                    this.messages = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * PollResponse messages.
                 * @member {Array.<kvorum.queue.v1.IMessage>} messages
                 * @memberof kvorum.queue.v1.PollResponse
                 * @instance
                 */
                PollResponse.prototype.messages = $util.emptyArray;

                /**
                 * Encodes the specified PollResponse message. Does not implicitly {@link kvorum.queue.v1.PollResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.PollResponse
                 * @static
                 * @param {kvorum.queue.v1.IPollResponse} message PollResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                PollResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.messages != null && message.messages.length)
                        for (let i = 0; i < message.messages.length; ++i)
                            $root.kvorum.queue.v1.Message.encode(message.messages[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a PollResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.PollResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.PollResponse} PollResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                PollResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.PollResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.messages && message.messages.length))
                                    message.messages = [];
                                message.messages.push($root.kvorum.queue.v1.Message.decode(reader, reader.uint32(), undefined, long + 1));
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

                return PollResponse;
            })();

            v1.SettleRequest = (function() {

                /**
                 * Properties of a SettleRequest.
                 * @memberof kvorum.queue.v1
                 * @interface ISettleRequest
                 * @property {kvorum.queue.v1.ISettle|null} [settle] SettleRequest settle
                 */

                /**
                 * Constructs a new SettleRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a SettleRequest.
                 * @implements ISettleRequest
                 * @constructor
                 * @param {kvorum.queue.v1.ISettleRequest=} [properties] Properties to set
                 */
                function SettleRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SettleRequest settle.
                 * @member {kvorum.queue.v1.ISettle|null|undefined} settle
                 * @memberof kvorum.queue.v1.SettleRequest
                 * @instance
                 */
                SettleRequest.prototype.settle = null;

                /**
                 * Encodes the specified SettleRequest message. Does not implicitly {@link kvorum.queue.v1.SettleRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.SettleRequest
                 * @static
                 * @param {kvorum.queue.v1.ISettleRequest} message SettleRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SettleRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.settle != null && Object.hasOwnProperty.call(message, "settle"))
                        $root.kvorum.queue.v1.Settle.encode(message.settle, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a SettleRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.SettleRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.SettleRequest} SettleRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SettleRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.SettleRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.settle = $root.kvorum.queue.v1.Settle.decode(reader, reader.uint32(), undefined, long + 1);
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

                return SettleRequest;
            })();

            v1.SettleResponse = (function() {

                /**
                 * Properties of a SettleResponse.
                 * @memberof kvorum.queue.v1
                 * @interface ISettleResponse
                 * @property {kvorum.queue.v1.ISettled|null} [settled] SettleResponse settled
                 */

                /**
                 * Constructs a new SettleResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a SettleResponse.
                 * @implements ISettleResponse
                 * @constructor
                 * @param {kvorum.queue.v1.ISettleResponse=} [properties] Properties to set
                 */
                function SettleResponse(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * SettleResponse settled.
                 * @member {kvorum.queue.v1.ISettled|null|undefined} settled
                 * @memberof kvorum.queue.v1.SettleResponse
                 * @instance
                 */
                SettleResponse.prototype.settled = null;

                /**
                 * Encodes the specified SettleResponse message. Does not implicitly {@link kvorum.queue.v1.SettleResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.SettleResponse
                 * @static
                 * @param {kvorum.queue.v1.ISettleResponse} message SettleResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                SettleResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.settled != null && Object.hasOwnProperty.call(message, "settled"))
                        $root.kvorum.queue.v1.Settled.encode(message.settled, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes a SettleResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.SettleResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.SettleResponse} SettleResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                SettleResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.SettleResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.settled = $root.kvorum.queue.v1.Settled.decode(reader, reader.uint32(), undefined, long + 1);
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

                return SettleResponse;
            })();

            v1.ExtendRequest = (function() {

                /**
                 * Properties of an ExtendRequest.
                 * @memberof kvorum.queue.v1
                 * @interface IExtendRequest
                 * @property {kvorum.queue.v1.IExtend|null} [extend] ExtendRequest extend
                 */

                /**
                 * Constructs a new ExtendRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents an ExtendRequest.
                 * @implements IExtendRequest
                 * @constructor
                 * @param {kvorum.queue.v1.IExtendRequest=} [properties] Properties to set
                 */
                function ExtendRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ExtendRequest extend.
                 * @member {kvorum.queue.v1.IExtend|null|undefined} extend
                 * @memberof kvorum.queue.v1.ExtendRequest
                 * @instance
                 */
                ExtendRequest.prototype.extend = null;

                /**
                 * Encodes the specified ExtendRequest message. Does not implicitly {@link kvorum.queue.v1.ExtendRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ExtendRequest
                 * @static
                 * @param {kvorum.queue.v1.IExtendRequest} message ExtendRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ExtendRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.extend != null && Object.hasOwnProperty.call(message, "extend"))
                        $root.kvorum.queue.v1.Extend.encode(message.extend, writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    return writer;
                };

                /**
                 * Decodes an ExtendRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ExtendRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ExtendRequest} ExtendRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ExtendRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ExtendRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.extend = $root.kvorum.queue.v1.Extend.decode(reader, reader.uint32(), undefined, long + 1);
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

                return ExtendRequest;
            })();

            v1.ExtendResponse = (function() {

                /**
                 * Properties of an ExtendResponse.
                 * @memberof kvorum.queue.v1
                 * @interface IExtendResponse
                 * @property {Array.<number>|null} [failed] ExtendResponse failed
                 */

                /**
                 * Constructs a new ExtendResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents an ExtendResponse.
                 * @implements IExtendResponse
                 * @constructor
                 * @param {kvorum.queue.v1.IExtendResponse=} [properties] Properties to set
                 */
                function ExtendResponse(properties) {
                    this.failed = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ExtendResponse failed.
                 * @member {Array.<number>} failed
                 * @memberof kvorum.queue.v1.ExtendResponse
                 * @instance
                 */
                ExtendResponse.prototype.failed = $util.emptyArray;

                /**
                 * Encodes the specified ExtendResponse message. Does not implicitly {@link kvorum.queue.v1.ExtendResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ExtendResponse
                 * @static
                 * @param {kvorum.queue.v1.IExtendResponse} message ExtendResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ExtendResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.failed != null && message.failed.length) {
                        writer.uint32(/* id 1, wireType 2 =*/10).fork();
                        for (let i = 0; i < message.failed.length; ++i)
                            writer.uint32(message.failed[i]);
                        writer.ldelim();
                    }
                    return writer;
                };

                /**
                 * Decodes an ExtendResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ExtendResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ExtendResponse} ExtendResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ExtendResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ExtendResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.failed && message.failed.length))
                                    message.failed = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.failed.push(reader.uint32());
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.failed.push(reader.uint32());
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

                return ExtendResponse;
            })();

            v1.PeekRequest = (function() {

                /**
                 * Properties of a PeekRequest.
                 * @memberof kvorum.queue.v1
                 * @interface IPeekRequest
                 * @property {string|null} [topic] PeekRequest topic
                 * @property {number|null} [limit] PeekRequest limit
                 * @property {Uint8Array|null} [after] PeekRequest after
                 */

                /**
                 * Constructs a new PeekRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a PeekRequest.
                 * @implements IPeekRequest
                 * @constructor
                 * @param {kvorum.queue.v1.IPeekRequest=} [properties] Properties to set
                 */
                function PeekRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * PeekRequest topic.
                 * @member {string} topic
                 * @memberof kvorum.queue.v1.PeekRequest
                 * @instance
                 */
                PeekRequest.prototype.topic = "";

                /**
                 * PeekRequest limit.
                 * @member {number} limit
                 * @memberof kvorum.queue.v1.PeekRequest
                 * @instance
                 */
                PeekRequest.prototype.limit = 0;

                /**
                 * PeekRequest after.
                 * @member {Uint8Array} after
                 * @memberof kvorum.queue.v1.PeekRequest
                 * @instance
                 */
                PeekRequest.prototype.after = $util.newBuffer([]);

                /**
                 * Encodes the specified PeekRequest message. Does not implicitly {@link kvorum.queue.v1.PeekRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.PeekRequest
                 * @static
                 * @param {kvorum.queue.v1.IPeekRequest} message PeekRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                PeekRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.topic);
                    if (message.limit != null && Object.hasOwnProperty.call(message, "limit"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.limit);
                    if (message.after != null && Object.hasOwnProperty.call(message, "after"))
                        writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.after);
                    return writer;
                };

                /**
                 * Decodes a PeekRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.PeekRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.PeekRequest} PeekRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                PeekRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.PeekRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.topic = reader.string();
                                break;
                            }
                        case 2: {
                                message.limit = reader.uint32();
                                break;
                            }
                        case 3: {
                                message.after = reader.bytes();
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

                return PeekRequest;
            })();

            v1.PeekResponse = (function() {

                /**
                 * Properties of a PeekResponse.
                 * @memberof kvorum.queue.v1
                 * @interface IPeekResponse
                 * @property {Array.<kvorum.queue.v1.IMessage>|null} [messages] PeekResponse messages
                 * @property {boolean|null} [more] PeekResponse more
                 */

                /**
                 * Constructs a new PeekResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a PeekResponse.
                 * @implements IPeekResponse
                 * @constructor
                 * @param {kvorum.queue.v1.IPeekResponse=} [properties] Properties to set
                 */
                function PeekResponse(properties) {
                    this.messages = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * PeekResponse messages.
                 * @member {Array.<kvorum.queue.v1.IMessage>} messages
                 * @memberof kvorum.queue.v1.PeekResponse
                 * @instance
                 */
                PeekResponse.prototype.messages = $util.emptyArray;

                /**
                 * PeekResponse more.
                 * @member {boolean} more
                 * @memberof kvorum.queue.v1.PeekResponse
                 * @instance
                 */
                PeekResponse.prototype.more = false;

                /**
                 * Encodes the specified PeekResponse message. Does not implicitly {@link kvorum.queue.v1.PeekResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.PeekResponse
                 * @static
                 * @param {kvorum.queue.v1.IPeekResponse} message PeekResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                PeekResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.messages != null && message.messages.length)
                        for (let i = 0; i < message.messages.length; ++i)
                            $root.kvorum.queue.v1.Message.encode(message.messages[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.more != null && Object.hasOwnProperty.call(message, "more"))
                        writer.uint32(/* id 2, wireType 0 =*/16).bool(message.more);
                    return writer;
                };

                /**
                 * Decodes a PeekResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.PeekResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.PeekResponse} PeekResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                PeekResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.PeekResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.messages && message.messages.length))
                                    message.messages = [];
                                message.messages.push($root.kvorum.queue.v1.Message.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        case 2: {
                                message.more = reader.bool();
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

                return PeekResponse;
            })();

            v1.StatsRequest = (function() {

                /**
                 * Properties of a StatsRequest.
                 * @memberof kvorum.queue.v1
                 * @interface IStatsRequest
                 * @property {string|null} [after] StatsRequest after
                 */

                /**
                 * Constructs a new StatsRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a StatsRequest.
                 * @implements IStatsRequest
                 * @constructor
                 * @param {kvorum.queue.v1.IStatsRequest=} [properties] Properties to set
                 */
                function StatsRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * StatsRequest after.
                 * @member {string|null|undefined} after
                 * @memberof kvorum.queue.v1.StatsRequest
                 * @instance
                 */
                StatsRequest.prototype.after = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                // Virtual OneOf for proto3 optional field
                Object.defineProperty(StatsRequest.prototype, "_after", {
                    get: $util.oneOfGetter($oneOfFields = ["after"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified StatsRequest message. Does not implicitly {@link kvorum.queue.v1.StatsRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.StatsRequest
                 * @static
                 * @param {kvorum.queue.v1.IStatsRequest} message StatsRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                StatsRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.after != null && Object.hasOwnProperty.call(message, "after"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.after);
                    return writer;
                };

                /**
                 * Decodes a StatsRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.StatsRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.StatsRequest} StatsRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                StatsRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.StatsRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.after = reader.string();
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

                return StatsRequest;
            })();

            v1.QueueStats = (function() {

                /**
                 * Properties of a QueueStats.
                 * @memberof kvorum.queue.v1
                 * @interface IQueueStats
                 * @property {string|null} [topic] QueueStats topic
                 * @property {number|null} [messages] QueueStats messages
                 * @property {number|null} [deadLetters] QueueStats deadLetters
                 * @property {number|null} [firstDueMs] QueueStats firstDueMs
                 */

                /**
                 * Constructs a new QueueStats.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a QueueStats.
                 * @implements IQueueStats
                 * @constructor
                 * @param {kvorum.queue.v1.IQueueStats=} [properties] Properties to set
                 */
                function QueueStats(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * QueueStats topic.
                 * @member {string} topic
                 * @memberof kvorum.queue.v1.QueueStats
                 * @instance
                 */
                QueueStats.prototype.topic = "";

                /**
                 * QueueStats messages.
                 * @member {number} messages
                 * @memberof kvorum.queue.v1.QueueStats
                 * @instance
                 */
                QueueStats.prototype.messages = 0;

                /**
                 * QueueStats deadLetters.
                 * @member {number} deadLetters
                 * @memberof kvorum.queue.v1.QueueStats
                 * @instance
                 */
                QueueStats.prototype.deadLetters = 0;

                /**
                 * QueueStats firstDueMs.
                 * @member {number|null|undefined} firstDueMs
                 * @memberof kvorum.queue.v1.QueueStats
                 * @instance
                 */
                QueueStats.prototype.firstDueMs = null;

                // OneOf field names bound to virtual getters and setters
                let $oneOfFields;

                // Virtual OneOf for proto3 optional field
                Object.defineProperty(QueueStats.prototype, "_firstDueMs", {
                    get: $util.oneOfGetter($oneOfFields = ["firstDueMs"]),
                    set: $util.oneOfSetter($oneOfFields)
                });

                /**
                 * Encodes the specified QueueStats message. Does not implicitly {@link kvorum.queue.v1.QueueStats.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.QueueStats
                 * @static
                 * @param {kvorum.queue.v1.IQueueStats} message QueueStats message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                QueueStats.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.topic);
                    if (message.messages != null && Object.hasOwnProperty.call(message, "messages"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.messages);
                    if (message.deadLetters != null && Object.hasOwnProperty.call(message, "deadLetters"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.deadLetters);
                    if (message.firstDueMs != null && Object.hasOwnProperty.call(message, "firstDueMs"))
                        writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.firstDueMs);
                    return writer;
                };

                /**
                 * Decodes a QueueStats message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.QueueStats
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.QueueStats} QueueStats
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                QueueStats.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.QueueStats();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.topic = reader.string();
                                break;
                            }
                        case 2: {
                                message.messages = $number(reader.uint64());
                                break;
                            }
                        case 3: {
                                message.deadLetters = $number(reader.uint64());
                                break;
                            }
                        case 4: {
                                message.firstDueMs = $number(reader.uint64());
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

                return QueueStats;
            })();

            v1.StatsResponse = (function() {

                /**
                 * Properties of a StatsResponse.
                 * @memberof kvorum.queue.v1
                 * @interface IStatsResponse
                 * @property {Array.<kvorum.queue.v1.IQueueStats>|null} [queues] StatsResponse queues
                 * @property {boolean|null} [more] StatsResponse more
                 */

                /**
                 * Constructs a new StatsResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a StatsResponse.
                 * @implements IStatsResponse
                 * @constructor
                 * @param {kvorum.queue.v1.IStatsResponse=} [properties] Properties to set
                 */
                function StatsResponse(properties) {
                    this.queues = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * StatsResponse queues.
                 * @member {Array.<kvorum.queue.v1.IQueueStats>} queues
                 * @memberof kvorum.queue.v1.StatsResponse
                 * @instance
                 */
                StatsResponse.prototype.queues = $util.emptyArray;

                /**
                 * StatsResponse more.
                 * @member {boolean} more
                 * @memberof kvorum.queue.v1.StatsResponse
                 * @instance
                 */
                StatsResponse.prototype.more = false;

                /**
                 * Encodes the specified StatsResponse message. Does not implicitly {@link kvorum.queue.v1.StatsResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.StatsResponse
                 * @static
                 * @param {kvorum.queue.v1.IStatsResponse} message StatsResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                StatsResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.queues != null && message.queues.length)
                        for (let i = 0; i < message.queues.length; ++i)
                            $root.kvorum.queue.v1.QueueStats.encode(message.queues[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.more != null && Object.hasOwnProperty.call(message, "more"))
                        writer.uint32(/* id 2, wireType 0 =*/16).bool(message.more);
                    return writer;
                };

                /**
                 * Decodes a StatsResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.StatsResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.StatsResponse} StatsResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                StatsResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.StatsResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.queues && message.queues.length))
                                    message.queues = [];
                                message.queues.push($root.kvorum.queue.v1.QueueStats.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        case 2: {
                                message.more = reader.bool();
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

                return StatsResponse;
            })();

            v1.ListDeadLettersRequest = (function() {

                /**
                 * Properties of a ListDeadLettersRequest.
                 * @memberof kvorum.queue.v1
                 * @interface IListDeadLettersRequest
                 * @property {string|null} [topic] ListDeadLettersRequest topic
                 * @property {number|null} [limit] ListDeadLettersRequest limit
                 * @property {number|null} [after] ListDeadLettersRequest after
                 */

                /**
                 * Constructs a new ListDeadLettersRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a ListDeadLettersRequest.
                 * @implements IListDeadLettersRequest
                 * @constructor
                 * @param {kvorum.queue.v1.IListDeadLettersRequest=} [properties] Properties to set
                 */
                function ListDeadLettersRequest(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ListDeadLettersRequest topic.
                 * @member {string} topic
                 * @memberof kvorum.queue.v1.ListDeadLettersRequest
                 * @instance
                 */
                ListDeadLettersRequest.prototype.topic = "";

                /**
                 * ListDeadLettersRequest limit.
                 * @member {number} limit
                 * @memberof kvorum.queue.v1.ListDeadLettersRequest
                 * @instance
                 */
                ListDeadLettersRequest.prototype.limit = 0;

                /**
                 * ListDeadLettersRequest after.
                 * @member {number} after
                 * @memberof kvorum.queue.v1.ListDeadLettersRequest
                 * @instance
                 */
                ListDeadLettersRequest.prototype.after = 0;

                /**
                 * Encodes the specified ListDeadLettersRequest message. Does not implicitly {@link kvorum.queue.v1.ListDeadLettersRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ListDeadLettersRequest
                 * @static
                 * @param {kvorum.queue.v1.IListDeadLettersRequest} message ListDeadLettersRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ListDeadLettersRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.topic);
                    if (message.limit != null && Object.hasOwnProperty.call(message, "limit"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.limit);
                    if (message.after != null && Object.hasOwnProperty.call(message, "after"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.after);
                    return writer;
                };

                /**
                 * Decodes a ListDeadLettersRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ListDeadLettersRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ListDeadLettersRequest} ListDeadLettersRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ListDeadLettersRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ListDeadLettersRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.topic = reader.string();
                                break;
                            }
                        case 2: {
                                message.limit = reader.uint32();
                                break;
                            }
                        case 3: {
                                message.after = $number(reader.uint64());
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

                return ListDeadLettersRequest;
            })();

            v1.DeadLetter = (function() {

                /**
                 * Properties of a DeadLetter.
                 * @memberof kvorum.queue.v1
                 * @interface IDeadLetter
                 * @property {number|null} [number] DeadLetter number
                 * @property {Uint8Array|null} [id] DeadLetter id
                 * @property {number|null} [attempts] DeadLetter attempts
                 * @property {Uint8Array|null} [payload] DeadLetter payload
                 * @property {number|null} [diedMs] DeadLetter diedMs
                 */

                /**
                 * Constructs a new DeadLetter.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a DeadLetter.
                 * @implements IDeadLetter
                 * @constructor
                 * @param {kvorum.queue.v1.IDeadLetter=} [properties] Properties to set
                 */
                function DeadLetter(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * DeadLetter number.
                 * @member {number} number
                 * @memberof kvorum.queue.v1.DeadLetter
                 * @instance
                 */
                DeadLetter.prototype.number = 0;

                /**
                 * DeadLetter id.
                 * @member {Uint8Array} id
                 * @memberof kvorum.queue.v1.DeadLetter
                 * @instance
                 */
                DeadLetter.prototype.id = $util.newBuffer([]);

                /**
                 * DeadLetter attempts.
                 * @member {number} attempts
                 * @memberof kvorum.queue.v1.DeadLetter
                 * @instance
                 */
                DeadLetter.prototype.attempts = 0;

                /**
                 * DeadLetter payload.
                 * @member {Uint8Array} payload
                 * @memberof kvorum.queue.v1.DeadLetter
                 * @instance
                 */
                DeadLetter.prototype.payload = $util.newBuffer([]);

                /**
                 * DeadLetter diedMs.
                 * @member {number} diedMs
                 * @memberof kvorum.queue.v1.DeadLetter
                 * @instance
                 */
                DeadLetter.prototype.diedMs = 0;

                /**
                 * Encodes the specified DeadLetter message. Does not implicitly {@link kvorum.queue.v1.DeadLetter.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.DeadLetter
                 * @static
                 * @param {kvorum.queue.v1.IDeadLetter} message DeadLetter message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                DeadLetter.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.number != null && Object.hasOwnProperty.call(message, "number"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.number);
                    if (message.id != null && Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.id);
                    if (message.attempts != null && Object.hasOwnProperty.call(message, "attempts"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.attempts);
                    if (message.payload != null && Object.hasOwnProperty.call(message, "payload"))
                        writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.payload);
                    if (message.diedMs != null && Object.hasOwnProperty.call(message, "diedMs"))
                        writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.diedMs);
                    return writer;
                };

                /**
                 * Decodes a DeadLetter message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.DeadLetter
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.DeadLetter} DeadLetter
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                DeadLetter.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.DeadLetter();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.number = $number(reader.uint64());
                                break;
                            }
                        case 2: {
                                message.id = reader.bytes();
                                break;
                            }
                        case 3: {
                                message.attempts = reader.uint32();
                                break;
                            }
                        case 4: {
                                message.payload = reader.bytes();
                                break;
                            }
                        case 5: {
                                message.diedMs = $number(reader.uint64());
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

                return DeadLetter;
            })();

            v1.ListDeadLettersResponse = (function() {

                /**
                 * Properties of a ListDeadLettersResponse.
                 * @memberof kvorum.queue.v1
                 * @interface IListDeadLettersResponse
                 * @property {Array.<kvorum.queue.v1.IDeadLetter>|null} [deadLetters] ListDeadLettersResponse deadLetters
                 * @property {boolean|null} [more] ListDeadLettersResponse more
                 */

                /**
                 * Constructs a new ListDeadLettersResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a ListDeadLettersResponse.
                 * @implements IListDeadLettersResponse
                 * @constructor
                 * @param {kvorum.queue.v1.IListDeadLettersResponse=} [properties] Properties to set
                 */
                function ListDeadLettersResponse(properties) {
                    this.deadLetters = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ListDeadLettersResponse deadLetters.
                 * @member {Array.<kvorum.queue.v1.IDeadLetter>} deadLetters
                 * @memberof kvorum.queue.v1.ListDeadLettersResponse
                 * @instance
                 */
                ListDeadLettersResponse.prototype.deadLetters = $util.emptyArray;

                /**
                 * ListDeadLettersResponse more.
                 * @member {boolean} more
                 * @memberof kvorum.queue.v1.ListDeadLettersResponse
                 * @instance
                 */
                ListDeadLettersResponse.prototype.more = false;

                /**
                 * Encodes the specified ListDeadLettersResponse message. Does not implicitly {@link kvorum.queue.v1.ListDeadLettersResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ListDeadLettersResponse
                 * @static
                 * @param {kvorum.queue.v1.IListDeadLettersResponse} message ListDeadLettersResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ListDeadLettersResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.deadLetters != null && message.deadLetters.length)
                        for (let i = 0; i < message.deadLetters.length; ++i)
                            $root.kvorum.queue.v1.DeadLetter.encode(message.deadLetters[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), q + 1).ldelim();
                    if (message.more != null && Object.hasOwnProperty.call(message, "more"))
                        writer.uint32(/* id 2, wireType 0 =*/16).bool(message.more);
                    return writer;
                };

                /**
                 * Decodes a ListDeadLettersResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ListDeadLettersResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ListDeadLettersResponse} ListDeadLettersResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ListDeadLettersResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ListDeadLettersResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                if (!(message.deadLetters && message.deadLetters.length))
                                    message.deadLetters = [];
                                message.deadLetters.push($root.kvorum.queue.v1.DeadLetter.decode(reader, reader.uint32(), undefined, long + 1));
                                break;
                            }
                        case 2: {
                                message.more = reader.bool();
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

                return ListDeadLettersResponse;
            })();

            v1.ChangeDeadLettersRequest = (function() {

                /**
                 * Properties of a ChangeDeadLettersRequest.
                 * @memberof kvorum.queue.v1
                 * @interface IChangeDeadLettersRequest
                 * @property {string|null} [topic] ChangeDeadLettersRequest topic
                 * @property {Array.<number>|null} [numbers] ChangeDeadLettersRequest numbers
                 */

                /**
                 * Constructs a new ChangeDeadLettersRequest.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a ChangeDeadLettersRequest.
                 * @implements IChangeDeadLettersRequest
                 * @constructor
                 * @param {kvorum.queue.v1.IChangeDeadLettersRequest=} [properties] Properties to set
                 */
                function ChangeDeadLettersRequest(properties) {
                    this.numbers = [];
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ChangeDeadLettersRequest topic.
                 * @member {string} topic
                 * @memberof kvorum.queue.v1.ChangeDeadLettersRequest
                 * @instance
                 */
                ChangeDeadLettersRequest.prototype.topic = "";

                /**
                 * ChangeDeadLettersRequest numbers.
                 * @member {Array.<number>} numbers
                 * @memberof kvorum.queue.v1.ChangeDeadLettersRequest
                 * @instance
                 */
                ChangeDeadLettersRequest.prototype.numbers = $util.emptyArray;

                /**
                 * Encodes the specified ChangeDeadLettersRequest message. Does not implicitly {@link kvorum.queue.v1.ChangeDeadLettersRequest.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ChangeDeadLettersRequest
                 * @static
                 * @param {kvorum.queue.v1.IChangeDeadLettersRequest} message ChangeDeadLettersRequest message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ChangeDeadLettersRequest.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.topic);
                    if (message.numbers != null && message.numbers.length) {
                        writer.uint32(/* id 2, wireType 2 =*/18).fork();
                        for (let i = 0; i < message.numbers.length; ++i)
                            writer.uint64(message.numbers[i]);
                        writer.ldelim();
                    }
                    return writer;
                };

                /**
                 * Decodes a ChangeDeadLettersRequest message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ChangeDeadLettersRequest
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ChangeDeadLettersRequest} ChangeDeadLettersRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ChangeDeadLettersRequest.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ChangeDeadLettersRequest();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.topic = reader.string();
                                break;
                            }
                        case 2: {
                                if (!(message.numbers && message.numbers.length))
                                    message.numbers = [];
                                if ((tag & 7) === 2) {
                                    let end2 = reader.uint32() + reader.pos;
                                    if (end2 > reader.len)
                                        throw RangeError("index out of range");
                                    reader.len = end2;
                                    while (reader.pos < end2)
                                        message.numbers.push($number(reader.uint64()));
                                    if (reader.pos !== end2)
                                        throw RangeError("index out of range");
                                    reader.len = end;
                                } else
                                    message.numbers.push($number(reader.uint64()));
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

                return ChangeDeadLettersRequest;
            })();

            v1.ChangeDeadLettersResponse = (function() {

                /**
                 * Properties of a ChangeDeadLettersResponse.
                 * @memberof kvorum.queue.v1
                 * @interface IChangeDeadLettersResponse
                 * @property {number|null} [count] ChangeDeadLettersResponse count
                 */

                /**
                 * Constructs a new ChangeDeadLettersResponse.
                 * @memberof kvorum.queue.v1
                 * @classdesc Represents a ChangeDeadLettersResponse.
                 * @implements IChangeDeadLettersResponse
                 * @constructor
                 * @param {kvorum.queue.v1.IChangeDeadLettersResponse=} [properties] Properties to set
                 */
                function ChangeDeadLettersResponse(properties) {
                    if (properties)
                        for (let keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                }

                /**
                 * ChangeDeadLettersResponse count.
                 * @member {number} count
                 * @memberof kvorum.queue.v1.ChangeDeadLettersResponse
                 * @instance
                 */
                ChangeDeadLettersResponse.prototype.count = 0;

                /**
                 * Encodes the specified ChangeDeadLettersResponse message. Does not implicitly {@link kvorum.queue.v1.ChangeDeadLettersResponse.verify|verify} messages.
                 * @function encode
                 * @memberof kvorum.queue.v1.ChangeDeadLettersResponse
                 * @static
                 * @param {kvorum.queue.v1.IChangeDeadLettersResponse} message ChangeDeadLettersResponse message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ChangeDeadLettersResponse.encode = function encode(message, writer, q) {
                    if (!writer)
                        writer = $Writer.create();
                    if (q === undefined)
                        q = 0;
                    if (q > $util.recursionLimit)
                        throw Error("max depth exceeded");
                    if (message.count != null && Object.hasOwnProperty.call(message, "count"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.count);
                    return writer;
                };

                /**
                 * Decodes a ChangeDeadLettersResponse message from the specified reader or buffer.
                 * @function decode
                 * @memberof kvorum.queue.v1.ChangeDeadLettersResponse
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {kvorum.queue.v1.ChangeDeadLettersResponse} ChangeDeadLettersResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ChangeDeadLettersResponse.decode = function decode(reader, length, error, long) {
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
                    message = new $root.kvorum.queue.v1.ChangeDeadLettersResponse();
                    while (reader.pos < end) {
                        let tag = reader.uint32();
                        if (tag === error)
                            break;
                        switch (tag >>> 3) {
                        case 1: {
                                message.count = reader.uint32();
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

                return ChangeDeadLettersResponse;
            })();

            return v1;
        })();

        return queue;
    })();

    return kvorum;
})();

export { $root as default };
