import { describe, expect, test } from 'vitest';
import { asClusterId } from '../../../base/brand.ts';
import type { ClusterId } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Disk } from '../../../storage/disk/disk.ts';
import { CorruptionError, WrongOwnerError } from '../../../storage/errors.ts';
import { adoptCluster, logDirectory, openIdentity } from '../../../storage/identity/identity.ts';
import type { Identity } from '../../../storage/identity/identity.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { withoutDirectorySync, passThrough } from '../../support/wal/faulty-disks.ts';
import type { OnDisk } from '../../support/wal/faulty-disks.ts';
import {
  CLUSTER_ID,
  FrozenClock,
  makeEntry,
  makeFirstEntry,
} from '../../support/wal/log-fixtures.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import type { Crash } from '../../../verify/sim/disk/sim-disk.ts';

const DIRECTORY = '/node';
const PATH = '/node/identity';
const OTHER_CLUSTER = asClusterId('f'.repeat(32));

/** Starts node n1 as far as opening its identity. */
async function start(disk: Disk, seed = 1): Promise<Identity> {
  const deps = { disk, clock: new FrozenClock(), random: seededRandom(seed) };
  return await openIdentity({ directory: DIRECTORY, name: 'n1' }, deps);
}

async function adopt(
  disk: Disk,
  identity: Identity,
  clusterId: ClusterId = CLUSTER_ID,
): Promise<Identity> {
  const options = { directory: DIRECTORY, identity, clusterId, first: makeFirstEntry() };
  return await adoptCluster(options, { disk });
}

/** Opens and closes the log, as a start does, and returns its last index. */
async function useLog(disk: Disk, { nodeId, incarnation }: Identity): Promise<number> {
  const directory = logDirectory(DIRECTORY);
  const options = { directory, clusterId: CLUSTER_ID, nodeId, incarnation, segmentBytes: 1024 };
  const deps = { disk, clock: new FrozenClock(), logger: silentLogger };
  const log = await Wal.open(options, deps);
  await log.close();
  return log.lastIndex;
}

/** Returns a disk on which n1 joined a cluster and started `starts` times. */
async function usedDisk(starts: number): Promise<SimDisk> {
  const disk = new SimDisk(1);
  for (let count = 0; count < starts; count += 1) {
    const identity = await start(disk);
    await useLog(disk, identity.clusterId === undefined ? await adopt(disk, identity) : identity);
  }
  return disk;
}

function logPaths(disk: SimDisk): readonly string[] {
  return disk.paths().filter((path) => path.startsWith(logDirectory(DIRECTORY)));
}

function textOf(disk: SimDisk, path: string): string {
  return new TextDecoder().decode(disk.contents(path));
}

describe('an identity', () => {
  test('is created in an empty directory, persists, and counts starts', async () => {
    const disk = new SimDisk(1);
    const first = await start(disk);
    expect(first).toMatchObject({ name: 'n1', clusterId: undefined, incarnation: 1 });
    const second = await start(disk, 2);
    expect(second).toEqual({ ...first, incarnation: 2 });
  });

  test('has a different node id for each random seed', async () => {
    const ids = new Set<string>();
    for (let seed = 1; seed <= 100; seed += 1) {
      ids.add((await start(new SimDisk(1), seed)).nodeId);
    }
    expect(ids.size).toBe(100);
  });

  test('keeps its cluster after adoptCluster, which is idempotent', async () => {
    const disk = new SimDisk(1);
    const adopted = await adopt(disk, await start(disk));
    expect(adopted.clusterId).toBe(CLUSTER_ID);
    expect(await adopt(disk, adopted)).toEqual(adopted);
    expect((await start(disk)).clusterId).toBe(CLUSTER_ID);
    expect(await useLog(disk, adopted)).toBe(1);
  });

  test('rejects a first entry that is not a membership, and stays without a cluster', async () => {
    const disk = new SimDisk(1);
    const identity = await start(disk);
    const first = makeEntry({ index: 1 });
    await expect(
      adoptCluster({ directory: DIRECTORY, identity, clusterId: CLUSTER_ID, first }, { disk }),
    ).rejects.toMatchObject({ name: 'InvariantError' });
    expect((await start(disk)).clusterId).toBeUndefined();
  });
});

