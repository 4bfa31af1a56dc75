import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PermissionDeniedError, WrongClusterError } from '../../../api/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { shellWord } from '../../../base/format.ts';
import { findOpenPorts } from '../../../cmd/serve/node-warnings.ts';
import { findOutdatedAddresses } from '../../../cmd/serve/address-warning.ts';
import { describeUpgrade, diagnose, lagOf, viewCluster } from '../../../tools/doctor/index.ts';
import { idOf, sampleStatus } from '../../cmd/node-status.ts';
import { backup, dayMs, hourMs, nowMs, point, SampleCluster } from './sample-cluster.ts';

const root = join(import.meta.dirname, '../../..');
const runbook = readFileSync(join(root, 'docs/operations/runbook.md'), 'utf8');

const all = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, x = '']) => x);
const viewOf = async ({ client, endpoints }: SampleCluster) => await viewCluster(client, endpoints);
const examine = async (cluster: SampleCluster) => diagnose(await viewOf(cluster));
const cluster = (size?: number) => new SampleCluster(size);

const host = (port: number) => ({ host: '0.0.0.0', port });
const ports = (is: Partial<Parameters<typeof findOpenPorts>[1]>) => ({
  warnings: findOpenPorts(
    { http: host(4512), grpc: host(4513), peer: host(4514) },
    { peerClearText: false, clientClearText: false, ...is },
  ),
});
const moved = findOutdatedAddresses(
  { advertised: { grpc: { host: 'new', port: 4513 }, peer: { host: 'new', port: 4514 } } },
  { name: 'n2', grpcAddress: 'n2:4513', peerAddress: 'n2:4514' },
);
const warning = (code: string) => ({ warnings: [{ code, message: 'it runs. Stop it' }] });
const leaderless = { role: 'preCandidate', leaderId: undefined } as const;
const expiresIn = (ms: number, setting = 'tls-cert') => ({
  certificates: [{ setting, expiresAtMs: nowMs + ms }],
});
const elections = (count: number, agoMs: number) => ({
  events: Array.from({ length: count }, () => ({
    timeMs: nowMs - agoMs,
    kind: 'election',
    message: '',
  })),
});
const failingFor = (ms: number) => ({
  backup: { ...backup, problem: { message: 'access denied', sinceMs: nowMs - ms } },
});
const unshared = { targetReach: { isChecked: true, problem: 'not shared', isOnDataDisk: false } };
const at = (index: number) => ({ commitIndex: asLogIndex(index), appliedIndex: asLogIndex(index) });
const joining = {
  voter: false,
  standing: 'learner',
  matchIndex: asLogIndex(0),
  learner: { lagEntries: 3, unappliedEntries: 3, obstacle: 'has no entries yet' },
} as const;
const released = {
  backup: undefined,
  details: undefined,
  clusterVersion: undefined,
  maxClusterVersion: undefined,
};
const diverged = { ...sampleStatus('n1').divergence, diverged: [idOf('n3')] };
const changing = {
  index: asLogIndex(9),
  isCommitted: false,
  isJoint: false,
  transferTarget: undefined,
};

const world = (placement = {}) => cluster(5).place('us us eu eu asia', placement);
const withReplica = () => cluster(4).place('us eu asia asia*');

