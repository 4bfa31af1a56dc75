/**
 * A leader's work on continuous backup, for one term and one setting. Its tasks run side by side, so that one which is
 * slow or fails holds up no other: they ship the log, take full backups, remove expired objects, and look for lost ones.
 *
 * Only committed entries are shipped, and progress is recorded only after the store has them. So the segments of a
 * deposed leader may overlap its successor's, but never contradict them.
 */
import { BackupTargetError } from '../../api/index.ts';
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import type { LogStore } from '../../raft/index.ts';
import type {
  BackupPoint,
  BackupProgress,
  BackupSetting,
  KvStateMachine,
} from '../../storage/index.ts';
import { ProgressRecorder } from './progress-recorder.ts';
import type { RecorderDeps } from './progress-recorder.ts';
import { reconcile, withClosedGap, withOpenGap } from './progress.ts';
import { isProgress, readSegment } from './read-segment.ts';
import type { BackupRepository, ListObjects, StoredObject } from './repository.ts';
import { findExpired } from './retention.ts';
import type { StoreCalls } from './store-calls.ts';
import { findLoss, withLoss } from './target-check.ts';

export type ShipperLimits = {
  /** The pause of a task that has caught up, and its first pause after a failure. */
  readonly intervalMs: number;
  readonly backoffMsMax: number;
  readonly segmentBytesMax: number;
  readonly segmentEntriesMax: number;
  /** A call to the store fails after this long, and a full backup after four times as long without progress. */
  readonly timeoutMs: number;
  /** The time between two checks that the target still has the newest full backup. */
  readonly checkMs: number;
  /** The time between two of those checks that also follow the log. */
  readonly logCheckMs: number;
};

export type ShipperDeps = RecorderDeps & {
  readonly limits: ShipperLimits;
  readonly log: Pick<LogStore, 'firstIndex' | 'lastIndex' | 'termAt' | 'entries'>;
  readonly stateMachine: Pick<KvStateMachine, 'lastApplied' | 'now' | 'hashAt'>;
  readonly openRepository: () => Promise<BackupRepository>;
  readonly calls: StoreCalls;
};

/** Where the log is shipped up to, and the first index of the segment that ends there. */
type Cursor = { readonly shipped: BackupPoint; readonly segmentStart: number };

/** The longest time between two searches for expired objects. */
const retentionMsMax = 3_600_000;
/** Segments beyond the recorded progress that a new leader looks for. */
const unrecordedMax = 1000;

export class Shipper {
  readonly #setting: BackupSetting;
  readonly #deps: ShipperDeps;
  readonly #recorder: ProgressRecorder;
  #repository: BackupRepository | undefined;
  /** Equal to the recorded progress, except while the full backup that starts a new log is being taken. */
  #cursor: Cursor | undefined;
  #expired: StoredObject[] = [];
  /** The monotonic time of the next search for expired objects. */
  #retentionAt = 0;
  /** The monotonic times of the next check of the target, and of the next one that follows the log. */
  #checkAt: number;
  #logCheckAt = 0;

  constructor(setting: BackupSetting, progress: BackupProgress, deps: ShipperDeps) {
    this.#setting = setting;
    this.#deps = deps;
    this.#recorder = new ProgressRecorder(progress, deps);
    this.#checkAt = deps.clock.monotonic() + deps.limits.checkMs;
  }

  /** The entries after this index are still to be shipped. */
  get shippedIndex(): LogIndex | undefined {
    return (this.#cursor ?? this.#recorder.progress).shipped?.index;
  }

  /** Resolves after the signal aborts. Rejects only for a bug, or for damage on this node. */
  async run(): Promise<void> {
    try {
      await this.#repeat('resume', async () => await this.#resume());
      await Promise.all([
        this.#repeat('log', async () => await this.#shipLog()),
        this.#repeat('full', async () => await this.#keepUp()),
        this.#repeat('retention', async () => await this.#retain()),
        this.#repeat('check', async () => await this.#checkTarget()),
      ]);
    } finally {
      this.#repository?.close();
    }
  }

  async #repeat(task: string, step: () => Promise<'again' | 'rest' | 'done'>): Promise<void> {
    const { limits, signal } = this.#deps;
    const isOver = (): boolean => signal.aborted;
    let backoffMs = limits.intervalMs;
    while (!isOver()) {
      const next = await step().catch((error: unknown) => {
        if (error instanceof BackupTargetError) return error;
        throw error;
      });
      if (isOver()) return;
      const hasFailed = next instanceof BackupTargetError;
      this.#recorder.report(task, hasFailed ? next.message : undefined);
      if (next === 'done') return;
      if (next !== 'again') await this.#pause(hasFailed ? backoffMs : limits.intervalMs);
      backoffMs = hasFailed ? Math.min(2 * backoffMs, limits.backoffMsMax) : limits.intervalMs;
    }
  }

