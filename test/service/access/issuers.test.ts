/** The tokens of identity providers (U-6): the catalog, the verification, and the refresh of keys. */
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import {
  decodeKey,
  encodeKey,
  encodeWhere,
  fillPrefixes,
  splitGuard,
  validateIssuer,
  withGuard,
} from '../../../api/model/index.ts';
import { readKeySet } from '../../../rpc/index.ts';
import { IssuerKeys, keyRefreshMs } from '../../../service/access/issuer-keys.ts';
import { SignedTokens } from '../../../service/access/signed-tokens.ts';
import { decodeCommand, encodeCommand } from '../../../storage/index.ts';
import { decodeKeyRing, mergeKeyRings } from '../../../storage/kv/catalog/key-ring.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { CatalogFixture, tokenIdOf } from '../../support/rpc/catalog-fixture.ts';
import { encodeToken, makeKey, signClaims } from '../../support/signing.ts';

const [old, next] = [makeKey('old'), makeKey('next')];
const name = 'https://id.example/';
const own = [encodeKey(['users', '$sub'])];
const trust = {
  audiences: ['api'],
  keysUrl: 'https://id.example/keys',
  keys: [old.stored],
  read: own,
  write: own,
};
const sign = (claims = {}, { privateKey } = old) =>
  signClaims(privateKey, { iss: name, aud: 'api', sub: 'ada', exp: 4e9, ...claims });
const refused = { refusal: expect.stringContaining('no database trusts'), isFinal: false };

const state = () => ({ indexOfKey: () => undefined, indexOfRange: () => undefined });

function setUp(changes = {}) {
  const fixture = new CatalogFixture();
  fixture.clusterVersion = 6;
  fixture.createDatabases('shop', 'blog');
  let requestCount = 0;
  const apply = (command) => fixture.apply(decodeCommand(encodeCommand(command)));
  const change = (database, action, requestId = tokenIdOf(++requestCount), issuer = name) =>
    apply({ kind: 'changeIssuer', database, requestId, name: issuer, action }).outcome;
  const set = (database, others = {}, requestId?, mayShare = true) =>
    change(
      database,
      { kind: 'set', trust: { ...trust, ...others }, mayShare, secret: 's' },
      requestId,
    );
  set(1, changes);
  const clock = new ManualClock();
  const provider = {
    isInCharge: true,
    fetchKeys: vi.fn<(...args: never[]) => unknown>(() => Promise.resolve([old.stored])),
  };
  const catalog = () => fixture.catalog;
  const logger = {
    info: vi.fn<(...args: never[]) => unknown>(),
    warn: vi.fn<(...args: never[]) => unknown>(),
  };
  const keys = new IssuerKeys({
    catalog,
    clock,
    logger,
    fetchKeys: provider.fetchKeys,
    write: (command) => Promise.resolve(apply(command)),
    isInCharge: () => provider.isInCharge,
    onFatal: (error) => {
      throw error;
    },
  });
  const tokens = new SignedTokens({
    catalog,
    now: () => 0,
    state,
    refreshKeys: (issuer) => keys.refreshForToken(issuer),
  });
  return { fixture, change, set, clock, provider, keys, tokens };
}

test.each([
  ['Auth0', { aud: ['api', `${name}userinfo`], azp: 'client', scope: 'openid' }],
  ['Clerk', { aud: undefined, azp: 'api', sid: 'session' }],
  ['Hydra', { aud: [], client_id: 'api' }],
  ['Cognito', { aud: undefined, client_id: 'api' }],
  ['Keycloak', { aud: ['account', 'api'], realm_access: { roles: ['user'] } }],
  ['Supabase', { role: 'authenticated', user_metadata: {}, read: true }],
  ['a user who chooses claims', { read: [[]], write: [[]] }],
])('a token like those of %s opens the prefixes of its user, and no others', async (_, claims) => {
  const { database, prefixes } = await setUp().tokens.verify(sign(claims));
  expect([
    database,
    ...['ada', 'bob', '$sub'].map((user) => prefixes.covers(encodeKey(['users', user]))),
  ]).toEqual([1, true, false, false]);
});

