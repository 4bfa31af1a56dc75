/** Reads past the damaged records of a state's last copy, and remembers which they are. */
import type { Logger } from '../../base/logger.ts';
import { Group } from '../../protos/gen/groups.ts';
import { DamagedRecordError } from '../errors.ts';
import { encodeBlob, idOfBlobKey } from './blobs/blob-record.ts';
import { encodeMessage } from './directory/group-records.ts';
import type { KeyText } from './model/keyspace.ts';
import { firstSlot, groupsPrefix, wordAt } from './model/keyspace.ts';
import { isSummaryKey } from './queue/queue-keys.ts';
import { emptySummary, encodeQueueSummary } from './queue/queue-records.ts';
import { kindOf, type ByKind } from './records/kinds.ts';
import { encodeJumps } from './jumps.ts';

/** Keys that are remembered. The log names all. */
const lostMax = 1000;
/** Stands in for a count: apply must not take it below 0, or give out an id that is in use. */
const many = 2 ** 30;

const standIns: ByKind<'salvage', 'standIn', (key: KeyText) => string | undefined> = {
  // A blob whose content is gone.
  blob(key) {
    const size = { bytes: 1, chunkCount: 0, chunkEnd: 0 };
    return encodeBlob({
      id: idOfBlobKey(key),
      state: 'owned',
      slot: firstSlot,
      removeAt: 0,
      ...size,
    });
  },
  // A group without members. A node that knows of only one group takes every database for its own.
  group: (key) =>
    encodeMessage(Group, { number: wordAt(key, groupsPrefix.length), name: 'damaged' }),
  // Tombstones hide the replayed writes unless their versionstamps are higher. This offset takes 17 years to reach.
  jumps: () => encodeJumps({ clockMs: 0, anchor: 0, steps: [{ index: 0, offset: 2 ** 49 }] }),
  // The key alone keeps a token file from reviving the revoked token.
  retiredToken: () => '0',
  // Only a summary has counts that other records depend on.
  queue: (key) =>
    isSummaryKey(key)
      ? encodeQueueSummary({ ...emptySummary, messages: many, takenKeys: many })
      : undefined,
};

/** Returns what to read instead of a lost record: nothing, unless intact records depend on it. */
export function standInFor(key: KeyText): string | undefined {
  const kind = kindOf(key);
  if (kind?.salvage === 'count') return String(many);
  return kind?.salvage === 'standIn' ? standIns[kind.name](key) : undefined;
}

export class Salvage {
  readonly #lost = new Set<KeyText>();
  readonly #logger: Logger;
  readonly #onSkip: ((key: KeyText) => void) | undefined;

  constructor(logger: Logger, onSkip?: (key: KeyText) => void) {
    this.#onSkip = onSkip;
    this.#logger = logger;
  }

  get lost(): ReadonlySet<KeyText> {
    return this.#lost;
  }

  /** Returns what to read instead of a damaged record. */
  readonly skip = (key: KeyText): string | undefined => {
    if (kindOf(key)?.salvage === 'stop') throw new DamagedRecordError(key);
    if (!this.#lost.has(key)) {
      this.#logger.warn({ key }, 'salvaging: skipped a damaged entry');
      this.#onSkip?.(key);
    }
    if (this.#lost.size < lostMax) this.#lost.add(key);
    return standInFor(key);
  };
}
