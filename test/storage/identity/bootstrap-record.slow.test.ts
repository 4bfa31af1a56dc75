import { describe, expect, test } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import type { Disk } from '../../../storage/disk/disk.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import {
  readBootstrapRecord,
  storeBootstrapRecord,
} from '../../../storage/identity/bootstrap-record.ts';
import type { BootstrapRecord } from '../../../storage/identity/bootstrap-record.ts';
import { withoutDirectorySync, passThrough } from '../../support/wal/faulty-disks.ts';
import type { OnDisk } from '../../support/wal/faulty-disks.ts';
import { CLUSTER_ID, NODE_ID } from '../../support/wal/log-fixtures.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';

const DIRECTORY = '/node';
const PATH = '/node/founding';
const member = { name: 'n1', peerAddress: 'localhost:1', grpcAddress: 'localhost:2' };
const record: BootstrapRecord = {
  clusterId: CLUSTER_ID,
  membership: { voters: [NODE_ID], learners: [], members: new Map([[NODE_ID, member]]) },
  stampedAt: asWallMs(1_700_000_000_000),
};

async function newDisk(seed: number): Promise<SimDisk> {
  const disk = new SimDisk(seed);
  await disk.makeDirectory(DIRECTORY);
  return disk;
}

/** Reads or stores the record. Returns true if the node could now announce it to its peers. */
async function canAnnounce(disk: Disk): Promise<boolean> {
  try {
    const stored = await readBootstrapRecord(DIRECTORY, { disk });
    if (stored === undefined) await storeBootstrapRecord(DIRECTORY, record, { disk });
    return true;
  } catch {
    return false;
  }
}

/** Interrupts a bootstrap twice, at every pair of operations. Returns the pairs that lost an announced record. */
async function findLostRecords(
  onDisk: OnDisk,
  arm: (disk: SimDisk, n: number) => void,
): Promise<readonly string[]> {
  const lost: string[] = [];
  for (let first = 1; first <= 8; first += 1) {
    for (let second = 1; second <= 8; second += 1) {
      const disk = await newDisk(first);
      const wasAnnounced: boolean[] = [];
      for (const n of [first, second]) {
        arm(disk, n);
        wasAnnounced.push(await canAnnounce(onDisk(disk)));
        disk.crash(n === first ? 'process crash' : 'power loss', 8 * first + second);
      }
      disk.crash('power loss', 8 * first + second);
      const left = await readBootstrapRecord(DIRECTORY, { disk });
      if (wasAnnounced.includes(true) && left === undefined) {
        lost.push(`operations ${first} and ${second}`);
      }
      expect([undefined, record]).toContainEqual(left);
    }
  }
  return lost;
}

describe('the bootstrap record', () => {
  test('is absent until stored, then reads back unchanged', async () => {
    const disk = await newDisk(1);
    expect(await readBootstrapRecord(DIRECTORY, { disk })).toBeUndefined();
    await storeBootstrapRecord(DIRECTORY, record, { disk });
    expect(await readBootstrapRecord(DIRECTORY, { disk })).toEqual(record);
  });

  test('survives any crash or disk fault once it has been announced', async () => {
    expect(await findLostRecords(passThrough, (disk, n) => disk.crashAtNth(n))).toEqual([]);
    for (const fault of ['I/O error', 'no space', 'short write', 'failed sync'] as const) {
      expect(await findLostRecords(passThrough, (disk, n) => disk.failNth(n, fault))).toEqual([]);
    }
    expect(
      await findLostRecords(withoutDirectorySync, (disk, n) => disk.crashAtNth(n)),
    ).not.toEqual([]);
  });

  test('is durable after a read, even if it was only in the page cache', async () => {
    for (let seed = 1; seed <= 40; seed += 1) {
      const disk = await newDisk(seed);
      disk.failNth(5, 'failed sync');
      await expect(storeBootstrapRecord(DIRECTORY, record, { disk })).rejects.toThrow(
        'cannot sync',
      );
      disk.crash('process crash', seed);
      expect(await readBootstrapRecord(DIRECTORY, { disk })).toEqual(record);
      disk.crash('power loss', seed);
      expect(await readBootstrapRecord(DIRECTORY, { disk })).toEqual(record);
    }
  });

  test('is rejected if any bit is flipped', async () => {
    const disk = await newDisk(1);
    await storeBootstrapRecord(DIRECTORY, record, { disk });
    const bits = 8 * (disk.contents(PATH) ?? new Uint8Array()).length;
    for (let bit = 0; bit < bits; bit += 1) {
      disk.flipBit(PATH, bit);
      const reading = readBootstrapRecord(DIRECTORY, { disk });
      await expect(reading).rejects.toThrow(CorruptionError);
      await expect(reading).rejects.toThrow('restore the file from a copy');
      disk.flipBit(PATH, bit);
    }
  });
});
