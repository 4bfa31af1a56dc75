// @vitest-environment jsdom
/** The provider and the hooks, with the web client and a real node. */
import { setTimeout as sleep } from 'node:timers/promises';
import { act, cleanup, render, renderHook, waitFor } from '@testing-library/react';
import { Activity, createElement, StrictMode, useEffect } from 'react';
import { renderToString } from 'react-dom/server';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { openKv as openMain } from '../../../../client/index.ts';
import { KvProvider, useEntry, useKv, useKvUser, useLiveList } from '../../../../client/react.ts';
import { openKv } from '../../../../client/web.ts';
import { clusterToken, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { makeKey, signClaims } from '../../../support/signing.ts';

const signingKey = makeKey('main');
const until = (check) => waitFor(check, { timeout: 30_000, interval: 5 });
let cluster, endpoints, backend;
const Page = () => `${useKvUser(useKv()).state} ${useEntry(useKv(), ['a']).isLoading}`;
const Name = () => useKvUser(useKv()).id ?? 'nobody';
const namePage = (user, sub) =>
  createElement(
    KvProvider,
    { openKv, endpoints, user, token: () => tokenOf(sub) },
    createElement(Name),
  );
const valuesOf = async (...list) =>
  (await Array.fromAsync(backend.list(...list))).map(({ value }) => value);
const task = (day, done = false) => ({ day, done });
const provide = (props) => renderToString(createElement(KvProvider, props, createElement(Page)));

function tokenOf(sub) {
  const rights = [['users', sub], ['tasks'], ['shared']];
  const claims = { aud: 'default', sub, exp: Date.now() / 1000 + 900, read: rights, write: rights };
  return signClaims(signingKey.privateKey, claims);
}

beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
  endpoints = cluster.nodes[0].httpUrl;
  await fetch(`${endpoints}/v2/json/signing-keys`, {
    method: 'POST',
    headers: { authorization: `Bearer ${clusterToken}` },
    body: JSON.stringify({ id: 'main', key: signingKey.stored.publicKey }),
  });
  backend = await openKv({ endpoints, token: clusterToken, timeoutMs: 60_000 });
  for (const user of ['ada', 'bob']) await backend.set(['users', user, 'diary'], `of ${user}`);
  await backend.createIndex('due', { on: ['tasks'], where: { done: false }, fields: ['day'] });
});
afterEach(cleanup);
afterAll(async () => await cluster.close());

/** A link that counts the bytes of responses, and on which streams lag behind calls. */
function link(lagMs = 0) {
  const seen = { bytes: 0, paths: [], isStalled: false };
  const send = async (url, init) => {
    seen.paths.push(url.split('/').at(-1));
    const response = await fetch(url, init);
    const isStream = /Watch|Multiplex/.test(url);
    const wasStalled = seen.isStalled;
    const transform = async (chunk, controller) => {
      seen.bytes += chunk.length;
      if (isStream && lagMs > 0) await sleep(lagMs);
      // Only the streams that were open stall.
      if (!isStream || wasStalled || !seen.isStalled) controller.enqueue(chunk);
    };
    return new Response(response.body.pipeThrough(new TransformStream({ transform })), response);
  };
  return { seen, fetch: send };
}

async function openOver({ fetch }) {
  const kv = await openKv({ endpoints, token: () => tokenOf('ada'), fetch, timeoutMs: 60_000 });
  onTestFinished(() => kv[Symbol.asyncDispose]());
  return kv;
}

test("one client serves every user, and no render or write has another user's data", async () => {
  const [clients, renders] = [new Set(), []];
  const writes: Promise<unknown>[] = [];
  function Diary({ user }) {
    const kv = useKv();
    const { state } = useKvUser(kv);
    const { value, error } = useEntry<string>(kv, ['users', 'ada', 'diary']);
    clients.add(kv);
    renders.push(`${user} ${String(value)}`);
    useEffect(() => void (user && writes.push(kv.set(['users', user, 'seen'], true))), [kv, user]);
    return `${state} ${value ?? error?.code}`;
  }
  const page = (user) =>
    createElement(
      StrictMode,
      null,
      createElement(
        KvProvider,
        { openKv, endpoints, user, token: () => tokenOf(user), timeoutMs: 60_000 },
        createElement(Diary, { user }),
      ),
    );
  const { container, rerender } = render(page(null));
  await until(() => expect(container.textContent).toBe('signed-out UNAUTHENTICATED'));
  clients.clear();
  for (const [user, text] of [
    ['ada', 'signed-in of ada'],
    ['bob', 'signed-in PERMISSION_DENIED'],
    ['ada', 'signed-in of ada'],
    [null, 'signed-out UNAUTHENTICATED'],
  ]) {
    rerender(page(user));
    await until(() => expect(container.textContent).toBe(text));
    await Promise.all(writes);
  }
  expect(renders.filter((each) => /^(?:bob|null) of/.test(each))).toEqual([]);
  expect([clients.size, writes.length]).toEqual([1, 3]);
  await expect([...clients][0].set(['users', 'ada', 'diary'], 1)).rejects.toThrow('sign in again');
});

