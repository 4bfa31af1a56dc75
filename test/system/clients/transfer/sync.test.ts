/** `kvorum import --sync` and `--verify` (F-3 to F-6). */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { chance, seededRandom } from '../../../../verify/sim/seeded-random.ts';
import { shareMoving } from '../../../support/transfer/moving.ts';
import { messageLine, typedLine } from '../../../tools/transfer/fixtures.ts';
import { setInlineBlob } from '../../../support/inline-blob.ts';

const start = shareMoving();
const draw = (random, min, max) => min + Math.floor(random.next() * (max - min + 1));

async function startSynced(count = 10, ...flags) {
  const moving = await start();
  for (let id = 0; id < count; id += 1) moving.hosted.set(['users', id], { id });
  expect(await moving.sync(...flags)).toContain(`${count} added`);
  return moving;
}

test('a repeat writes only differences, and deletes only on request', async () => {
  const { hosted, kv, sync, verify, stored, wanted } = await startSynced();
  const untouched = await kv.get(['users', 5]);
  hosted.set(['users', 1], 'changed');
  hosted.set(['users', 10], 7n);
  hosted.delete(['users', 0]);
  expect(await verify()).toMatch(
    /^exit 4: .*lacks the key \["users",10\]; .*differs for the key \["users",1\]; the source lacks the key \["users",0\]$/,
  );
  expect(await sync('--delete', '--dry-run')).toContain(
    'would sync 10 entries: 1 added, 1 changed, 1 deleted',
  );
  const kept = await sync();
  expect(kept).toContain('synced 10 entries: 1 added, 1 changed, 0 deleted');
  expect(kept).toContain('has 1 entry that the source lacks');
  expect(kept).toMatch(/read 10 entries and \d+ B from the source in .* s: about 2 read units/);
  expect(await sync('--delete')).toContain('0 added, 0 changed, 1 deleted');
  expect(await stored()).toEqual(wanted());
  expect(await kv.count({ prefix: [] })).toBe(10);
  expect(await kv.get(['users', 5])).toEqual(untouched);
  expect(await verify()).toContain('the database equals the source: 10 entries');
});

test.each([1, 2])(
  'passes follow any changes, also when they are stopped, with seed %d',
  async (seed) => {
    const random = seededRandom(seed);
    const { hosted, sync, stored, wanted } = await start();
    for (let round = 0; round < 6; round += 1) {
      for (let change = 0; change < 2000; change += 1) {
        const key = [draw(random, 0, 3), draw(random, 0, 1500)];
        if (chance(random, 0.3)) hosted.delete(key);
        else hosted.set(key, draw(random, 0, 3));
      }
      const stopsAt = hosted.seen.reads + draw(random, 2, 3);
      hosted.onRead = () => (hosted.seen.reads > stopsAt ? 503 : undefined);
      expect(await sync('--delete', '--source-wait', '0')).toMatch(/^exit 6/);
      hosted.onRead = () => undefined;
      expect(await sync('--delete')).toContain('synced');
      expect(await stored()).toEqual(wanted());
    }
  },
);

test('a pass that stops deletes nothing beyond what it has read', async () => {
  const { hosted, sync, stored } = await startSynced(3000);
  const [before, stopsAt] = [await stored(true), hosted.seen.reads + 1];
  hosted.onRead = () => (hosted.seen.reads > stopsAt ? 402 : undefined);
  expect(await sync('--delete')).toMatch(/^exit 2/);
  expect(await stored(true)).toEqual(before);
});

test('a repeat reads several ranges at once, each with one request', async () => {
  const { hosted, sync } = await startSynced(9500);
  const all = Promise.withResolvers();
  hosted.seen.reads = 0;
  hosted.onRead = () => (hosted.seen.reads === 11 && all.resolve(), all.promise);
  expect(await sync()).toContain('0 added, 0 changed');
  expect(hosted.seen.reads).toBe(11);
});

test.each([
  ['overwritten a key', (kv) => kv.set(['users', 1], 'new'), 'others wrote the key ["users",1]'],
  ['added a key', (kv) => kv.set(['orders'], 1), 'others wrote the key ["orders"]'],
  ['added a session', (kv) => kv.set(['s'], 1, { expireIn: 1e6 }), 'others wrote the key ["s"]'],
  ['deleted a key', (kv) => kv.delete(['users', 1]), 'others deleted keys: 1'],
  ['deleted a range', (kv) => kv.deleteRange({ prefix: ['users'] }), 'others deleted keys: 10'],
])('a repeat is refused after the application has %s', async (_, write, reason) => {
  const { hosted, kv, sync, stored, wanted } = await startSynced();
  hosted.set(['users', 2], 'late');
  await write(kv);
  const [before, { reads }] = [await stored(true), { ...hosted.seen }];
  for (const flags of [[], ['--delete'], ['--dry-run']]) {
    const result = await sync(...flags);
    expect(result).toMatch(/^exit 4: .*nothing was imported/);
    expect(result).toContain(reason);
  }
  expect([await stored(true), hosted.seen.reads]).toEqual([before, reads]);
  expect(await sync('--delete', '--discard-changes')).toContain('synced');
  expect(await stored()).toEqual(wanted());
  expect(await sync('--delete')).toContain('0 added, 0 changed, 0 deleted');
});

