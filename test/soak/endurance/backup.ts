/** The continuous backup, and the final comparisons with the model. */
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { elapsedSince } from '../../../scripts/lib/report.ts';
import type { Cluster } from './cluster.ts';
import { checkContents } from './model.ts';
import type { Item, Model } from './model.ts';
import type { Run } from './run.ts';
import type { Message } from './workload.ts';

const readMsMax = 60_000;

type Status = {
  readonly backup?: {
    readonly restorable: { readonly versionstamp: string } | null;
    readonly gaps: readonly unknown[];
  } | null;
};
type QueueStats = readonly { readonly topic: string; readonly messages: number }[];

export function targetOf(run: Run): string {
  return join(run.directory, 'backup');
}

/** The target holds about three minutes of log, and a restore replays about one. */
export async function startBackup(run: Run, cluster: Cluster): Promise<void> {
  await cluster.cli('backup', 'start', targetOf(run), '--every=1m', '--keep=2m');
}

/** Stops the backup once it has every commit so far. */
export async function finishBackup(run: Run, cluster: Cluster, kv: Kv): Promise<void> {
  const last = await kv.atomic().delete(['end']).commit({ timeoutMs: readMsMax });
  if (!last.ok) throw new Error('the last commit failed');
  await cluster.waitFor('the backup of the last commit', async () => {
    // The command fails while a node catches up.
    const status = await cluster.cli('status', '--output=json').catch(() => '{}');
    const { backup } = JSON.parse(status) as Status;
    if ((backup?.restorable?.versionstamp ?? '') < last.versionstamp) return false;
    run.log(`the backup has the last commit; status lists ${backup?.gaps.length} gaps`);
    return true;
  });
  await cluster.cli('backup', 'stop');
}

export async function verifyAndRestore(run: Run, restored: Cluster): Promise<void> {
  const timed = async (verb: string, ...flags: readonly string[]): Promise<void> => {
    const startedAt = performance.now();
    const output = await restored.cli('backup', verb, targetOf(run), ...flags);
    run.log(`backup ${verb} passed in ${elapsedSince(startedAt)}:\n${output}`);
  };
  await timed('verify').catch((error: unknown) => {
    // The faults of a soak may leave gaps. `verify` names them only if every object is intact.
    if (!String(error).includes('\n  gap: from')) run.report([String(error)]);
  });
  await timed('restore', `--data=${restored.nodes[0]?.directory}`);
}

/** Consumes the cluster's messages. */
export async function compareWithModel(run: Run, cluster: Cluster, model: Model): Promise<void> {
  await using kv = await openKv({ endpoints: cluster.endpoints, timeoutMs: readMsMax });
  const items: Item[] = [];
  let bytes = 0;
  const add = (name: string, value: Uint8Array): void => {
    items.push([name, crc32(value)]);
    bytes += value.length;
  };
  for await (const { key, value } of kv.list<Uint8Array>({ prefix: [] }, { batchSize: 500 })) {
    if (key[0] !== 'blob') add(key.join('/'), value);
    // Longer keys are the chunks of a small blob.
    else if (key.length === 2)
      add(key.join('/'), (await kv.getBlob(key)).value ?? new Uint8Array());
  }
  const entries = items.length;
  const stats = await cluster.cli('queue', 'stats', '--output=json');
  for (const { topic, messages } of JSON.parse(stats) as QueueStats) {
    await using queue = kv.queue<Message>({ topic });
    for (let left = messages; left > 0;) {
      const message = await queue.receive({ timeoutMs: readMsMax });
      if (!(await message.accept())) continue;
      add(...message.value);
      left -= 1;
    }
  }
  const violations = checkContents(model, items);
  run.report(violations.map((text) => `the ${cluster.name} cluster has ${text}`));
  run.log(
    `the ${cluster.name} cluster ${violations.length === 0 ? 'equals' : 'differs from'} the model: ${entries} entries and blobs, ` +
      `${items.length - entries} messages, ${Math.round(bytes / 1e6)} MB; ${model.uncertain.size} items had an unknown outcome`,
  );
}
