/** Cluster pinning against real servers, which record the tokens and writes that they receive. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { asClusterId } from '../../../base/brand.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import { openGuard } from '../../../service/access/access.ts';
import { ClusterPin } from '../../../client/transport/cluster-pin.ts';
import { kvMethods } from '../../../api/methods.ts';
import { describeUnknownMethod } from '../../../base/pinned-messages.ts';
import { NotLeaderError } from '../../../api/errors.ts';
import { LoadClient } from '../../../net/grpc/load-client.ts';
import { parseEndpoint } from '../../../net/socket/endpoint.ts';
import type { CallHead } from '../../../net/grpc/server-stream.ts';
import { KvorumServer } from '../../../rpc/grpc/server.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { FakeAdmin, sampleMembers } from '../../rpc/grpc/fake-admin.ts';
import { FakeGateway, keyOf, sampleStatus } from '../../rpc/grpc/fake-gateway.ts';
import { respond, serveHttp2, serveTcp } from '../../net/http2/support.ts';

const [ours, theirs] = ['a'.repeat(32), 'b'.repeat(32)];
const token = 'the-token';
const bearer = `Bearer ${token}`;
const longTimeout = { timeout: 20_000 };
const write = { checks: [], mutations: [{ kind: 'delete', key: keyOf('k') }] } as const;

const toClose: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).toReversed()) await close();
});

/** The node is the leader unless `leader` is given. */
async function startNode(clusterId: string, { address = '127.0.0.1:0', leader = '' } = {}) {
  const gateway = new FakeGateway();
  const admin = new FakeAdmin();
  const status = vi.spyOn(gateway, 'status').mockReturnValue({
    ...sampleStatus,
    clusterId: asClusterId(clusterId),
    leaderId: leader === '' ? sampleStatus.nodeId : undefined,
    members: [],
  });
  const tokens = new Set<string>();
  const isAuthenticated = ({ authorization }: CallHead): boolean => {
    if (authorization !== undefined) tokens.add(authorization);
    return true;
  };
  const guard = { ...openGuard, isAuthenticated };
  const server = await KvorumServer.open(
    { address, drainMs: 0 },
    { gateway, guard, admin, clock: systemClock, onBug: () => undefined },
  );
  const stop = async (): Promise<void> => await server.stop();
  toClose.push(stop);
  const endpoint = `127.0.0.1:${server.port}`;
  gateway.leaderAddress = leader || endpoint;
  if (leader !== '')
    admin.failures.push(...Array.from({ length: 200 }, () => new NotLeaderError('')));
  return { endpoint, tokens, writes: gateway.writes, status, stop };
}

function open(endpoints: readonly string[], timeoutMs = 20_000) {
  const client = new ClusterClient({ endpoints, timeoutMs, token }, { clock: systemClock });
  toClose.push(() => client.close());
  return { client, set: async () => await client.atomic(write, { exactlyOnce: false }) };
}

async function startBlackHole(): Promise<string> {
  const server = await serveTcp(() => undefined);
  toClose.push(() => server.close());
  return `127.0.0.1:${server.port}`;
}

describe('an advertised address', () => {
  test('of the same cluster gets the writes', async () => {
    const leader = await startNode(ours);
    const follower = await startNode(ours, { leader: leader.endpoint });
    const { set } = open([follower.endpoint]);
    await vi.waitFor(async () => {
      await set();
      expect(leader.writes).not.toEqual([]);
    }, longTimeout);
    expect([...leader.tokens]).toEqual([bearer]);
  });

  test('of another cluster gets neither the token nor a write', async () => {
    const foreign = await startNode(theirs);
    const follower = await startNode(ours, { leader: foreign.endpoint });
    const { set } = open([follower.endpoint]);
    await set();
    await vi.waitFor(() => expect(foreign.status).toHaveBeenCalled(), longTimeout);
    for (let count = 0; count < 20; count++) await set();
    expect(follower.writes).toHaveLength(21);
    expect([foreign.writes, [...foreign.tokens]]).toEqual([[], []]);
  });

  test('that drops packets delays no write', async () => {
    const follower = await startNode(ours, { leader: await startBlackHole() });
    const options = { endpoints: [follower.endpoint], timeoutMs: 20_000 };
    const client = new ClusterClient(options, { clock: new ManualClock() });
    toClose.push(() => client.close());
    for (let count = 0; count < 5; count++) await client.atomic(write, { exactlyOnce: false });
    expect(follower.writes).toHaveLength(5);
  });
});

