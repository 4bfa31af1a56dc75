/** A token function against a real node (U-5). Tokens end by revocation, so that nothing depends on time. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { ClusterClient } from '../../../../client/core/admin/cluster-client.ts';
import { openKv, OutcomeUnknownError, type KvTokenFunction } from '../../../../client/index.ts';
import { encodeParts } from '../../../../client/internal/keys.ts';
import { signToken } from '../../../../client/token.ts';
import { openKv as openWebKv } from '../../../../client/web.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { hashOf, tokenIdOf } from '../../../support/rpc/catalog-fixture.ts';
import { makeKey } from '../../../support/signing.ts';
import { waitFor } from '../../../support/wait-for.ts';

const kinds = ['full', 'narrowed', 'signed'] as const;
const timeoutMs = 30_000;
const signedOut = { reason: { code: 'UNAUTHENTICATED' } };
let cluster: TestCluster;
let admin: ClusterClient;
let [url, endpoint, token] = ['', '', ''];
let revoke: (() => Promise<unknown>) | undefined;
let count = 0;

/** Replaces `token`, and ends the one before. */
async function rotate(kind: (typeof kinds)[number], subject = 'ada'): Promise<void> {
  const id = tokenIdOf(++count);
  const revokeLast = revoke;
  if (kind === 'signed') {
    const { stored, privateKey } = makeKey(id);
    await admin.signingKeys.add(stored);
    const rights = { read: [['own']], write: [['own']] };
    token = await signToken(privateKey, { database: 'default', subject, expireIn: 1e6, ...rights });
    revoke = () => admin.signingKeys.remove(id);
  } else {
    await admin.catalog.createToken({
      id,
      hash: hashOf(`stored-${id}`),
      tokenKind: 'full',
      database: undefined,
      label: '',
      scope: kind === 'full' ? undefined : { prefixes: [encodeParts(['own'])], expiresMs: 0 },
    });
    token = `stored-${id}`;
    revoke = () => admin.catalog.revokeToken(id);
  }
  await revokeLast?.();
}

async function open(client: string, kind: (typeof kinds)[number]) {
  await rotate(kind);
  const ask = vi.fn<KvTokenFunction>(() => `${token}\n`).mockReturnValueOnce('wrong');
  const options = { endpoints: client === 'grpc' ? endpoint : url, token: ask, timeoutMs };
  const kv = await (client === 'web' ? openWebKv(options) : openKv(options));
  onTestFinished(() => kv.close());
  return { kv, ask, prefix: ['own', count] };
}

function follow<Event>(events: AsyncIterable<Event>, valuesOf: (event: Event) => unknown[]) {
  const seen: unknown[] = [];
  const ended = (async () => {
    for await (const event of events) seen.push(...valuesOf(event));
  })();
  return { seen, ended };
}

beforeAll(async () => {
  cluster = await TestCluster.start(1);
  ({ httpUrl: url, endpoint } = await cluster.waitForLeader());
  admin = new ClusterClient({ endpoints: [endpoint], timeoutMs }, { clock: new SystemClock() });
});
afterAll(async () => {
  admin.close();
  await cluster.close();
});

