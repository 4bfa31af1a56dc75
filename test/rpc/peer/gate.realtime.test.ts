/** Limits on unauthenticated connections to the peer port. The test controls the server's clock. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { LogThrottle } from '../../../rpc/peer/log-throttle.ts';
import { classifyOpening, gateBounds } from '../../../rpc/peer/gate.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { SecurePeer, withCertificate, withSecrets } from '../../support/rpc/secure-peers.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { Authority } from '../../support/tls/authority.ts';

const ca = await Authority.create('cluster');
const certified = withCertificate(await ca.issue(), ca);

/** A real ClientHello. A server with a certificate responds to it, and waits for more. */
const clientHello = await new Promise<Buffer>((resolve) => {
  const socket = new Duplex({ read: () => undefined, write: (bytes: Buffer) => resolve(bytes) });
  connectTls({ socket });
});

async function setUp(credentials = certified) {
  const clock = new ManualClock();
  const server = new SecurePeer(credentials, { clock });
  const port = await server.listen();
  const member = new SecurePeer(credentials);
  const open = async (bytes?: Buffer, localAddress = '127.0.0.1'): Promise<Socket> => {
    const socket = connect({ port, host: '127.0.0.1', localAddress, noDelay: true });
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
    if (bytes !== undefined) socket.write(bytes);
    return socket.on('error', () => undefined).resume();
  };
  /** Once a member's call is served, the server has also seen all earlier input. */
  const sync = async (): Promise<void> => {
    expect(await member.hello(port)).toContain('name-of-the-server');
  };
  return { clock, server, port, member, open, sync };
}

async function closed(socket: Socket): Promise<void> {
  await waitFor('the connection to close', () => socket.closed || undefined);
}

test.each([
  ['sends nothing', undefined],
  ['sends half a ClientHello', clientHello.subarray(0, 100)],
  ['stops after its ClientHello', clientHello],
])('a connection that %s is closed at the handshake timeout', async (_name, bytes) => {
  const { clock, server, open, sync } = await setUp();
  const socket = await open(bytes);
  await sync();
  await clock.advance(gateBounds.handshakeMsMax - 100);
  await sync();
  expect(socket.closed).toBe(false);
  await clock.advance(200);
  await closed(socket);
  expect(server.log).toEqual([expect.stringContaining('did not authenticate in time')]);
});

test('a host that was too slow gets twice as long, not counting a stall of the server', async () => {
  const { clock, open, sync } = await setUp();
  for (const timeoutMs of [gateBounds.handshakeMsMax, 2 * gateBounds.handshakeMsMax]) {
    const socket = await open(clientHello);
    await sync();
    clock.jump(20_000);
    await clock.advance(timeoutMs - 200);
    await sync();
    expect(socket.closed).toBe(false);
    await clock.advance(200);
    await closed(socket);
  }
});

test('a ClientHello that announces more than the bound is refused at its header', async () => {
  const { server, open } = await setUp();
  await closed(await open(Buffer.from([22, 3, 1, 0, 200, 1, 1, 255, 255])));
  await closed(await open(Buffer.from([22, 3, 1, 64, 0, 1, 0, 0, 200])));
  expect(server.log).toEqual([expect.stringContaining('larger than that of a node')]);
});

test('a handshake that exceeds its byte limit is closed at the next poll', async () => {
  const { clock, server, open, sync } = await setUp();
  const socket = await open(clientHello);
  await once(socket, 'data');
  // An incomplete record of the largest size, which TLS keeps waiting for.
  socket.write(Buffer.concat([Buffer.from([23, 3, 3, 64, 0]), Buffer.alloc(16_383)]));
  await sync();
  await clock.advance(gateBounds.pollMs);
  await closed(socket);
  expect(server.log).toEqual([expect.stringContaining('sent too much')]);
});

test.each([
  ['silent', undefined],
  ['stalled', clientHello],
])('a flood of %s connections does not lock out a member', async (_name, bytes) => {
  const { open, sync } = await setUp();
  const sockets: Socket[] = [];
  for (let count = 0; count < 300; count++) sockets.push(await open(bytes));
  await sync();
  const held = () => sockets.filter((socket) => !socket.closed).length;
  await waitFor('the others to close', () => held() < gateBounds.connectionsMax || undefined);
  expect(held()).toBe(gateBounds.connectionsMax - 1);
});

test.runIf(process.platform === 'linux')('a flood displaces only its own address', async () => {
  const { open, sync } = await setUp();
  const slowMember = await open(undefined, '127.0.0.2');
  const first = await open(clientHello);
  for (let count = 0; count < 2 * gateBounds.connectionsMax; count++) {
    await once(await open(clientHello), 'data');
  }
  await sync();
  await closed(first);
  expect(slowMember.closed).toBe(false);
});

test('a member whose bytes arrive one by one is served', async () => {
  const { port, member } = await setUp(withSecrets('a'));
  const relay = createServer((near) => {
    const far = connect({ port, host: '127.0.0.1', noDelay: true }).on('error', () => undefined);
    far.pipe(near).on('error', () => undefined);
    near.on('data', (bytes: Buffer) => {
      const send = (at: number): void => {
        if (at === bytes.length) near.resume();
        else far.write(bytes.subarray(at, at + 1), () => setImmediate(send, at + 1));
      };
      near.pause();
      send(0);
    });
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void relay.close());
  expect(await member.hello((relay.address() as AddressInfo).port)).toContain('name-of-the-server');
});

test('damaged ClientHellos and resets do not disturb the server', async () => {
  const { open, member, port } = await setUp();
  const random = seededRandom(1);
  for (let round = 0; round < 100; round++) {
    const bytes = Buffer.from(clientHello);
    bytes[Math.floor(random.next() ** 2 * bytes.length)] = Math.floor(random.next() * 256);
    const socket = await open(bytes);
    if (random.next() < 0.5) socket.resetAndDestroy();
  }
  expect(await member.hello(port)).toContain('name-of-the-server');
});

test('no opening is buffered beyond the bound, and no prefix of a ClientHello is complete', () => {
  const random = seededRandom(2);
  for (let round = 0; round < 2000; round++) {
    const bytes = Buffer.alloc(gateBounds.helloBytesMax + 1, 22);
    bytes.writeUInt16BE(Math.floor(random.next() ** 4 * 2 ** 16), 3);
    bytes.writeUIntBE(Math.floor(random.next() ** 16 * 2 ** 24), 6, 3);
    expect(classifyOpening(bytes)).toBe('oversized');
    expect(classifyOpening(bytes.subarray(0, -1))).not.toBe('incomplete');
  }
  for (let length = 0; length < clientHello.length; length++) {
    expect(classifyOpening(clientHello.subarray(0, length))).toBe('incomplete');
  }
  expect(classifyOpening(clientHello)).toBe('hello');
});

test('log lines are limited per key and in total, and resume after a minute', async () => {
  const clock = new ManualClock();
  const throttle = new LogThrottle(clock);
  expect([throttle.allows('a'), throttle.allows('a')]).toEqual([true, false]);
  const others = Array.from({ length: 100 }, (_, key) => throttle.allows(String(key)));
  expect(others.filter(Boolean)).toHaveLength(31);
  await clock.advance(60_000);
  expect(throttle.allows('a')).toBe(true);
});
