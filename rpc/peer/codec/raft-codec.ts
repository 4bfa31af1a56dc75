/**
 * Codec of the Exchange stream, which carries Raft messages. 64-bit fields are plain numbers, so they are range-checked
 * in both directions. The decoder also validates what the core assumes: entries follow `prev` without gaps, and their
 * terms never decrease.
 *
 * Entry commands are views of their message, so they share one allocation and never pin a network buffer.
 */
import type { LogIndex, NodeId, Term } from '../../../base/brand.ts';
import { asLogIndex, asTerm, asWallMs, isCount, isNodeId } from '../../../base/brand.ts';
import { assertNever, invariant } from '../../../base/invariant.ts';
import * as wire from '../../../protos/gen/raft.ts';
import type {
  DiskSpeed,
  Echo,
  Entry,
  EntryId,
  EntryKind,
  Envelope,
  HashReport,
  RaftMessage,
  ReadLeaseOrder,
  SpoolNotice,
  SpoolReport,
} from '../../../raft/index.ts';
import type { Handshake } from '../handshake.ts';
import { handshakeFromWire } from '../handshake.ts';
import { PeerProtocolError } from '../../../api/index.ts';

/** Length of a state hash. */
const hashBytes = 8;
/** A shorter message is cheap to copy. */
const keptBytesMin = 4096;

export type ExchangeContent =
  | { readonly kind: 'handshake'; readonly handshake: Handshake }
  | { readonly kind: 'messages'; readonly envelopes: readonly Envelope[] };

export function encodeExchangeHandshake(handshake: Handshake): Uint8Array {
  return wire.ExchangeRequest.encode({ handshake }).finish();
}

/** Omits `from` and `to`, which the receiver knows from the handshake. */
export function encodeExchangeMessages(envelopes: readonly Envelope[]): Uint8Array {
  return wire.ExchangeRequest.encode({ messages: { messages: envelopes.map(toWire) } }).finish();
}

/** May keep `bytes`. `route` is undefined before the handshake. Throws `PeerProtocolError`. */
export function decodeExchange(
  bytes: Uint8Array,
  route: { readonly from: NodeId; readonly to: NodeId } | undefined,
): ExchangeContent {
  const request = decodeKept(wire.ExchangeRequest, bytes);
  if (request.handshake) {
    return { kind: 'handshake', handshake: handshakeFromWire(request.handshake) };
  }
  if (!request.messages) throw new PeerProtocolError('the Exchange message is empty');
  if (route === undefined) throw new PeerProtocolError('expected a handshake');
  const envelopes = request.messages.messages.map((message) => fromWire(message, route));
  return { kind: 'messages', envelopes };
}

/** Decodes a copy of `bytes`, so that the result does not pin a network buffer. Throws `PeerProtocolError`. */
export function decodeCopy<T>(codec: { decode(bytes: Uint8Array): T }, bytes: Uint8Array): T {
  return decodeWire(() => codec.decode(new Uint8Array(bytes)));
}

/** Like `decodeCopy`, but keeps a long message that has its memory to itself. The caller must not change it. */
export function decodeKept<T>(codec: { decode(bytes: Uint8Array): T }, bytes: Uint8Array): T {
  const { length } = bytes;
  if (length < keptBytesMin || bytes.buffer.byteLength > length + length / 8)
    return decodeCopy(codec, bytes);
  return decodeWire(() => codec.decode(new Uint8Array(bytes.buffer, bytes.byteOffset, length)));
}

/** Runs a generated decoder and converts its plain errors to `PeerProtocolError`. */
export function decodeWire<T>(decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    throw new PeerProtocolError('the message cannot be decoded', { cause: error });
  }
}

/** Checks an outgoing u64. An invalid value is a bug in this node. */
export function toU64(value: number): number {
  invariant(isCount(value), () => `not a u64: ${value}`);
  return value;
}

/** Checks an incoming u64. */
export function fromU64(number: number): number {
  if (!isCount(number)) throw new PeerProtocolError('a u64 field is not a safe integer');
  return number;
}

function fromS64(number: number): number {
  if (!Number.isSafeInteger(number)) {
    throw new PeerProtocolError('an s64 field is not a safe integer');
  }
  return number;
}

const kindToWire = {
  normal: wire.EntryKind.ENTRY_KIND_NORMAL,
  leaderStart: wire.EntryKind.ENTRY_KIND_LEADER_START,
  config: wire.EntryKind.ENTRY_KIND_CONFIG,
  internal: wire.EntryKind.ENTRY_KIND_INTERNAL,
} satisfies Record<EntryKind, wire.EntryKind>;

