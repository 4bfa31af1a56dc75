import { describe, expect, test } from 'vitest';
import { changeCluster, transferLeader } from '../../../cmd/cluster/cluster-changes.ts';
import type { ChangeOptions } from '../../../cmd/cluster/cluster-changes.ts';
import { readGlobalOptions } from '../../../cmd/common/global-options.ts';
import { Output } from '../../../cmd/common/output.ts';
import type { AdminChange } from '../../../api/admin.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { SampleCluster } from '../../tools/doctor/sample-cluster.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { addressOf, idOf } from '../node-status.ts';

const removal = { kind: 'remove', member: 'n3' } as const;
const promotion = { kind: 'promote', member: 'n3' } as const;
const addition = {
  kind: 'add',
  peerAddress: 'n3:4514',
  staysLearner: false,
  replaces: undefined,
} as const;

function failure(code: string): KvorumCallError {
  return new KvorumCallError('n3 is 60 entries behind', {
    code,
    retryable: true,
    outcome: 'not-applied',
    grpcCode: 9,
    endpoint: 'h:1',
  });
}

function setUp(output = 'table', client = new FakeClient()) {
  const io = new FakeIo();
  const clock = new ManualClock();
  const options = readGlobalOptions({ output, endpoint: addressOf('n1') }, io);
  const sent: number[] = [];
  const context = {
    client,
    io,
    clock,
    options,
    output: new Output(io, options, () => []),
    onSending: () => void sent.push(client.memberChanges.length + client.transfers.length),
  };
  const change = async (request: AdminChange, own: Partial<ChangeOptions> = {}): Promise<number> =>
    await changeCluster(context, request, {
      dryRun: false,
      yes: true,
      force: false,
      waitMs: 10_000,
      ...own,
    });
  return { io, client, clock, context, change, sent };
}

describe('a change that removes or demotes a member', () => {
  test('is applied with --yes, regardless of the membership index', async () => {
    const { io, client, change } = setUp();
    expect(await change(removal, { force: true })).toBe(0);
    expect(client.memberChanges).toEqual([{ change: removal, basedOn: 0, force: true }]);
    expect(io.questions).toEqual([]);
    expect(io.stdout).toBe('n3 was removed\n');
  });

  test.each<AdminChange>([
    removal,
    { kind: 'demote', member: 'n3' },
    { kind: 'replace', dead: 'n3', replacement: 'n2' },
  ])('without a terminal %j needs --yes', async (request) => {
    const { client, change } = setUp();
    await expect(change(request, { yes: false })).rejects.toThrow(
      'this command removes or demotes a member; pass --yes',
    );
    expect(client.memberChanges).toEqual([]);
  });

  test.each(['y', 'yes', ' Y '])(
    'is applied to the previewed membership after %j is typed (M-7)',
    async (typed) => {
      const { io, client, change } = setUp();
      io.stdinIsTerminal = true;
      io.typed = typed;
      await change(removal, { yes: false });
      expect(client.memberChanges[0]?.basedOn).toBe(8);
      expect(io.questions).toEqual([
        `This will permanently remove voter n3 (${idOf('n3')}); the cluster will have 2 voters and tolerate 0 failures. Continue? [y/N] `,
      ]);
    },
  );

  test.each(['', 'n', 'yesterday'])('is not applied after %j is typed', async (typed) => {
    const { io, client, change } = setUp();
    io.stdinIsTerminal = true;
    io.typed = typed;
    await expect(change(removal, { yes: false })).rejects.toMatchObject({
      code: 'NOT_CONFIRMED',
      exitCode: 1,
    });
    expect(client.memberChanges).toEqual([]);
  });
});

test('onSending is called only before a request that may change the cluster', async () => {
  const { io, context, change, sent } = setUp();
  await expect(change(removal, { yes: false })).rejects.toThrow('--yes');
  await change(removal, { dryRun: true });
  io.stdinIsTerminal = true;
  await expect(change(removal, { yes: false })).rejects.toThrow('nothing was changed');
  await transferLeader(context, 'n3', { dryRun: true });
  expect(sent).toEqual([]);
  await change(removal);
  await transferLeader(context, 'n3', { dryRun: false });
  expect(sent).toEqual([0, 1]);
});

test('a reversible change needs no confirmation', async () => {
  const { io, client, change } = setUp();
  io.stdinIsTerminal = true;
  await change(addition, { yes: false });
  await change(promotion, { yes: false });
  expect(io.questions).toEqual([]);
  expect(client.memberChanges).toHaveLength(2);
});

test('a dry run prints the preview and changes nothing', async () => {
  const { io, client, context, change } = setUp();
  expect(await change(removal, { dryRun: true, yes: false })).toBe(0);
  expect(io.stdout).toMatch(/^would permanently remove voter n3 /);
  expect(await transferLeader(context, undefined, { dryRun: true })).toBe(0);
  expect(io.stdout).toContain('would transfer leadership from n1 to the most up-to-date voter\n');
  expect(client.memberChanges).toEqual([]);
  expect(client.transfers).toEqual([]);
});

