/**
 * A leader's work on continuous backup, for one term, setting and history. Its tasks run side by side, so that one which is
 * slow or fails holds up no other: they ship the log, take full backups, remove expired objects, and look for lost ones.
 *
 * Only committed entries are shipped, and progress is recorded only after the store has them. So the segments of a
 * deposed leader may overlap its successor's, but never contradict them.
 */
import { Backoff } from '../../base/backoff.ts';
import { BackupTargetError } from '../../api/index.ts';
import type { LogIndex } from '../../base/brand.ts';
import { pauseUntilAborted } from '../../base/waits.ts';
import type { BackupProgress, KvStateMachine } from '../../storage/index.ts';
import type { BackupPoint, BackupSetting } from '../../api/model/index.ts';
import type { Gateway } from '../ports/gateway.ts';
import { hasDiverged, readTargetEnd } from './history.ts';
import type { OwnLog, TargetEnd } from './history.ts';
import { LogShipper, type ReadPeerLog } from './log-shipper.ts';
import { ProgressRecorder } from './progress-recorder.ts';
import type { RecorderDeps } from './progress-recorder.ts';
import { holdsFull, noProgress, reconcile, withClosedGap } from './progress.ts';
import type {
  BackupRepository,
  KeptBackups,
  ListObjects,
  LogSegment,
} from '../../storage/backup/continuous/index.ts';
import { Retention } from './retention.ts';
import { SpaceWait, type SpaceLimits } from './space-wait.ts';
import type { SteadyClock } from './steady-clock.ts';
import { StoredFulls } from './stored-fulls.ts';
import { asTargetError, fullTimeoutMsOf, TargetFullError, type StoreCalls } from './store-calls.ts';
import { findLoss, withLoss } from './target-check.ts';
import type { FullUploader } from './full-uploader.ts';
import { FullWatch, type RunningFull, type WatchLimits } from './full-watch.ts';

export type ShipperLimits = WatchLimits &
  SpaceLimits & {
    /** The pause of a task that has caught up, and its first pause after a failure. */
    readonly intervalMs: number;
    readonly backoffMsMax: number;
    readonly segmentBytesMax: number;
    readonly segmentEntriesMax: number;
    /** A call to the store fails after this long without progress, and a full backup after a multiple of it. */
    readonly timeoutMs: number;
    /** The time between two checks that the target still has the newest full backup. Each renews the watermark. */
    readonly checkMs: number;
    /** The time between two of those checks that also follow the log. */
    readonly logCheckMs: number;
  };

export type ShipperDeps = RecorderDeps & {
  readonly limits: ShipperLimits;
  readonly log: OwnLog['log'];
  readonly stateMachine: Pick<
    KvStateMachine,
    'lastApplied' | 'lastAppliedTerm' | 'now' | 'hashAt' | 'backup'
  >;
  readonly steadyClock: SteadyClock;
  readonly gateway: Pick<Gateway, 'ageMs'>;
  readonly readPeerLog: ReadPeerLog;
  /** Shared by the shippers of one term. */
  readonly leadership: { mayHaveStored: boolean };
  readonly openRepository: () => Promise<BackupRepository>;
  readonly calls: StoreCalls;
  /** If absent, every full backup is one attempt of this leader. */
  readonly kept?: KeptBackups | undefined;
  readonly uploader: () => FullUploader | undefined;
};

/** Between two counts of a backup's pieces, this many times their duration passes. A terabyte has 131 pages of them. */
const countRestFactor = 20;
/** How often a new leader looks whether its first entry is on disk. */
const logPollMs = 10;

export class Shipper {
  /** The time of the last watermark that this shipper stored. */
  watermarkMs: number | undefined;
  readonly #setting: BackupSetting;
  readonly #deps: ShipperDeps;
  readonly #recorder: ProgressRecorder;
  #repository: BackupRepository | undefined;
  readonly #log: LogShipper;
  readonly #watch: FullWatch;
  readonly #fulls: StoredFulls;
  readonly #retention: Retention;
  readonly #space: SpaceWait;
  /** The running backup in the applied progress, at retention's last step. */
  #runningId: string | undefined;
  /** The monotonic times of the next check of the target, and of the next that counts pieces or follows the log. */
  #checkAt: number;
  #countAt = 0;
  #logCheckAt = 0;
  #isAnnounced = false;

