/** Codec of the Forward stream, which carries commands to the leader and their outcomes back. */
import type { Term } from '../../../base/brand.ts';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import { assertNever } from '../../../base/invariant.ts';
import * as wire from '../../../protos/gen/raft.ts';
import type { EntryId } from '../../../raft/index.ts';
import type { Handshake } from '../handshake.ts';
import { handshakeFromWire } from '../handshake.ts';
import { PeerProtocolError } from '../../../api/index.ts';
import { decodeCopy, decodeKept, decodeWire, fromU64, toU64 } from './raft-codec.ts';
import type { ForwardOutcome, Rivalry } from '../../../service/index.ts';

/** A command that only the leader of exactly this term may propose. */
export type ForwardCommand = {
  readonly term: Term;
  readonly command: Uint8Array;
  readonly user: string | undefined;
  readonly rivalry?: Rivalry | undefined;
};

export type NumberedCommand = ForwardCommand & { readonly id: number };
export type NumberedOutcome = { readonly id: number; readonly outcome: ForwardOutcome };

export type ForwardContent =
  | { readonly kind: 'handshake'; readonly handshake: Handshake }
  | { readonly kind: 'commands'; readonly commands: readonly NumberedCommand[] };

export function encodeForwardHandshake(handshake: Handshake): Uint8Array {
  return wire.ForwardRequest.encode({ handshake }).finish();
}

export function encodeForwardCommands(commands: readonly NumberedCommand[]): Uint8Array {
  return wire.ForwardRequest.encode({
    commands: {
      commands: commands.map(({ id, term, command, user, rivalry }) => ({
        id: toU64(id),
        term: toU64(term),
        command,
        user,
        rivalry: rivalry && { waitMs: rivalry.waitMs, turn: rivalry.priority },
      })),
    },
  }).finish();
}

/** May keep `bytes`. Throws `PeerProtocolError`. */
export function decodeForward(bytes: Uint8Array): ForwardContent {
  const request = decodeKept(wire.ForwardRequest, bytes);
  if (request.handshake) {
    return { kind: 'handshake', handshake: handshakeFromWire(request.handshake) };
  }
  if (!request.commands) throw new PeerProtocolError('the Forward message is empty');
  const commands = request.commands.commands.map(({ id, term, command, user, rivalry }) => ({
    id: fromU64(id),
    term: asTerm(fromU64(term)),
    command,
    user,
    rivalry: rivalry && { waitMs: rivalry.waitMs, priority: rivalry.turn },
  }));
  return { kind: 'commands', commands };
}

/** Encodes the acknowledgement of the handshake. For `logEnd`, see `RaftNode.logEnd`. */
export function encodeForwardAcceptance(logEnd: EntryId | undefined): Uint8Array {
  const end = logEnd && { term: toU64(logEnd.term), index: toU64(logEnd.index) };
  return wire.ForwardResponse.encode({ logEnd: end }).finish();
}

/** Throws `PeerProtocolError`. */
export function decodeForwardAcceptance(bytes: Uint8Array): EntryId | undefined {
  const { logEnd } = decodeWire(() => wire.ForwardResponse.decode(bytes));
  if (!logEnd) return undefined;
  return { term: asTerm(fromU64(logEnd.term)), index: asLogIndex(fromU64(logEnd.index)) };
}

export function encodeForwardOutcomes(outcomes: readonly NumberedOutcome[]): Uint8Array {
  return wire.ForwardResponse.encode({ answers: outcomes.map(outcomeToWire) }).finish();
}

/** Copies `bytes`. Throws `PeerProtocolError`. */
export function decodeForwardOutcomes(bytes: Uint8Array): readonly NumberedOutcome[] {
  const response = decodeCopy(wire.ForwardResponse, bytes);
  return response.answers.map((item) => ({
    id: fromU64(item.id),
    outcome: outcomeFromWire(item),
  }));
}

function outcomeToWire({ id, outcome }: NumberedOutcome): wire.IForwardAnswer {
  switch (outcome.kind) {
    case 'result':
      return { id: toU64(id), result: outcome.bytes };
    case 'refused':
      return { id: toU64(id), refused: outcome };
    case 'unknown':
      return { id: toU64(id), unknown: {} };
    default:
      return assertNever(outcome);
  }
}

function outcomeFromWire(item: wire.ForwardAnswer): ForwardOutcome {
  if (item.refused) return { kind: 'refused', ...item.refused };
  // An absent result is undefined, so an empty one still counts as present.
  if (item.result) return { kind: 'result', bytes: item.result };
  // Also covers kinds that a later version may add: they prove neither success nor failure.
  return { kind: 'unknown' };
}
