/** Tests KV Connect over real sockets on every node of a cluster, with and without a leader. */
import { connect } from 'node:http2';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import {
  decodeReadOutput,
  decodeWriteOutput,
  encodeRead,
  encodeWatch,
  encodeWrite,
} from '../../rpc/kvconnect/datapath-reference.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestCluster, TestNode } from '../../support/cluster/cluster-process.ts';
import {
  databaseIdOf,
  dataHeadersOf,
  post,
  postMetadata,
  postOver,
} from '../../support/net/connect-requests.ts';
import type { Headers, Reply } from '../../support/net/connect-requests.ts';
import {
  clusterToken as token,
  slowElections,
  startKvCluster,
} from '../../support/cluster/kv-cluster.ts';
import { Stopwatch } from '../../support/stopwatch.ts';

const wrongToken = 'a-token-that-nobody-gave';
const key = encodeKey(['k']);
/** Bounds on how long a request waits for a leader; the maximum allows for a busy machine. */
const heldMs = { min: 4500, max: 30_000 } as const;

function setOf(text: string): Uint8Array<ArrayBuffer> {
  const value = { data: Buffer.from(text), encoding: 3 };
  return Uint8Array.from(encodeWrite({ mutations: [{ key, value, mutation_type: 1 }] }));
}

const readOne = Uint8Array.from(
  encodeRead({ ranges: [{ start: key, end: Buffer.concat([key, Buffer.of(0)]), limit: 1 }] }),
);
const watchOne = Uint8Array.from(encodeWatch({ keys: [{ key }] }));

/** Returns the text in a response, which must be that of a strong read. */
function textIn({ status, body }: Reply): string | undefined {
  expect({ status, text: status === 200 ? '' : body.toString() }).toEqual({
    status: 200,
    text: '',
  });
  const output = decodeReadOutput(body);
  expect(output).toMatchObject({ read_is_strongly_consistent: true, status: 1 });
  return output.ranges[0]?.values[0]?.value.toString();
}

