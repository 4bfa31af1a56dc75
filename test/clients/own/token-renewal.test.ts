/** A token function against a real node (U-5). Tokens end by revocation, so that nothing depends on time. */
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { openKv, OutcomeUnknownError } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web.ts';
import { TestCluster } from '../../support/cluster/cluster-process.ts';
import { hashOf, tokenIdOf } from '../../support/rpc/catalog-fixture.ts';
import { waitFor } from '../../support/wait-for.ts';

const timeoutMs = 30_000;
let cluster: TestCluster;
let admin: ClusterClient;
let [url, endpoint, token] = ['', '', ''];
let count = 0;

async function rotate(prefixes?: Uint8Array[]): Promise<void> {
  const next = `renewed-token-${++count}`;
  await admin.catalog.createToken({
    id: tokenIdOf(count),
    hash: hashOf(next),
    tokenKind: 'full',
    database: undefined,
    label: '',
    scope: prefixes && { prefixes, expiresMs: 0 },
  });
  token = next;
  if (count > 1) await admin.catalog.revokeToken(tokenIdOf(count - 1));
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

test.each(['grpc', 'url', 'web'])('calls, a feed and a listener continue: %s', async (name) => {
  await rotate();
  const ask = vi.fn<() => string | null>(() => `${token}\n`).mockReturnValueOnce('wrong');
  const options = { endpoints: name === 'grpc' ? endpoint : url, token: ask, timeoutMs };
  const kv = await (name === 'web' ? openWebKv(options) : openKv(options));
  onTestFinished(() => kv.close());
  const { versionstamp: since } = await kv.set([name], 0);
  const changed: unknown[] = [];
  const handled: unknown[] = [];
  const ended = Promise.allSettled([
    kv.listenQueue((value) => void handled.push(value), { topic: name }),
    (async () => {
      for await (const event of kv.changes({ prefix: [name] }, { since }))
        if ('changes' in event) changed.push(...event.changes.map(({ key }) => key[1]));
    })(),
  ]);
  for (const round of [1, 2, 3]) {
    await rotate();
    await kv
      .atomic()
      .set([name, round], new Uint8Array(60_000))
      .enqueue(round, { topic: name })
      .commit();
    await waitFor('the events', () => changed.includes(round) && handled.includes(round));
  }
  expect(changed).toEqual([1, 2, 3]);
  ask.mockReturnValue(null);
  await rotate();
  const signedOut = { reason: { code: 'UNAUTHENTICATED' } };
  expect(await ended).toMatchObject([signedOut, signedOut]);
});

test('a keyed write whose response is lost is found with the next token, or stays unknown', async () => {
  await rotate();
  const kv = await openWebKv({ endpoints: url, token: () => token, timeoutMs });
  const realFetch = fetch;
  const spy = vi.spyOn(globalThis, 'fetch');
  onTestFinished(() => spy.mockRestore());
  const addAndLose = (prefixes?: Uint8Array[]) => {
    spy.mockImplementationOnce(async (input, init) => {
      const headers = new Headers(init?.headers);
      headers.delete('grpc-timeout');
      await (await realFetch(input, { ...init, headers, signal: null })).arrayBuffer();
      await rotate(prefixes);
      throw new TypeError('the response was lost');
    });
    return kv.atomic().sum(['n'], 1n).commit();
  };
  expect(await addAndLose()).toMatchObject({ ok: true });
  await expect(addAndLose([Buffer.from('\u0002n\u0000')])).rejects.toThrow(OutcomeUnknownError);
  expect((await kv.get(['n'])).value).toMatchObject({ value: 2n });
});
