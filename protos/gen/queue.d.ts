import * as $protobuf from "protobufjs";
import Long = require("long");
/** Namespace kvorum. */
export namespace kvorum {

    /** Namespace queue. */
    namespace queue {

        /** Namespace v1. */
        namespace v1 {

            /** Properties of a ListenRequest. */
            interface IListenRequest {

                /** ListenRequest subscribe */
                subscribe?: (kvorum.queue.v1.ISubscribe|null);

                /** ListenRequest settle */
                settle?: (kvorum.queue.v1.ISettle|null);

                /** ListenRequest extend */
                extend?: (kvorum.queue.v1.IExtend|null);

                /** ListenRequest want */
                want?: (kvorum.queue.v1.IWant|null);

                /** ListenRequest giveBack */
                giveBack?: (kvorum.queue.v1.IGiveBack|null);
            }

            /** Represents a ListenRequest. */
            class ListenRequest implements IListenRequest {

                /**
                 * Constructs a new ListenRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IListenRequest);

                /** ListenRequest subscribe. */
                public subscribe?: (kvorum.queue.v1.ISubscribe|null);

                /** ListenRequest settle. */
                public settle?: (kvorum.queue.v1.ISettle|null);

                /** ListenRequest extend. */
                public extend?: (kvorum.queue.v1.IExtend|null);

                /** ListenRequest want. */
                public want?: (kvorum.queue.v1.IWant|null);

                /** ListenRequest giveBack. */
                public giveBack?: (kvorum.queue.v1.IGiveBack|null);

                /** ListenRequest request. */
                public request?: ("subscribe"|"settle"|"extend"|"want"|"giveBack");

                /**
                 * Encodes the specified ListenRequest message. Does not implicitly {@link kvorum.queue.v1.ListenRequest.verify|verify} messages.
                 * @param message ListenRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IListenRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListenRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ListenRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ListenRequest;
            }

            /** Properties of a Subscribe. */
            interface ISubscribe {

                /** Subscribe topic */
                topic?: (string|null);

                /** Subscribe maxInFlight */
                maxInFlight?: (number|null);

                /** Subscribe leaseMs */
                leaseMs?: (number|null);

                /** Subscribe wanted */
                wanted?: (number|null);

                /** Subscribe held */
                held?: (Uint8Array[]|null);
            }

            /** Represents a Subscribe. */
            class Subscribe implements ISubscribe {

                /**
                 * Constructs a new Subscribe.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.ISubscribe);

                /** Subscribe topic. */
                public topic: string;

                /** Subscribe maxInFlight. */
                public maxInFlight: number;

                /** Subscribe leaseMs. */
                public leaseMs: number;

                /** Subscribe wanted. */
                public wanted?: (number|null);

                /** Subscribe held. */
                public held: Uint8Array[];

                /**
                 * Encodes the specified Subscribe message. Does not implicitly {@link kvorum.queue.v1.Subscribe.verify|verify} messages.
                 * @param message Subscribe message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.ISubscribe, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Subscribe message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Subscribe
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Subscribe;
            }

            /** Properties of a Want. */
            interface IWant {

                /** Want count */
                count?: (number|null);
            }

            /** Represents a Want. */
            class Want implements IWant {

                /**
                 * Constructs a new Want.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IWant);

                /** Want count. */
                public count: number;

                /**
                 * Encodes the specified Want message. Does not implicitly {@link kvorum.queue.v1.Want.verify|verify} messages.
                 * @param message Want message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IWant, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Want message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Want
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Want;
            }

            /** Properties of a GiveBack. */
            interface IGiveBack {

                /** GiveBack deliveries */
                deliveries?: (Uint8Array[]|null);
            }

            /** Represents a GiveBack. */
            class GiveBack implements IGiveBack {

                /**
                 * Constructs a new GiveBack.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IGiveBack);

                /** GiveBack deliveries. */
                public deliveries: Uint8Array[];

                /**
                 * Encodes the specified GiveBack message. Does not implicitly {@link kvorum.queue.v1.GiveBack.verify|verify} messages.
                 * @param message GiveBack message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IGiveBack, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a GiveBack message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns GiveBack
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.GiveBack;
            }

            /** Properties of a Settle. */
            interface ISettle {

                /** Settle acknowledge */
                acknowledge?: (Uint8Array[]|null);

                /** Settle reject */
                reject?: (Uint8Array[]|null);
            }

            /** Represents a Settle. */
            class Settle implements ISettle {

