/** A name has two addresses. Only the first works, and it is slower than Node.js's default attempt timeout. */
import dns from 'node:dns';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Connection } from '../../../net/grpc/client-connection.ts';
import { identity } from '../../support/tls/identities.ts';

/** Accepts nothing until `gate` opens. */
const slowServer = `
  const { parentPort, workerData: { gate, cert, key } } = require('node:worker_threads');
  const server = require('node:http2').createSecureServer({ cert, key });
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(gate, 0, 0);
  });`;

// Linux drops a SYN while the backlog is full, and the client retransmits it after a second.
test.runIf(process.platform === 'linux')('the client connects to the slow address', async () => {
  const gate = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { gate, cert: String(identity.cert), key: String(identity.key) };
  const worker = new Worker(slowServer, { eval: true, workerData });
  const [port] = (await once(worker, 'message')) as [number];
  const backlog = [connect(port, '127.0.0.1'), connect(port, '127.0.0.1')];
  await Promise.all(backlog.map(async (socket) => void (await once(socket, 'connect'))));
  // Node.js tries the second address after abandoning the first.
  const broken = createServer((socket) => {
    socket.destroy();
    Atomics.store(gate, 0, 1);
    Atomics.notify(gate, 0);
  }).listen(port, '127.0.0.2');
  await once(broken, 'listening');
  const addresses = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation((...args: unknown[]) => {
    process.nextTick(args.at(-1) as () => void, null, addresses);
  });
  onTestFinished(async () => {
    lookup.mockRestore();
    for (const socket of backlog) socket.destroy();
    broken.close();
    await worker.terminate();
  });

  const target = { host: 'localhost', port, tls: { ca: identity.cert } };
  const connection = await Connection.open(target, AbortSignal.timeout(30_000));
  expect(connection.isOpen).toBe(true);
  connection.close();
});
