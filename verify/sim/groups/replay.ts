/** Builds a state from simulated backups, with the replay of `kvorum restore`. */
import { asLogIndex, asTerm, asWallMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import { silentLogger as logger } from '../../../base/logger.ts';
import {
  replay,
  type RestoredState,
  type RestoreSource,
} from '../../../storage/backup/restore/index.ts';
import {
  Generations,
  stateDirectory,
  type Engine,
  type KvStateMachine,
} from '../../../storage/index.ts';
import { SimDisk } from '../disk/sim-disk.ts';
import { SimEngine } from '../disk/sim-engine.ts';
import { nodeDirectory } from '../node/addresses.ts';
import { restorableFrom } from '../oracle/backup-checker.ts';
import type { SimObject } from '../world/backup-folder.ts';

export const statePath = stateDirectory(nodeDirectory);

export function enginesOn(disk: SimDisk): (directory: string) => Promise<Engine> {
  return async (directory) => await SimEngine.open({ directory, isBarrierOn: true }, disk);
}

export async function openStateDirectory(disk: SimDisk): Promise<Generations> {
  return await Generations.open(
    { directory: statePath },
    { disk, openEngine: enginesOn(disk), logger },
  );
}

/** Begins with the oldest full backup that reaches `index`, so that the replay covers as many entries as possible. */
export async function replayBackup(
  objects: readonly SimObject[],
  index: number,
  clock: Clock,
): Promise<KvStateMachine> {
  return (await restoreState(objects, index, clock, new SimDisk(0))).machine;
}

export async function restoreState(
  objects: readonly SimObject[],
  index: number,
  clock: Clock,
  disk: SimDisk,
): Promise<RestoredState> {
  const sorted = objects.toSorted((a, b) => a.first - b.first);
  const segments = sorted.filter(({ kind, first }) => kind === 'log' && first <= index);
  const { state } =
    sorted.find((each) => each.kind === 'full' && restorableFrom([each, ...segments]).has(index)) ??
    {};
  invariant(state !== undefined, 'the caller has chosen a restorable index');
  const { header, records } = state;
  const archive = { isEncrypted: false, close: async () => await Promise.resolve() };
  const source: RestoreSource = {
    openFull: async () =>
      await Promise.resolve({ ...archive, kind: 'full', header, batches: once(records) }),
    *openSegments() {
      for (const { name, first, last, segment } of segments) {
        if (segment === undefined || last.index <= header.mark.index) continue;
        const { entries, ...proof } = segment;
        const range = {
          first: { index: asLogIndex(first), time: asWallMs(entries[0]?.stampedAt ?? 0) },
          last: {
            index: last.index,
            term: asTerm(entries.at(-1)?.term ?? 0),
            time: asWallMs(last.timeMs),
          },
        };
        const own = { ...header, ...proof, ...range, kind: 'log' } as const;
        yield { ...archive, kind: 'log', name, header: own, batches: once(entries) };
      }
    },
  };
  const deps = {
    directory: await openStateDirectory(disk),
    clock,
    signal: new AbortController().signal,
  };
  return await replay(source, { kind: 'versionstamp', index, order: 0 }, deps);
}

async function* once<Batch>(batch: Batch): AsyncGenerator<Batch> {
  yield await Promise.resolve(batch);
}