describe.each(['grpc', 'web'])('the %s client', (client) => {
  test.each(kinds)('streams see each write once, until the sign-out: %s', async (kind) => {
    const { kv, ask, prefix } = await open(client, kind);
    const key = [...prefix, 'n'];
    const { versionstamp: since } = await kv.set(prefix, 0);
    await kv.set(key, 0);
    const streams = [
      // More than a connection may have without a verified token.
      ...Array.from({ length: 20 }, () => follow(kv.watch([key]), ([{ value }]) => [value])),
      follow(kv.watchList({ prefix }), (page) => page.map(({ value }) => value)),
      follow(kv.changes({ prefix }, { since }), (event) =>
        event.kind === 'commit' ? event.changes.map((it) => 'value' in it && it.value) : [],
      ),
    ];
    const ends = Promise.allSettled(streams.map(({ ended }) => ended));
    for (const round of [0, 1, 2]) {
      await waitFor('the events', () => streams.every(({ seen }) => seen.includes(round)));
      if (round === 2) ask.mockReturnValue(null);
      await rotate(kind);
      if (round < 2) await kv.increment(key);
    }
    expect(await ends).toMatchObject(streams.map(() => signedOut));
    for (const { seen } of streams) expect(seen).toEqual([0, 1, 2]);
  });

  test.each(kinds)('a transaction runs once, and large writes succeed: %s', async (kind) => {
    const { kv, prefix } = await open(client, kind);
    const large = new Uint8Array(60_000);
    let runs = 0;
    await kv.transaction(async (tx) => {
      runs += 1;
      await tx.get(prefix);
      await rotate(kind);
      tx.set([...prefix, 'large'], large);
    });
    await rotate(kind);
    const add = () =>
      kv
        .atomic()
        .set([...prefix, 'large'], large)
        .sum(prefix, 1n)
        .commit();
    await Promise.all(Array.from({ length: 20 }, add));
    expect([runs, (await kv.get(prefix)).value]).toMatchObject([1, { value: 20n }]);
  });

  test.each(kinds)('a download continues, and so does the upload of one user: %s', async (kind) => {
    const { kv, prefix } = await open(client, kind);
    const half = Buffer.alloc(6e6, 'seventeen letters');
    async function* halves() {
      yield half;
      await rotate(kind);
      yield half;
    }
    const whole = Buffer.concat([half, half]);
    const result = await kv.setBlob(prefix, halves()).catch((error: unknown) => error);
    expect(result).toMatchObject(kind === 'narrowed' ? { code: 'BLOB_GONE' } : { ok: true });
    if (kind === 'narrowed') await kv.setBlob(prefix, whole);
    const chunks: Uint8Array[] = [];
    for await (const chunk of (await kv.getBlobStream(prefix)).value ?? [])
      if (chunks.push(chunk) === 1) await rotate(kind);
    expect(whole.equals(Buffer.concat(chunks))).toBe(true);
  });
});

test.each(['url', 'web'])('a listener keeps the message that it handles: %s', async (client) => {
  const { kv, ask } = await open(client, 'full');
  const handled: unknown[] = [];
  const handle = async (value: unknown) => {
    await rotate('full');
    handled.push(value);
  };
  const ended = Promise.allSettled([kv.listenQueue(handle, { topic: client })]);
  for (const value of [1, 2, 3]) {
    await kv.enqueue(value, { topic: client, orderingKey: 'all' });
    await waitFor('the message', () => handled.includes(value));
  }
  ask.mockReturnValue(null);
  await rotate('full');
  expect([await ended, handled]).toMatchObject([[signedOut], [1, 2, 3]]);
});

test.each([
  ['full', 'full', 'ada', { ok: true }],
  ['narrowed', 'narrowed', 'ada', { ok: true }],
  ['signed', 'signed', 'ada', { ok: true }],
  ['signed', 'signed', 'bob', expect.any(OutcomeUnknownError)],
  ['full', 'narrowed', 'ada', expect.any(OutcomeUnknownError)],
] as const)(
  'a write whose response is lost is applied once: %s, then %s of %s',
  async (first, next, subject, expected: object) => {
    const { kv, prefix } = await open('web', first);
    await kv.get(prefix);
    const realFetch = fetch;
    const spy = vi.spyOn(globalThis, 'fetch').mockImplementationOnce(async (input, init) => {
      const headers = new Headers(init?.headers);
      headers.delete('grpc-timeout');
      await (await realFetch(input, { ...init, headers, signal: null })).arrayBuffer();
      await rotate(next, subject);
      throw new TypeError('the response was lost');
    });
    onTestFinished(() => spy.mockRestore());
    const result = await kv
      .atomic()
      .sum(prefix, 1n)
      .commit()
      .catch((error: unknown) => error);
    expect([result, (await kv.get(prefix)).value]).toMatchObject([expected, { value: 1n }]);
  },
);
