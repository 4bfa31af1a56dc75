import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Disk, DiskFile } from '../../../storage/disk/disk.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import type { Engine } from '../../../storage/engine/engine.ts';
import { Generations } from '../../../storage/engine/generations.ts';
import { CorruptionError, IoError, LockedError } from '../../../storage/errors.ts';
import { withoutDirectorySync, passThrough } from '../../support/wal/faulty-disks.ts';
import type { OnDisk } from '../../support/wal/faulty-disks.ts';
import { simEngineOpener } from '../../support/storage/machine-snapshots.ts';
import { openLevelEngine, openLevelDirectory } from '../../support/storage/level-directory.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import type { Crash, Fault } from '../../../verify/sim/disk/sim-disk.ts';

const DIRECTORY = '/node/state';
const put = (value: string) => [{ kind: 'put', key: 'dkey', value } as const];

async function openGenerations(
  disk: SimDisk,
  onDisk: OnDisk = passThrough,
  logger: Logger = silentLogger,
): Promise<Generations> {
  const used = onDisk(disk);
  const deps = { disk: used, openEngine: simEngineOpener(used), logger };
  return await Generations.open({ directory: DIRECTORY }, deps);
}

function generationsOn(disk: SimDisk): readonly string[] {
  const names = disk.paths().map((path) => path.slice(DIRECTORY.length + 1).split('/')[0] ?? '');
  return [...new Set(names)];
}

/** Writes `old` to the current engine, installs one with `new`, and writes `newer`. */
async function runWorkload(generations: Generations): Promise<void> {
  await generations.engine.write(put('old'));
  const staged = await generations.stage('s-1-1');
  await staged.engine.write(put('new'));
  await staged.seal();
  await staged.install();
  await generations.retire();
  await generations.engine.write(put('newer'));
  await generations.close();
}

describe('an engine directory', () => {
  test('keeps the first generation of a new node', async () => {
    const disk = new SimDisk(1);
    const generations = await openGenerations(disk);
    await generations.engine.write(put('a'));
    await generations.syncNames();
    await generations.close();
    await generations.close();
    disk.crash('power loss', 1);
    expect(generationsOn(disk)).toEqual(['0000000000000001', 'CURRENT']);
    expect((await openGenerations(disk)).engine.get('dkey')).toBe('a');
  });

  test('replaces the current engine with a staged one and removes the old one', async () => {
    const disk = new SimDisk(1);
    await runWorkload(await openGenerations(disk));
    expect(generationsOn(disk)).toEqual(['0000000000000002', 'CURRENT']);
    const generations = await openGenerations(disk);
    expect(generations.engine.get('dkey')).toBe('newer');
    await runWorkload(generations);
    expect(generationsOn(disk)).toEqual(['0000000000000003', 'CURRENT']);
  });

  test('keeps a staged engine across a restart, and drops it for another id', async () => {
    const disk = new SimDisk(1);
    const generations = await openGenerations(disk);
    await (await generations.stage('s-1-1')).engine.write(put('staged'));
    await generations.close();
    const again = await openGenerations(disk);
    const resumed = await again.stage('s-1-1');
    expect(resumed.engine.get('dkey')).toBe('staged');
    await resumed.discard();
    await resumed.discard();
    await (await again.stage('s-1-1')).engine.write(put('other'));
    await again.close();
    const last = await openGenerations(disk);
    expect((await last.stage('s-1-2')).engine.get('dkey')).toBeUndefined();
    expect(disk.paths().filter((path) => path.includes('s-1-1'))).toEqual([]);
  });

  test.each(['s-1-1', 's-1-2'])(
    'stages %s after s-1-1, wherever discarding s-1-1 failed',
    async (next) => {
      const failures: unknown[] = [];
      for (let nth = 1; nth <= 12; nth += 1) {
        const disk = new SimDisk(1);
        const generations = await openGenerations(disk);
        const given = await generations.stage('s-1-1');
        await given.engine.write(put('discarded'));
        disk.failNth(nth, 'I/O error');
        await given.discard().catch((error: unknown) => {
          failures.push(error);
        });
        disk.clearFaults();
        await given.discard();
        const staged = await generations.stage(next);
        expect(['discarded', undefined]).toContain(staged.engine.get('dkey'));
        await staged.discard();
        expect(generationsOn(disk)).toEqual(['0000000000000001', 'CURRENT']);
        await generations.close();
      }
      expect(failures.length).toBeGreaterThan(1);
      expect(failures.filter((error) => !(error instanceof IoError))).toEqual([]);
    },
  );

  test('recreates a damaged staged engine', async () => {
    const disk = new SimDisk(1);
    let isDamaged = true;
    const openEngine = async (path: string): Promise<Engine> => {
      if (path.includes('staging') && isDamaged) {
        isDamaged = false;
        throw new CorruptionError('injected');
      }
      return await simEngineOpener(disk)(path);
    };
    const generations = await Generations.open(
      { directory: DIRECTORY },
      { disk, openEngine, logger: silentLogger },
    );
    await disk.makeDirectory(`${DIRECTORY}/staging/s-1-1`);
    disk.place(`${DIRECTORY}/staging/s-1-1/rest`, Uint8Array.of(1));
    await generations.stage('s-1-1');
    expect(disk.paths().filter((path) => path.endsWith('rest'))).toEqual([]);
  });

  test('logs a failure to remove an old generation, and removes it at the next start', async () => {
    const disk = new SimDisk(1);
    const warnings: unknown[] = [];
    const logger = { ...silentLogger, warn: (fields: unknown) => warnings.push(fields) };
    const generations = await openGenerations(disk, passThrough, logger);
    await generations.engine.write(put('old'));
    const staged = await generations.stage('s-1-1');
    await staged.engine.write(put('new'));
    await staged.seal();
    await staged.install();
    disk.failNth(1, 'I/O error');
    await generations.retire();
    expect(warnings).toHaveLength(1);
    await generations.close();
    expect(generationsOn(disk)).toContain('0000000000000001');
    await openGenerations(disk);
    expect(generationsOn(disk)).toEqual(['0000000000000002', 'CURRENT']);
  });
});

