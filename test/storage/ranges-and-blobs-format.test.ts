/** The golden directory has the history below, which leaves every kind of record of ranges and blobs. */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { asLogIndex } from '../../base/brand.ts';
import { encodeKey } from '../../api/model/index.ts';
import { DrivenMachine } from '../support/storage/driven-machine.ts';
import { bytesValue, setOf } from '../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../support/storage/level-directory.ts';
import { contentsOf } from '../support/storage/machine-snapshots.ts';

const golden = join(import.meta.dirname, 'golden/state-5-ranges-blobs');
const chunk = Buffer.from(Array.from({ length: 2500 }, (_, at) => at));
const key = encodeKey(['file']);

function applyHistory(driven: DrivenMachine): void {
  driven.commit(...[1, 2, 3, 4].map((number) => setOf([number], bytesValue(number))));
  driven.commit(
    { kind: 'deleteRange', key: encodeKey([1]), end: encodeKey([4]) },
    setOf([2], bytesValue(9)),
  );
  for (const data of [Uint8Array.of(0xff), chunk]) {
    driven.commit({ kind: 'setBlob', key, blob: driven.upload([data]), bytes: data.length });
  }
  driven.upload([Uint8Array.of(1)]);
}

async function summaryOf(driven: DrivenMachine) {
  const { machine } = driven;
  const everything = { slot: 0, start: new Uint8Array(), end: Uint8Array.of(255) };
  const changes = machine.changes.read(everything, asLogIndex(0));
  return {
    entries: await contentsOf(machine),
    keys: await driven.storedKeys('bdr'),
    chunk: machine.readBlobChunk(0, machine.findBlob(0, key)?.blob ?? 0, 0),
    commits: changes.kind === 'changes' && changes.commits,
    hash: machine.hashAt(machine.lastApplied),
  };
}

test('tombstones and blobs that an earlier build stored are read, and cleaned up with the same state hash', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kvorum-golden-'));
  onTestFinished(async () => await rm(directory, { recursive: true }));
  await cp(golden, directory, { recursive: true });
  const [stored, expected] = [
    await DrivenMachine.open(await openLevelDirectory(directory)),
    await DrivenMachine.openOld(),
  ];
  applyHistory(expected);
  expect(await summaryOf(stored)).toEqual({ ...(await summaryOf(expected)), chunk });
  for (const driven of [stored, expected]) {
    driven.now += 60_000;
    await driven.cleanUp();
  }
  expect(await summaryOf(stored)).toEqual(await summaryOf(expected));
  expect([stored.machine.tombstoneCount, stored.machine.blobCount]).toEqual([0, 1]);
  await stored.machine.close();
});
