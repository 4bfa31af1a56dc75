import * as fc from 'fast-check';
import { assert, expect, test, vi } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { isSignedBy } from '../../../service/access/signature.ts';
import { SignedTokens } from '../../../service/access/signed-tokens.ts';
import { CatalogFixture } from '../../support/rpc/catalog-fixture.ts';
import { alter, encodeToken, makeKey, signClaims } from '../../support/signing.ts';

const [first, second, ofBlog] = [makeKey('first'), makeKey('second'), makeKey('first')];
const claims = { aud: 'shop', sub: 'ada', exp: 2000, read: [['users', 'ada']] };
const token = signClaims(first.privateKey, claims);
const noSigner = { refusal: expect.stringContaining('no signing key') as unknown, isFinal: false };
const expired = { refusal: 'the token has expired', isFinal: true };

function setUp(check = isSignedBy) {
  const fixture = new CatalogFixture();
  fixture.clusterVersion = 4;
  fixture.createDatabases('shop', 'blog');
  fixture.addSigningKey(1, first.stored);
  fixture.addSigningKey(2, ofBlog.stored);
  const time = { wall: 1_000_000, log: 0 };
  const tokens = new SignedTokens({
    catalog: () => fixture.catalog,
    now: () => Math.max(time.wall, time.log),
    state: () => ({ indexOfKey: () => undefined, indexOfRange: () => undefined }),
    isSignedBy: check,
  });
  const accept = async (text: string) => {
    const verdict = await tokens.verify(text);
    assert('prefixes' in verdict, JSON.stringify(verdict));
    return verdict;
  };
  return { fixture, time, tokens, accept };
}

test.each(['ES256', 'EdDSA', 'RS256'] as const)(
  'verifies %s, with or without a kid',
  async (algorithm) => {
    const { fixture, accept } = setUp();
    const { stored, privateKey } = makeKey('own', algorithm);
    for (const key of [stored, second.stored]) fixture.addSigningKey(1, key);
    for (const header of [{}, { kid: undefined, alg: algorithm.replace('EdDSA', 'Ed25519') }]) {
      const access = await accept(signClaims(privateKey, claims, header));
      expect(access).toMatchObject({ database: 1, expiresMs: 2_000_000 });
      expect(
        ['ada', 'bob'].map((name) => access.prefixes.covers(encodeKey(['users', name]))),
      ).toEqual([true, false]);
    }
  },
);

test('a token is for the first of its audiences that has its key', async () => {
  const { fixture, accept } = setUp();
  const sign = (...aud) => signClaims(first.privateKey, { ...claims, aud });
  expect(await accept(sign('https://id.example/userinfo', 'blog', 'shop'))).toMatchObject({
    database: 1,
  });
  fixture.addSigningKey(0, first.stored);
  expect(await accept(sign('default', 'shop'))).toMatchObject({ database: 0 });
  expect(await accept(sign('shop', 'default'))).toMatchObject({ database: 1 });
});

test('one refusal covers every wrong key, database and signature', async () => {
  const { tokens, accept } = setUp();
  await accept(token);
  const wrong = [
    alter(token, { ...claims, read: [[]] }),
    token.replace(/[^.]+$/, ''),
    signClaims(second.privateKey, claims),
    signClaims(second.privateKey, claims, {
      kid: undefined,
      jwk: JSON.parse(second.stored.publicKey),
    }),
    signClaims(ofBlog.privateKey, claims),
    signClaims(first.privateKey, claims, { alg: 'RS256' }),
    ...['blog', 'default', 'absent', ['blog', 'absent']].map((aud) =>
      signClaims(first.privateKey, { ...claims, aud }),
    ),
  ];
  const verdicts = await Promise.all(wrong.map((each) => tokens.verify(each)));
  expect([...new Set(verdicts)]).toEqual([noSigner]);
  expect(wrong.filter((each) => tokens.find(each))).toEqual([]);
});

