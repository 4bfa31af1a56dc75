/** Codec of the Dispatch stream, which connects a node's queue consumers to the leader. */
import { asLogIndex, asSlot } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/raft.ts';
import type { DispatchEvent, DispatchRequest } from '../../../service/index.ts';
import type { Handshake } from '../handshake.ts';
import { handshakeFromWire } from '../handshake.ts';
import { PeerProtocolError } from '../../../api/index.ts';
import { decodeCopy, fromU64 } from './raft-codec.ts';

export type DispatchContent =
  | { readonly kind: 'handshake'; readonly handshake: Handshake }
  | { readonly kind: 'requests'; readonly requests: readonly DispatchRequest[] };

export function encodeDispatchHandshake(handshake: Handshake): Uint8Array {
  return wire.DispatchRequest.encode({ handshake }).finish();
}

export function encodeDispatchRequests(requests: readonly DispatchRequest[]): Uint8Array {
  return wire.DispatchRequest.encode({ requests: requests.map(requestToWire) }).finish();
}

/** Copies `bytes`. Throws `PeerProtocolError`. */
export function decodeDispatch(bytes: Uint8Array): DispatchContent {
  const request = decodeCopy(wire.DispatchRequest, bytes);
  if (request.handshake) {
    return { kind: 'handshake', handshake: handshakeFromWire(request.handshake) };
  }
  return { kind: 'requests', requests: request.requests.map(requestFromWire) };
}

/** An empty list acknowledges the handshake. */
export function encodeDispatchEvents(events: readonly DispatchEvent[]): Uint8Array {
  return wire.DispatchResponse.encode({ events: events.map(eventToWire) }).finish();
}

/** Copies `bytes`. Throws `PeerProtocolError`. */
export function decodeDispatchEvents(bytes: Uint8Array): readonly DispatchEvent[] {
  const response = decodeCopy(wire.DispatchResponse, bytes);
  return response.events.map(eventFromWire);
}

function requestToWire(request: DispatchRequest): wire.IConsumerRequest {
  const message: wire.IConsumerRequest = {};
  // The field `database` of these messages holds a slot.
  message[request.kind] = 'slot' in request ? { ...request, database: request.slot } : request;
  return message;
}

function requestFromWire(request: wire.ConsumerRequest): DispatchRequest {
  const { start, grant, giveBack, end, extend, pong } = request;
  if (start) {
    const { database, consumer, claimMs, ...rest } = start;
    return {
      kind: 'start',
      ...rest,
      slot: asSlot(database),
      consumer: fromU64(consumer),
      claimMs: fromU64(claimMs),
    };
  }
  if (grant) return { kind: 'grant', consumer: fromU64(grant.consumer), count: grant.count };
  if (extend) {
    const { database, ...rest } = extend;
    return { kind: 'extend', ...rest, slot: asSlot(database), request: fromU64(extend.request) };
  }
  if (giveBack) return { kind: 'giveBack', ...giveBack, consumer: fromU64(giveBack.consumer) };
  if (pong) return { kind: 'pong', ...pong, consumer: fromU64(pong.consumer) };
  if (end) return { kind: 'end', ...end, consumer: fromU64(end.consumer) };
  throw new PeerProtocolError('unknown kind of dispatch request');
}

function eventToWire(event: DispatchEvent): wire.IDispatchEvent {
  const message: wire.IDispatchEvent = {};
  message[event.kind] = event;
  return message;
}

function eventFromWire({ handOut, extended }: wire.DispatchEvent): DispatchEvent {
  if (handOut) {
    return {
      kind: 'handOut',
      consumer: fromU64(handOut.consumer),
      deliveries: handOut.deliveries,
      appliedIndex: asLogIndex(fromU64(handOut.appliedIndex)),
      ping: handOut.ping,
    };
  }
  if (!extended) throw new PeerProtocolError('unknown kind of dispatch event');
  return { kind: 'extended', ...extended, request: fromU64(extended.request) };
}