describe('on a healthy cluster', () => {
  let cluster: TestCluster;
  let headers: Headers;

  beforeAll(async () => {
    cluster = await startKvCluster();
    headers = await dataHeadersOf(lastNode().httpUrl, token);
  });
  afterAll(async () => {
    await cluster.close();
  });

  function lastNode(): TestNode {
    const node = cluster.nodes.at(-1);
    if (node === undefined) throw new Error('there is no node');
    return node;
  }

  test('every node reports the same database id', async () => {
    const ids = await Promise.all(
      cluster.nodes.map(async ({ httpUrl }) => await databaseIdOf(httpUrl, token)),
    );
    expect(new Set(ids).size).toBe(1);
    expect(ids[0]).toMatch(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
  });

  test('one port serves HTTP/1.1 and HTTP/2 in turn, and fifty concurrent requests', async () => {
    const node = lastNode();
    const session = connect(node.httpUrl);
    try {
      await post(`${node.httpUrl}/v2/atomic_write`, setOf('both'), headers);
      for (let round = 0; round < 5; round += 1) {
        expect(textIn(await post(`${node.httpUrl}/v2/snapshot_read`, readOne, headers))).toBe(
          'both',
        );
        expect(textIn(await postOver(session, '/v2/snapshot_read', readOne, headers))).toBe('both');
      }
      const all = await Promise.all(
        Array.from({ length: 50 }, async () =>
          textIn(await postOver(session, '/v2/snapshot_read', readOne, headers)),
        ),
      );
      expect(new Set(all)).toEqual(new Set(['both']));
    } finally {
      session.destroy();
    }
  });

  test('requests need no content type, and responses have the exact one', async () => {
    const node = lastNode();
    const { type: ofMetadata } = await postMetadata(node.httpUrl, token);
    expect(ofMetadata).toBe('application/json');
    for (const [path, body] of [
      ['/v2/snapshot_read', readOne],
      ['/v2/atomic_write', setOf('typed')],
    ] as const) {
      const { status, type } = await post(`${node.httpUrl}${path}`, body, headers);
      expect({ status, type }).toEqual({ status: 200, type: 'application/x-protobuf' });
    }
    const leaving = new AbortController();
    const watch = await fetch(`${node.httpUrl}/v2/watch`, {
      method: 'POST',
      headers,
      body: watchOne,
      signal: leaving.signal,
    });
    expect(watch.headers.get('content-type')).toBe('application/octet-stream');
    leaving.abort();
  });

  test('an empty body is a write that gets a versionstamp, or a read of no ranges', async () => {
    const node = lastNode();
    const write = await post(`${node.httpUrl}/v2/atomic_write`, '', headers);
    expect(decodeWriteOutput(write.body)).toMatchObject({ status: 1 });
    expect(decodeWriteOutput(write.body).versionstamp).toHaveLength(10);
    const read = await post(`${node.httpUrl}/v2/snapshot_read`, '', headers);
    expect(decodeReadOutput(read.body).ranges).toEqual([]);
  });

  test('every node accepts writes, and at once reads those accepted by the others', async () => {
    for (let round = 0; round < 5; round += 1) {
      for (const writer of cluster.nodes) {
        const text = `${round} by ${writer.name}`;
        const { status } = await post(`${writer.httpUrl}/v2/atomic_write`, setOf(text), headers);
        expect(status).toBe(200);
        for (const reader of cluster.nodes) {
          expect(textIn(await post(`${reader.httpUrl}/v2/snapshot_read`, readOne, headers))).toBe(
            text,
          );
        }
      }
    }
  });

  test('no token appears in a log', async () => {
    await postMetadata(lastNode().httpUrl, wrongToken);
    for (const node of cluster.nodes) {
      expect(node.process.output).toContain('"msg":"node started"');
      expect(node.process.output).not.toContain(token);
      expect(node.process.output).not.toContain(wrongToken);
    }
  });
});

async function startCluster({ onTestFailed }: TestContext): Promise<{
  readonly cluster: TestCluster;
  readonly headers: Headers;
}> {
  const cluster = await startKvCluster();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return { cluster, headers: await dataHeadersOf(cluster.nodes[0]?.httpUrl ?? '', token) };
}

test.concurrent('without a quorum a node serves metadata, and holds a write and then refuses it', async (context) => {
  const { cluster, headers } = await startCluster(context);
  await using _ = cluster;
  const leader = await cluster.waitForLeader();
  const left = cluster.nodes.find((node) => node !== leader);
  if (left === undefined) throw new Error('there is no follower');
  await cluster.waitForCatchUp(left);
  await Promise.all(
    cluster.nodes.filter((node) => node !== left).map(async (node) => await node.kill()),
  );
  await waitFor('the node to lose its leader', async () =>
    (await left.status()).leader_id === '' ? true : undefined,
  );
  expect((await postMetadata(left.httpUrl, token)).status).toBe(200);
  await using stopwatch = new Stopwatch();
  const began = Date.now();
  const { status, body } = await post(`${left.httpUrl}/v2/atomic_write`, setOf('lost'), headers);
  expect({ status, text: body.toString() }).toEqual({
    status: 503,
    text: 'No leader could be reached in time. Nothing was written.',
  });
  expect(Date.now() - began).toBeGreaterThan(heldMs.min);
  expect(stopwatch.elapsed(began)).toBeLessThan(heldMs.max);
});

test.concurrent('a stopping node responds to every request that is waiting for the leader', async () => {
  await using cluster = await startKvCluster(slowElections);
  const node = await cluster.waitForFollower();
  const headers = await dataHeadersOf(node.httpUrl, token);
  expect((await post(`${node.httpUrl}/v2/atomic_write`, setOf('a'), headers)).status).toBe(200);
  for (const other of cluster.nodes) if (other !== node) other.process.signal('SIGSTOP');
  const session = connect(node.httpUrl);
  try {
    const requests = [
      // The response headers are already sent by then, and the body ends cleanly.
      { path: '/v2/watch', body: watchOne, status: 200 },
      { path: '/v2/snapshot_read', body: readOne, status: 503 },
      // The write was forwarded to the leader, so its outcome is unknown.
      { path: '/v2/atomic_write', body: setOf('b'), status: 409 },
    ];
    const replies = Promise.all(
      requests.flatMap(({ path, body }) => [
        post(`${node.httpUrl}${path}`, body, headers),
        postOver(session, path, body, headers),
      ]),
    );
    // Another watch gets its headers after a second, by which time all requests have arrived.
    const later = await fetch(`${node.httpUrl}/v2/watch`, {
      method: 'POST',
      headers,
      body: watchOne,
    });
    await later.body?.cancel();
    node.process.signal('SIGTERM');
    expect(await replies).toMatchObject(requests.flatMap(({ status }) => [{ status }, { status }]));
    expect(await node.process.exited).toEqual({ code: 0, signal: null });
  } finally {
    session.destroy();
  }
});

test.concurrent('a stopping node waits for a commit that takes three seconds', async () => {
  await using cluster = await startKvCluster({ nodeOptions: ['--election-timeout', '8s'] });
  const node = await cluster.waitForFollower();
  const leader = await cluster.waitForLeader();
  const headers = await dataHeadersOf(node.httpUrl, token);
  const write = (text: string) => post(`${node.httpUrl}/v2/atomic_write`, setOf(text), headers);
  expect((await write('a')).status).toBe(200);
  leader.process.signal('SIGSTOP');
  const reply = write('b');
  // The watch gets its headers after a second, by which time the write has arrived.
  const watch = await fetch(`${node.httpUrl}/v2/watch`, {
    method: 'POST',
    headers,
    body: watchOne,
  });
  await watch.body?.cancel();
  node.process.signal('SIGTERM');
  const thaw = setTimeout(() => leader.process.signal('SIGCONT'), 2300);
  const { status } = await reply.finally(() => clearTimeout(thaw));
  expect(status).toBe(200);
  expect(await node.process.exited).toEqual({ code: 0, signal: null });
});

test.concurrent('a deposed leader that cannot reach its peers serves no stale read', async (context) => {
  const { cluster, headers } = await startCluster(context);
  await using _ = cluster;
  const old = await cluster.waitForLeader();
  const others = cluster.nodes.filter((node) => node !== old);
  expect((await post(`${old.httpUrl}/v2/atomic_write`, setOf('before'), headers)).status).toBe(200);
  old.process.signal('SIGSTOP');
  const next = others[0];
  if (next === undefined) throw new Error('there is no follower');
  await waitFor('a write through another node', async () => {
    const { status } = await post(`${next.httpUrl}/v2/atomic_write`, setOf('after'), headers);
    return status === 200 ? true : undefined;
  });
  // Send the reads while it is paused, so that it handles them first when it resumes. Pause the others before that.
  const reads = Array.from(
    { length: 10 },
    async () => await post(`${old.httpUrl}/v2/snapshot_read`, readOne, headers),
  );
  for (const node of others) node.process.signal('SIGSTOP');
  old.process.signal('SIGCONT');
  const replies = await Promise.all(reads);
  for (const { status, body } of replies) {
    expect({ status, text: body.toString() }).toEqual({
      status: 503,
      text: 'No leader could be reached in time. Nothing was written.',
    });
  }
  for (const node of others) node.process.signal('SIGCONT');
  await cluster.waitForLeader();
  expect(textIn(await post(`${old.httpUrl}/v2/snapshot_read`, readOne, headers))).toBe('after');
});
