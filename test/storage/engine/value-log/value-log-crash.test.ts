/** Writes and collections on a disk that loses power. After each crash the engine holds an exact prefix (D-4). */
import { expect, test } from 'vitest';
import { SimDisk, SimulatedCrash } from '../../../../verify/sim/disk/sim-disk.ts';
import { between, chance, pick, seededRandom } from '../../../../verify/sim/seeded-random.ts';
import type { Disk } from '../../../../storage/disk/disk.ts';
import { retryingDisk } from '../../../../storage/disk/retrying-disk.ts';
import type { EngineWrite } from '../../../../storage/engine/engine.ts';
import { openSimValueLog } from '../../../support/storage/large-values.ts';

const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const seeds = Array.from({ length: 30 }, (_, at) => at + 1);
const noPause = async () => await Promise.resolve();

/** Returns the number of files that were collected. Throws if a crash leaves a wrong state. */
async function run(seed: number, weaken: (disk: Disk) => Disk = (disk) => disk) {
  const random = seededRandom(seed);
  const disk = new SimDisk(seed);
  let [acknowledged, attempted] = [new Map<string, string>(), new Map<string, string>()];
  let collectedCount = 0;
  for (let life = 0; life < 8; life += 1) {
    const engine = await openSimValueLog(disk, 3000, { valueDisk: weaken });
    const holds = (model: typeof attempted) =>
      keys.every((key) => engine.get(key) === model.get(key));
    if (holds(attempted)) acknowledged = attempted;
    else if (!holds(acknowledged)) throw new Error(`seed ${seed}: the state is no prefix`);
    attempted = acknowledged;
    disk.crashAtNth(Math.floor(between(random, 1, 60)));
    const step = async () => {
      if (engine.fileLengths.size > 0 && chance(random, 0.3)) {
        if (await engine.collect(pick(random, [...engine.fileLengths.keys()]))) collectedCount += 1;
        return await engine.removeObsolete();
      }
      attempted = new Map(acknowledged);
      const writes = [pick(random, keys), pick(random, keys)].map((key): EngineWrite => {
        const isRaw = chance(random, 0.8);
        const value = `${random.next()}`.repeat(isRaw ? 40 : 1);
        if (chance(random, 0.15)) attempted.delete(key);
        else attempted.set(key, value);
        return attempted.has(key) ? { kind: 'put', key, value, isRaw } : { kind: 'delete', key };
      });
      await engine.write(writes);
      acknowledged = attempted;
    };
    try {
      for (;;) await step();
    } catch (error) {
      if (!(error instanceof SimulatedCrash)) throw error;
    }
    disk.crash(chance(random, 0.8) ? 'power loss' : 'process crash', seed * 100 + life);
  }
  return collectedCount;
}

test('no crash loses an acknowledged value', async () => {
  let collectedCount = 0;
  for (const seed of seeds) collectedCount += await run(seed);
  expect(collectedCount).toBeGreaterThan(100);
});

const plain = (disk: Disk) => retryingDisk(disk, async (_, attempt) => await attempt());

test.each<[string, (disk: Disk) => Disk]>([
  [
    'values',
    (disk) => ({
      ...plain(disk),
      open: async (path, options) => ({
        ...(await plain(disk).open(path, options)),
        sync: noPause,
      }),
    }),
  ],
  ['file names', (disk) => ({ ...plain(disk), syncDirectory: noPause })],
])('the check fails if %s are not synced', async (_, weaken) => {
  const all = async () => {
    for (const seed of seeds) await run(seed, weaken);
  };
  await expect(all()).rejects.toThrow(/no prefix|the state is damaged/);
});