                /**
                 * Constructs a new Settle.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.ISettle);

                /** Settle acknowledge. */
                public acknowledge: Uint8Array[];

                /** Settle reject. */
                public reject: Uint8Array[];

                /**
                 * Encodes the specified Settle message. Does not implicitly {@link kvorum.queue.v1.Settle.verify|verify} messages.
                 * @param message Settle message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.ISettle, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Settle message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Settle
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Settle;
            }

            /** Properties of an Extend. */
            interface IExtend {

                /** Extend deliveries */
                deliveries?: (Uint8Array[]|null);
            }

            /** Represents an Extend. */
            class Extend implements IExtend {

                /**
                 * Constructs a new Extend.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IExtend);

                /** Extend deliveries. */
                public deliveries: Uint8Array[];

                /**
                 * Encodes the specified Extend message. Does not implicitly {@link kvorum.queue.v1.Extend.verify|verify} messages.
                 * @param message Extend message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IExtend, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Extend message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Extend
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Extend;
            }

            /** Properties of a ListenResponse. */
            interface IListenResponse {

                /** ListenResponse subscribed */
                subscribed?: (kvorum.queue.v1.ISubscribed|null);

                /** ListenResponse delivered */
                delivered?: (kvorum.queue.v1.IDelivered|null);

                /** ListenResponse settled */
                settled?: (kvorum.queue.v1.ISettled|null);

                /** ListenResponse keepAlive */
                keepAlive?: (kvorum.queue.v1.IListenKeepAlive|null);

                /** ListenResponse lapsed */
                lapsed?: (kvorum.queue.v1.ILapsed|null);

                /** ListenResponse noMore */
                noMore?: (kvorum.queue.v1.INoMore|null);
            }

            /** Represents a ListenResponse. */
            class ListenResponse implements IListenResponse {

                /**
                 * Constructs a new ListenResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IListenResponse);

                /** ListenResponse subscribed. */
                public subscribed?: (kvorum.queue.v1.ISubscribed|null);

                /** ListenResponse delivered. */
                public delivered?: (kvorum.queue.v1.IDelivered|null);

                /** ListenResponse settled. */
                public settled?: (kvorum.queue.v1.ISettled|null);

                /** ListenResponse keepAlive. */
                public keepAlive?: (kvorum.queue.v1.IListenKeepAlive|null);

                /** ListenResponse lapsed. */
                public lapsed?: (kvorum.queue.v1.ILapsed|null);

                /** ListenResponse noMore. */
                public noMore?: (kvorum.queue.v1.INoMore|null);

                /** ListenResponse response. */
                public response?: ("subscribed"|"delivered"|"settled"|"keepAlive"|"lapsed"|"noMore");

                /**
                 * Encodes the specified ListenResponse message. Does not implicitly {@link kvorum.queue.v1.ListenResponse.verify|verify} messages.
                 * @param message ListenResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IListenResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListenResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ListenResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ListenResponse;
            }

            /** Properties of a Subscribed. */
            interface ISubscribed {

                /** Subscribed maxInFlight */
                maxInFlight?: (number|null);

                /** Subscribed leaseMs */
                leaseMs?: (number|null);
            }

            /** Represents a Subscribed. */
            class Subscribed implements ISubscribed {

                /**
                 * Constructs a new Subscribed.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.ISubscribed);

                /** Subscribed maxInFlight. */
                public maxInFlight: number;

                /** Subscribed leaseMs. */
                public leaseMs: number;

                /**
                 * Encodes the specified Subscribed message. Does not implicitly {@link kvorum.queue.v1.Subscribed.verify|verify} messages.
                 * @param message Subscribed message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.ISubscribed, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Subscribed message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Subscribed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Subscribed;
            }

            /** Properties of a Delivered. */
            interface IDelivered {

                /** Delivered messages */
                messages?: (kvorum.queue.v1.IMessage[]|null);
            }

            /** Represents a Delivered. */
            class Delivered implements IDelivered {

                /**
                 * Constructs a new Delivered.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IDelivered);

                /** Delivered messages. */
                public messages: kvorum.queue.v1.IMessage[];

                /**
                 * Encodes the specified Delivered message. Does not implicitly {@link kvorum.queue.v1.Delivered.verify|verify} messages.
                 * @param message Delivered message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IDelivered, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Delivered message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Delivered
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Delivered;
            }

            /** Properties of a Message. */
            interface IMessage {

                /** Message delivery */
                delivery?: (Uint8Array|null);

                /** Message id */
                id?: (Uint8Array|null);

