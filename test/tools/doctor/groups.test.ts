import { expect, test } from 'vitest';
import type { GroupsOverview } from '../../../api/index.ts';
import { diagnoseGroups, viewCluster } from '../../../tools/doctor/index.ts';
import { SampleCluster } from './sample-cluster.ts';

type Case = {
  cluster?: SampleCluster;
  state?: string;
  callerState?: string;
  problem?: string;
  misplaced?: string[];
  concerns?: string[];
};

async function examine({
  cluster = new SampleCluster(),
  state = 'active',
  callerState,
  problem = '',
  misplaced = [],
  concerns = [],
}: Case) {
  const { client, endpoints } = cluster;
  const listed = { name: 'g2', state, clusterId: '', nodes: [] };
  const load = { region: '', databases: 1, leader: 'n1', writesPerSecond: 0, bytes: 0, copies: 0 };
  const overview: GroupsOverview = {
    groups: [
      { ...listed, ...load, problem, concerns: concerns.map((kind) => ({ kind, text: kind })) },
    ],
    moves: [],
    plan: [],
    balancerOn: true,
    ownGroup: 'g1',
    detached: false,
    copies: [],
    ownerless: [],
    awaitingRestore: [],
    misplaced,
  };
  const view = await viewCluster(client, endpoints);
  const group = { ...listed, view, endpoints, isAddressed: true };
  const caller = callerState === undefined ? [] : [{ ...group, name: 'g1', state: callerState }];
  return diagnoseGroups([...caller, group], overview).findings;
}

const hidden = new SampleCluster(1).hide('n1');

test.each<[string[], Case]>([
  [[], {}],
  [['GROUP_JOINING'], { state: 'joining' }],
  [['GROUP_STALE'], { state: 'stale' }],
  [['GROUP_REPLACED'], { state: 'replaced' }],
  [['GROUP_DETACHED'], { state: 'detached' }],
  [['GROUP_REMOVED'], { state: 'removed' }],
  [['GROUP_CUT_OFF'], { problem: 'no response' }],
  [['GROUP_UNREACHABLE'], { cluster: hidden }],
  [['GROUP_DOWN'], { cluster: hidden, problem: 'no response' }],
  [['DIRECTORY_LAGS', 'GROUP_CLOCK_SKEW'], { concerns: ['directory', 'clock', 'room'] }],
  [['DATABASE_MISPLACED'], { misplaced: ['shop'] }],
])('finds %j', async (codes, given) => {
  expect((await examine(given)).map(({ code }) => code)).toEqual(codes);
});

test.each(['replaced', 'removed', 'detached', 'stale'])(
  'the advice for a %s group begins with the data that may be newer',
  async (state) => {
    const [{ remedy, command }] = await examine({ state });
    expect(remedy.split('. ')[0]).toMatch(/newe(r|st) data/);
    expect(`${remedy} ${command}`).toContain('kvorum group reconnect');
  },
);

test('nodes that serve nothing because they were replaced are critical', async () => {
  expect(await examine({ state: 'replaced' })).toMatchObject([{ severity: 'critical' }]);
});

test('the command of a finding acts on its group', async () => {
  const cluster = new SampleCluster().set('n2', { diskRoom: { freeBytes: 1, isLow: true } });
  expect(await examine({ cluster })).toContainEqual(
    expect.objectContaining({ groups: ['g2'], command: 'kvorum compact --group g2' }),
  );
});

test('a removed group gets no reports, which says nothing about the others', async () => {
  const findings = await examine({ problem: 'no response', callerState: 'removed' });
  expect(findings.map(({ code }) => code)).toEqual(['GROUP_REMOVED']);
});
