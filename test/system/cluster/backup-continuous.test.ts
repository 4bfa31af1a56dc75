/** Continuous backup on a real cluster and a real S3 server. The tests share both, and build on each other. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import {
  findIntervals,
  generateKey,
  listRepository,
  openArchive,
} from '../../../storage/backup/index.ts';
import { openStore } from '../../../storage/backup/stores/location.ts';
import { SystemClock } from '../../../base/system.ts';
import { KvorumClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import { program, TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { lacksS3, S3Server } from '../../support/s3.ts';
import { tryKvorum } from '../../support/cluster/command.ts';

describe.skipIf(lacksS3)('continuous backup to S3', () => {
  let s3: S3Server;
  let cluster: TestCluster;
  let client: KvorumClient;
  let kv: Awaited<ReturnType<typeof openKv>>;
  let key: Awaited<ReturnType<typeof generateKey>>;
  let endpoints: string[];

  beforeAll(async () => {
    s3 = await S3Server.start();
    for (const [name, value] of Object.entries(s3.environment)) vi.stubEnv(name, value);
    vi.stubEnv('AWS_MAX_ATTEMPTS', '1');
    cluster = await TestCluster.start();
    endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
    client = new KvorumClient({ endpoints, timeoutMs: 5000 }, { clock: new SystemClock() });
    kv = await openKv({ endpoints });
    key = await generateKey();
  });

  afterAll(async () => {
    client.close();
    kv.close();
    await cluster.close();
    await s3[Symbol.asyncDispose]();
    vi.unstubAllEnvs();
  });

  async function kvorum(...args: string[]) {
    const all = [...args, '--endpoint', endpoints.join(), '--timeout', '20s'];
    return await tryKvorum(all, { ...s3.environment, AWS_MAX_ATTEMPTS: '1' });
  }

  /** A follower reports it, so it has passed through the log. */
  async function backupStatus() {
    return (await client.status((await cluster.waitForFollower()).endpoint)).backup;
  }

  /** Returns the index in the write's versionstamp. */
  async function write(name: string): Promise<number> {
    const { versionstamp } = await kv.set([name], name);
    return Number.parseInt(versionstamp.slice(0, 16), 16);
  }

  async function untilRestorable(index: number): Promise<void> {
    await waitFor(`entry ${index} to be restorable`, async () => {
      const { restorable, problem } = (await backupStatus()) ?? {};
      return (restorable?.stamp ?? restorable?.index ?? 0) >= index && problem === undefined
        ? true
        : undefined;
    });
  }

  test('a target that the nodes cannot write to is refused with the cause', async () => {
    const file = await kvorum('backup', 'start', join(program, 'below-a-file'));
    expect(file.stderr).toMatch(/n1 cannot use the target: .*not a directory/);
    expect(file.code).toBe(1);
    expect(await backupStatus()).toBeUndefined();
  });

  test('the log is shipped without a gap across a failover and an outage of the store', async () => {
    const target = `${s3.url}/prod`;
    const started = await kvorum('backup', 'start', target, '--encrypt-to', key.recipient);
    expect(started).toMatchObject({ code: 0, stderr: '' });
    await untilRestorable(await write('first'));

    await s3.stop();
    const duringOutage = await write('during the outage');
    const { problem, restorable } = await waitFor('the outage to be reported', async () => {
      const status = await backupStatus();
      return status?.problem && status;
    });
    expect(problem?.message).toMatch(/^cannot \w+ s3:.*(?:ECONNRE|hang up)/);
    expect(restorable?.stamp ?? restorable?.index).toBeLessThan(duringOutage);
    await (await cluster.waitForLeader()).kill();
    const last = await write('after the failover');
    const shown = await kvorum('status');
    expect(shown.stdout).toMatch(/restores up to .*\nWARNING backup fails since .*: cannot/);

    await s3.resume();
    await untilRestorable(last);
    const store = await openStore(target, s3.environment);
    const intervals = findIntervals(await listRepository(store));
    expect(intervals).toHaveLength(1);
    let shipped = '';
    for (const { name } of intervals[0]?.segments ?? []) {
      const archive = await openArchive(store.get(name), { name, identities: [key.identity] });
      if (archive.kind !== 'log') throw new Error(`${name} is not a segment`);
      for await (const batch of archive.batches) {
        shipped += Buffer.concat(batch.map(({ command }) => command)).toString('latin1');
      }
    }
    store.close();
    expect(shipped).toMatch(/during the outage.*after the failover/s);
    expect((await backupStatus())?.gaps).toEqual([]);
    const files = readdirSync(s3.directory, { recursive: true }).join('\n');
    expect(files).not.toMatch(/probe\/./);
    expect(cluster.logs() + shown.stdout).not.toContain(s3.environment['AWS_SECRET_ACCESS_KEY']);
  }, 60_000);
});
