import { expect, test } from 'vitest';
import { asClusterId } from '../../../base/brand.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { finishSetAside, pruneSetAside, setAside } from '../../../storage/repair/set-aside.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const clusterId = asClusterId('a'.repeat(32));
const why = { clusterId, reason: 'damage' };
const files = ['/node/identity', '/node/state/CURRENT', '/node/wal/1'];

function prepare() {
  const disk = new SimDisk(1);
  for (const path of [...files, '/node/foreign']) disk.place(path, Buffer.from(path));
  return { disk, clock: new ManualClock() };
}

test('after a loss of power at any step, all files have moved or none', async () => {
  for (let seed = 0; seed < 200; seed++) {
    const { disk, clock } = prepare();
    disk.crashAtNth(1 + (seed % 20));
    await setAside('/node', why, { disk, clock }).catch(() => undefined);
    disk.crash('power loss', seed);
    await finishSetAside('/node', disk);
    const left = files.filter((path) => disk.contents(path) !== undefined);
    const moved = disk.paths().filter((path) => path.includes('/data/'));
    expect(['3 0', '0 3']).toContain(`${left.length} ${moved.length}`);
    expect(disk.paths()).toContain('/node/foreign');
  }
});

test.each([
  { owner: clusterId, days: 6, bytes: 1, isKept: true },
  { owner: clusterId, days: 8, bytes: 1, isKept: false },
  { owner: clusterId, days: 0, bytes: 1e15, isKept: false },
  { owner: asClusterId('b'.repeat(32)), days: 8, bytes: 1e15, isKept: true },
  { owner: undefined, days: 8, bytes: 1e15, isKept: true },
])(
  'a copy of $owner with $bytes bytes, after $days days',
  async ({ owner, days, bytes, isKept }) => {
    const { disk, clock } = prepare();
    const path = await setAside('/node', { ...why, clusterId: owner }, { disk, clock });
    clock.jump(days * 24 * 3_600_000);
    const directoryBytes = () => Promise.resolve(bytes);
    await pruneSetAside({ directory: '/node', clusterId }, { disk, clock, directoryBytes });
    expect(disk.paths().includes(`${path}/identity`)).toBe(isKept);
  },
);