function toWire(envelope: Envelope): wire.IRaftMessage {
  const message = messageToWire(envelope);
  message.electionTimeoutMs = envelope.timeoutMs;
  return message;
}

function messageToWire({ term, message }: Envelope): wire.IRaftMessage {
  toU64(term);
  switch (message.kind) {
    case 'preVote':
      return { term, preVote: voteToWire(message.last, message.nonce, false) };
    case 'preVoteResponse':
      return { term, preVoteResponse: { granted: message.granted, nonce: toU64(message.nonce) } };
    case 'requestVote':
      return { term, requestVote: voteToWire(message.last, message.nonce, message.transfer) };
    case 'voteResponse':
      return {
        term,
        voteResponse: {
          granted: message.granted,
          nonce: toU64(message.nonce),
          spools: message.spools?.slice(),
        },
      };
    case 'append':
      return {
        term,
        append: {
          prevIndex: toU64(message.prev.index),
          prevTerm: toU64(message.prev.term),
          entries: message.entries.map(entryToWire),
          commitIndex: toU64(message.commitIndex),
          round: toU64(message.round),
        },
      };
    case 'appendAccepted':
      return {
        term,
        appendAccepted: { matchIndex: toU64(message.matchIndex), round: toU64(message.round) },
      };
    case 'appendRejected':
      return {
        term,
        appendRejected: {
          rejectedIndex: toU64(message.rejectedIndex),
          hintIndex: toU64(message.hint.index),
          hintTerm: toU64(message.hint.term),
          lastIndex: toU64(message.lastIndex),
          round: toU64(message.round),
          spool: message.spool,
        },
      };
    case 'heartbeat':
      return {
        term,
        heartbeat: {
          commitIndex: toU64(message.commitIndex),
          round: toU64(message.round),
          leaseHeld: message.leaseHeld,
          echo: message.echo && echoToWire(message.echo),
          diverged: message.diverged && hashToWire(message.diverged),
          clockSkewMs: message.clockSkewMs,
          readLeaseGrant: grantToWire(message.readLease),
          readLeaseRevoked: message.readLease === 'revoked' ? true : undefined,
          spools: message.spools?.slice(),
        },
      };
    case 'heartbeatResponse':
      return {
        term,
        heartbeatResponse: {
          round: toU64(message.round),
          stamp: toU64(message.stamp),
          appliedIndex: toU64(message.appliedIndex),
          stateHash: message.stateHash && hashToWire(message.stateHash),
          wallMs: message.wall === undefined ? undefined : toU64(message.wall),
          diskLow: message.isDiskLow,
          disk: message.disk && diskToWire(message.disk),
          wantsReadLease: message.wantsReadLease,
          spool: message.spool,
        },
      };
    case 'spool': {
      const { requestId, after, entries } = message;
      return { term, spool: { requestId, after, entries: entries.map(entryToWire) } };
    }
    case 'timeoutNow':
      return {
        term,
        timeoutNow: { lastIndex: toU64(message.last.index), lastTerm: toU64(message.last.term) },
      };
    case 'snapshotRequest':
      return { term, snapshotRequest: {} };
    case 'readIndexRequest':
      return { term, readIndexRequest: { requestId: toU64(message.requestId) } };
    case 'readIndexResponse':
      return {
        term,
        readIndexResponse: {
          requestId: toU64(message.requestId),
          index: message.index === undefined ? undefined : toU64(message.index),
        },
      };
    default:
      return assertNever(message);
  }
}

function voteToWire(last: EntryId, nonce: number, transfer: boolean): wire.IVote {
  return {
    lastIndex: toU64(last.index),
    lastTerm: toU64(last.term),
    transfer,
    nonce: toU64(nonce),
  };
}

function diskToWire({ syncMs, stalledMs }: DiskSpeed): wire.IDiskSpeed {
  return { syncUs: Math.round(1000 * syncMs), stalledUs: Math.round(1000 * stalledMs) };
}

function diskFromWire({ syncUs, stalledUs }: wire.DiskSpeed): DiskSpeed {
  return { syncMs: fromU64(syncUs) / 1000, stalledMs: fromU64(stalledUs) / 1000 };
}

function echoToWire({ stamp, commitIndex }: Echo): wire.IEcho {
  return { stamp: toU64(stamp), commitIndex: toU64(commitIndex) };
}