/** What a process observed before it crashed. */
type Witness = { readonly identities: Identity[] };

/** Starts three times, and adopts the cluster at the first opportunity. */
async function runWorkload(disk: Disk, witness: Witness): Promise<void> {
  for (let count = 0; count < 3; count += 1) {
    // A new seed each time, so that a regenerated node id is detected.
    let identity = await start(disk, witness.identities.length + 1);
    witness.identities.push(identity);
    if (identity.clusterId === undefined) {
      identity = await adopt(disk, identity);
      witness.identities.push(identity);
    }
    await useLog(disk, identity);
  }
}

/** Returns what is wrong with a node after a crash, if anything. */
async function findProblem(disk: Disk, witness: Witness): Promise<string | undefined> {
  const last = witness.identities.at(-1);
  const found = await start(disk, 99);
  if (last !== undefined && found.nodeId !== last.nodeId) return 'another node id';
  if (last !== undefined && found.incarnation <= last.incarnation) return 'a repeated start number';
  if (last?.clusterId !== undefined && found.clusterId === undefined) return 'its cluster is lost';
  const whole = found.clusterId === undefined ? await adopt(disk, found) : found;
  const lastIndex = await useLog(disk, whole);
  return lastIndex === 1 ? undefined : `a log of ${lastIndex} entries`;
}

/** Crashes at every operation of the workload. Returns the problems and the number of crashes. */
async function sweep(
  onDisk: OnDisk,
  arm: (disk: SimDisk, n: number) => void,
  crash: Crash,
): Promise<{ readonly problems: readonly string[]; readonly interruptions: number }> {
  const problems: string[] = [];
  for (let n = 1; ; n += 1) {
    const disk = new SimDisk(n);
    const witness: Witness = { identities: [] };
    arm(disk, n);
    const isInterrupted = await runWorkload(onDisk(disk), witness).then(
      () => false,
      () => true,
    );
    if (!isInterrupted) return { problems, interruptions: n - 1 };
    disk.crash(crash, n);
    try {
      const problem = await findProblem(onDisk(disk), witness);
      if (problem !== undefined) problems.push(`operation ${n}: ${problem}`);
    } catch (error) {
      problems.push(`operation ${n}: ${String(error)}`);
    }
  }
}

describe('a crash at any point of joining leaves a node with no cluster or a complete one', () => {
  test.each(['process crash', 'power loss'] as const)('%s', async (crash) => {
    const { problems, interruptions } = await sweep(
      passThrough,
      (disk, n) => disk.crashAtNth(n),
      crash,
    );
    expect(problems).toEqual([]);
    expect(interruptions).toBeGreaterThan(30);
  });

  test.each(['I/O error', 'no space', 'short write', 'failed sync'] as const)(
    '%s',
    async (fault) => {
      const arm = (disk: SimDisk, n: number): void => disk.failNth(n, fault);
      for (const crash of ['process crash', 'power loss'] as const) {
        const { problems, interruptions } = await sweep(passThrough, arm, crash);
        expect(problems).toEqual([]);
        expect(interruptions).toBeGreaterThan(30);
      }
    },
  );

  test('detects a mutant disk that never syncs directories', async () => {
    const { problems } = await sweep(
      withoutDirectorySync,
      (disk, n) => disk.crashAtNth(n),
      'power loss',
    );
    expect(problems.join('\n')).toMatch(/another node id|repeated start|is lost|is missing/);
  });
});

/** Returns the error of a start, which must not change the disk. */
async function startError(disk: SimDisk): Promise<string> {
  const before = disk.operationCount;
  const refusal = await start(disk).then(
    () => 'none',
    (error: unknown) => String(error),
  );
  expect(disk.operationCount).toBe(before);
  return refusal;
}

