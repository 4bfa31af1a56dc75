import { expect, test } from 'vitest';
import { Catalog } from '../../../../storage/kv/catalog/catalog.ts';
import { idOfSharedToken } from '../../../../storage/index.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';

function setUp(version = 4) {
  const catalog = new Catalog({ tokensMax: 50, tokensReserved: 2, tokensPooledMax: 100 });
  const stored = new Map();
  const state = { now: 1, clusterVersion: 3, find: (key) => stored.get(key) };
  const apply = (command) => {
    const { result, writes } = catalog.execute(
      command,
      { index: 1, term: 1, now: state.now },
      state,
    );
    for (const [key, text] of writes) stored.set(key, text);
    return result.outcome;
  };
  for (const n of [1, 2, 3, 4]) apply({ kind: 'createDatabase', id: uuidOf(n), name: `db${n}` });
  state.clusterVersion = version;
  let count = 0;
  const tokenOf = (database, expiresMs = 0) => ({
    kind: 'createToken',
    id: tokenIdOf((count += 1)),
    hash: hashOf(String(count)),
    tokenKind: database === 'admin' ? 'admin' : 'full',
    database: database === 'admin' ? 0 : database,
    label: '',
    ...(expiresMs > 0 && { scope: { prefixes: [], expiresMs } }),
  });
  /** Returns the creations that succeed before the first refusal. */
  const fill = (database, expiresMs = 0) => {
    const tried = Array.from({ length: 60 }, () => tokenOf(database, expiresMs));
    return tried.slice(
      0,
      tried.findIndex((token) => apply(token) === 'limit'),
    );
  };
  const revoke = (tokens) => tokens.map(({ id }) => apply({ kind: 'revokeToken', id }));
  return { catalog, state, apply, tokenOf, fill, revoke };
}

test('one database takes half of the pool, and a full pool leaves each its reserve', () => {
  const { fill, catalog } = setUp();
  expect([1, 2, 3, 4, 0, 'admin'].map((each) => fill(each).length)).toEqual([50, 50, 6, 2, 2, 52]);
  expect([1, 0].map((each) => catalog.countTokens(each))).toEqual([50, 2]);
});

test.each([1, 0, 'admin'])(
  'a cluster that %s filled before version 4 gets more tokens with it',
  (holder) => {
    const { fill, state, catalog } = setUp(3);
    const old = fill(holder);
    expect([old.length, fill(2), fill('admin')]).toEqual([50, [], []]);
    state.clusterVersion = 4;
    expect(fill(2)).toHaveLength(50);
    expect(fill('admin')).not.toEqual([]);
    expect(old.every(({ hash }) => catalog.findToken(hash))).toBe(true);
  },
);

test.each(['admin', 0])('token files and reset-admin work when all else is full: %s', (holder) => {
  const { fill, apply, tokenOf } = setUp();
  for (const each of [0, 1, 2, 'admin']) fill(each);
  const token = tokenOf(holder);
  expect(apply({ ...token, id: idOfSharedToken(token.hash) })).toBe('done');
});

test.each([
  [3, 0, 5],
  [3, 99, 0],
  [4, 0, 5],
  [4, 99, 5],
])(
  'at version %i, revoking 5 tokens with the expiry %i frees %i places',
  (version, expiresMs, freed) => {
    const { fill, revoke } = setUp(version);
    revoke(fill(1, expiresMs).slice(0, 5));
    expect(fill(1)).toHaveLength(freed);
  },
);

test('revoked tokens are bounded in memory, and no retry brings them back', () => {
  const { fill, revoke, apply, catalog } = setUp();
  const all = [99, 98, 100].flatMap((expiresMs) => {
    const made = fill(1, expiresMs);
    revoke(made);
    return made;
  });
  expect([all.length, catalog.tokenKeysOf(1, 1000).length]).toEqual([150, 50]);
  const retries = all.flatMap((token) => [token, { ...token, id: `f${token.id.slice(1)}` }]);
  expect(new Set(retries.map(apply))).toEqual(new Set(['exists']));
});

test("a database's expired tokens free its share, although older tokens wait for their removal", () => {
  const { fill, state } = setUp();
  fill(2, 10);
  fill(1, 20);
  state.now = 20;
  expect(fill(1)).toHaveLength(50);
});

test("another database's expired tokens free the pool, although revoked tokens are older", () => {
  const { fill, revoke, state } = setUp();
  revoke(fill(1, 10));
  fill(1, 20);
  for (const database of [2, 3]) fill(database);
  state.now = 20;
  expect(fill(3)).toHaveLength(44);
});
