/** The full backups that this node keeps ready, each in a folder with a frozen engine. Bounds what they hold on disk. */
import type { ClusterId, NodeId } from '../../../base/brand.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import { ignoreFailure, type KvorumError } from '../../../base/errors.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Random } from '../../../base/random.ts';
import {
  CorruptionError,
  IoError,
  measureDatabase,
  oldVersions,
  openFrozenRecords,
  ViewEndedError,
} from '../../index.ts';
import type { DiskRoom, EngineFreezer, FrozenRecords, KvStateMachine } from '../../index.ts';
import { beginAgeFile } from '../format/age-payload.ts';
import type { FullHeader } from '../format/header.ts';
import { firstStart } from '../format/sections.ts';
import { fullHeaderOf } from '../full-backup.ts';
import { KeptBackup, type KeptState } from './kept-backup.ts';
import { planName, readKeptFiles, storePlan, storeProgress } from './kept-files.ts';
import type { KeptFolder, KeptPlan, KeptProgress } from './kept-files.ts';

const hourMs = 3_600_000;

const defaultLimits = {
  /** The backup of a smaller state is cheap to repeat, and is not kept. */
  stateBytesMin: 48 * 1024 * 1024,
  sectionBytes: 4 * 1024 * 1024,
  /** Without progress, a backup is kept for as long as it has run, within these limits. */
  idleMsMin: hourMs,
  idleMsMax: 24 * hourMs,
};

/** Besides the one of continuous backup. The save that has waited longest makes way. */
const savesMax = 3;
const checkMs = 1000;
/** After this long without a reader, a backup frees its memory, and makes way if disk space is short. */
const unreadMs = 30_000;

export type KeptBackupsDeps = KeptFolder & {
  readonly freezer: EngineFreezer;
  readonly machine: KvStateMachine;
  readonly room?: Pick<DiskRoom, 'onShortage'>;
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly limits?: Partial<typeof defaultLimits>;
};

type KeepRequest = {
  /** Valid public age keys. */
  readonly recipients: readonly string[];
  readonly isContinuous: boolean;
  readonly history?: number | undefined;
  readonly database?: string | undefined;
};

type Fixed = { readonly header: FullHeader; readonly share: number; readonly state: KeptState };

export class KeptBackups {
  readonly #deps: KeptBackupsDeps;
  readonly #limits: typeof defaultLimits;
  readonly #backups = new Map<string, KeptBackup>();
  /** Resolves once the backups of the last process are known. */
  readonly loading: Promise<void>;
  /** Work in the directory, for which `close` waits. */
  readonly #working = new Set<Promise<unknown>>();
  #timer: Timer | undefined;
  /** Only a view of the running engine repairs the damage that it meets. */
  #hasMetDamage = false;
  #isClosed = false;