                /** Message attempt */
                attempt?: (number|null);

                /** Message payload */
                payload?: (Uint8Array|null);

                /** Message enqueuedVersionstamp */
                enqueuedVersionstamp?: (Uint8Array|null);

                /** Message dueMs */
                dueMs?: (number|null);

                /** Message retries */
                retries?: (kvorum.queue.v1.IRetries|null);
            }

            /** Represents a Message. */
            class Message implements IMessage {

                /**
                 * Constructs a new Message.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IMessage);

                /** Message delivery. */
                public delivery: Uint8Array;

                /** Message id. */
                public id: Uint8Array;

                /** Message attempt. */
                public attempt: number;

                /** Message payload. */
                public payload: Uint8Array;

                /** Message enqueuedVersionstamp. */
                public enqueuedVersionstamp: Uint8Array;

                /** Message dueMs. */
                public dueMs: number;

                /** Message retries. */
                public retries?: (kvorum.queue.v1.IRetries|null);

                /**
                 * Encodes the specified Message message. Does not implicitly {@link kvorum.queue.v1.Message.verify|verify} messages.
                 * @param message Message message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IMessage, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Message message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Message
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Message;
            }

            /** Properties of a Retries. */
            interface IRetries {

                /** Retries backoffMs */
                backoffMs?: (number[]|null);

                /** Retries keysIfUndelivered */
                keysIfUndelivered?: (Uint8Array[]|null);
            }

            /** Represents a Retries. */
            class Retries implements IRetries {

                /**
                 * Constructs a new Retries.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IRetries);

                /** Retries backoffMs. */
                public backoffMs: number[];

                /** Retries keysIfUndelivered. */
                public keysIfUndelivered: Uint8Array[];

                /**
                 * Encodes the specified Retries message. Does not implicitly {@link kvorum.queue.v1.Retries.verify|verify} messages.
                 * @param message Retries message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IRetries, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Retries message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Retries
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Retries;
            }

            /** Properties of a Settled. */
            interface ISettled {

                /** Settled failedAcknowledge */
                failedAcknowledge?: (number[]|null);

                /** Settled failedReject */
                failedReject?: (number[]|null);
            }

            /** Represents a Settled. */
            class Settled implements ISettled {

                /**
                 * Constructs a new Settled.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.ISettled);

                /** Settled failedAcknowledge. */
                public failedAcknowledge: number[];

                /** Settled failedReject. */
                public failedReject: number[];

                /**
                 * Encodes the specified Settled message. Does not implicitly {@link kvorum.queue.v1.Settled.verify|verify} messages.
                 * @param message Settled message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.ISettled, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Settled message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Settled
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Settled;
            }

            /** Properties of a ListenKeepAlive. */
            interface IListenKeepAlive {
            }

            /** Represents a ListenKeepAlive. */
            class ListenKeepAlive implements IListenKeepAlive {

                /**
                 * Constructs a new ListenKeepAlive.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IListenKeepAlive);

                /**
                 * Encodes the specified ListenKeepAlive message. Does not implicitly {@link kvorum.queue.v1.ListenKeepAlive.verify|verify} messages.
                 * @param message ListenKeepAlive message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IListenKeepAlive, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListenKeepAlive message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ListenKeepAlive
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ListenKeepAlive;
            }

            /** Properties of a NoMore. */
            interface INoMore {
            }

            /** Represents a NoMore. */
            class NoMore implements INoMore {

                /**
                 * Constructs a new NoMore.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.INoMore);

                /**
                 * Encodes the specified NoMore message. Does not implicitly {@link kvorum.queue.v1.NoMore.verify|verify} messages.
                 * @param message NoMore message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.INoMore, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a NoMore message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns NoMore
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.NoMore;
            }

            /** Properties of a Lapsed. */
            interface ILapsed {

                /** Lapsed deliveries */
                deliveries?: (Uint8Array[]|null);
            }

            /** Represents a Lapsed. */
            class Lapsed implements ILapsed {

                /**
                 * Constructs a new Lapsed.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.ILapsed);

                /** Lapsed deliveries. */
                public deliveries: Uint8Array[];

                /**
                 * Encodes the specified Lapsed message. Does not implicitly {@link kvorum.queue.v1.Lapsed.verify|verify} messages.
                 * @param message Lapsed message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.ILapsed, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Lapsed message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Lapsed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.Lapsed;
            }

            /** Properties of a PollRequest. */
            interface IPollRequest {

                /** PollRequest subscribe */
                subscribe?: (kvorum.queue.v1.ISubscribe|null);

