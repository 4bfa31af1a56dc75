/** Turns continuous backup on, changes its setting now and then, and makes the store fail. */
import type { Random } from '../../../base/random.ts';
import type { BackupLimits } from '../../../service/index.ts';
import { clusterIdOf } from '../bootstrap.ts';
import type { Cluster } from '../cluster.ts';
import { BackupChecker } from '../oracle/backup-checker.ts';
import { between, chance, isWorkloadEnabled, pick, streamOf } from '../seeded-random.ts';
import { usesQuotas } from '../usage/quota-user.ts';
import type { Findings } from '../world/findings.ts';
import { callOnce, ignoreCallError } from './single-call.ts';

const restMsMax = 2500;
const outageMsMax = 2500;
/** Short enough that objects expire in most runs. */
const keepMs = 3000;
const everyMsMax = 2000;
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

export class BackupOperator {
  /** One for each Raft group; empty in a run without backups. */
  readonly checkers: readonly BackupChecker[];
  readonly #cluster: Cluster;
  readonly #findings: Findings;
  readonly #random: Random;
  #isStopped = false;
  /** True once it has stopped and has no call in flight. */
  isDone = true;

  constructor(seed: number, cluster: Cluster, findings: Findings) {
    this.#cluster = cluster;
    this.#findings = findings;
    this.#random = streamOf(seed, 'backup operator');
    const options = { ...drawBackupLimits(seed), keepMs };
    this.checkers = Array.from(
      { length: hasBackups(seed) ? Math.max(1, cluster.groups.length) : 0 },
      (_, group) =>
        new BackupChecker(options, cluster.backupStore.folderOf(clusterIdOf(group)), findings),
    );
  }

  /** Of the first group, whose setting the other groups follow (Z-11). */
  get checker(): BackupChecker | undefined {
    return this.checkers[0];
  }

  start(): void {
    if (this.checker !== undefined) void this.#run(this.checker);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Clients have stopped: the backup must catch up, and then write no more. `until` waits for a limited time. */
  async checkEnd(until: (holds: () => boolean) => Promise<boolean>, group = 0): Promise<void> {
    const checker = this.checkers[group];
    if (checker === undefined || this.checker?.isOn !== true) return;
    const { scheduler } = this.#cluster;
    let last = { count: checker.writeCount, at: scheduler.now };
    const isAtRest = await until(() => {
      if (checker.writeCount > last.count) last = { count: checker.writeCount, at: scheduler.now };
      return checker.isCurrent && scheduler.now >= last.at + quietMs;
    });
    if (isAtRest) checker.checkEnd();
    else this.#findings.report('backup', 'the backup of an idle cluster never comes to rest');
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
