/** New connections at a busy node. Clients and servers share one event loop, so requests measure the wait. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { Connection, ConnectionGate, GrpcServer } from '../../../net/index.ts';
import { requestsPerTurn } from '../../../net/socket/read-scheduler.ts';
import { grpcBounds } from '../../../rpc/grpc/server.ts';
import { textResponse } from '../../../rpc/http/http-port.ts';
import { HttpServer } from '../../../rpc/http/server.ts';
import { TurningClock } from '../../support/manual-clock.ts';
import { identity } from '../../support/tls/identities.ts';
import { testHandlers } from '../http2/server-support.ts';

const host = '127.0.0.1';
const request = 'GET / HTTP/1.1\r\nhost: a\r\n\r\n';
const newCount = 120;

/** Returns a function for each port that opens a connection, and resolves to a function that makes a call. */
async function openPorts(hasTls: boolean) {
  const clock = new TurningClock();
  const gate = new ConnectionGate(10_000, clock);
  const options = { address: `${host}:0`, tls: hasTls ? identity : undefined };
  const trust = hasTls ? { ca: identity.cert } : undefined;
  const grpc = await GrpcServer.open(
    { ...options, bounds: grpcBounds },
    { ...testHandlers(), clock, gate },
  );
  const http = await HttpServer.open(options, {
    clock,
    gate,
    admit: () => 'authenticated',
    handler: () => textResponse(200, 'ok'),
    health: () => ({}),
    onDraining: () => undefined,
  });
  onTestFinished(async () => {
    grpc.destroy();
    await http.stop(0);
  });
  return {
    http: async () => {
      const socket = (hasTls ? connectTls : connect)({ host, port: http.port, ...trust });
      onTestFinished(() => void socket.destroy());
      await once(socket, 'connect');
      return () => new Promise((resolve) => void socket.once('data', resolve).write(request));
    },
    grpc: async () => {
      const target = { host, port: grpc.port, tls: trust };
      const connection = await Connection.open(target, new AbortController().signal);
      onTestFinished(() => connection.close());
      return () =>
        new Promise((resolve) => {
          connection.call('/t/Echo', Buffer.of(1), { onMessage: resolve, onEnd: () => undefined });
        });
    },
  };
}

test.each([
  ['http', 'http', false],
  ['http', 'grpc', true],
  ['grpc', 'grpc', false],
  ['grpc', 'http', true],
])('load on %s does not starve new clients of %s; TLS: %s', async (busy, other, hasTls) => {
  const open = await openPorts(hasTls);
  const kept = [];
  while (kept.length < 2 * requestsPerTurn) kept.push(await open[busy]());
  let responses = 0;
  const repeat = (call) => {
    responses += 1;
    void call().then(() => repeat(call));
  };
  await Promise.all(kept.map((call) => call()));
  for (const call of kept) repeat(call);
  await Promise.all(Array.from({ length: newCount }, async () => await (await open[other]())()));
  expect(responses / newCount).toBeLessThan(requestsPerTurn / 4);
});