                /** PollRequest giveBack */
                giveBack?: (kvorum.queue.v1.IGiveBack|null);
            }

            /** Represents a PollRequest. */
            class PollRequest implements IPollRequest {

                /**
                 * Constructs a new PollRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IPollRequest);

                /** PollRequest subscribe. */
                public subscribe?: (kvorum.queue.v1.ISubscribe|null);

                /** PollRequest giveBack. */
                public giveBack?: (kvorum.queue.v1.IGiveBack|null);

                /**
                 * Encodes the specified PollRequest message. Does not implicitly {@link kvorum.queue.v1.PollRequest.verify|verify} messages.
                 * @param message PollRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IPollRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a PollRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns PollRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.PollRequest;
            }

            /** Properties of a PollResponse. */
            interface IPollResponse {

                /** PollResponse messages */
                messages?: (kvorum.queue.v1.IMessage[]|null);
            }

            /** Represents a PollResponse. */
            class PollResponse implements IPollResponse {

                /**
                 * Constructs a new PollResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IPollResponse);

                /** PollResponse messages. */
                public messages: kvorum.queue.v1.IMessage[];

                /**
                 * Encodes the specified PollResponse message. Does not implicitly {@link kvorum.queue.v1.PollResponse.verify|verify} messages.
                 * @param message PollResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IPollResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a PollResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns PollResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.PollResponse;
            }

            /** Properties of a SettleRequest. */
            interface ISettleRequest {

                /** SettleRequest settle */
                settle?: (kvorum.queue.v1.ISettle|null);
            }

            /** Represents a SettleRequest. */
            class SettleRequest implements ISettleRequest {

                /**
                 * Constructs a new SettleRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.ISettleRequest);

                /** SettleRequest settle. */
                public settle?: (kvorum.queue.v1.ISettle|null);

                /**
                 * Encodes the specified SettleRequest message. Does not implicitly {@link kvorum.queue.v1.SettleRequest.verify|verify} messages.
                 * @param message SettleRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.ISettleRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SettleRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SettleRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.SettleRequest;
            }

            /** Properties of a SettleResponse. */
            interface ISettleResponse {

                /** SettleResponse settled */
                settled?: (kvorum.queue.v1.ISettled|null);
            }

            /** Represents a SettleResponse. */
            class SettleResponse implements ISettleResponse {

                /**
                 * Constructs a new SettleResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.ISettleResponse);

                /** SettleResponse settled. */
                public settled?: (kvorum.queue.v1.ISettled|null);

                /**
                 * Encodes the specified SettleResponse message. Does not implicitly {@link kvorum.queue.v1.SettleResponse.verify|verify} messages.
                 * @param message SettleResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.ISettleResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SettleResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SettleResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.SettleResponse;
            }

            /** Properties of an ExtendRequest. */
            interface IExtendRequest {

                /** ExtendRequest extend */
                extend?: (kvorum.queue.v1.IExtend|null);
            }

            /** Represents an ExtendRequest. */
            class ExtendRequest implements IExtendRequest {

                /**
                 * Constructs a new ExtendRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IExtendRequest);

                /** ExtendRequest extend. */
                public extend?: (kvorum.queue.v1.IExtend|null);

                /**
                 * Encodes the specified ExtendRequest message. Does not implicitly {@link kvorum.queue.v1.ExtendRequest.verify|verify} messages.
                 * @param message ExtendRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IExtendRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExtendRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ExtendRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ExtendRequest;
            }

            /** Properties of an ExtendResponse. */
            interface IExtendResponse {

                /** ExtendResponse failed */
                failed?: (number[]|null);
            }

            /** Represents an ExtendResponse. */
            class ExtendResponse implements IExtendResponse {

                /**
                 * Constructs a new ExtendResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IExtendResponse);

                /** ExtendResponse failed. */
                public failed: number[];

                /**
                 * Encodes the specified ExtendResponse message. Does not implicitly {@link kvorum.queue.v1.ExtendResponse.verify|verify} messages.
                 * @param message ExtendResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IExtendResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExtendResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ExtendResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ExtendResponse;
            }

            /** Properties of a PeekRequest. */
            interface IPeekRequest {

                /** PeekRequest topic */
                topic?: (string|null);

                /** PeekRequest limit */
                limit?: (number|null);

                /** PeekRequest after */
                after?: (Uint8Array|null);
            }

            /** Represents a PeekRequest. */
            class PeekRequest implements IPeekRequest {

