/**
 * Continuous backup on one node: serves the operator's calls, runs a `Shipper` while the node leads, and tells
 * compaction which entries to keep. Every node keeps them, because any may have to ship them after a failover.
 */
import { BackupTargetError, InvalidRequestError } from '../../api/index.ts';
import type {
  BackupProbe,
  BackupStatus,
  ProbeResult,
  TargetReach,
  TargetReport,
} from '../../api/index.ts';
import type { BackupGroups, ContinuousBackupPort } from '../ports/admin.ts';
import type { Gateway } from '../ports/gateway.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import type { ClusterId, LogIndex, MonotonicMs, NodeId, Term } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import type { LogStore, RaftNode } from '../../raft/index.ts';
import type { BackupPoint, BackupSetting } from '../../api/model/index.ts';
import type { DiskStatus } from '../../base/node-state.ts';
import { within } from '../../base/waits.ts';
import { stampOfPoint, type BackupState, type KvStateMachine } from '../../storage/index.ts';
import { describeBackup, progressOf, restorableOf } from './progress.ts';
import type {
  BackupRepository,
  OpenBackupRepository,
  RepositoryPlace,
} from '../../storage/backup/continuous/index.ts';
import { Shipper } from './shipper.ts';
import type { ShipperDeps, ShipperLimits } from './shipper.ts';
import { SteadyClock } from './steady-clock.ts';
import { StoreCalls, TargetFullError, type CallLimits } from './store-calls.ts';
import { FullUploader } from './full-uploader.ts';
import { TargetReachCheck } from './target-reach.ts';
import { findLastChange } from './unshipped.ts';

export type BackupLimits = ShipperLimits & {
  /** A node keeps unshipped entries until its log has this size, or half that of its free disk space. */
  readonly keptBytesMax: number;
  /** Bounds the memory of the log's index, 8 bytes per entry, and the time to read the log at start-up. */
  readonly keptEntriesMax: number;
};

const defaultLimits: BackupLimits = {
  intervalMs: 1000,
  backoffMsMax: 15_000,
  segmentBytesMax: 8 * 1024 * 1024,
  segmentEntriesMax: 65_536,
  timeoutMs: 30_000,
  checkMs: 60_000,
  logCheckMs: 3_600_000,
  stallMsMin: 120_000,
  stallMsMax: 3_600_000,
  spaceWaitMsMin: 30_000,
  spaceWaitMsMax: 3_600_000,
  keptBytesMax: 2 * 1024 * 1024 * 1024,
  keptEntriesMax: 10_000_000,
};

/** A probe ends this long before its caller's deadline, so that the caller learns the cause. */
const responseMs = 250;
/** How long a stopping leader waits for the store. */
const flushMs = 2000;
const shippedPollMs = 100;
/** The share of its time for which a stop waits for the last commits. The rest is for its own commit. */
const stopWaitShare = 0.8;

export type ContinuousBackupDeps = Pick<
  ShipperDeps,
  'clock' | 'logger' | 'readPeerLog' | 'kept'
> & {
  readonly openRepository: OpenBackupRepository | undefined;
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  readonly limits: Partial<BackupLimits> | undefined;
  readonly log: ShipperDeps['log'] & Pick<LogStore, 'sizeBytes'>;
  readonly stateMachine: KvStateMachine;
  readonly node: () => Pick<RaftNode<unknown>, 'leaderTerm' | 'proposeInternal'>;
  readonly gateway: Pick<Gateway, 'write' | 'ageMs' | 'readBarrier'>;
  /** A damaged copy of a node must leave the backup of the original alone. */
  readonly isSalvaged?: boolean;
  readonly isReplica?: boolean | undefined;
  readonly disk: () => DiskStatus;
  readonly dataDirectory: string;
  readonly onFatal: (error: unknown) => void;
};

type Place = Pick<RepositoryPlace, 'target' | 'recipients' | 'history'>;

type Running = {
  readonly term: Term;
  readonly setAt: LogIndex;
  readonly history: number | undefined;
  readonly target: string;
  readonly shipper: Shipper;
  readonly abort: AbortController;
};