test.each([
  { iss: 'https://id.example' },
  { iss: [name] },
  { aud: 'other' },
  { aud: 'other', azp: 'api' },
  { aud: 'shop' },
  { aud: undefined },
])('a token with %j is refused, and causes no fetch', async (claims) => {
  const { tokens, provider } = setUp();
  expect(await tokens.verify(sign(claims))).toHaveProperty('refusal');
  expect(provider.fetchKeys).not.toHaveBeenCalled();
});

test.each([
  ['$org', { org: 'a/b' }, 'a/b'],
  ['$org', { org: 7 }, 7],
  ['$https://a.example/org', { 'https://a.example/org': 'x' }, 'x'],
  ['$meta.org.id', { meta: { org: { id: 'x' } } }, 'x'],
  ['$$org', {}, '$org'],
  ...[undefined, null, '', ['x'], { x: 1 }, true, 1.5, 2 ** 60, 'x'.repeat(257), '\uD800'].map(
    (org) => ['$org', { org }, undefined],
  ),
])('%s with %j is %j', async (part, claims, filled) => {
  const { prefixes } = await setUp({ read: [encodeKey(['orgs', part])] }).tokens.verify(
    sign(claims),
  );
  const covers = (...key) => prefixes.covers(encodeKey(['orgs', ...key]));
  expect([covers(), covers(''), covers(filled ?? 'x') || covers('x'.repeat(257))]).toEqual([
    false,
    false,
    filled !== undefined,
  ]);
});

test('any claim fills exactly one key part', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary', maxLength: 100 }), (claim) => {
      const [prefix] = fillPrefixes([encodeKey(['a', '$x', 'b'])], () => claim);
      expect(decodeKey(prefix)).toMatchObject({ parts: ['a', claim, 'b'] });
    }),
    { seed: 6 },
  );
});

test("a token leads to one database, and no tenant can take another's users", async () => {
  const { fixture, set, change, tokens } = setUp();
  expect([
    set(2),
    set(2, { audiences: ['blog'] }, undefined, false),
    set(2, { audiences: ['blog', 'shop'] }),
  ]).toEqual(['exists', 'exists', 'done']);
  expect(await tokens.verify(sign({ aud: 'blog' }))).toMatchObject({ database: 2 });
  fixture.addSigningKey(1, old.stored);
  const [ofKey, ofIssuer] = [
    await tokens.verify(sign({ aud: 'shop' })),
    await tokens.verify(sign()),
  ];
  expect([
    ofKey.database,
    ofIssuer.database,
    ofKey.prefixes.user === ofIssuer.prefixes.user,
  ]).toEqual([1, 1, false]);
  fixture.dropDatabase(1);
  expect([tokens.refusalOf(ofIssuer), set(2)]).toEqual([refused, 'done']);
  const add = (issuer) =>
    change(2, { kind: 'set', trust, mayShare: false, secret: '' }, undefined, issuer);
  expect(['a', 'b', 'c', 'd'].map(add)).toEqual(['done', 'done', 'done', 'limit']);
});

test('the same terms end no token, other terms do, and a late retry undoes nothing', async () => {
  const { set, change, tokens } = setUp();
  const access = await tokens.verify(sign());
  expect([set(1, {}, 'same'), tokens.refusalOf(access)]).toEqual(['done', undefined]);
  expect([set(1, { read: [] }, 'narrow'), tokens.refusalOf(access)]).toEqual(['done', refused]);
  expect([set(1, {}, 'same'), set(1, {}, tokenIdOf(1))]).toEqual(['exists', 'exists']);
  expect((await tokens.verify(sign())).prefixes.covers(encodeKey(['users', 'ada']))).toBe(false);
  expect([change(1, { kind: 'remove' }, 'removal'), set(1, { read: [] }, 'narrow')]).toEqual([
    'done',
    'exists',
  ]);
  expect(await tokens.verify(sign())).toEqual(refused);
  expect([set(1), change(1, { kind: 'remove' }, 'removal')]).toEqual(['done', 'exists']);
});

