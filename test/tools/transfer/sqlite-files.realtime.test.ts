/** Windows cannot remove an open file. On Linux, /proc shows what is open. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Message, Pages } from '../../../tools/transfer/item.ts';
import { SqliteFile } from '../../../tools/transfer/sqlite/file.ts';
import { SqliteReader } from '../../../tools/transfer/sqlite/reader.ts';
import { schema } from '../../../tools/transfer/sqlite/schema.ts';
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
    const pages = reader.read(new Uint8Array())[Symbol.asyncIterator]();
    await pages.next();
    reader.close();
    expect(openFilesBelow(path)).toEqual([]);
    expect(await pages.return?.()).toMatchObject({ done: true });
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

const readAll = async (path: string) => {
  const reader = new SqliteReader(path, new Set());
  onTestFinished(() => reader.close());
  return await collect(reader.read(new Uint8Array()));
};

test('an empty value and the largest versionstamp survive, and no journal is written', async () => {
  const path = join(temporaryDirectory(), 'out');
  const versionstamp = Buffer.from('7fffffffffffffff0000', 'hex');
  const entry = { kind: 'entry', key: Buffer.of(2, 97, 0), versionstamp } as const;
  async function* pages(): Pages {
    yield await Promise.resolve([
      { ...entry, value: { encoding: 'bytes', bytes: new Uint8Array() } },
    ]);
    expect(readdirSync(dirname(path))).toEqual(['out']);
  }
  await writeSqlite(path, pages(), new Set());
  expect(await readAll(path)).toMatchObject([{ ...entry, value: { bytes: Buffer.of() } }]);
});

test('an integer above 2⁵³ is rounded', async () => {
  const path = await written(`update queue set ts = ${2n ** 60n + 1n}`);
  expect((await readAll(path))[0]).toMatchObject({ dueMs: 2 ** 60 });
});

test('a file that a program has open is read with its log, as of one moment', async () => {
  const path = await written();
  const program = new SqliteFile(path);
  onTestFinished(program.close);
  program.exec('pragma journal_mode = wal; delete from queue where rowid > 3');
  const reader = new SqliteReader(path, new Set());
  onTestFinished(() => reader.close());
  program.exec('delete from queue');
  expect(await collect(reader.read(new Uint8Array()))).toHaveLength(3);
});

test('a file in UTF-16 is refused', () => {
  const path = join(temporaryDirectory(), 'wide');
  const file = new SqliteFile(path);
  file.exec(`pragma encoding = 'UTF-16'; ${schema}`);
  file.close();
  expect(() => new SqliteReader(path, new Set())).toThrow('not UTF-8');
});
