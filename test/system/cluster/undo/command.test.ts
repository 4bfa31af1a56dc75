/** What `kvorum undo` shows, leaves and refuses. */
import { cpSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { generateKey } from '../../../../storage/backup/index.ts';
import { FakeIo } from '../../../cmd/fake-io.ts';
import { runCommand } from '../../../cmd/run-command.ts';
import { waitForBackup } from '../../../support/cluster/drill-steps.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';
import { setInlineBlob } from '../../../support/inline-blob.ts';

let cluster, backups, identity;
let databaseCount = 0;

const matching = (pattern) => expect.stringMatching(pattern);
const kvorum = async (args, io = new FakeIo()) =>
  await runCommand([...args, '--endpoint', cluster.node('g1').endpoint, '--timeout', '30s'], {
    io,
  });

/** Returns a time that separates the commits before the call from those after it. */
async function nextTime() {
  const time = Date.now() + 3;
  await expect.poll(Date.now).toBeGreaterThan(time + 3);
  return new Date(time).toISOString();
}

/** Returns the options for the span in which `write` ran. */
const during = async (write) => {
  const from = await nextTime();
  await write();
  return ['--from', from, '--to', await nextTime()];
};

/** A new database, in the second group. */
async function openShop() {
  const database = `shop${(databaseCount += 1)}`;
  await cluster.createDatabase(database, 'g2');
  const kv = await openKv({ endpoints: [cluster.node('g2').endpoint], database });
  const undo = async (args, io = new FakeIo()) => {
    io.files.set('key', identity);
    const place =
      args.includes('--key') || args.includes('--prefix') ? [] : ['--prefix', 'orders/'];
    return await kvorum(['undo', ...place, '--db', database, '--identity', 'key', ...args], io);
  };
  const read = async () =>
    Object.fromEntries(
      (await Array.fromAsync(kv.list({ prefix: [] }))).map(({ key, value }) => [
        key.join('/'),
        value,
      ]),
    );
  return { database, kv, undo, read, [Symbol.asyncDispose]: () => kv[Symbol.asyncDispose]() };
}

beforeAll(async () => {
  cluster = await GroupCluster.start(2);
  backups = join(cluster.group('g1').directory, 'backups/');
});
afterAll(async () => await cluster.close());

test('without continuous backup, it refuses', async () => {
  const args = ['undo', '--prefix', 'orders/', '--from', '1m', '--to', 'now', '--dry-run'];
  expect(await kvorum(args)).toMatchObject({
    code: 3,
    stderr: matching(/continuous backup is off/),
  });
});

test.each([
  [['--from', '1m', '--to', '2m', '--yes'], '--from must be before --to'],
  [['--from', '00000000000000010000', '--to', 'now', '--yes'], 'is not a time such as'],
  [['--from', 'then', '--to', 'now', '--yes'], '"then" is not a time such as'],
  [['--from', '1m', '--to', 'now'], 'pass --yes'],
  [['--key', 'a', '--from', '1m', '--to', 'now'], 'cannot be used with'],
])('%j is a usage error', async (args, message) => {
  const { code, stderr } = await kvorum(['undo', '--prefix', 'orders/', ...args]);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

describe('with an encrypted backup', () => {
  beforeAll(async () => {
    const key = await generateKey();
    identity = key.identity;
    const started = await kvorum(['backup', 'start', backups, '--encrypt-to', key.recipient]);
    if (started.code !== 0) throw new Error(started.stderr);
    await cluster.createDatabase('first', 'g2');
    await waitForBackup(cluster.node('g1'));
    await waitForBackup(cluster.node('g2'), 'first');
  });

  test('it shows a preview, asks, keeps later writes, and undoes itself', async () => {
    await using shop = await openShop();
    const { kv, undo, read } = shop;
    for (const id of [1, 2, 3, 4])
      await kv.atomic().set(['orders', id], 'paid').set(['by_user', id], id).commit();
    const span = await during(async () => {
      for (const id of [1, 2, 3])
        await kv.atomic().delete(['orders', id]).delete(['by_user', id]).commit();
      await kv.set(['orders', 4], 'wrong');
      await kv.set(['orders', 5], 'wrong');
    });
    await kv.delete(['orders', 2]);
    const broken = await read();

    const io = Object.assign(new FakeIo(), { stdinIsTerminal: true, typed: 'n' });
    const declined = await undo(span, io);
    expect(declined.stderr.replaceAll(/\S+Z/g, 'T')).toMatchInlineSnapshot(`
      "Preview of 5 commits to keys under orders/ in the database shop1, from T to T

      Keys under orders/:
              2  to restore: orders/#1, orders/#3
              1  to revert: orders/#4
              1  to delete: orders/#5

      Other keys of the same commits:
              2  to restore: by_user/#1, by_user/#3

      Not undone, in 1 commit:
              1  written since: orders/#2
              1  committed with such a key: by_user/#2

      --partial splits these commits, and undoes up to 1 more key.

      error: nothing was changed
      "
    `);
    expect(io.questions).toEqual(['This will change 6 keys. Continue? [y/N] ']);
    expect((await undo([...span, '--dry-run'])).code).toBe(0);
    expect(await read()).toEqual(broken);

    const undoing = await during(async () => expect((await undo([...span, '--yes'])).code).toBe(4));
    const mended = await read();
    expect(Object.keys(mended).join(' ')).toBe(
      'by_user/1 by_user/3 by_user/4 orders/1 orders/3 orders/4',
    );
    expect(mended['orders/4']).toBe('paid');
    // A span with both the mistake and its undo has nothing left to do.
    const both = await undo([...span.slice(0, 2), '--to', 'now', '--only', 'sets', '--yes']);
    expect(both.stdout).toContain('An earlier undo has taken back 2 commits');

    expect((await undo([...undoing, '--yes'])).code).toBe(0);
    expect(await read()).toEqual(broken);
    await undo([...span, '--yes']);
    expect(await read()).toEqual(mended);
  });

  test('a shared counter keeps the commits, unless --partial is given', async () => {
    await using shop = await openShop();
    const { kv, undo, read } = shop;
    const remove = (id) => kv.atomic().delete(['orders', id]).increment(['count'], -1).commit();
    for (const id of [1, 2, 3]) await kv.set(['orders', id], id);
    const span = await during(async () => await Promise.all([remove(1), remove(2)]));
    await remove(3);
    const kept = await undo([...span, '--yes']);
    expect(kept).toMatchObject({ code: 4, stdout: matching(/--partial .* up to 2 more keys/) });
    expect(await read()).toEqual({ count: -3 });
    expect((await undo([...span, '--yes', '--partial'])).code).toBe(4);
    expect(await read()).toEqual({ count: -3, 'orders/1': 1, 'orders/2': 2 });
  });

  test('a deleted range stays with the counter of its commit, unless --partial is given', async () => {
    await using shop = await openShop();
    const { kv, undo, read } = shop;
    await kv.atomic().set(['orders', 1], 1).set(['orders', 2], 2).set(['count'], 2).commit();
    const span = await during(
      async () =>
        await kv
          .atomic()
          .deleteRange({ prefix: ['orders'] })
          .set(['count'], 0)
          .commit(),
    );
    await kv.atomic().set(['orders', 3], 3).set(['count'], 1).commit();
    expect((await undo([...span, '--yes'])).stdout).toMatch(/2 {2}committed with such a key/);
    expect(await read()).toEqual({ count: 1, 'orders/3': 3 });
    await undo([...span, '--yes', '--partial']);
    expect(await read()).toEqual({ count: 1, 'orders/1': 1, 'orders/2': 2, 'orders/3': 3 });
  });

  test('of a wider range, only the prefix or the key comes back', async () => {
    await using shop = await openShop();
    const { kv, undo, read } = shop;
    const all = { 'carts/1': 1, 'orders/1': 2, settings: 3, 'settings/theme': 4, 'users/1': 5 };
    for (const [path, value] of Object.entries(all)) await kv.set(path.split('/'), value);
    const span = await during(async () => await kv.deleteRange({ start: ['a'], end: ['z'] }));
    expect((await undo([...span, '--yes'])).code).toBe(0);
    expect(await read()).toEqual({ 'orders/1': 2 });
    expect((await undo([...span, '--yes', '--key', 'settings'])).stdout).toContain(
      'Keys named settings:',
    );
    expect(await read()).toEqual({ 'orders/1': 2, settings: 3 });
    expect((await undo([...span, '--yes', '--prefix', ''])).stdout).toContain('Keys anywhere:');
    expect(await read()).toEqual(all);
  });

  test('the chunks of a blob count neither as deletes nor as keys', async () => {
    await using shop = await openShop();
    const { kv, undo } = shop;
    const span = await during(async () => await kv.setBlob(['orders', 1], new Uint8Array()));
    const report = async (...args) =>
      JSON.parse((await undo([...span, '--dry-run', '--json', ...args])).stdout);
    expect(await report('--only', 'deletes')).toMatchObject({ commits: 0 });
    await kv.set(['orders', 1], 'paid');
    expect(await report()).toMatchObject({
      left: { writtenSince: { count: 1 }, tied: { count: 0 } },
    });
  });

  test('a wrong expiry is undone, and what has expired by itself stays away', async () => {
    await using shop = await openShop();
    const { kv, undo, read } = shop;
    await kv.set(['orders', 1], 'paid');
    await kv.set(['orders', 2], 'cart', { expireIn: 2000 });
    await kv.set(['orders', 'clock'], 0, { expireIn: 2000 });
    const span = await during(async () => {
      await kv.set(['orders', 1], 'paid', { expireIn: 1 });
      await kv.delete(['orders', 2]);
    });
    await expect.poll(read).toEqual({});
    expect((await undo([...span, '--yes'])).code).toBe(0);
    expect(await read()).toEqual({ 'orders/1': 'paid' });
  });

  test('a deleted range comes back key by key, with blobs of both layouts', async () => {
    await using shop = await openShop();
    const { kv, undo } = shop;
    await kv.createIndex('by_email', { on: ['orders'], fields: ['email'], unique: true });
    const [large, inline] = [Buffer.alloc(900_000, 'large'), Buffer.alloc(70_000, 'inline')];
    await Promise.all(
      Array.from({ length: 2500 }, (_, id) => kv.set(['orders', id], { email: `e${id}` })),
    );
    await kv.setBlob(['orders', 'large'], large, { expireIn: 86_400_000 });
    await setInlineBlob(kv, ['orders', 'inline'], inline);
    const { expireAt } = await kv.get(['orders', 'large'], { withExpiry: true });
    const span = await during(async () => await kv.deleteRange({ prefix: ['orders'] }));
    await kv.set(['orders', 'new'], { email: 'e7' });
    await kv.deleteRange({ start: ['orders', 100], end: ['orders', 110] });

    const { code, stdout } = await undo([...span, '--yes', '--json']);
    expect(code).toBe(4);
    expect(JSON.parse(stdout)).toMatchObject({
      commits: 1,
      inside: { restored: { count: 2491 } },
      left: {
        writtenSince: { count: 10 },
        refused: { count: 1, examples: [{ key: ['orders', 7], message: matching(/by_email/) }] },
      },
    });
    expect((await kv.get(['by_email', 'e8'])).value).toEqual({ email: 'e8' });
    expect(await kv.get(['orders', 'large'], { withExpiry: true })).toMatchObject({ expireAt });
    expect(large.equals((await kv.getBlob(['orders', 'large'])).value)).toBe(true);
    expect(inline.equals((await kv.getBlob(['orders', 'inline'])).value)).toBe(true);
  });

  test('a commit whose earlier values exceed one commit stays whole', async () => {
    await using shop = await openShop();
    const { kv, undo, read } = shop;
    const commit = kv.atomic();
    for (let id = 0; id < 20; id += 1) {
      await kv.set(['orders', id], 'x'.repeat(60_000));
      commit.delete(['orders', id]);
    }
    const span = await during(async () => await commit.commit());
    expect(await undo([...span, '--yes'])).toMatchObject({
      code: 4,
      stdout: matching(/20 {2}too large/),
    });
    expect(await read()).toEqual({});
    expect((await undo([...span, '--yes', '--partial'])).code).toBe(0);
    expect(Object.keys(await read())).toHaveLength(20);
  });

  test.each([
    ['moved', ({ database }) => cluster.move(database, 'g1')],
    [
      'replaced',
      async ({ database }) => {
        await cluster.createDatabase('other', 'g2');
        await kvorum(['db', 'replace', database, '--with', 'other', '--yes']);
      },
    ],
    [
      'dropped and created again',
      async ({ database }) => {
        await kvorum(['db', 'drop', database, '--yes']);
        await cluster.createDatabase(database, 'g2');
      },
    ],
  ])('it refuses a database that was %s', async (_, change) => {
    await using shop = await openShop();
    await shop.kv.set(['orders', 1], 'paid');
    const span = await during(async () => await shop.kv.delete(['orders', 1]));
    await change(shop);
    const { code, stderr } = await shop.undo([...span, '--yes']);
    expect([code, stderr]).toEqual([1, expect.stringContaining('was replaced, moved or created')]);
  });

  test('it refuses a backup that begins too late, ends too early, has a gap, or is no log', async () => {
    await using shop = await openShop();
    const { database, kv, undo } = shop;
    const early = await undo(['--from', '1d', '--to', 'now', '--yes']);
    expect(early).toMatchObject({
      code: 3,
      stderr: matching(/The earliest possible --from is 20/),
    });

    const copy = join(backups, '../copy/');
    cpSync(backups, copy, { recursive: true, filter: (path) => !path.includes('.partial') });
    const span = await during(async () => await kv.delete(['orders', 1]));
    const stale = await undo([...span, '--yes', '--source', copy]);
    expect(stale).toMatchObject({ code: 6, stderr: matching(/before the latest commits/) });

    // Without a segment in the middle, the rest of the log cannot be reached.
    await waitForBackup(cluster.node('g2'), database);
    await waitForBackup(cluster.node('g2'), database);
    cpSync(backups, copy, { recursive: true, filter: (path) => !path.includes('.partial') });
    const { clusterId } = await cluster.client('g2').status(cluster.node('g2').endpoint);
    const segments = readdirSync(copy, { recursive: true }).filter(
      (name) => name.includes(clusterId) && name.includes('.kvlog'),
    );
    rmSync(join(copy, segments.toSorted((a, b) => a.localeCompare(b)).at(-2)));
    expect((await undo([...span, '--yes', '--source', copy])).code).toBe(6);
    await kvorum(['backup', 'save', copy, '--no-encrypt']);
    const gap = await undo([...span, '--yes', '--source', copy]);
    expect(gap).toMatchObject({ code: 3, stderr: matching(/has a gap after/) });

    writeFileSync(join(copy, 'one.kvbackup'), '');
    const single = await undo([...span, '--yes', '--source', join(copy, 'one.kvbackup')]);
    expect(single).toMatchObject({ code: 2, stderr: matching(/a single backup has no log/) });
  });
});