describe('a state directory is rejected if it', () => {
  test('has lost CURRENT', async () => {
    const disk = new SimDisk(1);
    await runWorkload(await openGenerations(disk));
    disk.take(`${DIRECTORY}/CURRENT`);
    await expect(openGenerations(disk)).rejects.toThrow(
      'CURRENT is missing, although the directory holds a state',
    );
  });

  test('has any bit of CURRENT flipped', async () => {
    const disk = new SimDisk(1);
    await runWorkload(await openGenerations(disk));
    const bytes = disk.contents(`${DIRECTORY}/CURRENT`)?.slice() ?? new Uint8Array();
    for (let bit = 0; bit < bytes.length * 8; bit += 1) {
      disk.place(`${DIRECTORY}/CURRENT`, bytes);
      disk.flipBit(`${DIRECTORY}/CURRENT`, bit);
      await expect(openGenerations(disk)).rejects.toThrow(CorruptionError);
    }
  });

  test('has the layout without generations', async () => {
    const disk = new SimDisk(1);
    await disk.makeDirectory(DIRECTORY);
    disk.place(`${DIRECTORY}/CURRENT`, new TextEncoder().encode('MANIFEST-000002\n'));
    await expect(openGenerations(disk)).rejects.toThrow('before the first release');
    await expect(openGenerations(disk)).rejects.toThrow(
      'Remove the directory /node/state (not the log)',
    );
  });

  test('was written by a later version', async () => {
    const disk = new SimDisk(1);
    await disk.makeDirectory(DIRECTORY);
    disk.place(`${DIRECTORY}/CURRENT`, new TextEncoder().encode('kvorum state 2\ncrc 0\n'));
    await expect(openGenerations(disk)).rejects.toThrow('a format that this version');
  });
});

/** More operations than `runWorkload` has. */
const OPERATIONS_MAX = 200;

type Arm = (disk: SimDisk, n: number) => void;

/**
 * Injects a crash or fault at each disk operation of the workload, restarts, and returns the problems. The recovered
 * state must be one that was current, and no older than the last durable one.
 */
