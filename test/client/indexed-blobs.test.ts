import { expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';

test('a small blob is read through an index key', async () => {
  await using kv = await openKv(':memory:');
  const [key, primaryKey, value] = [['sizes', 2, 'a'], ['files', 'a'], Uint8Array.of(1, 2)];
  const { versionstamp } = await kv.setBlob(primaryKey, value);
  await kv.createIndex('sizes', { on: ['files'], fields: ['bytes'] });
  expect(await kv.getBlob(key)).toEqual({ key, value, versionstamp });
  expect(await kv.getBlobStream(key, { withPrimaryKey: true })).toMatchObject({
    primaryKey,
    size: 2,
  });
  await kv.deleteRange({ prefix: primaryKey });
  for (const each of [key, primaryKey]) await expect(kv.getBlob(each)).rejects.toThrow('damaged');
}, 30_000);