function echoFromWire({ stamp, commitIndex }: wire.Echo): Echo {
  return { stamp: fromU64(stamp), commitIndex: logIndex(commitIndex) };
}

function grantToWire(order: ReadLeaseOrder | undefined): wire.IReadLeaseGrant | undefined {
  if (order === undefined || order === 'revoked') return undefined;
  const { stamp, durationMs, floor } = order;
  return { stamp: toU64(stamp), durationMs: toU64(durationMs), floor: toU64(floor) };
}

function readLeaseFromWire(heartbeat: wire.Heartbeat): ReadLeaseOrder | undefined {
  if (heartbeat.readLeaseRevoked) return 'revoked';
  if (!heartbeat.readLeaseGrant) return undefined;
  const { stamp, durationMs, floor } = heartbeat.readLeaseGrant;
  return { stamp: fromU64(stamp), durationMs: fromU64(durationMs), floor: logIndex(floor) };
}

function spoolFromWire({ after, last, requestId, isReplaying }: wire.SpoolReport): SpoolReport {
  return {
    after: logIndex(after),
    last: logIndex(last),
    requestId: fromU64(requestId),
    isReplaying,
  };
}

function noticesFromWire({
  spools,
}: Pick<wire.Heartbeat, 'spools'>): readonly SpoolNotice[] | undefined {
  if (spools.length === 0) return undefined;
  return spools.map(({ peer, index, isBehind }) => {
    if (!isNodeId(peer)) throw new PeerProtocolError('malformed node id of a spool');
    return { peer, index: logIndex(index), isBehind };
  });
}

function hashToWire({ index, hash }: HashReport): wire.IStateHash {
  return { index: toU64(index), hash: Buffer.from(hash, 'hex') };
}

function hashFromWire({ index, hash }: wire.StateHash): HashReport {
  if (hash.length !== hashBytes) throw new PeerProtocolError('the state hash has the wrong length');
  return { index: logIndex(index), hash: Buffer.from(hash).toString('hex') };
}

export function entryToWire(entry: Entry): wire.IEntry {
  return {
    index: toU64(entry.index),
    term: toU64(entry.term),
    kind: kindToWire[entry.kind],
    stampedAtMs: toU64(entry.stampedAt),
    command: entry.command,
    crc: entry.crc,
  };
}

function fromWire(
  message: wire.RaftMessage,
  route: { readonly from: NodeId; readonly to: NodeId },
): Envelope {
  const term = asTerm(fromU64(message.term));
  const timeoutMs = message.electionTimeoutMs;
  return { from: route.from, to: route.to, term, message: kindFromWire(message, term), timeoutMs };
}

function kindFromWire(message: wire.RaftMessage, term: Term): RaftMessage {
  if (message.append) return appendFromWire(message.append, term);
  if (message.appendAccepted) {
    const { matchIndex, round } = message.appendAccepted;
    return { kind: 'appendAccepted', matchIndex: logIndex(matchIndex), round: fromU64(round) };
  }
  if (message.appendRejected) {
    const { rejectedIndex, hintIndex, hintTerm, lastIndex, round, spool } = message.appendRejected;
    return {
      kind: 'appendRejected',
      rejectedIndex: logIndex(rejectedIndex),
      hint: entryId(hintIndex, hintTerm),
      lastIndex: logIndex(lastIndex),
      round: fromU64(round),
      spool: spool && spoolFromWire(spool),
    };
  }
  if (message.heartbeat) {
    const { commitIndex, round, leaseHeld, echo, diverged, clockSkewMs } = message.heartbeat;
    return {
      kind: 'heartbeat',
      commitIndex: logIndex(commitIndex),
      round: fromU64(round),
      leaseHeld,
      echo: echo && echoFromWire(echo),
      diverged: diverged && hashFromWire(diverged),
      clockSkewMs: typeof clockSkewMs === 'number' ? fromS64(clockSkewMs) : undefined,
      readLease: readLeaseFromWire(message.heartbeat),
      spools: noticesFromWire(message.heartbeat),
    };
  }
  if (message.heartbeatResponse) {
    const { round, stamp, appliedIndex, stateHash, wallMs, diskLow, disk, spool } =
      message.heartbeatResponse;
    return {
      kind: 'heartbeatResponse',
      round: fromU64(round),
      stamp: fromU64(stamp),
      appliedIndex: logIndex(appliedIndex),
      stateHash: stateHash && hashFromWire(stateHash),
      wall: typeof wallMs === 'number' ? asWallMs(fromU64(wallMs)) : undefined,
      disk: disk && diskFromWire(disk),
      isDiskLow: diskLow || undefined,
      wantsReadLease: message.heartbeatResponse.wantsReadLease || undefined,
      spool: spool && spoolFromWire(spool),
    };
  }
  return rareKindFromWire(message);
}

