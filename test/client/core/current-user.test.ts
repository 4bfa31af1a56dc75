/** The user is a state of the client (U-8). */
import { expect, test, vi } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { OutcomeUnknownError } from '../../../client/exports.ts';
import { entryStore } from '../../../client/react/stores.ts';
import { TokenNode } from './token-node.ts';

const gone = { code: 'UNAUTHENTICATED', outcome: 'not-applied' };
const down = () => Promise.reject(new Error('HTTP status 502'));

function setUp(options = {}, lifetimeMs = 600_000) {
  const node = new TokenNode();
  const ask = vi.fn<() => unknown>();
  const signIn = (user) => ask.mockImplementation(() => user && node.issue(lifetimeMs, user));
  signIn('ada');
  const { kv } = node.open(ask, options);
  const states = [];
  const observe = () =>
    kv.user.subscribe(({ state, id = '' }) => states.push(`${state} ${id}`.trim()));
  const show = () => {
    const store = entryStore(kv, ['a']);
    store.subscribe(() => undefined);
    return store.current;
  };
  return { node, clock: node.clock, ask, signIn, kv, states, observe, show };
}

test('null drops the token and the data', async () => {
  const { node, clock, signIn, kv, show } = setUp();
  const shown = show();
  const stream = kv.watch([['a']]).getReader();
  await node.settle(stream.read());
  expect(shown().value).toBe('ada');
  signIn(null);
  expect(await node.settle(kv.renewToken(), 0)).toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(kv.user).toMatchObject({ state: 'signed-out', id: undefined, error: gone });
  expect(shown()).toMatchObject({ value: undefined, isLoading: false, error: gone });
  expect(await node.settle(kv.set(['a'], 1), 3000)).toMatchObject(gone);
  expect(await node.settle(stream.read(), 1000)).toMatchObject(gone);
  expect(node.applied).toEqual([]);

  signIn('ada');
  await clock.advance(2500);
  expect([kv.user.state, shown().value, shown().error]).toEqual(['signed-in', 'ada', undefined]);
});

test.each([false, true])(
  "another user fails the former user's work (sessions: %s)",
  async (usesSessions) => {
    const { node, signIn, kv, states, observe, show } = setUp({ usesSessions });
    observe();
    const shown = show();
    await node.settle(kv.set([1n], 1));
    const [atomic, list] = [kv.atomic().set([2n], 1), kv.listKeys({ prefix: [] })];
    await node.settle(list.next(), 3000);
    let openGate;
    const gate = new Promise((resolve) => (openGate = resolve));
    const transaction = kv
      .transaction(async (tx) => (await gate, tx.set([3n], 1)))
      .catch((error) => error);
    node.latencyMs = 1000;
    const [sent, read] = [kv.set([4n], 1), kv.get(['b'])].map((call) =>
      call.catch((error) => error),
    );
    await node.clock.advance(10);
    node.latencyMs = 10;

    signIn('bob');
    expect(await node.settle(kv.renewToken())).toBeUndefined();
    openGate();
    expect(await node.settle(sent, 0)).toBeInstanceOf(OutcomeUnknownError);
    expect(await node.settle(read, 0)).toMatchObject({ code: 'UNAUTHENTICATED' });
    for (const fail of [() => transaction, () => atomic.commit(), () => list.next()])
      expect(await node.settle(fail())).toMatchObject(gone);
    expect(await node.settle(kv.set([5n], 1), 3000)).toMatchObject({ ok: true });
    expect(node.applied.map((id, at) => `${id} ${node.writers[at]}`).toSorted()).toEqual([
      '1 ada',
      '4 ada',
      '5 bob',
    ]);
    expect([shown().value, states]).toEqual(['bob', ['signed-in ada', 'signed-in bob']]);
  },
);

test('a write that waited for a token when the user changed is known not to be applied', async () => {
  const { node, clock, signIn, kv } = setUp({}, 4000);
  await node.settle(kv.get(['a']));
  await clock.advance(5000);
  signIn('bob');
  expect(await node.settle(kv.set([1n], 1))).toMatchObject(gone);
  expect([node.applied, kv.user.id]).toEqual([[], 'bob']);
});

test('a refused placeholder is no user, but a stored token that has worked is', async () => {
  for (const isValid of [false, true]) {
    const { node, ask, kv } = setUp();
    ask.mockReturnValueOnce(isValid ? node.issue(600_000) : 'placeholder');
    if (isValid) await node.settle(kv.get(['a']));
    node.valid.clear();
    await node.settle(kv.set([1n], 1), 3000);
    expect([kv.user.id, node.writers]).toEqual(['ada', isValid ? [] : ['ada']]);
  }
});

