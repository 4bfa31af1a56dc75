/** Grows a node by inserts. At each size, it measures a join, a backup and a restore that are each killed halfway. */
import { statfsSync } from 'node:fs';
import { Command } from 'commander';

import { print, progress, reportTargets, table, type Target } from '../../lib/report.ts';
import { integer, positiveNumber } from '../../lib/runner.ts';
import { Processes, residentMiB } from '../processes.ts';
import { documentBytes, Documents } from '../size/documents.ts';
import { GrownNode } from '../size/grown-node.ts';

type Options = {
  readonly sizes: readonly number[];
  readonly updates: number;
  readonly budget: number;
};

const gigabyte = 1e9;
/** The node, and either a pinned state and the learner, or a backup and the restored node. */
const copiesOnDisk = 4;
const documentsPerStep = 50_000;
const sentShareMax = 1.3;
const slowdownMax = 1.5;

const times = ['join, s per GB', 'backup, s per GB', 'restore, s per GB'] as const;
const shares = ['join, sent per byte of state', 'backup, sent per byte of backup'] as const;
type Figures = Readonly<Record<(typeof times | typeof shares)[number], number>> &
  Readonly<Record<string, number>>;

async function timed<T extends object>(work: Promise<T>): Promise<T & { seconds: number }> {
  const startedAt = performance.now();
  return { ...(await work), seconds: (performance.now() - startedAt) / 1000 };
}

/** Returns the inserts per second. */
async function grow(node: GrownNode, documents: Documents, bytes: number): Promise<number> {
  const [startedAt, before] = [performance.now(), documents.count];
  for (let size = 0; size < bytes; size = await node.stateBytes()) {
    if (size > 0) progress(`${documents.count} documents, ${(size / gigabyte).toFixed(2)} GB`);
    await documents.add(documentsPerStep);
  }
  return (1000 * (documents.count - before)) / (performance.now() - startedAt);
}

async function measure(node: GrownNode, documents: Documents, updates: number): Promise<Figures> {
  const stateBytes = await node.stateBytes();
  const valueBytes = documents.count * documentBytes;
  const gigabytes = stateBytes / gigabyte;

  progress('joining');
  const joining = timed(node.join(stateBytes / 2));
  const duringJoin = await documents.updateDuring(joining, updates);
  const joined = await joining;
  await joined.remove();

  progress(`joined in ${joined.seconds.toFixed(0)} s; saving`);
  const saving = timed(node.save(valueBytes / 2));
  const duringSave = await documents.updateDuring(saving, updates);
  const saved = await saving;

  progress(`saved in ${saved.seconds.toFixed(0)} s; restoring`);
  const restored = await timed(node.restore(stateBytes / 2));
  progress(`restored in ${restored.seconds.toFixed(0)} s; comparing`);
  await documents.compare(restored.kv, saved.versionstamp);
  await restored.remove();

  return {
    'state, GB': gigabytes,
    'values, GB': valueBytes / gigabyte,
    'backup, GB': saved.bytes / gigabyte,
    'join, s per GB': joined.seconds / gigabytes,
    'backup, s per GB': saved.seconds / gigabytes,
    'restore, s per GB': restored.seconds / gigabytes,
    'join, sent per byte of state': joined.sentBytes / stateBytes,
    'backup, sent per byte of backup': saved.sentBytes / saved.bytes,
    'updates per second': Math.min(duringJoin.perSecond, duringSave.perSecond),
    'slowest update, ms': Math.max(duringJoin.slowestMs, duringSave.slowestMs),
  };
}

function targetsOf(first: Figures, all: readonly Figures[]): readonly Target[] {
  return [
    ...shares.map((name) => ({
      text: `${name}: at most ${sentShareMax}`,
      isMet: all.every((each) => each[name] <= sentShareMax),
    })),
    ...times.map((name) => ({
      text: `${name}: at most ${slowdownMax} times that of the first size`,
      isMet: all.every((each) => each[name] <= slowdownMax * first[name]),
    })),
  ];
}

async function main({ sizes, updates, budget }: Options): Promise<void> {
  await using processes = new Processes();
  const { bavail, bsize } = statfsSync(processes.folder('.'));
  const needed = copiesOnDisk * Math.max(...sizes);
  if (bavail * bsize < needed * gigabyte) command.error(`TMPDIR needs ${needed} GB of free space`);
  const node = new GrownNode(processes, [`--memory-budget=${budget}MiB`]);
  const documents = new Documents(processes.own(await node.openKv()));
  let peakMiB = 0;
  const sampler = setInterval(() => {
    peakMiB = Math.max(peakMiB, residentMiB(node.pid, 'RssAnon'));
  }, 200);
  processes.own({ close: () => clearInterval(sampler) });
  const all: Figures[] = [];
  for (const size of sizes) {
    const figures = {
      'inserts per second': await grow(node, documents, size * gigabyte),
      ...(await measure(node, documents, updates)),
      'peak MiB, without mapped files': peakMiB,
    };
    all.push(figures);
    const rows = Object.entries(figures).map(([name, value]) => [
      name,
      value.toFixed(value < 100 ? 2 : 0),
    ]);
    print(`${table([`${documents.count} documents`, 'seen'], rows)}\n`);
  }
  print('No write failed, and each restore equals the data at its versionstamp.');
  if (all[0] !== undefined) reportTargets(targetsOf(all[0], all));
  reportTargets([{ text: 'the memory budget holds', isMet: peakMiB <= budget }]);
}

export const command: Command = new Command()
  .option(
    '--sizes <list>',
    'of the state on disk, in GB',
    (text) =>
      text
        .split(',')
        .map(positiveNumber)
        .toSorted((a, b) => a - b),
    [1, 10],
  )
  .option('--updates <n>', 'per second, during the join and the backup', integer(), 500)
  .option('--budget <MiB>', 'memory budget of each node', integer(256), 1024)
  .action(main);
