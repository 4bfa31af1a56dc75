import { expect, test } from 'vitest';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { readPeerStarts, storePeerStarts } from '../../../storage/identity/peer-starts.ts';
import type { PeerStarts } from '../../../storage/identity/peer-starts.ts';
import { nodeId } from '../../support/rpc/peer-nodes.ts';

const directory = '/node';
const starts: PeerStarts = new Map([
  [nodeId(2), { incarnation: 7, startedAtMs: 1_700_000_000_000, isRolledBack: false }],
  [nodeId(1), { incarnation: 3, startedAtMs: 5, isRolledBack: true }],
]);

async function newDisk(): Promise<SimDisk> {
  const disk = new SimDisk(1);
  await disk.makeDirectory(directory);
  return disk;
}

test('starts survive a power loss, in order', async () => {
  const disk = await newDisk();
  expect(await readPeerStarts(directory, { disk })).toEqual(new Map());
  await storePeerStarts(directory, starts, { disk });
  disk.crash('power loss', 1);
  expect([...(await readPeerStarts(directory, { disk }))]).toEqual([...starts]);
  await storePeerStarts(directory, new Map(), { disk });
  expect(await readPeerStarts(directory, { disk })).toEqual(new Map());
});

test('a damaged file is rejected by name', async () => {
  const disk = await newDisk();
  await storePeerStarts(directory, starts, { disk });
  disk.place('/node/peers', Buffer.from('kvorum peers 1\nstarts 12\ncrc 0\n'));
  const reading = readPeerStarts(directory, { disk });
  await expect(reading).rejects.toThrow(CorruptionError);
  await expect(reading).rejects.toThrow('/node/peers is damaged');
});