export class ContinuousBackup implements ContinuousBackupPort {
  readonly #deps: ContinuousBackupDeps;
  readonly #limits: BackupLimits;
  readonly #calls: StoreCalls;
  #running: Running | undefined;
  #uploader: FullUploader | undefined;
  readonly #closed = new AbortController();
  readonly #digests = new Map<string, string>();
  /** The setting whose libraries are loaded. */
  #loaded: LogIndex | undefined;
  #reach: TargetReachCheck | undefined;
  #leadership: { readonly term: Term; mayHaveStored: boolean } | undefined;
  #steadyClock: SteadyClock | undefined;
  #isClosed: boolean;
  /** Settles once the target knows of the last stop, or has failed to learn of it. */
  #notingStop = Promise.resolve();

  constructor(deps: ContinuousBackupDeps) {
    this.#deps = deps;
    this.#limits = { ...defaultLimits, ...deps.limits };
    this.#isClosed = deps.isSalvaged === true;
    this.#calls = new StoreCalls(deps.clock);
    // The state has no entry of this process yet, so its time owes nothing to the present clock.
    if (deps.stateMachine.now > 0)
      this.#steadyClock = new SteadyClock(deps.clock, deps.stateMachine.now);
    const { kept } = deps;
    // A follower that restarts in an idle cluster may apply nothing.
    kept?.loading
      .then(() => {
        if (!kept.isEmpty) this.#updateUploader();
      })
      .catch(deps.onFatal);
    this.prepareSetting();
  }

  /** Undefined while continuous backup is off. */
  get status(): BackupStatus | undefined {
    const { stateMachine, clusterId } = this.#deps;
    const status =
      stateMachine.backup && describeBackup(stateMachine.backup, clusterId, stateMachine.catalog);
    const running = this.#uploader?.status;
    return status && running ? { ...status, running } : status;
  }

  /** Undefined while continuous backup is off. */
  get targetReach(): TargetReach | undefined {
    return this.#deps.stateMachine.backup && this.#reach?.status;
  }

  get kept(): ContinuousBackupDeps['kept'] {
    return this.#deps.kept;
  }

  /** The time up to which the target has every write, as the leader last recorded there. Undefined on other nodes. */
  get watermarkMs(): number | undefined {
    return this.#running?.shipper.watermarkMs;
  }

  /** The index after which the log must be kept. Undefined if there is none, or if that would exceed a limit. */
  get keptIndex(): LogIndex | undefined {
    const { stateMachine, log, clusterId, disk } = this.#deps;
    const { backup, lastApplied } = stateMachine;
    if (backup === undefined) return undefined;
    const { shipped, running } = progressOf(backup, clusterId);
    const index = (shipped ?? running?.shipped)?.index ?? this.#running?.shipper.shippedIndex;
    const { keptBytesMax, keptEntriesMax } = this.#limits;
    if (index === undefined || lastApplied - index > keptEntriesMax) return undefined;
    const { freeBytes = Infinity, isLow } = disk();
    return isLow || log.sizeBytes >= Math.min(keptBytesMax, freeBytes / 2) ? undefined : index;
  }

