/** Ships the log, one segment at a time. Each segment names the entry and the state that it continues. */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { BackupPoint } from '../../api/model/index.ts';
import type { KvStateMachine } from '../../storage/index.ts';
import type { Entry } from '../../raft/index.ts';
import type { Gateway } from '../ports/gateway.ts';
import type { OwnLog } from './history.ts';
import { canWait, changesData } from './housekeeping.ts';
import type { ProgressRecorder, RecorderDeps } from './progress-recorder.ts';
import { withOpenGap } from './progress.ts';
import { entryAt, readSegment } from './read-segment.ts';
import type { LogSegment } from '../../storage/backup/continuous/index.ts';
import { SegmentSize } from './segment-size.ts';

/** After a segment of this size, the next follows without a pause. */
const busyBytesMin = 2 * 1024 * 1024;
/** Up to this many waiting entries are read again at each step. */
const rereadEntriesMax = 64;
/** For so many steps, a gap waits for a peer that may have the entries. */
const peerAttemptsMax = 5;

/** Returns committed entries from `index` on; none if no peer has them, and undefined if a peer may have them later. */
export type ReadPeerLog = (index: number) => Promise<readonly Entry[] | undefined>;

type Cursor = {
  readonly shipped: BackupPoint;
  /** The first index of the segment that ends at `shipped`. */
  readonly segmentStart: number;
  /** The checksum of that entry and the state hash after it, which the node may forget before it ships again. */
  readonly crc?: number;
  readonly hash?: string | undefined;
};

/** The housekeeping from `cursor` to `index`. It waits for the next change of data, or until it fills a segment. */
type Waiting = { readonly cursor: Cursor; readonly index: number; readonly bytes: number };

type LogShipperDeps = RecorderDeps & {
  readonly limits: Readonly<Record<'segmentBytesMax' | 'segmentEntriesMax' | 'timeoutMs', number>>;
  readonly log: OwnLog['log'];
  readonly stateMachine: Pick<KvStateMachine, 'lastApplied' | 'hashAt'>;
  readonly gateway: Pick<Gateway, 'ageMs'>;
  readonly readPeerLog: ReadPeerLog;
  readonly recorder: ProgressRecorder;
  readonly put: (segment: LogSegment) => Promise<void>;
};

export class LogShipper {
  /** Equal to the recorded progress, except while the full backup that starts a new log is being taken. */
  cursor: Cursor | undefined;
  /** No shipped entry after this index changes data. */
  changedIndex = 0;
  /** The log up to this shipped index has every write that was acknowledged before this time. */
  complete: BackupPoint | undefined;
  /** The end of stored segments that may be of another history. New segments must not contradict them. */
  unconfirmed: BackupPoint | undefined;
  #peerAttempts = 0;
  #waiting: Waiting | undefined;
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
    if (first < log.firstIndex) return await this.#shipFromPeers(cursor);
    const previousCrc = cursor.crc ?? entryAt(log, cursor.shipped.index)?.crc;
    const previousHash = cursor.hash ?? stateMachine.hashAt(cursor.shipped.index);
    const committed = asLogIndex(Math.min(stateMachine.lastApplied, log.lastIndex));
    const committedHash = stateMachine.hashAt(committed);
    const last = asLogIndex(Math.min(committed, first + limits.segmentEntriesMax - 1));
    const completeAtMs = committed === stateMachine.lastApplied ? this.#appliedAsOf() : undefined;
    const onCaughtUp = ({ index }: BackupPoint): 'rest' => {
      if (completeAtMs !== undefined) this.complete = { index, timeMs: completeAtMs };
      return 'rest';
    };
    const hasMany = last === committed && last - first > rereadEntriesMax;
    if (
      hasMany &&
      this.#waiting?.cursor === cursor &&
      (await this.#keepsWaiting(this.#waiting, last))
    )
      return onCaughtUp(cursor.shipped);
    let entries = await readSegment({ first, last, bytesMax: this.#size.bytesMax }, this.#deps);
    const isAll = (entries.at(-1) ?? cursor.shipped).index === committed;
    if (isAll && canWait(entries)) {
      this.#waiting = { cursor, index: committed, bytes: sizeOf(entries) };
      // Shipping them would cause further ones. Only join the log to the last full backup.
      const fullIndex = recorder.progress.full?.index ?? 0;
      entries = entries.filter(({ index }) => index <= fullIndex);
    }
    const end = entries.at(-1);
    if (end === undefined) return isAll ? onCaughtUp(cursor.shipped) : 'rest';
    const hash = end.index === committed ? committedHash : stateMachine.hashAt(end.index);
    const bytes = await this.#put({ entries, hash, previousCrc, previousHash });
    if (this.cursor !== cursor) return 'rest';
    const shipped = this.#advance(cursor, entries, hash);
    return isAll && bytes < busyBytesMin ? onCaughtUp(shipped) : 'again';
  }

  #advance(cursor: Cursor, entries: readonly Entry[], hash?: string): BackupPoint {
    const { recorder } = this.#deps;
    const end = entries.at(-1);
    invariant(end !== undefined, 'a segment has an entry');
    const [shipped, segmentStart] = [
      { index: end.index, timeMs: end.stampedAt },
      cursor.shipped.index + 1,
    ];
    this.cursor = { shipped, segmentStart, crc: end.crc, hash };
    this.changedIndex = entries.findLast(changesData)?.index ?? this.changedIndex;
    const { running } = recorder.progress;
    if (recorder.progress.shipped !== undefined) recorder.update({ shipped, segmentStart });
    else if (running?.shipped !== undefined)
      recorder.update({ running: { ...running, shipped, segmentStart } });
    return shipped;
  }

  /** The entries to ship next were compacted, or reached this node in a snapshot. Every member keeps unshipped entries. */
  async #shipFromPeers(cursor: Cursor): Promise<'again' | 'rest'> {
    const { log, limits, signal } = this.#deps;
    const found = await this.#readFromPeers(cursor.shipped.index + 1);
    if (signal.aborted || this.cursor !== cursor) return 'rest';
    if (found === undefined && (this.#peerAttempts += 1) < peerAttemptsMax) return 'rest';
    this.#peerAttempts = 0;
    const entries = (found ?? [])
      .filter(({ index }) => index < log.firstIndex)
      .slice(0, limits.segmentEntriesMax);
    if (entries.length === 0) {
      this.#loseLog();
      return 'rest';
    }
    await this.#put({
      entries,
      hash: undefined,
      previousCrc: cursor.crc,
      previousHash: cursor.hash,
    });
    if (this.cursor === cursor) this.#advance(cursor, entries);
    return 'again';
  }