  async #resume(): Promise<'done'> {
    const before = this.#recorder.progress;
    if (before.shipped === undefined) return 'done';
    const fulls = await this.#list({ kind: 'full', from: 0, countMax: Infinity });
    const from = before.segmentStart;
    const segments = await this.#list({ kind: 'log', from, countMax: unrecordedMax });
    const progress = reconcile(before, { fulls, segments });
    const { shipped, segmentStart } = progress;
    if (shipped === undefined) {
      this.#deps.logger.error({}, 'the backup target lacks what was shipped to it; starting over');
    } else this.#cursor = { shipped, segmentStart };
    if (shipped?.index !== before.shipped.index) this.#recorder.update(progress);
    return 'done';
  }

  async #shipLog(): Promise<'again' | 'rest'> {
    const { log, stateMachine, limits, term } = this.#deps;
    const cursor = this.#cursor;
    // Until an entry of this term is on disk, the stored log may end with entries that were overwritten.
    if (cursor === undefined || log.termAt(log.lastIndex) !== term) return 'rest';
    const first = asLogIndex(cursor.shipped.index + 1);
    if (first < log.firstIndex) {
      this.#loseLog();
      return 'rest';
    }
    const committed = asLogIndex(Math.min(stateMachine.lastApplied, log.lastIndex));
    const hash = stateMachine.hashAt(committed);
    const last = asLogIndex(Math.min(committed, first + limits.segmentEntriesMax - 1));
    const range = { first, last, bytesMax: limits.segmentBytesMax };
    let entries = await readSegment(range, this.#deps);
    const isAll = entries.at(-1)?.index === committed;
    if (isAll && entries.every(isProgress)) {
      // Shipping them would cause further ones. Only join the log to the last full backup.
      const fullIndex = this.#recorder.progress.full?.index ?? 0;
      entries = entries.filter(({ index }) => index <= fullIndex);
    }
    const end = entries.at(-1);
    if (end === undefined) return 'rest';
    const endHash = end.index === committed ? hash : stateMachine.hashAt(end.index);
    const segment = { entries, hash: endHash };
    await this.#call(async (repository, signal) => await repository.putSegment(segment, signal));
    if (this.#cursor !== cursor) return 'rest';
    this.#cursor = { shipped: { index: end.index, timeMs: end.stampedAt }, segmentStart: first };
    if (this.#recorder.progress.shipped !== undefined) this.#recorder.update(this.#cursor);
    return isAll ? 'rest' : 'again';
  }

  /** The entries to ship next were compacted, or reached this node in a snapshot. */
  #loseLog(): void {
    const { progress } = this.#recorder;
    this.#cursor = undefined;
    if (progress.shipped === undefined) return;
    this.#deps.logger.error(
      { after: progress.shipped.index },
      'the backup has a gap, because the log no longer reaches back; a full backup will close it',
    );
    this.#recorder.update(withOpenGap(progress, progress.shipped));
  }

  async #keepUp(): Promise<'again' | 'rest'> {
    const { clock } = this.#deps;
    const { shipped, full, fullTakenAtMs, hasUnstoredGap } = this.#recorder.progress;
    const hasChanged = (shipped?.index ?? 0) > (full?.index ?? 0);
    const isDue = hasChanged && clock.wall() >= fullTakenAtMs + this.#setting.everyMs;
    if (hasUnstoredGap) await this.#storeGap();
    else if (shipped === undefined || fullTakenAtMs === 0 || isDue) await this.#takeFull();
    else return 'rest';
    return 'again';
  }

  async #takeFull(): Promise<void> {
    const { stateMachine, clock, logger, limits } = this.#deps;
    const fullTakenAtMs = Math.floor(clock.wall());
    const startsLog = this.#recorder.progress.shipped === undefined;
    const full = await this.#call(async (repository, signal, onProgress) => {
      const point = { index: stateMachine.lastApplied, timeMs: stateMachine.now };
      if (startsLog) this.#cursor = { shipped: point, segmentStart: point.index + 1 };
      await repository.putFull(signal, onProgress);
      return point;
    }, 4 * limits.timeoutMs).catch((error: unknown) => {
      if (startsLog) this.#cursor = undefined;
      throw error;
    });
    logger.info({ index: full.index }, 'took a full backup');
    this.#retentionAt = 0;
    const { progress } = this.#recorder;
    const cursor = startsLog ? this.#cursor : undefined;
    const started = cursor && { ...withClosedGap(progress, full), ...cursor };
    this.#recorder.update({ ...started, full, fullTakenAtMs });
  }

  async #storeGap(): Promise<void> {
    const { after, until } = this.#recorder.progress.gaps.findLast((gap) => gap.until) ?? {};
    if (after !== undefined && until !== undefined) {
      const gap = { after, until };
      await this.#call(async (repository, signal) => await repository.putGap(gap, signal));
    }
    this.#recorder.update({ hasUnstoredGap: false });
  }

  async #checkTarget(): Promise<'rest'> {
    const { clock, limits, logger } = this.#deps;
    const now = clock.monotonic();
    if (now < this.#checkAt) return 'rest';
    const checksLog = now >= this.#logCheckAt;
    const claimed = this.#recorder.progress;
    const remains = await findLoss(claimed, { ...limits, list: this.#list, checksLog });
    const { progress } = this.#recorder;
    // A full backup or a gap has outdated the listings.
    if (progress.full !== claimed.full || progress.gaps !== claimed.gaps) return 'rest';
    this.#checkAt = now + limits.checkMs;
    if (checksLog) this.#logCheckAt = now + limits.logCheckMs;
    if (remains === undefined) return 'rest';
    logger.error(
      { after: remains.end.index },
      'the backup target has lost objects; a new full backup follows',
    );
    if (remains.hasGap) this.#cursor = undefined;
    this.#recorder.update(withLoss(progress, remains));
    return 'rest';
  }

  async #retain(): Promise<'again' | 'rest'> {
    if (this.#expired.length > 0) await this.#removeExpired();
    else if (this.#deps.clock.monotonic() >= this.#retentionAt) await this.#findExpired();
    else return 'rest';
    return 'again';
  }

  async #findExpired(): Promise<void> {
    const { clock } = this.#deps;
    const { keepMs } = this.#setting;
    const sinceMs = clock.wall() - keepMs;
    const expired = await findExpired(this.#list, sinceMs);
    this.#expired = expired.toReversed();
    if (expired.length > 0) return;
    this.#retentionAt = clock.monotonic() + Math.min(keepMs, retentionMsMax);
    const { gaps, hasUnstoredGap } = this.#recorder.progress;
    if (hasUnstoredGap) return;
    const recent = gaps.filter(({ until }) => until === undefined || until.timeMs > sinceMs);
    if (recent.length < gaps.length) this.#recorder.update({ gaps: recent });
  }

  async #removeExpired(): Promise<void> {
    const name = this.#expired.at(-1)?.name ?? '';
    await this.#call(async (repository, signal) => await repository.remove(name, signal));
    this.#expired.pop();
  }

  readonly #list: ListObjects = async (listing) =>
    await this.#call(async (repository, signal) => await repository.list(listing, signal));

  async #call<Result>(
    use: (store: BackupRepository, signal: AbortSignal, onProgress: () => void) => Promise<Result>,
    timeoutMs = this.#deps.limits.timeoutMs,
  ): Promise<Result> {
    const { calls, openRepository, signal } = this.#deps;
    return await calls.run(this.#setting.target, { timeoutMs, signal }, async (own, onProgress) => {
      this.#repository ??= await openRepository();
      own.throwIfAborted();
      return await use(this.#repository, own, onProgress);
    });
  }

  async #pause(delayMs: number): Promise<void> {
    const { clock, signal } = this.#deps;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        timer.cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = clock.after(delayMs, end);
      signal.addEventListener('abort', end);
    });
  }
}
