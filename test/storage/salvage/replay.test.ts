import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { silentLogger } from '../../../base/logger.ts';
import { Losses, writeState } from '../../../storage/index.ts';
import { textOfBytes, userDataPrefix } from '../../../storage/kv/model/keyspace.ts';
import { patchState } from '../../../storage/kv/salvage-patches.ts';
import { replayLog } from '../../../storage/salvage/replay.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { DrivenMachine, term } from '../../support/storage/driven-machine.ts';
import { atomic, entryOf, setOf, u64 } from '../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';
import { CheckedEngine } from '../../../storage/kv/checked-engine.ts';
import { countOf } from '../kv/results/results-fixture.ts';

const set = (name: string, value = 1n) => atomic({ mutations: [setOf([name], u64(value))] });
const clear = (name: string) =>
  atomic({
    mutations: [{ kind: 'deleteRange', key: encodeKey([name]), end: encodeKey([name, 0]) }],
  });

/** Returns a stored state whose versionstamps have jumped twice, and the entries that follow that state. */
async function writeHistory() {
  const driven = await DrivenMachine.open();
  driven.apply({
    kind: 'raiseClusterVersion',
    term,
    version: 5,
    reading: { clockMs: 2 ** 41, random: 1 },
  });
  driven.apply({ ...set('deleted'), importedIndex: 2 ** 50 });
  driven.apply(clear('revived'));
  const [records, directory] = [driven.machine.openRecords(), new MemoryDirectory()];
  const { mark } = records;
  await writeState(
    directory.engine,
    { mark, clusterVersion: 5 },
    records.read({ batchBytes: 100_000 }),
  );
  records.close();
  const { versionstamp } = driven.apply(set('checked'));
  const checks = [{ key: encodeKey(['checked']), versionstamp }];
  const tail = [
    set('checked'),
    { ...set('checked', 2n), checks },
    set('revived'),
    clear('deleted'),
  ];
  return { directory, entries: tail.map((command, at) => entryOf(mark.index + 1 + at, command)) };
}

test.each([
  ['mjumps', 'damaged'],
  ['mjumps', 'gone'],
  ['mjumps', 'older'],
  ['mjumps', 'intact'],
  ['mslot\0\0\0\0', 'damaged'],
  ['mslot\0\0\0\0', 'gone'],
  ['mspace\0\0\0\0', 'intact'],
])(
  'if the suspect record %j is %s, a replayed write takes effect or is named (S-20)',
  async (key, fault) => {
    const { directory, entries } = await writeHistory();
    const [{ engine }, losses] = [directory, new Losses()];
    if (fault === 'damaged')
      await engine.write([{ kind: 'put', key, value: `${engine.get(key)}1` }]);
    else losses.add([key, key]);
    if (fault === 'gone') await engine.write([{ kind: 'delete', key }]);
    if (fault === 'older')
      await new CheckedEngine(engine, 'mapplied').write([
        { kind: 'put', key, value: '0 0 0+0 1+9' },
      ]);
    await patchState(engine, { losses, copy: undefined });
    const salvaged = await DrivenMachine.open(directory);
    const deps = { clock: immediateClock, logger: silentLogger, losses };
    await replayLog(salvaged.machine, { entriesAfter: () => [entries] }, deps);

    expect(['revived', 'deleted'].map((name) => countOf(salvaged, name))).toEqual([1, 0]);
    expect(countOf(salvaged, 'checked')).toBeGreaterThanOrEqual(fault === 'intact' ? 2 : 1);
    expect(losses.overlapsPrefix(userDataPrefix(0) + textOfBytes(encodeKey(['checked'])))).toBe(
      true,
    );
  },
);
