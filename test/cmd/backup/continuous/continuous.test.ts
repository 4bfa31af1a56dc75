/** Tests `backup start`, `backup stop` and their part of `status` through the command line. */
import { expect, test } from 'vitest';
import { decodeStatusResponse, encodeStatus, BackupTargetError } from '../../../../api/index.ts';
import { asLogIndex } from '../../../../base/brand.ts';
import { generateKey } from '../../../../storage/backup/index.ts';
import { FakeClient } from '../../fake-client.ts';
import { addressOf, idOf, sampleLeader, sampleStatus } from '../../node-status.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { runCommand } from '../../run-command.ts';

const names = ['n1', 'n2', 'n3'];
const pointAt = (index: number) => ({ index: asLogIndex(index), timeMs: 1.7e12 + index });
const backup = {
  target: 's3://b/p',
  everyMs: 86_400_000,
  keepMs: 5_400_000,
  isEncrypted: true,
  restorable: pointAt(90),
  lastFull: pointAt(50),
  problem: { message: 'access denied', sinceMs: 1.7e12 },
  gaps: [
    { after: pointAt(10), until: pointAt(50) },
    { after: pointAt(90), until: undefined },
  ],
};

function cluster(): FakeClient {
  const client = new FakeClient();
  for (const name of names) client.statuses.set(addressOf(name), sampleStatus(name));
  client.statuses.set(addressOf('n1'), sampleLeader());
  client.continuousBackup.probe.mockResolvedValue({ nodeIds: names.map(idOf) });
  return client;
}

async function run(line: string, client: FakeClient) {
  const args = [...line.split(' '), '--endpoint', addressOf('n1')];
  return await runCommand(args, { clock: immediateClock, openClient: () => client });
}

test('start tries the target on every node that responds, and stores it in one form', async () => {
  const client = cluster();
  client.statuses.delete(addressOf('n3'));
  expect(await run('backup start S3://bucket//prod/ --keep 36h', client)).toEqual({
    code: 0,
    stdout: 'backing up to s3://bucket/prod (full backup every 1d, kept for 36h)\n',
    stderr: 'n3 does not respond, so it could not try the target\n',
  });
  const { probe, start } = client.continuousBackup;
  expect(probe.mock.calls.map(([endpoint, { removes }]) => `${endpoint} ${removes}`)).toEqual([
    'n1:4513 false',
    'n2:4513 false',
    'n1:4513 true',
    'n2:4513 true',
  ]);
  expect(start.mock.calls).toEqual([
    [{ target: 's3://bucket/prod', everyMs: 86_400_000, keepMs: 129_600_000, recipients: [] }],
  ]);
});

test('start refuses a directory that each node has for itself', async () => {
  const client = cluster();
  const { probe, start } = client.continuousBackup;
  probe.mockImplementation(
    async (endpoint) => await Promise.resolve({ nodeIds: [idOf(endpoint.slice(0, 2))] }),
  );
  const { code, stderr } = await run('backup start /var/backups', client);
  expect(stderr).toContain('do not share /var/backups: n2 does not see what n1 wrote there');
  expect([code, start.mock.calls]).toEqual([1, []]);
});

test('start names the node that cannot write, and a dry run changes nothing', async () => {
  const client = cluster();
  const { probe, start } = client.continuousBackup;
  expect((await run('backup start /b --dry-run', client)).stdout).toMatch(/^n1, n2, n3 can write/);
  probe
    .mockResolvedValueOnce({ nodeIds: [] })
    .mockRejectedValueOnce(new BackupTargetError('it is read-only'));
  const { stderr } = await run('backup start /b', client);
  expect(stderr).toContain('n2 cannot use the target: it is read-only');
  expect(start).not.toHaveBeenCalled();
});

