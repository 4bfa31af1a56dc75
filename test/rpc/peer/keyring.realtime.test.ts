/** Peer authentication over real TLS. These tests also pin the design's assumptions about TLS in Node.js. */
import { once } from 'node:events';
import { connect as connectTcp, createServer as createTcpServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { connect, createServer } from 'node:tls';
import type { ConnectionOptions, TlsOptions } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createHandshake } from '../../../rpc/peer/handshake.ts';
import { peerMethods } from '../../../rpc/peer/channel.ts';
import type { PeerCredentials } from '../../../rpc/peer/keyring.ts';
import { PeerKeys } from '../../../rpc/peer/keyring.ts';
import { encodeExchangeHandshake } from '../../../rpc/peer/codec/raft-codec.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { identity, nodeId } from '../../support/rpc/peer-nodes.ts';
import { SecurePeer, withCertificate, withSecrets } from '../../support/rpc/secure-peers.ts';
import { Authority } from '../../support/tls/authority.ts';

const ca = await Authority.create('cluster');
const otherCa = await Authority.create('other');
const intermediate = await Authority.create('intermediate', ca);
const issued = await ca.issue();
const leaf = await intermediate.issue();
const member = withCertificate(issued, ca);
const chained = withCertificate({ ...leaf, cert: leaf.cert + intermediate.pem }, ca);
const foreign = withCertificate(await otherCa.issue(), ca, otherCa);
const both = (name: string): PeerCredentials => ({ ...member, secrets: withSecrets(name).secrets });
const serverName = 'name-of-the-server';

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function expectLogged(peer: SecurePeer, text: string): Promise<void> {
  await waitFor('a log line', () => peer.log[0]);
  expect(peer.log).toEqual([expect.stringContaining(text)]);
}

test.each([
  ['the same secret', withSecrets('a'), withSecrets('a')],
  ['one of several secrets', withSecrets('a', 'b'), withSecrets('c', 'b')],
  ['certificates of one CA', member, withCertificate(await ca.issue(), ca)],
  ['a certificate chain', member, chained],
  ['two trusted CAs', withCertificate(issued, otherCa, ca), foreign],
  ['both kinds and a secret', both('a'), withSecrets('a')],
  ['both kinds and a certificate', both('a'), member],
  ['different secrets, but certificates', both('a'), both('b')],
])('peers with %s connect in both directions', async (_name, first, second) => {
  const [one, other] = [new SecurePeer(first), new SecurePeer(second)];
  expect(await one.hello(await other.listen())).toContain(serverName);
  expect(await other.hello(await one.listen())).toContain(serverName);
});

const untrusted = 'does not accept the certificate of this node';
const lacksUsage = 'without both extended key usages';
const serverOnly = withCertificate(await ca.issue({ usages: ['serverAuth'] }), ca);
const noUsage = withCertificate(await ca.issue({ usages: [] }), ca);
const expired = withCertificate(await ca.issue({ days: -1 }), ca);

test.each([
  ['no credential', undefined, withSecrets('a'), 'accepts only authenticated', 'speaks clear text'],
  [
    'another secret',
    withSecrets('b'),
    withSecrets('a'),
    'does not accept the cluster secret',
    'secret that this node does not have',
  ],
  [
    'a certificate for a secret',
    member,
    withSecrets('a'),
    'requires a cluster secret',
    'did not prove',
  ],
  ['a secret for a certificate', withSecrets('a'), member, 'has no peer-tls-ca', 'cluster secret'],
  [
    'a secret, and the server none',
    withSecrets('a'),
    undefined,
    'speaks only clear text',
    'speaks TLS',
  ],
  ['a certificate of another CA', foreign, member, untrusted, 'does not verify'],
  ['an expired certificate', expired, member, untrusted, 'CERT_HAS_EXPIRED'],
  ['a certificate for the client ports', serverOnly, member, untrusted, lacksUsage],
  ['a certificate without usages', noUsage, member, untrusted, lacksUsage],
])('a caller with %s is refused, and both sides log the cause once', async (...row) => {
  const [, ofCaller, ofServer, callerLogs, serverLogs] = row;
  const [caller, server] = [new SecurePeer(ofCaller), new SecurePeer(ofServer)];
  const port = await server.listen();
  for (let attempt = 0; attempt < 3; attempt++) {
    await expect(caller.hello(port)).rejects.toThrow(callerLogs);
  }
  await expectLogged(caller, callerLogs);
  await expectLogged(server, serverLogs);
});

const optionsOf = (credentials: PeerCredentials): TlsOptions =>
  new PeerKeys(credentials).contextOptions;

