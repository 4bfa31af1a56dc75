import { expect, onTestFinished, test, vi } from 'vitest';
import { asLogIndex } from '../../../../base/brand.ts';
import { TextFiles } from '../../../../storage/engine/text-files.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { term } from '../../../support/storage/driven-machine.ts';
import { atomic, entryOf, openMachine, setOf } from '../../../support/storage/kv-fixture.ts';
import { checkedEntryOf } from '../../../support/storage/large-values.ts';
import { openLevelDirectory } from '../../../support/storage/level-directory.ts';
import { temporaryDirectory } from '../../backup/samples.ts';

test('after its fetch, a read of history with large values does not touch the disk', async () => {
  const directory = await openLevelDirectory(temporaryDirectory());
  const machine = await openMachine(directory, immediateClock);
  onTestFinished(async () => await machine.close());
  for (const version of [2, 3, 4, 5])
    machine.apply([entryOf(version - 1, { kind: 'raiseClusterVersion', term, version })]);
  const value = { bytes: new Uint8Array(9000).fill(7), encoding: 'bytes' } as const;
  machine.apply([
    checkedEntryOf(5, atomic({ mutations: [setOf(['a'], value), setOf(['b'], value)] })),
  ]);
  const [range, after] = [
    { slot: 0, start: Uint8Array.of(), end: Uint8Array.of(255) },
    asLogIndex(4),
  ];
  const expected = machine.changes.read(range, after);
  await machine.checkpoint();
  vi.spyOn(directory.engine, 'mayBlock').mockReturnValue(false);
  const fetch = vi.spyOn(directory.engine, 'fetch');
  const get = vi.spyOn(directory.engine, 'get');
  const read = vi.spyOn(TextFiles.prototype, 'read');
  onTestFinished(() => read.mockRestore());
  await machine.changes.fetch(range, after);
  expect(machine.changes.read(range, after)).toEqual(expected);
  expect([fetch, get, read].map(({ mock }) => mock.calls.length)).toEqual([2, 0, 0]);
});