test('no edit of one character leaves a token valid', async () => {
  const { tokens, accept } = setUp();
  await accept(token);
  const positions = fc.nat(token.length);
  await fc.assert(
    fc.property(positions, fc.nat(1), fc.string({ maxLength: 1 }), async (at, removed, added) => {
      const edited = token.slice(0, at) + added + token.slice(at + removed);
      expect('refusal' in (await tokens.verify(edited))).toBe(edited !== token);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test.each(['wall', 'log'] as const)('a token expires by %s time', async (clock) => {
  const { tokens, time, accept } = setUp();
  const access = await accept(token);
  time[clock] = 1_999_999;
  expect(tokens.find(token)).toBe(access);
  time[clock] += 1;
  expect([tokens.find(token), tokens.refusalOf(access), await tokens.verify(token)]).toEqual([
    undefined,
    expired,
    expired,
  ]);
});

test.each([
  ['nbf', 1005],
  ['iat', 1060],
])('%s allows for a clock that is slightly ahead', async (name, latest) => {
  const { tokens, accept } = setUp();
  await accept(signClaims(first.privateKey, { ...claims, [name]: latest }));
  const verdict = await tokens.verify(
    signClaims(first.privateKey, { ...claims, [name]: latest + 1 }),
  );
  expect(verdict).toHaveProperty(
    'refusal',
    expect.stringContaining(`not valid yet: its "${name}"`),
  );
});

test('a token is verified once, for concurrent calls and across unrelated changes', async () => {
  const check = vi.fn<typeof isSignedBy>(isSignedBy);
  const { fixture, tokens, accept } = setUp(check);
  const [access] = await Promise.all([accept(token), accept(token)]);
  fixture.createToken(1, 'a stored token', 'full', 1);
  fixture.addSigningKey(1, second.stored);
  fixture.dropDatabase(2);
  expect(tokens.find(token)).toBe(access);
  expect(check).toHaveBeenCalledOnce();
});

test.each<[string, (fixture: CatalogFixture) => void]>([
  ['its key is removed', (fixture) => fixture.removeSigningKey(1, 'first')],
  ['its database is dropped', (fixture) => fixture.dropDatabase(1)],
  [
    'another key takes its kid',
    (fixture) => {
      fixture.removeSigningKey(1, 'first');
      fixture.addSigningKey(1, ofBlog.stored);
    },
  ],
])('a token ends when %s, even during its verification', async (_, change) => {
  const { fixture, tokens, accept } = setUp(async (text, key) => {
    if (text !== token) change(fixture);
    return await isSignedBy(text, key);
  });
  const access = await accept(token);
  expect(await tokens.verify(signClaims(first.privateKey, { ...claims, sub: 'bob' }))).toEqual(
    noSigner,
  );
  expect([tokens.find(token), tokens.refusalOf(access), await tokens.verify(token)]).toEqual([
    undefined,
    noSigner,
    noSigner,
  ]);
});

test('a verification tries a key that arrives meanwhile', async () => {
  const { fixture, accept } = setUp(async (text, key) => {
    if (key.id === 'first') fixture.addSigningKey(1, second.stored);
    return await isSignedBy(text, key);
  });
  expect((await accept(signClaims(second.privateKey, claims, { kid: undefined }))).database).toBe(
    1,
  );
});

test('ids and idempotency keys follow the subject through other prefixes and a rotation', async () => {
  const { fixture, accept } = setUp();
  const identityOf = async (text: string) => {
    const { prefixes } = await accept(text);
    return [
      prefixes.user,
      prefixes.ids.seal(7),
      prefixes.cursorIds.seal(7),
      prefixes.idempotencyKeyOf(Uint8Array.of(1)).join(),
    ];
  };
  const before = await identityOf(token);
  fixture.removeSigningKey(1, 'first');
  fixture.addSigningKey(1, second.stored);
  expect(
    await identityOf(signClaims(second.privateKey, { ...claims, exp: 3000, read: [[]] })),
  ).toEqual(before);
  const other = await identityOf(signClaims(second.privateKey, { ...claims, sub: 'bob' }));
  expect(new Set([...before, ...other]).size).toBe(8);
});

test('verifications are bounded, and a busy database leaves room and turns for another', async () => {
  const order: number[] = [];
  let [running, most] = [0, 0];
  const { tokens } = setUp(async (_, { database }) => {
    order.push(database);
    most = Math.max(most, ++running);
    await Promise.resolve();
    running -= 1;
    return false;
  });
  const verify = (aud: string, sub: string) =>
    tokens.verify(`${encodeToken({ alg: 'ES256' }, { aud, sub, exp: 2000 })}.`);
  const admitted = Array.from({ length: 4096 }, (_, at) => verify('shop', `u${at}`));
  admitted.push(verify('blog', 'ada'));
  await expect(verify('shop', 'late')).rejects.toMatchObject({ code: 'OVERLOADED' });
  await Promise.all(admitted);
  expect([most, order.indexOf(2)]).toEqual([16, 17]);
  expect(await verify('shop', 'late')).toEqual(noSigner);
});