  /** Starts or ends the shipper. Call when the node's role changes, and after it has applied entries. */
  update(): void {
    const { stateMachine, node, clusterId, logger, onFatal } = this.#deps;
    this.prepareSetting();
    this.#updateUploader();
    const term = this.#isClosed ? undefined : node().leaderTerm;
    // A new leader knows the latest setting and progress only once it has applied an entry of its term.
    const state = term === stateMachine.lastAppliedTerm ? stateMachine.backup : undefined;
    const history = state && progressOf(state, clusterId).history;
    const before = this.#running;
    if (before?.term === term && before?.setAt === state?.setAt) {
      if (before?.history === history) return;
      logger.warn({ history }, 'the backup target holds an abandoned history; writing to another');
    }
    before?.abort.abort();
    this.#running = undefined;
    if (before !== undefined && before.term === term && before.target !== state?.setting.target)
      this.#notingStop = this.#noteStop(before).catch(onFatal);
    if (term === undefined || state === undefined) return;
    const { setting, setAt } = state;
    if (this.#leadership?.term !== term) this.#leadership = { term, mayHaveStored: false };
    const abort = new AbortController();
    const progress = progressOf(state, clusterId);
    this.#steadyClock ??= new SteadyClock(this.#deps.clock, restorableOf(progress)?.timeMs ?? 0);
    const shipper = new Shipper(setting, progress, {
      ...this.#deps,
      steadyClock: this.#steadyClock,
      term,
      setAt,
      limits: this.#limits,
      calls: this.#calls,
      uploader: () => this.#uploader,
      leadership: this.#leadership,
      openRepository: async () => await this.#open({ ...setting, history }),
      signal: abort.signal,
    });
    this.#running = { term, setAt, history, target: setting.target, shipper, abort };
    shipper.run().catch(onFatal);
  }

  /**
   * Starts the check of a new target, and loads its libraries. Loading the S3 client blocks for long enough that a new leader
   * could lose its term, so followers do it too. Call after a snapshot, which no entry may follow.
   */
  prepareSetting(): void {
    const { stateMachine, openRepository, onFatal } = this.#deps;
    const { backup } = stateMachine;
    if (backup === undefined || backup.setAt === this.#loaded) return;
    this.#loaded = backup.setAt;
    const reach = this.#newReachCheck(backup);
    this.#reach = reach;
    this.#open(backup.setting)
      .then(
        (repository) => {
          repository.close();
          return repository.sharesDiskWith !== undefined;
        },
        // The shipper or the check reports the cause.
        () => openRepository !== undefined,
      )
      .then(async (isReal) => (isReal && !this.#isClosed ? await reach.run() : undefined))
      .catch(onFatal);
  }

  /** Ships the last commits of a leader that is about to stop. Waits at most `flushMs`. */
  async flush(): Promise<void> {
    const { clock, onFatal } = this.#deps;
    const shipper = this.#running?.shipper;
    await within(clock, flushMs, shipper?.flush().catch(onFatal) ?? this.#notingStop);
  }

  /** Does not wait for the store. The next leader ships what is left. */
  close(): void {
    this.#isClosed = true;
    this.#closed.abort();
    this.update();
  }

  async probe({ target, id, removes }: BackupProbe, deadline: MonotonicMs): Promise<ProbeResult> {
    const name = `${id}-${this.#deps.nodeId}`;
    const { names, report } = await this.#probe(
      { target, recipients: [] },
      { name, removes, inspects: !removes },
      deadline,
    );
    const nodeIds = names.flatMap((each) =>
      each.startsWith(`${id}-`) ? each.slice(id.length + 1) : [],
    );
    const { stoppedBackup: stopped, restoredBackup: restored } = this.#deps.stateMachine;
    return { nodeIds, report, stopped, restored };
  }

  async start(
    setting: BackupSetting,
    deadline: MonotonicMs,
    groups?: BackupGroups,
    { noEncrypt = false } = {},
  ): Promise<void> {
    const { nodeId, stateMachine, gateway } = this.#deps;
    const needsConsent = setting.recipients.length === 0 && !noEncrypt;
    // A node that lags may not know of the keys yet.
    if (needsConsent) await gateway.readBarrier({ deadline });
    const current = stateMachine.backup?.setting;
    const isCurrent = setting.target === current?.target;
    const probe = { name: nodeId, removes: true, inspects: needsConsent && !isCurrent };
    const found = await this.#probe(setting, probe, deadline).catch((error: unknown) => {
      // A shorter retention is the way to free a full target.
      if (error instanceof TargetFullError && isCurrent) return undefined;
      throw error;
    });
    const before = current ?? stateMachine.stoppedBackup ?? stateMachine.restoredBackup;
    const hadKeys = (before?.recipients.length ?? 0) > 0;
    if (needsConsent && (hadKeys || found?.report?.isEncrypted === true)) {
      throw new InvalidRequestError(
        'Earlier backups are encrypted, and these would not be. Give recipients, or set no_encrypt.',
      );
    }
    await this.#set(setting, deadline, groups);
  }

  async findUnshipped(deadline: MonotonicMs): Promise<BackupPoint | undefined> {
    const { gateway, stateMachine } = this.#deps;
    await gateway.readBarrier({ deadline });
    const { status } = this;
    if (status === undefined) return undefined;
    const deps = { ...this.#deps, signal: this.#closed.signal };
    const last = await findLastChange(status.restorable?.index ?? 0, deadline, deps);
    return last && { ...last, ...stampOfPoint(stateMachine.catalog, last.index) };
  }

  /** Waits for the commits that this group has acknowledged so far. Returns the reason if the target still lacks some. */
  async awaitShipped(deadline: MonotonicMs): Promise<string | undefined> {
    const { clock } = this.#deps;
    const last = await this.findUnshipped(deadline);
    for (let { status } = this; status !== undefined; { status } = this) {
      if ((status.restorable?.index ?? 0) >= (last?.index ?? 0)) break;
      if (clock.monotonic() + shippedPollMs >= deadline || this.#isClosed)
        return status.problem?.message ?? 'the store did not take them in time';
      await pause(clock, shippedPollMs);
    }
    return undefined;
  }

  async stop(deadline: MonotonicMs, groups?: BackupGroups, { atOnce = false } = {}): Promise<void> {
    if (!atOnce) await this.#requireShipped(deadline, groups);
    await this.#set(undefined, deadline, groups);
  }

  async #requireShipped(deadline: MonotonicMs, groups: BackupGroups | undefined): Promise<void> {
    const { clock, gateway, stateMachine } = this.#deps;
    await gateway.readBarrier({ deadline });
    if (stateMachine.backup === undefined) return;
    const now = clock.monotonic();
    const until = asMonotonicMs(now + stopWaitShare * (deadline - now));
    const [own, others = []] = await Promise.all([
      this.awaitShipped(until),
      groups?.awaitShipped(until),
    ]);
    const reason = own ?? others[0];
    if (reason === undefined) return;
    throw new BackupTargetError(
      `the backup stays on, because the target may lack the last commits: ${reason}. Try again, or set at_once to give them up`,
    );
  }

  /** Without this note, `backup verify` takes the old watermark for a backup that has stalled. */
  async #noteStop({ target, history }: Running): Promise<void> {
    const { timeoutMs } = this.#limits;
    await this.#call(
      { target, recipients: [], history },
      { timeoutMs, signal: this.#closed.signal },
      async (repository, signal) => await repository.noteStop?.(signal),
    ).catch(ignoreFailure);
  }

  async #set(
    setting: BackupSetting | undefined,
    deadline: MonotonicMs,
    groups?: BackupGroups,
  ): Promise<void> {
    const command = { kind: 'setBackup', setting } as const;
    await (groups?.write(command, deadline) ??
      this.#deps.gateway.write(command, { deadline, user: undefined }));
  }

  async #probe(
    place: Place,
    probe: { readonly name: string; readonly removes: boolean; readonly inspects: boolean },
    deadline: MonotonicMs,
  ): Promise<{ readonly names: readonly string[]; readonly report: TargetReport | undefined }> {
    const timeoutMs = Math.max(0, deadline - this.#deps.clock.monotonic() - responseMs);
    return await this.#call(place, { timeoutMs }, async (repository, signal) => {
      const report = probe.inspects ? await repository.inspect?.(signal) : undefined;
      return { names: await repository.probe(probe, signal), report };
    });
  }