test('start changes the options of a full target, but takes no full target anew', async () => {
  const client = cluster();
  const { probe, start } = client.continuousBackup;
  const before = { ...backup, isEncrypted: false, recipients: [] };
  client.statuses.set(addressOf('n1'), { ...sampleLeader(), backup: before });
  probe.mockRejectedValue(Object.assign(new BackupTargetError('quota'), { reason: 'TARGET_FULL' }));
  for (const args of ['s3://b/other', 's3://b/p --dry-run'])
    expect((await run(`backup start ${args}`, client)).code).toBe(1);
  expect(start).not.toHaveBeenCalled();
  const { code, stderr } = await run('backup start s3://b/p --keep 1h', client);
  expect([code, stderr]).toEqual([0, expect.stringContaining('s3://b/p is full')]);
  expect(start.mock.calls).toMatchObject([[{ keepMs: 3_600_000 }]]);
});

test.each([
  ['s3://key:hunter2@bucket/p', 'must be s3://BUCKET/PREFIX'],
  ['s3://bucket/p?secret=hunter2', 'must be s3://BUCKET/PREFIX'],
  ['https://hunter2.example/bucket', 'must be s3://BUCKET/PREFIX'],
  ['/b --encrypt-to AGE-SECRET-KEY-1hunter2', 'private key'],
  ['/b --every 24', 'needs a unit'],
  ['/b --keep 0', 'at least 1s'],
  ['/b --no-encrypt --encrypt-to k', 'exclude each other'],
  ['/b --db shop', 'every database'],
  ['-', 'must be a directory'],
])('start %s is a usage error that shows no secret', async (args, message) => {
  const { code, stderr } = await run(`backup start ${args}`, cluster());
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  expect(stderr).not.toContain('hunter2');
});

test('status shows the target, the newest point, gaps and the error', async () => {
  const client = cluster();
  expect(JSON.parse((await run('status --output json', client)).stdout)).toMatchObject({
    backup: null,
  });
  client.statuses.set(
    addressOf('n1'),
    decodeStatusResponse(encodeStatus({ ...sampleLeader(), backup })),
  );
  expect((await run('status', client)).stdout.split('\n').slice(-6)).toEqual([
    'backup to s3://b/p (full backup every 1d, kept for 90m, encrypted)',
    '  restores up to 2023-11-14T22:13:20.090Z, versionstamp 000000000000005a0000; last full backup at 2023-11-14T22:13:20.050Z; uploaded, not test-restored',
    '  gap from 2023-11-14T22:13:20.010Z to 2023-11-14T22:13:20.050Z',
    '  gap from 2023-11-14T22:13:20.090Z until a full backup has finished',
    'WARNING backup fails since 2023-11-14T22:13:20.000Z: access denied',
    '',
  ]);
  expect(JSON.parse((await run('status --output json', client)).stdout)).toMatchObject({
    backup: {
      restorable: { time: '2023-11-14T22:13:20.090Z', versionstamp: '000000000000005a0000' },
      error: { message: 'access denied' },
      gaps: [{ until: { index: 50 } }, { until: null }],
    },
  });
});

test('status shows the full backup that an earlier leader is finishing', async () => {
  const client = cluster();
  const running = { doneBytes: 400, totalBytes: 1000, storedBytes: 300, remainingMs: 180_000 };
  const follower = { ...sampleStatus('n2'), backup: { ...backup, running } };
  client.statuses.set(addressOf('n1'), { ...sampleLeader(), backup });
  client.statuses.set(addressOf('n2'), decodeStatusResponse(encodeStatus(follower)));
  expect((await run('status', client)).stdout).toContain('300 B stored, 40 %, about 3 min left');
  expect(JSON.parse((await run('status --output json', client)).stdout).backup.running).toEqual(
    running,
  );
});

test('status without a leader shows what a follower knows, and stop says what is left', async () => {
  const client = cluster();
  client.statuses.set(
    addressOf('n1'),
    sampleStatus('n1', { backup, appliedIndex: asLogIndex(101) }),
  );
  expect((await run('status', client)).stdout).toContain('restores up to');
  client.statuses.set(addressOf('n1'), { ...sampleLeader(), backup });
  expect((await run('backup stop', client)).stdout).toMatch(/is off; s3:..b.p restores up to 2023/);
  expect(client.continuousBackup.stop).toHaveBeenCalledOnce();
});

