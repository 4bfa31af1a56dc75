/** Feeds that start at a time: through a node that relays them to another group, and during an upgrade. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { openKv } from '../../../client/index.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import { TestCluster, TestProcess } from '../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { loadReleasedBuild } from '../../support/cluster/released-build.ts';

/** Returns the first commit of a stream of events. */
async function firstData({ body }: Response): Promise<unknown> {
  let text = '';
  for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const [, json] = /^data: (\{".+)\n/m.exec((text += part)) ?? [];
    if (json !== undefined) return JSON.parse(json);
  }
  return text;
}

test('the client, the JSON API and the command start at a time, and name the gap of a move', async () => {
  await using cluster = await GroupCluster.start(2);
  const { token } = await cluster.createDatabase('shop', 'g2');
  const { endpoint, httpUrl } = cluster.node('g1');
  using kv = await openKv({ endpoints: [endpoint], token });
  const options = { endpoints: [endpoint], token, timeoutMs: 20_000 };
  const core = new KvorumClient(options, { clock: new SystemClock() });
  onTestFinished(() => core.close());
  const history = async () =>
    await Array.fromAsync(
      core.changes({ prefix: encodeKey(['k']) }, { sinceMs: 0, untilNow: true }),
    );
  const firstSince = async (since: Date) => {
    for await (const event of kv.changes({ prefix: ['k'] }, { since }))
      if (event.kind !== 'progress') return event;
    return undefined;
  };
  const getJson = async (query: string, headers = {}) =>
    await fetch(`${httpUrl}/v2/json/changes/k?${query}`, {
      headers: { authorization: `Bearer ${token}`, ...headers },
    });

  const startedAt = Date.now();
  const first = await kv.set(['k', 1], 1);
  const between = Date.now() + 1;
  await expect.poll(() => Date.now()).toBeGreaterThan(between);
  const { versionstamp } = await kv.set(['k', 2], 2);
  const [start, ...rest] = await history();
  expect(start).toMatchObject({ kind: 'progress', oldest: { timeMs: 0 } });
  const [early = 0, time = 0] = rest.flatMap((event) =>
    event.kind === 'commits' ? event.commits.map(({ timeMs }) => timeMs) : [],
  );
  const times = [startedAt, early, between, time, Date.now()];
  expect(times).toEqual(times.toSorted((a, b) => a - b));

  expect(await firstSince(new Date(between))).toMatchObject({ versionstamp, time: new Date(time) });
  expect(await firstData(await getJson(`sinceMs=${between}`))).toMatchObject({
    versionstamp,
    time,
  });
  const resumed = await getJson('sinceMs=0', { 'last-event-id': first.versionstamp });
  expect(await firstData(resumed)).toMatchObject({ versionstamp });
  expect((await getJson(`sinceMs=0&since=${versionstamp}`)).status).toBe(400);

  await cluster.move('shop', 'g1');
  const movedBy = Date.now();
  await kv.set(['k', 3], 3);
  const [gap, ...after] = await history();
  const oldestMs = gap?.kind === 'resync' ? (gap.oldest?.timeMs ?? 0) : 0;
  expect(oldestMs).toBeGreaterThan(time);
  expect(oldestMs).toBeLessThanOrEqual(movedBy + 1);
  expect(after).toMatchObject([{ kind: 'progress' }, { commits: [{}] }]);
  const retainedSince = new Date(oldestMs);
  expect(await firstSince(new Date(time))).toMatchObject({ reason: 'replaced', retainedSince });
  expect(await (await getJson('sinceMs=0')).json()).toMatchObject({
    error: { code: 'RESYNC', oldestMs },
  });
  const tokenFile = join(cluster.group('g1').directory, 'shop.token');
  writeFileSync(tokenFile, token, { mode: 0o600 });
  const target = ['--endpoint', cluster.node('g2').endpoint, '--token-file', tokenFile];
  const watch = new TestProcess(['kv', 'watch', '--prefix', 'k/', '--since', '1h', ...target]);
  onTestFinished(() => watch.signal('SIGINT'));
  await expect.poll(() => watch.output).toMatch(/^\S+Z {2}\w{20} {2}set +k\/#3 /m);
  expect(watch.output).toMatch(
    new RegExp(`^${retainedSince.toISOString()} {2}\\w{20} {2}resync`, 'm'),
  );
});

test('the changes survive a return to 0.6.0, whose node cannot start at a time, and then get times', async () => {
  const { program } = await loadReleasedBuild('0.6.0');
  await using cluster = await TestCluster.start(1, { nodeOptions: ['--max-cluster-version=6'] });
  const node = cluster.node('n1');
  const restart = async (as?: string): Promise<void> => {
    node.process.signal('SIGTERM');
    await node.process.exited;
    node.start([], { program: as });
    await cluster.waitForLeader();
  };
  using kv = await openKv(node.endpoint);
  const readUpTo = async (last: string, since: string | Date) => {
    const seen: unknown[] = [];
    for await (const event of kv.changes({ prefix: ['k'] }, { since })) {
      if (event.kind !== 'progress') seen.push(event.kind === 'commit' ? event.time : event.kind);
      if (event.versionstamp >= last) break;
    }
    return seen;
  };
  await kv.set(['k', 1], 1);
  await restart(program);
  const second = await kv.set(['k', 2], 2);
  expect(await readUpTo(second.versionstamp, '0'.repeat(20))).toEqual([undefined, undefined]);
  await expect(readUpTo(second.versionstamp, new Date(0))).rejects.toMatchObject({
    code: 'UPGRADE_REQUIRED',
  });
  node.args = node.args.filter((each) => !each.startsWith('--max-cluster-version'));
  await restart();
  const admin = new ClusterClient(
    { endpoints: [node.endpoint], timeoutMs: 20_000 },
    { clock: new SystemClock() },
  );
  onTestFinished(() => admin.close());
  await expect
    .poll(async () => (await admin.status(node.endpoint)).clusterVersion)
    .toBeGreaterThan(6);
  const { versionstamp } = await kv.set(['k', 3], 3);
  expect(await readUpTo(versionstamp, new Date(0))).toEqual([
    undefined,
    undefined,
    expect.any(Date),
  ]);
}, 600_000);
