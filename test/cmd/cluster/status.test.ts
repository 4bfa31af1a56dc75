import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import { readGlobalOptions } from '../../../cmd/common/global-options.ts';
import { Output } from '../../../cmd/common/output.ts';
import { formatView } from '../../../cmd/cluster/status.ts';
import { showStatus } from '../../../cmd/cluster/status-command.ts';
import { unreadyFor } from '../../support/sample-health.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { addressOf, idOf, sampleLeader, sampleStatus } from '../node-status.ts';

function threeNodes(): FakeClient {
  const client = new FakeClient();
  client.statuses.set(addressOf('n1'), sampleLeader({ n2: 93 }));
  client.statuses.set(addressOf('n2'), sampleStatus('n2', { diskBytes: 512 }));
  client.statuses.set(addressOf('n3'), sampleStatus('n3'));
  return client;
}

async function show(client: FakeClient, output: string): Promise<{ code: number; io: FakeIo }> {
  const io = new FakeIo();
  const options = readGlobalOptions({ endpoint: addressOf('n1'), output }, io);
  const code = await showStatus({ client, options, output: new Output(io, options, () => []) });
  return { code, io };
}

test('status prints a summary line and one row per member', async () => {
  const { code, io } = await show(threeNodes(), 'table');
  expect(code).toBe(0);
  expect(io.stdout).toBe(
    'cluster 49ff5765…  healthy   term 3  leader n1   commit 100   tolerates 1 failure\n' +
      'NODE  ROLE      STATE  LAG  FSYNC p99  DISK     VERSION  GRPC\n' +
      'n1    leader    ok     –    2.9 ms     4.0 MiB  0.7.0    n1:4513\n' +
      'n2    follower  ok     7    2.9 ms     512 B    0.7.0    n2:4513\n' +
      'n3    follower  ok     0    2.9 ms     4.0 MiB  0.7.0    n3:4513\n',
  );
});

test.each([
  [false, 'single node'],
  [true, 'tolerates 0 failures'],
])('a lone node that expects peers: %s, is shown with "%s"', async (expectsPeers, text) => {
  const client = new FakeClient();
  const leader = sampleLeader({});
  const members = leader.members.filter(({ name }) => name === 'n1');
  client.statuses.set(addressOf('n1'), { ...leader, members, expectsPeers });
  expect((await show(client, 'table')).io.stdout).toContain(`commit 100   ${text}\n`);
});

const noDivergence = {
  fence: undefined,
  comparedIndex: asLogIndex(0),
  uncomparedCount: 0,
  diverged: [],
};

test('a node is shown as diverged if it or the leader reports that', async () => {
  const fence = { index: asLogIndex(256), hash: 'aa', quorumHash: 'bb' };
  const byItself = threeNodes();
  byItself.statuses.set(
    addressOf('n3'),
    sampleStatus('n3', { divergence: { ...noDivergence, fence } }),
  );
  const byLeader = threeNodes();
  const leader = sampleLeader({ n2: 93 });
  const { nodeId } = sampleStatus('n3');
  byLeader.statuses.set(addressOf('n1'), {
    ...leader,
    divergence: { ...noDivergence, diverged: [nodeId] },
  });
  for (const client of [byItself, byLeader]) {
    const { io } = await show(client, 'table');
    expect(io.stdout).toContain('degraded');
    expect(io.stdout).toMatch(/^n3 +follower +diverged/m);
    expect(io.stdout).toMatch(/^n2 +follower +ok/m);
  }
});

test('a skewed clock and disputed clocks are shown (N-2)', async () => {
  const off = threeNodes();
  const skewed = sampleStatus('n3', { clock: { kind: 'off', skewMs: -86_400_250 } });
  off.statuses.set(addressOf('n3'), skewed);
  const shown = (await show(off, 'table')).io.stdout;
  expect(shown).toContain('degraded');
  expect(shown).toMatch(/^n3 +follower +clock off by -86400.3 s /m);
  const disputed = threeNodes();
  disputed.statuses.set(addressOf('n1'), {
    ...sampleLeader({ n2: 93 }),
    clock: { kind: 'disputed', spreadMs: 60_000 },
  });
  const { io } = await show(disputed, 'table');
  expect(io.stdout).toMatch(/degraded .* clocks differ by 60.0 s$/m);
});

test('a disk that is nearly full is shown', async () => {
  const client = threeNodes();
  const low = sampleStatus('n3', { diskRoom: { freeBytes: 1024, isLow: true } });
  client.statuses.set(addressOf('n3'), low);
  const { io } = await show(client, 'table');
  expect(io.stdout).toContain('degraded');
  expect(io.stdout).toMatch(/^n3 +follower +disk nearly full /m);
});

