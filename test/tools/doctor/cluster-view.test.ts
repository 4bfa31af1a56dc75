import { expect, test } from 'vitest';
import { asTerm } from '../../../base/brand.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { FakeClient } from '../../cmd/fake-client.ts';
import { addressOf, idOf, sampleLeader, sampleStatus } from '../../cmd/node-status.ts';
import type { NodeStatus } from '../../../api/index.ts';

function clientOf(statuses: Readonly<Record<string, NodeStatus>>): FakeClient {
  const client = new FakeClient();
  for (const [name, status] of Object.entries(statuses)) {
    client.statuses.set(addressOf(name), status);
  }
  return client;
}

const three = { n1: sampleLeader(), n2: sampleStatus('n2'), n3: sampleStatus('n3') };

test('one endpoint is enough to see every member, sorted by name', async () => {
  const view = await viewCluster(clientOf(three), [addressOf('n2')]);
  expect(view.members.map(({ name, problem }) => [name, problem])).toEqual([
    ['n1', undefined],
    ['n2', undefined],
    ['n3', undefined],
  ]);
  expect(view.leader?.name).toBe('n1');
  expect(view.toleratedFailures).toBe(1);
});

test("members missing from a removed node's list are discovered through the others", async () => {
  const removed = sampleStatus('n9', {
    term: asTerm(1),
    nodeId: idOf('n9'),
    members: sampleLeader().members.filter(({ name }) => name !== 'n3'),
  });
  const view = await viewCluster(clientOf({ ...three, n9: removed }), [addressOf('n9')]);
  expect(view.members.map(({ name, problem }) => [name, problem])).toEqual([
    ['n1', undefined],
    ['n2', undefined],
    ['n3', undefined],
    ['n9', undefined],
  ]);
});

test('an unreachable member is shown with the reason', async () => {
  const { n1, n2 } = three;
  const view = await viewCluster(clientOf({ n1, n2 }), ['n1', 'n3'].map(addressOf));
  expect(view.members.at(2)).toMatchObject({
    name: 'n3',
    status: undefined,
    problem: 'no connection to n3:4513',
  });
  expect(view.toleratedFailures).toBe(0);
});

test('the members of a TLS endpoint are queried with TLS', async () => {
  const { n1, n2 } = three;
  const client = new FakeClient();
  client.statuses.set(`https://${addressOf('n1')}`, n1).set(`https://${addressOf('n2')}`, n2);
  const view = await viewCluster(client, [`https://${addressOf('n2')}`]);
  expect(view.members.map(({ grpcAddress, problem }) => [grpcAddress, problem])).toEqual([
    ['n1:4513', undefined],
    ['n2:4513', undefined],
    ['n3:4513', 'no connection to https://n3:4513'],
  ]);
});

test('toleratedFailures is negative without a quorum', async () => {
  const view = await viewCluster(clientOf({ n2: three.n2 }), [addressOf('n2')]);
  expect(view.leader).toBeUndefined();
  expect(view.toleratedFailures).toBe(-1);
});

test('a leader of an older term has been replaced and does not count', async () => {
  const later = sampleStatus('n2', { term: asTerm(4), leaderId: undefined });
  const view = await viewCluster(clientOf({ ...three, n2: later }), [addressOf('n1')]);
  expect(view.leader).toBeUndefined();
  const successor = { ...later, role: 'leader' as const };
  const healed = await viewCluster(
    clientOf({ ...three, n2: successor }),
    ['n1', 'n2'].map(addressOf),
  );
  expect(healed.leader?.name).toBe('n2');
});

test('a node missing from the member list is shown as a non-member', async () => {
  const nonMember = sampleStatus('n9', { term: asTerm(1), nodeId: idOf('n9') });
  const endpoints = ['n1', 'n9'].map(addressOf);
  const view = await viewCluster(clientOf({ ...three, n9: nonMember }), endpoints);
  expect(view.members.at(-1)).toMatchObject({ name: 'n9', grpcAddress: addressOf('n9') });
  expect(view.members.at(-1)).toMatchObject({
    name: 'n9',
    grpcAddress: addressOf('n9'),
    voter: false,
  });
  expect(view.members).toHaveLength(4);
});

test('the view is empty if no node responds', async () => {
  expect(await viewCluster(clientOf({}), ['a:1'])).toMatchObject({
    members: [],
    leader: undefined,
  });
});

test.each(['incoming', 'outgoing'] as const)(
  'in a joint configuration with one %s voter, the weaker half sets the fault tolerance (M-5)',
  async (standing) => {
    const members = three.n1.members.map((member) => ({
      ...member,
      standing: member.name === 'n3' ? standing : ('voter' as const),
    }));
    const all = { ...three, n1: { ...three.n1, members } };
    // {n1, n2, n3} tolerates one failure, {n1, n2} none.
    expect((await viewCluster(clientOf(all), [addressOf('n1')])).toleratedFailures).toBe(0);
    const { n2: _, ...withoutOne } = all;
    const view = await viewCluster(clientOf(withoutOne), [addressOf('n1')]);
    expect(view.toleratedFailures).toBe(-1);
  },
);

test('a rejected token is distinguished from an unreachable node', async () => {
  const refusal = new KvorumCallError('the token is not valid', {
    code: 'UNAUTHENTICATED',
    retryable: false,
    outcome: 'not-applied',
    grpcCode: 16,
    endpoint: addressOf('n1'),
  });
  const client = { status: async () => await Promise.reject(refusal) };
  expect(await viewCluster(client, [addressOf('n1')])).toMatchObject({ members: [], refusal });
  expect(await viewCluster(clientOf({}), [addressOf('n1')])).not.toHaveProperty('refusal');
});