/** A fault, and each finding as "severity code nodes". */
const faults: readonly (readonly [string, SampleCluster, ...string[]])[] = [
  ['nothing', cluster()],
  [
    'one of three down',
    cluster().kill('n3'),
    'critical NO_FAILURE_TOLERATED n3',
    'warning NODE_DOWN n3',
  ],
  ['one of five down', cluster(5).kill('n3'), 'warning NODE_DOWN n3'],
  ['a firewall before the caller', cluster().hide('n3'), 'warning NODE_UNREACHABLE n3'],
  ['a firewall before the leader', cluster().hide('n1'), 'warning LEADER_UNREACHABLE n1'],
  ['a partition', cluster(5).setMember('n2', { silentMs: 9000 }), 'warning NODE_CUT_OFF n2'],
  [
    'a lost majority',
    cluster().hide('n1').hide('n2').set('n3', leaderless),
    'critical NO_LEADER n1,n2',
    'warning NODE_DOWN n1',
    'warning NODE_DOWN n2',
  ],
  ['voters that elect nobody', cluster().set('all', leaderless), 'critical NO_LEADER'],
  ['one voter', cluster(1), 'note TOO_FEW_VOTERS'],
  ['a lone survivor', cluster(1).set('n1', { expectsPeers: true }), 'warning TOO_FEW_VOTERS'],
  [
    'a slow sync at the only voter',
    cluster(1).set('n1', { fsyncP99Us: 101_000 }),
    'note TOO_FEW_VOTERS',
    'note SLOW_DISK n1',
  ],
  ['an unshared target', cluster().set('n2', unshared), 'warning BACKUP_TARGET_UNUSABLE n2'],
  ["the leader's old check of the target", cluster().set('n1', unshared)],
  [
    "a target on the data's disk",
    cluster().set('n1', { targetReach: { isChecked: false, problem: '', isOnDataDisk: true } }),
    'note BACKUP_ON_DATA_DISK n1',
  ],
  ['two voters', cluster(2), 'warning TOO_FEW_VOTERS'],
  ['four voters', cluster(4), 'note EVEN_VOTERS'],
  ['a lag of 1000', cluster().set('n1', at(1100))],
  [
    'a lag of 1001 at an older node',
    cluster(5)
      .set('n2', { health: undefined })
      .setMember('n2', { matchIndex: asLogIndex(99) })
      .set('n1', at(1100)),
    'warning NODE_LAGS n2',
  ],
  ['a short lag under load', cluster().set('n2', { commitIndex: asLogIndex(5000) })],
  [
    'a slow apply at an older node',
    cluster().set('n2', { commitIndex: asLogIndex(5000), health: undefined }),
    'warning NODE_LAGS n2',
  ],
  [
    'writes that outrun a snapshot',
    cluster(5).setMember('n2', { isReceivingSnapshot: true, outrun: true }),
    'warning NODE_OUTRUN n2',
  ],
  ['a snapshot', cluster(5).setMember('n2', { isReceivingSnapshot: true }), 'warning NODE_LAGS n2'],
  ['a joining node', cluster(4).setMember('n4', joining), 'note NODE_JOINING n4'],
  ['a read replica', cluster(4).setMember('n4', { ...joining, staysLearner: true })],
  [
    'a removed node',
    cluster(4).set('n1', { members: cluster().client.statuses.get('n1:4513')?.members }),
    'warning NOT_A_MEMBER n4',
  ],
  ['a change', cluster().set('n1', { membership: changing }), 'note CHANGE_IN_PROGRESS'],
  ['divergence', cluster().set('n1', { divergence: diverged }), 'critical DIVERGED n3'],
  [
    'a burst of background work',
    cluster().set('n1', { backlogs: [{ task: 'expiry', amount: 3, ratio: 7, behindMs: 2000 }] }),
  ],
  [
    'a lasting backlog',
    cluster().set('n2', {
      backlogs: [{ task: 'values', amount: 2 ** 30, ratio: 2, behindMs: 60_000 }],
    }),
    'warning BACKLOG n2',
  ],
  ['a slow disk', cluster().set('n2', { fsyncP99Us: 101_000 }), 'warning SLOW_DISK n2'],
  [
    'a full disk',
    cluster().set('n2', { diskRoom: { freeBytes: 9, isLow: true } }),
    'critical DISK_FULL n2',
  ],
  ['more data than room', cluster().set('n2', { diskBytes: 2 ** 31 }), 'warning DISK_FILLING n2'],
  [
    'a skewed clock',
    cluster().set('n3', { clock: { kind: 'off', skewMs: -12_000 } }),
    'warning CLOCK_SKEW n3',
  ],
  [
    'disputed clocks',
    cluster().set('n1', { clock: { kind: 'disputed', spreadMs: 30_000 } }),
    'warning CLOCKS_DISAGREE n1',
  ],
  [
    'four elections',
    cluster().setDetails('n2', elections(5, 60_000)),
    'warning FREQUENT_ELECTIONS',
  ],
  [
    'an old Node.js',
    cluster()
      .setDetails('n1', { runtimeVersion: '26.0.0' })
      .setDetails('n2', { runtimeVersion: '24.0.0' }),
    'note SLOW_RUNTIME n2',
  ],
  ['a rolling restart', cluster().setDetails('n2', elections(4, 60_000))],
  ['old elections', cluster().setDetails('n2', elections(9, hourMs))],
  [
    'mixed versions',
    cluster()
      .set('n1', { version: '0.9.0' })
      .set('n2', { version: '0.10.0' })
      .set('n3', { version: '0.10.0-rc.1' }),
    'warning MIXED_VERSIONS n1,n3',
  ],
  [
    'a held version',
    cluster().set('all', { clusterVersion: 6 }).set('n3', { maxClusterVersion: 6 }),
    'warning UPGRADE_UNFINISHED',
  ],
  [
    'a group that waits for the version of g1',
    cluster().set('all', { clusterVersion: 6, group: 'g2' }),
    'warning UPGRADE_UNFINISHED',
  ],
  [
    'an open peer port',
    cluster().set('n1 n2', ports({ peerClearText: true })),
    'critical PEER_PORT_OPEN n1,n2',
  ],
  ['no token', cluster().set('n1', warning('GRPC_PORT_OPEN')), 'critical GRPC_PORT_OPEN n1'],
  [
    'no TLS',
    cluster().set('n1', ports({ clientClearText: true })),
    'warning CLIENT_PORT_CLEAR_TEXT n1',
  ],
  ['a moved node', cluster().set('n2', { warnings: moved }), 'warning ADDRESS_OUTDATED n2'],
  ['an old member', cluster().set('n2', warning('OLD_MEMBER')), 'critical OLD_MEMBER n2'],
  [
    'a second cluster',
    cluster().set('n2', warning('SECOND_CLUSTER')),
    'critical SECOND_CLUSTER n2',
  ],
  [
    '29 days of a certificate',
    cluster().setDetails('n2', expiresIn(29 * dayMs)),
    'warning CERTIFICATE_EXPIRES n2',
  ],
  [
    'an expired CA',
    cluster().setDetails('n2', expiresIn(-1, 'peer-tls-ca')),
    'critical CERTIFICATE_EXPIRES n2',
  ],
  ['no backup', cluster().set('all', { backup: undefined }), 'warning NO_RECENT_BACKUP'],
  [
    'a daily save',
    cluster()
      .set('all', { backup: undefined })
      .setDetails('n3', { backupSavedAtMs: nowMs - dayMs }),
  ],
  [
    'a missed save',
    cluster()
      .set('all', { backup: undefined })
      .setDetails('n3', { backupSavedAtMs: nowMs - 2 * dayMs }),
    'warning NO_RECENT_BACKUP',
  ],
  [
    'a first backup',
    cluster().set('n1', { backup: { ...backup, restorable: undefined } }),
    'warning NO_RECENT_BACKUP',
  ],
  [
    'an open gap',
    cluster().set('n1', { backup: { ...backup, gaps: [{ after: point, until: undefined }] } }),
    'warning NO_RECENT_BACKUP',
  ],
  [
    'a closed gap',
    cluster().set('n1', { backup: { ...backup, gaps: [{ after: point, until: point }] } }),
    'note BACKUP_GAP',
  ],
  [
    'a backup to a hardware key',
    cluster().set('n1', { backup: { ...backup, recipients: ['age1tagpq1q'] } }),
    'critical BACKUP_UNREADABLE',
  ],
  ['a failing backup', cluster().set('n1', failingFor(60_000)), 'warning BACKUP_FAILS'],
  ['a long failing backup', cluster().set('n1', failingFor(2 * hourMs)), 'critical BACKUP_FAILS'],
  ['three regions', world({ leaderRegions: ['us', 'eu'], readLeaseRegions: ['us', 'eu', 'asia'] })],
  ['three zones', cluster().place('us/a us/b us/c')],
  ['one region without zones', cluster().place('us us us')],
  ['two regions', cluster().place('us/a us/a eu'), 'warning REGION_HOLDS_QUORUM n1,n2'],
  [
    'two equal regions',
    cluster(4).place('us us eu eu'),
    'warning REGION_HOLDS_QUORUM n3,n4',
    'warning REGION_HOLDS_QUORUM n1,n2',
    'note EVEN_VOTERS',
  ],
  ['two zones', cluster().place('us/a us/b us/b'), 'warning ZONE_HOLDS_QUORUM n2,n3'],
  ['zones of one name in three regions', cluster().place('us/a eu/a asia/a')],
  [
    'a home region',
    cluster(5).place('us/a us/b us/c eu* eu*'),
    'note REGION_HOLDS_QUORUM n1,n2,n3',
  ],
  ['one voter with replicas', cluster().place('us eu* asia*'), 'note TOO_FEW_VOTERS'],
  ['a dead replica', withReplica().kill('n4'), 'note REPLICA_DOWN n4'],
  ['a hidden replica', withReplica().hide('n4'), 'note NODE_UNREACHABLE n4'],
  [
    'a new replica',
    withReplica().setMember('n4', { isReceivingSnapshot: true }).set('n4', at(0)),
    'note NODE_JOINING n4',
  ],
  [
    'a short election timeout',
    world().set('all', { electionTimeoutMs: 200 }),
    'warning ELECTION_TIMEOUT_TOO_SHORT',
  ],
  [
    'a short election timeout, and only a replica far away',
    cluster(4).place('us us us asia*').set('all', { electionTimeoutMs: 200 }),
    'note REGION_HOLDS_QUORUM n1,n2,n3',
  ],
  ['a leader elsewhere', world({ leaderRegions: ['eu', 'us'] }), 'warning LEADER_NOT_PREFERRED n1'],
  [
    'a leader in no listed region',
    world({ leaderRegions: ['eu'] }),
    'warning LEADER_NOT_PREFERRED n1',
  ],
  [
    'a preferred region that is down',
    world({ leaderRegions: ['asia', 'us'] }).kill('n5'),
    'warning NODE_DOWN n5',
    'note LEADER_NOT_PREFERRED n1',
  ],
  [
    'a missing lease',
    world({ readLeaseRegions: ['us', 'eu'] }).set('n4', { holdsReadLease: undefined }),
    'warning NO_READ_LEASE n4',
  ],
  ['a dead holder', world({ readLeaseRegions: ['eu'] }).kill('n4'), 'warning NODE_DOWN n4'],
  [
    'regions without members',
    world({ leaderRegions: ['mars', 'us'], readLeaseRegions: ['moon'] }),
    'warning EMPTY_REGION',
    'warning EMPTY_REGION',
  ],
  ['no node', cluster(1).hide('n1'), 'critical NO_RESPONSE'],
];