                /**
                 * Constructs a new PeekRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IPeekRequest);

                /** PeekRequest topic. */
                public topic: string;

                /** PeekRequest limit. */
                public limit: number;

                /** PeekRequest after. */
                public after: Uint8Array;

                /**
                 * Encodes the specified PeekRequest message. Does not implicitly {@link kvorum.queue.v1.PeekRequest.verify|verify} messages.
                 * @param message PeekRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IPeekRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a PeekRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns PeekRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.PeekRequest;
            }

            /** Properties of a PeekResponse. */
            interface IPeekResponse {

                /** PeekResponse messages */
                messages?: (kvorum.queue.v1.IMessage[]|null);

                /** PeekResponse more */
                more?: (boolean|null);
            }

            /** Represents a PeekResponse. */
            class PeekResponse implements IPeekResponse {

                /**
                 * Constructs a new PeekResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IPeekResponse);

                /** PeekResponse messages. */
                public messages: kvorum.queue.v1.IMessage[];

                /** PeekResponse more. */
                public more: boolean;

                /**
                 * Encodes the specified PeekResponse message. Does not implicitly {@link kvorum.queue.v1.PeekResponse.verify|verify} messages.
                 * @param message PeekResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IPeekResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a PeekResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns PeekResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.PeekResponse;
            }

            /** Properties of a StatsRequest. */
            interface IStatsRequest {

                /** StatsRequest after */
                after?: (string|null);
            }

            /** Represents a StatsRequest. */
            class StatsRequest implements IStatsRequest {

                /**
                 * Constructs a new StatsRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IStatsRequest);

                /** StatsRequest after. */
                public after?: (string|null);

                /**
                 * Encodes the specified StatsRequest message. Does not implicitly {@link kvorum.queue.v1.StatsRequest.verify|verify} messages.
                 * @param message StatsRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IStatsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a StatsRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns StatsRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.StatsRequest;
            }

            /** Properties of a QueueStats. */
            interface IQueueStats {

                /** QueueStats topic */
                topic?: (string|null);

                /** QueueStats messages */
                messages?: (number|null);

                /** QueueStats deadLetters */
                deadLetters?: (number|null);

                /** QueueStats firstDueMs */
                firstDueMs?: (number|null);
            }

            /** Represents a QueueStats. */
            class QueueStats implements IQueueStats {

                /**
                 * Constructs a new QueueStats.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IQueueStats);

                /** QueueStats topic. */
                public topic: string;

                /** QueueStats messages. */
                public messages: number;

                /** QueueStats deadLetters. */
                public deadLetters: number;

                /** QueueStats firstDueMs. */
                public firstDueMs?: (number|null);

                /**
                 * Encodes the specified QueueStats message. Does not implicitly {@link kvorum.queue.v1.QueueStats.verify|verify} messages.
                 * @param message QueueStats message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IQueueStats, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a QueueStats message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns QueueStats
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.QueueStats;
            }

            /** Properties of a StatsResponse. */
            interface IStatsResponse {

                /** StatsResponse queues */
                queues?: (kvorum.queue.v1.IQueueStats[]|null);

                /** StatsResponse more */
                more?: (boolean|null);
            }

            /** Represents a StatsResponse. */
            class StatsResponse implements IStatsResponse {

                /**
                 * Constructs a new StatsResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IStatsResponse);

                /** StatsResponse queues. */
                public queues: kvorum.queue.v1.IQueueStats[];

                /** StatsResponse more. */
                public more: boolean;

                /**
                 * Encodes the specified StatsResponse message. Does not implicitly {@link kvorum.queue.v1.StatsResponse.verify|verify} messages.
                 * @param message StatsResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IStatsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a StatsResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns StatsResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.StatsResponse;
            }

            /** Properties of a ListDeadLettersRequest. */
            interface IListDeadLettersRequest {

                /** ListDeadLettersRequest topic */
                topic?: (string|null);

                /** ListDeadLettersRequest limit */
                limit?: (number|null);

                /** ListDeadLettersRequest after */
                after?: (number|null);
            }

            /** Represents a ListDeadLettersRequest. */
            class ListDeadLettersRequest implements IListDeadLettersRequest {

                /**
                 * Constructs a new ListDeadLettersRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IListDeadLettersRequest);

                /** ListDeadLettersRequest topic. */
                public topic: string;

                /** ListDeadLettersRequest limit. */
                public limit: number;

                /** ListDeadLettersRequest after. */
                public after: number;