describe('a server that admits every caller', () => {
  test.each([
    ['ignores the secret and shows a certificate', withSecrets('a'), optionsOf(member)],
    [
      'claims the secret with another key',
      withSecrets('a'),
      { pskCallback: () => Buffer.alloc(32, 1) },
    ],
    ['has a certificate of another CA', both('a'), optionsOf(foreign)],
    ['has a certificate for the client ports', member, optionsOf(serverOnly)],
    ['has an expired certificate', member, optionsOf(expired)],
    ['speaks only TLS 1.2', member, { ...issued, maxVersion: 'TLSv1.2' as const }],
  ])('and %s gets no data', async (_name, credentials, options) => {
    let received = 0;
    const server = createServer(options, (socket) => {
      socket.on('data', (bytes: Buffer) => (received += bytes.length)).on('error', () => undefined);
    });
    const closed = new Promise((resolve) => {
      server.once('connection', (socket: Socket) => socket.once('close', resolve));
    });
    const caller = new SecurePeer(credentials, { allowsClearText: true });
    await expect(caller.hello(await listen(server))).rejects.toThrow('the peer ');
    await closed;
    expect(received).toBe(0);
    expect(caller.log).toEqual([expect.stringContaining('cannot authenticate')]);
  });
});

/** Returns the bytes that the server sends during a Hello call. */
async function capture(credentials: PeerCredentials | undefined): Promise<Buffer> {
  const port = await new SecurePeer(credentials).listen();
  const captured: Buffer[] = [];
  const relay = createTcpServer((near) => {
    const far = connectTcp(port, '127.0.0.1').on('data', (bytes: Buffer) => captured.push(bytes));
    for (const socket of [near, far]) socket.on('error', () => undefined);
    near.pipe(far).pipe(near);
  });
  expect(await new SecurePeer(credentials).hello(await listen(relay))).toContain(serverName);
  return Buffer.concat(captured);
}

test('a capture shows the content only in clear text', async () => {
  const captures = await Promise.all([undefined, withSecrets('a'), member].map(capture));
  expect(captures.map((bytes) => bytes.includes(serverName))).toEqual([true, false, false]);
});

test('a handshake with a secret has an ephemeral key exchange', async () => {
  const serverHello = await capture(withSecrets('a'));
  const extensions: number[] = [];
  // RFC 8446 §4.1.3: the session id has its length at 43, and five bytes lie between it and the extensions.
  let at = 44 + serverHello.readUInt8(43) + 5;
  for (; at < 5 + serverHello.readUInt16BE(3); at += 4 + serverHello.readUInt16BE(at + 2)) {
    extensions.push(serverHello.readUInt16BE(at));
  }
  const [preSharedKey, keyShare] = [41, 51];
  expect(extensions).toEqual(expect.arrayContaining([preSharedKey, keyShare]));
});

/** Connects, and returns whether the server served the connection and the TLS session that it issued. */
async function tryConnect(port: number, options: ConnectionOptions) {
  const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, ...options });
  let session: Buffer | undefined;
  socket.on('session', (given: Buffer) => (session = given)).on('error', () => undefined);
  const first = await new Promise<Buffer | undefined>((resolve) => {
    socket.once('data', resolve).once('close', () => resolve(undefined));
  });
  // The session may come after the first data.
  await waitFor('the connection to close', () => socket.end().closed || undefined);
  // A refusal begins with empty SETTINGS.
  return { isServed: first !== undefined && first.readUIntBE(0, 3) > 0, session };
}

describe('a plain TLS client', () => {
  const keys = new PeerKeys(withSecrets('a'));
  const [key] = keys.preSharedKeys;
  const pskCallback = () => ({ identity: key?.identity ?? '', psk: Buffer.alloc(32, 1) });

  test.each([
    [
      'secret',
      withSecrets('a'),
      { ciphers: keys.contextOptions.ciphers, pskCallback: () => key ?? null },
    ],
    ['certificate', member, issued],
  ])('cannot resume a session without the %s', async (_name, credentials, options) => {
    const port = await new SecurePeer(credentials).listen();
    const { isServed, session } = await tryConnect(port, options);
    expect([isServed, session !== undefined]).toEqual([true, true]);
    expect(await tryConnect(port, { session })).toMatchObject({ isServed: false });
  });

  test.each([
    ['secret', withSecrets('a')],
    ['secret and certificate', both('a')],
  ])(
    'that knows only the fingerprint is refused by a server with %s',
    async (_name, credentials) => {
      const port = await new SecurePeer(credentials).listen();
      const { ciphers } = keys.contextOptions;
      expect(await tryConnect(port, { ciphers, pskCallback })).toMatchObject({ isServed: false });
      expect(await tryConnect(port, {})).toMatchObject({ isServed: false });
    },
  );
});

test('the key derived from a secret is stable, so that different versions can connect', () => {
  const [key] = new PeerKeys({ secrets: ['x'.repeat(43)], certificates: undefined }).preSharedKeys;
  expect([key?.identity, key?.psk.toString('hex')]).toEqual([
    'e3ae83d3ed36ace4',
    '110da0e3678523ce998b5715ca6fa4b1c20826f1bd7cea5d53d1908f75a981b1',
  ]);
});

