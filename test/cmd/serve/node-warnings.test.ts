import { expect, test } from 'vitest';
import {
  clientConnectionsWithin,
  peerConnectionsWithin,
  readDescriptorLimit,
} from '../../../cmd/serve/descriptor-limit.ts';
import { createLogger } from '../../../cmd/serve/logging.ts';
import { findExpired, findOpenPorts, logWarnings } from '../../../cmd/serve/node-warnings.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const allOpen = { peerClearText: true, clientClearText: true };

function on(host: string) {
  return { http: { host, port: 1 }, grpc: { host, port: 2 }, peer: { host, port: 3 } };
}

function codes(...given: Parameters<typeof findOpenPorts>) {
  return findOpenPorts(...given).map(({ code }) => code);
}

test.each([
  '127.0.0.1',
  '127.9.9.9',
  'localhost',
  'LOCALHOST',
  '::1',
  '0:0:0:0:0:0:0:1',
  '::ffff:127.0.0.1',
])('ports on %s are not reported', (host) => {
  expect(codes(on(host), allOpen)).toEqual([]);
});

test.each(['0.0.0.0', '::', '192.0.2.1', 'node1.example', '127.0.0.1.example'])(
  'ports on %s are reported until each is secured',
  (host) => {
    expect(codes(on(host), allOpen)).toEqual(['PEER_PORT_OPEN', 'CLIENT_PORT_CLEAR_TEXT']);
    const closed = { peerClearText: false, clientClearText: false };
    expect(codes(on(host), closed)).toEqual([]);
  },
);

test('only the client port that is exposed is named', () => {
  const [warning, ...others] = findOpenPorts(
    { ...on('127.0.0.1'), http: { host: '::', port: 1 } },
    allOpen,
  );
  expect(warning?.message).toContain('clients connect to [::]:1 without TLS');
  expect(others).toEqual([]);
});

test('a warning is logged once when it appears, and once when it clears', async () => {
  const clock = new ManualClock();
  const lines: unknown[] = [];
  const logger = createLogger({
    level: 'info',
    write: (line) => void lines.push(JSON.parse(line)),
  });
  let warnings = [{ code: 'A', message: 'do this' }];
  const stop = logWarnings(() => warnings, { clock, logger });
  await clock.advance(5000);
  warnings = [];
  await clock.advance(5000);
  warnings = [{ code: 'A', message: 'do this' }];
  await clock.advance(5000);
  stop();
  warnings = [];
  await clock.advance(5000);
  const warned = { level: 'warn', code: 'A', msg: 'do this' };
  expect(lines).toMatchObject([warned, { level: 'info', code: 'A' }, warned]);
});

test('client connections leave a reserve of descriptors', () => {
  expect([256, 1024, 65_536, Infinity].map(clientConnectionsWithin)).toEqual([
    64,
    435,
    50_796,
    Infinity,
  ]);
  expect(readDescriptorLimit()).toBeGreaterThan(16);
});

test.each([1024, 2048, 4096])(
  'full client and peer ports leave files to open under a limit of %i',
  (limit) => {
    const left = limit - clientConnectionsWithin(limit) - peerConnectionsWithin(limit);
    expect(left).toBeGreaterThanOrEqual(128 + limit / 5);
  },
);

test('an expired certificate is named by its setting', () => {
  const certificates = [{ setting: 'tls-cert', expiresAtMs: 1000 }];
  expect(findExpired(certificates, 1000)).toEqual([]);
  expect(findExpired(certificates, 1001)).toMatchObject([
    { message: expect.stringContaining('tls-cert') },
  ]);
});