async function sweep(onDisk: OnDisk, arm: Arm, crash: Crash): Promise<readonly string[]> {
  const problems: string[] = [];
  for (let n = 1; n < OPERATIONS_MAX; n += 1) {
    const disk = new SimDisk(n);
    const reached: string[] = [];
    arm(disk, n);
    const isDone = await runRecording(disk, onDisk, reached).then(
      () => true,
      () => false,
    );
    if (isDone && disk.operationCount < n) return problems;
    disk.crash(crash, n);
    const problem = await checkRecovery(disk, onDisk, reached).catch((error: unknown) =>
      String(error),
    );
    if (problem !== undefined) problems.push(`operation ${n}: ${problem}`);
  }
  throw new Error('the workload exceeds OPERATIONS_MAX');
}

/** Like `runWorkload`, but records each value once it is durable. */
async function runRecording(disk: SimDisk, onDisk: OnDisk, reached: string[]): Promise<void> {
  const generations = await openGenerations(disk, onDisk);
  await generations.engine.write(put('old'));
  await generations.syncNames();
  reached.push('old');
  const staged = await generations.stage('s-1-1');
  await staged.engine.write(put('new'));
  await staged.seal();
  await staged.install();
  reached.push('new');
  await generations.retire();
  await generations.engine.write(put('newer'));
  reached.push('newer');
  await generations.close();
}

async function checkRecovery(
  disk: SimDisk,
  onDisk: OnDisk,
  reached: readonly string[],
): Promise<string | undefined> {
  const order = [undefined, 'old', 'new', 'newer'];
  const generations = await openGenerations(disk, onDisk);
  const found = generations.engine.get('dkey');
  if (order.indexOf(found) < order.indexOf(reached.at(-1))) {
    return `recovered ${found}, although ${reached.at(-1)} was durable`;
  }
  await runWorkload(generations);
  const again = await openGenerations(disk, onDisk);
  const last = again.engine.get('dkey');
  await again.close();
  return last === 'newer' ? undefined : `recovered ${last} after one more run`;
}

const crashAt: Arm = (disk, n) => {
  disk.crashAtNth(n);
};
const failAt =
  (fault: Fault): Arm =>
  (disk, n) => {
    disk.failNth(n, fault);
  };

describe('an install leaves the old or the new state, wherever it is interrupted', () => {
  test.each(['process crash', 'power loss'] as const)('by a %s', async (crash) => {
    expect(await sweep(passThrough, crashAt, crash)).toEqual([]);
  });

  test.each(['I/O error', 'no space', 'short write', 'failed sync'] as const)(
    'by a fault: %s',
    async (fault) => {
      expect(await sweep(passThrough, failAt(fault), 'process crash')).toEqual([]);
      expect(await sweep(passThrough, failAt(fault), 'power loss')).toEqual([]);
    },
  );
});

/** Mutant: renames CURRENT before its contents are durable. */
const unsyncedCurrent: OnDisk = (disk) => {
  const open: Disk['open'] = async (path, options) => {
    const file = await disk.open(path, options);
    return path.includes('CURRENT') ? { ...file, sync: async () => await Promise.resolve() } : file;
  };
  return Object.assign(passThrough(disk), { open });
};

describe('the sweep catches a mutant', () => {
  test('that never syncs directories', async () => {
    expect((await sweep(withoutDirectorySync, crashAt, 'power loss')).length).toBeGreaterThan(0);
  });

  test('that renames CURRENT before syncing it', async () => {
    const problems = await sweep(unsyncedCurrent, crashAt, 'power loss');
    expect(problems.join('\n')).toContain('CURRENT is damaged');
  });
});

/** Fails every change from the `n`th on, as if the process had been killed. */
class KilledDisk extends NodeDisk {
  #left: number;

  constructor(n: number) {
    super();
    this.#left = n;
  }