test.each([
  ['a key that the pass changes', ['users', 2], {}],
  ['a key that the pass adds', ['users', 20], {}],
  ['another key', ['users', 1], {}],
  ['a session that the pass changes', ['sessions', 1], { expireIn: 1e6 }],
  ['a new session', ['sessions', 2], { expireIn: 1e6 }],
])('a write of %s during a pass is kept, and refuses the next pass', async (_, key, options) => {
  const { hosted, kv, sync } = await start();
  const flags = ['--delete', '--expire', 'sessions/=1h'];
  for (const each of [
    ['sessions', 1],
    ['users', 1],
    ['users', 2],
  ])
    hosted.set(each, 'first');
  await sync(...flags);
  for (const each of [
    ['sessions', 1],
    ['users', 2],
    ['users', 20],
  ])
    hosted.set(each, 'late');
  // After the pass has listed the database, and before it has read these keys.
  hosted.set(['a'], 0);
  hosted.onRead = async ({ page }) => {
    hosted.onRead = async () => {
      hosted.onRead = () => undefined;
      await kv.set(key, 'application', options);
    };
    return page({}, hosted.entries.slice(0, 1));
  };
  for (let pass = 0; pass < 2; pass += 1) {
    expect(await sync(...flags)).toMatch(/^exit 4: .*(?:others|another client) wrote/);
    expect((await kv.get(key)).value).toBe('application');
  }
});

test('the first pass overwrites no key that others write meanwhile', async () => {
  const { hosted, kv, sync } = await start();
  hosted.set(['a'], 'source');
  hosted.onRead = async () => void (await kv.set(['a'], 'application'));
  expect(await sync()).toMatch(/^exit 4/);
  expect((await kv.get(['a'])).value).toBe('application');
});

test('a pass with --discard-changes that fails leaves the database protected', async () => {
  const { hosted, kv, sync } = await start();
  hosted.set(['a'], 1);
  await kv.set(['production'], 1);
  hosted.onRead = () => 503;
  expect(await sync('--discard-changes', '--source-wait', '0')).toMatch(/^exit 6/);
  hosted.onRead = () => undefined;
  expect(await sync('--delete')).toContain('no --sync of this prefix wrote');
});

test('a partial list deletes nothing', async () => {
  const { run, path, kv } = await start();
  const sync = (keys, cursor) => {
    const entries = keys.map((key) => ({ key: [key], value: 1 }));
    writeFileSync(path('list.json'), JSON.stringify({ entries, cursor }));
    return run('import', path('list.json'), '--sync', '--delete');
  };
  expect(await sync(['a', 'b'], '')).toContain('2 added');
  expect(await sync(['a'], 'AmEA')).toMatch(/^exit 4: .*only a part/);
  expect(await kv.count({ prefix: [] })).toBe(2);
});

test('another source, an empty source, and a database with other data are refused', async () => {
  const { hosted, sync, stored } = await startSynced();
  const [before, { databaseId }] = [await stored(true), hosted];
  hosted.databaseId = crypto.randomUUID();
  expect(await sync()).toContain(`the last pass read another source: the database ${databaseId}`);
  hosted.databaseId = databaseId;
  expect(await sync('--prefix', 'users/')).toContain('a shorter --prefix, or none');
  hosted.entries.length = 0;
  expect(await sync('--delete')).toMatch(/^exit 4: .*the source is empty/);
  expect(await stored(true)).toEqual(before);
  expect(await sync('--delete', '--discard-changes')).toContain('10 deleted');
});

test('a prefix leaves the other keys to the application', async () => {
  const { hosted, kv, sync } = await startSynced(10, '--prefix', 'users/');
  await kv.set(['orders', 1], 1);
  hosted.delete(['users', 3]);
  expect(await sync('--prefix', 'users/', '--delete')).toContain('1 deleted');
  expect(await kv.count({ prefix: [] })).toBe(10);
});

test('an index keeps its keys, and follows a unique value to another key', async () => {
  const { hosted, kv, sync, verify } = await startSynced();
  await kv.createIndex('by_id', { on: ['users'], fields: ['id'], unique: true });
  hosted.set(['by_id', 9], 'kept by hand');
  hosted.delete(['users', 9]);
  hosted.set(['users', -1], { id: 9 });
  for (let id = 100; id < 300; id += 1) hosted.set(['users', 0, id], { id });
  expect(await sync('--delete')).toContain('201 added, 0 changed, 1 deleted');
  expect((await kv.get(['by_id', 9])).value).toEqual({ id: 9 });
  expect(await verify()).toContain('equals');
  hosted.set(['users', 20], { id: 1 });
  expect(await sync()).toMatch(/^exit 4: .*the key \["users",20\] cannot be imported/);
});