test.for(faults)('the findings for %s', async ([, broken, ...expected]) => {
  const { findings } = await examine(broken);
  const found = findings.map(
    ({ severity, code, nodes }) => `${severity} ${code} ${nodes.join(',')}`,
  );
  expect(found.map((each) => each.trim())).toEqual(expected);
  for (const { code, problem, remedy, command, runbook: anchor } of findings) {
    expect(`${problem} ${remedy} ${command}`).not.toMatch(/undefined|NaN|Infinity|\[object/);
    expect(runbook).toMatch(new RegExp(`\`${code}\`[^\\]]*\\]\\(#${anchor}\\)`));
  }
});

test('every code and anchor in the source is in the runbook, and every link there has its heading', () => {
  const folder = join(root, 'tools/doctor');
  const source = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n');
  const headings = all(runbook, /^#+ (.*)$/gm).map((x) => x.toLowerCase().replaceAll(' ', '-'));
  const anchors = [...all(source, /runbook: '(.*?)'/g), ...all(runbook, /\]\(#(.*?)\)/g)];
  expect(anchors.filter((anchor) => !headings.includes(anchor))).toEqual([]);
  const codes = all(source, /code: '(.*?)'/g);
  expect(codes.length).toBeGreaterThan(15);
  expect(codes.filter((code) => !runbook.includes(`\`${code}\``))).toEqual([]);
});

test('findings are ordered by severity, then by how soon they hurt', async () => {
  const broken = cluster(4)
    .set('all', { backup: undefined })
    .set('n1', warning('GRPC_PORT_OPEN'))
    .set('n2', { fsyncP99Us: 500_000 })
    .set('n3', { diskRoom: { freeBytes: 9, isLow: true } });
  expect((await examine(broken)).findings.map(({ code }) => code)).toEqual([
    'DISK_FULL',
    'GRPC_PORT_OPEN',
    'SLOW_DISK',
    'NO_RECENT_BACKUP',
    'EVEN_VOTERS',
  ]);
});

test("a node's warning is split into problem, remedy and command, even one of a later version", async () => {
  const { findings } = await examine(
    cluster().set('n2', { warnings: [...moved, { code: 'constructor', message: 'odd' }] }),
  );
  expect(findings).toMatchObject([
    { remedy: 'To update the list:', command: 'kvorum cluster add new:4514' },
    { severity: 'warning', problem: 'n2: odd', remedy: 'See the runbook.', command: null },
  ]);
});

const down = async (peerHost: string) => {
  const broken = cluster(5).kill('n3');
  for (const port of [1, 2, 3, 4, 5])
    broken.setMember(`n${port}`, { peerAddress: `${peerHost}:${port}` });
  return (await examine(broken)).findings;
};

test('nodes that reach each other over loopback get no command of systemd', async () => {
  expect(await down('10.0.0.1')).toMatchObject([{ command: 'systemctl start kvorum' }]);
  expect(await down('127.0.0.1')).toMatchObject([{ code: 'NODE_DOWN', command: null }]);
  expect((await down('[::1]'))[0]?.remedy).toMatch(/^Under kvorum up, press h/);
});

test('an endpoint of another cluster is a finding', async () => {
  const { client, endpoints } = cluster();
  const status = async (endpoint: string) =>
    endpoint === 'other:4513'
      ? await Promise.reject(new WrongClusterError('ab'))
      : await client.status(endpoint);
  const { findings } = diagnose(await viewCluster({ status }, [...endpoints, 'other:4513']));
  expect(findings).toMatchObject([{ code: 'WRONG_CLUSTER', runbook: 'rejected-nodes' }]);
});

test.each([undefined, 5])(
  'a node that supports only cluster version %s is named, with both ways to upgrade',
  async (maxClusterVersion) => {
    const sample = cluster().set('n2', { version: '0.5.0', maxClusterVersion });
    expect((await examine(sample)).findings).toMatchObject([
      {
        code: 'UPGRADE_UNFINISHED',
        problem: expect.stringMatching(/: n2 \(0.5.0\)$/),
        remedy: expect.stringMatching(/stop all nodes.*0\.6\.0/),
      },
    ]);
    expect(describeUpgrade(await viewOf(sample)).join()).toMatch(/n2 \(0.5.0\).*stop all nodes/);
  },
);

test('what silent or older nodes, or a missing leader, leave open is named', async () => {
  expect(await examine(cluster())).toEqual({ findings: [], unexamined: [] });
  const { unexamined } = await examine(
    cluster().set('all', leaderless).set('n2', released).hide('n3'),
  );
  expect(unexamined.map(({ what }) => what)).toEqual([
    'lag and the quorum margin',
    'the disk, clock, version, ports and certificates of n3',
    'the ports, certificates and recent elections of n2',
    "whether n1, n2 can use the backup's target",
  ]);
});

test('without an admin token, only a failed strong read is a finding', async () => {
  const denied = cluster();
  denied.client.statusFailure = new PermissionDeniedError('no admin');
  const view = await viewOf(denied);
  const unexamined = [{ reason: "the nodes' status needs an admin token" }];
  expect(diagnose(view)).toMatchObject({ findings: [], unexamined });
  expect(diagnose(view, false)).toMatchObject({ findings: [{ code: 'NO_LEADER' }], unexamined });
});

test('the jump of the indexes at a restore is not lag', async () => {
  const base = 1.8e15;
  const restored = cluster(2)
    .set('n1', { ...at(base + 3), logBaseIndex: asLogIndex(base) })
    .set('n2', { commitIndex: asLogIndex(base + 3), appliedIndex: asLogIndex(0) })
    .setMember('n2', joining);
  const view = await viewOf(restored);
  expect(view.members.map((member) => lagOf(member, view))).toEqual([undefined, 3]);
  expect(diagnose(view).findings.at(-1)?.problem).toBe(
    'n2 does not vote yet: it has no entries yet',
  );
});

test('a word in a command reaches the program unchanged', async () => {
  const word = fc.string({ unit: fc.constantFrom(...`a '"$\`\\;*~#\n`.split('')) });
  const words = await fc.sample(word, { numRuns: 200, seed: 1 });
  const printed = execFileSync('sh', ['-c', `printf '%s\\0' ${words.map(shellWord).join(' ')}`]);
  expect(printed.toString().split('\0').slice(0, -1)).toEqual(words);
});

test.each([
  [cluster(3), 'n1', true],
  [cluster(3), 'all', false],
  [cluster(1), 'n1', false],
])(
  'a slow leader is advised to transfer only if another voter is faster (%#)',
  async (sample, slow, isAdvised) => {
    const { findings } = await examine(sample.set(slow, { fsyncP99Us: 500_000 }));
    expect(findings.some(({ command }) => command?.includes('transfer-leader') === true)).toBe(
      isAdvised,
    );
  },
);

test.each([
  [undefined, 'an older version does not check that'],
  [{ isChecked: false, problem: '', isOnDataDisk: false }, 'the check has not finished'],
])('a node that has not checked the target is not examined (%#)', async (targetReach, reason) => {
  expect(await examine(cluster().set('n2 n3', { targetReach }))).toEqual({
    findings: [],
    unexamined: [{ what: "whether n2, n3 can use the backup's target", reason }],
  });
});