describe('a leader-only call', () => {
  test.each([
    ['drops packets', startBlackHole],
    ['belongs to another cluster', async () => (await startNode(theirs)).endpoint],
  ])('finds the leader among the endpoints if its advertised address %s', async (_, advertise) => {
    const follower = await startNode(ours, { leader: await advertise() });
    const leader = await startNode(ours);
    const { client } = open([follower.endpoint, leader.endpoint]);
    expect(await client.admin.members()).toEqual(sampleMembers);
    expect([...leader.tokens]).toEqual([bearer]);
  });

  test('reports why the leader is unreachable', async () => {
    const foreign = await startNode(theirs);
    const follower = await startNode(ours, { leader: foreign.endpoint });
    await expect(open([follower.endpoint], 2000).client.admin.members()).rejects.toThrow(
      `its advertised address cannot be used from here: ${foreign.endpoint} belongs to cluster ${theirs}`,
    );
    expect([...foreign.tokens]).toEqual([]);
  });
});

describe('a configured endpoint', () => {
  test('of another cluster is not used for failover by any kind of call', async () => {
    const [first, foreign] = [await startNode(ours), await startNode(theirs)];
    const { client, set } = open([first.endpoint, foreign.endpoint], 1500);
    await set();
    await first.stop();
    const watch = client.watch([keyOf('k')], { signal: new AbortController().signal });
    const results = await Promise.allSettled([
      set(),
      client.admin.members(),
      client.queues.stats(),
      watch[Symbol.asyncIterator]().next(),
      client.status(foreign.endpoint),
    ]);
    expect(results.filter(({ status }) => status === 'fulfilled')).toEqual([]);
    expect(results.at(-1)).toMatchObject({ reason: { code: 'WRONG_CLUSTER' } });
    expect([foreign.writes, [...foreign.tokens]]).toEqual([[], []]);
  });

  test('is refused while another cluster listens there, and used again afterwards', async () => {
    const first = await startNode(ours);
    const address = first.endpoint;
    const { set } = open([address], 1500);
    await set();
    await first.stop();
    const foreign = await startNode(theirs, { address });
    await vi.waitFor(async () => {
      await expect(set()).rejects.toMatchObject({ code: 'WRONG_CLUSTER', outcome: 'not-applied' });
    }, longTimeout);
    expect([foreign.writes, [...foreign.tokens]]).toEqual([[], []]);
    await foreign.stop();
    const back = await startNode(ours, { address });
    await vi.waitFor(set, longTimeout);
    expect(back.writes).toHaveLength(1);
  });

  test('of another cluster is reported by status', async () => {
    const [first, foreign] = [await startNode(ours), await startNode(theirs)];
    const endpoints = [first.endpoint, foreign.endpoint];
    const view = await viewCluster(open(endpoints).client, endpoints);
    expect(view.members.map(({ status }) => status?.clusterId)).toEqual([ours]);
    expect(view.foreign).toEqual([expect.stringContaining(`${foreign.endpoint} belongs to`)]);
  });

  test('of another cluster gets no load', async () => {
    const [first, foreign] = [await startNode(ours), await startNode(theirs)];
    const deps = { clock: systemClock, pin: new ClusterPin([first.endpoint, foreign.endpoint]) };
    const load = async (endpoint: string) =>
      await LoadClient.open({ endpoints: [endpoint], connectionsPerEndpoint: 1 }, deps);
    (await load(first.endpoint)).close();
    await expect(load(foreign.endpoint)).rejects.toMatchObject({ code: 'WRONG_CLUSTER' });
  });
});

