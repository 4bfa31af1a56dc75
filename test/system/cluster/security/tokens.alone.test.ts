/** Tests that token and database changes made through one node apply on all, even across a failover. */
import { expect, test } from 'vitest';
import { AdminClient } from '../../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../../client/core/admin/catalog-client.ts';
import { KvorumCallError } from '../../../../client/core/errors.ts';
import type { CallerClaims } from '../../../../client/transport/channel.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { encodeWatch } from '../../../rpc/kvconnect/datapath-reference.ts';
import { systemClock } from '../../../support/rpc/peer-nodes.ts';
import { Stopwatch } from '../../../support/stopwatch.ts';
import { KvorumClient } from '../../../../client/transport/client.ts';

const key = encodeKey(['k']);
const value = { encoding: 'bytes', bytes: Buffer.from('v') } as const;
const write = { checks: [], mutations: [{ kind: 'set', key, value }] } as const;
const root = 'the-token-of-the-operator';

/** The errors of a write whose database is dropped after, or before, the write is forwarded to the leader. */
const droppedDatabaseCodes = ['MUTATION_REJECTED', 'DATABASE_NOT_FOUND'];

function codeOf(error: unknown): string {
  if (error instanceof KvorumCallError) return error.code;
  throw error;
}

/** Writes through `node`, and returns "committed" or the error code. */
async function tryWrite(node: TestNode, claims: CallerClaims): Promise<string> {
  const options = { endpoints: [node.endpoint], timeoutMs: 5000, ...claims };
  const client = new KvorumClient(options, { clock: systemClock });
  try {
    return (await client.atomic(write)).kind;
  } catch (error) {
    return codeOf(error);
  } finally {
    client.close();
  }
}

/** Returns the milliseconds until a write with `claims` gives `expected` on all of `nodes`. */
async function timeUntil(
  nodes: readonly TestNode[],
  claims: CallerClaims,
  expected: string,
): Promise<number> {
  await using stopwatch = new Stopwatch();
  const since = Date.now();
  await Promise.all(
    nodes.map(
      async (node) =>
        await waitFor(`${expected} on ${node.name}`, async () =>
          (await tryWrite(node, claims)) === expected ? true : undefined,
        ),
    ),
  );
  return stopwatch.elapsed(since);
}

async function withCatalog<T>(
  nodes: readonly TestNode[],
  token: string | undefined,
  use: (catalog: CatalogClient) => Promise<T>,
): Promise<T> {
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  const admin = new AdminClient({ endpoints, timeoutMs: 10_000, token }, { clock: systemClock });
  try {
    return await use(new CatalogClient(admin));
  } finally {
    admin.close();
  }
}

test('creating or revoking a token takes effect on all nodes within a second, and survives a failover', async () => {
  await using cluster = await TestCluster.start();
  const { nodes } = cluster;
  const [first, second] = nodes.map((node) => [node]);
  const leader = await cluster.waitForLeader();
  const others = nodes.filter((node) => node !== leader);
  const make = async (
    via: readonly TestNode[] = nodes,
    n: number,
    text: string,
    tokenKind: 'admin' | 'full',
  ): Promise<void> => {
    const request = { id: tokenIdOf(n), hash: hashOf(text), tokenKind, database: undefined };
    const caller = n === 1 ? undefined : root;
    await withCatalog(via, caller, async (catalog) => {
      await catalog.createToken({ ...request, label: '' });
    });
  };

  expect(await tryWrite(leader, {})).toBe('committed');
  await make(first, 1, root, 'admin');
  expect(await timeUntil(nodes, {}, 'UNAUTHENTICATED')).toBeLessThan(1000);
  expect(await timeUntil(nodes, { token: root }, 'committed')).toBeLessThan(1000);
  await make(second, 2, 'the-first-token', 'full');
  expect(await timeUntil(nodes, { token: 'the-first-token' }, 'committed')).toBeLessThan(1000);
  await withCatalog(others, root, async (catalog) => {
    await catalog.revokeToken(tokenIdOf(2));
  });
  const revoked = { token: 'the-first-token' };
  expect(await timeUntil(nodes, revoked, 'UNAUTHENTICATED')).toBeLessThan(1000);

  // Kill the leader as soon as it has acknowledged another token.
  await make([leader], 3, 'the-second-token', 'full');
  await leader.kill();
  await timeUntil(others, { token: 'the-second-token' }, 'committed');
  expect(await Promise.all(others.map(async (node) => await tryWrite(node, revoked)))).toEqual([
    'UNAUTHENTICATED',
    'UNAUTHENTICATED',
  ]);
  leader.start();
  await timeUntil([leader], { token: 'the-second-token' }, 'committed');
  expect(await tryWrite(leader, revoked)).toBe('UNAUTHENTICATED');
  expect(await tryWrite(leader, {})).toBe('UNAUTHENTICATED');
  expect(cluster.logs()).not.toMatch(/the-token-of-the-operator|the-(?:first|second)-token/);
});