  override async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    if (options.create) this.#count();
    return await super.open(path, options);
  }

  override async rename(source: string, target: string): Promise<void> {
    this.#count();
    await super.rename(source, target);
  }

  override async removeDirectory(path: string): Promise<void> {
    this.#count();
    await super.removeDirectory(path);
  }

  override async syncDirectory(path: string): Promise<void> {
    this.#count();
    await super.syncDirectory(path);
  }

  #count(): void {
    this.#left -= 1;
    if (this.#left <= 0) throw new Error('killed');
  }
}

/** Installs a staged engine, and adds every opened engine to `engines`. */
async function installOn(disk: Disk, directory: string, engines: Engine[]): Promise<void> {
  const openEngine = async (path: string): Promise<Engine> => {
    const engine = await openLevelEngine(path);
    engines.push(engine);
    return engine;
  };
  const generations = await Generations.open(
    { directory },
    { disk, openEngine, logger: silentLogger },
  );
  await generations.engine.write(put('old'));
  const staged = await generations.stage('s-1-1');
  await staged.engine.write(put('new'));
  await staged.seal();
  await staged.install();
  await generations.retire();
}

async function currentOfOther(): Promise<Uint8Array> {
  const other = new SimDisk(1);
  await runWorkload(await openGenerations(other));
  return other.contents(`${DIRECTORY}/CURRENT`) ?? new Uint8Array();
}

describe('on a real disk with LevelDB', () => {
  let root = '';
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'kvorum-generations-'));
  });
  afterEach(async () => {
    await rm(root, { recursive: true });
  });

  async function openReal(directory = root): Promise<Generations> {
    return await openLevelDirectory(directory);
  }

  test('an installed engine survives a reopen', async () => {
    await runWorkload(await openReal());
    expect((await readdir(root)).toSorted()).toEqual(['0000000000000002', 'CURRENT', 'staging']);
    const generations = await openReal();
    expect(generations.engine.get('dkey')).toBe('newer');
    await generations.close();
  });

  test('a kill at any point of an install leaves the old or the new state', async () => {
    const outcomes = new Set<string | undefined>();
    for (let n = 1, isDone = false; !isDone; n += 1) {
      const path = join(root, String(n));
      const killed = new KilledDisk(n);
      const engines: Engine[] = [];
      isDone = await installOn(killed, path, engines).then(
        () => true,
        () => false,
      );
      // A killed process releases its locks.
      for (const engine of engines) await engine.close();
      const generations = await openReal(path);
      outcomes.add(generations.engine.get('dkey'));
      await runWorkload(generations);
      const again = await openReal(path);
      expect(again.engine.get('dkey')).toBe('newer');
      await again.close();
    }
    expect([...outcomes]).toEqual([undefined, 'old', 'new']);
  });

  test('a second process is locked out, even during an install', async () => {
    const generations = await openReal();
    await expect(openReal()).rejects.toThrow(LockedError);
    const staged = await generations.stage('s-1-1');
    await staged.engine.write(put('new'));
    await staged.seal();
    const installing = staged.install();
    await expect(openReal()).rejects.toThrow(LockedError);
    await installing;
    await expect(openReal()).rejects.toThrow(LockedError);
    await generations.retire();
    await expect(openReal()).rejects.toThrow(LockedError);
    await generations.close();
    await (await openReal()).close();
  });

  test('open fails if the generation that it locked is no longer current', async () => {
    const disk = new NodeDisk();
    let isFirst = true;
    const openEngine = async (path: string): Promise<Engine> => {
      const engine = await openLevelEngine(path);
      if (isFirst) {
        isFirst = false;
        // Another process, which had the lock until just now, has installed a snapshot.
        await writeFile(join(root, 'CURRENT'), await currentOfOther());
      }
      return engine;
    };
    const opening = Generations.open(
      { directory: root },
      { disk, openEngine, logger: silentLogger },
    );
    await expect(opening).rejects.toThrow(LockedError);
  });

  test('an I/O error is not reported as corruption', async () => {
    await writeFile(join(root, 'file'), '');
    const deps = {
      disk: new NodeDisk(),
      openEngine: async (): Promise<Engine> =>
        await Promise.reject(new IoError('injected', { path: root })),
      logger: silentLogger,
    };
    await expect(Generations.open({ directory: root }, deps)).rejects.toThrow(IoError);
  });
});
