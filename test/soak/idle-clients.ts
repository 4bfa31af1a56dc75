/**
 * Lets each real client watch a key through a silence longer than a test may take. The watch must deliver the next write, and the
 * client must request metadata at most twice a minute meanwhile.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { clients } from '../system/clients/case.ts';
import type { Client } from '../system/clients/case.ts';
import { InteractiveClient } from '../system/clients/dialogue/interactive-client.ts';
import type { TestCluster } from '../support/cluster/cluster-process.ts';
import { clusterToken, startKvCluster } from '../support/cluster/kv-cluster.ts';
import { MetadataServer } from '../support/net/metadata-server.ts';
import { fail, print } from '../../scripts/lib/report.ts';
import { positiveNumber } from '../../scripts/lib/runner.ts';

const minuteMs = 60_000;
const deliveryMsMax = 10_000;
/** Deno requests metadata twice when it opens a database, and once a minute after that. */
const requestsAtOpening = 2;

async function idle(cluster: TestCluster, client: Client, minutes: number): Promise<void> {
  const { httpUrl } = await cluster.waitForFollower();
  const endpoints = [{ url: `${httpUrl}/v2`, consistency: 'strong' }] as const;
  await using metadata = await MetadataServer.open(httpUrl, clusterToken, endpoints);
  await using watcher = new InteractiveClient(client, { path: metadata.url, token: clusterToken });
  await watcher.send({ kind: 'set', key: client, value: 'before' });
  await watcher.send({ kind: 'watch', key: client });
  await sleep(minutes * minuteMs);
  const requests = metadata.requests;
  // Writes on another connection, so that the watcher's stays idle.
  await using writer = new InteractiveClient(client, { path: httpUrl, token: clusterToken });
  const next = watcher.send({ kind: 'next' });
  await writer.send({ kind: 'set', key: client, value: 'after' });
  const event = await Promise.race([next, sleep(deliveryMsMax)]);
  const text = `${client}: ${requests} metadata requests in ${minutes} minutes; received ${JSON.stringify(event)}`;
  if (event?.value === 'after' && requests <= requestsAtOpening + 2 * minutes) print(text);
  else fail(text);
}

export const command = new Command()
  .option('--minutes <n>', 'length of the silence', positiveNumber, 11)
  .action(async ({ minutes }: { readonly minutes: number }) => {
    await using cluster = await startKvCluster();
    await Promise.all(clients.map(async (name) => await idle(cluster, name, minutes)));
  });
