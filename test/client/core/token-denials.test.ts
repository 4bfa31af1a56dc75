/** A new right takes effect at once (U-7). */
import { expect, test, vi } from 'vitest';
import { notApplied } from '../../../client/core/errors.ts';
import { isOtherUser } from '../../../client/core/token-claims.ts';
import { entryStore } from '../../../client/react/stores.ts';
import { encodeToken } from '../../support/signing.ts';
import { TokenNode } from './token-node.ts';

const denial = { code: 'PERMISSION_DENIED' };

/** Only the tokens that are issued after `grant` have the right. */
function setUp() {
  const node = new TokenNode();
  const granted = new Set<string | undefined>();
  let isGranted = false;
  const ask = vi.fn<() => string | Promise<string>>(() => {
    const token = node.issue(600_000, 'ada');
    if (isGranted) granted.add(token);
    return token;
  });
  const require = (token) => {
    if (!granted.has(token)) throw Object.assign(notApplied('UNAUTHENTICATED', 'denied'), denial);
  };
  const [unary, stream] = [node.unary.bind(node), node.stream.bind(node)];
  node.unary = async (...call) => (require(call[2].token), await unary(...call));
  node.stream = async function* (...call) {
    require(call[2].token);
    yield* stream(...call);
  };
  const grant = () => void (granted.clear(), (isGranted = true));
  return { node, ask, grant, ...node.open(ask) };
}

test('calls and streams that are denied share one renewal, and are repeated', async () => {
  const { node, kv, ask, grant } = setUp();
  await node.settle(kv.renewToken());
  grant();
  const calls = [
    kv.get(['a']),
    kv.set(['b'], 1),
    kv
      .watch([['a']])
      .getReader()
      .read(),
  ];
  expect(await node.settle(Promise.all(calls), 500)).toHaveLength(3);
  expect([ask.mock.calls.length, node.applied.length]).toEqual([2, 1]);
});

test('a denial that stands causes few renewals, and the program can ask for one', async () => {
  const { node, kv, ask, grant } = setUp();
  for (let call = 0; call < 10; call += 1)
    expect(await node.settle(kv.get(['a']))).toMatchObject(denial);
  expect(ask).toHaveBeenCalledTimes(2);
  grant();
  await node.settle(kv.renewToken());
  expect(await node.settle(kv.get(['a']))).toMatchObject({ value: null });
});

test('rights that follow each other quickly all take effect', async () => {
  const { node, kv, grant } = setUp();
  await node.settle(kv.renewToken());
  for (let right = 0; right < 5; right += 1) {
    grant();
    expect(await node.settle(kv.get(['a']))).toMatchObject({ value: null });
  }
});

test('a stream that is denied after a denial that stood waits for the next renewal', async () => {
  const { node, kv, ask, grant } = setUp();
  expect(await node.settle(kv.get(['a']))).toMatchObject(denial);
  grant();
  const first = kv
    .watch([['a']])
    .getReader()
    .read();
  expect(await node.settle(first, 2100)).toMatchObject({ done: false });
  expect(ask).toHaveBeenCalledTimes(3);
});

test('denied hooks cause few renewals, and load when the client has a token with the right', async () => {
  const { node, kv, ask, grant } = setUp();
  const stores = ['a', 'b', 'c'].map((name) => entryStore(kv, [name]));
  for (const store of stores) store.subscribe(() => undefined);
  await node.clock.advance(60_000);
  expect(stores.map((store) => store.current().error)).toMatchObject([denial, denial, denial]);
  expect(ask.mock.calls.length).toBeLessThanOrEqual(4);
  grant();
  await node.settle(kv.get(['other']));
  expect(stores.map((store) => store.current().value)).toEqual(['ada', 'ada', 'ada']);
});

test('a hook that is denied while the token function fails loads after that outage', async () => {
  const { node, kv, ask, grant } = setUp();
  await node.settle(kv.renewToken());
  const working = ask.getMockImplementation();
  ask.mockImplementation(() => Promise.reject(new Error('down')));
  grant();
  const store = entryStore(kv, ['a']);
  store.subscribe(() => undefined);
  await node.clock.advance(30_000);
  expect(store.current().error).toMatchObject(denial);
  ask.mockImplementation(working);
  await node.clock.advance(5000);
  expect(store.current()).toMatchObject({ value: 'ada', error: undefined });
});

test('the function is asked for a fresh token after a denial, a refusal and renewToken', async () => {
  const { node, kv, ask, grant } = setUp();
  await node.settle(kv.get(['a']));
  grant();
  await node.settle(kv.renewToken());
  node.valid.clear();
  await node.settle(kv.get(['a']), 1000);
  await node.clock.advance(590_000);
  await node.settle(kv.get(['a']));
  expect(ask.mock.calls).toEqual([[], [true], [true], [true], []]);
});

test('a token function that hangs ends neither in a hang nor in another error', async () => {
  const { node, kv, ask } = setUp();
  await node.settle(kv.renewToken());
  ask.mockReturnValue(new Promise(() => undefined));
  expect(await node.settle(kv.get(['a']), 6000)).toMatchObject(denial);
  expect(await node.settle(kv.renewToken({ timeoutMs: 50 }))).toMatchObject({
    code: 'TOKEN_UNAVAILABLE',
  });
});

test('a token without a subject, or for another database, is not that of the same user', () => {
  const [ada, elsewhere, nobody] = [{ sub: 'ada' }, { sub: 'ada', aud: 'blog' }, {}].map((claims) =>
    encodeToken({}, { aud: 'shop', ...claims }),
  );
  for (const other of [elsewhere, nobody, 'stored'])
    expect([isOtherUser(ada, other), isOtherUser(other, ada)]).toEqual([true, true]);
  expect(isOtherUser('stored', 'its successor')).toBe(false);
});

test("the issuer tells users apart, unless the token has a signing key's prefixes", () => {
  const pairs = [{}, { read: [] }].map((claims) =>
    ['a', 'b'].map((iss) => encodeToken({}, { iss, sub: 'ada', ...claims })),
  );
  expect(pairs.map(([one, other]) => isOtherUser(one, other))).toEqual([true, false]);
});
