import { expect, test } from 'vitest';
import { NoLeaderError, PermissionDeniedError, UnauthenticatedError } from '../../../api/index.ts';
import { completionRequest } from '../../../cmd/completion/command.ts';
import { runProgram } from '../../../cmd/program.ts';
import type { ProgramDeps } from '../../../cmd/program.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { runCommand } from '../../cmd/run-command.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { backup, nowMs, SampleCluster } from './sample-cluster.ts';

async function run({ client, endpoints }: SampleCluster, ...args: readonly string[]) {
  const io = new FakeIo();
  const deps: Partial<ProgramDeps> = {
    io,
    clock: immediateClock,
    version: '1.2.3',
    openClient: () => client,
  };
  const words =
    args[0] === completionRequest ? args : ['doctor', '--endpoint', endpoints.join(','), ...args];
  const code = await runProgram(words, deps as ProgramDeps);
  return { code, stdout: io.stdout, stderr: io.stderr };
}

test('a healthy cluster exits with 0, and so does a note', async () => {
  expect(await run(new SampleCluster())).toEqual({
    code: 0,
    stdout: 'no problems found\n',
    stderr: '',
  });
  const { code, stdout } = await run(new SampleCluster(4));
  expect([code, stdout.split('\n').at(-2)]).toEqual([0, '1 note']);
});

test('a warning has its remedy, command and runbook entry, and exits with 11', async () => {
  const problem = { message: 'denied\n\u001B[2J', sinceMs: nowMs - 300_000 };
  const cluster = new SampleCluster().set('all', {
    backup: { ...backup, target: '/my disk', problem },
  });
  expect(await run(cluster)).toMatchObject({
    code: 11,
    stdout:
      'WARNING   the backup to /my disk has failed for 5 minutes: denied [2J\n' +
      '          The leader retries by itself. To see which nodes cannot use the target:\n' +
      "          $ kvorum backup start '/my disk' --dry-run\n" +
      '          see kvorum help the-backup-fails\n\n' +
      '1 warning\n',
  });
});

test.each([['--json'], ['--output', 'json']])(
  '%s prints the diagnosis; a critical finding exits with 12',
  async (...flags) => {
    const { code, stdout } = await run(new SampleCluster().kill('n3'), ...flags);
    expect(code).toBe(12);
    expect(JSON.parse(stdout)).toMatchObject({
      findings: [{ code: 'NO_FAILURE_TOLERATED' }, { code: 'NODE_DOWN', nodes: ['n3'] }],
      unexamined: [{ reason: 'no response' }],
    });
  },
);

test('a token that is no admin token checks a strong read', async () => {
  const cluster = new SampleCluster();
  cluster.client.statusFailure = new PermissionDeniedError('no admin');
  const served = await run(cluster);
  expect(served.code).toBe(5);
  expect(served.stdout).toMatch(/^a strong read succeeds\nnot examined: .*admin token\)\n$/);
  cluster.client.failure = new NoLeaderError();
  const failed = await run(cluster);
  expect(failed.code).toBe(12);
  expect(failed.stdout).toContain('no leader');
});

test('an invalid token and a silent cluster are errors, as JSON with --json', async () => {
  const cluster = new SampleCluster(1).hide('n1');
  const { code, stderr } = await run(cluster, '--json');
  expect([code, JSON.parse(stderr)]).toMatchObject([6, { error: { code: 'UNAVAILABLE' } }]);
  cluster.client.statusFailure = new UnauthenticatedError('the token is not valid');
  expect(await run(cluster)).toMatchObject({ code: 5, stdout: '' });
});

test('a schedule whose message nobody takes is a note', async () => {
  const cluster = new SampleCluster();
  const now = immediateClock.wall();
  const queues = [
    { topic: 'gone', firstDueMs: now - 7_200_000, hasConsumer: false },
    { topic: 'restarting', firstDueMs: now - 5000, hasConsumer: false },
    { topic: 'running', firstDueMs: now - 7_200_000, hasConsumer: true },
    { topic: 'unknown', firstDueMs: now - 7_200_000 },
    { topic: 'empty', hasConsumer: false },
  ];
  const schedules = [...queues, { topic: 'new' }].map(({ topic }) => ({
    name: `${topic} job`,
    topic,
  }));
  const statsPage = ({ topic }) => Promise.resolve(queues.filter((each) => each.topic === topic));
  cluster.client.forDatabase = () => ({
    queues: { schedules: () => Promise.resolve(schedules), statsPage, stats: async () => queues },
    call: () => Promise.resolve({}),
  });
  expect(await run(cluster, '--db', 'shop')).toMatchObject({
    code: 0,
    stdout:
      'NOTE      the schedule "gone job" of the database shop has no consumer, and a message in its queue has waited for 2 hours\n' +
      '          Start the program that handles it. If the job is gone for good, delete the schedule:\n' +
      "          $ kvorum queue schedule delete 'gone job' --db shop\n" +
      '          see kvorum help a-schedule-has-no-consumer\n\n' +
      '1 note\n',
  });

  cluster.client.failure = new NoLeaderError();
  expect((await run(cluster)).stdout).toContain('not examined: some schedules');
});

test('dropped dead letters are a note', async () => {
  const cluster = new SampleCluster();
  const queues = [{ topic: 'mail', droppedDeadLetters: 2, lastDroppedMs: immediateClock.wall() }];
  cluster.client.forDatabase = () => ({
    call: () => Promise.resolve({}),
    queues: { schedules: async () => [], stats: async () => queues },
  });
  expect(await run(cluster, '--db', 'shop')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(
      /^NOTE +the queue "mail" of the database shop has dropped 2 dead/,
    ),
  });
});

test('on a terminal, a finding is wrapped between words, and its command stays whole', async () => {
  const problem = { message: 'the store has refused the request', sinceMs: nowMs - 300_000 };
  const { client, endpoints } = new SampleCluster().set('n1', {
    backup: { ...backup, target: '/mnt/backups/kvorum', problem },
  });
  const io = Object.assign(new FakeIo(), { stdoutIsTerminal: true, stdoutColumns: 50 });
  const args = ['doctor', '--no-color', '--endpoint', endpoints.join(',')];
  const { stdout } = await runCommand(args, {
    io,
    clock: immediateClock,
    openClient: () => client,
  });
  expect(stdout.split('\n').slice(0, 6)).toEqual([
    'WARNING   the backup to /mnt/backups/kvorum has',
    '          failed for 5 minutes: the store has',
    '          refused the request',
    '          The leader retries by itself. To see',
    '          which nodes cannot use the target:',
    '          $ kvorum backup start /mnt/backups/kvorum --dry-run',
  ]);
});

test('the shell completes the command and its flag', async () => {
  const cluster = new SampleCluster();
  expect((await run(cluster, completionRequest, 'doc')).stdout).toContain('doctor');
  expect((await run(cluster, completionRequest, 'doctor', '--js')).stdout).toContain('--json');
});
