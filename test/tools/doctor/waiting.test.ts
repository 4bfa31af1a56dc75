import { expect, test } from 'vitest';
import { NoLeaderError, WrongClusterError } from '../../../api/index.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { formatView } from '../../../cmd/cluster/status.ts';
import { connecting, overviewOf } from '../../../tools/console/server/cluster/overview.ts';
import { diagnose, viewCluster } from '../../../tools/doctor/index.ts';
import { addressOf, idOf } from '../../cmd/node-status.ts';
import { SampleCluster } from './sample-cluster.ts';
import { describeStart } from '../../../base/pinned-messages.ts';

const starting = (name: string) =>
  notApplied(
    'UNREACHABLE',
    `no connection to ${addressOf(name)}: ${describeStart({ name, waitsFor: 'a quorum' })}`,
  );
const leaderless = { role: 'preCandidate', leaderId: undefined } as const;

async function look({ client, endpoints }: SampleCluster, failures: Record<string, Error> = {}) {
  const status = async (endpoint: string) => {
    const failure = failures[endpoint.slice(0, 2)];
    if (failure !== undefined) throw failure;
    return await client.status(endpoint);
  };
  const view = await viewCluster({ status }, [
    ...new Set([...endpoints, ...Object.keys(failures).map(addressOf)]),
  ]);
  const { findings } = diagnose(view);
  return {
    view,
    codes: findings.map(({ severity, code, nodes }) => `${severity} ${code} ${nodes.join()}`),
    advice: findings.map(({ remedy, command }) => `${remedy} ${command}`).join('\n'),
  };
}

test.each([
  [starting('n3'), 'n3 runs, and waits for a quorum'],
  [new NoLeaderError(), 'n3 runs, and waits for a leader'],
])('a member that refuses with "%s" is waiting, not down', async (n3, text) => {
  const { view, codes } = await look(new SampleCluster(5).kill('n3'), { n3 });
  expect(codes).toEqual(['warning NODE_WAITING n3']);
  expect(formatView(view, { color: false })).toMatch(new RegExp(`n3 +– +waiting[^]*${text}`));
  expect(overviewOf(view, connecting, []).nodes[2]).toMatchObject({ health: 'waiting' });
});

test('a node that waits to join is a note', async () => {
  expect((await look(new SampleCluster(), { n4: starting('n4') })).codes).toEqual([
    'note NODE_WAITING n4',
  ]);
});

test('without a quorum, only the voters that do not run are to be started', async () => {
  const cluster = new SampleCluster().set('all', leaderless).hide('n2').hide('n3');
  const both = await look(cluster, { n2: starting('n2'), n3: starting('n3') });
  expect(both.codes).toContain('critical NO_LEADER n2,n3');
  expect(both.advice).not.toMatch(/start/i);
  expect((await look(cluster, { n2: starting('n2') })).advice).toContain('Start n3.');
});

test('the console shows a first start', async () => {
  const { view } = await look(new SampleCluster(1), { n1: starting('n1') });
  expect(overviewOf(view, connecting, [])).toMatchObject({
    health: 'unavailable',
    problem: 'no node serves yet: n1 runs, and waits for a quorum',
    findings: [{ code: 'NODE_WAITING' }],
  });
});

const silentN3 = () => new SampleCluster().setMember('n3', { silentMs: 60_000 });

test.each([
  ['an older identity', silentN3().set('n3', { nodeId: idOf('n9') }), {}],
  ['another name', silentN3().set('n3', { nodeId: idOf('n9'), name: 'n9' }), {}],
  ['another cluster', silentN3(), { n3: new WrongClusterError('ab') }],
  [
    'no leader',
    silentN3()
      .set('all', leaderless)
      .set('n3', { nodeId: idOf('n9') }),
    { n2: starting('n2') },
  ],
])(
  "a node in a member's place is neither to be started nor stopped: %s",
  async (_, cluster, failures) => {
    const { codes, advice } = await look(cluster, failures);
    expect(codes.filter((code) => /NODE_DOWN|NOT_A_MEMBER/.test(code))).toEqual([
      'warning NOT_A_MEMBER n3',
    ]);
    expect(advice).not.toMatch(/start|stop it/i);
  },
);
