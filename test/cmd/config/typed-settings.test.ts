/** A node's configuration file as people write it. */
import { expect, test } from 'vitest';
import { resolveNodeConfig } from '../../../cmd/config/config.ts';

function resolve(lines: string) {
  const file = { path: 'f', text: `name: 01\ndata: /d\n${lines}\n` };
  return resolveNodeConfig({ flags: new Map(), environment: {}, file });
}

test.each([
  ['', { name: '01' }],
  ['http: :80', { http: { host: '0.0.0.0', port: 80 } }],
  ['grpc: 10.0.0.1', { grpc: { host: '10.0.0.1', port: 4513 } }],
  ['election-timeout: 1.5 s', { electionTimeoutMs: 1500 }],
  ['change-log-age: 1d', { changeLogAgeMsMax: 86_400_000 }],
  ['change-log-size: 256MB', { changeLogBytesMax: 256_000_000 }],
  ['compact-after: 1e5', { compactAfterEntries: 100_000 }],
  ['log_level: WARN', { logLevel: 'warn' }],
  ['learner: false', { join: undefined }],
  ['tls-cert:\ntls-key:', { tlsFiles: undefined }],
  [
    'join: a, b:1,\nlearner: Yes',
    { join: { learner: true, members: [{ port: 4514 }, { port: 1 }] } },
  ],
  ['join:\ninitial-cluster: 01 = http://a:4514/', { advertised: { peer: { host: 'a' } } }],
  ['cluster-secret-file: s\npeer-tls-cert:', { peerAcceptsClearText: false }],
])('%j', (lines, config) => {
  expect(resolve(lines)).toMatchObject({ config });
});

test.each([
  ['join:', 'start a cluster of its own'],
  ['initial-cluster:', 'start a cluster of its own'],
  ['cluster-secret-file:', 'in clear text'],
  ['peer-tls-cert:', 'in clear text'],
  ['admin-token-file:', 'without a token'],
])('an unfilled %j is refused, because the node would not be what was meant', (lines, effect) => {
  expect(resolve(lines)).toMatchObject({ problems: [expect.stringContaining(effect)] });
});

test('a file that does not parse is not also said to lack settings', () => {
  expect(resolve('  heartbeat: 1s')).toMatchObject({
    problems: [expect.stringMatching(/^file f, line 3: not valid YAML/)],
  });
});
