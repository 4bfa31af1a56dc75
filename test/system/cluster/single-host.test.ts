/** What `doctor` says about one host: nothing to act on while all is well, and warnings that end. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { KvorumClient } from '../../../client/core/index.ts';
import { cronWith } from '../../../client/deno-kv/cron.ts';
import { openKv } from '../../../client/index.ts';
import type { Diagnosis } from '../../../tools/doctor/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { runKvorum, tryKvorum } from '../../support/cluster/command.ts';
import { lacksS3, S3Server } from '../../support/s3.ts';

const fail = () => Promise.reject(new Error('a private text'));

async function examine(endpoint: string) {
  const { code, stdout } = await tryKvorum(['doctor', '--json', '--endpoint', endpoint]);
  // A busy machine has slow disks.
  const findings = (JSON.parse(stdout) as Diagnosis).findings.filter(
    (each) => each.code !== 'SLOW_DISK',
  );
  const codesOf = (severity: string) =>
    findings.filter((each) => each.severity === severity).map((each) => each.code);
  return { code, stdout, warnings: codesOf('warning'), notes: codesOf('note') };
}

test('one host has only notes, until a job fails', { timeout: 180_000 }, async () => {
  await using cluster = await TestCluster.start(1);
  const node = await cluster.waitForLeader();
  const { endpoint } = node;
  const kvorum = (...args: string[]) => runKvorum(args, { KVORUM_ENDPOINT: endpoint });
  const target = join(cluster.directory, 'backups');
  mkdirSync(target);
  await kvorum('backup', 'start', target);
  const notes = await waitFor('the check of the target', async () => {
    const found = await examine(endpoint);
    return found.notes.length > 1 && found.warnings.length === 0 ? found.notes : undefined;
  });
  expect(notes).toEqual(['TOO_FEW_VOTERS', 'BACKUP_ON_DATA_DISK']);

  const print = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => print.mockRestore());
  await using kv = await openKv({ endpoints: [endpoint] });
  const open = async () => {
    const own = await openKv({ endpoints: [endpoint] });
    const schedule = own.schedule.bind(own);
    // Deno's expressions have no seconds, and a test cannot wait for minutes.
    own.schedule = (name, _, ...rest) => schedule(name, '* * * * * *', ...rest);
    return own;
  };
  const stop = new AbortController();
  const third = Promise.withResolvers<void>();
  let runs = 0;
  const job = cronWith({ open, env: () => undefined })('job', {}, { signal: stop.signal }, () => {
    runs += 1;
    if (runs < 3) throw new Error('a private text');
    return third.promise;
  });
  const listening = kv.listenQueue(fail, { topic: 'mail', signal: stop.signal });
  try {
    await kv.enqueue('a private value', { topic: 'mail', backoffSchedule: [] });
    await waitFor('the third run', () => runs === 3 || undefined);
    await waitFor('the dead letter', async () => (await kv.queue('mail').deadLetters())[0]);
    const auditLines = () => node.log.split('\n').filter((line) => line.includes('"audit"'));
    const audited = auditLines();
    // Ticks pass while the third run lasts, but none has succeeded.
    const failed = await examine(endpoint);
    expect(failed.warnings).toEqual(['CRON_JOB_FAILED', 'NEW_DEAD_LETTERS']);
    expect(failed.code).toBe(11);
    expect(failed.stdout).not.toContain('private');

    third.resolve();
    await waitFor('a later run', () => runs > 3 || undefined);
    expect((await examine(endpoint)).warnings).toEqual(['NEW_DEAD_LETTERS']);
    expect(auditLines()).toEqual(audited);
    await kvorum('queue', 'dlq', 'purge', '--topic', 'mail', '--yes');
    expect((await examine(endpoint)).warnings).toEqual([]);
  } finally {
    third.resolve();
    stop.abort();
    await Promise.all([job, listening]);
  }
});

test.skipIf(lacksS3)(
  'a host that joins without the credentials of the store is named, until it has them',
  { timeout: 180_000 },
  async () => {
    await using s3 = await S3Server.start();
    onTestFinished(() => void vi.unstubAllEnvs());
    const giveCredentials = () => {
      for (const [name, value] of Object.entries(s3.environment)) vi.stubEnv(name, value);
    };
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
    giveCredentials();
    // n1 must stay the leader while n2 loads the client of S3.
    const nodeOptions = ['--election-timeout', '5s'];
    await using cluster = await TestCluster.start(1, { nodeOptions });
    const n1 = await cluster.waitForLeader();
    const n2 = await cluster.prepareJoining('n2', n1, nodeOptions);
    const kvorum = (...args: string[]) => tryKvorum([...args, '--endpoint', n1.endpoint]);
    // The first probe also loads the client of S3, which takes seconds on a busy machine.
    await runKvorum(['backup', 'start', `${s3.url}/kv`, '--timeout', '20s'], {
      KVORUM_ENDPOINT: n1.endpoint,
    });
    const client = new KvorumClient(
      { endpoints: [n1.endpoint, n2.endpoint], timeoutMs: 5000 },
      { clock: new SystemClock() },
    );
    onTestFinished(() => client.close());
    await waitFor('a full backup', async () => (await client.status(n1.endpoint)).backup?.lastFull);
    expect(await examine(n1.endpoint)).toMatchObject({ warnings: [], notes: ['TOO_FEW_VOTERS'] });

    for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, undefined);
    n2.start();
    await cluster.waitForCatchUp(n2);
    const added = await kvorum('cluster', 'add', n2.peerAddress);
    expect(added.stderr).toMatch(/warning: n2 cannot use the backup's target s3:.*credentials/);
    expect((await kvorum('status')).stdout).toContain('WARNING n2 cannot use');
    expect((await examine(n1.endpoint)).warnings).toContain('BACKUP_TARGET_UNUSABLE');

    await n2.kill();
    giveCredentials();
    n2.start();
    await waitFor("n2's check", async () => {
      const { targetReach } = (await client.status(n2.endpoint).catch(() => undefined)) ?? {};
      return targetReach?.isChecked || undefined;
    });
    // A slow restart costs the two voters their quorum, which doctor reports instead.
    await cluster.waitForCatchUp(n2);
    await waitFor('both nodes to be ready', async () => {
      const statuses = await Promise.all([n1, n2].map(({ endpoint }) => client.status(endpoint)));
      return statuses.every(({ health }) => health?.unready === undefined) || undefined;
    });
    expect((await examine(n1.endpoint)).warnings).toEqual(['TOO_FEW_VOTERS']);

    // The settings of n2 still name n1, as those of a recovered node name the lost ones.
    expect(await kvorum('cluster', 'remove', 'n1', '--yes')).toMatchObject({ code: 0 });
    await waitFor(
      'n2 to lead',
      async () => (await client.status(n2.endpoint)).role === 'leader' || undefined,
    );
    expect((await examine(n2.endpoint)).warnings).toContain('TOO_FEW_VOTERS');
  },
);