test('a joining node admits no client before it knows the tokens', async () => {
  await using cluster = await TestCluster.start(1);
  const [member] = cluster.nodes;
  if (member === undefined) throw new Error('there is no node');
  await withCatalog([member], undefined, async (catalog) => {
    const hash = hashOf(root);
    const rest = { tokenKind: 'admin', database: undefined, label: '' } as const;
    await catalog.createToken({ id: tokenIdOf(1), hash, ...rest });
  });
  const joining = await cluster.prepareJoining('n2', member);
  joining.start();
  const seen = new Set<string>();
  await waitFor('the new node to respond', async () => {
    seen.add(await tryWrite(joining, {}));
    return (await tryWrite(joining, { token: root })) === 'committed' ? true : undefined;
  });
  seen.add(await tryWrite(joining, {}));
  expect(seen).not.toContain('committed');
  expect(seen).toContain('UNAUTHENTICATED');
});

/** Starts a KV Connect watch over HTTP/1.1. */
async function watchOverHttp(node: TestNode, token: string) {
  const url = node.httpUrl;
  const authorization = `Bearer ${token}`;
  const metadata = await fetch(url, {
    method: 'POST',
    headers: { authorization },
    body: JSON.stringify({ supportedVersions: [3] }),
  });
  const { databaseId } = (await metadata.json()) as { readonly databaseId: string };
  const request = async (): Promise<Response> =>
    await fetch(`${url}/v2/watch`, {
      method: 'POST',
      headers: {
        authorization,
        'x-denokv-version': '3',
        'x-denokv-database-id': databaseId,
      },
      body: Buffer.from(encodeWatch({ keys: [{ key }] })),
    });
  const { status, body } = await request();
  const reader = body?.getReader();
  if (status !== 200 || (await reader?.read())?.done !== false) throw new Error(`got ${status}`);
  /** Reads until the body ends; rejects if it is aborted. */
  const ended = async (): Promise<'cleanly'> => {
    for (;;) if ((await reader?.read())?.done === true) return 'cleanly';
  };
  return { ended: ended(), request };
}

/** Starts a gRPC watch; `ended` resolves to its error code. */
async function watchOverGrpc(node: TestNode, claims: CallerClaims) {
  const options = { endpoints: [node.endpoint], timeoutMs: 5000, ...claims };
  const client = new KvorumClient(options, { clock: systemClock });
  const states = client.watch([key]);
  await states.next();
  const ended = states.next().then(() => 'another state', codeOf);
  return { ended: ended.finally(() => client.close()) };
}