  constructor(setting: BackupSetting, progress: BackupProgress, deps: ShipperDeps) {
    this.#setting = setting;
    this.#deps = deps;
    this.#recorder = new ProgressRecorder(progress, deps);
    this.#log = new LogShipper({
      ...deps,
      recorder: this.#recorder,
      put: async (segment) => await this.#putSegment(segment),
    });
    const shared = { ...deps, list: this.#list, call: this.#call.bind(this) };
    this.#fulls = new StoredFulls({
      ...shared,
      onDamage: ({ last }) => {
        if (last.index === this.#recorder.progress.full?.index)
          this.#recorder.update({ fullTakenAtMs: 0 });
      },
    });
    this.#space = new SpaceWait(deps.clock, deps.limits);
    this.#retention = new Retention({
      ...shared,
      everyMs: setting.everyMs,
      keepMs: setting.keepMs,
      recorder: this.#recorder,
      fulls: this.#fulls,
      isAbandoned: (id, index) => this.#isAbandoned(id, index),
      lacksSpace: () => this.#space.isShort,
      onFreed: () => this.#space.onFreed(),
    });
    this.#watch = new FullWatch({
      ...deps,
      isOwn: (id) => deps.kept?.isOwn(id) === true,
      list: this.#fulls.listComplete,
      measure: async (id, knownBytes) =>
        await this.#call(
          async ({ uploads }, signal, onProgress) =>
            await uploads?.measure(id, knownBytes, { signal, onProgress }),
        ),
    });
    this.#checkAt = deps.clock.monotonic() + deps.limits.checkMs;
  }

  /** The entries after this index are still to be shipped. */
  get shippedIndex(): LogIndex | undefined {
    return (this.#log.cursor ?? this.#recorder.progress).shipped?.index;
  }

  /** Resolves after the signal aborts, or the history ends. Rejects only for a bug, or for damage on this node. */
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

  /** Ships what is applied by now, unless the store fails. */
  async flush(): Promise<void> {
    try {
      await this.#log.shipUpTo(this.#deps.stateMachine.lastApplied);
      await this.#requireMounted();
      await this.#putWatermark();
    } catch (error) {
      if (!(error instanceof BackupTargetError)) throw error;
    }
  }

  async #repeat(task: string, step: () => Promise<'again' | 'rest' | 'done'>): Promise<void> {
    const { limits, signal } = this.#deps;
    const isOver = (): boolean => signal.aborted || this.#recorder.isFinal;
    const backoff = new Backoff({ first: limits.intervalMs, max: limits.backoffMsMax });
    while (!isOver()) {
      const next = await step().catch((error: unknown) => {
        if (error instanceof BackupTargetError) return error;
        throw error;
      });
      if (isOver()) return;
      const hasFailed = next instanceof BackupTargetError;
      if (next instanceof TargetFullError) this.#retention.wake();
      this.#recorder.report(task, hasFailed ? next.message : undefined);
      if (next === 'done') return;
      if (next !== 'again') await this.#pause(hasFailed ? backoff.ms : limits.intervalMs);
      if (hasFailed) backoff.next();
      else backoff.reset();
    }
  }

  async #resume(): Promise<'done'> {
    const { log, logger, leadership, signal } = this.#deps;
    while (!signal.aborted && !this.#log.canReadLog) await this.#pause(logPollMs);
    const end = await this.#checkHistory();
    if (end === undefined) return 'done';
    leadership.mayHaveStored = true;
    const before = this.#recorder.progress;
    const recorded = before.shipped?.index;
    if (recorded === undefined) {
      if (before.running !== undefined) this.#resumeNewLog(before.running, end);
      return 'done';
    }
    const progress = reconcile(before, end);
    // Segments that the log no longer confirms may be of another history.
    const isConfirmed = (progress.shipped?.index ?? Infinity) >= log.firstIndex;
    const { shipped, segmentStart } = isConfirmed ? progress : before;
    if (!isConfirmed && (end.logEnd?.index ?? 0) > recorded) this.#log.unconfirmed = end.logEnd;
    if (shipped === undefined) {
      logger.error({}, 'the backup target lacks what was shipped to it; starting over');
    } else this.#log.cursor = { shipped, segmentStart };
    this.#log.changedIndex = shipped?.index ?? 0;
    if (shipped?.index !== recorded || progress.full !== before.full)
      this.#recorder.update({ ...progress, shipped, segmentStart });
    return 'done';
  }

  /** The log that a running full backup starts is shipped meanwhile, or it would not last for hours. */
  #resumeNewLog({ shipped, segmentStart }: RunningFull, { logEnd }: TargetEnd): void {
    if (shipped === undefined) return;
    this.#log.cursor = { shipped, segmentStart };
    this.#log.changedIndex = shipped.index;
    const stored = logEnd?.index ?? 0;
    if (stored > shipped.index && stored < this.#deps.log.firstIndex)
      this.#log.unconfirmed = logEnd;
  }

  /**
   * Returns undefined if the cluster must write to another history. A new shipper takes over once that is committed,
   * so a deposed leader, to which its successor's objects look foreign, begins none.
   */
  async #checkHistory(): Promise<TargetEnd | undefined> {
    const { limits, leadership, term } = this.#deps;
    const { progress } = this.#recorder;
    const own = progress.history ?? 1;
    const newest = await this.#call(
      async (repository, signal) => await repository.newestHistory(signal),
    );
    if (newest <= own) {
      const end = await readTargetEnd(progress, this.#list, limits.segmentEntriesMax);
      if (!hasDiverged(end, this.#deps, leadership.mayHaveStored ? undefined : term)) {
        if (newest < own)
          await this.#call(async (repository, signal) => await repository.putHistory(signal));
        return end;
      }
    }
    // After `backup start`, the newest history may still be this cluster's. The next shipper checks that.
    const history =
      newest > own && progress.full === undefined ? newest : Math.max(newest, own) + 1;
    this.#log.cursor = undefined;
    this.#recorder.finish({ ...noProgress(progress.clusterId), history });
    return undefined;
  }

  async #shipLog(): Promise<'again' | 'rest'> {
    try {
      const next = await this.#log.step();
      this.#space.ofLog = undefined;
      return next;
    } catch (error) {
      this.#space.ofLog = error instanceof TargetFullError ? error : undefined;
      throw error;
    }
  }

  async #putSegment(segment: LogSegment): Promise<void> {
    await this.#requireMounted();
    await this.#call(async (repository, signal, onProgress) => {
      await repository.putSegment(segment, signal, onProgress);
    });
    await this.#requireMounted();
  }

  /** Without it, a restore could not tell an idle cluster from a backup that lagged. */
  async #putWatermark(): Promise<void> {
    const { complete } = this.#log;
    if (complete === undefined || this.#repository?.putWatermark === undefined) return;
    if (this.#recorder.progress.shipped === undefined) return;
    await this.#call(
      async (repository, signal) => await repository.putWatermark?.(complete, signal),
    );
    this.watermarkMs = complete.timeMs;
  }

  /** A write below an empty mount point succeeds, and is hidden once the share is back. */
  async #requireMounted(): Promise<void> {
    if (this.#repository?.medium !== 'directory' || !(await this.#lacksFull())) return;
    throw new BackupTargetError(
      `${this.#setting.target} no longer holds the last full backup; check that it is mounted`,
    );
  }

  async #lacksFull(): Promise<boolean> {
    const { full, shipped } = this.#recorder.progress;
    if (full === undefined || shipped === undefined) return false;
    const fulls = await this.#list({ kind: 'full', from: full.index, countMax: Infinity });
    return !holdsFull(fulls, full) && this.#recorder.progress.full === full;
  }

  async #keepUp(): Promise<'again' | 'rest'> {
    const { clock } = this.#deps;
    const { shipped, full, fullTakenAtMs, hasUnstoredGap, running } = this.#recorder.progress;
    const hasChanged = this.#log.changedIndex > (full?.index ?? 0);
    // A clock that was ahead must not put off the next one.
    const isDue = hasChanged && Math.abs(clock.wall() - fullTakenAtMs) >= this.#setting.everyMs;
    if (running !== undefined) return await this.#awaitFull(running);
    if (hasUnstoredGap) await this.#storeGap();
    else if (shipped !== undefined && fullTakenAtMs !== 0 && !isDue) return this.#onFit();
    else if (!this.#space.tryBegin()) return 'rest';
    else await this.#takeFull();
    return 'again';
  }

  /** The problem stays through later attempts, so that the status shows since when no full backup has fit. */
  #onNoSpace(refusal: TargetFullError): void {
    this.#space.onRefused();
    this.#retention.wake();
    this.#recorder.report('space', `a full backup does not fit in the target: ${refusal.message}`);
  }

  #onFit(): 'rest' {
    if (this.#space.onFit()) this.#recorder.report('space', undefined);
    return 'rest';
  }

  async #takeFull(): Promise<void> {
    const { stateMachine, clock, limits, kept } = this.#deps;
    const takenAtMs = Math.floor(clock.wall());
    const startsLog = this.#recorder.progress.shipped === undefined;
    const begun = await this.#call(
      async (repository, signal, onProgress) => {
        const applied = { index: stateMachine.lastApplied, timeMs: stateMachine.now };
        const hash = stateMachine.hashAt(applied.index);
        if (startsLog)
          this.#log.cursor = { shipped: applied, segmentStart: applied.index + 1, hash };
        if (repository.uploads !== undefined && kept?.isWorthwhile === true)
          return { point: applied, keeper: kept };
        await repository.putFull(signal, onProgress);
        return { point: applied };
      },
      fullTimeoutMsOf(this.#repository, limits),
    )
      .then(async (taken) =>
        taken.keeper === undefined ? { ...taken, id: undefined } : await this.#keep(taken.keeper),
      )
      .catch((error: unknown) => {
        if (startsLog) this.#log.cursor = undefined;
        if (error instanceof TargetFullError) return error;
        throw error;
      });
    if (begun instanceof TargetFullError) return this.#onNoSpace(begun);
    const { point, id } = begun;
    if (id === undefined) return this.#onFull(point, takenAtMs, startsLog);
    const { shipped, segmentStart = 0 } = (startsLog ? this.#log.cursor : undefined) ?? {};
    this.#recorder.update({ running: { id, point, takenAtMs, shipped, segmentStart } });
  }

  /** This waits for the node's own disk, so the store's time limit does not apply. */
  async #keep(kept: KeptBackups): Promise<{ readonly id: string; readonly point: BackupPoint }> {
    const { history } = this.#recorder.progress;
    const { id, plan } = await kept
      .begin({ ...this.#setting, history, isContinuous: true })
      .catch((error: unknown) => {
        throw asTargetError(error);
      });
    if (this.#deps.signal.aborted) await kept.discard(id);
    return { id, point: { index: plan.header.mark.index, timeMs: plan.header.mark.now } };
  }

  async #awaitFull(running: RunningFull): Promise<'again' | 'rest'> {
    const state = await this.#watch.check(running);
    const uploader = this.#deps.uploader();
    // The log comes first, whichever node uploads.
    const refusal = [this.#space.ofLog, uploader?.id === running.id && uploader.failure].find(
      (failure) => failure instanceof TargetFullError,
    );
    if (state === 'running' && refusal === undefined) return 'rest';
    const startsLog = this.#recorder.progress.running?.shipped !== undefined;
    if (state === 'complete') {
      this.#onFull(running.point, running.takenAtMs, startsLog);
      return 'again';
    }
    if (startsLog) this.#log.cursor = undefined;
    this.#recorder.update({ running: undefined });
    if (refusal !== undefined) {
      this.#onNoSpace(refusal);
      return 'rest';
    }
    throw new BackupTargetError(
      'the node that began the full backup cannot finish it; another begins',
    );
  }

  #onFull(full: BackupPoint, fullTakenAtMs: number, startsLog: boolean): void {
    this.#deps.logger.info({ index: full.index }, 'took a full backup');
    this.#retention.wake();
    this.#onFit();
    const { progress } = this.#recorder;
    const cursor = startsLog ? this.#log.cursor : undefined;
    const started = cursor && {
      ...withClosedGap(progress, full),
      shipped: cursor.shipped,
      segmentStart: cursor.segmentStart,
    };
    this.#recorder.update({ ...started, full, fullTakenAtMs, running: undefined });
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
    if (now < this.#checkAt) return await this.#announce();
    const claimed = this.#recorder.progress;
    const lacksFull = await this.#lacksFull();
    // Another file system may have appeared at the same path.
    if (lacksFull && (await this.#checkHistory()) === undefined) return 'rest';
    const checksLog = now >= this.#logCheckAt;
    const counts = checksLog || now >= this.#countAt;
    const list = counts ? this.#fulls.listComplete : this.#list;
    const remains = await findLoss(claimed, { ...limits, list, checksLog });
    if (counts && !checksLog) this.#countAt = now + countRestFactor * (clock.monotonic() - now);
    if (!lacksFull && remains === undefined) await this.#putWatermark();
    const { progress } = this.#recorder;
    // A full backup or a gap has outdated the listings.
    if (progress.full !== claimed.full || progress.gaps !== claimed.gaps) return 'rest';
    this.#checkAt = now + limits.checkMs;
    if (checksLog) this.#logCheckAt = now + limits.logCheckMs;
    if (lacksFull && remains === undefined) this.#recorder.update({ fullTakenAtMs: 0 });
    if (remains === undefined) return 'rest';
    logger.error(
      { after: remains.end.index },
      'the backup target has lost objects; a new full backup follows',
    );
    this.watermarkMs = undefined;
    // During a gap, the cursor belongs to the full backup that will close the gap.
    if (remains.hasGap && progress.shipped !== undefined) this.#log.cursor = undefined;
    this.#recorder.update(withLoss(progress, remains));
    return 'rest';
  }

  /** The first watermark does not wait for a check: a backup that fails within its first minute must look stalled too. */
  async #announce(): Promise<'rest'> {
    const hasLog =
      this.#log.complete !== undefined && this.#recorder.progress.shipped !== undefined;
    if (this.#isAnnounced || !hasLog || this.#repository?.putWatermark === undefined) return 'rest';
    if (!(await this.#lacksFull())) await this.#putWatermark();
    this.#isAnnounced = true;
    return 'rest';
  }

  async #retain(): Promise<'again' | 'rest'> {
    const id = this.#deps.stateMachine.backup?.progress?.running?.id;
    // An upload that has ended may have left pieces.
    if (this.#runningId !== undefined && this.#runningId !== id) this.#retention.wake();
    this.#runningId = id;
    return await this.#retention.step();
  }

  /**
   * A later leader's upload begins after every entry of this term. That leader may also wait for the upload that the
   * applied progress names, although this leader has given the upload up.
   */
  #isAbandoned(id: string, index: number): boolean {
    const { stateMachine, term } = this.#deps;
    const awaited = [this.#recorder.progress, stateMachine.backup?.progress];
    return (
      stateMachine.lastAppliedTerm === term &&
      index <= stateMachine.lastApplied &&
      awaited.every((progress) => progress?.running?.id !== id)
    );
  }

  readonly #list: ListObjects = async (listing) =>
    await this.#call(async (repository, ...how) => await repository.list(listing, ...how));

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
    await pauseUntilAborted(this.#deps.clock, delayMs, this.#deps.signal);
  }
}
