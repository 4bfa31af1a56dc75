import { tmpdir } from 'node:os';
import { describe, expect, test, vi } from 'vitest';
import { formatAddress } from '../../../cmd/input/address.ts';
import { initialMembersMax } from '../../../cmd/config/cluster-settings.ts';
import { nodeSettings } from '../../../cmd/config/settings.ts';
import { resolveNodeConfig } from '../../../cmd/config/config.ts';
import type { NodeConfig, ResolvedConfig } from '../../../cmd/config/config.ts';
import { requiresToken } from '../../../cmd/serve/node-access.ts';
import { planChange } from '../../../raft/core/membership/membership-change.ts';
import { latestClusterVersion } from '../../../api/model/index.ts';
import { defaultSettings } from '../../../node/index.ts';
import { idOf, memberOf } from '../../support/raft/core-cluster.ts';

type Flags = Readonly<Record<string, string>>;

const secret = { 'cluster-secret-file': '/secret' };

function resolve(flags: Flags): ResolvedConfig {
  const all = { name: 'n1', data: '/d', ...flags };
  return resolveNodeConfig({
    flags: new Map(Object.entries(all)),
    environment: {},
    file: undefined,
  });
}

function valid(flags: Flags): NodeConfig {
  const resolved = resolve(flags);
  if (resolved.kind === 'invalid') throw new Error(resolved.problems.join('\n'));
  return resolved.config;
}

function problems(flags: Flags): readonly string[] {
  const resolved = resolve(flags);
  return resolved.kind === 'invalid' ? resolved.problems : [];
}

test('the defaults match the documentation, and the result is frozen', () => {
  const config = valid({});
  expect(config).toEqual({
    name: 'n1',
    dataDirectory: '/d',
    http: { host: '127.0.0.1', port: 4512 },
    tls: undefined,
    grpc: { host: '127.0.0.1', port: 4513 },
    grpcServer: 'own',
    clientThreads: 0,
    peer: { host: '127.0.0.1', port: 4514 },
    peerAcceptsClearText: true,
    advertised: {
      grpc: { host: '127.0.0.1', port: 4513 },
      peer: { host: '127.0.0.1', port: 4514 },
    },
    initialCluster: new Map([['n1', { host: '127.0.0.1', port: 4514 }]]),
    join: undefined,
    electionTimeoutMs: 500,
    heartbeatMs: 50,
    clockSkewMsMax: 10_000,
    replicaTimeoutMs: 60_000,
    requiresVolume: false,
    autoHeal: false,
    exitsIfRemoved: false,
    mayBootstrap: true,
    replaceDeadAfterMs: 300_000,
    compactAfterEntries: 100_000,
    changeLogBytesMax: 268_435_456,
    changeLogAgeMsMax: 86_400_000,
    maxClusterVersion: latestClusterVersion,
    watchdogMs: 0,
    slowRequestMs: 500,
    logLevel: 'info',
  });
  expect(Object.isFrozen(config)).toBe(true);
});

test('a read replica needs only an address to join', () => {
  const flags = new Map(Object.entries({ replica: 'true', join: 'h' }));
  const configs = [1, 2].flatMap(() => {
    const resolved = resolveNodeConfig({ flags, environment: {}, file: undefined });
    return resolved.kind === 'valid' ? [resolved.config] : [];
  });
  expect(configs[0]).toMatchObject({ dataDirectory: tmpdir(), join: { isReplica: true } });
  expect(configs[0]?.name).toMatch(/^replica-[0-9a-f]{8}$/);
  expect(new Set(configs.map(({ name }) => name)).size).toBe(2);
  expect(problems({ replica: 'true' })).toEqual(['replica: requires join']);
  expect(problems({ replica: 'true', join: 'h', replace: 'n2' })).toEqual([
    'replica and replace: a read replica cannot replace a voter',
  ]);
});

test('a node without a configuration has the defaults of a server', () => {
  expect(valid({})).toMatchObject(defaultSettings);
});

test('max-cluster-version takes no version at which a node could not serve', () => {
  expect(valid({ 'max-cluster-version': '6' }).maxClusterVersion).toBe(6);
  expect(problems({ 'max-cluster-version': '5' })).toHaveLength(1);
});

