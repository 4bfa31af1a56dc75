/** Compares the replay of many small segments from a distant store with fetching them one by one. */
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';

import { formatSeconds } from '../../../base/format.ts';
import { openBackupRepository } from '../../../storage/backup/continuous/index.ts';
import { listRepository } from '../../../storage/backup/index.ts';
import { planGoal, replay, sourceOfPlan } from '../../../storage/backup/restore/index.ts';
import { DirectoryStore } from '../../../storage/backup/stores/directory-store.ts';
import type { ObjectReader } from '../../../storage/backup/stores/store.ts';
import { asClusterId, asLogIndex } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { openEngines } from '../../../node/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { NodeDisk } from '../../../storage/index.ts';
import { passOrMiss, print, progress } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { clock } from '../load/grpc-load.ts';
import { timeOf } from '../load/kv-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes } from '../processes.ts';
import { entryWith, openStateMachine } from '../state-machine.ts';

type Options = { readonly segments: number; readonly latency: number };

const { signal } = new AbortController();
const disk = new NodeDisk();

/** Writes a full backup, and segments of one commit each. */
async function fill(target: string, statePath: string, segments: number): Promise<void> {
  const stateMachine = await openStateMachine(statePath);
  const clusterId = asClusterId('a'.repeat(32));
  const repository = await openBackupRepository(
    { target, recipients: [], clusterId, stateMachine, clock },
    {},
  );
  const value = { bytes: new Uint8Array(valueBytes), encoding: 'bytes' } as const;
  for (let number = 0; number <= segments; number += 1) {
    const mutations = [{ kind: 'set', key: encodeKey([number]), value }] as const;
    const index = asLogIndex(number + 1);
    const entries = [entryWith(index, mutations)];
    stateMachine.apply(entries);
    if (number === 0) await repository.putFull(signal, () => undefined);
    else await repository.putSegment({ entries, hash: stateMachine.hashAt(index) }, signal);
  }
  await stateMachine.close();
}

async function main({ segments, latency }: Options): Promise<void> {
  await using processes = new Processes();
  const near = new DirectoryStore(processes.folder('backups'));
  progress(`writing ${segments} segments`);
  await fill(near.locate(''), processes.folder('state'), segments);
  const objects = await listRepository(near);
  const contents = new Map<string, Uint8Array>();
  for (const { name } of objects) contents.set(name, await buffer(near.get(name)));
  const store: ObjectReader = {
    locate: (name) => name,
    async *get(name) {
      yield await sleep(latency, contents.get(name) ?? new Uint8Array());
    },
  };
  const goal = { kind: 'end' } as const;
  const { plan } = planGoal(objects, goal);
  invariant(plan?.segments.length === segments, 'the plan has every segment');
  progress('replaying, then fetching one by one');
  const replayed = await timeOf(async () => {
    const directory = await openEngines(processes.folder('restored'), { disk, clock });
    const source = sourceOfPlan(plan, { store, identities: [], signal });
    await (await replay(source, goal, { directory, clock, signal })).machine.close();
  });
  const fetched = await timeOf(async () => {
    for (const { name } of plan.segments) await buffer(store.get(name));
  });
  const ratio = fetched / replayed;
  print(
    `replay ${formatSeconds(replayed)}, one by one ${formatSeconds(fetched)}: ${ratio.toFixed(1)} times as fast (at least 10: ${passOrMiss(ratio >= 10)})`,
  );
}

export const command = new Command()
  .option('--segments <n>', 'of one commit each', integer(), 3600)
  .option('--latency <time>', 'of each request to the store', duration, 30)
  .action(main);