test('a voter that is far behind or receiving a snapshot does not count toward fault tolerance', async () => {
  const leader = { ...sampleLeader({ n3: 98_999 }), commitIndex: asLogIndex(100_000) };
  const upToDate = leader.members.map((member) =>
    member.name === 'n3' ? member : { ...member, matchIndex: leader.commitIndex },
  );
  const awaiting = leader.members.map((member) => ({
    ...member,
    matchIndex: leader.commitIndex,
    ...(member.name === 'n3' && { isReceivingSnapshot: true }),
  }));
  for (const members of [upToDate, awaiting]) {
    const client = threeNodes();
    client.statuses.set(addressOf('n1'), { ...leader, members });
    const { io } = await show(client, 'table');
    expect(io.stdout).toMatch(/degraded .* tolerates 0 failures/);
    expect(io.stdout).toMatch(/^n3 +follower +catching up /m);
    expect(io.stdout).toMatch(/^n2 +follower +ok /m);
  }
});

test.each([
  ['for 2.1 s', 2_100],
  ['yet', undefined],
])(
  'a reachable voter that the leader has not heard from %s is shown as cut off',
  async (since, silentMs) => {
    const client = threeNodes();
    const leader = sampleLeader();
    const members = leader.members.map((member) =>
      member.name === 'n3' ? { ...member, silentMs } : member,
    );
    client.statuses.set(addressOf('n1'), { ...leader, members });
    client.statuses.set(addressOf('n3'), sampleStatus('n3', { uptimeMs: 2_001 }));
    const { io } = await show(client, 'table');
    expect(io.stdout).toMatch(/degraded .* tolerates 0 failures/);
    expect(io.stdout).toMatch(/^n3 +follower +cut off /m);
    expect(io.stdout).toMatch(/^n2 +follower +ok /m);
    const problem =
      `the leader n1 has not heard from it ${since}; check that they can reach each other's peer ports, ` +
      'n1:4514 and n3:4514, and do not stop another node until then';
    expect(io.stdout).toMatch(new RegExp(`\\nn3 is cut off: ${problem}\\n$`));
    const { io: json } = await show(client, 'json');
    expect(JSON.parse(json.stdout)).toMatchObject({
      health: 'degraded',
      toleratedFailures: 0,
      members: [{ problem: null }, { problem: null }, { problem }],
    });
  },
);

test('a voter that has only just started is not cut off, and does not count yet', async () => {
  const client = threeNodes();
  const leader = sampleLeader();
  const members = leader.members.map((member) =>
    member.name === 'n3' ? { ...member, silentMs: 60_000 } : member,
  );
  client.statuses.set(addressOf('n1'), { ...leader, members });
  client.statuses.set(addressOf('n3'), sampleStatus('n3', { uptimeMs: 2_000 }));
  const { io } = await show(client, 'table');
  expect(io.stdout).toMatch(/degraded .* tolerates 0 failures/);
  expect(io.stdout).toMatch(/^n3 +follower +catching up /m);
  expect(io.stdout).not.toMatch(/cut off/);
});

test('a voter that has missed some heartbeats still counts', async () => {
  const client = threeNodes();
  const leader = sampleLeader();
  const members = leader.members.map((member) => ({ ...member, silentMs: 2_000 }));
  client.statuses.set(addressOf('n1'), { ...leader, members });
  const { io } = await show(client, 'table');
  expect(io.stdout).toMatch(/healthy .* tolerates 1 failure/);
});

test('states that could not be compared are counted (H-3)', async () => {
  const client = threeNodes();
  const leader = sampleLeader({ n2: 93 });
  client.statuses.set(addressOf('n1'), {
    ...leader,
    divergence: { ...noDivergence, uncomparedCount: 3 },
  });
  const { io } = await show(client, 'table');
  expect(io.stdout).toContain('tolerates 1 failure   3 states not compared\n');
});

test('--output json prints the status as JSON', async () => {
  const { io } = await show(threeNodes(), 'json');
  expect(JSON.parse(io.stdout)).toMatchObject({
    clusterId: '49ff576565a619c7b2fbcb4ffa5bccc2',
    health: 'healthy',
    leader: 'n1',
    term: 3,
    commitIndex: 100,
    toleratedFailures: 1,
    members: [
      { name: 'n1', reachable: true, lag: null },
      { name: 'n2', reachable: true, lag: 7, status: { diskBytes: 512 } },
      { name: 'n3', reachable: true, lag: 0 },
    ],
  });
});

