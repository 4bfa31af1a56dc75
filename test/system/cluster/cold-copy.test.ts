/** A cold copy is put back while its clients keep running (N-10). */
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { expect, onTestFinished, test } from 'vitest';
import { kvMethods } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { KvorumClient, QueueCalls } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import { temporaryDirectory } from '../../storage/backup/samples.ts';
import { TestCluster } from '../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../support/cluster/command.ts';
import { typedLine } from '../../tools/transfer/fixtures.ts';

function replace(to: string, from: string): void {
  rmSync(to, { recursive: true, force: true });
  cpSync(from, to, { recursive: true });
}

test.each([
  ['above', false],
  ['below', true],
])(
  'nothing repeats, and streams recover, with versionstamps %s the lost ones',
  async (_, imports) => {
    await using cluster = await TestCluster.start(1);
    const node = cluster.node('n1');
    const endpoints = [node.endpoint];
    const client = new KvorumClient({ endpoints, timeoutMs: 60_000 }, { clock: new SystemClock() });
    const end = new AbortController();
    onTestFinished(() => {
      end.abort();
      client.close();
    });
    await using kv = await openKv({ endpoints });
    const copy = join(cluster.directory, 'copy');
    const restart = async (to: string, from: string) => {
      await node.kill();
      replace(to, from);
      node.start();
      await client.read([]);
    };
    const issue = async (value: string) => {
      const queues = new QueueCalls(client);
      const { session } = await client.call(kvMethods.OpenSession, { ttlMs: 60_000 });
      const upload = await client.blobs.begin();
      const message = { topic: '', delayMs: 0, deduplicationKey: new Uint8Array() };
      await queues.send({ payload: serialize(value), ...message });
      const { messages } = await queues.receive({ limit: 1, waitMs: 20_000 });
      const { versionstamp } = await kv.set(['docs', 1], value);
      return {
        session,
        upload,
        versionstamp,
        acknowledge: messages.map(({ delivery }) => delivery),
      };
    };
    const feedAfter = async (since: string) => {
      for await (const event of kv.changes({ prefix: ['docs'] }, { since }))
        if (event.kind !== 'progress') return event;
      return undefined;
    };

    await expect
      .poll(async () => (await client.status(node.endpoint)).clusterVersion)
      .toBeGreaterThan(4);
    const kept = (await kv.set(['docs', 1], 'kept')).versionstamp;
    await restart(copy, node.dataDirectory);
    if (imports) {
      const file = join(cluster.directory, 'one.ndjson');
      writeFileSync(file, typedLine(1));
      await runKvorum(['import', file], { KVORUM_ENDPOINT: node.endpoint });
    }
    const lost = await issue('lost');
    const streams = [
      client.watch([encodeKey(['docs', 1])], { signal: end.signal }),
      client.watchList({ prefix: encodeKey(['docs']) }, { signal: end.signal }),
    ];
    const expectShown = async (versionstamp: string) => {
      for (const stream of streams) {
        const { value } = await stream.next();
        expect(Buffer.from(value?.entries[0]?.versionstamp ?? []).toString('hex')).toBe(
          versionstamp,
        );
      }
    };
    await expectShown(lost.versionstamp);

    await restart(node.dataDirectory, copy);
    await expectShown(kept);
    const fresh = await issue('new');
    await expectShown(fresh.versionstamp);
    expect(fresh.versionstamp < lost.versionstamp).toBe(imports);
    expect(fresh.session).toBeGreaterThan(lost.session + 1000);
    expect(fresh.upload).toBeGreaterThan(lost.upload + 1000);
    const settle = async ({ acknowledge }: typeof lost) =>
      (await client.atomic({ checks: [], mutations: [], acknowledge })).kind;
    expect([await settle(lost), await settle(fresh)]).toEqual(['conflict', 'committed']);
    expect(await feedAfter(lost.versionstamp)).toMatchObject({ reason: 'neverReached' });
    expect(await feedAfter(kept)).toMatchObject({
      kind: 'commit',
      versionstamp: fresh.versionstamp,
    });
  },
);

test("an embedded database's directory is put back twice", async () => {
  const root = temporaryDirectory();
  const [directory, copy] = [join(root, 'data'), join(root, 'copy')];
  const versionstamps = new Set<string>();
  const write = async () => {
    await using kv = await openKv(directory);
    for (let count = 0; count < 5; count += 1)
      versionstamps.add((await kv.set(['a'], 1)).versionstamp);
  };
  await write();
  replace(copy, directory);
  for (let round = 0; round < 3; round += 1) {
    await write();
    replace(directory, copy);
  }
  expect(versionstamps.size).toBe(20);
});
