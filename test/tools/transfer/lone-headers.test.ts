/** A node lets an import set a blob's header, so the import itself must refuse a header without its content. */
import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { encodeKey, importMarkerPart } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import {
  encodeItems,
  readDatabase,
  readIntact,
  type Format,
} from '../../../tools/transfer/index.ts';
import { collect } from './fixtures.ts';
import { openMemoryDatabase } from './memory-database.ts';

const entry = (parts: (string | number)[], value: unknown) => ({
  kind: 'entry',
  key: encodeKey(parts),
  value: Buffer.isBuffer(value)
    ? ({ encoding: 'bytes', bytes: value } as const)
    : ({ encoding: 'v8', bytes: serialize(value) } as const),
});
const chunk = (number: number, bytes: number) =>
  entry(['f', 'kvorum.blob', number], Buffer.alloc(bytes, 7));
const header = entry(['f'], { blob: 1, bytes: 65_538 });
const inline = [header, entry(['f', 'a'], 1), chunk(0, 65_536), chunk(1, 2), entry(['f', 'z'], 1)];

async function fileOf(format: Format, entries: readonly object[]): Promise<Buffer> {
  const bytes = encodeItems(Readable.from([entries]), { format, notes: new Set() });
  return Buffer.concat(await Array.fromAsync(bytes));
}

/** Stores the entries as an earlier release could. */
async function start(entries: readonly ReturnType<typeof entry>[]) {
  const database = await openMemoryDatabase();
  const marker = encodeKey([importMarkerPart, 'x']);
  await database.kv.atomic({
    checks: [{ key: marker, versionstamp: undefined }],
    mutations: [
      ...entries.map(({ key, value }) => ({ kind: 'set', key, value }) as const),
      { kind: 'delete', key: marker },
    ],
  });
  return database;
}

describe.each(['load', 'sync'] as const)('a %s', (how) => {
  const forced = { ifExists: 'overwrite', deletes: true, discardsChanges: true } as const;

  describe.each(['sqlite', 'ndjson'] as const)('of %s', (format) => {
    test.each([
      ['an uploaded header', [entry(['f'], { blob: 2, bytes: 5 })]],
      ['an inline header', [header]],
      ['an inline header before other keys', [header, entry(['f', 'z'], 1), entry(['g'], 1)]],
      ['an inline blob without its end', [header, chunk(0, 65_536)]],
      ['an inline blob with a short chunk', [header, chunk(0, 9), chunk(1, 2)]],
    ])('refuses %s, and leaves the real blob', async (_, entries) => {
      const to = await start(inline);
      const before = await to.items();
      await expect(to[how](await fileOf(format, entries), forced)).rejects.toThrow(
        /the key \["f"\] is the header of a blob whose content is not in the source/,
      );
      expect(await to.items()).toEqual(expect.arrayContaining(before));
    });

    test('takes whole blobs, chunks that a deletion has left, and records with more fields', async () => {
      const entries = [
        ...inline.toSpliced(3, 0, entry(['f', 'kvorum.blob', 0.5], 1)),
        entry(['g'], { blob: 1, bytes: 5, a: 1 }),
        entry(['h'], { blob: 2, bytes: 5, a: 1 }),
        entry(['i', 'kvorum.blob', 0], Buffer.of(1)),
      ];
      const to = await openMemoryDatabase();
      await to[how](await fileOf(format, entries));
      expect(await to.items()).toHaveLength(entries.length);
    });
  });

  test.each([1, 2])('of a JSON document refuses the layout %i', async (blob) => {
    const to = await openMemoryDatabase();
    const text = JSON.stringify([{ key: ['f'], value: { blob, bytes: 5 } }]);
    await expect(to[how](text, forced)).rejects.toThrow('content is not in the source');
  });
});

test('an export names a header without content, which an import would refuse', async () => {
  const notes = new Set<string>();
  const from = await start([entry(['f'], { blob: 2, bytes: 5 })]);
  expect(await collect(readDatabase(from, new Uint8Array(), notes))).toHaveLength(1);
  expect([...notes].join()).toMatch(/\["f"\] .* an import will refuse/);
});

test('a salvage leaves out the header of an inline blob that has lost a chunk', async () => {
  const from = await start([header, chunk(1, 2)]);
  const salvage = {
    isOn: async () => await Promise.resolve(true),
    report: async () => await Promise.resolve({ lostKeys: [] }),
  };
  const notes = new Set<string>();
  const items = await collect(readIntact({ ...from, salvage }, new Uint8Array(), notes));
  expect(items).toHaveLength(1);
  expect(notes).toContain('lost to damage: the blob under the key ["f"]');
});