  constructor(deps: KeptBackupsDeps) {
    this.#deps = deps;
    this.#limits = { ...defaultLimits, ...deps.limits };
    this.loading = this.#track(this.#load().catch(ignoreFailure));
    deps.room?.onShortage(() => {
      for (const id of this.#backups.keys()) this.#abandon(id, 'the disk is full');
    });
  }

  get isEmpty(): boolean {
    return this.#backups.size === 0;
  }

  /** False if a backup should be one stream of format 1. */
  get isWorthwhile(): boolean {
    const { machine, freezer } = this.#deps;
    if (machine.clusterVersion < oldVersions.resumableBackups) return false;
    return freezer.measure() >= this.#limits.stateBytesMin;
  }

  /** Like `isWorthwhile`, for a backup that may be of one database. Reads about `stateBytesMin` at most. */
  async isWorthwhileFor(database: number | undefined): Promise<boolean> {
    if (!this.isWorthwhile) return false;
    if (database === undefined) return true;
    const { stateBytesMin } = this.#limits;
    return (await measureDatabase(this.#deps.machine, database, stateBytesMin)) >= stateBytesMin;
  }

  /** Returns true if this node began the backup, even if the backup is gone. */
  isOwn(id: string): boolean {
    return id.startsWith(this.#deps.nodeId);
  }

  async find(id: string): Promise<KeptBackup | undefined> {
    await this.loading;
    return this.#backups.get(id);
  }

  /** Like `find`, but misses a backup in the first moments after the start. */
  peek(id: string): KeptBackup | undefined {
    return this.#backups.get(id);
  }

  /** Fixes a state with everything that is applied by now. Throws `NOT_FOUND` if that state lacks the database. */
  async begin(request: KeepRequest): Promise<KeptBackup> {
    await this.loading;
    this.#requireOpen();
    const others = [...this.#backups.values()]
      .filter(({ plan }) => plan.isContinuous === request.isContinuous)
      .toSorted((a, b) => b.readAt - a.readAt);
    for (const { id } of others.slice(request.isContinuous ? 0 : savesMax - 1))
      this.#abandon(id, 'a newer backup takes its place');
    return await this.#track(this.#begin(request));
  }

  /** Never rejects. The next start removes what a failure leaves. */
  async discard(id: string, reason = 'the backup was discarded'): Promise<void> {
    const backup = this.#backups.get(id);
    if (backup === undefined || this.#isClosed) return;
    this.#backups.delete(id);
    // A write to the folder may be waiting for the space that the first removal frees.
    const ending = Promise.all([backup.end(reason), this.#remove(id)]);
    await this.#track(ending.then(async () => await this.#remove(id)));
  }

  /** Leaves the frozen backups for the next start. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await Promise.allSettled(this.#working);
    for (const backup of this.#backups.values()) await backup.end('the node is stopping');
  }

  async #begin(request: KeepRequest): Promise<KeptBackup> {
    const { nodeId, random, freezer, clock } = this.#deps;
    const { recipients, isContinuous } = request;
    const id =
      nodeId +
      Math.floor(random.next() * 2 ** 48)
        .toString(16)
        .padStart(12, '0');
    const age = recipients.length > 0 ? await beginAgeFile(recipients) : undefined;
    const { header, share, state } =
      (await this.#tryFreeze(id, request)) ?? this.#openView(request);
    const plan = { header, isContinuous, totalBytes: Math.ceil(share * freezer.measure()), age };
    const progress = { starts: [firstStart], advancedAt: Math.floor(clock.wall()) };
    const backup = this.#add(id, { plan, progress }, state);
    if (!state.isFrozen) return backup;
    try {
      await storeProgress(this.#folderOf(id), progress);
      await storePlan(this.#folderOf(id), plan);
      return backup;
    } catch (error) {
      await this.discard(id);
      throw error instanceof IoError ? new ViewEndedError(error.message) : error;
    }
  }

  async #tryFreeze(id: string, request: KeepRequest): Promise<Fixed | undefined> {
    const { machine, freezer, logger } = this.#deps;
    // On a full disk the checkpoint would wait.
    if (this.#hasMetDamage || machine.isShortOfSpace || machine.format !== 'checked')
      return undefined;
    let release: KeptState['release'];
    try {
      await machine.checkpoint();
      release = await freezer.freeze(this.#folderOf(id).directory);
      const records = await this.#openFrozen(id);
      const header = fullHeaderOf(records, { ...this.#deps, ...request });
      const share = header.database === undefined ? 1 : records.shareOf(header.database.number);
      return { header, share, state: this.#frozenState(id, release) };
    } catch (error) {
      release?.();
      await this.#remove(id);
      if (!(error instanceof IoError || error instanceof CorruptionError)) throw error;
      logger.warn({ reason: error.message }, 'this full backup cannot outlive a restart');
      return undefined;
    }
  }

  #openView(request: KeepRequest): Fixed {
    const { machine } = this.#deps;
    const { catalog, clusterVersion } = machine;
    const records = machine.openRecords();
    try {
      const header = fullHeaderOf(
        { catalog, clusterVersion, mark: records.mark },
        { ...this.#deps, ...request },
      );
      this.#hasMetDamage = false;
      const open = async (): ReturnType<KeptState['open']> => await Promise.resolve(records);
      return { header, share: 1, state: { isFrozen: false, open, release: () => records.close() } };
    } catch (error) {
      records.close();
      throw error;
    }
  }

  #frozenState(id: string, release: KeptState['release']): KeptState {
    return { isFrozen: true, open: async () => await this.#openFrozen(id), release };
  }

  async #openFrozen(id: string): Promise<FrozenRecords> {
    return await openFrozenRecords(await this.#deps.freezer.open(this.#folderOf(id).directory));
  }

  async #load(): Promise<void> {
    const { disk, directory, clusterId, freezer } = this.#deps;
    for (const id of await disk.list(directory)) {
      const folder = this.#folderOf(id);
      const kept = await readKeptFiles(folder).catch(ignoreFailure);
      if (kept?.plan.header.clusterId === clusterId && this.isOwn(id))
        this.#add(id, kept, this.#frozenState(id, await freezer.adopt?.(folder.directory)));
      else await this.#remove(id);
    }
    for (const backup of this.#backups.values()) this.#expire(backup);
  }

  #add(id: string, kept: { plan: KeptPlan; progress: KeptProgress }, state: KeptState): KeptBackup {
    const onLost = (error: KvorumError): void => {
      this.#hasMetDamage ||= error instanceof CorruptionError;
      this.#abandon(id, error.message);
    };
    const deps = { ...this.#deps, ...this.#limits, ...this.#folderOf(id), state, onLost };
    const backup = new KeptBackup(id, kept, deps);
    this.#backups.set(id, backup);
    this.#checkLater();
    return backup;
  }

  #checkLater(): void {
    if (this.#isClosed || this.isEmpty) return;
    this.#timer ??= this.#deps.clock.after(checkMs, () => {
      this.#timer = undefined;
      this.#check();
      this.#checkLater();
    });
  }

  #check(): void {
    const { clock, machine } = this.#deps;
    for (const backup of this.#backups.values()) {
      const { id, readAt } = backup;
      if (isDiverged(machine)) this.#abandon(id, 'the state of this node has diverged');
      else if (clock.monotonic() - readAt < unreadMs) continue;
      else if (machine.isShortOfSpace) this.#abandon(id, 'disk space is short');
      else {
        backup.rest();
        this.#expire(backup);
      }
    }
  }

  #expire({ id, advancedAt, plan }: KeptBackup): void {
    const { idleMsMin, idleMsMax } = this.#limits;
    const keptMs = Math.min(idleMsMax, Math.max(idleMsMin, advancedAt - plan.header.savedAt));
    if (Math.abs(this.#deps.clock.wall() - advancedAt) > keptMs)
      this.#abandon(id, 'it makes no progress');
  }

  #abandon(id: string, reason: string): void {
    this.#deps.logger.warn({ backup: id, reason }, 'abandoned an unfinished full backup');
    void this.discard(id, `the node abandoned the backup: ${reason}`);
  }

  async #remove(id: string): Promise<void> {
    const { disk, directory } = this.#folderOf(id);
    await disk.remove(`${directory}/${planName}`).catch(ignoreFailure);
    await disk.removeDirectory(directory).catch(ignoreFailure);
  }

  #folderOf(id: string): KeptFolder {
    return { disk: this.#deps.disk, directory: `${this.#deps.directory}/${id}` };
  }

  async #track<Result>(work: Promise<Result>): Promise<Result> {
    this.#working.add(work);
    return await work.finally(() => this.#working.delete(work));
  }

  #requireOpen(): void {
    if (this.#isClosed) throw new ViewEndedError('the node is stopping');
  }
}

function isDiverged(machine: KvStateMachine): boolean {
  try {
    return machine.mismatch !== undefined;
  } catch (error) {
    // The node's other readers deal with a failing engine.
    ignoreFailure(error);
    return false;
  }
}