test('a token from between two users does not serve the second', async () => {
  const { container, rerender } = render(namePage('ada', 'ada'));
  await until(() => expect(container.textContent).toBe('ada'));
  // The library is loading the next user, and still has the token of the former.
  rerender(namePage(undefined, 'ada'));
  await until(() => expect(container.textContent).toBe('ada'));
  rerender(namePage('bob', 'bob'));
  expect(container.textContent).toBe('nobody');
  await until(() => expect(container.textContent).toBe('bob'));
});

test('a hidden component keeps its data, but not for another user', async () => {
  const renders = [];
  const Diary = () => {
    const { value = 'nothing' } = useEntry(useKv(), ['users', 'ada', 'diary']);
    renders.push(value);
    return value;
  };
  const page = (user, mode) =>
    createElement(
      KvProvider,
      { openKv, endpoints, user, token: () => tokenOf(user) },
      createElement(Activity, { mode }, createElement(Diary)),
    );
  const { container, rerender } = render(page('ada', 'visible'));
  await until(() => expect(container.textContent).toBe('of ada'));
  const show = async (...steps) => {
    renders.length = 0;
    for (const step of steps) await act(async () => rerender(page(...step)));
    return new Set(renders);
  };
  expect(await show(['ada', 'hidden'], ['ada', 'visible'])).toEqual(new Set(['of ada']));
  await show(['ada', 'hidden'], ['bob', 'hidden']);
  expect(await show(['bob', 'visible'])).toEqual(new Set(['nothing']));
});

test('a server renders the children without a call, and mistakes are named', () => {
  const [token, user] = [vi.fn<() => string>(), undefined];
  expect([provide({ openKv, endpoints, token, user }), provide({ kv: backend })]).toEqual([
    'waiting true',
    'waiting true',
  ]);
  expect(token).not.toHaveBeenCalled();
  expect(() => provide({ openKv, endpoints, token: Promise.resolve('a'), user })).toThrow(
    'must be a function',
  );
  expect(() => provide({ openKv: openMain, endpoints, token, user })).toThrow(
    "the web client's openKv",
  );
  expect(() => provide({ openKv, endpoints, token })).toThrow('pass user');
  expect(() => provide({ kv: backend, user: 'ada' })).toThrow('user has no effect with kv');
  expect(() => renderToString(createElement(Page))).toThrow('needs a KvProvider');
});

test('the main client follows its user too', async () => {
  let user = null;
  const token = () => user && tokenOf(user);
  await using kv = await openMain({
    endpoints: cluster.nodes[0].endpoint,
    token,
    lazy: true,
  });
  await expect(kv.get(['shared'])).rejects.toThrow('sign in again');
  for (user of ['ada', 'bob']) {
    const before = kv.seenVersionstamp();
    await kv.renewToken();
    expect([kv.user.id, kv.seenVersionstamp()]).toEqual([user, before]);
    expect(await kv.set(['users', user, 'main'], 1)).toMatchObject({ ok: true });
  }
  await expect(kv.get(['users', 'ada', 'main'])).rejects.toMatchObject({
    code: 'PERMISSION_DENIED',
  });
});

test.each(['endpoint', 'httpUrl'] as const)(
  'a main client that has checked its %s fails the work of a former user',
  async (address) => {
    let user = 'ada';
    await using kv = await openMain(cluster.nodes[0][address], { token: () => tokenOf(user) });
    const begun = kv.atomic().set(['users', 'bob', 'stray'], 1);
    user = 'bob';
    await kv.renewToken();
    await expect(begun.commit()).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    expect([kv.user.id, (await kv.get(['users', 'bob', 'stray'])).value]).toEqual(['bob', null]);
  },
);

