/** The state machine on a real LevelDB whose tables are inverted or damaged. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { userDataPrefix } from '../../../storage/kv/model/keyspace.ts';
import { encodeRecord } from '../../../storage/kv/model/record.ts';
import type { KvStateMachine } from '../../../storage/kv/state-machine.ts';
import {
  applyHistory,
  entriesOf,
  finishMigration,
  LAST,
  RAISED,
  stepMigration,
  valueAt,
} from '../../support/storage/format-5.ts';
import { bytesValue, openMachine } from '../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../support/storage/level-directory.ts';
import { invert, keysOf, openRawLevel } from '../../support/storage/level-inversion.ts';
import { metaOf, readAll } from '../../support/storage/machine-snapshots.ts';
import { TurningClock } from '../../support/manual-clock.ts';

function makeState() {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-repair-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const clock = new TurningClock();
  const use = async (work: (machine: KvStateMachine) => unknown, options = {}): Promise<void> => {
    const engineDirectory = await openLevelDirectory(directory);
    try {
      const machine = await openMachine(engineDirectory, clock, options);
      try {
        await work(machine);
      } finally {
        await machine.close();
      }
    } finally {
      await engineDirectory.close();
    }
  };
  return { path: join(directory, '0000000000000001'), clock, use };
}

const recordOf = (byte: number | undefined) =>
  byte === undefined ? undefined : encodeRecord(bytesValue(byte), '0'.repeat(20));

describe('a state that version 0.1.0 wrote', () => {
  const prefix = userDataPrefix(9);
  const { key, first } = keysOf(prefix);
  const lookUp = (machine: KvStateMachine) =>
    machine.get(9, Buffer.from(key.slice(prefix.length)))?.value.bytes[0];

  /** `marker` is this build's lookup marker: absent if the build never ran, stale if the node was downgraded. */
  async function makeInverted(versions: {
    older?: number | undefined;
    newer?: number | undefined;
    marker?: string | undefined;
    isSplitOnly?: boolean;
  }) {
    const state = makeState();
    await state.use(() => undefined);
    const level = await openRawLevel(state.path);
    const openView = () => {
      const snapshot = level.snapshot();
      return async () => await snapshot.close();
    };
    const { older, newer, marker, isSplitOnly = false } = versions;
    await invert(level, {
      prefix,
      older: recordOf(older),
      newer: recordOf(newer),
      openView,
      isSplitOnly,
    });
    expect(level.getSync(key)).toBe(recordOf(isSplitOnly ? newer : older));
    await level.close();
    await state.use((machine) => applyHistory(machine, 1));
    const again = await openRawLevel(state.path);
    await (marker === undefined ? again.del('llookups') : again.put('llookups', marker));
    expect(again.getSync(key)).toBe(recordOf(isSplitOnly ? newer : older));
    await again.close();
    return state;
  }

  test.each([
    { older: 1, newer: 2 },
    { older: undefined, newer: 2 },
    { older: 1, newer: undefined },
    { older: 1, newer: 2, marker: '0' },
  ])('is repaired before it is read, once: %j', async (versions) => {
    const { use } = await makeInverted(versions);
    await use((machine) => {
      expect(lookUp(machine)).toBe(versions.newer);
      applyHistory(machine, 3);
    });
    const tables = vi.spyOn(LevelEngine.prototype, 'tables');
    onTestFinished(() => tables.mockRestore());
    await use((machine) => expect(lookUp(machine)).toBe(versions.newer));
    expect(tables).not.toHaveBeenCalled();
  });

  test('is repaired at the next start if the repair is interrupted', async () => {
    const { use } = await makeInverted({ older: 1, newer: 2 });
    const write = vi
      .spyOn(LevelEngine.prototype, 'write')
      .mockRejectedValueOnce(new Error('power loss'));
    onTestFinished(() => write.mockRestore());
    await expect(use(() => undefined)).rejects.toThrow('power loss');
    await use((machine) => expect(lookUp(machine)).toBe(2));
  });

  test.each([
    ['is inverted by a later compaction without the repair', '1', 1],
    ['cannot be inverted after the repair', undefined, 2],
  ])('with a key in two tables of one level %s', async (_, marker, expected) => {
    const { path, use } = await makeInverted({ older: 1, newer: 2, marker, isSplitOnly: true });
    await use(() => undefined);
    const level = await openRawLevel(path);
    // Moves the first of the two tables down alone, as LevelDB does when a level is too large.
    await level.compactRange(`${prefix}A`, first);
    const found = level.getSync(key);
    await level.close();
    expect(found).toBe(recordOf(expected));
  });
});