test('every setting has an origin', () => {
  const names = resolve({}).origins.map(({ name }) => name);
  expect(names.toSorted()).toEqual(nodeSettings.map(({ name }) => name).toSorted());
});

test('compact-after is a whole number of at least 100', () => {
  expect(resolve({ 'compact-after': '1000' })).toMatchObject({
    config: { compactAfterEntries: 1000 },
  });
  for (const text of ['99', '100.5', 'many']) {
    expect(resolve({ 'compact-after': text })).toMatchObject({ kind: 'invalid' });
  }
});

test('tls-cert and tls-key must be set together', () => {
  expect(resolve({})).toMatchObject({ kind: 'valid', tlsFiles: undefined });
  expect(resolve({ 'tls-cert': 'c', 'tls-key': 'k' })).toMatchObject({
    kind: 'valid',
    tlsFiles: { certPath: 'c', keyPath: 'k' },
  });
  const alone = ['tls-cert and tls-key: must be set together'];
  expect(problems({ 'tls-cert': 'c' })).toEqual(alone);
  expect(problems({ 'tls-key': 'k' })).toEqual(alone);
  expect(problems({ 'tls-cert': 'c', 'tls-key': ' ' })).toEqual([
    'tls-key (--tls-key): must not be empty',
  ]);
});

test('grpc-server is own or library', () => {
  expect(valid({ 'grpc-server': 'library' }).grpcServer).toBe('library');
  expect(problems({ 'grpc-server': 'fast' })).toEqual([
    'grpc-server (--grpc-server): "fast" is not one of own, library',
  ]);
});

test('client threads need our own server, and a system whose threads can share a port', () => {
  const needs = (platform) => {
    using _ = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    return problems({ 'client-threads': '2' }).join('');
  };
  expect(needs('darwin')).toContain('needs Linux, not darwin');
  expect(needs('linux')).toBe('');
  expect(problems({ 'client-threads': '2', 'grpc-server': 'library' })).toContain(
    'client-threads: cannot be used with grpc-server library',
  );
  expect(problems({ 'client-threads': '17' })).toHaveLength(1);
});

test('a name and a data directory are required', () => {
  const resolved = resolveNodeConfig({ flags: new Map(), environment: {}, file: undefined });
  expect(resolved).toMatchObject({
    kind: 'invalid',
    problems: ['name: is required; pass --name', 'data: is required; pass --data'],
  });
});

test('all errors are reported together', () => {
  const found = problems({
    name: 'no spaces',
    data: ' ',
    grpc: 'no where',
    heartbeat: 'x',
    'log-level': 'loud',
    'initial-cluster': 'n1=foo,n2',
  }).join('\n');
  for (const setting of ['name', 'data', 'grpc', 'heartbeat', 'log-level', 'initial-cluster']) {
    expect(found).toMatch(new RegExp(`^${setting} \\(--${setting}\\): `, 'm'));
  }
});

describe('members', () => {
  const three = 'n2=b:4514,n1=a:4514,n3=[::1]:4514';

  test("are sorted by name, and supply this node's advertised host", () => {
    const config = valid({ 'initial-cluster': three, peer: '0.0.0.0:4514', ...secret });
    expect([...config.initialCluster.keys()]).toEqual(['n1', 'n2', 'n3']);
    expect(config.advertised.peer.host).toBe('a');
  });

  test.each([
    ['n2=a:4514', 'does not contain this node, n1 (it has n2)'],
    ['n1=a:9', 'lists this node at a:9, but advertise and peer resolve to a:4514'],
    ['n1=a:4514,n1=b:4514', 'n1 is listed twice'],
    ['n1=a:4514,n2=a:4514', 'two members have the address a:4514'],
    ['n1=0.0.0.0:4514', 'n1: cannot connect to the wildcard address 0.0.0.0'],
    ['n1=a:4514,b:4514', '"b:4514" is not NAME=HOST:PORT'],
    [
      Array.from({ length: 8 }, (_, at) => `n${at + 1}=h${at}:4514`).join(','),
      'more than 7 members',
    ],
  ])('%s: %s', (members, problem) => {
    expect(problems({ 'initial-cluster': members }).join('\n')).toContain(problem);
  });

  test('a node that listens on a wildcard address needs --advertise', () => {
    expect(problems({ peer: '0.0.0.0:4514', ...secret })).toEqual([
      'advertise: is required, because peer listens on the wildcard address 0.0.0.0',
    ]);
    expect(
      valid({ peer: '0.0.0.0:4514', advertise: 'h', ...secret }).initialCluster.get('n1'),
    ).toEqual({
      host: 'h',
      port: 4514,
    });
  });

  test.each([
    ['h:0', 'is not HOST:PORT'],
    ['10.0.0.1:65536', 'is not HOST:PORT'],
    ['1:2:3', 'is not HOST:PORT'],
    ['0.0.0.0:4513', 'cannot advertise the wildcard address 0.0.0.0'],
    ['0.0.0.0', 'cannot advertise the wildcard address 0.0.0.0'],
    ['[::]', 'cannot advertise the wildcard address ::'],
  ])('--advertise %s: %s', (advertise, problem) => {
    expect(problems({ advertise }).join('\n')).toContain(problem);
  });
});