/** `identify` is the response to Identify, or the trailers of its failure. Any other call gets an empty message. */
async function startServer(identify: () => object) {
  const [tokens, paths] = [new Set<string>(), new Set<string>()];
  const { path, response } = kvMethods.Identify;
  const server = await serveHttp2((stream, _, headers) => {
    if (headers.authorization !== undefined) tokens.add(headers.authorization);
    if (headers[':path'] !== path) {
      paths.add(String(headers[':path']?.split('/').at(-1)));
      respond(stream, [new Uint8Array()]);
      return;
    }
    const identity = identify();
    if ('grpc-status' in identity) respond(stream, [], identity);
    else respond(stream, [response.encode({ clusterId: ours, ...identity }).finish()]);
  });
  toClose.push(() => server.close());
  return { endpoint: `127.0.0.1:${server.port}`, tokens, paths };
}

async function connect(pin: ClusterPin, { endpoint }: { endpoint: string }): Promise<string> {
  const options = { ...parseEndpoint(endpoint), fields: [['authorization', bearer] as const] };
  try {
    (await pin.open(endpoint, options, new AbortController().signal)).close();
    return 'used';
  } catch (error) {
    return (error as { code: string }).code;
  }
}

const refusing = () => ({ 'grpc-status': '16' });

describe('a server that does not report its cluster', () => {
  test('is used if it is configured, but cannot vouch for an advertised node', async () => {
    const [proxy, advertised] = [await startServer(refusing), await startNode(theirs)];
    const pin = new ClusterPin([proxy.endpoint]);
    expect(await connect(pin, proxy)).toBe('used');
    expect(await connect(pin, advertised)).toBe('WRONG_CLUSTER');
  });

  test('gets no token once a node has reported the cluster', async () => {
    const [first, other] = [await startNode(ours), await startServer(refusing)];
    const pin = new ClusterPin([first.endpoint, other.endpoint]);
    expect(await connect(pin, first)).toBe('used');
    expect(await connect(pin, other)).toBe('WRONG_CLUSTER');
    expect([...other.tokens]).toEqual([]);
  });

  test('is not confused with a busy node', async () => {
    const busy = await startServer(() => ({ 'grpc-status': '8' }));
    expect(await connect(new ClusterPin([busy.endpoint]), busy)).toBe('UNREACHABLE');
    expect([...busy.tokens]).toEqual([]);
  });
});

const atVersion5 = () => ({ clusterVersion: 5 });

describe('a node before 0.6.0', () => {
  const unknown = describeUnknownMethod(kvMethods.Identify.path);

  test.each([{ clusterVersion: 5 }, { 'grpc-status': '12', 'grpc-message': unknown }])(
    'that responds with %j gets only the calls of kvorum status',
    async (identity) => {
      const old = await startServer(() => identity);
      const { client, set } = open([old.endpoint]);
      const { signal } = new AbortController();
      const results = await Promise.allSettled([
        set(),
        client.get([keyOf('k')]),
        client.watch([keyOf('k')], { signal }).next(),
        client.catalog.tokens(),
      ]);
      const reason = { code: 'UPGRADE_REQUIRED', outcome: 'not-applied' };
      expect(results).toMatchObject(results.map(() => ({ reason })));
      await client.groups.list();
      expect([...old.paths]).toEqual(['ListGroups']);
    },
  );

  test('ends a call only once every endpoint has refused, because a node may be replaying an old log', async () => {
    const [replaying, other] = [await startServer(atVersion5), await startServer(atVersion5)];
    const current = await startServer(() => ({ clusterVersion: 6 }));
    expect(await open([replaying.endpoint, current.endpoint]).client.catalog.tokens()).toEqual([]);
    await expect(
      open([replaying.endpoint, other.endpoint]).client.catalog.tokens(),
    ).rejects.toMatchObject({ code: 'UPGRADE_REQUIRED', retryable: false });
  });

  test.each([
    ['a node of 0.6.0 that catches up', [{ clusterVersion: 1 }, { clusterVersion: 6 }]],
    ['a later node that only replays', [{ clusterVersion: 5, latestClusterVersion: 7 }]],
  ])('is not confused with %s', async (_, identities) => {
    const node = await startServer(() => identities.shift() ?? {});
    expect(await open([node.endpoint]).client.catalog.tokens()).toEqual([]);
  });
});
