/** Storage errors. All but the last two stop the node; docs/reference/errors.md says what to do. */
import { defineError } from '../base/errors.ts';

/** The bytes on disk differ from those written. The node never repairs them by guessing (W-6). */
export class CorruptionError extends defineError('CorruptionError', 'CORRUPTION') {}

export function damage(what: string): CorruptionError {
  return new CorruptionError(`the state is damaged: ${what}`);
}

/** A record fails its checksum. The key is user data, so it is neither in the message nor in a logged property. */
export class DamagedRecordError extends CorruptionError {
  readonly #key: string;
  readonly #repair: Promise<boolean> | undefined;

  constructor(key: string, repair?: Promise<boolean>) {
    super(
      `the state is damaged: a record in key space ${JSON.stringify(key.charAt(0))} does not match its checksum`,
    );
    this.#key = key;
    this.#repair = repair;
  }

  get key(): string {
    return this.#key;
  }

  /** Present if the node is fetching a copy. Resolves to whether the damage is gone. */
  get repair(): Promise<boolean> | undefined {
    return this.#repair;
  }
}

/** Such an error need only fail its call: a repair that fails stops the node itself. */
export function isUnderRepair(
  error: unknown,
): error is DamagedRecordError & { readonly repair: Promise<boolean> } {
  return error instanceof DamagedRecordError && error.repair !== undefined;
}

/** A block of a LevelDB table fails its checksum. */
export class DamagedBlockError extends CorruptionError {
  readonly block: { readonly path: string; readonly position: number; readonly end: number };

  constructor(message: string, block: DamagedBlockError['block']) {
    super(message);
    this.block = block;
  }
}

/** A read failed with EIO. That is how a disk reports a bad sector, and ZFS or Btrfs a flipped bit (W-16). */
export class UnreadableError extends CorruptionError {}

/** The state is intact, but must make room for a snapshot. It is given up like a damaged state (S-18). */
export class OutdatedStateError extends CorruptionError {}

/** The log or the state needs a newer build of Kvorum. Nothing is damaged, and nothing was changed. */
export class NewerVersionError extends defineError('NewerVersionError', 'NEWER_VERSION') {}

/**
 * Corruption that rebuilding the state cannot fix: damage to the log, the identity or another metadata file, or an
 * unknown format. Any other `CorruptionError` is damage to the state, which the node may repair itself.
 */
export class UnrepairableError extends CorruptionError {}

/** Bytes of the log are damaged or missing. A start repairs the log, or fails with `beyondRepair` (W-17). */
export class DamagedLogError extends UnrepairableError {
  beyondRepair(why = 'nothing shows what the damaged part held'): UnrepairableError {
    return new UnrepairableError(
      `${this.message} The node cannot repair the log: ${why}. It must not run with this data, because it may have ` +
        'lost entries that the cluster relies on. To keep the member, restore its whole data directory from a copy ' +
        'made after its last stop.',
    );
  }
}

/** A file or log entry may come from a newer build, so it may be intact. */
export class UnknownFormatError extends UnrepairableError {}

/** A file operation failed. If it was on the log or the state, nothing more is written (W-12, D-6). */
export class IoError extends defineError('IoError', 'IO') {
  readonly path: string;
  /** A failed sync must not be repeated: the kernel may have dropped the pages, and would then report success. */
  readonly isSync: boolean;
  /** For a lack of space that no system error in `cause` reports. */
  readonly lacksSpace: boolean;

  constructor(
    message: string,
    options: ErrorOptions & { path: string; isSync?: boolean; lacksSpace?: boolean },
  ) {
    super(message, { cause: options.cause });
    this.path = options.path;
    this.isSync = options.isSync ?? false;
    this.lacksSpace = options.lacksSpace ?? false;
  }
}

/** Another process has the data directory open. */
export class LockedError extends defineError('LockedError', 'LOCKED') {}

/** The data directory belongs to another node or another cluster. Nothing was changed. */
export class WrongOwnerError extends defineError('WrongOwnerError', 'WRONG_OWNER') {}

/**
 * The received data is not the announced snapshot, or another snapshot superseded it. The node is unchanged; the sender
 * may restart.
 */
export class SnapshotRejectedError extends defineError(
  'SnapshotRejectedError',
  'SNAPSHOT_REJECTED',
) {}

/**
 * A view was closed during a read, by a snapshot install (S-11) or because old views held too much memory. The caller
 * retries on a new view, or has its client retry.
 */
export class ViewEndedError extends defineError('ViewEndedError', 'VIEW_ENDED') {}