test('when a write returns, the hooks have it, although their streams lag', async () => {
  const slow = link(30);
  const kv = await openOver(slow);
  const { result } = renderHook(() => [
    useEntry(kv, ['tasks', 0]),
    useLiveList(kv, { prefix: ['tasks'] }, { limit: 2 }),
    useLiveList(kv, { prefix: ['due'] }, { limit: 2, reverse: true }),
  ]);
  await until(() => expect(result.current.some(({ isLoading }) => isLoading)).toBe(false));
  for (const write of [
    () => kv.set(['tasks', 0], task(5)),
    () => Promise.all([1, 2, 3, 4].map((id) => kv.set(['tasks', id], task(10 - id)))),
    () => Promise.all([6, 7, 8].map((day) => kv.set(['tasks', 0], task(day)))),
    // These two change no page.
    () => kv.set(['tasks', 9], task(0)),
    () => kv.delete(['tasks', 0.5]),
    () =>
      kv.transaction(async (tx) =>
        tx.set(['tasks', 1], task((await tx.get(['tasks', 1])).value.day, true)),
      ),
    () => kv.atomic().delete(['tasks', 0]).commit(),
    () => kv.deleteRange({ prefix: ['tasks'] }),
  ]) {
    // Outside `act`, React renders as it does in a page.
    globalThis.IS_REACT_ACT_ENVIRONMENT = false;
    await write();
    const [entry, ...lists] = result.current;
    expect([entry.value, ...lists.map(({ entries }) => entries.map(({ value }) => value))]).toEqual(
      [
        (await backend.get(['tasks', 0])).value,
        await valuesOf({ prefix: ['tasks'] }, { limit: 2 }),
        await valuesOf({ prefix: ['due'] }, { limit: 2, reverse: true }),
      ],
    );
  }
  // A write that concerns no hook asks for nothing more.
  slow.seen.paths.length = 0;
  await kv.set(['shared', 1], 1);
  expect(slow.seen.paths.filter((path) => /Validate|Get/.test(path))).toEqual([]);
});

test('a write restarts a stream that has stalled, and a loading hook skips the older value', async () => {
  const stalling = link();
  const kv = await openOver(stalling);
  const { result } = renderHook(() => useEntry(kv, ['shared', 'stalled']));
  await until(() => expect(result.current.value).toBeNull());
  stalling.seen.isStalled = true;
  globalThis.IS_REACT_ACT_ENVIRONMENT = false;
  await kv.set(['shared', 'stalled'], 1);
  expect(result.current.value).toBe(1);

  const slow = link(300);
  const other = await openOver(slow);
  const values = [];
  renderHook(() => void values.push(useEntry(other, ['shared', 'stalled']).value));
  await until(() => expect(slow.seen.bytes).toBeGreaterThan(0));
  await other.set(['shared', 'stalled'], 2);
  values.length = 0;
  await until(() => expect(values).toContain(2));
  expect(values).not.toContain(1);
});

test('reaching 1,000 entries, 20 at a time, downloads them about once', async () => {
  for (let from = 0; from < 1100; from += 100) {
    const commit = backend.atomic();
    for (let id = from; id < from + 100; id += 1)
      commit.set(['shared', 'long', id], 'x'.repeat(240));
    await commit.commit();
  }
  const [paged, whole] = [link(), link()];
  const selector = { prefix: ['shared', 'long'] };
  await Array.fromAsync((await openOver(whole)).list(selector, { limit: 1000 }));
  const kv = await openOver(paged);
  const lengths = [];
  const { result } = renderHook(() => {
    const list = useLiveList(kv, selector, { limit: 20 });
    if (lengths.length > 0 || !list.isLoading)
      lengths.push(list.isLoading ? 0 : list.entries.length);
    return list;
  });
  for (let length = 20; length <= 1000; length += 20) {
    await until(() => expect(result.current.entries).toHaveLength(length));
    act(() => result.current.loadMore?.());
  }
  expect(result.current.entries.map(({ key }) => key[2])).toEqual(
    Array.from({ length: 1000 }, (_, id) => id),
  );
  expect(lengths).toEqual(lengths.toSorted((a, b) => a - b));
  expect(paged.seen.bytes / whole.seen.bytes).toBeLessThan(1.2);
});
