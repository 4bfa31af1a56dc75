/** Runs examples/recipes from several clients at once, against a real node. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { openKv, type Kv } from '../../../../client/index.ts';
import { openKv as openWebKv } from '../../../../client/web/open-kv.ts';
import { book } from '../../../../examples/recipes/bookings.mjs';
import { countView } from '../../../../examples/recipes/counters.mjs';
import { changeFlag, isEnabled } from '../../../../examples/recipes/flags.mjs';
import { submit, work } from '../../../../examples/recipes/jobs.mjs';
import { addPoints, best, indexScores, rankOf } from '../../../../examples/recipes/leaderboard.mjs';
import { tryLock } from '../../../../examples/recipes/lock.mjs';
import { admit } from '../../../../examples/recipes/rate-limit.mjs';
import {
  findAccount,
  indexAccounts,
  removeOldKeys,
  saveAccount,
} from '../../../../examples/recipes/replace-index.mjs';
import {
  resume,
  signIn,
  signOut,
  signOutEverywhere,
} from '../../../../examples/recipes/sessions.mjs';
import { indexPosts, tagged } from '../../../../examples/recipes/tags.mjs';
import { findUser, indexUsers, saveUser } from '../../../../examples/recipes/users.mjs';
import { deliver, notify } from '../../../../examples/recipes/webhook.mjs';
import { program, waitFor, type TestCluster } from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { stripTypes } from '../../../support/strip-types.ts';
import { root } from '../client-process.ts';

const callers = Array.from({ length: 12 }, (_, caller) => caller);
const hourMs = 3_600_000;

const hours = (from: number, to: number) => ({
  from: new Date(from * hourMs),
  to: new Date(to * hourMs),
  guest: 'ada',
});

const acquire = (client: Kv, leaseMs: number) =>
  waitFor('the lock', async () => (await tryLock(client, 'report', leaseMs)) ?? undefined);

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
});
afterAll(async () => await cluster.close());

test('the guide links to every recipe, and shows the code of those in its headings', () => {
  const folder = join(root, 'examples/recipes');
  const page = readFileSync(join(root, 'docs/guide/recipes.md'), 'utf8');
  expect(page.match(/(?<=examples\/recipes\/)[\w.-]+/g)?.toSorted()).toEqual(
    readdirSync(folder).toSorted(),
  );
  const shown = [...page.matchAll(/```[jt]s\n([^]*?)```/g)].map(([, code = '']) => code);
  const headed = page.match(/(?<=^## .*examples\/recipes\/)[\w.-]+/gm) ?? [];
  const files = headed.map((file) => readFileSync(join(folder, file), 'utf8'));
  expect(shown.map(stripTypes)).toEqual(files.map(stripTypes));
});

describe.each([
  ['main', openKv, 'endpoint'],
  ['small', openWebKv, 'httpUrl'],
] as const)('with the %s client', (_, open, address) => {
  let clients: Kv[];
  let kv: Kv;
  const all = <T>(act: (client: Kv, caller: number) => Promise<T>): Promise<T[]> =>
    Promise.all(clients.map(act));
  beforeAll(async () => {
    const options = {
      endpoints: cluster.nodes.map((node) => node[address]),
      token,
      timeoutMs: 60_000,
    };
    kv = await open(options);
    clients = await Promise.all(callers.map(() => open(options)));
    await kv.deleteRange({ prefix: [] });
    for (const { name } of await kv.indexes()) await kv.dropIndex(name);
  });
  afterAll(async () => {
    for (const client of [kv, ...clients]) await client[Symbol.asyncDispose]();
  });

  test('exactly the limit is admitted, and refused requests do not extend the window', async () => {
    const results = await all((client) => admit(client, 'ada', { limit: 5, windowMs: hourMs }));
    expect(results.filter(({ allowed }) => allowed)).toHaveLength(5);
    expect(new Set(results.map(({ resetAt }) => resetAt)).size).toBe(1);
    expect(await admit(kv, 'ada', { limit: 1, windowMs: 2 * hourMs })).toMatchObject({
      allowed: true,
    });
    const brief = { limit: 1, windowMs: 200 };
    expect(await admit(kv, 'bob', brief)).toMatchObject({ allowed: true, remaining: 0 });
    await waitFor(
      'the next window',
      async () => (await admit(kv, 'bob', brief)).allowed || undefined,
    );
  });

  test('every view is counted once', async () => {
    const totals = await all((client, caller) =>
      countView(client, '/', new Date((caller % 2) * 24 * hourMs)),
    );
    expect(new Set(totals)).toEqual(new Set(callers.map((caller) => caller + 1)));
    expect((await kv.get(['views', '/', '1970-01-02'])).value).toBe(6);
  });

  test('no renewal brings back a session that has ended', async () => {
    const other = await signIn(kv, 'adam', 'dark');
    const cookies = await all<string>((client, caller) => signIn(client, 'ada', caller));
    const resumeAll = () => all((client, caller) => resume(client, cookies[caller]));
    expect(await resumeAll()).toEqual(callers.map((data) => ({ user: 'ada', data })));
    for (const forged of [undefined, null, 'x'.repeat(4000), 'ada', `${cookies[0]}m`]) {
      expect(await resume(kv, forged)).toBeNull();
      await signOut(kv, forged);
    }
    await expect(signIn(kv, 7, 'dark')).rejects.toThrow('user must be');
    await Promise.all([resumeAll(), signOutEverywhere(kv, 'ada'), resumeAll()]);
    expect(await resumeAll()).toEqual(callers.map(() => null));
    expect(await resume(kv, other)).toEqual({ user: 'adam', data: 'dark' });
    await Promise.all([all((client) => resume(client, other)), signOut(kv, other)]);
    expect(await resume(kv, other)).toBeNull();
  });

  test('no edit of a flag is lost, and a rollout only adds users', async () => {
    const enabled = (name: string) => all((client, caller) => isEnabled(client, name, caller));
    await changeFlag(kv, 'dark', (flag: object) => Object.assign(flag, { percent: 100 }));
    await expect(changeFlag(kv, 'dark', () => undefined)).rejects.toThrow('must return');
    expect(await enabled('beta')).not.toContain(true);
    await all((client, caller) =>
      changeFlag(client, 'beta', (flag: { users: number[] }) => ({
        ...flag,
        users: [...flag.users, caller],
      })),
    );
    expect(await enabled('beta')).not.toContain(false);
    let before: number[] = [];
    for (const percent of [30, 60, 100]) {
      await changeFlag(kv, 'search', () => ({ percent, users: [] }));
      const now = (await enabled('search')).flatMap((isOn, caller) => (isOn ? [caller] : []));
      expect(now).toEqual(expect.arrayContaining(before));
      expect(now.length).toBeGreaterThan(before.length);
      before = now;
    }
    expect(before).toEqual(callers);
  });

  test('one of many overlapping bookings succeeds, and every adjacent booking', async () => {
    const overlapping = await all((client, at) => book(client, 'red', hours(at, at + 12)));
    expect(overlapping.filter(Boolean)).toHaveLength(1);
    expect(await all((client, at) => book(client, 'blue', hours(at, at + 1)))).not.toContain(false);
    await expect(book(kv, 'red', hours(2, 1))).rejects.toThrow('before');
  });

  test('a job is accepted once, and finishes although its first attempt fails', async () => {
    const accepted = await all((client, caller) => submit(client, caller % 4, caller % 4));
    expect(accepted.filter(Boolean)).toHaveLength(4);
    const runs = [0, 0, 0, 0];
    const run = (input: number): number => {
      runs[input] = (runs[input] ?? 0) + 1;
      if (input === 0 && runs[input] === 1) throw new Error('the first attempt fails');
      return 2 * input;
    };
    const stop = new AbortController();
    const workers = clients.slice(0, 3).map((client) => work(client, run, stop.signal));
    for (const id of runs.keys()) {
      expect(
        await waitFor(
          'a result',
          async () => (await kv.get<{ result?: number }>(['jobs', id])).value?.result,
        ),
      ).toBe(2 * id);
    }
    stop.abort();
    await Promise.all(workers);
    expect(runs).toEqual([2, 1, 1, 1]);
  });

  test('one caller holds a lock at a time, with a growing token', async () => {
    await all(async (client) => {
      const lock = await acquire(client, hourMs);
      const { value } = await client.get<string[]>(['tokens']);
      await lock
        .atomic()
        .set(['tokens'], [...(value ?? []), lock.token])
        .commit();
      await lock.release();
    });
    const { value: tokens } = await kv.get<string[]>(['tokens']);
    expect(new Set(tokens).size).toBe(callers.length);
    expect(tokens).toEqual(tokens?.toSorted());
  });

  test("a holder whose lease has expired can neither write nor release its successor's lock", async () => {
    const paused = await acquire(kv, 1);
    const next = await acquire(kv, hourMs);
    expect(await paused.atomic().set(['report'], 1).commit()).toMatchObject({ ok: false });
    await paused.release();
    expect(await tryLock(kv, 'report', hourMs)).toBeNull();
    expect([await paused.renew(), await next.renew()]).toMatchObject([{ ok: false }, { ok: true }]);
    await next.atomic().setExpiry(['locks', 'report'], { expireIn: hourMs }).commit();
    expect(await next.release()).toMatchObject({ ok: true });
  });

  test('one user gets an address, until that user changes it', async () => {
    await all(indexUsers);
    const saved = await all((client, id) => saveUser(client, { id, email: 'Ada@example.com' }));
    expect(saved.filter(Boolean)).toHaveLength(1);
    const id = saved.indexOf(true);
    expect(await findUser(kv, 'ADA@example.com')).toEqual({ id, email: 'ada@example.com' });
    await saveUser(kv, { id, email: 'lovelace@example.com' });
    expect(await findUser(kv, 'ada@example.com')).toBeNull();
    expect(await saveUser(kv, { id: 99, email: 'ada@example.com' })).toBe(true);
  });

  test('each player is on the leaderboard once, with all points', async () => {
    await indexScores(kv);
    await all((client, caller) => addPoints(client, `p${caller % 3}`, caller));
    expect(await best(kv, 2)).toEqual([
      { player: 'p2', points: 26 },
      { player: 'p1', points: 22 },
    ]);
    await addPoints(kv, 'p1', 4);
    expect([await rankOf(kv, 26), await rankOf(kv, 18)]).toEqual([1, 3]);
    await addPoints(kv, 'p1', 0.5);
    expect(await rankOf(kv, 26)).toBe(2);
  });

  test('the pages of a tag have its published posts, newest first', async () => {
    await indexPosts(kv);
    const posts = callers.map((id) => ({
      tags: ['all', `t${id % 3}`],
      publishedAt: id === 3 ? null : new Date((100 - id) * hourMs),
    }));
    await all((client, id) => client.set(['posts', id], posts[id]));
    const first = await tagged(kv, 't0', { limit: 2 });
    expect(first.posts).toEqual([posts[0], posts[6]]);
    const next = { limit: 2, cursor: first.cursor };
    expect(await tagged(kv, 't0', next)).toEqual({ posts: [posts[9]], cursor: undefined });
    expect((await tagged(kv, 't0', { limit: 3 })).cursor).toBeUndefined();
    expect((await tagged(kv, 'all')).posts).toHaveLength(11);
  });

  test('an event is posted again, with the same key, until the endpoint accepts it', async () => {
    using errors = vi.spyOn(console, 'error').mockReturnValue();
    const posts: unknown[] = [];
    await using server = createServer((request, response) => {
      void json(request).then((event) => {
        posts.push([
          request.url,
          request.headers.authorization,
          request.headers['idempotency-key'],
          event,
        ]);
        response.writeHead(posts.length === 1 ? 307 : 204, { location: '/sign-in' }).end();
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook`;
    const { id } = await notify(kv, { paid: 7 });
    const stop = new AbortController();
    const delivering = deliver(kv, url, 'secret', stop.signal);
    await expect.poll(() => kv.queue('webhooks').length()).toBe(0);
    stop.abort();
    await delivering;
    const post = ['/hook', 'Bearer secret', id, { paid: 7 }];
    expect(posts).toEqual([post, post]);
    expect(String(errors.mock.calls)).toContain('responded with 307');
  });

  test('an index replaces keys kept by hand while the old program writes', async () => {
    const runOld = (start: string) =>
      all((client, id) =>
        client
          .atomic()
          .set(['accounts', id], { login: start + id })
          .set(['logins', start + id], id)
          .commit(),
      );
    await runOld('a');
    await saveAccount(kv, 99, { login: 'a0' });
    await expect(indexAccounts(kv)).rejects.toThrow('accounts_by_login');
    await kv.delete(['accounts', 99]);
    await Promise.all([indexAccounts(kv), runOld('b')]);
    await removeOldKeys(kv);
    expect(await kv.count({ prefix: ['logins'] })).toBe(0);
    expect(await findAccount(kv, 'a0')).toBeNull();
    expect(await all((client, id) => findAccount(client, `b${id}`))).toEqual(
      callers.map((id) => ({ id, login: `b${id}` })),
    );
  });
});

test("a preview's token opens a separate copy, until that is dropped", async () => {
  const page = readFileSync(join(root, 'docs/guide/recipes.md'), 'utf8');
  const [copy, drop] = [...page.matchAll(/```sh\n([^]*?)```/g)].map(([, block]) => block);
  const { endpoint } = cluster.node('n1');
  const run = (block = '') =>
    execFileSync(
      '/bin/sh',
      ['-ec', `kvorum() { '${process.execPath}' '${program}' "$@"; }\n${block}`],
      {
        env: { KVORUM_ENDPOINT: endpoint },
        encoding: 'utf8',
        stdio: 'pipe',
      },
    );
  run('kvorum db create shop');
  await using shop = await openKv(endpoint, { database: 'shop' });
  await indexUsers(shop);
  await saveUser(shop, { id: 1, email: 'ada@example.com' });
  await notify(shop, 'paid');

  await using preview = await openKv(endpoint, {
    token: run(copy).trim().split('\n').at(-1) ?? '',
  });
  expect(await findUser(preview, 'ada@example.com')).toMatchObject({ id: 1 });
  await notify(preview, 'tested');
  expect(await preview.queue('webhooks').length()).toBe(2);
  const jobs = await preview.queue('webhooks').receiveMany({ limit: 2, waitMs: 10_000 });
  expect(jobs.map(({ value }) => JSON.stringify(value))).toEqual([
    expect.stringContaining('tested'),
  ]);
  expect(await shop.queue('webhooks').length()).toBe(1);
  await preview.delete(['users', 1]);
  run(drop);
  await expect(preview.get(['users', 1])).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(await findUser(shop, 'ada@example.com')).toMatchObject({ id: 1 });
});