const ringOf = ({ fixture }) =>
  decodeKeyRing(...[...fixture.stored].find(([key]) => key.startsWith('mk')));

test('after two histories, the newer keys and a removal hold (Z-15)', () => {
  const { fixture, change } = setUp();
  const ring = () => ringOf({ fixture });
  const first = ring();
  const refresh = (keys) => change(1, { kind: 'refresh', revision: 0, keys }, tokenIdOf(1));
  expect([refresh([next.stored]), refresh([old.stored])]).toEqual(['done', 'notFound']);
  const refreshed = ring();
  change(1, { kind: 'remove' });
  for (const [other, issuers] of [
    [refreshed, refreshed.issuers],
    [ring(), []],
  ])
    expect([mergeKeyRings(first, other).issuers, mergeKeyRings(other, first).issuers]).toEqual([
      issuers,
      issuers,
    ]);
});

test("the first tokens of a new key share a fetch, and the leader's refresh ends those of a removed key", async () => {
  const { tokens, provider, clock } = setUp();
  provider.fetchKeys.mockResolvedValue([next.stored, old.stored]);
  const accepted = await Promise.all(
    [sign({}, next), sign({ sub: 'bob' }, next), sign()].map((token) => tokens.verify(token)),
  );
  expect(provider.fetchKeys).toHaveBeenCalledOnce();
  provider.fetchKeys.mockResolvedValue([next.stored]);
  provider.isInCharge = false;
  await clock.advance(2 * keyRefreshMs);
  expect(provider.fetchKeys).toHaveBeenCalledOnce();
  provider.isInCharge = true;
  await clock.advance(keyRefreshMs / 2);
  expect(accepted.map((access) => tokens.refusalOf(access))).toEqual([
    undefined,
    undefined,
    refused,
  ]);
});

test('bad tokens cause few fetches, and a provider that hangs or fails delays no valid token', async () => {
  const { tokens, provider, clock, keys } = setUp();
  for (let count = 0; count < 10; count += 1)
    expect(await tokens.verify(sign({ count }, next))).toEqual(refused);
  expect(provider.fetchKeys).toHaveBeenCalledTimes(3);
  provider.isInCharge = false;
  await clock.advance(10_000);
  let fail;
  provider.fetchKeys.mockReturnValue(new Promise((_, reject) => (fail = reject)));
  const waiting = Array.from({ length: 40 }, (_, count) => tokens.verify(sign({ count }, next)));
  expect(await tokens.verify(sign())).toMatchObject({ database: 1 });
  await clock.advance(3000);
  expect(await Promise.all(waiting)).toEqual(waiting.map(() => refused));
  fail(new Error('it is down'));
  provider.isInCharge = true;
  await clock.advance(keyRefreshMs);
  expect(keys.failures).toEqual([]);
  await clock.advance(3 * keyRefreshMs);
  expect([keys.failures, await tokens.verify(sign({ sub: 'bob' }))]).toMatchObject([
    [{ reason: 'it is down' }],
    { database: 1 },
  ]);
  provider.fetchKeys.mockResolvedValue([old.stored]);
  await clock.advance(2 * keyRefreshMs);
  expect(keys.failures).toEqual([]);
});

test.each([
  [{ audiences: [] }, 'audiences'],
  [{ name: ' a' }, '"iss"'],
  [{ name: 'https://login.microsoftonline.com/common/v2.0' }, 'many tenants'],
  [{ read: [], write: [] }, 'needs a prefix'],
  ...['$', '${sub}', 'user_$sub'].map((part) => [{ read: [encodeKey([part])] }, 'a whole part']),
  [{ read: [encodeKey(Array(5).fill('$sub'))] }, '4 claims'],
  ...[
    'http://id.example/keys',
    'http://127.0.0.1.example/',
    'https://a:b@id.example/',
    'file:///keys',
    'keys',
  ].map((keysUrl) => [{ keysUrl }, 'https://']),
])('%j is invalid', (changes, problem) => {
  expect(validateIssuer({ name, ...trust, ...changes })).toContain(problem);
});

