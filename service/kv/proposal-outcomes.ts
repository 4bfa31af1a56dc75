/** Maps the outcome of a proposal to a client error, or to a response for the peer that forwarded it. */
import { KvorumError } from '../../base/errors.ts';
import type { ProposalOutcome } from '../../raft/index.ts';
import type { Applied, ClientCommand } from '../../storage/index.ts';
import { decodeCommand, encodeCommandResult, findCommandProblem } from '../../storage/index.ts';
import {
  InvalidRequestError,
  NoLeaderError,
  OverloadedError,
  StoppingError,
} from '../../api/index.ts';
import type { ForwardOutcome } from '../ports/peer.ts';
import type { IntakeOutcome } from './proposal.ts';

/** The client's error for each reason why the core refuses a proposal. */
export const refusals = {
  notLeader: () => new NoLeaderError(),
  transferring: () => new NoLeaderError(),
  overloaded: () =>
    new OverloadedError('the leader has too much uncommitted data; try again later'),
  tooLarge: () => new InvalidRequestError('the command exceeds the largest log entry'),
  stopped: () => new StoppingError(),
} satisfies Record<Refusal, () => KvorumError>;

/** The code for a forwarding peer. NOT_LEADER makes it retry with the next leader. */
const forwardedRefusalCodes = {
  notLeader: 'NOT_LEADER',
  transferring: 'NOT_LEADER',
  overloaded: 'OVERLOADED',
  tooLarge: 'INVALID_REQUEST',
  stopped: 'NOT_LEADER',
} satisfies Record<Refusal, string>;

type Refusal = Extract<ProposalOutcome<Applied>, { readonly kind: 'refused' }>['reason'];

/** Decodes a peer's bytes. Returns the error instead of throwing it. */
export function tryDecode<T>(decode: (bytes: Uint8Array) => T, bytes: Uint8Array): T | KvorumError {
  try {
    return decode(bytes);
  } catch (error) {
    if (error instanceof KvorumError) return error;
    throw error;
  }
}

/**
 * Returns a peer's command, or the reason not to propose it. A command that this version cannot decode must stay out of
 * the log, where it would stop every node that applies it. The caller checks the cluster version (N-9).
 */
export function decodeForwarded(bytes: Uint8Array): ClientCommand | KvorumError {
  const command = tryDecode(decodeCommand, bytes);
  if (command instanceof KvorumError) return new InvalidRequestError(command.message);
  if ('term' in command)
    return new InvalidRequestError('only the leader may propose internal commands');
  const problem = findCommandProblem(command);
  return problem === undefined
    ? command
    : new InvalidRequestError(`the command is invalid: ${problem}`);
}

export function toRefusedOutcome({ code, message }: KvorumError): ForwardOutcome {
  return { kind: 'refused', code, message };
}

export function toForwardOutcome(outcome: IntakeOutcome): ForwardOutcome {
  switch (outcome.kind) {
    case 'committed':
      return outcome.result.result === undefined
        ? { kind: 'unknown' }
        : { kind: 'result', bytes: encodeCommandResult(outcome.result.result) };
    case 'lost':
      return { kind: 'refused', code: 'NOT_LEADER', message: 'leadership was lost' };
    case 'refused':
      return {
        kind: 'refused',
        code: forwardedRefusalCodes[outcome.reason],
        message: refusals[outcome.reason]().message,
      };
    case 'declined':
      return toRefusedOutcome(outcome.error);
    case 'unknown':
      return { kind: 'unknown' };
  }
}
