import { expect, test } from 'vitest';
import { UnauthenticatedError } from '../../../api/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { runProgram } from '../../../cmd/program.ts';
import type { ProgramDeps } from '../../../cmd/program.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { idOf } from '../../cmd/node-status.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { healthy, stalled, unreadyFor, withDisk } from '../../support/sample-health.ts';
import { SampleCluster } from './sample-cluster.ts';

/** `after20s` changes the cluster while the command waits. */
async function run({ client, endpoints }: SampleCluster, args: string, after20s?: () => unknown) {
  const io = new FakeIo();
  const clock = new ManualClock();
  const deps: Partial<ProgramDeps> = { io, clock, version: '1.2.3', openClient: () => client };
  const words = `cluster safe-to-stop --endpoint ${endpoints.join(',')} ${args}`.split(' ');
  clock.after(20_000, () => after20s?.());
  const running = runProgram(words, deps as ProgramDeps);
  await clock.advance(120_000);
  return { code: await running, stdout: io.stdout, stderr: io.stderr };
}

const cluster = (size?: number) => new SampleCluster(size);
const joint = { index: asLogIndex(9), isCommitted: true, isJoint: true, transferTarget: undefined };

test.each([
  ['all is well', cluster(), 0],
  ['it is down itself', cluster().kill('n2'), 0],
  ['its own disk is stalled', cluster().set('n2', { health: stalled }), 0],
  ['one of five is down', cluster(5).kill('n3'), 0],
  ['another disk is slow', cluster().set('n3', { health: withDisk({ state: 'slow' }) }), 0],
  ['it is a replica', cluster(4).place('us us* us us').kill('n3'), 0],
  ['another is too old to report its health', cluster().set('n3', { health: undefined }), 4],
  ['there are two voters', cluster(2), 4],
  ['another does not respond', cluster().hide('n3'), 4],
  ['another disk is stalled', cluster().set('n3', { health: stalled }), 4],
  ['another disk is full', cluster().set('n3', { health: withDisk({ state: 'nearly full' }) }), 4],
  ['another disk syncs nothing', cluster().set('n3', { health: withDisk({ syncAgeMs: 1e6 }) }), 4],
  ['another is not current', cluster().set('n3', { health: { ...healthy, lagMs: 1e6 } }), 4],
  ['another catches up', cluster().set('n3', { health: unreadyFor('catching up') }), 4],
  ['the voters are changing', cluster().set('n1', { membership: joint }), 4],
  ['there is no leader', cluster().set('all', { role: 'follower', leaderId: undefined }), 4],
  ['it is no member', cluster(1), 3],
  ['no node responds', cluster(1).hide('n1'), 6],
])('stopping n2 if %s', async (_, sample, code) => {
  expect(await run(sample, 'n2')).toMatchObject({ code });
});

test('the JSON names the member and the reason', async () => {
  const sample = cluster().set('n3', { health: stalled });
  const { code, stdout } = await run(sample, `${idOf('n1')} --output json --wait 5s`);
  const reason = 'only 1 of 3 voters can commit without it (n3: disk stalled)';
  expect([code, JSON.parse(stdout)]).toEqual([4, { member: 'n1', safe: false, reason }]);
});

test('--wait outlasts a fault, and names it once', async () => {
  const sample = cluster().set('n3', { health: unreadyFor('catching up') });
  const recover = () => sample.set('n3', { health: healthy });
  const { code, stdout, stderr } = await run(sample, 'n2 --wait 1m', recover);
  expect(code).toBe(0);
  expect(stdout).toBe('it is safe to stop n2: 2 of 3 voters can commit without it\n');
  expect(stderr.match(/n3: catching up/g)).toHaveLength(1);
});

test('a wrong token or duration fails without waiting', async () => {
  const sample = cluster();
  expect(await run(sample, 'n2 --wait soon')).toMatchObject({ code: 2 });
  sample.client.statusFailure = new UnauthenticatedError('wrong');
  expect(await run(sample, 'n2 --wait 1h')).toMatchObject({ code: 5 });
});
