/** What an import must not do without being asked: repeat a job, overwrite a key, or lose the order of a log. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, test, vi } from 'vitest';
import { kvMethods } from '../../../api/methods.ts';
import { decodeKey, encodeKey } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { replaceFile } from '../../../cmd/kv/blob-files.ts';
import { Scratch, writeFile } from '../../../tools/transfer/index.ts';
import { temporaryDirectory } from '../../storage/backup/samples.ts';
import { bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { messageLine, typedLine } from './fixtures.ts';
import { openMemoryDatabase } from './memory-database.ts';

const linesOf = (count: number) => Array.from({ length: count }, (_, at) => typedLine(at)).join('');
const lineOf = (...key: string[]) => `${JSON.stringify({ key, value: 1 })}\n`;
const modeOf = (path: string) => statSync(path).mode & 0o777;

describe('messages', () => {
  const file = messageLine(1) + messageLine(2) + messageLine(1);

  test.each(['fail', 'skip', 'overwrite'] as const)(
    'a second import with %s enqueues only what is new, also after the others were handled',
    async (ifExists) => {
      const { load, queues } = await openMemoryDatabase();
      await load(file);
      expect(await queues.purge('')).toBe(3);
      expect(await load(file, { ifExists, isDryRun: true })).toContain('imported before: 3');
      const later = messageLine(3) + file + messageLine(1);
      expect(await load(later, { ifExists, restarts: true })).toContain('imported before: 3');
      expect(await queues.length('')).toBe(2);
    },
  );

  test('an import skips what a sync has enqueued', async () => {
    const { load, sync, queues } = await openMemoryDatabase();
    await sync(file);
    expect(await queues.purge('')).toBe(3);
    await load(file, { ifExists: 'skip' });
    expect(await queues.length('')).toBe(0);
  });

  test.each(['ndjson', 'sqlite'] as const)('a database skips its own, from %s', async (format) => {
    const { load, save, queues } = await openMemoryDatabase();
    const message = { payload: serialize(1), topic: 'mail', deduplicationKey: new Uint8Array() };
    for (const delayMs of [0, 60_000]) await queues.send({ ...message, delayMs });
    await load(await save(format), { ifExists: 'skip' });
    expect(await queues.length('mail')).toBe(2);
  });

  test('a run that stops between a commit and its records leaves them to the next', async () => {
    const { kv, load, queues } = await openMemoryDatabase();
    const call = kv.call.bind(kv);
    const failing = vi.spyOn(kv, 'call').mockImplementation(async (method, request) => {
      if (method === kvMethods.SetImportRecord) throw new Error('killed');
      return await call(method, request);
    });
    await expect(load(file)).rejects.toThrow('killed');
    failing.mockRestore();
    expect(await queues.purge('')).toBe(3);
    await load(file, { restarts: true });
    expect(await queues.length('')).toBe(0);
  });

  test('the id of a record never changes', async () => {
    const { kv, load } = await openMemoryDatabase();
    const call = vi.spyOn(kv, 'call');
    await load(messageLine(1, 'mail'));
    const [, request] =
      call.mock.calls.find(([method]) => method === kvMethods.SetImportRecord) ?? [];
    expect(request).toHaveProperty('id', 'm.678mxASUBJybm3-zOS1O.1');
  });
});

describe.each([3, 999])('a key that a client creates just before a commit of %i', (count) => {
  async function start() {
    const database = await openMemoryDatabase();
    const { kv } = database;
    const atomic = kv.atomic.bind(kv);
    vi.spyOn(kv, 'atomic').mockImplementation(async (write) => {
      if (write.mutations.length > count)
        await atomic({ checks: [], mutations: [setOf(['n', 2], bytesValue(7))] });
      return await atomic(write);
    });
    const valueOf = async (id: number) => (await kv.read([encodeKey(['n', id])])).entries[0]?.value;
    return { ...database, valueOf };
  }

  test('stops a plain import', async () => {
    const { load, valueOf } = await start();
    await expect(load(linesOf(count))).rejects.toThrow('the key ["n",2] exists');
    expect((await valueOf(2))?.encoding).toBe('bytes');
  });

  test('is the only one that is skipped', async () => {
    const { load, valueOf, items } = await start();
    await load(linesOf(count), { ifExists: 'skip' });
    expect((await valueOf(2))?.encoding).toBe('bytes');
    expect(await items()).toHaveLength(count);
  });
});

test('a false conflict of the empty range skips no entry', async () => {
  const { kv, load, items } = await openMemoryDatabase();
  const atomic = kv.atomic.bind(kv);
  let conflicts = 0;
  vi.spyOn(kv, 'atomic').mockImplementation(async (write) => {
    const at = write.checks.findIndex(({ range }) => range !== undefined);
    if (at === -1 || (conflicts += 1) > 1) return await atomic(write);
    return { kind: 'conflict', failedChecks: [at] };
  });
  await load(linesOf(200), { ifExists: 'skip' });
  expect([conflicts, (await items()).length]).toEqual([2, 200]);
});

describe.each(['load', 'sync'] as const)('a %s of keys from Deno Deploy', (how) => {
  const stamp = '01000000a1b2c3d40000';

  test.each([stamp, '01000000a1b2c3d40007', `paid:${stamp}`])(
    'writes nothing until %s is mapped or kept',
    async (part) => {
      const line = lineOf('the log', part);
      const [one, other] = [await openMemoryDatabase(), await openMemoryDatabase()];
      await expect(one[how](linesOf(1100) + line)).rejects.toThrow(
        /--map-versionstamps .*the log.*--keep/,
      );
      expect(await one.items()).toEqual([]);
      await one[how](line, { mappedPrefixes: [encodeKey(['the log'])] });
      await other[how](line, { keepsVersionstamps: true });
      const keys = [...(await one.items()), ...(await other.items())].map(({ key }) =>
        decodeKey(key),
      );
      expect(keys).toMatchObject([
        { parts: ['the log', part.replace('0100', '0001')] },
        { parts: ['the log', part] },
      ]);
    },
  );

  test('asks about a prefix that is not mapped, and not about a random id', async () => {
    const database = await openMemoryDatabase();
    const file = lineOf('a', stamp) + lineOf('b', stamp) + lineOf('c', '0100aaaaaaaaaaaaaaaa');
    await expect(database[how](file, { mappedPrefixes: [encodeKey(['a'])] })).rejects.toThrow(
      'add --map-versionstamps b/, which',
    );
  });
});

describe.runIf(process.platform !== 'win32')('only its owner can read', () => {
  test.each([
    ['out.ndjson', 'ndjson'],
    ['out.csv', 'csv'],
    ['out.sqlite3', 'sqlite'],
    ['out.sqlite3.gz', 'sqlite'],
  ] as const)('the export %s', async (name, format) => {
    const path = join(temporaryDirectory(), name);
    await writeFile(path, Readable.from([]), { format, notes: new Set(), mayReplace: false });
    expect(modeOf(path)).toBe(0o600);
  });

  test('a temporary file, and the file of a blob', async () => {
    const scratch = new Scratch(temporaryDirectory());
    const blob = `${scratch.path}.blob`;
    await replaceFile(blob, { onInterrupt: () => () => undefined }, (write) => write(Buffer.of(1)));
    expect([modeOf(scratch.path), modeOf(blob)]).toEqual([0o600, 0o600]);
    scratch.remove();
  });
});
