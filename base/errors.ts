/**
 * The base class of operational errors; each layer has its subclasses in its `errors.ts`. Bugs throw `InvariantError`,
 * and expected outcomes are return values.
 */
import { isError } from './realms.ts';
import { errorCodes } from './error-codes.ts';
import type { ErrorCode } from './error-codes.ts';

/** Whether the failed write may have taken effect. `not-applied` is used only when proven. */
export type WriteOutcome = 'not-applied' | 'unknown';

/** Distinguishes failures that share a code. docs/reference/errors.md describes each reason. */
export type ErrorReason =
  | 'STARTING'
  | 'GROUP_NOT_JOINED'
  | 'PARTLY_DONE'
  | 'OUTSIDE_REGION'
  | 'FOLLOWS_ANOTHER'
  | 'TARGET_FULL'
  // Of a refused handshake.
  | 'MISDIRECTED'
  | 'REMOVED'
  | 'ROLLED_BACK'
  | 'UNCONFIRMED'
  | 'INCOMPATIBLE';

export type StartingNode = {
  readonly name: string;
  /** Completes the sentence "The node waits for …". */
  readonly waitsFor: string;
};

/** What a program may need to know besides the code. A later release may send a reason that this build does not know. */
export type ErrorFacts<Reason extends string = string> = {
  readonly reason?: Reason | undefined;
  readonly index?: string | undefined;
  readonly starting?: StartingNode | undefined;
};

export abstract class KvorumError extends Error {
  /** A stable name, listed in docs/reference/errors.md. */
  abstract readonly code: string;
  /** True if the same call may succeed later. */
  abstract readonly retryable: boolean;
  abstract readonly outcome: WriteOutcome;
  /** @internal */
  declare readonly reason?: string | undefined;
  /** @internal */
  declare readonly index?: string | undefined;
  /** @internal */
  declare readonly starting?: StartingNode | undefined;
}

/** Returns only the facts that are set, to pass them on to another error. */
export function factsOf({ reason, index, starting }: ErrorFacts): ErrorFacts {
  return { ...(reason && { reason }), ...(index && { index }), ...(starting && { starting }) };
}

export function withFacts<Type extends KvorumError>(
  error: Type,
  facts: ErrorFacts<ErrorReason>,
): Type {
  return Object.assign(error, facts);
}

type DefinedError<Code> = Error & {
  readonly code: Code;
  readonly retryable: boolean;
  readonly outcome: WriteOutcome;
};
type ErrorClass<Code> = new (message?: string, options?: ErrorOptions) => DefinedError<Code>;

/** Returns the base of an error class. Where the code allows either outcome, the default is `unknown`. */
export function defineError<Code extends ErrorCode>(name: string, code: Code): ErrorClass<Code> {
  const [outcome, retry] = errorCodes[code];
  return class extends KvorumError {
    override readonly name = name;
    readonly code = code;
    readonly retryable = retry === 'retry';
    readonly outcome = outcome === 'not-applied' ? 'not-applied' : 'unknown';
  };
}

/** The message of anything thrown. */
export function reasonOf(error: unknown): string {
  return isError(error) ? error.message : String(error);
}

/** Like `reasonOf`, without a system error's code, call and path: `no such file or directory`. */
export function briefReasonOf(error: unknown): string {
  return reasonOf(error).replace(/^E[A-Z0-9]+: (.*?),.*$/s, '$1');
}

/** The `code` of anything thrown, such as `ENOENT`. */
export function codeOf(error: unknown): unknown {
  return isError(error) && 'code' in error ? error.code : undefined;
}

/** For `catch`: ignores an operational failure, and rethrows a bug. */
export function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof KvorumError)) throw error;
  return undefined;
}
