/** Signed tokens (U-1) in every front end. g2 owns the database; g1 and g3 relay, g3 with the gRPC library's server. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { kvMethods } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import { MutationKind } from '../../../protos/gen/kv.ts';
import { isMissing, run } from '../interop/tools.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { hashOf } from '../../support/rpc/catalog-fixture.ts';
import { alter, encodeToken, makeKey, signClaims, signWithSecret } from '../../support/signing.ts';
import { key, openClient, openStreams, readInDeno, reads, type Caller } from './front-ends.ts';

const groups = ['g1', 'g2', 'g3'];
const python = '/usr/bin/python3';
const lacksPython = isMissing('python3-jwt python3-cryptography', python, [
  '-c',
  'import jwt, cryptography',
]);
const keys = [makeKey('main'), makeKey('ed', 'EdDSA'), makeKey('rsa', 'RS256')] as const;
const [main, second] = keys;
const [removed, ofBlog] = [makeKey('removed'), makeKey('main')];
const own = [['users', 'ada']];
const claims = { aud: 'shop', sub: 'ada', exp: 4e9, read: own, write: own };
const sign = (changes = {}, { privateKey } = main) =>
  signClaims(privateKey, { ...claims, ...changes });
const value = 'green tea';
const unverified = 'no signing key of the database';
const refused = [
  ['has expired', sign({ exp: 1e9 }), 'the token has expired'],
  ['is not valid yet', sign({ nbf: 3e9 }), 'not valid yet'],
  ['never expires', sign({ exp: undefined }), 'is required'],
  ['is too long', sign({ note: 'a'.repeat(9200) }), '12288 are allowed'],
  ['was altered', alter(sign(), { ...claims, read: [[]] }), unverified],
  ['is unsigned', `${encodeToken({ alg: 'none' }, claims)}.`, 'must be one of ES256'],
  ['lost its signature', sign().replace(/[^.]+$/, ''), unverified],
  [
    'has the public key as its secret',
    signWithSecret(main.stored.publicKey, claims),
    'must be one of ES256',
  ],
  ['has a removed key', sign({}, removed), unverified],
  ['has the key of another database', sign({}, ofBlog), unverified],
  ['names another database', sign({ aud: 'blog' }), unverified],
] as const;

let cluster: GroupCluster;
let shop: { readonly id: string; readonly token: string };
let backend: Kv;

const at = (group: string, token: string): Caller => ({
  node: cluster.node(group),
  token,
  databaseId: shop.id,
});
const explain = ({ code, message }: { code: unknown; message: string }) =>
  `${String(code)} ${message}`;

async function json({ node, token }: Caller, line: string, body?: unknown, headers = {}) {
  const [method = '', route] = line.split(' ');
  const response = await fetch(`${node.httpUrl}/v2/json/${route}`, {
    method,
    headers: { authorization: `Bearer ${token}`, ...headers },
    body: body === undefined ? null : JSON.stringify(body),
  });
  return `${response.status} ${await response.text()}`;
}

async function addKey({ stored: { id, publicKey } }: typeof main, { token } = shop) {
  expect(await json(at('g1', token), 'POST signing-keys', { id, key: publicKey })).toMatch(/^200/);
}

async function removeKey(id: string) {
  expect(await json(at('g1', shop.token), `DELETE signing-keys/${id}`)).toMatch(/^200/);
}

/** Returns the results that do not match. `tokenOf` may give each front end a new token to verify. */
async function readsUnlike(expected: string, tokenOf: () => string): Promise<string[]> {
  const results = groups.flatMap((group) =>
    Object.entries(reads).map(async ([name, read]) => {
      const result = String(await read(at(group, tokenOf())).catch(explain));
      return new RegExp(expected).test(result) ? [] : [`${name} at ${group}: ${result}`];
    }),
  );
  return (await Promise.all(results)).flat();
}

beforeAll(async () => {
  cluster = await GroupCluster.start(3, { groupOptions: { g3: ['--grpc-server=library'] } });
  shop = await cluster.createDatabase('shop', 'g2');
  await addKey(ofBlog, await cluster.createDatabase('blog', 'g2'));
  for (const each of [...keys, removed]) await addKey(each);
  await removeKey('removed');
  backend = await openKv({
    endpoints: [cluster.node('g2').endpoint],
    token: shop.token,
    timeoutMs: 60_000,
  });
  await backend.set(key, value);
});
afterAll(async () => {
  backend.close();
  await cluster.close();
});

test.skipIf(lacksPython).each(keys)(
  'the Python example signs with $stored.algorithm',
  async ({ privateKey }) => {
    const file = join(cluster.group('g1').directory, 'key.json');
    writeFileSync(file, privateKey);
    const program = readFileSync(
      new URL('../../../examples/tokens/sign.py', import.meta.url),
      'utf8',
    );
    const { stdout } = await run(python, ['-c', program.replace('key.json', file)]);
    expect(await readsUnlike(value, () => String(stdout).trim())).toEqual([]);
  },
);

