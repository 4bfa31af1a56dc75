import { expect, test } from 'vitest';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { detachState, Losses } from '../../../storage/index.ts';
import { CheckedEngine } from '../../../storage/kv/checked-engine.ts';
import { patchState } from '../../../storage/kv/salvage-patches.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { neighbour, openGroups, storeOf } from '../../support/storage/every-record.ts';
import { openMachine } from '../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';

test("whichever records of a group's catalog are lost, a served database has the data", async () => {
  const store = await storeOf((await openGroups()).owner);
  const keys = [...store.keys()].filter((key) => key.startsWith('m')).toSorted();
  const ranges = keys.flatMap((key) => [
    ['j', key],
    [key, key],
    [key, 'z'],
  ]);
  for (const range of ranges) {
    const [losses, contents] = [new Losses(), { current: new Map<string, string>() }];
    losses.add(range);
    const engine = new MemoryEngine(contents);
    const checked = new CheckedEngine(engine, 'mapplied');
    checked.advanceTo('checked');
    const kept = [...store].filter(([key]) => !losses.overlaps([key, key]));
    await checked.write(kept.map(([key, value]) => ({ kind: 'put', key, value })));
    const isMarkCurrent = !losses.overlapsPrefix('mapplied');
    await patchState(engine, { losses, copy: { hasFormat5: true, hasHole: false, isMarkCurrent } });
    await detachState(engine, { indexAfter: (last) => last + 1000, stopsBackup: true });

    const machine = await openMachine(new MemoryDirectory(contents), immediateClock, {
      toleratesDamage: true,
    });
    const { catalog } = machine;
    const owner = catalog.slots.ownerOf(neighbour.slot);
    const isServed = catalog.isLive(owner) && catalog.directory.serves(owner);
    const isExplained =
      owner === neighbour.database || /replaced or moved/.test([...losses.notes].join());
    expect({ range, isServed, isExplained }).toEqual({ range, isServed: true, isExplained: true });
    await machine.close();
  }
});