test("the largest initial cluster is within the core's voter limit, so it can change", () => {
  const numbers = Array.from({ length: initialMembersMax }, (_, at) => at + 1);
  const members = new Map(numbers.map((number) => [idOf(number), memberOf(number)]));
  const voters = [...members.keys()];
  const addresses = { peerAddress: 'x:1', grpcAddress: 'x:2' };
  const change = { kind: 'updateAddresses', node: idOf(1), ...addresses } as const;
  expect(planChange({ voters, learners: [], members }, change).kind).toBe('next');
});

describe('a node that joins', () => {
  test('has join addresses and no initial cluster', () => {
    const config = valid({ join: 'a:4514,[::1]:4514', replace: 'n3' });
    expect(config.initialCluster.size).toBe(0);
    expect(config.join).toEqual({
      members: [
        { host: 'a', port: 4514 },
        { host: '::1', port: 4514 },
      ],
      learner: false,
      replaces: 'n3',
    });
    expect(valid({ join: 'a:4514', learner: 'true' }).join?.learner).toBe(true);
  });

  test('reads the same from the environment and the file', () => {
    const flags = new Map([
      ['name', 'n4'],
      ['data', '/d'],
    ]);
    const environment = { KVORUM_JOIN: 'a:4514', KVORUM_REPLACE: '00000000000000a1' };
    const file = { path: 'f', text: 'join: [b:4514, c:4514]\nlearner: true' };
    const join = (sources: Partial<Parameters<typeof resolveNodeConfig>[0]>): unknown => {
      const all = { flags, environment: {}, file: undefined, ...sources };
      const resolved = resolveNodeConfig(all);
      return resolved.kind === 'valid' ? resolved.config.join : resolved.problems;
    };
    expect(join({ environment })).toMatchObject({ replaces: '00000000000000a1' });
    expect(join({ file })).toMatchObject({
      members: [{ host: 'b' }, { host: 'c' }],
      learner: true,
    });
  });

  test.each([
    [{ join: 'a:b' }, 'join (--join): "a:b" is not HOST:PORT'],
    [{ join: ',' }, 'join (--join): must not be empty'],
    [{ join: '0.0.0.0:1' }, 'join (--join): cannot connect to the wildcard address 0.0.0.0'],
    [{ join: Array.from({ length: 17 }, () => 'a:1').join(',') }, 'more than 16 addresses'],
    [{ join: 'a:1,127.0.0.1:4514' }, "join: 127.0.0.1:4514 is this node's own address"],
    [
      { join: 'a:1', 'initial-cluster': 'n1=127.0.0.1:4514' },
      'join and initial-cluster: a node either joins a cluster or bootstraps one',
    ],
    [{ join: 'a:1', learner: 'true', replace: 'n3' }, 'learner and replace: '],
    [{ join: 'a:1', learner: 'maybe' }, 'learner (--learner): "maybe" is not true or false'],
    [{ join: 'a:1', replace: 'n 3' }, 'is not the name or id of a member'],
    [{ learner: 'true' }, 'learner: requires join'],
    [{ replace: 'n3' }, 'replace: requires join'],
    [
      { join: 'a:1', peer: '0.0.0.0:4514', ...secret },
      'advertise: is required, because peer listens on the wildcard address 0.0.0.0',
    ],
  ])('%j: %s', (flags: Flags, problem) => {
    expect(problems(flags).join('\n')).toContain(problem);
    expect(problems(flags)).toHaveLength(1);
  });
});

