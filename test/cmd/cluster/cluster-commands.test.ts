/** Tests the parsing of the `cluster` commands. Their actions are tested in cluster-changes.test.ts. */
import { describe, expect, test } from 'vitest';
import { exitCodes } from '../../../cmd/exit-codes.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

async function run(...args: readonly string[]) {
  return await runWith(new FakeClient(), ...args);
}

async function runWith(client: FakeClient, ...args: readonly string[]) {
  const io = new FakeIo();
  io.deadHosts.add('typo');
  const deps = { io, clock: immediateClock, openClient: () => client };
  return { client, ...(await runCommand(args, deps)) };
}

describe('each command requests its change', () => {
  test.each([
    ['add h:4514', { kind: 'add', peerAddress: 'h:4514', staysLearner: false }],
    ['add h:4514 --learner', { staysLearner: true, replaces: undefined }],
    ['add h:4514 --replaces n3', { staysLearner: false, replaces: 'n3' }],
    ['add h', { peerAddress: 'h:4514' }],
    ['replace n3 10.0.0.4 --yes', { replacement: '10.0.0.4:4514' }],
    ['remove n3 --yes', { kind: 'remove', member: 'n3' }],
    ['replace n3 n4 --yes', { kind: 'replace', dead: 'n3', replacement: 'n4' }],
    ['replace n3 [::1]:4514 --yes', { replacement: '[::1]:4514' }],
    ['promote n3 --wait', { kind: 'promote', member: 'n3' }],
    ['promote n3 --wait 30s', { kind: 'promote', member: 'n3' }],
    ['promote n3 --no-wait', { kind: 'promote', member: 'n3' }],
    ['demote n3 --yes', { kind: 'demote', member: 'n3' }],
  ])('cluster %s', async (line, change) => {
    const { code, client } = await run('cluster', ...line.split(' '));
    expect(code).toBe(0);
    expect(client.memberChanges).toMatchObject([{ change, force: false }]);
    expect(client.isClosed).toBe(true);
  });

  test('cluster transfer-leader, with or without a target', async () => {
    expect((await run('cluster', 'transfer-leader')).client.transfers).toEqual([undefined]);
    const { client, stdout } = await run('cluster', 'transfer-leader', 'n3', '--yes');
    expect(client.transfers).toEqual(['n3']);
    expect(stdout).toBe('n3 is the leader\n');
  });

  test('with --force and --dry-run', async () => {
    const forced = await run('cluster', 'remove', 'n3', '--yes', '--force');
    expect(forced.client.memberChanges).toMatchObject([{ force: true }]);
    const dry = await run('cluster', 'remove', 'n3', '--dry-run');
    expect(dry.client.memberChanges).toEqual([]);
    expect(dry.stdout).toMatch(/^would permanently remove/);
  });
});

test.each([
  ['remove n3', 'pass --yes'],
  ['add 4514', 'peer address: "4514" has no host'],
  ['replace n3 h:0 --yes', 'peer address: "h:0" is not HOST:PORT'],
  ['add h:1 --learner --replaces n3', '--learner and --replaces'],
  ['promote n3 --wait soon', '--wait: "soon" is not a duration'],
])('cluster %s is a usage error', async (line, message) => {
  const { code, stderr, client } = await run('cluster', ...line.split(' '));
  expect(code).toBe(exitCodes.usage);
  expect(stderr).toContain(message);
  expect(client.memberChanges).toEqual([]);
});

test.each(['add', 'replace n3'])(
  'a dry run of %s warns if nothing listens at the address',
  async (line) => {
    const dryRun = (address: string) => run('cluster', ...line.split(' '), address, '--dry-run');
    expect((await dryRun('typo:4514')).stdout).toContain('cannot reach a node at typo:4514');
    expect((await dryRun('h:4514')).stdout).not.toContain('cannot reach a node');
  },
);

test.each([
  ['members remove n1 --dry-run', 'see kvorum help cluster remove'],
  ['--endpoint h:1 member add n4', 'see kvorum help cluster add'],
  ['member list', 'use kvorum members'],
  ['endpoint health', 'use kvorum status'],
  ['move-leader n2', 'see kvorum help cluster transfer-leader'],
  ['put a 1', 'see kvorum help kv set'],
  ['status --write-out=json', 'use --output'],
])("%s points to Kvorum's spelling", async (line, hint) => {
  const { code, stderr } = await run(...line.split(' '));
  expect(code).toBe(exitCodes.usage);
  expect(stderr).toContain(hint);
});

test('an unknown member exits with 3', async () => {
  const { code, stderr, client } = await run('cluster', 'remove', 'n9', '--dry-run');
  expect(code).toBe(exitCodes.notFound);
  expect(stderr).toContain('"n9" is not a member; the members are');
  expect(client.memberChanges).toEqual([]);
});

test('--no-wait returns immediately and prints what is pending', async () => {
  const client = new FakeClient();
  client.changeResults = [{ waitsFor: 'is 60 entries behind' }];
  const { code, stdout } = await runWith(client, 'cluster', 'add', 'h:1', '--no-wait');
  expect(code).toBe(0);
  expect(stdout).toContain('it is 60 entries behind');
});

test('members lists the members, and exits with 6 without a leader', async () => {
  const { code, stdout } = await run('members');
  expect(code).toBe(0);
  expect(stdout).toMatch(/^n1 .*leader/m);
  const client = new FakeClient();
  client.failure = callError('not-applied', 'NO_LEADER');
  expect(await runWith(client, 'members', '--output', 'json')).toMatchObject({ code: 6 });
});

test('a change with an unknown outcome exits with 7 and says what to check', async () => {
  const client = new FakeClient();
  client.failure = callError('unknown', 'OUTCOME_UNKNOWN');
  const { code, stderr } = await runWith(client, 'cluster', 'remove', 'n3', '--yes');
  expect(code).toBe(exitCodes.outcomeUnknown);
  expect(stderr).toContain('check kvorum members before retrying');
});

function callError(outcome: 'not-applied' | 'unknown', code: string): KvorumCallError {
  return new KvorumCallError('failed', {
    code,
    retryable: false,
    outcome,
    grpcCode: 2,
    endpoint: 'x:1',
  });
}

test('a failed dry run does not report an unknown outcome', async () => {
  const client = new FakeClient();
  client.failure = callError('unknown', 'OUTCOME_UNKNOWN');
  const { code, stderr } = await runWith(client, 'cluster', 'remove', 'n3', '--dry-run');
  expect(code).toBe(exitCodes.unavailable);
  expect(stderr).not.toContain('may have been made');
});
