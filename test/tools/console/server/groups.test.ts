/** What the console and the doctor report must not depend on which group they were given, or which node responds first. */
import { describe, expect, test } from 'vitest';
import type { GroupsOverview, NodeStatus } from '../../../../api/index.ts';
import { asClusterId } from '../../../../base/brand.ts';
import { notApplied } from '../../../../client/core/errors.ts';
import { connectToCluster, type Cluster } from '../../../../tools/console/server/backend.ts';
import type { ClusterSnapshot } from '../../../../tools/console/server/cluster/types.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { backup, nowMs, SampleCluster } from '../../doctor/sample-cluster.ts';
import { openTestConsole } from './test-console.ts';

/** Three groups of three nodes, at addresses such as `g2.n1:4513`. Each n1 leads. */
async function open(endpoint: string) {
  const statuses = new Map<string, NodeStatus>();
  const groups = ['g1', 'g2', 'g3'].map((name, at) => {
    const own = [...new SampleCluster().client.statuses.values()];
    const clusterId = asClusterId(String(at).repeat(32));
    const nodes = (own[0]?.members ?? []).map((each) => ({
      ...each,
      region: 'default',
      grpcAddress: `${name}.${each.grpcAddress}`,
    }));
    for (const status of own)
      statuses.set(`${name}.${status.name}:4513`, {
        ...status,
        clusterId,
        group: name,
        members: nodes,
      });
    return { name, state: 'active', clusterId, nodes };
  });
  const set = (prefix: string, change: Partial<NodeStatus> | 'down') => {
    for (const [address, status] of statuses) {
      if (!address.startsWith(prefix)) continue;
      if (change === 'down') statuses.delete(address);
      else Object.assign(status, change);
    }
  };
  set('g', { directory: { version: 5, groups } });
  const load = {
    region: '',
    databases: 1,
    leader: 'n1',
    writesPerSecond: 0,
    bytes: 0,
    copies: 0,
    concerns: [],
  };
  const heard = (silent?: string) =>
    groups.map((each) => ({
      ...each,
      ...load,
      problem: each.name === silent ? 'no response' : '',
    }));
  const overviews = new Map<string, Partial<GroupsOverview>>();
  const real = connectToCluster({ endpoints: [endpoint], timeoutMs: 1 }, new ManualClock());
  real.cluster().catalog.databases = async () => await Promise.resolve([]);
  const cluster = (): Cluster => ({
    ...real.cluster(),
    status: async (address) =>
      statuses.get(address) ?? (await Promise.reject(notApplied('UNREACHABLE', 'no connection'))),
    listGroups: async ({ endpoints: [first = ''] }) => {
      const ownGroup = first.slice(0, 2);
      const idle = {
        moves: [],
        plan: [],
        balancerOn: true,
        detached: false,
        ownerless: [],
        awaitingRestore: [],
        copies: [],
        misplaced: [],
      };
      return await Promise.resolve({
        ...idle,
        ownGroup,
        groups: heard(),
        ...overviews.get(ownGroup),
      });
    },
  });
  const { request } = await openTestConsole({ ...real, cluster });
  const get = async (path: string): Promise<unknown> => await (await request('GET', path)).json();
  const codes = async () =>
    ((await get('/api/cluster')) as ClusterSnapshot).findings.map(({ code }) => code);
  return { groups, set, heard, overviews, get, codes };
}

describe.each(['g1.n2:4513', 'g2.n3:4513'])('given only %s', (endpoint) => {
  test("the page Backups has each leader's report, and the group that is silent", async () => {
    const { set, get } = await open(endpoint);
    set('g2.n1', { backup: { ...backup, problem: { message: 'denied', sinceMs: nowMs } } });
    set('g3', 'down');
    expect(await get('/api/backups')).toMatchObject({
      continuous: { problem: 'denied' },
      groups: [
        { name: 'g1', hasLeader: true, continuous: { problem: null } },
        { name: 'g2', hasLeader: true, continuous: { problem: 'denied' } },
        { name: 'g3', hasLeader: false },
      ],
    });
  });

  test('the findings include what only one group knows', async () => {
    const { overviews, heard, get, codes } = await open(endpoint);
    overviews.set('g1', { ownerless: ['shop'] }).set('g3', { groups: heard('g1') });
    expect(await codes()).toEqual(['DATABASE_OWNERLESS', 'GROUP_CUT_OFF']);
    expect(await get('/api/catalog/groups')).toMatchObject({ ownerless: ['shop'] });
  });

  test('an outdated directory hides no group', async () => {
    const { groups, set, codes } = await open(endpoint);
    set('g2', { directory: { version: 4, groups: groups.slice(0, 2) } });
    set('g3.n1', { backup: { ...backup, problem: { message: 'denied', sinceMs: nowMs } } });
    expect(await codes()).toContain('BACKUP_FAILS');
  });
});

test('the nodes of a removed group are to be stopped, and none to be started', async () => {
  const { groups, set, codes } = await open('g2.n3:4513');
  Object.assign(groups[1] ?? {}, { state: 'removed' });
  set('g2.n1', 'down');
  set('g2.n2', 'down');
  expect(await codes()).toEqual(['GROUP_REMOVED']);
});