                /**
                 * Encodes the specified ListDeadLettersRequest message. Does not implicitly {@link kvorum.queue.v1.ListDeadLettersRequest.verify|verify} messages.
                 * @param message ListDeadLettersRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IListDeadLettersRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListDeadLettersRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ListDeadLettersRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ListDeadLettersRequest;
            }

            /** Properties of a DeadLetter. */
            interface IDeadLetter {

                /** DeadLetter number */
                number?: (number|null);

                /** DeadLetter id */
                id?: (Uint8Array|null);

                /** DeadLetter attempts */
                attempts?: (number|null);

                /** DeadLetter payload */
                payload?: (Uint8Array|null);

                /** DeadLetter diedMs */
                diedMs?: (number|null);
            }

            /** Represents a DeadLetter. */
            class DeadLetter implements IDeadLetter {

                /**
                 * Constructs a new DeadLetter.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IDeadLetter);

                /** DeadLetter number. */
                public number: number;

                /** DeadLetter id. */
                public id: Uint8Array;

                /** DeadLetter attempts. */
                public attempts: number;

                /** DeadLetter payload. */
                public payload: Uint8Array;

                /** DeadLetter diedMs. */
                public diedMs: number;

                /**
                 * Encodes the specified DeadLetter message. Does not implicitly {@link kvorum.queue.v1.DeadLetter.verify|verify} messages.
                 * @param message DeadLetter message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IDeadLetter, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DeadLetter message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns DeadLetter
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.DeadLetter;
            }

            /** Properties of a ListDeadLettersResponse. */
            interface IListDeadLettersResponse {

                /** ListDeadLettersResponse deadLetters */
                deadLetters?: (kvorum.queue.v1.IDeadLetter[]|null);

                /** ListDeadLettersResponse more */
                more?: (boolean|null);
            }

            /** Represents a ListDeadLettersResponse. */
            class ListDeadLettersResponse implements IListDeadLettersResponse {

                /**
                 * Constructs a new ListDeadLettersResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IListDeadLettersResponse);

                /** ListDeadLettersResponse deadLetters. */
                public deadLetters: kvorum.queue.v1.IDeadLetter[];

                /** ListDeadLettersResponse more. */
                public more: boolean;

                /**
                 * Encodes the specified ListDeadLettersResponse message. Does not implicitly {@link kvorum.queue.v1.ListDeadLettersResponse.verify|verify} messages.
                 * @param message ListDeadLettersResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IListDeadLettersResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListDeadLettersResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ListDeadLettersResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ListDeadLettersResponse;
            }

            /** Properties of a ChangeDeadLettersRequest. */
            interface IChangeDeadLettersRequest {

                /** ChangeDeadLettersRequest topic */
                topic?: (string|null);

                /** ChangeDeadLettersRequest numbers */
                numbers?: (number[]|null);
            }

            /** Represents a ChangeDeadLettersRequest. */
            class ChangeDeadLettersRequest implements IChangeDeadLettersRequest {

                /**
                 * Constructs a new ChangeDeadLettersRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IChangeDeadLettersRequest);

                /** ChangeDeadLettersRequest topic. */
                public topic: string;

                /** ChangeDeadLettersRequest numbers. */
                public numbers: number[];

                /**
                 * Encodes the specified ChangeDeadLettersRequest message. Does not implicitly {@link kvorum.queue.v1.ChangeDeadLettersRequest.verify|verify} messages.
                 * @param message ChangeDeadLettersRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IChangeDeadLettersRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ChangeDeadLettersRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ChangeDeadLettersRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ChangeDeadLettersRequest;
            }

            /** Properties of a ChangeDeadLettersResponse. */
            interface IChangeDeadLettersResponse {

                /** ChangeDeadLettersResponse count */
                count?: (number|null);
            }

            /** Represents a ChangeDeadLettersResponse. */
            class ChangeDeadLettersResponse implements IChangeDeadLettersResponse {

                /**
                 * Constructs a new ChangeDeadLettersResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.queue.v1.IChangeDeadLettersResponse);

                /** ChangeDeadLettersResponse count. */
                public count: number;

                /**
                 * Encodes the specified ChangeDeadLettersResponse message. Does not implicitly {@link kvorum.queue.v1.ChangeDeadLettersResponse.verify|verify} messages.
                 * @param message ChangeDeadLettersResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.queue.v1.IChangeDeadLettersResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ChangeDeadLettersResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ChangeDeadLettersResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.queue.v1.ChangeDeadLettersResponse;
            }
        }
    }
}
