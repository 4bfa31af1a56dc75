import { errorCodes } from '../../base/error-codes.ts';
import { KvorumError } from '../../base/errors.ts';

type BackupErrorCode =
  | 'CORRUPTION'
  | 'NEWER_VERSION'
  | 'NOT_FOUND'
  | 'INVALID_ARGUMENT'
  | 'PERMISSION_DENIED'
  | 'UNAVAILABLE'
  | 'DISK_FULL'
  | 'TOO_LARGE'
  | 'IO';

/** A backup cannot be read or written. It says nothing about the state of a node. */
export class BackupError extends KvorumError {
  override readonly name = 'BackupError';
  readonly code: BackupErrorCode;
  readonly retryable: boolean;
  readonly outcome = 'not-applied';

  constructor(code: BackupErrorCode, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
    this.retryable = errorCodes[code][1] === 'retry';
  }
}

/** The reason lets the console say this without naming a flag. */
export class NoIdentityError extends BackupError {
  override readonly reason = 'NO_IDENTITY';

  constructor(name: string) {
    super('INVALID_ARGUMENT', `${name} is encrypted; pass --identity with its key`);
  }
}

export function damaged(name: string, reason: string): BackupError {
  return new BackupError('CORRUPTION', `${name} is damaged: ${reason}`);
}

export function hasCode(error: unknown, ...codes: readonly BackupErrorCode[]): boolean {
  return error instanceof BackupError && codes.includes(error.code);
}