test('the longest prefix gives the expiry, and a repeat does not extend it', async () => {
  const flags = ['--expire', 'users/=1h', '--expire', '["users",3]=2d'];
  const { hosted, kv, sync, verify } = await startSynced(10, ...flags);
  const expiries = () =>
    Promise.all(
      [2, 3].map(async (id) => (await kv.get(['users', id], { withExpiry: true })).expireAt),
    );
  const before = await expiries();
  expect(before.map((at) => Math.round((at - Date.now()) / 3_600_000))).toEqual([1, 48]);
  hosted.set(['other'], 1);
  expect(await sync(...flags)).toContain('1 added, 0 changed');
  expect(await expiries()).toEqual(before);
  expect(await verify()).toContain('equals');
  const corrected = await sync('--expire', '["users",2]=7d', '--expire', 'typo=1h');
  expect(corrected).toContain('no effect for the key ["typo"]');
  expect((await expiries()).map((at) => at && Math.round((at - Date.now()) / 86_400_000))).toEqual([
    7,
    null,
  ]);
  expect(await sync('--expire', '1h')).toMatch(/^exit 2: .*needs a prefix and a time/);
});

test('a repeat doubles no message, and cancels those that the source has handled', async () => {
  const { run, path, database } = await start();
  const sync = (lines, ...flags) => {
    writeFileSync(path('a.ndjson'), lines.join(''));
    return run('import', path('a.ndjson'), '--sync', ...flags);
  };
  const lengths = async () => (await database.queues.stats()).map(({ messages }) => messages);
  const first = [
    messageLine(1),
    typedLine(2),
    messageLine(1),
    typedLine(1),
    messageLine(2, 'mail'),
  ];
  await database.kv.queues.send({ payload: Buffer.of(1), topic: '', delayMs: 0 });
  expect(await sync(first, '--delete')).toContain('the database has queued messages');
  await database.queues.purge('');
  expect(await sync(first)).toContain('messages: 3 enqueued');
  expect(await sync(first)).not.toContain('enqueued');
  expect(await lengths()).toEqual([2, 1]);
  const retried = messageLine(2, 'mail').replace('2020', '2021');
  const second = [typedLine(1), messageLine(1), retried, messageLine(3, 'mail')];
  expect(await sync(second, '--delete')).toContain('messages: 1 enqueued, 1 cancelled');
  expect(await lengths()).toEqual([1, 2]);
  expect(await sync(second, '--verify')).toContain('equals');
  const dueAt = new Date(Date.now() + 86_400_000);
  second[1] = messageLine(1).replace('2020-01-01T00:00:00Z', dueAt.toISOString());
  expect(await sync(second, '--verify')).toMatch(/^exit 4: .*at another time: 1/);
  expect(await sync(second)).toContain('messages: 1 enqueued, 1 cancelled');
  expect(await database.queues.peek('', 9)).toMatchObject([{ dueMs: dueAt.getTime() }]);
  expect(await sync(second)).not.toContain('enqueued');
  expect(await sync([], '--delete')).toContain('the source is empty');
  await database.queues.purge('mail');
  expect(await sync(second)).toContain('others enqueued or handled messages');
});

test.each([
  ['as entries', setInlineBlob],
  ['by setBlob', (kv, key, bytes) => kv.setBlob(key, bytes)],
])('a lone small blob that is stored %s equals its copy', async (_, store) => {
  const to = await start();
  await using kv = await to.other.open();
  await store(kv, ['file'], randomBytes(70_000));
  await to.run('import', to.other.url);
  expect(await to.run('import', to.other.url, '--verify')).not.toMatch(/^exit/);
  await kv.deleteBlob(['file']);
});

test('blobs of another Kvorum are compared, and uploaded only if they differ', async () => {
  const to = await start();
  await using kv = await to.other.open();
  const from = { kv, url: to.other.url };
  const blobs = { inline: randomBytes(200_000), large: randomBytes(1_000_000), empty: Buffer.of() };
  const store = (name) =>
    name === 'inline'
      ? setInlineBlob(kv, [name], blobs[name])
      : kv.setBlob([name], new Blob([blobs[name]]));
  await Promise.all(Object.keys(blobs).map(store));
  await Promise.all(['a', 'z'].map((part) => from.kv.set(['large', part], 1)));
  const sync = () => to.run('import', from.url, '--sync', '--delete');
  expect(await sync()).toContain('5 entries: 5 added');
  expect(await sync()).toContain('0 added, 0 changed, 0 deleted');
  blobs.large[900_000] ^= 1;
  blobs.inline = blobs.inline.subarray(0, 70_000);
  await Promise.all(['large', 'inline'].map(store));
  expect(await to.run('import', from.url, '--verify')).toMatch(/^exit 4: .*differs/);
  expect(await sync()).toContain('0 added, 2 changed');
  for (const [name, bytes] of Object.entries(blobs))
    expect(bytes.equals((await to.kv.getBlob([name])).value)).toBe(true);
  expect(await sync()).toContain('0 added, 0 changed, 0 deleted');
});