test('a slow renewal does not bring back a user who has gone', async () => {
  const { node, clock, ask, signIn, kv } = setUp();
  await node.settle(kv.get(['a']));
  ask.mockImplementationOnce(() => pause(clock, 500).then(() => node.issue(600_000, 'ada')));
  void node.settle(kv.renewToken(), 0);
  signIn(null);
  await node.settle(kv.renewToken(), 1000);
  expect(kv.user.state).toBe('signed-out');
});

test('reset drops the user at once, and needs a function', async () => {
  const { node, ask, signIn, kv } = setUp();
  await node.settle(kv.set([1n], 1));
  signIn('bob');
  kv.user.reset();
  expect(kv.user).toMatchObject({ state: 'waiting', id: undefined });
  await node.settle(kv.set([2n], 1));
  expect([node.writers, ask.mock.lastCall]).toEqual([['ada', 'bob'], [true]]);
  expect(node.open('stored').kv.user.reset).toThrow('needs a function');
});

test.each([
  ['before the first token', 0],
  ['after a token has expired', 1000],
])(
  'an outage of the token route %s shows in both states, and is no error of a hook',
  async (_, workingMs) => {
    const { clock, ask, signIn, kv, show } = setUp({}, 4000);
    if (workingMs === 0) ask.mockImplementation(down);
    const shown = show();
    await clock.advance(workingMs);
    ask.mockImplementation(down);
    await clock.advance(45_000);
    expect(kv.user).toMatchObject({ state: 'waiting', error: { code: 'TOKEN_UNAVAILABLE' } });
    expect([kv.connection.state, kv.connection.error.code]).toEqual([
      'offline',
      'TOKEN_UNAVAILABLE',
    ]);
    expect(shown()).toMatchObject({ isLoading: workingMs === 0, error: undefined });
    signIn('ada');
    await clock.advance(3000);
    expect([kv.user.state, kv.connection.state, shown().value]).toEqual([
      'signed-in',
      'connected',
      'ada',
    ]);
  },
);

test('a page that stays signed out asks seldom, and not at all without listeners', async () => {
  const { clock, ask, signIn, observe, states } = setUp();
  signIn(null);
  const unsubscribe = observe();
  await clock.advance(3_600_000);
  expect(ask.mock.calls.length).toBeLessThan(120);
  signIn('ada');
  await clock.advance(60_000);
  expect([states, clock.pending.size]).toEqual([['signed-out', 'signed-in ada'], 0]);
  unsubscribe();
});

test.each([
  ['fails', down],
  ['hangs', () => new Promise(() => undefined)],
])("after reset, a fresh call that %s does not bring the cache's user back", async (_, fault) => {
  const { node, ask, kv } = setUp();
  await node.settle(kv.get(['a']));
  const cached = node.issue(600_000, 'ada');
  ask.mockImplementation((fresh) => (fresh ? node.issue(600_000, 'bob') : cached));
  ask.mockImplementationOnce(fault);
  kv.user.reset();
  await node.settle(kv.set([1n], 1), 6000);
  expect(node.writers).toEqual(['bob']);
});

test('a write whose response was lost stays unknown when the user goes during its renewal', async () => {
  const { node, clock, ask, kv } = setUp({}, 4000);
  await node.settle(kv.get(['a']));
  ask.mockImplementation(down);
  node.isLost = () => node.applied.length > 0;
  const write = kv.set([1n], 1).catch((error) => error);
  await clock.advance(4500);
  kv.user.reset();
  expect(await node.settle(write)).toBeInstanceOf(OutcomeUnknownError);
});

test('a page whose every token is refused asks seldom, and recovers', async () => {
  const { node, clock, ask, signIn, kv, show } = setUp();
  ask.mockImplementation(() => node.issue(-1000, 'ada'));
  const shown = show();
  await clock.advance(1700);
  // Each of two hooks must not restart the other.
  entryStore(kv, ['b']).subscribe(() => undefined);
  await clock.advance(600_000);
  expect(shown().error).toMatchObject(gone);
  expect(ask.mock.calls.length).toBeLessThan(50);
  expect(
    await node.settle(
      kv
        .watch([['c']])
        .getReader()
        .read(),
      3500,
    ),
  ).toMatchObject(gone);
  signIn('ada');
  await clock.advance(70_000);
  expect(shown().value).toBe('ada');
});

test('a function whose first parameter means something else still recovers from a refusal', async () => {
  const node = new TokenNode();
  const { kv } = node.open((user = 'ada') => node.issue(600_000, user.trim()));
  await node.settle(kv.get(['a']));
  node.valid.clear();
  expect(await node.settle(kv.get(['a']), 1000)).toMatchObject({ value: null });
});