test('an unreachable member makes the cluster degraded', async () => {
  const client = threeNodes();
  client.statuses.delete(addressOf('n3'));
  const { code, io } = await show(client, 'table');
  expect(code).toBe(0);
  expect(io.stdout).toContain('degraded   term 3  leader n1   commit 100   tolerates 0 failures');
  expect(io.stdout).toMatch(/^n3 +– +unreachable/m);
});

test('without a leader, status is still shown and exits with 6', async () => {
  const client = new FakeClient();
  client.statuses.set(addressOf('n2'), sampleStatus('n2', { leaderId: undefined }));
  const view = await viewCluster(client, [addressOf('n2')]);
  expect(formatView(view, { color: false })).toMatch(
    /^cluster 49ff5765…  unavailable {3}term 3  leader none/,
  );
  client.statuses.set(addressOf('n1'), sampleStatus('n1', { leaderId: undefined }));
  await expect(show(client, 'json')).rejects.toMatchObject({ code: 'NO_LEADER', exitCode: 6 });
});

test('status exits with 6 and says what to do if no node responds', async () => {
  await expect(show(new FakeClient(), 'table')).rejects.toMatchObject({
    exitCode: 6,
    message: 'no node responded at n1:4513; start one, or check --endpoint',
  });
});

test('learners and changes in progress are shown', async () => {
  const client = threeNodes();
  const leader = sampleLeader();
  client.statuses.set(addressOf('n1'), {
    ...leader,
    membership: {
      index: asLogIndex(8),
      isCommitted: true,
      isJoint: true,
      transferTarget: idOf('n2'),
    },
    members: leader.members.map((member) =>
      member.name === 'n3'
        ? {
            ...member,
            voter: false,
            standing: 'learner',
            learner: { lagEntries: 9, unappliedEntries: 9, obstacle: 'is 9 entries behind' },
          }
        : { ...member, standing: member.name === 'n2' ? 'incoming' : 'voter' },
    ),
  });
  const { io } = await show(client, 'table');
  expect(io.stdout).toContain('   voters are changing   handing leadership to n2\n');
  expect(io.stdout).toMatch(/^n2 +follower +incoming/m);
  expect(io.stdout).toMatch(/^n3 +learner +catching up/m);
  const { io: json } = await show(client, 'json');
  expect(JSON.parse(json.stdout)).toMatchObject({
    underWay: ['voters are changing', 'handing leadership to n2'],
    members: [{ standing: 'voter' }, { standing: 'incoming' }, { standing: 'learner' }],
  });
});

test('an uncommitted change and a non-member are shown', async () => {
  const client = threeNodes();
  const leader = sampleLeader();
  client.statuses.set(addressOf('n1'), {
    ...leader,
    membership: {
      index: asLogIndex(8),
      isCommitted: false,
      isJoint: false,
      transferTarget: undefined,
    },
  });
  client.statuses.set('n9:4513', sampleStatus('n9', { members: [] }));
  const io = new FakeIo();
  const options = readGlobalOptions({ endpoint: `${addressOf('n1')},n9:4513` }, io);
  await showStatus({ client, options, output: new Output(io, options, () => []) });
  expect(io.stdout).toContain('   members are changing\n');
  expect(io.stdout).toMatch(/^n9 +follower +not a member/m);
});

test('a leader that only this client cannot reach is not reported as missing', async () => {
  const client = new FakeClient();
  client.statuses.set(
    addressOf('n1'),
    sampleStatus('n1', { role: 'follower', leaderId: idOf('n2') }),
  );
  await expect(show(client, 'table')).rejects.toThrow(
    'n1 follows n2, which cannot be reached from here at n2:4513',
  );
});

test('shows the progress of a snapshot', async () => {
  const client = threeNodes();
  const snapshot = {
    from: idOf('n1'),
    phase: 'receiving',
    receivedBytes: 2 ** 38,
    totalBytes: 2 ** 40,
    remainingMs: 125 * 60_000,
  };
  const health = { ...unreadyFor('catching up'), snapshot };
  client.statuses.set(addressOf('n2'), sampleStatus('n2', { health }));
  expect((await show(client, 'table')).io.stdout).toContain(
    'n2 is receiving a snapshot (256.0 GiB of 1.0 TiB, about 2 h 5 min left)',
  );
  expect(JSON.parse((await show(client, 'json')).io.stdout)).toMatchObject({
    members: [{ snapshot: null }, { snapshot }, { snapshot: null }],
  });
});
