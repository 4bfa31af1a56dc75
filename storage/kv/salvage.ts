/** Reads past the damaged records of a state's last copy, and remembers which they are. */
import type { Logger } from '../../base/logger.ts';
import { DamagedRecordError } from '../errors.ts';
import { blobKey, encodeBlob, idOfTimerKey } from './blobs/blob-record.ts';
import type { KeyText } from './model/keyspace.ts';
import {
  changeLogPrefix,
  databasesPrefix,
  isQueuesKey,
  metaAppliedKey,
  metaBlobsKey,
  metaCatalogKey,
  metaExpiringKey,
  metaIndexesKey,
  metaVersionKey,
  queuesPrefixBytes,
  slotsPrefix,
  tokensPrefix,
} from './model/keyspace.ts';
import { queueSummaryKey } from './queue/queue-keys.ts';
import { emptySummary, encodeQueueSummary } from './queue/queue-records.ts';

/** Keys that are remembered. The log names all. */
const lostMax = 1000;
/** Never skipped: without its admin token the node would accept anyone, and a damaged change log is dropped whole. */
const essentialPrefixes = [
  metaAppliedKey,
  metaVersionKey,
  metaCatalogKey,
  databasesPrefix,
  slotsPrefix,
  tokensPrefix,
  changeLogPrefix,
];
/** Stands in for a count, which apply must not take below 0. */
const many = 2 ** 30;
const blobRecordsPrefix = blobKey(0).slice(0, -8);
const summaryType = queueSummaryKey({ database: 0, topic: '' }).charAt(queuesPrefixBytes);

export class Salvage {
  readonly #lost = new Set<KeyText>();
  readonly #logger: Logger;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get lost(): ReadonlySet<KeyText> {
    return this.#lost;
  }

  /** Returns what to read instead of a damaged record: nothing, unless intact records depend on it. */
  readonly skip = (key: KeyText): string | undefined => {
    if (essentialPrefixes.some((prefix) => key.startsWith(prefix)))
      throw new DamagedRecordError(key);
    if (!this.#lost.has(key)) this.#logger.warn({ key }, 'salvaging: skipped a damaged entry');
    if (this.#lost.size < lostMax) this.#lost.add(key);
    if (key === metaExpiringKey || key === metaBlobsKey || key === metaIndexesKey)
      return String(many);
    if (isQueuesKey(key) && key.charAt(queuesPrefixBytes) === summaryType)
      return encodeQueueSummary({ ...emptySummary, messages: many, takenKeys: many });
    if (!key.startsWith(blobRecordsPrefix)) return undefined;
    // A blob whose content is gone.
    const size = { bytes: 1, chunkCount: 0, chunkEnd: 0 };
    return encodeBlob({ id: idOfTimerKey(key), state: 'owned', database: 0, removeAt: 0, ...size });
  };
}