/** The change at index 95 is unshipped, until `shipsAtMs`. */
async function stop(flags: string, shipsAtMs: number, client = cluster()) {
  const clock = new ManualClock();
  const report = (restorable = backup.restorable) =>
    client.statuses.set(addressOf('n1'), {
      ...sampleLeader({ appliedIndex: asLogIndex(101) }),
      backup: { ...backup, restorable },
    });
  report();
  for (const [at, ms] of [shipsAtMs].flat().toReversed().entries())
    clock.after(ms, () => report(pointAt(95 - at)));
  const startedAt = clock.monotonic();
  let stoppedAtMs;
  const { findUnshipped, stop: turnOff } = client.continuousBackup;
  if (!findUnshipped.getMockImplementation()) findUnshipped.mockResolvedValue(pointAt(95));
  turnOff.mockImplementation(async () => void (stoppedAtMs = clock.monotonic() - startedAt));
  const state = { hasEnded: false };
  const args = `backup stop --endpoint ${addressOf('n1')} ${flags}`.trim().split(' ');
  const running = runCommand(args, { clock, openClient: () => client });
  void running.then(() => (state.hasEnded = true));
  while (!state.hasEnded) {
    await new Promise(setImmediate);
    if (findUnshipped.mock.calls.length > 0) await clock.advance(100);
  }
  return { ...(await running), stoppedAtMs };
}

test('stop waits for a slow store', async () => {
  const { stdout, stderr, stoppedAtMs } = await stop('', 9000);
  expect(stoppedAtMs).toBeGreaterThanOrEqual(9000);
  expect(stoppedAtMs).toBeLessThan(10_000);
  expect(stdout).toMatch(/is off; .* versionstamp 000000000000005f0000/);
  expect(stderr).toMatch(/^waiting for the last commits[^\n]*\n$/);
});

test('stop waits beyond --wait while the store takes commits', async () => {
  const { stdout, stoppedAtMs } = await stop('--output json', [15_000, 30_000, 45_000]);
  expect([JSON.parse(stdout).complete, Math.floor(stoppedAtMs / 1000)]).toEqual([true, 45]);
});

test('stop fails at a dead store, and leaves the backup on', async () => {
  const { code, stderr, stoppedAtMs } = await stop('', 1e6);
  expect([code, stoppedAtMs]).toEqual([1, undefined]);
  expect(stderr).toMatch(
    /stays on, .*p lacks the commits after .*5a0000, up to .*5f0000: access denied.*--wait 0/,
  );
});

test('stop --wait 0 names the commits that it gives up', async () => {
  const { code, stdout, stderr } = await stop('--output json --wait 0', 1e6);
  expect([code, stderr]).toEqual([0, expect.stringContaining('p lacks the commits after')]);
  expect(JSON.parse(stdout)).toMatchObject({
    complete: false,
    missing: [{ after: { index: 90 }, until: { index: 95 } }],
  });
});

test('stop fails if no node can tell what is shipped', async () => {
  const client = cluster();
  client.continuousBackup.findUnshipped.mockRejectedValue(new BackupTargetError('no leader'));
  const { stderr, stoppedAtMs } = await stop('', 1000, client);
  expect([stderr, stoppedAtMs]).toEqual([
    expect.stringMatching(/may lack .*: no leader/),
    undefined,
  ]);
});

test.each([
  ['/b', {}],
  ['/other --every 1h', { target: '/other', everyMs: 3_600_000 }],
  ['/b --no-encrypt', { recipients: [], noEncrypt: true }],
])(
  'after a stop or a restore, start %s keeps the rest of the last setting',
  async (args, change) => {
    const client = cluster();
    const stopped = { target: '/b', everyMs: 5000, keepMs: 9e9, recipients: ['age1a'] };
    const report = { warnings: [], keptMs: 0, isEncrypted: true };
    client.continuousBackup.probe.mockResolvedValue({ nodeIds: names.map(idOf), report, stopped });
    await run(`backup start ${args}`, client);
    expect(client.continuousBackup.start.mock.calls).toEqual([[{ ...stopped, ...change }]]);
  },
);

