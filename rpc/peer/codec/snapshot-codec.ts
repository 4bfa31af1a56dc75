/** Codec of the InstallSnapshot and FetchSnapshot streams. */
import type { LogIndex, Term } from '../../../base/brand.ts';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import { assertNever } from '../../../base/invariant.ts';
import * as wire from '../../../protos/gen/raft.ts';
import type { Membership, SnapshotChunk, SnapshotMeta } from '../../../raft/index.ts';
import type { Handshake } from '../handshake.ts';
import { handshakeFromWire } from '../handshake.ts';
import { PeerProtocolError } from '../../../api/index.ts';
import { decodeCopy, decodeWire, fromU64, toU64 } from './raft-codec.ts';

export type SnapshotOffer = {
  readonly term: Term;
  readonly meta: SnapshotMeta;
  /** See `SnapshotTarget`. Released leaders omit it. */
  readonly minIndex?: LogIndex | undefined;
};

export type SnapshotRequest =
  | { readonly kind: 'handshake'; readonly handshake: Handshake }
  | { readonly kind: 'offer'; readonly offer: SnapshotOffer }
  | { readonly kind: 'chunk'; readonly chunk: SnapshotChunk }
  | { readonly kind: 'end' };

export type SnapshotResponse =
  /** All chunks before number `next` are durably staged. */
  | { readonly kind: 'wanted'; readonly next: number }
  | { readonly kind: 'done' }
  | { readonly kind: 'refused'; readonly term: Term }
  | { readonly kind: 'rejected'; readonly reason: string }
  | { readonly kind: 'deferred' };

/** The first message of a FetchSnapshot stream. */
export type FetchStart = {
  readonly handshake: Handshake;
  readonly minIndex: LogIndex;
  /** The snapshot to resume, or empty for a new snapshot. Released replicas omit it, and never resume. */
  readonly id?: string | undefined;
};

type FetchReply = SnapshotRequest | { readonly kind: 'declined'; readonly isBusy: boolean };

/** A snapshot id is a node id and two numbers, joined by dashes. It becomes part of a file name. */
const idPattern = /^[0-9A-Za-z-]{1,64}$/;
const reasonLengthMax = 1000;

export function encodeSnapshotRequest(
  request: SnapshotRequest,
  encodeMembership: (membership: Membership) => Uint8Array,
): Uint8Array {
  switch (request.kind) {
    case 'handshake':
      return wire.SnapshotRequest.encode({ handshake: request.handshake }).finish();
    case 'offer': {
      const { term, meta, minIndex } = request.offer;
      const offer = {
        term: toU64(term),
        id: meta.id,
        lastIndex: toU64(meta.last.index),
        lastTerm: toU64(meta.last.term),
        membership: encodeMembership(meta.membership.membership),
        membershipIndex: toU64(meta.membership.index),
        ...(minIndex !== undefined && { minIndex: toU64(minIndex) }),
        ...(meta.isFiles === true && { isFiles: true }),
      };
      return wire.SnapshotRequest.encode({ offer }).finish();
    }
    case 'chunk':
      return wire.SnapshotRequest.encode({ chunk: request.chunk }).finish();
    case 'end':
      return wire.SnapshotRequest.encode({ end: {} }).finish();
    default:
      return assertNever(request);
  }
}

/**
 * A chunk is a view of `bytes`, which must not change. Throws `PeerProtocolError`, or what `decodeMembership` throws.
 */
export function decodeSnapshotRequest(
  bytes: Uint8Array,
  decodeMembership: (bytes: Uint8Array) => Membership,
): SnapshotRequest {
  const request = decodeFetchReply(bytes, decodeMembership);
  if (request.kind === 'declined') throw new PeerProtocolError('no snapshot was asked for');
  return request;
}

