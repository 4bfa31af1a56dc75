/** Ships the log, one segment at a time. Each segment names the entry and the state that it continues. */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import type { BackupPoint } from '../../api/model/index.ts';
import type { KvStateMachine } from '../../storage/index.ts';
import type { OwnLog } from './history.ts';
import type { ProgressRecorder, RecorderDeps } from './progress-recorder.ts';
import { withOpenGap } from './progress.ts';
import { canWait, entryAt, readSegment } from './read-segment.ts';
import type { LogSegment } from '../../storage/backup/continuous/index.ts';
import { SegmentSize } from './segment-size.ts';

/** After a segment of this size, the next follows without a pause. */
const busyBytesMin = 2 * 1024 * 1024;

type Cursor = {
  readonly shipped: BackupPoint;
  /** The first index of the segment that ends at `shipped`. */
  readonly segmentStart: number;
  /** The checksum of that entry and the state hash after it, which the node may forget before it ships again. */
  readonly crc?: number;
  readonly hash?: string | undefined;
};

type LogShipperDeps = RecorderDeps & {
  readonly limits: Readonly<Record<'segmentBytesMax' | 'segmentEntriesMax' | 'timeoutMs', number>>;
  readonly log: OwnLog['log'];
  readonly stateMachine: Pick<KvStateMachine, 'lastApplied' | 'hashAt' | 'now'>;
  readonly recorder: ProgressRecorder;
  readonly put: (segment: LogSegment) => Promise<void>;
};

export class LogShipper {
  /** Equal to the recorded progress, except while the full backup that starts a new log is being taken. */
  cursor: Cursor | undefined;
  readonly #deps: LogShipperDeps;
  readonly #size: SegmentSize;
  #step: Promise<'again' | 'rest'> | undefined;

  constructor(deps: LogShipperDeps) {
    this.#deps = deps;
    this.#size = new SegmentSize(deps.limits);
  }

  /** Until an entry of this term is on disk, the stored log may end with entries that were overwritten. */
  get canReadLog(): boolean {
    const { log, term } = this.#deps;
    return log.termAt(log.lastIndex) === term;
  }

  /** Ships a segment, or waits for the one that is under way. */
  async step(): Promise<'again' | 'rest'> {
    this.#step ??= this.#ship().finally(() => (this.#step = undefined));
    return await this.#step;
  }

  async shipUpTo(index: LogIndex): Promise<void> {
    await this.#step;
    while ((this.cursor?.shipped.index ?? index) < index) {
      if ((await this.step()) === 'rest') return;
    }
  }

  async #ship(): Promise<'again' | 'rest'> {
    const { log, stateMachine, limits, recorder } = this.#deps;
    const { cursor } = this;
    if (cursor === undefined || !this.canReadLog) return 'rest';
    const first = asLogIndex(cursor.shipped.index + 1);
    if (first < log.firstIndex) {
      this.#loseLog();
      return 'rest';
    }
    const previousCrc = cursor.crc ?? entryAt(log, cursor.shipped.index)?.crc;
    const previousHash = cursor.hash ?? stateMachine.hashAt(cursor.shipped.index);
    const committed = asLogIndex(Math.min(stateMachine.lastApplied, log.lastIndex));
    const committedHash = stateMachine.hashAt(committed);
    const last = asLogIndex(Math.min(committed, first + limits.segmentEntriesMax - 1));
    let entries = await readSegment({ first, last, bytesMax: this.#size.bytesMax }, this.#deps);
    const isAll = entries.at(-1)?.index === committed;
    if (isAll && canWait(entries, stateMachine.now)) {
      // Shipping them would cause further ones. Only join the log to the last full backup.
      const fullIndex = recorder.progress.full?.index ?? 0;
      entries = entries.filter(({ index }) => index <= fullIndex);
    }
    const end = entries.at(-1);
    if (end === undefined) return 'rest';
    const hash = end.index === committed ? committedHash : stateMachine.hashAt(end.index);
    const bytes = await this.#put({ entries, hash, previousCrc, previousHash });
    if (this.cursor !== cursor) return 'rest';
    const shipped = { index: end.index, timeMs: end.stampedAt };
    this.cursor = { shipped, segmentStart: first, crc: end.crc, hash };
    if (recorder.progress.shipped !== undefined) recorder.update({ shipped, segmentStart: first });
    return isAll && bytes < busyBytesMin ? 'rest' : 'again';
  }

  /** Returns the size of the segment's commands. */
  async #put(segment: LogSegment): Promise<number> {
    const { clock, put } = this.#deps;
    const bytes = segment.entries.reduce((sum, { command }) => sum + command.length, 0);
    const startedAt = clock.monotonic();
    await put(segment).catch((error: unknown) => {
      this.#size.onFailed(bytes);
      throw error;
    });
    this.#size.onStored(bytes, clock.monotonic() - startedAt);
    return bytes;
  }

  /** The entries to ship next were compacted, or reached this node in a snapshot. */
  #loseLog(): void {
    const { recorder, logger } = this.#deps;
    const { progress } = recorder;
    this.cursor = undefined;
    if (progress.shipped === undefined) return;
    logger.error(
      { after: progress.shipped.index },
      'the backup has a gap, because the log no longer reaches back; a full backup will close it',
    );
    recorder.update(withOpenGap(progress, progress.shipped));
  }
}