  async #readFromPeers(first: number): ReturnType<ReadPeerLog> {
    const { readPeerLog } = this.#deps;
    if (this.unconfirmed !== undefined) {
      const { index, timeMs } = this.unconfirmed;
      const entries = await readPeerLog(index);
      if (entries?.[0]?.stampedAt !== timeMs) return entries && [];
      this.unconfirmed = undefined;
    }
    return await readPeerLog(first);
  }

  /** A deposed leader may not know of later writes, so this is not simply the present. */
  #appliedAsOf(): number | undefined {
    const { clock, gateway } = this.#deps;
    const [now, ageMs] = [clock.wall(), gateway.ageMs()];
    return ageMs === undefined ? undefined : Math.floor(now - ageMs);
  }

  /** Reads only the entries after those that wait already. */
  async #keepsWaiting({ cursor, index, bytes }: Waiting, last: LogIndex): Promise<boolean> {
    if ((this.#deps.recorder.progress.full?.index ?? 0) > cursor.shipped.index) return false;
    const range = { first: asLogIndex(index + 1), last, bytesMax: this.#size.bytesMax - bytes };
    const added = await readSegment(range, this.#deps);
    if (index + added.length < last || !canWait(added)) return false;
    this.#waiting = { cursor, index: last, bytes: bytes + sizeOf(added) };
    return true;
  }

  /** Returns the size of the segment's commands. */
  async #put(segment: LogSegment): Promise<number> {
    const { clock, put } = this.#deps;
    const bytes = sizeOf(segment.entries);
    const startedAt = clock.monotonic();
    await put(segment).catch((error: unknown) => {
      this.#size.onFailed(bytes);
      throw error;
    });
    this.#size.onStored(bytes, clock.monotonic() - startedAt);
    return bytes;
  }

  #loseLog(): void {
    const { recorder, logger } = this.#deps;
    const { progress } = recorder;
    this.cursor = undefined;
    this.unconfirmed = undefined;
    const { running } = progress;
    if (running?.shipped !== undefined)
      recorder.update({ running: { ...running, shipped: undefined } });
    if (progress.shipped === undefined) return;
    logger.error(
      { after: progress.shipped.index },
      'the backup has a gap, because the log no longer reaches back; a full backup will close it',
    );
    recorder.update(withOpenGap(progress, progress.shipped));
  }
}

function sizeOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, { command }) => sum + command.length, 0);
}
