/** The chunks of an inline blob belong to the change of their header. */
import { expect, test } from 'vitest';
import { encodeKey, inlineBlob, inlineChunkKeys } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { splitBlob } from '../../../tools/transfer/blobs.ts';
import { encodeItems } from '../../../tools/transfer/index.ts';
import type { Entry, Pages } from '../../../tools/transfer/item.ts';
import { openMemoryDatabase } from './memory-database.ts';

const key = encodeKey(['file']);
const header = { kind: 'entry', key, expireAtMs: undefined } as const;
const valueAt = (...parts: string[]): Entry => ({
  ...header,
  key: encodeKey(parts),
  value: { encoding: 'v8', bytes: serialize(1) },
});

function inline(bytes: number): readonly Entry[] {
  const { layout, chunkBytes } = inlineBlob;
  const chunks = inlineChunkKeys(key)
    .slice(0, Math.ceil(bytes / chunkBytes))
    .map((each, at): Entry => {
      const data = Buffer.alloc(Math.min(chunkBytes, bytes - at * chunkBytes), 1);
      return { ...header, key: each, value: { encoding: 'bytes', bytes: data } };
    });
  const value = { encoding: 'v8', bytes: serialize({ blob: layout, bytes }) } as const;
  return [{ ...header, value }, ...chunks];
}

async function fileOf(layout: 'inline' | 'uploaded', bytes: number, isLast: boolean) {
  const pages = async function* (): Pages {
    yield ['a', 'b', 'c', 'd'].map((name) => valueAt(name));
    if (layout === 'inline') yield inline(bytes);
    else yield* splitBlob(header, bytes, [Buffer.alloc(bytes, 2)]);
    if (!isLast) yield [valueAt('file', 'title'), valueAt('z')];
  };
  const file = encodeItems(pages(), { format: 'ndjson', notes: new Set() });
  return Buffer.concat(await Array.fromAsync(file));
}

const withoutStamps = (file: Buffer) => file.toString().replaceAll(/"versionstamp":"\w+"/g, '');

test.each([
  ['uploaded', 730_000, true, false],
  ['uploaded', 730_000, false, true],
  ['uploaded', 0, true, true],
  ['inline', 70_000, false, false],
] as const)(
  'an inline blob becomes an %s blob of %i bytes, with deletes: %s',
  async (layout, bytes, deletes, isLast) => {
    const [synced, loaded] = [await openMemoryDatabase(), await openMemoryDatabase()];
    await synced.sync(await fileOf('inline', 140_000, isLast));
    const file = await fileOf(layout, bytes, isLast);
    await synced.sync(file, { deletes });
    // A wrong tally would refuse this pass.
    await synced.sync(file, { deletes });
    await loaded.load(file);
    const [copy, expected] = [await synced.save('ndjson'), await loaded.save('ndjson')];
    expect(withoutStamps(copy) === withoutStamps(expected)).toBe(true);
  },
);
