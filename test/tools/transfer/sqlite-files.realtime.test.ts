/** Windows cannot remove an open file. On Linux, /proc shows what is open. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Message, Pages } from '../../../tools/transfer/item.ts';
import { SqliteFile } from '../../../tools/transfer/sqlite/file.ts';
import { SqliteReader } from '../../../tools/transfer/sqlite/reader.ts';
import { writeSqlite } from '../../../tools/transfer/sqlite/writer.ts';
import { temporaryDirectory } from '../../storage/backup/samples.ts';
import { openFilesBelow } from '../../support/open-files.ts';
import { collect } from './fixtures.ts';

const message: Message = {
  kind: 'message',
  topic: '',
  payload: Uint8Array.of(1),
  dueMs: 0,
  backoffMs: [],
  keysIfUndelivered: [],
};

async function* messages(failure?: Error): Pages {
  yield await Promise.resolve(Array.from({ length: 2000 }, () => message));
  if (failure !== undefined) throw failure;
}

async function written(change = ''): Promise<string> {
  const path = join(temporaryDirectory(), "it's 100% #1?.sqlite");
  await writeSqlite(path, messages(), new Set());
  const file = new SqliteFile(path);
  file.exec(change);
  file.close();
  return path;
}

describe.runIf(existsSync('/proc/self/fd'))('a SQLite file is closed', () => {
  test('after it was written and read', async () => {
    const path = await written();
    expect(openFilesBelow(path)).toEqual([]);
    const reader = new SqliteReader(path, new Set());
    expect(await collect(reader.read(new Uint8Array()))).toHaveLength(2000);
    expect(openFilesBelow(path)).toEqual([path]);
    reader.close();
    expect(openFilesBelow(path)).toEqual([]);
  });

  test('after a failed export', async () => {
    const path = join(temporaryDirectory(), 'out');
    await expect(writeSqlite(path, messages(new Error('lost')), new Set())).rejects.toThrow('lost');
    expect(openFilesBelow(path)).toEqual([]);
  });

  test('in the middle of a query', async () => {
    const path = await written();
    const reader = new SqliteReader(path, new Set());
    await reader.read(new Uint8Array())[Symbol.asyncIterator]().next();
    reader.close();
    expect(openFilesBelow(path)).toEqual([]);
  });

  test.each([
    ['drop table kv', 'has no tables of Deno KV'],
    ['update migration_state set version = 99', 'version 99'],
  ])('when it is refused after "%s"', async (change, problem) => {
    const path = await written(change);
    expect(() => new SqliteReader(path, new Set())).toThrow(problem);
    expect(openFilesBelow(path)).toEqual([]);
  });

  test('when it is damaged', () => {
    const path = join(temporaryDirectory(), 'damaged');
    writeFileSync(path, 'SQLite format 3\0'.padEnd(8192, 'x'));
    expect(() => new SqliteReader(path, new Set())).toThrow('SQLite cannot read it');
    expect(openFilesBelow(path)).toEqual([]);
  });
});
