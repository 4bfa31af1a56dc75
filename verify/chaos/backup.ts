/** Keeps continuous backup on during a run. Afterwards, restores random versionstamps and compares them with the history. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { findIntervals, listRepository, openLocation } from '../../storage/backup/index.ts';
import type { RepositoryObject, Store } from '../../storage/backup/index.ts';
import {
  numberOfDatabase,
  planGoal,
  readHeader,
  replay,
  sourceOfPlan,
  stampedIndexOf,
} from '../../storage/backup/restore/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { AdminClient, ContinuousBackupClient } from '../../client/core/index.ts';
import type { ClientEntry } from '../../client/core/index.ts';
import { poll } from '../../tools/launcher/index.ts';
import { openEngines } from '../../node/index.ts';
import { between, pick, seededRandom } from '../sim/index.ts';
import { decodeHistory } from '../sim/linearizability/index.ts';
import { decodeRecord, NodeDisk } from '../../storage/index.ts';
import type { KvStateMachine } from '../../storage/index.ts';
import { formatCount, summarize } from './checks/format.ts';
import { upToLogEnd, WriteHistory } from './checks/restores.ts';
import type { ChaosCluster } from './cluster/cluster.ts';
import type { Testbed } from './cluster/testbed.ts';
import type { CheckResult, PackedHistory } from './record.ts';
import { toEntry, toStoredRange, type StoredRange } from './workload/encoding.ts';
import { storedReader } from './workload/index-transports.ts';
import { findRestoredDifference } from './workload/indexes.ts';
import { rangeOf } from './workload/store.ts';

const restoreCount = 100;
/** Frequent full backups keep each replay short. */
const everyMs = 10_000;
/** Groups take fewer writes. A longer replay also passes through more steps of moves. */
const groupsEveryMs = 30_000;
const keepMs = 7 * 86_400_000;
const waitMsMax = 60_000;

type Options = { readonly directory: string; readonly clock: Clock };
type Database = { readonly name: string; readonly histories: readonly PackedHistory[] };
/** By the name of the database. */
type Writes = ReadonlyMap<string, WriteHistory>;
/** A position in one group's log. */
type Point = { readonly kind: 'versionstamp'; readonly index: number; readonly order: number };

export class ChaosBackup {
  readonly #store: Store;
  readonly #groups: readonly ChaosCluster[];
  readonly #options: Options;
  readonly #findings: string[] = [];
  /** The databases that some restore contained. */
  readonly #compared = new Set<string>();

  private constructor(store: Store, { groups }: Testbed, options: Options) {
    this.#store = store;
    this.#groups = groups;
    this.#options = options;
  }

  /** Resolves once each group's first full backup exists, so that every later commit must be restorable. */
  static async start(testbed: Testbed, options: Options): Promise<ChaosBackup> {
    const target = join(options.directory, 'backup');
    const { endpoints } = testbed.group('g1');
    const client = new ContinuousBackupClient(
      () => new AdminClient({ endpoints, timeoutMs: waitMsMax }, options),
    );
    await client.start({
      target,
      everyMs: testbed.groups.length === 1 ? everyMs : groupsEveryMs,
      keepMs,
      recipients: [],
    });
    const { store } = await openLocation(`${target}/`, {});
    const backup = new ChaosBackup(store, testbed, options);
    for (const group of testbed.groups)
      await group.until(
        'the first full backup',
        waitMsMax,
        async () => await backup.#listUpTo(group, 0),
      );
    return backup;
  }

  async check(databases: readonly Database[], seed: number): Promise<CheckResult> {
    const name = 'restores';
    const writes: Writes = new Map(databases.map((each) => [each.name, writesOf(each)]));
    const versionstamps = [...writes.values()].flatMap((each) => each.versionstamps);
    if (versionstamps.length === 0) return { name, passed: false, text: 'no write was committed' };
    const random = seededRandom(seed);
    const objects: RepositoryObject[] = [];
    for (const group of this.#groups)
      objects.push(...(await this.#checkGroup(group, { writes, versionstamps, random })));
    const findings = this.#findings;
    for (const database of writes.keys())
      if (!this.#compared.has(database)) findings.push(`no restore had the database ${database}`);
    if (findings.length > 0) return { name, passed: false, text: summarize(findings) };
    const fulls = objects.filter(({ kind }) => kind === 'full').length;
    const text = `${this.#restoresPerGroup * this.#groups.length} restores at random versionstamps equal the history of ${formatCount(versionstamps.length)} writes, from ${formatCount(fulls)} full backups and ${formatCount(objects.length - fulls)} log segments without a gap`;
    return { name, passed: true, text };
  }

  get #restoresPerGroup(): number {
    return Math.ceil(restoreCount / this.#groups.length);
  }

  /**
   * Returns the group's objects. The versionstamps of a database that has moved are no positions in a log (Z-6), so with
   * several groups the points are random entries. So are the points before the jumps that a group remembers (N-10).
   */
  async #checkGroup(
    group: ChaosCluster,
    {
      writes,
      versionstamps,
      random,
    }: {
      readonly writes: Writes;
      readonly versionstamps: readonly string[];
      readonly random: Random;
    },
  ): Promise<readonly RepositoryObject[]> {
    const isAlone = this.#groups.length === 1;
    const goal = isAlone
      ? pointOf(versionstamps.at(-1) ?? '').index
      : (await group.leader()).status.commitIndex;
    const objects = await poll(async () => await this.#listUpTo(group, goal, isAlone), {
      timeoutMs: waitMsMax,
      intervalMs: 500,
    });
    if (objects === undefined) {
      this.#findings.push(`the backup of ${group.name} never reached entry ${goal}`);
      return [];
    }
    const intervals = findIntervals(objects);
    if (intervals.length > 1)
      this.#findings.push(`the backup of ${group.name} has ${intervals.length - 1} gaps`);
    const first = intervals[0]?.first.index ?? 0;
    const last = Math.min(goal, intervals.at(-1)?.last.index ?? 0);
    const commits = isAlone ? await this.#locate(objects, versionstamps) : [];
    for (let count = 0; count < this.#restoresPerGroup; count += 1) {
      const isAtCommit = random.next() < commits.length / versionstamps.length;
      const point: Point = isAtCommit
        ? pick(random, commits)
        : { kind: 'versionstamp', index: Math.round(between(random, first, last)), order: 0 };
      await this.#restore(objects, point, writes).catch((error: unknown) =>
        this.#findings.push(
          `the restore of ${group.name} at ${stampOf(point)} failed: ${String(error)}`,
        ),
      );
    }
    return objects;
  }

