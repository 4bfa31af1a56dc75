import dns from 'node:dns';
import { once } from 'node:events';
import { connect, Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openSession } from '../../../client/transport/web-session.ts';
import { Connection } from '../../../net/grpc/client-connection.ts';
import { failIfMoved } from '../../../net/socket/moved-host.ts';
import { explainHandshake } from '../../../net/socket/tls-client.ts';

/** A socket that is connecting to 10.0.0.1. The test plays its timer and the resolver. */
function connecting() {
  const socket = Object.assign(new Socket(), { connecting: true });
  const destroy = vi.spyOn(socket, 'destroy').mockReturnThis();
  const arm = vi.spyOn(socket, 'setTimeout').mockReturnThis();
  const lookup = vi.spyOn(dns, 'lookup');
  onTestFinished(() => lookup.mockRestore());
  failIfMoved(socket, { host: 'n1', port: 4513 }).emit('lookup', null, '10.0.0.1');
  const secondPasses = (addresses: readonly string[] | Error): void => {
    lookup.mockImplementation((...args: unknown[]) => {
      const respond = args.at(-1) as (error: Error | null, found?: unknown) => void;
      if (addresses instanceof Error) respond(addresses);
      else
        respond(
          null,
          addresses.map((address) => ({ address, family: 4 })),
        );
    });
    socket.emit('timeout');
  };
  return { socket, destroy, arm, secondPasses };
}

test('an attempt fails once the name has another address, and TLS is not blamed', () => {
  const { destroy, secondPasses } = connecting();
  secondPasses(['10.0.0.2']);
  const error = destroy.mock.calls[0]?.[0];
  expect(error?.message).toBe('n1 has moved to another address');
  expect(explainHandshake('https://n1:4513', error)).toBeUndefined();
});

test.each([
  ['still has the address', ['10.0.0.2', '10.0.0.1']],
  ['does not resolve', new Error('ENOTFOUND')],
])('an attempt continues, and is checked again, if the name %s', (_, addresses) => {
  const { destroy, arm, secondPasses } = connecting();
  secondPasses(addresses);
  expect(destroy).not.toHaveBeenCalled();
  expect(arm.mock.calls).toEqual([[1000], [1000]]);
});

test('an established connection is left alone', () => {
  const { socket, destroy, arm, secondPasses } = connecting();
  Object.assign(socket, { connecting: false }).emit('connect');
  secondPasses(['10.0.0.2']);
  expect(destroy).not.toHaveBeenCalled();
  expect(arm).toHaveBeenLastCalledWith(0);
});

/** Listens and accepts nothing. Linux drops a SYN while the backlog is full. */
const silentServer = `
  const server = require('node:net').createServer();
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    require('node:worker_threads').parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

test.runIf(process.platform === 'linux')(
  'every kind of client connection leaves a silent old address',
  async () => {
    const worker = new Worker(silentServer, { eval: true });
    const [port] = (await once(worker, 'message')) as [number];
    const backlog = [connect(port, '127.0.0.1'), connect(port, '127.0.0.1')];
    await Promise.all(backlog.map(async (socket) => void (await once(socket, 'connect'))));
    const signal = AbortSignal.timeout(10_000);
    const attempts = Promise.allSettled([
      Connection.open({ host: 'localhost', port }, signal),
      Connection.open({ host: 'localhost', port, tls: {} }, signal),
      openSession(new URL(`http://localhost:${port}`), undefined, signal),
    ]);
    const lookup = vi.spyOn(dns, 'lookup').mockImplementation((...args: unknown[]) => {
      process.nextTick(args.at(-1) as () => void, null, [{ address: '127.0.0.2', family: 4 }]);
    });
    onTestFinished(async () => {
      lookup.mockRestore();
      for (const socket of backlog) socket.destroy();
      await worker.terminate();
    });
    for (const attempt of await attempts) {
      expect(attempt.status === 'rejected' && String(attempt.reason)).toContain(
        'localhost has moved',
      );
    }
  },
);
