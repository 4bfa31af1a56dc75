/** Keeps continuous backup on during a run. Afterwards, restores random versionstamps and compares them with the history. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { findIntervals, listRepository, openLocation } from '../../storage/backup/index.ts';
import type { RepositoryObject, Store } from '../../storage/backup/index.ts';
import { planGoal, replay, sourceOfPlan } from '../../storage/backup/restore/index.ts';
import type { Clock } from '../../base/clock.ts';
import { AdminClient, ContinuousBackupClient } from '../../client/core/index.ts';
import type { ClientEntry } from '../../client/core/index.ts';
import { poll } from '../../tools/launcher/index.ts';
import { openEngines } from '../../node/index.ts';
import { pick, seededRandom } from '../sim/index.ts';
import { decodeHistory } from '../sim/linearizability/index.ts';
import { decodeRecord, NodeDisk } from '../../storage/index.ts';
import type { KvStateMachine } from '../../storage/index.ts';
import { formatCount, summarize } from './checks/format.ts';
import { WriteHistory } from './checks/restores.ts';
import type { ChaosCluster } from './cluster/cluster.ts';
import type { CheckResult, PackedHistory } from './record.ts';
import { toEntry, toStoredRange, type StoredRange } from './workload/encoding.ts';
import { storedReader } from './workload/index-transports.ts';
import { findRestoredDifference } from './workload/indexes.ts';
import { rangeOf } from './workload/store.ts';

const restoreCount = 100;
/** Frequent full backups keep each replay short. */
const everyMs = 10_000;
const keepMs = 7 * 86_400_000;
const waitMsMax = 60_000;

type Options = { readonly directory: string; readonly clock: Clock };

export class ChaosBackup {
  readonly #store: Store;
  readonly #options: Options;

  private constructor(store: Store, options: Options) {
    this.#store = store;
    this.#options = options;
  }

  /** Resolves once the first full backup exists, so that every later commit must be restorable. */
  static async start(cluster: ChaosCluster, options: Options): Promise<ChaosBackup> {
    const target = join(options.directory, 'backup');
    const { endpoints } = cluster;
    const client = new ContinuousBackupClient(
      () => new AdminClient({ endpoints, timeoutMs: waitMsMax }, options),
    );
    await client.start({ target, everyMs, keepMs, recipients: [] });
    const { store } = await openLocation(`${target}/`, {});
    const backup = new ChaosBackup(store, options);
    await cluster.until('the first full backup', waitMsMax, async () => await backup.#listUpTo(0));
    return backup;
  }

  async check(histories: readonly PackedHistory[], seed: number): Promise<CheckResult> {
    const name = 'restores';
    const writes = new WriteHistory();
    for (const { history } of histories) writes.add(decodeHistory(gunzipSync(history).toString()));
    const { versionstamps } = writes;
    const newest = versionstamps.at(-1);
    if (newest === undefined) return { name, passed: false, text: 'no write was committed' };
    const objects = await poll(async () => await this.#listUpTo(goalOf(newest).index), {
      timeoutMs: waitMsMax,
      intervalMs: 500,
    });
    if (objects === undefined)
      return { name, passed: false, text: `the backup never reached the commit ${newest}` };

    const random = seededRandom(seed);
    const findings: string[] = [];
    const intervals = findIntervals(objects);
    if (intervals.length > 1) findings.push(`the backup has ${intervals.length - 1} gaps`);
    for (let count = 0; count < restoreCount; count += 1) {
      const versionstamp = pick(random, versionstamps);
      const finding = await this.#restore(objects, versionstamp, writes).catch(
        (error: unknown) => `the restore at ${versionstamp} failed: ${String(error)}`,
      );
      if (finding !== undefined) findings.push(finding);
    }
    if (findings.length > 0) return { name, passed: false, text: summarize(findings) };
    const fulls = objects.filter(({ kind }) => kind === 'full').length;
    const text = `${restoreCount} restores at random versionstamps equal the history of ${formatCount(versionstamps.length)} writes, from ${formatCount(fulls)} full backups and ${formatCount(objects.length - fulls)} log segments without a gap`;
    return { name, passed: true, text };
  }

  /** Returns the repository's objects if they reach `index`. */
  async #listUpTo(index: number): Promise<readonly RepositoryObject[] | undefined> {
    const objects = await listRepository(this.#store).catch(() => []);
    return (findIntervals(objects).at(-1)?.last.index ?? -1) >= index ? objects : undefined;
  }

  /** Returns the first difference. */
  async #restore(
    objects: readonly RepositoryObject[],
    versionstamp: string,
    writes: WriteHistory,
  ): Promise<string | undefined> {
    const { clock } = this.#options;
    const goal = goalOf(versionstamp);
    const { plan } = planGoal(objects, goal);
    if (plan === undefined) throw new Error('the backup does not cover it');
    const { signal } = new AbortController();
    const source = sourceOfPlan(plan, { store: this.#store, identities: [], signal });
    const path = join(this.#options.directory, 'restored');
    try {
      const directory = await openEngines(path, { disk: new NodeDisk(), clock });
      const { machine } = await replay(source, goal, { directory, clock, signal });
      try {
        const registers = await readAll(machine, toStoredRange(rangeOf('registers-')));
        const reader = storedReader(`the restore at ${versionstamp}`, {
          listStored: async (range) => await readAll(machine, range),
        });
        return (
          writes.findDifference(versionstamp, registers.flatMap(toEntry)) ??
          (await findRestoredDifference(reader))
        );
      } finally {
        await machine.close();
      }
    } finally {
      rmSync(path, { recursive: true, force: true });
    }
  }
}

function goalOf(versionstamp: string): {
  readonly kind: 'versionstamp';
  readonly index: number;
  readonly order: number;
} {
  const index = Number.parseInt(versionstamp.slice(0, 16), 16);
  return { kind: 'versionstamp', index, order: Number.parseInt(versionstamp.slice(16), 16) };
}

async function readAll(machine: KvStateMachine, range: StoredRange): Promise<ClientEntry[]> {
  const view = machine.openView();
  const scan = view.scan({ database: 0, ...range });
  try {
    const listed = await scan.next({ countMax: Number.MAX_SAFE_INTEGER, bytesMax: Infinity });
    return listed.map(({ key, record }) => {
      const { value, versionstamp } = decodeRecord(record);
      return { key: Buffer.from(key, 'latin1'), value, versionstamp };
    });
  } finally {
    await scan.close();
    view.close();
  }
}