  #updateUploader(): void {
    const { stateMachine, kept, clock, onFatal } = this.#deps;
    if (this.#isClosed || kept === undefined) return;
    const { backup } = stateMachine;
    const running = backup?.progress?.running;
    const id = running !== undefined && kept.isOwn(running.id) ? running.id : undefined;
    if (id === this.#uploader?.id) return;
    this.#uploader?.cancel();
    this.#uploader = undefined;
    if (backup === undefined || id === undefined) return;
    const place = { ...backup.setting, history: backup.progress?.history };
    this.#uploader = new FullUploader(id, {
      target: place.target,
      kept,
      clock,
      calls: this.#calls,
      limits: this.#limits,
      closed: this.#closed.signal,
      openRepository: async () => await this.#open(place),
    });
    this.#uploader.run().catch(onFatal);
  }

  #newReachCheck({ setting: { target }, setAt }: BackupState): TargetReachCheck {
    const { stateMachine, node, isReplica } = this.#deps;
    const limits = { timeoutMs: this.#limits.timeoutMs, signal: this.#closed.signal };
    return new TargetReachCheck({
      ...this.#deps,
      signal: limits.signal,
      state: () => (stateMachine.backup?.setAt === setAt ? stateMachine.backup : undefined),
      isSuccessor: () => isReplica !== true && node().leaderTerm === undefined,
      call: async (history, use) =>
        await this.#call({ target, recipients: [], history }, limits, use),
    });
  }

  async #call<Result>(
    place: Place,
    limits: CallLimits,
    use: (repository: BackupRepository, signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    return await this.#calls.run(place.target, limits, async (signal) => {
      const repository = await this.#open(place);
      try {
        return await use(repository, signal);
      } finally {
        repository.close();
      }
    });
  }

  async #open({ target, recipients, history }: Place): Promise<BackupRepository> {
    const { openRepository, clusterId, stateMachine, clock } = this.#deps;
    if (openRepository === undefined) {
      throw new BackupTargetError('an embedded node takes no backups; start it with kvorum');
    }
    return await openRepository({
      target,
      recipients,
      history,
      clusterId,
      stateMachine,
      clock,
      digests: this.#digests,
    });
  }
}