/** Opens an accepted stream from `caller`. The returned array receives the reason when it ends. */
async function openStream(caller: SecurePeer, port: number): Promise<string[]> {
  const ends: string[] = [];
  const dial = caller.dialer.dialPeer(`127.0.0.1:${port}`, peerMethods.exchange, new ManualClock());
  await new Promise((resolve) => {
    const stream = dial({ onMessage: resolve, onEnd: ({ reason }) => ends.push(reason) });
    stream.write(
      encodeExchangeHandshake(createHandshake(identity(nodeId(2)), nodeId(1))),
      () => undefined,
    );
    onTestFinished(() => stream.close());
  });
  return ends;
}

describe('after a renewal', () => {
  const trustsBoth = withCertificate(issued, ca, otherCa);

  test.each([
    ['server', 'secret', withSecrets('a', 'b'), withSecrets('a'), withSecrets('b')],
    ['caller', 'secret', withSecrets('a', 'b'), withSecrets('a'), withSecrets('b')],
    ['server', 'CA', trustsBoth, foreign, member],
    ['caller', 'CA', trustsBoth, foreign, member],
  ])('the %s ends connections with a withdrawn %s', async (side, _kind, before, ofOther, after) => {
    const [renewing, other] = [new SecurePeer(before), new SecurePeer(ofOther)];
    const [caller, server] = side === 'caller' ? [renewing, other] : [other, renewing];
    const port = await server.listen();
    const ends = await openStream(caller, port);
    renewing.renew(after);
    await waitFor('the stream to end', () => ends[0]);
    await expect(caller.hello(port)).rejects.toThrow('the peer ');
  });

  test('connections end one at a time, and all within 10 s', async () => {
    const clock = new ManualClock();
    const caller = new SecurePeer(withSecrets('a'), { clock });
    const port = await new SecurePeer(withSecrets('a')).listen();
    const streams: string[][] = [];
    for (let count = 0; count < 25; count++) streams.push(await openStream(caller, port));
    caller.renew(withSecrets('b'));
    await clock.advance(100);
    await waitFor('the first to end', () => streams.flat()[0]);
    expect(streams.flat()).toEqual(['its credential was withdrawn']);
    await clock.advance(9900);
    await waitFor('all to end', () => streams.flat()[24]);
    expect(new Set(streams.flat()).size).toBe(1);
  });

  test.each([
    ['secret', withSecrets('a'), withSecrets('b', 'a')],
    ['CA', member, trustsBoth],
  ])('that only adds a %s, connections stay', async (_kind, before, after) => {
    const [caller, server] = [new SecurePeer(before), new SecurePeer(before)];
    const port = await server.listen();
    const ends = await openStream(caller, port);
    for (const peer of [caller, server]) peer.renew(after);
    expect(await caller.hello(port)).toContain(serverName);
    expect(ends).toEqual([]);
  });
});

const migrating = (name = 'a') => new SecurePeer(withSecrets(name), { allowsClearText: true });

describe('a node that allows clear text', () => {
  test('talks to one without credentials in both directions, and warns', async () => {
    const [node, old] = [migrating(), new SecurePeer(undefined)];
    expect(await node.hello(await old.listen())).toContain(serverName);
    expect(await old.hello(await node.listen())).toContain(serverName);
    expect(node.log).toEqual([expect.stringContaining('connecting to a peer in clear text')]);
  });

  test('uses TLS where it can', async () => {
    const [node, strict] = [migrating(), new SecurePeer(withSecrets('a'))];
    expect(await node.hello(await strict.listen())).toContain(serverName);
    expect(await strict.hello(await node.listen())).toContain(serverName);
    expect([...node.log, ...strict.log]).toEqual([]);
  });

  test('does not hide a wrong secret by falling back', async () => {
    const port = await migrating('b').listen();
    await expect(migrating().hello(port)).rejects.toThrow('does not accept the cluster secret');
  });
});

test('a stream reports each step of connecting, and waits for TLS once TCP has connected', async () => {
  const port = await new SecurePeer(withSecrets('a')).listen();
  const accepted: Socket[] = [];
  const slowLink = await listen(createTcpServer((socket) => accepted.push(socket)));
  const clock = new ManualClock();
  const { dialPeer } = new SecurePeer(withSecrets('a')).dialer;
  const dial = dialPeer(`127.0.0.1:${slowLink}`, peerMethods.exchange, clock);
  const events: string[] = [];
  const stream = dial({
    onSetupStep: () => events.push('step'),
    onConnected: () => events.push('connected'),
    onMessage: () => undefined,
    onEnd: () => events.push('end'),
  });
  onTestFinished(() => stream.close());
  const near = await waitFor('TCP', () => (events.length > 0 ? accepted[0] : undefined));
  await clock.advance(10_000);
  const far = connectTcp(port, '127.0.0.1');
  for (const socket of [near, far]) socket.on('error', () => undefined);
  near.pipe(far).pipe(near);
  await waitFor('HTTP/2', () => events.includes('connected') || undefined);
  expect(events).toEqual(['step', 'step', 'step', 'connected']);
});
