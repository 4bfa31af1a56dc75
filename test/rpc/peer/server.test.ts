/** The peer port over real sockets, driven by a raw HTTP/2 client. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { status } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { KvorumError } from '../../../base/errors.ts';
import type { WriteOutcome } from '../../../base/errors.ts';
import * as wire from '../../../protos/gen/raft.ts';
import {
  PeerProtocolError,
  PeerRefusedError,
  PeerUnreachableError,
} from '../../../api/peer-errors.ts';
import type { PeerServer } from '../../../rpc/peer/server.ts';
import {
  encodeExchangeHandshake,
  encodeExchangeMessages,
} from '../../../rpc/peer/codec/raft-codec.ts';
import { Arrivals, clusterA, envelope, nodeId, startPeer } from '../../support/rpc/peer-nodes.ts';
import { framed, RawClient, readResponse } from '../../support/rpc/raw-client.ts';

const [me, peer] = [nodeId(2), nodeId(1)];
const paths = {
  hello: '/kvorum.raft.v1.Peer/Hello',
  adopt: '/kvorum.raft.v1.Peer/Adopt',
  exchange: '/kvorum.raft.v1.Peer/Exchange',
};
const handshake = framed(
  encodeExchangeHandshake({
    protocol: 1,
    maxClusterVersion: 6,
    clusterId: clusterA,
    from: peer,
    to: me,
    incarnation: 1,
    electionTimeoutMs: 500,
    peerAddress: 'h:1',
    startedAtMs: 1,
  }),
);

const toClose: { close(): void }[] = [];
afterEach(() => {
  for (const item of toClose.splice(0)) item.close();
});

async function start(options: Partial<Parameters<typeof startPeer>[0]> = {}): Promise<PeerServer> {
  const server = await startPeer({ id: me, cluster: {}, ...options });
  toClose.push(server);
  return server;
}

function message(requestId: number): Buffer {
  const read = { kind: 'readIndexRequest', requestId } as const;
  return framed(encodeExchangeMessages([envelope(peer, me, read)]));
}

test('Hello returns the node id and cluster id', async () => {
  const { port } = await start();
  using client = new RawClient(port);
  const response = await client.call(paths.hello, framed(wire.HelloRequest.encode({}).finish()));
  expect(response.status).toBe(status.OK);
  expect(wire.HelloResponse.decode(response.body.subarray(5))).toMatchObject({
    nodeId: me,
    clusterId: clusterA,
  });
});

class UnmappedError extends KvorumError {
  override readonly code = 'STRANGE';
  override readonly retryable = false;
  override readonly outcome: WriteOutcome = 'unknown';
}

test.each([
  [new PeerRefusedError('no'), status.FAILED_PRECONDITION],
  [new PeerUnreachableError('later'), status.UNAVAILABLE],
  [new PeerProtocolError('malformed'), status.INVALID_ARGUMENT],
  [new UnmappedError('broken'), status.INTERNAL],
])('%s from the service reaches the caller as its gRPC status', async (error, expected) => {
  const fail = (): never => {
    throw error;
  };
  const { port } = await start({ service: { clusterId: fail, cluster: fail } });
  using client = new RawClient(port);
  const ended = await client.call(paths.exchange, handshake);
  expect([ended.status, ended.message]).toEqual([expected, error.message]);
});

test('a stream that the peer ends closes with status OK', async () => {
  const { port } = await start();
  using client = new RawClient(port);
  const response = await client.call(paths.exchange, handshake);
  expect(response.status).toBe(status.OK);
  expect(response.body).toEqual(framed(wire.ExchangeResponse.encode({}).finish()));
});

test('a message larger than the largest append ends only its own stream', async () => {
  const arrivals = new Arrivals<unknown>();
  const { port } = await start({
    cluster: {
      receive: (_from, envelopes) => {
        arrivals.push(...envelopes);
        return undefined;
      },
    },
  });
  using client = new RawClient(port);
  const other = client.open(paths.exchange);
  other.write(handshake);
  const stream = client.open(paths.exchange);
  stream.write(handshake);
  stream.end(Buffer.from([0, 0, 0x50, 0, 0]));
  expect((await readResponse(stream)).status).toBe(status.RESOURCE_EXHAUSTED);
  other.write(message(7));
  expect(await arrivals.atLeast(1)).toHaveLength(1);
});

test('nothing is read from a stream while the node asks for a pause', async () => {
  const arrivals = new Arrivals<unknown>();
  const gate = new Arrivals<true>();
  const { port } = await start({
    cluster: {
      receive: (_from, envelopes) => {
        arrivals.push(...envelopes);
        return gate.atLeast(1).then(() => undefined);
      },
    },
  });
  using client = new RawClient(port);
  const stream = client.open(paths.exchange);
  stream.write(handshake);
  stream.write(message(1));
  await arrivals.atLeast(1);
  stream.write(message(2));
  const second = client.open(paths.exchange);
  second.write(handshake);
  await once(second, 'response');
  expect(arrivals.items).toHaveLength(1);
  gate.push(true);
  expect(await arrivals.atLeast(2)).toHaveLength(2);
});

test('a flood of non-members does not lock out a member', async () => {
  const { port } = await start();
  using member = new RawClient(port);
  const stream = member.open(paths.exchange);
  stream.write(handshake);
  await once(stream, 'data');
  const nonMembers = Array.from({ length: 300 }, () => connect(port, '127.0.0.1'));
  toClose.push({
    close: () => {
      for (const socket of nonMembers) socket.destroy();
    },
  });
  for (const socket of nonMembers) socket.on('error', () => undefined);
  await Promise.all(
    nonMembers.map(async (socket) => {
      await once(socket, 'connect');
    }),
  );
  using other = new RawClient(port);
  expect((await other.call(paths.exchange, handshake)).status).toBe(status.OK);
  stream.end();
  expect((await readResponse(stream)).status).toBe(status.OK);
});

test('closing drops every connection and frees the port; closing twice is safe', async () => {
  const server = await start();
  using client = new RawClient(server.port);
  const stream = client.open(paths.exchange);
  stream.write(handshake);
  await once(stream, 'response');
  const idle = connect({ port: server.port, host: '127.0.0.1' });
  await once(idle, 'data');
  const ended = [once(stream, 'close'), once(idle, 'close')];
  server.close();
  server.close();
  await Promise.all(ended);
  const again = await start({ port: server.port });
  expect(again.port).toBe(server.port);
});

test('listening fails on an address that is in use', async () => {
  const { port } = await start();
  await expect(start({ port })).rejects.toThrow('EADDRINUSE');
});