/** Decodes the less frequent kinds. */
function rareKindFromWire(message: wire.RaftMessage): RaftMessage {
  if (message.preVote) {
    const { lastIndex, lastTerm, nonce } = message.preVote;
    return { kind: 'preVote', last: entryId(lastIndex, lastTerm), nonce: fromU64(nonce) };
  }
  if (message.preVoteResponse) {
    const { granted, nonce } = message.preVoteResponse;
    return { kind: 'preVoteResponse', granted, nonce: fromU64(nonce) };
  }
  if (message.requestVote) {
    const { lastIndex, lastTerm, transfer, nonce } = message.requestVote;
    return {
      kind: 'requestVote',
      last: entryId(lastIndex, lastTerm),
      transfer,
      nonce: fromU64(nonce),
    };
  }
  if (message.voteResponse) {
    const { granted, nonce } = message.voteResponse;
    const spools = noticesFromWire(message.voteResponse);
    return { kind: 'voteResponse', granted, nonce: fromU64(nonce), spools };
  }
  if (message.readIndexRequest) {
    return { kind: 'readIndexRequest', requestId: fromU64(message.readIndexRequest.requestId) };
  }
  if (message.readIndexResponse) {
    const { requestId, index } = message.readIndexResponse;
    return {
      kind: 'readIndexResponse',
      requestId: fromU64(requestId),
      index: typeof index === 'number' ? logIndex(index) : undefined,
    };
  }
  if (message.spool) {
    const { requestId, after, entries } = message.spool;
    return {
      kind: 'spool',
      requestId: fromU64(requestId),
      after: logIndex(after),
      entries: entries.map(entryFromWire),
    };
  }
  if (message.snapshotRequest) return { kind: 'snapshotRequest' };
  if (message.timeoutNow) {
    const { lastIndex, lastTerm } = message.timeoutNow;
    return { kind: 'timeoutNow', last: entryId(lastIndex, lastTerm) };
  }
  throw new PeerProtocolError('unknown kind of Raft message');
}

function appendFromWire(append: wire.Append, term: Term): RaftMessage {
  const prev = entryId(append.prevIndex, append.prevTerm);
  const entries: Entry[] = [];
  let last = prev;
  for (const entryOnWire of append.entries) {
    const entry = entryFromWire(entryOnWire);
    if (entry.index !== last.index + 1 || entry.term < last.term || entry.term > term) {
      throw new PeerProtocolError(
        `entry ${entry.index} of term ${entry.term} cannot follow entry ${last.index} of term ${last.term}`,
      );
    }
    entries.push(entry);
    last = entry;
  }
  return {
    kind: 'append',
    prev,
    entries,
    commitIndex: logIndex(append.commitIndex),
    round: fromU64(append.round),
  };
}

export function entryFromWire(entry: wire.Entry): Entry {
  return {
    index: logIndex(entry.index),
    term: asTerm(fromU64(entry.term)),
    kind: entryKind(entry.kind),
    stampedAt: asWallMs(fromU64(entry.stampedAtMs)),
    // The generated decoder returns empty bytes as a Buffer.
    command: entry.command.length ? entry.command : new Uint8Array(),
    crc: fromU64(entry.crc),
  };
}

function entryKind(kind: wire.EntryKind): EntryKind {
  switch (kind) {
    case wire.EntryKind.ENTRY_KIND_NORMAL:
      return 'normal';
    case wire.EntryKind.ENTRY_KIND_LEADER_START:
      return 'leaderStart';
    case wire.EntryKind.ENTRY_KIND_CONFIG:
      return 'config';
    case wire.EntryKind.ENTRY_KIND_INTERNAL:
      return 'internal';
    default:
      throw new PeerProtocolError(`unknown entry kind ${kind}`);
  }
}

export function entryId(index: number, term: number): EntryId {
  return { index: logIndex(index), term: asTerm(fromU64(term)) };
}

function logIndex(value: number): LogIndex {
  return asLogIndex(fromU64(value));
}