const read = (...keys) =>
  readKeySet(`\uFEFF${JSON.stringify({ keys }, undefined, 1)}\r\n`).map(({ id }) => id);

test('a key set may have keys for other purposes, but no private key', () => {
  const jwk = { ...JSON.parse(old.stored.publicKey), kid: 'old' };
  expect(read({ ...jwk, kid: 'other', use: 'enc' }, { kty: 'oct', k: 'AA' }, null, jwk)).toEqual([
    'old',
  ]);
  expect(() => read()).toThrow('no usable key');
  expect(() => read(jwk, JSON.parse(next.privateKey))).toThrow('private key');
});

test('a tenant that came first does not get the users of a database that an admin sets up', () => {
  const { change, set } = setUp();
  change(1, { kind: 'remove' });
  const ofTenant = { audiences: ['account'] };
  expect([set(2, ofTenant, undefined, false), set(1), set(2, ofTenant), set(1)]).toEqual([
    'done',
    'exists',
    'done',
    'done',
  ]);
});

test.each([{ aud: undefined }, { aud: [] }, { aud: '' }, { aud: [], azp: null }])(
  'a token with %j is told to get an audience',
  async (claims) => {
    expect(await setUp().tokens.verify(sign(claims))).toEqual({
      refusal: expect.stringMatching(/no audience.*add "aud"/),
      isFinal: true,
    });
  },
);

test('an encrypted token is called so', async () => {
  const header = encodeToken({ alg: 'dir', enc: 'A256GCM' }, '');
  expect((await setUp().tokens.verify(`${header}.iv.text.tag`)).refusal).toContain('encrypted');
});

const rulesOf = (require, refuse = {}) => ({
  require: encodeWhere(require),
  refuse: encodeWhere(refuse),
});

test.each([
  // The rule, the claims, and whether the token passes if the rule is required, and if it is refused.
  [{ a: 'x' }, { a: 'x' }, true, false],
  [{ a: 'x' }, { a: 'y' }, false, true],
  [{ a: 'x' }, {}, false, true],
  [{ a: 'x' }, { a: ['x'] }, false, false],
  [{ a: '' }, { a: '' }, true, false],
  [{ a: true }, { a: 'true' }, false, false],
  [{ a: true }, { a: 1 }, false, false],
  [{ a: true }, { a: false }, false, true],
  [{ a: false }, { a: null }, false, true],
  [{ a: 0 }, { a: 0 }, true, false],
  [{ a: 0 }, { a: '0' }, false, false],
  [{ a: null }, {}, true, false],
  [{ a: null }, { a: null }, true, false],
  ...['', false, 0, [], {}].map((a) => [{ a: null }, { a }, false, true]),
  [{ 'a.b': 'x' }, { a: { b: 'x' } }, true, false],
  [{ 'a.b': null }, { a: { b: null } }, true, false],
  [{ 'a.b': 'x' }, { a: [{ b: 'x' }] }, false, false],
  [{ 'a.b': null }, { a: [{ b: 'x' }] }, false, false],
  [{ 'a.b.c': 'x' }, { a: {}, 'a.b': { c: 'x' } }, true, false],
  [{ 'https://a.example/b': 'x' }, { 'https://a.example/b': 'x' }, true, false],
])('the rule %j and the claims %j (U-9)', async (rule, claims, ...expected) => {
  const passes = async (rules) => {
    const { tokens, provider } = setUp({ rules });
    const { refusal } = await tokens.verify(sign(claims));
    expect(provider.fetchKeys).not.toHaveBeenCalled();
    expect(refusal ?? `"${Object.keys(rule)[0]}"`).toContain(`"${Object.keys(rule)[0]}"`);
    return refusal === undefined;
  };
  expect([await passes(rulesOf(rule)), await passes(rulesOf({}, rule))]).toEqual(expected);
});

