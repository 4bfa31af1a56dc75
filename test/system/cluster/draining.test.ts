/** A node without a quorum drains its connections, and ends their streams so that each client resumes. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { expect, test } from 'vitest';
import { kvMethods } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { openKv } from '../../../client/index.ts';
import { frameOf } from '../../../client/core/web-frames.ts';
import { Web } from '../../../protos/gen/web.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { clusterToken as token, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { databaseIdOf } from '../../support/net/connect-requests.ts';

const hasThreads = process.platform === 'linux';
const key = encodeKey(['flag']);
const watch = kvMethods.Watch.request.encode({ keys: [key] }).finish();
const calls = [{ path: kvMethods.Watch.path, request: watch }];

const events = (route) => ({
  headers: { ':path': `/v2/json/${route}/flag` },
  ending: /\n\nevent: failure\ndata: .*"code":"STOPPING".*"retryable":true.*\n\n$/,
});
const webCall = (path, message) => ({
  headers: { ':method': 'POST', ':path': `/v2${path}` },
  body: frameOf(message),
  ending: /grpc-status: 14\r\n.*resume/,
});
const connectWatch = (databaseId) => ({
  headers: {
    ':method': 'POST',
    ':path': '/v2/watch',
    'x-denokv-version': '3',
    'x-denokv-database-id': databaseId,
  },
  body: Buffer.from([10, key.length + 2, 10, key.length, ...key]),
  // KV Connect has no failures in a stream.
  ending: /^/,
});

/** Resolves when the response has begun. `text` rejects if the stream is reset. */
async function open(session, { headers, body }) {
  const stream = session.request({ authorization: `Bearer ${token}`, ...headers });
  if (body) stream.end(body);
  const [response] = await once(stream, 'response');
  expect(response[':status']).toBe(200);
  return { stream, text: stream.toArray().then((parts) => Buffer.concat(parts).toString()) };
}

/** Stops `other`, without which the node at `httpUrl` has no quorum. Returns the state that a client's watch gets afterwards. */
async function drain(other, { httpUrl }) {
  const databaseId = await databaseIdOf(httpUrl, token);
  const requests = [
    ...['watch', 'watch-list', 'changes'].map(events),
    webCall(kvMethods.Watch.path, watch),
    webCall(Web.Multiplex.path, Web.Multiplex.request.encode({ calls }).finish()),
    connectWatch(databaseId),
  ];
  const session = connect(httpUrl);
  const opened = await Promise.all(requests.map((request) => open(session, request)));
  const { headers, body } = connectWatch(databaseId);
  const deno = await open(session, { headers: { ...headers, 'user-agent': 'Deno/2' }, body });
  await using kv = await openKv(httpUrl, { token });
  const states = kv.watch([['flag']]).getReader();
  await states.read();

  const drained = once(session, 'goaway');
  other.process.signal('SIGSTOP');
  await drained;
  const texts = await Promise.all(opened.map(({ text }) => text));
  expect(texts).toEqual(requests.map(({ ending }) => expect.stringMatching(ending)));
  // A stale node would end the KV Connect watches together.
  expect(deno.stream.readableEnded).toBe(false);

  // Kvorum's client outlasts the next draining too.
  const next = connect(httpUrl);
  await once(next, 'goaway');
  other.process.signal('SIGCONT');
  await kv.set(['flag'], true);
  deno.text.catch(() => undefined);
  for (const each of [session, next]) each.destroy();
  return (await states.read()).value;
}

test.concurrent.for(hasThreads ? [0, 2] : [0])(
  'GOAWAY ends every kind of stream, with %i client threads',
  async (threads) => {
    const nodeOptions = threads > 0 ? [`--client-threads=${threads}`] : [];
    await using cluster = await startKvCluster({ count: 2, nodeOptions });
    expect(await drain(cluster.node('n1'), cluster.node('n2'))).toMatchObject([{ value: true }]);
  },
);

test.concurrent('GOAWAY ends the streams that are relayed to another group', async () => {
  await using cluster = await GroupCluster.start(2, { token, sizes: { g2: 2 } });
  expect(await drain(cluster.node('g2', 'n1'), cluster.node('g2', 'n2'))).toMatchObject([
    { value: true },
  ]);
});
