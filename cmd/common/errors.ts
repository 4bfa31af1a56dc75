/** Maps command failures to messages and exit codes. A message says what failed and what to do. */
import { statusesOf } from '../../base/error-codes.ts';
import { KvorumError, reasonOf } from '../../base/errors.ts';
import { startingNodeOf, withoutHeaderHint } from '../../base/pinned-messages.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';

/** The command line is invalid. Nothing was sent. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** A command failed with the given error code and exit code. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exitCode: ExitCode;
  readonly code: string;
  readonly hint: string | undefined;

  constructor(message: string, options: Pick<Failure, 'exitCode' | 'code' | 'hint'>) {
    super(message);
    this.exitCode = options.exitCode;
    this.code = options.code;
    this.hint = options.hint;
  }
}

/** The reader closed stdout, as `| head` does. This is not a failure. */
export class BrokenPipeError extends Error {
  override readonly name = 'BrokenPipeError';
}

/** The user pressed Ctrl-C, or the process received a termination signal. */
export class InterruptedError extends Error {
  override readonly name = 'InterruptedError';
}

/** Why a restore was refused, for a program with its own words. `time` is the nearest point that can be restored. */
type Refusal = {
  readonly reason:
    | 'BEFORE_PERIOD'
    | 'AFTER_END'
    | 'LOG_BROKEN'
    | 'MOVED_AWAY'
    | 'NO_IDENTITY'
    | 'OTHER_GROUP'
    | 'TWO_HISTORIES';
  readonly time?: string;
};

const refusals = new WeakMap<object, Refusal>();

/** Adds the refusal to the error's JSON. */
export function withRefusal<Type extends Error>(error: Type, refusal: Refusal | undefined): Type {
  if (refusal !== undefined) refusals.set(error, refusal);
  return error;
}

export function refusalOf(error: unknown): Refusal | undefined {
  if (!(error instanceof Error)) return undefined;
  return error instanceof KvorumError && error.reason === 'NO_IDENTITY'
    ? { reason: error.reason }
    : refusals.get(error);
}

export type Failure = Partial<Refusal> & {
  readonly code: string;
  readonly message: string;
  readonly exitCode: ExitCode;
  /** Set for a failed write; "unknown" if it may have been applied. */
  readonly outcome?: 'not-applied' | 'unknown';
  /** The index that the error is about. */
  readonly index?: string;
  /** Follows the message in text, and is left out of JSON. */
  readonly hint?: string | undefined;
};

/** Advice for a write with an unknown outcome, by what the command changes. */
const changes = {
  entries: {
    unknown: 'the write may have happened: read the key before retrying',
    interrupted: 'the write may have happened',
  },
  undo: {
    unknown: 'it is safe to repeat the command',
    interrupted: 'a part may be undone',
  },
  cluster: {
    unknown: 'the change may have been made: check kvorum members before retrying',
    interrupted: 'the change may have been made; if it has started, it will continue',
  },
  catalog: {
    unknown: 'the change may have been made: check kvorum db list or token list before retrying',
    interrupted: 'the change may have been made',
  },
  signingKeys: {
    unknown: 'the change may have been made: check kvorum signing-key list before retrying',
    interrupted: 'the change may have been made',
  },
  issuers: {
    unknown: 'the change may have been made: check kvorum issuer list, or repeat the command',
    interrupted: 'the change may have been made',
  },
  groups: {
    unknown: 'the change may have been made: check kvorum group list, or repeat the command',
    interrupted: 'the change may have been made; if it has started, it will continue',
  },
  moves: {
    unknown: 'the cluster goes on moving: see kvorum group list',
    interrupted: 'the cluster goes on moving: see kvorum group list',
  },
  backup: {
    unknown: 'the setting may have changed: check kvorum status, or repeat the command',
    interrupted: 'the setting may have changed',
  },
  schedules: {
    unknown: 'the schedule may have changed: it is safe to repeat the command',
    interrupted: 'the schedule may have changed',
  },
  indexes: {
    unknown: 'the change may have been made: check kvorum index list, or repeat the command',
    interrupted: 'the change may have been made, and a build continues: see kvorum index list',
  },
  queues: {
    unknown:
      'the request may have been applied: check kvorum queue peek or dlq list before retrying',
    interrupted: 'the request may have been applied',
  },
} as const;

