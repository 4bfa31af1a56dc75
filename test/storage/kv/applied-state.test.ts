import { describe, expect, test } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import type { MemoryEngineContents } from '../../../storage/engine/memory-engine.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setEntry,
  setOf,
  valueOf,
} from '../../support/storage/kv-fixture.ts';

describe('applying', () => {
  test('makes writes visible at once and derives versionstamps from the log index (N-5)', async () => {
    const machine = await openMachine(new MemoryEngine(), immediateClock);
    const [first, second] = machine.apply([setEntry(1, 'a', 1), setEntry(2, 'b', 2)]);
    expect([valueOf(machine, 'a'), valueOf(machine, 'b')]).toEqual(['01', '02']);
    expect(first?.result).toEqual({
      kind: 'committed',
      versionstamp: Buffer.from('00000000000000010000', 'hex'),
    });
    expect(second?.result).toEqual({
      kind: 'committed',
      versionstamp: Buffer.from('00000000000000020000', 'hex'),
    });
    await machine.close();
  });

  test('returns no result for an entry without a command, and returns the origin of a command', async () => {
    const machine = await openMachine(new MemoryEngine(), immediateClock);
    const start = { ...setEntry(1, 'a'), kind: 'leaderStart', command: new Uint8Array() } as const;
    const origin = { nodeId: '00000000000000ab', incarnation: 2, requestId: 3 } as const;
    const tagged = entryOf(2, { ...atomic({}), origin: origin as never });
    expect(machine.apply([start, tagged])).toMatchObject([{}, { origin }]);
    expect(machine.lastApplied).toBe(2);
    await machine.close();
  });

  test('separates databases, and the key 1 from 1n', async () => {
    const machine = await openMachine(new MemoryEngine(), immediateClock);
    machine.apply([
      entryOf(1, atomic({ mutations: [setOf([1], bytesValue(1)), setOf([1n], bytesValue(2))] })),
      entryOf(2, { kind: 'createDatabase', id: '01234567-89ab-4cde-8f01-23456789abcd', name: 'a' }),
      entryOf(3, atomic({ database: 1, mutations: [setOf([1], bytesValue(3))] })),
    ]);
    const shown = (database: number, part: number | bigint): unknown =>
      machine.get(database, encodeKey([part]))?.value.bytes[0];
    expect([shown(0, 1), shown(0, 1n), shown(1, 1)]).toEqual([1, 2, 3]);
    await machine.close();
  });

  test('takes log time from entry timestamps and never moves it back (N-2)', async () => {
    const contents = { current: new Map() } satisfies MemoryEngineContents;
    const machine = await openMachine(new MemoryEngine(contents), immediateClock);
    machine.apply([
      { ...setEntry(1, 'a'), stampedAt: asWallMs(500) },
      { ...setEntry(2, 'a'), stampedAt: asWallMs(400) },
    ]);
    expect(machine.now).toBe(500);
    await machine.close();
    const again = await openMachine(new MemoryEngine(contents), immediateClock);
    expect([again.now, again.lastApplied, again.lastAppliedTerm]).toEqual([500, 2, 1]);
    await again.close();
  });

  test('throws on an undecodable command (N-7) and on a gap in the log', async () => {
    const machine = await openMachine(new MemoryEngine(), immediateClock);
    for (const hex of ['', 'ff', '0a00', '120612040a00107f']) {
      const entry = { ...setEntry(1, 'a'), command: Buffer.from(hex, 'hex') };
      expect(() => machine.apply([entry])).toThrow(CorruptionError);
    }
    expect(() => machine.apply([setEntry(2, 'a')])).toThrow('apply of entry 2 after entry 0');
    expect(machine.lastApplied).toBe(0);
    await machine.close();
  });

  test('applies a command that exceeds every client limit', async () => {
    const machine = await openMachine(new MemoryEngine(), immediateClock);
    const value = { bytes: new Uint8Array(3_000_000), encoding: 'bytes' } as const;
    const mutations = [{ kind: 'set', key: new Uint8Array(100_000).fill(5), value } as const];
    expect(machine.apply([entryOf(1, atomic({ mutations }))])[0]?.result?.kind).toBe('committed');
    await machine.close();
  });
});