  /** Returns the group's objects if they reach `index`. */
  async #listUpTo(
    group: ChaosCluster,
    index: number,
    isStamp = false,
  ): Promise<readonly RepositoryObject[] | undefined> {
    const all = await listRepository(this.#store).catch(() => []);
    const objects = upToLogEnd(all.filter(({ clusterId }) => clusterId === group.clusterId));
    const { last, segments = [] } = findIntervals(objects).at(-1) ?? {};
    const name = isStamp ? segments.at(-1)?.name : undefined;
    const reading = { store: this.#store, identities: [], signal: new AbortController().signal };
    const header = name === undefined ? undefined : await readHeader(name, reading);
    const stamp = header?.kind === 'log' ? header.last.stamp : undefined;
    return (stamp ?? last?.index ?? -1) >= index ? objects : undefined;
  }

  /** Returns the positions of the commits in the log, as far as the newest state remembers them. */
  async #locate(
    objects: readonly RepositoryObject[],
    versionstamps: readonly string[],
  ): Promise<readonly Point[]> {
    return await this.#withState(objects, { kind: 'end' }, ({ catalog: { slots } }) =>
      versionstamps
        .map(pointOf)
        .map(({ kind, index, order }) => ({ kind, index: slots.indexAt(undefined, index), order }))
        .filter(({ index }) => index >= slots.knownFrom(undefined)),
    ).catch((error: unknown) => {
      this.#findings.push(`the restore of the newest state failed: ${String(error)}`);
      return [];
    });
  }

  async #withState<T>(
    objects: readonly RepositoryObject[],
    goal: Parameters<typeof planGoal>[1],
    use: (machine: KvStateMachine) => T | Promise<T>,
  ): Promise<T> {
    const { clock } = this.#options;
    const { plan } = planGoal(objects, goal);
    if (plan === undefined) throw new Error('the backup does not cover it');
    const { signal } = new AbortController();
    const source = sourceOfPlan(plan, { store: this.#store, identities: [], signal });
    const path = join(this.#options.directory, 'restored');
    try {
      const directory = await openEngines(path, { disk: new NodeDisk(), clock });
      const { machine } = await replay(source, goal, { directory, clock, signal });
      try {
        return await use(machine);
      } finally {
        await machine.close();
      }
    } finally {
      rmSync(path, { recursive: true, force: true });
    }
  }

  /** Compares each database that the group owned at that point. */
  async #restore(objects: readonly RepositoryObject[], goal: Point, writes: Writes): Promise<void> {
    await this.#withState(objects, goal, async (machine) => {
      for (const [name, history] of writes) {
        const stamped = stampedIndexOf(machine, name);
        if (stamped === undefined) continue;
        const versionstamp = stampOf({
          ...goal,
          index: goal.index + stamped - machine.lastApplied,
        });
        const listStored = async (range: StoredRange): Promise<ClientEntry[]> =>
          await readAll(machine, name, range);
        const registers = await listStored(toStoredRange(rangeOf('registers-')));
        // The workload builds its indexes before it writes any register.
        const hasIndexes = registers.length > 0;
        const difference =
          history.findDifference(versionstamp, registers.flatMap(toEntry)) ??
          (hasIndexes
            ? await findRestoredDifference(
                storedReader(`the restore at ${versionstamp}`, { listStored }),
              )
            : undefined);
        if (difference !== undefined) this.#findings.push(`${name}: ${difference}`);
        if (hasIndexes) this.#compared.add(name);
      }
    });
  }
}

function writesOf({ histories }: Database): WriteHistory {
  const writes = new WriteHistory();
  for (const { history } of histories) writes.add(decodeHistory(gunzipSync(history).toString()));
  return writes;
}

function stampOf({ index, order }: Point): string {
  return index.toString(16).padStart(16, '0') + order.toString(16).padStart(4, '0');
}

function pointOf(versionstamp: string): Point {
  const index = Number.parseInt(versionstamp.slice(0, 16), 16);
  return { kind: 'versionstamp', index, order: Number.parseInt(versionstamp.slice(16), 16) };
}

async function readAll(
  machine: KvStateMachine,
  name: string,
  range: StoredRange,
): Promise<ClientEntry[]> {
  const view = machine.openView();
  const scan = view.scan({ database: numberOfDatabase(machine, name) ?? 0, ...range });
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