export type Change = keyof typeof changes;

type FailureOptions = {
  /** True if the command may have changed something. */
  readonly writes: boolean;
  /** Defaults to 'entries'. */
  readonly change?: Change;
  /** True if the command writes in one commit, so that a request which was not applied leaves nothing half done. */
  readonly writesOnce?: boolean;
};

/** Converts anything that a command threw into a message and an exit code. */
export function describeFailure(error: unknown, options: FailureOptions): Failure {
  if (error instanceof UsageError) {
    return {
      code: 'USAGE',
      message: error.message,
      exitCode: exitCodes.usage,
      ...refusalOf(error),
    };
  }
  if (error instanceof CommandError) {
    const { code, message, exitCode, hint } = error;
    return { code, message, exitCode, hint };
  }
  if (error instanceof InterruptedError) {
    const { interrupted } = changes[options.change ?? 'entries'];
    const message = options.writes ? `interrupted; ${interrupted}` : 'interrupted';
    return { code: 'INTERRUPTED', message, exitCode: exitCodes.interrupted };
  }
  if (error instanceof KvorumError) {
    const { index } = error;
    const failure = describeKvorumError(error, options);
    return {
      ...failure,
      ...refusalOf(error),
      ...(index !== undefined && { index }),
      hint: hintFor(failure, options),
    };
  }
  return { code: 'OTHER', message: reasonOf(error), exitCode: exitCodes.otherError };
}

function describeKvorumError(error: KvorumError, options: FailureOptions): Failure {
  const { code, outcome } = error;
  const message = messageOf(error);
  const { exit = error.retryable ? 'unavailable' : 'otherError' } = statusesOf(code);
  // Of the errors that end a node, only damage has its own exit code in a command too.
  const exitCode = exitCodes[code === 'CORRUPTION' ? 'corruption' : exit];
  if (!options.writes) {
    // A read changes nothing, so its outcome is never unknown.
    const readExitCode = exitCode === exitCodes.outcomeUnknown ? exitCodes.unavailable : exitCode;
    return { code, message, exitCode: readExitCode };
  }
  if (outcome === 'unknown' && exitCode !== exitCodes.corruption) {
    // Such a message says what is done, and what is left to do (Z-12).
    const isExplained = code === 'GROUP_UNAVAILABLE' && error.reason === 'PARTLY_DONE';
    return {
      code,
      message: isExplained
        ? message
        : `${message}; ${changes[options.change ?? 'entries'].unknown}`,
      exitCode: exitCodes.outcomeUnknown,
      outcome,
    };
  }
  return { code, message, exitCode, outcome };
}

function hintFor({ code, outcome }: Failure, options: FailureOptions): string | undefined {
  if (!['NO_LEADER', 'DEADLINE_EXCEEDED', 'OUTCOME_UNKNOWN'].includes(code)) return undefined;
  const isUnwritten = options.writesOnce === true && outcome !== 'unknown';
  return `${isUnwritten ? 'nothing was written; ' : ''}to find the cause, run kvorum doctor`;
}

function messageOf(error: KvorumError): string {
  const { code, message } = error;
  // The client library's message describes its internals.
  if (code === 'DEADLINE_EXCEEDED') return 'the request timed out; use --timeout to wait longer';
  if (code === 'UNAUTHENTICATED') {
    // Replaces the server's hint about the request header with one about the command line.
    return `${withoutHeaderHint(message)}; pass --token-file, or set KVORUM_TOKEN_FILE or DENO_KV_ACCESS_TOKEN`;
  }
  if (code === 'UNREACHABLE' && startingNodeOf(error) === undefined)
    return `${message}; check that the node is running and that --endpoint is correct`;
  return message;
}