test('two listeners cannot share a port, unless their hosts differ', () => {
  expect(problems({ http: '127.0.0.1:1', grpc: '127.0.0.1:1' })).toEqual([
    'http and grpc: both use port 1',
  ]);
  expect(problems({ http: '0.0.0.0:1', grpc: '127.0.0.1:1' })).toEqual([
    'http and grpc: both use port 1',
  ]);
  expect(problems({ http: '127.0.0.2:1', grpc: '127.0.0.1:1' })).toEqual([]);
});

describe('times', () => {
  test('the election timeout must be at least ten heartbeats', () => {
    expect(valid({ 'election-timeout': '2s', heartbeat: '200ms' })).toMatchObject({
      electionTimeoutMs: 2_000,
      heartbeatMs: 200,
    });
    expect(problems({ 'election-timeout': '2s', heartbeat: '201ms' })).toEqual([
      'election-timeout: must be at least 10 heartbeats (2010ms), but is 2000ms',
    ]);
  });

  test.each(['1s', '1440m'])('a max-clock-skew of %s is valid', (text) => {
    expect(problems({ 'max-clock-skew': text })).toEqual([]);
  });

  test.each<[Record<string, string>, string]>([
    [{ heartbeat: '9ms' }, 'heartbeat (--heartbeat): "9ms" must be at least 10ms'],
    [{ heartbeat: '0' }, 'heartbeat (--heartbeat): "0" must be at least 10ms'],
    [
      { 'election-timeout': '61s' },
      'election-timeout (--election-timeout): "61s" must be at most 1m',
    ],
    [
      { 'max-clock-skew': '999ms' },
      'max-clock-skew (--max-clock-skew): "999ms" must be at least 1s',
    ],
    [
      { 'max-clock-skew': '1441m' },
      'max-clock-skew (--max-clock-skew): "1441m" must be at most 24h',
    ],
    [{ 'change-log-age': '48h' }, 'change-log-age (--change-log-age): "48h" must be at most 24h'],
  ])('%j: %s', (flags, problem) => {
    expect(problems(flags)).toEqual([problem]);
  });
});

test.each(['a', 'n-1', 'x'.repeat(63)])('%s is a valid name', (name) => {
  expect(problems({ name })).toEqual([]);
});

test.each(['', '-a', 'a_b', 'a.b', 'ä', 'x'.repeat(64)])('"%s" is an invalid name', (name) => {
  expect(problems({ name })).not.toEqual([]);
});

describe('advertised addresses', () => {
  test.each([
    [{ advertise: 'h' }, 'h:4513', 'h:4514'],
    [{ advertise: 'h:1' }, 'h:1', 'h:4514'],
    [{ advertise: '10.0.0.1:1' }, '10.0.0.1:1', '10.0.0.1:4514'],
    [{ advertise: '2001:db8::1:80' }, '[2001:db8::1:80]:4513', '[2001:db8::1:80]:4514'],
    [{ advertise: '[::1]' }, '[::1]:4513', '[::1]:4514'],
    [{ advertise: '[::1]:1' }, '[::1]:1', '[::1]:4514'],
    [{ advertise: 'h:1', 'advertise-peer': 'p' }, 'h:1', 'p:4514'],
    [{ 'advertise-peer': '[::1]:2', peer: '[::]:4514', ...secret }, '[::1]:4513', '[::1]:2'],
    [{ advertise: 'h', 'advertise-peer': 'p:2', 'initial-cluster': 'n1=p:2' }, 'h:4513', 'p:2'],
  ])('%j: clients use %s, peers %s', (flags, grpc, peer) => {
    const { advertised, initialCluster } = valid(flags);
    expect([advertised.grpc, advertised.peer].map(formatAddress)).toEqual([grpc, peer]);
    expect(initialCluster.get('n1')).toEqual(advertised.peer);
  });

  test('must match initial-cluster, and differ from the join addresses', () => {
    expect(problems({ 'advertise-peer': 'p:2', 'initial-cluster': 'n1=p:3' })).toEqual([
      'initial-cluster: lists this node at p:3, but advertise-peer resolves to p:2',
    ]);
    expect(problems({ 'advertise-peer': 'p:2', join: 'p:2' })).toEqual([
      "join: p:2 is this node's own address",
    ]);
  });
});