async function makeDamaged(last: number, find: Uint8Array, offset: number, suffix = '.ldb') {
  const state = makeState();
  await state.use(async (machine) => {
    applyHistory(machine, last);
    await finishMigration(machine, state.clock);
  });
  // LevelDB turns its log into a table when it is opened.
  await state.use(() => undefined);
  const [table = ''] = readdirSync(state.path).filter((name) => name.endsWith(suffix));
  const bytes = readFileSync(join(state.path, table));
  const at = bytes.indexOf(find);
  expect(at).toBeGreaterThan(0);
  bytes.writeUInt8(bytes.readUInt8(at + offset) ^ 1, at + offset);
  writeFileSync(join(state.path, table), bytes);
  return state;
}
const base64At = (index: number) => Buffer.from(Buffer.from(valueAt(index)).toString('base64url'));

describe('a flipped bit in a table or value file', () => {
  test.each([
    ['base64url', 20, base64At(20), '.ldb'],
    ['raw', 23, valueAt(23), '.values'],
  ])('in a %s value fails gets, lists and snapshots', async (_, index, stored, suffix) => {
    const { use } = await makeDamaged(LAST, stored, 50, suffix);
    await use(async (machine) => {
      expect(() => machine.get(0, encodeKey(['é', index]))).toThrow(CorruptionError);
      await expect(entriesOf(machine)).rejects.toThrow(CorruptionError);
      await expect(readAll(machine.openSnapshot(metaOf(machine)))).rejects.toThrow(CorruptionError);
    });
  });

  test('that turns a record into a deletion makes every snapshot fail before its last chunk', async () => {
    // The value is preceded by the record's 21-character header and LevelDB's 8-byte tag, which starts with the type.
    const { use } = await makeDamaged(RAISED - 1, base64At(8), -29);
    await use(async (machine) => {
      expect(machine.get(0, encodeKey(['é', 8]))).toBeUndefined();
      const source = machine.openSnapshot(metaOf(machine));
      await expect(readAll(source)).rejects.toThrow(CorruptionError);
      await expect(readAll(source)).rejects.toThrow(CorruptionError);
    });
  });

  test('in a state of version 0.1.0 is refused at the start, unless the state is salvaged', async () => {
    const { use, path, clock } = await makeDamaged(RAISED - 1, base64At(8), 50);
    const level = await openRawLevel(path);
    await level.del('llookups');
    await level.close();
    await expect(use(() => undefined)).rejects.toThrow(CorruptionError);
    const exportAll = async (machine: KvStateMachine) => {
      applyHistory(machine, RAISED);
      await machine.checkpoint();
      await stepMigration(machine, clock);
      expect((await entriesOf(machine)).length).toBeGreaterThan(20);
    };
    await use(exportAll, { toleratesDamage: true });
  });

  test('of format 4 gets no checksum from the migration', async () => {
    const { use, clock } = await makeDamaged(RAISED - 1, base64At(8), 50);
    await use(async (machine) => {
      applyHistory(machine, RAISED);
      await machine.checkpoint();
      await stepMigration(machine, clock);
      await expect(machine.checkpoint()).rejects.toThrow(CorruptionError);
      expect(machine.format).toBe('migrating');
    });
  });
});