test('a new rule ends a known token, and only a request with rules removes the rule', async () => {
  const { set, tokens } = setUp();
  const access = await tokens.verify(sign());
  expect([set(1, { rules: rulesOf({ a: 1, b: 2 }) }), tokens.refusalOf(access)]).toEqual([
    'done',
    refused,
  ]);
  const ruled = await tokens.verify(sign({ a: 1, b: 2 }));
  expect([set(1, { rules: rulesOf({ b: 2, a: 1 }) }), set(1), set(1, { read: [] })]).toEqual([
    'done',
    'limit',
    'limit',
  ]);
  expect(tokens.refusalOf(ruled)).toBeUndefined();
  expect(await tokens.verify(sign())).toHaveProperty('refusal');
  expect([set(1, { rules: rulesOf({}) }), set(1)]).toEqual(['done', 'done']);
  expect(await tokens.verify(sign())).toMatchObject({ database: 1 });
});

test('after two histories, rules outlast a later request that did not know of them (Z-15)', () => {
  const [ruled, other] = [setUp(), setUp()];
  ruled.set(1, { rules: rulesOf({ a: 1 }) }, 'ruled');
  other.set(1, { read: [] }, 'earlier');
  other.set(1, { write: [] }, 'later');
  const rings = [ringOf(ruled), ringOf(other)];
  for (const order of [rings, rings.toReversed()])
    expect(mergeKeyRings(...order).issuers).toEqual(rings[0].issuers);
  ruled.set(1, { rules: rulesOf({}) }, 'removed');
  expect(mergeKeyRings(ringOf(ruled), rings[0]).issuers).toMatchObject([{ requestId: 'removed' }]);
});

test.each([
  [rulesOf({ $a: 1 }), 'name of a claim'],
  [rulesOf({ a: 1n }), 'must be a string'],
  [rulesOf({}, { a: 2 ** 53 }), 'must be a string'],
  [rulesOf({ a: Number.NaN }), 'must be a string'],
  [{ require: [{ field: 'a', equals: encodeKey([1, 2]) }], refuse: [] }, 'must be a string'],
  [rulesOf({ a: 'x'.repeat(512) }), '512 bytes'],
  [rulesOf(Object.fromEntries(Array(9).fill(1).entries())), 'may require 8'],
  [rulesOf({ a: 1 }, { a: 1 }), 'required and refused'],
  [{ require: [...encodeWhere({ a: 1 }), ...encodeWhere({ a: 2 })], refuse: [] }, 'one value'],
])('invalid rules %#', (rules, problem) => {
  expect(validateIssuer({ name, ...trust, rules })).toContain(problem);
});

test.each([
  ['$user_metadata.tenant', {}, 1],
  ['$https://a.example/user_metadata.tenant', {}, 1],
  ['$custom:tenant', {}, 1],
  ['$nickname', {}, 1],
  ['$email', { email_verified: false }, 1],
  ['$sub', { 'unsafe_metadata.admin': true }, 1],
  ['$email', { email_verified: 'false' }, 1],
  ['$email', { email_verified: true }, 0],
  ['$app_metadata.name', {}, 0],
  ['$$name', {}, 0],
])('%s with the rules %j has %i unsafe claims (U-10)', (part, require, count) => {
  const issuer = { ...trust, name, write: [encodeKey([part])], rules: rulesOf(require) };
  for (const trusted of [[], ['other']])
    expect(validateIssuer(issuer, trusted)?.match(/--trust-claim/g) ?? []).toHaveLength(count);
  expect(
    validateIssuer(issuer, [part.replace(/^\$+/, ''), ...Object.keys(require)]),
  ).toBeUndefined();
});

const guarded = (guard?) =>
  withGuard(own, { allowAnonymous: false, allowPending: false, trustedClaims: [], ...guard });