test('revoking a token or dropping a database ends its watches on all nodes within a second', async () => {
  await using cluster = await TestCluster.start();
  const { nodes } = cluster;
  const [first, last] = [nodes.slice(0, 1), nodes.slice(-1)];
  await withCatalog(first, undefined, async (catalog) => {
    await catalog.createDatabase({ name: 'shop', id: uuidOf(1) });
    for (const [n, text, database] of [
      [1, 'a-token-of-default', undefined],
      [2, 'a-token-of-the-shop', 'shop'],
    ] as const) {
      const hash = hashOf(text);
      await catalog.createToken({
        id: tokenIdOf(n),
        hash,
        tokenKind: 'full',
        database,
        label: '',
      });
      await timeUntil(nodes, { token: text }, 'committed');
    }
  });
  const start = async (token: string, claims: CallerClaims) =>
    await Promise.all(
      nodes.map(async (node) => ({
        http: await watchOverHttp(node, token),
        grpc: await watchOverGrpc(node, claims),
      })),
    );
  const [ofDefault, ofShop, ofToken] = [
    await start('a-token-of-default', { token: 'a-token-of-default' }),
    await start('a-token-of-the-shop', { database: 'shop' }),
    await start('a-token-of-the-shop', { token: 'a-token-of-the-shop' }),
  ];
  const requireEnds = async (watches: typeof ofDefault, code: string): Promise<void> => {
    await using stopwatch = new Stopwatch();
    const since = Date.now();
    const ends = await Promise.all(
      watches.map(async ({ http, grpc }) => [await http.ended, await grpc.ended]),
    );
    expect(stopwatch.elapsed(since)).toBeLessThan(1000);
    expect(ends).toEqual(nodes.map(() => ['cleanly', code]));
    for (const { http } of watches) {
      const again = await http.request();
      expect([again.status, await again.text()]).toEqual([401, 'Invalid access token.']);
    }
  };
  await withCatalog(last, undefined, async (catalog) => {
    await catalog.revokeToken(tokenIdOf(1));
    await requireEnds(ofDefault, 'UNAUTHENTICATED');
    await catalog.dropDatabase(uuidOf(1));
    await Promise.all([
      requireEnds(ofShop, 'DATABASE_NOT_FOUND'),
      requireEnds(ofToken, 'UNAUTHENTICATED'),
    ]);
  });
});

test('a database dropped under load is deleted entirely, even if the leader is killed meanwhile', async () => {
  await using cluster = await TestCluster.start();
  const { nodes } = cluster;
  const leader = await cluster.waitForLeader();
  const others = nodes.filter((node) => node !== leader);
  await withCatalog(nodes, undefined, async (catalog) => {
    await catalog.createDatabase({ name: 'shop', id: uuidOf(1) });
  });
  const client = new KvorumClient(
    { endpoints: nodes.map(({ endpoint }) => endpoint), timeoutMs: 10_000, database: 'shop' },
    { clock: systemClock },
  );
  await waitFor('the database on all nodes', async () => {
    const kinds = await Promise.all(
      nodes.map(async (node) => await tryWrite(node, { database: 'shop' })),
    );
    return kinds.every((kind) => kind === 'committed') ? true : undefined;
  });
  for (let batch = 0; batch < 20; batch++) {
    const mutations = Array.from(
      { length: 500 },
      (_, n) => ({ kind: 'set', key: encodeKey(['k', batch, n]), value }) as const,
    );
    expect(await client.atomic({ checks: [], mutations })).toMatchObject({ kind: 'committed' });
  }
  const load = Promise.allSettled(
    Array.from({ length: 500 }, async (_, n) => {
      const mutation = { kind: 'set', key: encodeKey(['late', n]), value } as const;
      return await client.atomic({ checks: [], mutations: [mutation] });
    }),
  );
  await withCatalog([leader], undefined, async (catalog) => {
    await catalog.dropDatabase(uuidOf(1));
  });
  const outcomes = await load;
  client.close();
  const codes = outcomes.map((outcome) =>
    outcome.status === 'rejected' ? codeOf(outcome.reason) : outcome.value.kind,
  );
  for (const code of codes) expect(['committed', ...droppedDatabaseCodes]).toContain(code);
  expect(await tryWrite(leader, { database: 'shop' })).toBe('DATABASE_NOT_FOUND');
  await leader.kill();
  const successor = await cluster.waitForLeader();
  // A repeated drop fails with "not found" only once all data is deleted.
  await waitFor('the data to be gone', async () => {
    const code = await withCatalog([successor], undefined, async (catalog) => {
      try {
        await catalog.dropDatabase(uuidOf(1));
        return 'there';
      } catch (error) {
        return codeOf(error);
      }
    });
    return code === 'DATABASE_NOT_FOUND' ? true : undefined;
  });
  expect(others).toContain(successor);
});