describe('peer credentials', () => {
  const certificates = { 'peer-tls-cert': 'c', 'peer-tls-key': 'k', 'peer-tls-ca': 'a' };

  test.each([
    [{}, true],
    [{ 'cluster-secret-file': 's' }, false],
    [certificates, false],
    [{ 'cluster-secret-file': 's', 'peer-allow-clear-text': 'true' }, true],
  ])('with %j the peer port accepts clear text: %s', (flags, accepts) => {
    expect(valid(flags).peerAcceptsClearText).toBe(accepts);
  });

  test('an incomplete or empty setting never means clear text', () => {
    expect(problems({ 'peer-tls-cert': 'c' }).join()).toContain(
      'peer-tls-key and peer-tls-ca: missing',
    );
    expect(problems({ 'cluster-secret-file': '' }).join()).toContain('must not be empty');
    expect(problems({ ...certificates, 'peer-tls-ca': '' }).join()).toContain('must not be empty');
  });
});

describe('region and zone', () => {
  test('are trimmed and put in lower case', () => {
    expect(valid({ region: ' US-East\r', zone: '1A' })).toMatchObject({
      region: 'us-east',
      zone: '1a',
    });
  });

  test('are checked', () => {
    expect(problems({ region: 'us,eu', zone: 'a'.repeat(64) })).toEqual([
      expect.stringMatching(/^region.*"us,eu" is not 1 to 63 letters, digits and hyphens$/),
      expect.stringMatching(/^zone/),
    ]);
  });
});

test('a further group needs the addresses of the first, which ignores them', () => {
  const first = { 'first-group': 'a,b:7' };
  expect(valid({ group: 'eu', ...first }).joinsAsGroup).toEqual({
    name: 'eu',
    peerAddresses: ['a:4514', 'b:7'],
  });
  expect(valid({ group: 'g1' }).joinsAsGroup).toBeUndefined();
  expect(valid({ group: 'g1', ...first }).joinsAsGroup).toBeUndefined();
  expect(problems(first)).toEqual(['first-group: requires group']);
  expect(problems({ group: 'g2' }).join()).toContain('requires first-group');
  expect(problems({ group: '2', ...first }).join()).toContain('beginning with a letter');
  expect(problems({ group: 'g2', 'first-group': '127.0.0.1' }).join()).toContain(
    'is a member of g2',
  );
});

describe.each(['0.0.0.0', '[::]', '192.0.2.1', 'node1.example', ':4600'])('on %s', (address) => {
  test.each<Flags>([{}, { 'peer-allow-clear-text': 'true' }, { replica: 'true', join: 'a:1' }])(
    'a peer port needs a credential, also with %j',
    (others) => {
      const flags = { ...others, peer: address, advertise: 'h' };
      expect(problems(flags)).toEqual([expect.stringMatching(/^peer: .*cluster-secret-file/)]);
      expect(problems({ ...flags, ...secret })).toEqual([]);
      const certificate = { 'peer-tls-cert': 'c', 'peer-tls-key': 'k', 'peer-tls-ca': 'a' };
      expect(problems({ ...flags, ...certificate })).toEqual([]);
    },
  );

  test('a gRPC port requires a token, even in a local cluster', () => {
    const config = valid({ grpc: address, advertise: 'h' });
    expect(requiresToken(config)).toBe(true);
    expect(requiresToken({ ...config, isLocalCluster: true })).toBe(true);
  });
});

test.each<[Flags, boolean, boolean]>([
  [{}, false, false],
  [{ http: '0.0.0.0', grpc: 'localhost', peer: '[::1]' }, false, false],
  [{ 'token-file': 't' }, true, false],
  [{ 'metrics-token-file': 't' }, true, false],
  [{ 'admin-token-file': 't' }, true, true],
])('with %j, a token is required: %s; in a local cluster: %s', (flags, alone, local) => {
  expect(requiresToken(valid(flags))).toBe(alone);
  expect(requiresToken({ ...valid(flags), isLocalCluster: true })).toBe(local);
});