describe('while a learner catches up', () => {
  const behind = { waitsFor: 'is 60 entries behind' };

  test('the command polls, prints progress, and ends when the learner is promoted', async () => {
    const { io, client, clock, change } = setUp();
    client.changeResults = [behind, behind, { waitsFor: 'is about to vote' }, {}];
    const done = change(addition);
    await clock.advance(1_500);
    expect(await done).toBe(0);
    expect(io.stderr).toBe('n3 is 60 entries behind\nn3 is about to vote\n');
    expect(io.stdout).toBe('n3 is a voter\n');
    expect(client.memberChanges).toHaveLength(4);
  });

  test('a promotion rejected with LEARNER_BEHIND is retried in the same way', async () => {
    const { io, client, clock, change } = setUp();
    client.changeResults = [failure('LEARNER_BEHIND'), failure('LEARNER_BEHIND'), {}];
    const done = change(promotion);
    await clock.advance(1_000);
    expect(await done).toBe(0);
    expect(io.stderr).toBe('n3 is 60 entries behind\n');
  });

  test('retries use the confirmed membership index until the change has started', async () => {
    const { io, client, clock, change } = setUp();
    io.stdinIsTerminal = true;
    io.typed = 'y';
    client.changeResults = [failure('LEARNER_BEHIND'), behind, {}];
    const done = change({ kind: 'replace', dead: 'n2', replacement: 'n3' }, { yes: false });
    await clock.advance(1_000);
    await done;
    expect(client.memberChanges.map(({ basedOn }) => basedOn)).toEqual([8, 8, 0]);
  });

  test('--no-wait returns once the change has started, and fails if it cannot start', async () => {
    const { io, client, change } = setUp();
    client.changeResults = [behind, failure('LEARNER_BEHIND')];
    expect(await change(addition, { waitMs: undefined })).toBe(0);
    expect(io.stdout).toBe(
      'n3 is a learner and will be promoted when ready: it is 60 entries behind\n',
    );
    await expect(change(promotion, { waitMs: undefined })).rejects.toMatchObject({
      code: 'LEARNER_BEHIND',
    });
  });

  test('the command fails with 6 when --wait elapses', async () => {
    const { client, clock, change } = setUp();
    client.changeResults = [behind];
    const failed = change(addition, { waitMs: 1_200 }).catch((error: unknown) => error);
    await clock.advance(1_000);
    expect(await failed).toMatchObject({ code: 'STILL_CATCHING_UP', exitCode: 6 });
    expect(client.memberChanges).toHaveLength(3);
  });
});

test('any other failure ends the command', async () => {
  const { client, change } = setUp();
  client.changeResults = [failure('WOULD_LOSE_QUORUM')];
  await expect(change(promotion)).rejects.toMatchObject({ code: 'WOULD_LOSE_QUORUM' });
});

test.each<[AdminChange, string]>([
  [{ ...addition, staysLearner: true }, 'n3 is a learner'],
  [{ kind: 'demote', member: 'n3' }, 'n3 is a learner'],
  [{ kind: 'replace', dead: 'n9', replacement: 'n3' }, 'n3 replaced n9 as a voter'],
  [
    { kind: 'updateAddresses', member: 'n3', peerAddress: 'a:1', grpcAddress: 'a:2' },
    'updated the addresses of n3',
  ],
])('the result of %j is printed', async (request, text) => {
  const { io, change } = setUp();
  await change(request);
  expect(io.stdout).toBe(`${text}\n`);
});

test('--output json prints the result as JSON', async () => {
  const { io, change } = setUp('json');
  await change(promotion);
  expect(JSON.parse(io.stdout)).toEqual({
    ok: true,
    node: 'n3',
    nodeId: idOf('n3'),
    membershipIndex: 9,
    waitsFor: null,
  });
});

test('an applied change succeeds even if the name lookup fails', async () => {
  const { io, client, change } = setUp();
  client.members = async () => await Promise.reject(failure('NO_LEADER'));
  await change(promotion);
  expect(io.stdout).toBe(`${idOf('n3')} is a voter\n`);
});

test('leadership is transferred to the given member', async () => {
  const { io, client, context } = setUp();
  expect(await transferLeader(context, 'n3', { dryRun: false })).toBe(0);
  expect(client.transfers).toEqual(['n3']);
  expect(io.stdout).toBe('n3 is the leader\n');
});

describe("a new member and the backup's target", () => {
  const pending = { isChecked: false, problem: '', isOnDataDisk: false };

  test.each([
    ['', /^$/],
    ['access denied', /^warning: n3 cannot use the backup's target .*: access denied/],
  ])('the command waits for the check, which finds "%s"', async (problem, warning) => {
    const cluster = new SampleCluster().set('n3', { targetReach: pending });
    const { io, clock, change } = setUp('table', cluster.client);
    const done = change(addition);
    await clock.advance(3000);
    expect(io.stdout).toBe('');
    cluster.set('n3', { targetReach: { ...pending, isChecked: true, problem } });
    await clock.advance(1000);
    expect([await done, io.stdout]).toEqual([0, 'n3 is a voter\n']);
    expect(io.stderr).toMatch(warning);
  });

  test('a member that leads already is not taken for checked', async () => {
    const cluster = new SampleCluster().set('n1', { role: 'follower' });
    const { io, change } = setUp('table', cluster.set('n3', { role: 'leader' }).client);
    await change(addition);
    expect(io.stderr).toMatch(/not examined: whether n3 .*the leader already/);
  });

  test.each([
    [undefined, 'an older version'],
    [pending, 'has not finished'],
  ])('a check that does not come is named (%#)', async (targetReach, reason) => {
    const { client } = new SampleCluster().set('n3', { targetReach });
    const { io, clock, change } = setUp('json', client);
    const done = change(addition);
    await clock.advance(20_000);
    expect(await done).toBe(0);
    expect(JSON.parse(io.stdout).warnings).toEqual([expect.stringContaining(reason)]);
  });
});
