/** Every refusal shows in `doctor`, a metric and the log while it lasts, and the operator is never locked out. */
import { copyFileSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { tryKvorum } from '../../support/cluster/command.ts';
import { clusterToken as token } from '../../support/cluster/kv-cluster.ts';

const adminToken = 'the-token-of-the-admin';
const bearer = (text) => ({ authorization: `Bearer ${text}` });
const isLinux = process.platform === 'linux';

async function startNode(flags, limits = () => ({})) {
  const cluster = await TestCluster.prepare(1, { token, nodeOptions: flags });
  onTestFinished(() => cluster.close());
  const [node] = cluster.nodes;
  const [tokenFile, plainFile] = ['admin', 'plain'].map((name) => join(cluster.directory, name));
  writeFileSync(tokenFile, adminToken);
  writeFileSync(plainFile, token);
  node.args = [...node.args, '--admin-token-file', tokenFile];
  node.start([], limits(node));
  await waitFor('both tokens', () => node.log.match(/grants access/g)?.length === 2 || undefined);
  const command = (args, file = tokenFile) =>
    tryKvorum([...args, '--endpoint', node.endpoint, '--token-file', file]);
  const metrics = async () =>
    await (await fetch(`${node.httpUrl}/metrics`, { headers: bearer(adminToken) })).text();
  const expectVisible = async (code) => {
    await expect.poll(metrics).toContain(`kvorum_warning{code="${code}"} 1`);
    await expect.poll(() => node.log).toMatch(new RegExp(`"level":"warn".*"code":"${code}"`));
    expect((await command(['doctor', '--json'])).stdout).toContain(`"${code}"`);
  };
  return { node, tokenFile, plainFile, command, metrics, expectVisible };
}

function openSession(url) {
  const session = connect(url).on('error', () => undefined);
  onTestFinished(() => session.destroy());
  return session;
}

/** Opens connections that make one call and stay idle, until the node refuses one. Returns their number. */
async function leak({ endpoint }, secret, database) {
  const head = { ':method': 'POST', ':path': '/kvorum.kv.v1.KV/Get', ...bearer(secret) };
  const others = {
    'content-type': 'application/grpc',
    ...(database && { 'kvorum-database': database }),
  };
  for (let count = 0; ; count++) {
    const call = openSession(`http://${endpoint}`).request({ ...head, ...others });
    const isServed = await new Promise((resolve) => {
      call.on('trailers', () => resolve(true)).on('close', () => resolve(false));
      call
        .on('error', () => undefined)
        .resume()
        .end(Buffer.alloc(5));
    });
    if (!isServed) return count;
  }
}

const servers = [[], ['--grpc-server=library'], ...(isLinux ? [['--client-threads=2']] : [])];

describe.runIf(isLinux).each(servers.map((flags) => ({ flags })))('with $flags', ({ flags }) => {
  test('leaked connections are reported, and leave room for administration', async () => {
    const wrapper = ['sh', '-c', 'ulimit -n 1024 && exec "$@"', 'sh'];
    const { node, command, plainFile, metrics, expectVisible } = await startNode(flags, () => ({
      wrapper,
    }));
    const databases = ['a', 'b', 'c', 'd', 'e'];
    for (const name of databases) await command(['db', 'create', name]);
    // Also a program with an admin token uses the share of its database.
    const count = await leak(node, adminToken);
    const valueOf = async (name) =>
      Number(new RegExp(`^${name} (.*)`, 'm').exec(await metrics())[1]);
    expect(await valueOf('kvorum_connections')).toBeGreaterThanOrEqual(count);
    expect(Math.abs(count - (await valueOf('kvorum_connections_limit')))).toBeLessThan(5);
    expect(await valueOf('kvorum_connection_refusals_total')).toBe(1);
    expect(await leak(node, adminToken, 'a')).toBeGreaterThan(20);
    for (const name of databases) await leak(node, adminToken, name);

    await expectVisible('CONNECTIONS_REFUSED');
    expect((await command(['status'])).stdout).toMatch(/^n1 +leader/m);
    expect(await command(['token', 'list'])).toMatchObject({ code: 0 });
    for (const name of ['status', 'doctor']) {
      const refused = { code: 6, stderr: expect.stringContaining('too many connections') };
      expect(await command([name, '--timeout', '3s'], plainFile)).toMatchObject(refused);
    }
  });
});

test.runIf(isLinux)('the metrics count the reads that a client thread refuses', async () => {
  const { node, metrics } = await startNode(['--client-threads=2']);
  await using kv = await openKv({ endpoints: [node.endpoint], token });
  const keys = Array.from({ length: 20 }, (_, at) => ['docs', at]);
  for (const key of keys) await kv.set(key, 'x'.repeat(60_000));
  const session = openSession(node.httpUrl);
  let refused = 0;
  while (refused < 10) {
    const stream = session.request({
      ':method': 'POST',
      ':path': '/v2/json/entries',
      ...bearer(token),
    });
    stream
      .on('error', () => undefined)
      .end(JSON.stringify({ keys }))
      .pause();
    const head = await new Promise((resolve) => void stream.once('response', resolve));
    if (head[':status'] === 503) refused += 1;
  }
  const counted = async () =>
    [...(await metrics()).matchAll(/^kvorum_request_errors_total{.*OVERLOADED.* (\d+)$/gm)].reduce(
      (sum, [, count]) => sum + Number(count),
      0,
    );
  await expect.poll(counted).toBe(refused);
});

test('an unusable credential is reported until its file is corrected', async () => {
  const { tokenFile, node, metrics, command } = await startNode([]);
  const kept = `${tokenFile}.kept`;
  copyFileSync(tokenFile, kept);
  rmSync(tokenFile);
  await expect.poll(metrics).toContain('kvorum_warning{code="CREDENTIALS_UNUSABLE"} 1');
  expect((await command(['doctor'], kept)).stdout).toContain('admin-token-file are unusable');
  await expect.poll(() => node.log).toContain('"code":"CREDENTIALS_UNUSABLE"');
  writeFileSync(tokenFile, readFileSync(kept));
  await expect.poll(metrics).not.toContain('CREDENTIALS_UNUSABLE');
});

test.runIf(isLinux)('the largest database is refused only during a peak, visibly', async () => {
  const { node, command, metrics, expectVisible } = await startNode([], ({ dataDirectory }) => ({
    disk: { directory: dataDirectory, mib: 1024 },
  }));
  await command(['db', 'create', 'small']);
  await command(['kv', 'set', 'a', '1', '--db', 'small']);
  await using kv = await openKv({ endpoints: [node.endpoint], token });
  for (let at = 0; at < 100; at++) await kv.set([at], String(at).repeat(10_000));
  const volume = `/proc/${node.process.pid}/root${node.dataDirectory}`;
  const fillTo = (name, freeMib) => {
    const { bavail, bsize } = statfsSync(volume);
    writeFileSync(join(volume, name), Buffer.alloc(bavail * bsize - freeMib * 2 ** 20));
  };
  // The reserve is 256 MiB.
  fillTo('other', 340);
  fillTo('peak', 280);
  await expectVisible('LARGEST_DATABASE_REFUSED');
  await expect(kv.set(['during'], 1)).rejects.toMatchObject({ code: 'DISK_FULL' });
  rmSync(join(volume, 'peak'));
  await expect.poll(metrics).not.toContain('LARGEST_DATABASE_REFUSED');
  await kv.set(['after'], 1);
});
