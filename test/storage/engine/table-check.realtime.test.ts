import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { EngineWrite } from '../../../storage/engine/engine.ts';
import { checkTable } from '../../../storage/engine/table-check.ts';
import { CorruptionError, IoError } from '../../../storage/errors.ts';
import { openLevelEngine } from '../../support/storage/level-directory.ts';
import { readOnlyFile } from '../../support/wal/read-only-file.ts';

/** Returns a table written by LevelDB, which flushes its log to a table on reopen. */
async function writeTable(writes: readonly EngineWrite[]): Promise<Uint8Array> {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-table-'));
  const first = await openLevelEngine(path);
  await first.write(writes);
  await first.close();
  const engine = await openLevelEngine(path);
  const tables = engine.tables();
  await engine.close();
  expect(tables).toHaveLength(1);
  const bytes = readFileSync(tables[0]?.path ?? '');
  expect(bytes.length).toBe(tables[0]?.sizeBytes);
  rmSync(path, { recursive: true });
  return bytes;
}

function put(count: number, valueLength: number): readonly EngineWrite[] {
  return Array.from({ length: count }, (_, at) => ({
    kind: 'put',
    // Keys that resemble a line of the table listing must not break its parser.
    key: `\n 1:1[${String(at).padStart(6, '0')}\u00ff`,
    value: 'x'.repeat(valueLength),
  }));
}

async function check(bytes: Uint8Array, chunkBytes: number): Promise<readonly number[]> {
  let openCount = 0;
  const disk = {
    open: async (path: string) => {
      openCount += 1;
      const onClose = (): void => {
        openCount -= 1;
      };
      return await Promise.resolve(readOnlyFile(path, bytes, onClose));
    },
  };
  const chunks: number[] = [];
  try {
    for await (const length of checkTable('/table', { disk, chunkBytes })) chunks.push(length);
  } finally {
    expect(openCount).toBe(0);
  }
  return chunks;
}

test('reads every block of a table in chunks of the requested size', async () => {
  const table = await writeTable(put(3000, 100));
  const whole = table.length - 48;
  for (const chunkBytes of [1000, 10_000, 64 * 1024]) {
    const chunks = await check(table, chunkBytes);
    expect(chunks.reduce((sum, length) => sum + length)).toBe(whole);
    expect(Math.max(...chunks)).toBeLessThanOrEqual(chunkBytes);
  }
  // Each value takes its own block.
  const long = await writeTable(put(5, 100_000));
  expect(Math.max(...(await check(long, 64 * 1024)))).toBe(64 * 1024);
});

test('detects a flipped bit anywhere in a table', async () => {
  const table = await writeTable(put(60, 100));
  // The footer's padding after the two handles is not checked.
  const footer = table.length - 48;
  const isPadding = (at: number): boolean =>
    at >= footer && at < table.length - 8 && table.subarray(at).findIndex((byte) => byte !== 0) > 0;
  let found = 0;
  for (let at = 0; at < table.length; at += 1) {
    if (isPadding(at)) continue;
    const bytes = table.slice();
    bytes[at] = (bytes[at] ?? 0) ^ (1 << (at % 8));
    await expect(check(bytes, 64 * 1024), `byte ${at}`).rejects.toBeInstanceOf(CorruptionError);
    found += 1;
  }
  expect(found).toBeGreaterThan(table.length - 40);
});

test.each([0, 47, 48, 4000])('detects a table truncated at byte %i', async (length) => {
  const table = await writeTable(put(60, 100));
  await expect(check(table.slice(0, length), 1000)).rejects.toThrow('the state is damaged: /table');
});

test('skips a table that was removed', async () => {
  const disk = {
    open: vi.fn<() => Promise<never>>().mockRejectedValue(new IoError('gone', { path: '/table' })),
  };
  const chunks = checkTable('/table', { disk, chunkBytes: 1000 });
  expect(await chunks.next()).toEqual({ done: true, value: undefined });
});
