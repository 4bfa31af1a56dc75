/** Checks that the replay of a group's backup gives the records of a running node (Z-11). */
import { reasonOf } from '../../../base/errors.ts';
import type { Entry } from '../../../raft/index.ts';
import { ViewEndedError, type KvStateMachine } from '../../../storage/index.ts';
import type { NodeProcess } from '../node/node-process.ts';
import { isChange } from '../oracle/backup-checker.ts';
import { clientClock } from '../workload/client-channel.ts';
import { replayBackup } from './replay.ts';
import { commandOf } from './steps.ts';
import type { World } from './world.ts';

const pollMs = 100;

type State = { readonly index: number; readonly records: ReadonlyMap<string, string> };

export function clusterIdIn({ groups }: NodeProcess): string {
  return groups.context.deps.clusterId;
}

export class ReplayChecker {
  readonly #world: World;
  /** By cluster id and index. A group that was put back overwrites the entries that it has lost. */
  readonly #logs = new Map<string, Map<number, Entry>>();

  constructor(world: World) {
    this.#world = world;
  }

  onApplied(process: NodeProcess, entries: readonly Entry[]): void {
    const log = this.#logOf(process);
    for (const entry of entries) log.set(entry.index, entry);
  }

  /** Waits until the backup has the node's last change. The caller limits the time. */
  async check(process: NodeProcess): Promise<void> {
    const { cluster, findings, count } = this.#world;
    const { name } = process.groups.context.own;
    for (; ; await cluster.scheduler.sleep(pollMs)) {
      const live = await readState(process.stateMachine);
      const { restorable, history = 1 } = process.backup.status ?? {};
      if (restorable === undefined || restorable.index > live.index) continue;
      const rest = [...this.#logOf(process).values()].filter(
        ({ index }) => index > restorable.index && index <= live.index,
      );
      if (rest.some((entry) => isChange(commandOf(entry)))) continue;
      const { received } = cluster.backupStore.folderOf(clusterIdIn(process), history);
      const problem = await replayBackup(
        received,
        restorable.index,
        clientClock(cluster.scheduler),
      ).then(async (machine) => {
        machine.apply(rest);
        const replayed = await readState(machine);
        await machine.close();
        return findDifference(live, replayed);
      }, reasonOf);
      if (problem !== undefined) findings.report('replay', `the backup of ${name}: ${problem}`);
      return count('backups replayed');
    }
  }

  #logOf(process: NodeProcess): Map<number, Entry> {
    return this.#logs.getOrInsertComputed(clusterIdIn(process), () => new Map());
  }
}

function findDifference(live: State, replayed: State): string | undefined {
  const key = [...live.records.keys(), ...replayed.records.keys()].find(
    (each) => live.records.get(each) !== replayed.records.get(each),
  );
  return key && `the record ${JSON.stringify(key)} differs at entry ${live.index}`;
}

/** A checkpoint may end the view of a simulated node, and the read then starts again. */
async function readState(machine: KvStateMachine): Promise<State> {
  for (;;) {
    const view = machine.openRecords();
    const records = new Map<string, string>();
    try {
      for await (const batch of view.read({ batchBytes: 64 * 1024 }))
        for (const [key, record] of batch) records.set(key, record);
      return { index: view.mark.index, records };
    } catch (error) {
      if (!(error instanceof ViewEndedError)) throw error;
    } finally {
      view.close();
    }
  }
}
