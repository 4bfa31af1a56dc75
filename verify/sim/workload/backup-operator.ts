/** Turns continuous backup on, changes its setting now and then, and makes the store fail, fill up and lose objects. */
import type { Random } from '../../../base/random.ts';
import type { BackupLimits } from '../../../service/index.ts';
import { clusterIdOf } from '../bootstrap.ts';
import type { Cluster } from '../cluster.ts';
import { BackupChecker } from '../oracle/backup-checker.ts';
import { between, chance, isWorkloadEnabled, pick, streamOf } from '../seeded-random.ts';
import { usesQuotas } from '../usage/quota-user.ts';
import type { BackupFolder } from '../world/backup-folder.ts';
import type { Findings } from '../world/findings.ts';
import { callOnce, ignoreCallError, type NodeCall } from './single-call.ts';

const restMsMax = 2500;
const outageMsMax = 2500;
/** Short enough that objects expire in most runs. */
const keepMs = 3000;
const everyMsMax = 2000;
const stopMsMax = 5000;
/** A backup that writes nothing for this long is at rest. */
const quietMs = 1200;

/** Small enough for backlogs of several segments, calls that time out, and in some runs gaps. */
export function drawBackupLimits(seed: number): BackupLimits {
  const random = streamOf(seed, 'backup limits');
  // Counts of reads never cease, and would fill a small segment before the backup has come to rest.
  const draw = (small: number, large: number): number =>
    usesQuotas(seed) ? large : pick(random, [small, large]);
  return {
    intervalMs: 300,
    backoffMsMax: 1000,
    timeoutMs: 500,
    stallMsMin: 1500,
    stallMsMax: 3000,
    spaceWaitMsMin: 1000,
    spaceWaitMsMax: 3000,
    checkMs: 1000,
    logCheckMs: 2000,
    segmentBytesMax: draw(1024, 65_536),
    segmentEntriesMax: draw(8, 1000),
    keptBytesMax: Infinity,
    keptEntriesMax: draw(20, Infinity),
  };
}

export const backupSetting = { target: 'the store', everyMs: everyMsMax, keepMs, recipients: [] };

function hasBackups(seed: number): boolean {
  return isWorkloadEnabled(seed, 'continuous backup');
}

/** In the other runs with backups, every gap must have another cause than a loss. */
export function hasStoreFaults(seed: number): boolean {
  return hasBackups(seed) && chance(streamOf(seed, 'backup store faults: present'), 0.5);
}

type Until = (holds: () => boolean) => Promise<boolean>;

export class BackupOperator {
  /** One for each Raft group; empty in a run without backups. */
  readonly checkers: readonly BackupChecker[];
  readonly #cluster: Cluster;
  readonly #findings: Findings;
  readonly #random: Random;
  readonly #folders: readonly BackupFolder[];
  readonly #hasStoreFaults: boolean;
  readonly #faultRandom: Random;
  #isStopped = false;
  /** True once it has stopped and has no call in flight. */
  isDone = true;