test('start asks before it uses the keys of a setting that may be outdated', async () => {
  const client = cluster();
  const { probe, start } = client.continuousBackup;
  const restored = { target: '/b', everyMs: 5000, keepMs: 9e9, recipients: ['age1a'] };
  const report = { warnings: [], keptMs: 0, isEncrypted: false };
  probe.mockResolvedValue({ nodeIds: names.map(idOf), report, restored });
  expect((await run('backup start /b', client)).stderr).toContain('pass --encrypt-to');
  expect(start).not.toHaveBeenCalled();
  await run('backup start /b --no-encrypt', client);
  expect(start.mock.calls).toEqual([[{ ...restored, recipients: [], noEncrypt: true }]]);
  const longer = { ...report, keptMs: 1e10 };
  probe.mockResolvedValue({ nodeIds: names.map(idOf), report: longer, restored });
  expect((await run('backup start /b --no-encrypt', client)).stderr).toContain('pass --keep');
});

test.each([
  ['s3://b/p --every 1h', { everyMs: 3_600_000 }],
  ['s3://b/p --keep 1h', { keepMs: 3_600_000 }],
  ['s3://b/p --no-encrypt', { recipients: [], noEncrypt: true }],
  ['/other', { target: '/other' }],
])('start %s keeps the rest of the newest setting', async (args, change) => {
  const client = cluster();
  const setting = { target: 's3://b/p', everyMs: 5000, keepMs: 9e9, recipients: ['age1a'] };
  const status = sampleStatus('n2', {
    backup: { ...backup, ...setting },
    appliedIndex: asLogIndex(101),
  });
  client.statuses.set(addressOf('n2'), decodeStatusResponse(encodeStatus(status)));
  await run(`backup start ${args}`, client);
  expect(client.readOptions).toEqual([{ consistency: 'strong' }]);
  expect(client.continuousBackup.start.mock.calls).toEqual([[{ ...setting, ...change }]]);
});

test('start asks for the keys if the status of an encrypted backup lacks them', async () => {
  const client = cluster();
  client.statuses.set(addressOf('n1'), { ...sampleLeader(), backup });
  const { code, stderr } = await run('backup start s3://b/p', client);
  expect([code, stderr]).toEqual([2, expect.stringContaining('--encrypt-to or --no-encrypt')]);
  expect(client.continuousBackup.start).not.toHaveBeenCalled();
});

test.each([
  ['--no-encrypt', 2, /pass --keep/],
  ['--keep 1d', 2, /pass --encrypt-to/],
  ['--dry-run', 0, /risky.*pass --keep.*pass --encrypt-to/s],
  ['--keep 1d --no-encrypt', 0, /^warning: risky\n$/],
])('after a stop, start %s heeds what the target shows', async (args, expected, message) => {
  const client = cluster();
  const report = { warnings: ['risky'], keptMs: 9e9, isEncrypted: true };
  client.continuousBackup.probe.mockResolvedValue({ nodeIds: names.map(idOf), report });
  const { code, stderr } = await run(`backup start /b ${args}`, client);
  expect([code, stderr]).toEqual([expected, expect.stringMatching(message)]);
});

const hardwareKey = 'age1tag1q0g5r4xmzym7vp6ah5llrlndpxyglmlx5xf2qsyxvtqg6jmy4hhy77eq5vl';

test('a hardware key is accepted only beside a key that a restore can use', async () => {
  const client = cluster();
  for (const command of ['start /b', 'save -']) {
    const { code, stderr } = await run(`backup ${command} --encrypt-to ${hardwareKey}`, client);
    expect([code, stderr]).toEqual([2, expect.stringContaining('only to hardware keys')]);
  }
  const { recipient } = await generateKey();
  await run(`backup start /b --encrypt-to ${hardwareKey} --encrypt-to ${recipient}`, client);
  expect(client.continuousBackup.start.mock.calls).toMatchObject([
    [{ recipients: [hardwareKey, recipient] }],
  ]);
});

test('status reports a setting with only hardware keys, and start does not keep that setting', async () => {
  const client = cluster();
  const before = { ...backup, recipients: [hardwareKey] };
  client.statuses.set(addressOf('n1'), { ...sampleLeader(), backup: before });
  expect((await run('status', client)).stdout).toContain('only to hardware keys');
  expect((await run('backup start s3://b/p', client)).stderr).toContain('only to hardware keys');
  expect(client.continuousBackup.start).not.toHaveBeenCalled();
});