/** Like `decodeSnapshotRequest`, for what the sender of a fetched snapshot sends. */
export function decodeFetchReply(
  bytes: Uint8Array,
  decodeMembership: (bytes: Uint8Array) => Membership,
): FetchReply {
  const request = decodeWire(() =>
    wire.SnapshotRequest.decode(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)),
  );
  if (request.declined) return { kind: 'declined', isBusy: request.declined.isBusy };
  if (request.handshake) {
    return { kind: 'handshake', handshake: handshakeFromWire(request.handshake) };
  }
  if (request.offer) {
    return { kind: 'offer', offer: offerFromWire(request.offer, decodeMembership) };
  }
  if (request.chunk) {
    const { number, bytes: content, crc } = request.chunk;
    const bytesOf = content.length ? content : new Uint8Array();
    return { kind: 'chunk', chunk: { number: fromU64(number), bytes: bytesOf, crc } };
  }
  if (request.end) return { kind: 'end' };
  throw new PeerProtocolError('the snapshot request is empty');
}

export function encodeSnapshotResponse(response: SnapshotResponse): Uint8Array {
  switch (response.kind) {
    case 'wanted':
      return wire.SnapshotResponse.encode({ wanted: toU64(response.next) }).finish();
    case 'done':
      return wire.SnapshotResponse.encode({ done: {} }).finish();
    case 'refused':
      return wire.SnapshotResponse.encode({ refused: { term: toU64(response.term) } }).finish();
    case 'rejected':
      return wire.SnapshotResponse.encode({ rejected: response.reason }).finish();
    case 'deferred':
      return wire.SnapshotResponse.encode({ deferred: {} }).finish();
    default:
      return assertNever(response);
  }
}

/** Throws `PeerProtocolError`. */
export function decodeSnapshotResponse(bytes: Uint8Array): SnapshotResponse {
  const response = decodeCopy(wire.SnapshotResponse, bytes);
  if (response.done) return { kind: 'done' };
  if (response.deferred) return { kind: 'deferred' };
  if (response.refused) return { kind: 'refused', term: asTerm(fromU64(response.refused.term)) };
  if (typeof response.rejected === 'string')
    return { kind: 'rejected', reason: response.rejected.slice(0, reasonLengthMax) };
  // `wanted` is in a oneof, so 0 is present on the wire too.
  if (typeof response.wanted !== 'number') {
    throw new PeerProtocolError('the snapshot response is empty');
  }
  return { kind: 'wanted', next: fromU64(response.wanted) };
}

export function encodeFetchRequest({ handshake, minIndex, id }: FetchStart): Uint8Array {
  return wire.SnapshotResponse.encode({
    fetch: { handshake, id, minIndex: toU64(minIndex) },
  }).finish();
}

/** Throws `PeerProtocolError`. */
export function decodeFetchRequest(bytes: Uint8Array): FetchStart {
  const { fetch } = decodeCopy(wire.SnapshotResponse, bytes);
  if (!fetch?.handshake) throw new PeerProtocolError('expected a handshake');
  const minIndex = asLogIndex(fromU64(fetch.minIndex));
  return { handshake: handshakeFromWire(fetch.handshake), minIndex, id: fetch.id ?? undefined };
}

export function encodeFetchDeclined(isBusy: boolean): Uint8Array {
  return wire.SnapshotRequest.encode({ declined: { isBusy } }).finish();
}

function offerFromWire(
  offer: wire.SnapshotOffer,
  decodeMembership: (bytes: Uint8Array) => Membership,
): SnapshotOffer {
  const { id } = offer;
  if (!idPattern.test(id)) throw new PeerProtocolError('malformed snapshot id');
  const membership = decodeMembership(offer.membership);
  const index = asLogIndex(fromU64(offer.membershipIndex));
  const last = {
    index: asLogIndex(fromU64(offer.lastIndex)),
    term: asTerm(fromU64(offer.lastTerm)),
  };
  if (index > last.index)
    throw new PeerProtocolError('the membership index of the snapshot exceeds its last index');
  return {
    term: asTerm(fromU64(offer.term)),
    ...(typeof offer.minIndex === 'number' && { minIndex: asLogIndex(fromU64(offer.minIndex)) }),
    meta: {
      id,
      last,
      membership: { index, membership },
      ...(offer.isFiles === true && { isFiles: true }),
    },
  };
}
