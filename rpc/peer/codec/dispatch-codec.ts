/** Codec of the Dispatch stream, which connects a node's queue consumers to the leader. */
import { asLogIndex } from '../../../base/brand.ts';
import { assertNever } from '../../../base/invariant.ts';
import * as wire from '../../../protos/gen/raft.ts';
import type { DispatchEvent, DispatchRequest } from '../../../service/index.ts';
import type { Handshake } from '../handshake.ts';
import { handshakeFromWire } from '../handshake.ts';
import { PeerProtocolError } from '../../../api/index.ts';
import { decodeWire, fromU64, toU64 } from './raft-codec.ts';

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
  const request = decodeWire(() => wire.DispatchRequest.decode(new Uint8Array(bytes)));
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
  const response = decodeWire(() => wire.DispatchResponse.decode(new Uint8Array(bytes)));
  return response.events.map(eventFromWire);
}

function requestToWire(request: DispatchRequest): wire.IConsumerRequest {
  switch (request.kind) {
    case 'start': {
      const { consumer, database, topic, claimMs, held } = request;
      return {
        start: {
          consumer: toU64(consumer),
          database,
          topic,
          claimMs: toU64(claimMs),
          held: [...held],
        },
      };
    }
    case 'grant':
      return { grant: { consumer: toU64(request.consumer), count: request.count } };
    case 'giveBack': {
      const { consumer, deliveries } = request;
      return { giveBack: { consumer: toU64(consumer), deliveries: [...deliveries] } };
    }
    case 'end':
      return {
        end: {
          consumer: toU64(request.consumer),
          given: [...request.given],
          isMoving: request.isMoving,
        },
      };
    case 'extend': {
      const { database, deliveries } = request;
      return {
        extend: { request: toU64(request.request), database, deliveries: [...deliveries] },
      };
    }
    default:
      return assertNever(request);
  }
}

function requestFromWire(request: wire.IConsumerRequest): DispatchRequest {
  const { start, grant, giveBack, end, extend } = request;
  if (start) {
    return {
      kind: 'start',
      consumer: fromU64(start.consumer),
      database: start.database ?? 0,
      topic: start.topic ?? '',
      claimMs: fromU64(start.claimMs),
      held: start.held ?? [],
    };
  }
  if (grant) return { kind: 'grant', consumer: fromU64(grant.consumer), count: grant.count ?? 0 };
  if (extend) {
    return {
      kind: 'extend',
      request: fromU64(extend.request),
      database: extend.database ?? 0,
      deliveries: extend.deliveries ?? [],
    };
  }
  if (giveBack) {
    const { consumer, deliveries } = giveBack;
    return { kind: 'giveBack', consumer: fromU64(consumer), deliveries: deliveries ?? [] };
  }
  if (!end) throw new PeerProtocolError('unknown kind of dispatch request');
  return {
    kind: 'end',
    consumer: fromU64(end.consumer),
    given: end.given ?? [],
    isMoving: end.isMoving ?? false,
  };
}

function eventToWire(event: DispatchEvent): wire.IDispatchEvent {
  switch (event.kind) {
    case 'handOut': {
      const { consumer, deliveries, appliedIndex } = event;
      return {
        handOut: {
          consumer: toU64(consumer),
          deliveries: [...deliveries],
          appliedIndex: toU64(appliedIndex),
        },
      };
    }
    case 'extended':
      return { extended: { request: toU64(event.request), failed: [...event.failed] } };
    default:
      return assertNever(event);
  }
}

function eventFromWire({ handOut, extended }: wire.IDispatchEvent): DispatchEvent {
  if (handOut) {
    return {
      kind: 'handOut',
      consumer: fromU64(handOut.consumer),
      deliveries: handOut.deliveries ?? [],
      appliedIndex: asLogIndex(fromU64(handOut.appliedIndex)),
    };
  }
  if (!extended) throw new PeerProtocolError('unknown kind of dispatch event');
  return { kind: 'extended', request: fromU64(extended.request), failed: extended.failed ?? [] };
}