  constructor(seed: number, cluster: Cluster, findings: Findings) {
    this.#cluster = cluster;
    this.#findings = findings;
    this.#random = streamOf(seed, 'backup operator');
    const options = { ...drawBackupLimits(seed), keepMs };
    this.#hasStoreFaults = hasStoreFaults(seed);
    this.#faultRandom = streamOf(seed, 'backup store faults');
    this.#folders = Array.from(
      { length: hasBackups(seed) ? Math.max(1, cluster.groups.length) : 0 },
      (_, group) => cluster.backupStore.folderOf(clusterIdOf(group)),
    );
    this.checkers = this.#folders.map((folder) => new BackupChecker(options, folder, findings));
  }

  /** Of the first group, whose setting the other groups follow (Z-11). */
  get checker(): BackupChecker | undefined {
    return this.checkers[0];
  }

  start(): void {
    if (this.checker !== undefined) void this.#run(this.checker);
    if (this.#hasStoreFaults) void this.#runStoreFaults();
  }

  stop(): void {
    this.#isStopped = true;
    // A move waits for the backups, so only a cluster without groups keeps its quota.
    if (this.#cluster.groups.length > 0)
      for (const folder of this.#folders) this.#setQuota(folder, Infinity);
  }

  /**
   * Clients have stopped: the backup must use what space there is, catch up once the quota is gone, and then write no
   * more. It must also recover from one more loss. `until` waits for a limited time.
   */
  async checkEnd(until: Until, group = 0): Promise<void> {
    const [checker, folder] = [this.checkers[group], this.#folders[group]];
    if (checker === undefined || folder === undefined || this.checker?.isOn !== true) return;
    if (this.checkers.length === 1) void this.#askUnshipped(checker).catch(ignoreCallError);
    if (folder.quotaBytes < Infinity) {
      const findStall = (): string | undefined =>
        checker.findStall(Math.min(...this.#cluster.hosts.map((host) => host.wallMs)));
      if (!(await until(() => findStall() === undefined)))
        return this.#findings.report('backup space', findStall() ?? '');
      this.#setQuota(folder, Infinity);
    }
    if (!(await this.#awaitRest(checker, until)) || !this.#hasStoreFaults) return;
    await this.#lose(group, 'the newest backup');
    await this.#awaitRest(checker, until);
  }

  /** Ends a run: a stop right after a change must ship that change, and every node must keep the setting. */
  async checkStop(until: Until): Promise<void> {
    const [cluster, checker] = [this.#cluster, this.checker];
    const host = cluster.healthyMembers[0];
    if (checker?.isOn !== true || host === undefined || this.#findings.first !== undefined) return;
    const setting = { ...backupSetting, everyMs: everyMsMax + 1 };
    let checkShipped: ((unshipped: undefined) => void) | undefined;
    const stop: NodeCall = async ({ backup }, deadline) => {
      await backup.start(setting, deadline);
      const check = checker.expectUnshipped();
      await backup.stop(deadline);
      checkShipped = check;
      return new Uint8Array();
    };
    let hasEnded = false;
    void callOnce(host, cluster, stop, stopMsMax)
      .catch(ignoreCallError)
      .finally(() => (hasEnded = true));
    await until(() => hasEnded);
    if (checkShipped === undefined) return;
    checkShipped(undefined);
    for (const { name, number } of cluster.healthyMembers) {
      const state = cluster.processOn(number)?.stateMachine;
      if (state === undefined || state.backup !== undefined) continue;
      const expected = checker.hasKeptSetting ? setting.everyMs : undefined;
      this.#findings.require(
        state.stoppedBackup?.everyMs === expected,
        'backup',
        () => `${name} has the wrong setting of the stopped backup`,
      );
    }
  }

  async #askUnshipped(checker: BackupChecker): Promise<void> {
    const check = checker.expectUnshipped();
    const host = pick(this.#random, this.#cluster.hosts);
    await callOnce(host, this.#cluster, async ({ backup }, deadline) => {
      check((await backup.findUnshipped(deadline))?.index);
      return new Uint8Array();
    });
  }

  async #awaitRest(checker: BackupChecker, until: Until): Promise<boolean> {
    const { scheduler } = this.#cluster;
    let last = { count: checker.writeCount, at: scheduler.now };
    const isAtRest = await until(() => {
      if (checker.writeCount > last.count) last = { count: checker.writeCount, at: scheduler.now };
      const isQuiet = checker.isCurrent && scheduler.now >= last.at + quietMs;
      return isQuiet && checker.findFalseClaim() === undefined;
    });
    const claim = checker.findFalseClaim();
    if (isAtRest) checker.checkEnd();
    else if (claim !== undefined) this.#findings.report('backup claim', claim);
    else this.#findings.report('backup', 'the backup of an idle cluster never comes to rest');
    return isAtRest;
  }

  async #runStoreFaults(): Promise<void> {
    const [{ scheduler, backupStore }, random] = [this.#cluster, this.#faultRandom];
    backupStore.repeatedShare = 0.2;
    await scheduler.sleep(between(random, 0, 2 * restMsMax));
    while (!this.#isStopped) {
      const group = Math.floor(random.next() * this.#folders.length);
      const folder = this.#folders[group];
      if (folder === undefined) return;
      if (chance(random, 0.35)) await this.#lose(group, 'any backup');
      else if (folder.quotaBytes < Infinity) {
        if (chance(random, 0.4)) this.#setQuota(folder, Infinity);
      } else {
        const freeBytes = pick(random, [0, between(random, 0, 1.5 * folder.fullBytes)]);
        this.#setQuota(folder, folder.usedBytes + Math.floor(freeBytes));
      }
      await scheduler.sleep(between(random, 0, 2 * restMsMax));
    }
  }

  #setQuota(folder: BackupFolder, bytes: number): void {
    if (folder.quotaBytes === bytes) return;
    folder.quotaBytes = bytes;
    this.#cluster.trace(undefined, () => `the backup store has ${folder.freeBytes} bytes free`);
  }

  async #lose(group: number, from: 'any backup' | 'the newest backup'): Promise<void> {
    const name = this.#folders[group]?.lose(this.#faultRandom, from === 'the newest backup');
    if (name === undefined) return;
    this.#cluster.trace(undefined, () => `the backup store loses ${name}`);
    await this.checkers[group]?.checkListing();
  }

  async #run(checker: BackupChecker): Promise<void> {
    const [cluster, random] = [this.#cluster, this.#random];
    this.isDone = false;
    while (!this.#isStopped) {
      if (!checker.isOn || chance(random, 0.2)) await this.#set().catch(ignoreCallError);
      else if (chance(random, 0.5)) {
        const kind = pick(random, ['down', 'hanging'] as const);
        const durationMs = between(random, 0, outageMsMax);
        cluster.trace(
          undefined,
          () => `the backup store is ${kind} for ${durationMs.toFixed(0)} ms`,
        );
        cluster.backupStore.fail(kind, durationMs);
      }
      await cluster.scheduler.sleep(between(random, 0, checker.isOn ? restMsMax : 300));
    }
    this.isDone = true;
  }

  async #set(): Promise<void> {
    const everyMs = pick(this.#random, [1000, everyMsMax]);
    const setting = { ...backupSetting, everyMs };
    const host = pick(this.#random, this.#cluster.hosts);
    await callOnce(host, this.#cluster, async ({ backup, groups }, deadline) => {
      await backup.start(setting, deadline, this.checkers.length > 1 ? groups.catalog : undefined);
      return new Uint8Array();
    });
  }
}