describe('a mismatched or damaged data directory', () => {
  test('is rejected for a node with another name', async () => {
    const disk = await usedDisk(1);
    const deps = { disk, clock: new FrozenClock(), random: seededRandom(1) };
    const opening = openIdentity({ directory: DIRECTORY, name: 'n2' }, deps);
    await expect(opening).rejects.toThrow(WrongOwnerError);
    await expect(opening).rejects.toThrow('belongs to the node named n1');
  });

  test('is rejected for another cluster', async () => {
    const disk = await usedDisk(1);
    const adopting = adopt(disk, await start(disk), OTHER_CLUSTER);
    await expect(adopting).rejects.toThrow(WrongOwnerError);
    await expect(adopting).rejects.toThrow(`belongs to cluster ${CLUSTER_ID}`);
  });

  test('is rejected if it has a log but no identity', async () => {
    const disk = await usedDisk(1);
    disk.take(PATH);
    expect(await startError(disk)).toMatch(
      /^CorruptionError.*(?:identity is missing.*Restore the file)/,
    );
  });

  test('is rejected if any bit of the identity is flipped', async () => {
    const disk = await usedDisk(1);
    const bits = 8 * (disk.contents(PATH) ?? new Uint8Array()).length;
    for (let bit = 0; bit < bits; bit += 1) {
      disk.flipBit(PATH, bit);
      expect(await startError(disk)).toMatch(/^CorruptionError.*(?:is damaged|has a format that)/);
      disk.flipBit(PATH, bit);
    }
  });

  test('is rejected if the identity has a later format', async () => {
    const disk = await usedDisk(1);
    const later = textOf(disk, PATH).replace('kvorum identity 1', 'kvorum identity 2');
    disk.place(PATH, new TextEncoder().encode(later));
    expect(await startError(disk)).toMatch(/^CorruptionError.*(?:Start the node with the version)/);
  });

  test('is rejected, and keeps its log, if the identity predates the join', async () => {
    const disk = await usedDisk(0);
    const identity = await start(disk);
    const old = disk.contents(PATH) ?? new Uint8Array();
    await useLog(disk, await adopt(disk, identity));
    const paths = disk.paths();
    disk.place(PATH, old);
    expect(await startError(disk)).toMatch(/^CorruptionError.*(?:is older than the log)/);
    await expect(adopt(disk, identity)).rejects.toThrow(CorruptionError);
    expect(disk.paths()).toEqual(paths);
  });

  test('is rejected if the identity is from an earlier start than the log', async () => {
    const disk = await usedDisk(2);
    const old = disk.contents(PATH) ?? new Uint8Array();
    const identity = await start(disk);
    await useLog(disk, identity);
    disk.place(PATH, old);
    expect(await startError(disk)).toMatch(/^CorruptionError.*(?:Restore the newest version)/);
  });

  test('is rejected if the log of a member is missing', async () => {
    const disk = await usedDisk(2);
    for (const path of logPaths(disk)) disk.take(path);
    const identity = await start(disk);
    await expect(useLog(disk, identity)).rejects.toThrow('the log of this node is missing');
  });

  test('is rejected if the log belongs to another node', async () => {
    const disk = await usedDisk(2);
    const other = new SimDisk(1);
    await useLog(other, await adopt(other, await start(other, 7)));
    for (const path of logPaths(disk)) disk.take(path);
    for (const path of logPaths(other)) {
      disk.place(path, other.contents(path) ?? new Uint8Array());
    }
    const identity = await start(disk);
    await expect(useLog(disk, identity)).rejects.toThrow(WrongOwnerError);
  });

  test('fails with IoError if the identity is unreadable, instead of creating a new node', async () => {
    const disk = await usedDisk(1);
    disk.failNthRead(1);
    expect(await startError(disk)).toMatch(/^IoError.*(?:cannot read)/);
  });
});
