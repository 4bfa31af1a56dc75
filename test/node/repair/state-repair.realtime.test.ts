import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { SystemClock } from '../../../base/system.ts';
import { DataDirectory, OpenResources, repairState } from '../../../node/index.ts';
import { FetchRecordResponse } from '../../../protos/gen/raft.ts';
import {
  CorruptionError,
  countCrashes,
  NodeDisk,
  OutdatedStateError,
} from '../../../storage/index.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { flipBits } from '../../support/storage/file-damage.ts';
import { CLUSTER_ID } from '../../support/wal/log-fixtures.ts';

/** The directory of one of three voters, with a record in its state. */
async function setUp() {
  const where = { directory: mkdtempSync(`${tmpdir()}/kvorum-repair-`), name: 'n1' };
  onTestFinished(() => rmSync(where.directory, { recursive: true }));
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_, message) => warnings.push(message) };
  const deps = { disk: new NodeDisk(), clock: new SystemClock(), random: seededRandom(1), logger };
  const open = async (use) => {
    const opened = new OpenResources();
    try {
      return await use(
        await DataDirectory.open({ ...where, countsCrashes: true }, { ...deps, opened }),
      );
    } finally {
      await opened.close();
    }
  };
  await open(async (dataDir) => {
    const voters = ['0'.repeat(16), dataDir.identity.nodeId, 'f'.repeat(16)];
    const members = new Map(
      voters.map((id, at) => [
        id,
        { name: `n${at}`, peerAddress: `n${at}:1`, grpcAddress: `n${at}:2` },
      ]),
    );
    await dataDir.adopt({
      clusterId: CLUSTER_ID,
      stampedAt: 1,
      membership: { voters, learners: [], members },
    });
    await dataDir.generations.engine.write([{ kind: 'put', key: 'k', value: 'v' }]);
  });
  return { where, deps, open, warnings };
}

test.each([
  ['an outdated', 2, OutdatedStateError, [undefined, 1]],
  ['an outdated', 1, OutdatedStateError, ['v', 0]],
  ['a damaged', 2, CorruptionError, [undefined, 1]],
  ['a damaged', 1, CorruptionError, ['v', 0]],
])(
  '%s state is deleted for room only if %i healthy peers are a quorum (S-18)',
  async (_, count, Damage, expected) => {
    const { where, deps, open } = await setUp();
    const disk = Object.assign(new NodeDisk(), { space: () => Promise.resolve({ freeBytes: 0 }) });
    const callPeer = ({ address }) =>
      Promise.resolve(
        FetchRecordResponse.encode({ isHealthy: count === 2 || address === 'n0:1' }).finish(),
      );
    const outcome = await repairState(
      { ...where, damage: new Damage('damage'), mayRestore: false, autoHeal: true },
      { ...deps, disk, callPeer, signal: new AbortController().signal },
    ).catch(String);
    expect(String(outcome)).toMatch(/^0$|0 are free/);
    expect(existsSync(`${where.directory}/damaged/dropped`)).toBe(false);
    expect(
      await open(({ generations, damagedStates }) => [
        generations.engine.get('k'),
        damagedStates.length,
      ]),
    ).toEqual(expected);
  },
);

test('the start after two crashes in a row verifies all tables (H-6)', async () => {
  const { where, deps, open, warnings } = await setUp();
  for (const count of [0, 1]) expect(await countCrashes(where.directory, deps.disk)).toBe(count);
  await open(() => undefined);
  await open(() => undefined);
  expect(warnings).toEqual(['verifying all tables after repeated crashes']);
});

test('crashes are counted up to three, after which a state of any size is verified (H-6)', async () => {
  const { where, deps, open } = await setUp();
  for (const count of [0, 1, 2, 3, 3])
    expect(await countCrashes(where.directory, deps.disk)).toBe(count);
  await open(() => undefined);
  expect(await countCrashes(where.directory, deps.disk)).toBe(0);
});

test('a crash no longer counts once the next run has lasted ten minutes', async () => {
  const { where, deps, open } = await setUp();
  await countCrashes(where.directory, deps.disk);
  const after = vi.spyOn(deps.clock, 'after');
  await open(async () => {
    after.mock.calls.find(([ms]) => ms === 600_000)?.[1]();
    await expect.poll(() => existsSync(`${where.directory}/lock/crashed`)).toBe(false);
    expect(await countCrashes(where.directory, deps.disk)).toBe(1);
  });
});

test('after a refused repair, starts verify all tables until the damage is gone (H-6)', async () => {
  const { where, deps, open } = await setUp();
  const oldest = await open(async ({ generations: { engine } }) => {
    await engine.endTable();
    const [{ path }] = engine.tables();
    // More than an ordinary start verifies.
    for (let key = 100; key < 230; key += 1)
      await engine.write([{ kind: 'put', key: `l${key}`, value: 'v'.repeat(2 ** 20) }]);
    await engine.endTable();
    return path;
  });
  flipBits(oldest, 3);
  const disk = Object.assign(new NodeDisk(), { space: () => Promise.resolve({ freeBytes: 0 }) });
  const repairing = DataDirectory.repair(where, new CorruptionError('a block'), { ...deps, disk });
  await expect(repairing).rejects.toThrow('0 are free');
  await expect(open(() => undefined)).rejects.toThrow(oldest);
  flipBits(oldest, 3);
  await open(() => undefined);
  expect(existsSync(`${where.directory}/lock/suspect`)).toBe(false);
});
