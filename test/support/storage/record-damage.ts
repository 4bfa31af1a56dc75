/** Injects damage that only a record's checksum reveals, as after LevelDB compacts a damaged table. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { onTestFinished } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { KvStateMachine, stateMachineDefaults } from '../../../storage/kv/state-machine.ts';
import { applyHistory, entriesOf, finishMigration, LAST } from './format-5.ts';
import { openLevelDirectory } from './level-directory.ts';
import { TurningClock } from '../manual-clock.ts';

/** Creates a closed LevelDB state whose records all have checksums. `use` opens it. */
export async function makeCheckedState(): Promise<{
  readonly path: string;
  readonly use: <T>(
    work: (machine: KvStateMachine) => T | Promise<T>,
    options?: object,
  ) => Promise<T>;
  readonly entries: readonly string[];
  readonly warnings: readonly unknown[];
}> {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-records-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const clock = new TurningClock();
  const warnings: unknown[] = [];
  const logger = { ...silentLogger, warn: (fields: unknown) => void warnings.push(fields) };
  const use = async <T>(work: (machine: KvStateMachine) => T | Promise<T>, options = {}) => {
    const engineDirectory = await openLevelDirectory(directory, 'toleratesDamage' in options);
    let machine: KvStateMachine | undefined;
    try {
      const deps = { directory: engineDirectory, clock, logger, onFatal: () => undefined };
      machine = await KvStateMachine.open({ ...stateMachineDefaults, ...options }, deps);
      return await work(machine);
    } finally {
      await machine?.close();
      await engineDirectory.close();
    }
  };
  const entries = await use(async (machine) => {
    applyHistory(machine, LAST);
    await finishMigration(machine, clock);
    return await entriesOf(machine);
  });
  return { path: join(directory, '0000000000000001'), use, entries, warnings };
}

/** Flips a bit in the `nth` record under `prefix` in the closed LevelDB at `path`. Returns its key. */
export async function damageRecord(path: string, prefix: string, nth = 0): Promise<string> {
  const level = new ClassicLevel<string, Buffer>(path, {
    valueEncoding: 'buffer',
    compression: false,
  });
  try {
    const [key, value] = (await level.iterator({ gte: prefix }).all())[nth] ?? [];
    if (value === undefined || key?.startsWith(prefix) !== true) throw new Error('no such record');
    value.writeUInt8(value.readUInt8(5) ^ 1, 5);
    await level.put(key, value);
    return key;
  } finally {
    await level.close();
  }
}