test.each([
  [{ is_anonymous: true }, 'anonymous'],
  [{ is_anonymous: 'true' }, 'anonymous'],
  [{ isAnonymous: 1 }, 'anonymous'],
  [{ firebase: { sign_in_provider: 'anonymous' } }, 'anonymous'],
  [{ sts: 'pending' }, 'pending'],
  [{ sts: ['pending'] }, 'pending'],
  [{ is_anonymous: false, isAnonymous: null, sts: 'active' }, undefined],
  [{ is_anonymous: 'false', sts: 5, user_metadata: { is_anonymous: true } }, undefined],
])('a token with %j needs the allowance: %s (U-10)', async (claims, needed) => {
  const missing = async (prefixes) =>
    (await setUp({ read: prefixes }).tokens.verify(sign(claims))).refusal?.split('--allow-')[1];
  const [anonymous, pending] = [needed === 'anonymous', needed === 'pending'];
  expect([
    await missing(guarded()),
    await missing(guarded({ allowAnonymous: !anonymous, allowPending: !pending })),
    await missing(guarded({ allowAnonymous: anonymous, allowPending: pending })),
    // As release 0.6.0 has stored it.
    await missing(own),
  ]).toEqual([needed, needed, undefined, undefined]);
});

test('a guard ends the known token of an anonymous user, unless a rule requires the claim', async () => {
  const { set, tokens } = setUp();
  const token = sign({ is_anonymous: true });
  const access = await tokens.verify(token);
  expect([set(1, { read: guarded() }), tokens.refusalOf(access)]).toEqual(['done', refused]);
  expect(await tokens.verify(token)).toHaveProperty('refusal');
  set(1, { read: guarded(), rules: rulesOf({ is_anonymous: true }) });
  expect(await tokens.verify(token)).toMatchObject({ database: 1 });
});

test('the stored form of a guard never changes, and opens no prefix on an older node', () => {
  const guard = { allowAnonymous: true, allowPending: false, trustedClaims: ['a', 'b'] };
  const stored = [...own, Uint8Array.fromHex('0224002726026100026200')];
  expect(guarded({ ...guard, trustedClaims: ['b', 'a', 'b'] })).toEqual(stored);
  expect(splitGuard(stored)).toEqual({ read: own, guard });
  expect(fillPrefixes(stored, (claim) => ({ sub: 'ada', a: 'a' })[claim])).toHaveLength(1);
});

/** Each takes about 150 bytes. */
const manyKeys = (count) =>
  Array.from({ length: count }, (_, at) => ({ ...old.stored, id: `k${at}` }));

test('a key set is bounded by its bytes, and a token without a kid tries only some keys', async () => {
  const jwk = JSON.parse(old.stored.publicKey);
  expect(read(...manyKeys(100).map(({ id }) => ({ ...jwk, kid: id })))).toHaveLength(100);
  const { tokens, provider } = setUp();
  provider.fetchKeys.mockResolvedValue([...manyKeys(1500), next.stored]);
  expect(await tokens.verify(sign({}, next))).toMatchObject({ database: 1 });
  const claims = { iss: name, aud: 'api', sub: 'ada', exp: 4e9 };
  expect(await tokens.verify(signClaims(next.privateKey, claims, { kid: undefined }))).toEqual(
    refused,
  );
});

test('the issuers of a database share a bound, and a refresh beyond the bound is a failure', async () => {
  const { change, keys, provider, clock } = setUp({ keys: manyKeys(1500) });
  const action = (count) => ({
    kind: 'set',
    trust: { ...trust, keysUrl: '', keys: manyKeys(count) },
    mayShare: true,
    secret: '',
  });
  expect([1500, 400].map((count) => change(1, action(count), undefined, 'b'))).toEqual([
    'limit',
    'done',
  ]);
  provider.fetchKeys.mockResolvedValue(manyKeys(2000));
  await clock.advance(4 * keyRefreshMs);
  expect(keys.failures).toMatchObject([{ reason: expect.stringContaining('fewer old keys') }]);
});