test('unmodified Deno reads with a valid token, and shows why another is refused', async () => {
  const cases = [['', sign({ note: 'a'.repeat(8900) }), value] as const, ...refused];
  const callers = groups.flatMap((group) => cases.map(([, token]) => at(group, token)));
  expect(await readInDeno(callers, cluster.group('g1').directory)).toEqual(
    groups.flatMap(() => cases.map((each): unknown => expect.stringContaining(each[2]))),
  );
});

test.each(groups)("at %s, another database's valid token cannot choose this one", async (group) => {
  const caller = at(group, sign({ aud: 'blog' }, ofBlog));
  expect(await json(caller, 'GET keys/users/ada/cart')).toMatch(/^404/);
  expect(await json(caller, 'GET keys/users/ada/cart?database=shop')).toContain(
    'DATABASE_NOT_FOUND',
  );
  expect(await reads['KV Connect']?.(caller).catch(explain)).toBe('400 Invalid database id.');
  const options = { endpoints: [caller.node.endpoint], token: caller.token, database: 'shop' };
  const read = async () => {
    await using kv = await openKv(options);
    await kv.get(key);
  };
  await expect(read()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});

test('a token for all keys is still narrowed', async () => {
  const caller = at('g1', sign({ read: [[]], write: [[]] }));
  expect(await json(caller, 'GET list')).toContain(value);
  for (const line of [
    'GET queues',
    'GET schedules',
    'DELETE indexes/a',
    'DELETE signing-keys/main',
  ])
    expect(await json(caller, line)).toMatch(/^403/);
});

test.each(['main', 'web'])(
  'the %s client writes without reading, and reads without writing',
  async (kind) => {
    const prefix = ['inbox', kind];
    const [note, photo] = [
      [...prefix, 'note'],
      [...prefix, 'photo'],
    ];
    const writer = await openClient(kind, at('g1', sign({ write: [prefix] })));
    const reader = await openClient(kind, at('g1', sign({ read: [prefix] })));
    await writer.set(note, 1);
    await writer.set([...prefix, writer.commitVersionstamp()], 1);
    await writer.setBlob(photo, new Uint8Array(1_000_000));
    expect((await reader.getBlob(photo)).value).toHaveLength(1_000_000);
    const denied = [
      writer.get(note),
      writer.getBlob(photo),
      writer.list({ prefix }).next(),
      writer.count({ prefix }),
      writer.watch([note]).getReader().read(),
      writer.watchList({ prefix })[Symbol.asyncIterator]().next(),
      writer.changes({ prefix }).next(),
      writer.changes({ prefix }, { since: new Date(0) }).next(),
      reader.changes({ prefix: ['users'] }, { since: new Date(0) }).next(),
      writer.increment(note, 0),
      writer.atomic().check({ key: note, versionstamp: null }).commit(),
      writer.transaction((tx) => tx.get(note)),
      reader.set(note, 2),
      reader.atomic().deleteRange({ prefix }).commit(),
    ].map((call) => call.catch(({ code }: { code: string }) => code));
    expect(await Promise.all(denied)).toEqual(denied.map(() => 'PERMISSION_DENIED'));
    await writer.deleteBlob(photo);
    await writer.atomic().deleteRange({ prefix }).commit();
    expect((await reader.list({ prefix }).next()).done).toBe(true);
  },
);

test.each<[string, number, unknown?, object?]>([
  ['GET keys', 403],
  ['PUT keys', 200, 1],
  ['PUT keys', 403, 1, { 'if-match': '*' }],
  ['PUT keys', 403, 1, { 'if-none-match': '*' }],
  ['DELETE keys', 200],
  ['DELETE keys', 403, undefined, { 'if-match': '*' }],
  ['POST increment', 403, 1],
])(
  '%s gives a writer the same %i, whether or not the key exists',
  async (...[line, status, body, headers]) => {
    await backend.atomic().set(['box', 'present'], 'text').delete(['box', 'absent']).commit();
    const send = async (name: string) =>
      (
        await json(at('g2', sign({ write: [['box']] })), `${line}/box/${name}`, body, headers)
      ).replace(/[\da-f]{20}/, '');
    const response = await send('present');
    expect([Number.parseInt(response), await send('absent')]).toEqual([status, response]);
  },
);

test('a unique index does not show a writer who has the value', async () => {
  await backend.createIndex('names', { on: ['profiles'], fields: ['name'], unique: true });
  await backend.set(['profiles', 'hidden'], { name: 'taken' });
  const caller = at('g1', sign({ write: [['profiles'], ['names']] }));
  const response = await json(caller, 'PUT keys/profiles/ada', { name: 'taken' });
  expect(response).toContain('UNIQUE_VIOLATION');
  expect(response).not.toContain('hidden');
  expect(await json(caller, 'GET keys/names/taken')).toMatch(/^403/);
});

const count = (caller: Caller) =>
  json(caller, 'POST increment/users/ada/visits', 1, { 'idempotency-key': 'visit' });

function connect({ node, token }: Caller): KvorumClient {
  const client = new KvorumClient(
    { endpoints: [node.endpoint], token, timeoutMs: 60_000 },
    { clock: new SystemClock() },
  );
  onTestFinished(() => client.close());
  return client;
}

test('sessions, uploads and idempotency keys follow the subject through a renewal and a move', async () => {
  const callers = [
    at('g2', sign()),
    at('g3', sign({ write: [[]] }, second)),
    at('g2', sign({ sub: 'bob' })),
  ] as const;
  const [ada, renewed, bob] = [connect(callers[0]), connect(callers[1]), connect(callers[2])];
  const { OpenSession, CloseSession, Atomic, BeginBlob, WriteBlob, AbortBlob } = kvMethods;
  const file = encodeKey(['users', 'ada', 'file']);
  const { session } = await ada.call(OpenSession, { ttlMs: 600_000 });
  const commit = {
    session: { id: session, seq: 1 },
    mutations: [{ kind: MutationKind.MUTATION_KIND_DELETE, key: file }],
  };
  const results = [await ada.call(Atomic, commit), await count(callers[0])];
  const { blob } = await ada.call(BeginBlob, {});
  const chunk = { blob, data: Uint8Array.of(7) };

  await expect(bob.call(Atomic, commit)).rejects.toThrow(/session/);
  await expect(bob.call(WriteBlob, chunk)).rejects.toMatchObject({ code: 'BLOB_GONE' });
  await Promise.allSettled([bob.call(CloseSession, { session }), bob.call(AbortBlob, { blob })]);
  expect(await count(callers[2])).toContain('"value":2');

  await renewed.call(WriteBlob, chunk);
  await renewed.call(Atomic, {
    mutations: [{ kind: MutationKind.MUTATION_KIND_SET_BLOB, key: file, blob, blobBytes: 1 }],
  });
  for (const group of ['g1', 'g2']) {
    await cluster.move('shop', group);
    expect([await renewed.call(Atomic, commit), await count(callers[1])]).toEqual(results);
  }
  expect((await backend.getBlob(['users', 'ada', 'file'])).value).toEqual(chunk.data);
});

/** Resolves when the stream has begun. `rest` is what follows, with the error. */
async function begin(stream: AsyncIterable<unknown>): Promise<{ readonly rest: Promise<string> }> {
  const items = stream[Symbol.asyncIterator]();
  await items.next();
  let text = '';
  const drain = async () => {
    for await (const item of { [Symbol.asyncIterator]: () => items })
      text += inspect(item, { depth: 9 });
    return '';
  };
  return {
    rest: drain()
      .catch(explain)
      .then((end) => text + end),
  };
}

test("removing a key ends its tokens' streams, and no others", async () => {
  const brief = makeKey('brief');
  await addKey(brief);
  const token = sign({}, brief);
  const ends = new Map<string, Promise<string>>();
  for (const group of groups) {
    for (const [name, stream] of Object.entries(await openStreams(at(group, token))))
      ends.set(`${name} at ${group}`, (await begin(stream)).rest);
  }
  const other = (await openClient('web', at('g3', sign()))).watch([key]).getReader();
  await other.read();

  await removeKey('brief');
  await backend.set(key, `${value}, later`);
  for (const [name, end] of ends) {
    const text = `${name}: ${await end}`;
    // A watch of KV Connect has no way to give a reason.
    expect(text).toMatch(/UNAUTHENTICATED|^KV Connect/);
    expect(text).not.toContain(', later');
  }
  expect((await other.read()).value?.[0].value).toContain(', later');
  expect(await readsUnlike(unverified, () => token)).toEqual([]);
});

describe.each(['open', 'closed'])('while the gRPC port is %s, every front end', (port) => {
  beforeAll(async () => {
    if (port === 'open') return;
    await cluster.client().catalog.createToken({
      id: '1'.repeat(16),
      hash: hashOf('admin'),
      tokenKind: 'admin',
      database: '',
      label: '',
    });
  });

  test.each([0, 8900])('accepts a token with %i more characters', async (length) => {
    expect(await readsUnlike(value, () => sign({ note: 'a'.repeat(length) }))).toEqual([]);
  });

  test.each(refused)('refuses a token that %s', async (_, token, reason) => {
    expect(await readsUnlike(`^(UNAUTHENTICATED|16|401) .*${reason}`, () => token)).toEqual([]);
  });

  test('denies a key that the token may only write', async () => {
    expect(await readsUnlike('^(PERMISSION_DENIED|7|403) ', () => sign({ read: [] }))).toEqual([]);
  });

  test.each(groups)('at %s takes a large write as the first call of a token', async (group) => {
    const large = 'a'.repeat(60_000);
    for (const kind of ['main', 'web']) {
      const commit = (await openClient(kind, at(group, sign()))).atomic();
      for (let part = 0; part < 10; part += 1) commit.set([...key, part], large);
      await commit.commit();
    }
    expect(await json(at(group, sign()), 'PUT keys/users/ada/large', large)).toMatch(/^200/);
  });
});
