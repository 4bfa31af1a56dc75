/** A joining node finishes its first snapshot of files after a kill of either node, and after a change of leader (S-5). */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { logLines } from '../../../../base/pinned-messages.ts';
import { AdminClient } from '../../../../client/core/admin/admin-client.ts';
import { openKv } from '../../../../client/index.ts';
import { KvorumClient } from '../../../../client/transport/client.ts';
import {
  Link,
  LinkState,
  noLinkFaults,
  planJoiningNode,
} from '../../../../tools/launcher/index.ts';
import { TestCluster, TestNode, waitFor } from '../../../support/cluster/cluster-process.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { systemClock } from '../../../support/rpc/peer-nodes.ts';

const timeoutMs = 120_000;
const mib = 2 ** 20;

/** Returns the log lines of the node's current process that have this message. */
function linesOf({ process }: TestNode, message: string) {
  return process.output
    .split('\n')
    .filter((line) => line.includes(`"${message}"`))
    .map((line) => JSON.parse(line) as { index?: number; lastApplied?: number });
}

test('a snapshot outlives kills of its receiver and its sender, and a change of leader', async () => {
  const nodeOptions = ['--election-timeout=2s'];
  await using cluster = await TestCluster.start(2, { nodeOptions });
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  await using kv = await openKv({ endpoints, timeoutMs });
  const write = async (key: number): Promise<void> => {
    const commit = kv.atomic();
    for (let part = 0; part < 12; part += 1) commit.set([key, part], new Uint8Array(64_000));
    await commit.commit();
  };
  for (let key = 0; key < 64; key += 1) await write(key);
  const [sender, successor] = [await cluster.waitForLeader(), await cluster.waitForFollower()];

  const [http = 0, grpc = 0, peer = 0] = await freePorts(3);
  const admin = new AdminClient({ endpoints, timeoutMs }, { clock: systemClock });
  const client = new KvorumClient(
    { endpoints: [`127.0.0.1:${grpc}`], timeoutMs },
    { clock: systemClock },
  );
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-resumption-'));
  const forward = new LinkState({ ...noLinkFaults, msPerKiB: 0.25 });
  const link = await Link.open({ target: peer, forward, back: new LinkState() });
  const flags = [...nodeOptions, '--learner', `--advertise-peer=127.0.0.1:${link.port}`];
  const node = { name: 'n3', ports: [http, grpc, peer], members: cluster.nodes } as const;
  const joiner = new TestNode(planJoiningNode(node, directory, flags));
  const nodes = [sender, successor, joiner];
  onTestFailed(() => void process.stderr.write(nodes.map(({ log }) => log).join('\n')));
  onTestFinished(async () => {
    admin.close();
    client.close();
    await joiner.close();
    await link.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const healthAt = async (bytes: number) => {
    const probe = async () => {
      const { health } = await client.status(joiner.endpoint);
      return (health?.snapshot?.receivedBytes ?? -1) >= bytes ? health : undefined;
    };
    return await waitFor(`${bytes} bytes of a snapshot`, probe, timeoutMs, 100);
  };

  joiner.start();
  expect((await healthAt(17 * mib)).unready?.reason).toMatch(/snapshot \(.* MiB of .* left\)/);
  const [{ index } = {}] = linesOf(sender, logLines.sendingSnapshot).slice(-1);
  await joiner.kill();
  await write(0);
  joiner.start();
  expect((await healthAt(0)).snapshot?.receivedBytes).toBeGreaterThan(12 * mib);
  await healthAt(20 * mib);

  await Promise.all([joiner.kill(), sender.kill()]);
  sender.start();
  await write(1);
  const leads = async () => {
    if ((await cluster.waitForLeader()) === successor) return true;
    await admin.transferLeadership(successor.name);
    return undefined;
  };
  await waitFor('another leader', leads, timeoutMs);
  joiner.start();
  await cluster.waitForCatchUp(joiner, timeoutMs);
  expect(linesOf(joiner, logLines.snapshotInstalled)).toMatchObject([{ lastApplied: index }]);
  const isRemoved = () =>
    !readdirSync(join(sender.dataDirectory, 'state')).join().includes('outgoing');
  await waitFor('the removal of the links', () => isRemoved() || undefined, timeoutMs);
}, 400_000);
