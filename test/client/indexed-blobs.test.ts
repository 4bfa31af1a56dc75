import { expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';

const [key, primaryKey, value] = [['sizes', 2, 'a'], ['files', 'a'], Uint8Array.of(1, 2)];

test('a small blob is read through an index key', async () => {
  await using kv = await openKv(':memory:');
  const { versionstamp } = await kv.setBlob(primaryKey, value);
  await kv.createIndex('sizes', { on: ['files'], fields: ['bytes'] });
  expect(await kv.getBlob(key)).toEqual({ key, value, versionstamp });
  expect(await kv.getBlobStream(key, { withPrimaryKey: true })).toMatchObject({
    primaryKey,
    size: 2,
  });
  const user = await kv.asUser({ subject: 'ada', read: [['files']], write: [] });
  for (const each of [key, primaryKey]) expect((await user.getBlob(each)).value).toEqual(value);
}, 30_000);

test('a blob that is stored as entries is read through an index key', async () => {
  await using kv = await openKv(':memory:');
  const entries = kv.atomic().set(primaryKey, { blob: 1, bytes: 2 });
  const { versionstamp } = await entries.set([...primaryKey, 'kvorum.blob', 0], value).commit();
  await kv.createIndex('sizes', { on: ['files'], fields: ['bytes'] });
  for (const each of [key, primaryKey])
    expect(await kv.getBlob(each)).toEqual({ key: each, value, versionstamp });
  expect(await kv.getBlobStream(key, { withPrimaryKey: true })).toMatchObject({
    primaryKey,
    size: 2,
  });
  await kv.deleteRange({ prefix: primaryKey });
  for (const each of [key, primaryKey]) await expect(kv.getBlob(each)).rejects.toThrow('damaged');
}, 30_000);
