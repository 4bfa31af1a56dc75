/** Maps the errors of classic-level to those of the storage layer. */
import { codeOf, reasonOf } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import { CorruptionError, IoError, LockedError, UnreadableError } from '../errors.ts';

export function readFailure(error: unknown, path: string): Error {
  if (codeOf(error) === 'LEVEL_CORRUPTION') {
    return new CorruptionError(`the state in ${path} is damaged`, { cause: error });
  }
  // LevelDB passes on only the text of EIO, as glibc or musl word it.
  if (isError(error) && /Input\/output error|I\/O error/.test(error.message)) {
    return new UnreadableError(`the state in ${path} is unreadable`, { cause: error });
  }
  return new IoError(`reading the state in ${path} failed`, { path, cause: error });
}

/** Explains LEVEL_LOCKED, which classic-level sets for any failure to lock. */
export function lockFailure(path: string, cause: unknown, whenHeld: string): Error {
  const reason = reasonOf(cause);
  // LevelDB passes on only the text of EAGAIN or EACCES, which mean that the lock is held. Windows words it in its own language.
  const isHeld =
    /^IO error: LockFile |: (?:already held by process|Resource temporarily unavailable|Permission denied)$/.test(
      reason,
    );
  if (isHeld) return new LockedError(whenHeld, { cause });
  const advice = 'The data directory needs a local file system that supports file locks.';
  return new IoError(`cannot lock ${path}: ${reason}. ${advice}`, { path, cause });
}

export function openFailure(error: unknown, path: string): Error {
  // `open` wraps LevelDB's own error.
  const cause = isError(error) && error.cause !== undefined ? error.cause : error;
  if (codeOf(cause) === 'LEVEL_LOCKED')
    return lockFailure(path, cause, `the state in ${path} is open in another process`);
  if (codeOf(cause) === 'LEVEL_CORRUPTION') {
    return new CorruptionError(`the state in ${path} is damaged`, { cause });
  }
  return new IoError(`opening the state in ${path} failed`, { path, cause });
}
