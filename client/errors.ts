/** The client's error classes. Invalid arguments throw `TypeError` with Deno's messages instead. */
import { KvorumError } from '../base/errors.ts';
import { matchCopies } from '../base/realms.ts';
import { deno } from './internal/deno-runtime.ts';

/**
 * The write may or may not have been applied, and may still be: it was sent, but the call timed out, was aborted or
 * failed without a result. It is never applied twice. Before you repeat it, read the keys that it would have changed.
 * `cause` is the underlying failure.
 */
export class OutcomeUnknownError extends KvorumError {
  static {
    matchCopies(this, 'OutcomeUnknownError');
  }

  /** The name of the error's class. */
  override readonly name = 'OutcomeUnknownError';
  /** The stable code of this error. */
  override readonly code = 'OUTCOME_UNKNOWN';
  /** Repeating the call could apply the write twice. */
  override readonly retryable = false;
  /** The write may have been applied. */
  override readonly outcome = 'unknown';
}

/** Thrown by `Kv.changes` when a commit holds a value that this runtime cannot deserialize. `cause` says why. */
export class UnreadableChangeError extends TypeError {
  static {
    matchCopies(this, 'UnreadableChangeError');
  }

  /** The name of the error's class. */
  override readonly name = 'UnreadableChangeError';
  /** The commit's versionstamp. Pass it as `since` to resume after that commit. */
  readonly versionstamp: string;

  /** @internal */
  constructor(versionstamp: string, cause: unknown) {
    super(`Commit ${versionstamp} holds a value that this runtime cannot read`, { cause });
    this.versionstamp = versionstamp;
  }
}

const BadResourceBase: ErrorConstructor = deno?.errors.BadResource ?? Error;

/** The database or queue is closed. Under Deno it is a `Deno.errors.BadResource`. */
export class BadResource extends BadResourceBase {
  static {
    matchCopies(this, 'BadResource');
  }

  /** The name of the error's class. */
  override readonly name = 'BadResource';

  /** @internal */
  constructor() {
    super('Bad resource ID');
  }
}
