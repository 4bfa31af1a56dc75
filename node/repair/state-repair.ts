/** What a node does about damage between two runs: it restores its tables, or waits for a better state (S-15). */
import { pause } from '../../base/clock.ts';
import { fetchRecord } from '../../rpc/index.ts';
import type { CallPeer } from '../../rpc/index.ts';
import {
  findRebuildSources,
  isSalvaging,
  lockDirectory,
  OutdatedStateError,
  repairTables,
  setStateSuspect,
  UnrepairableError,
} from '../../storage/index.ts';
import type { CorruptionError, RebuildSources, RecordCopy } from '../../storage/index.ts';
import { DataDirectory } from '../data-directory.ts';
import type { DataDirectoryDeps } from '../data-directory.ts';
import { isHealthyQuorum } from './outdated-state.ts';
import { leaderlessMsMax } from './rebuild.ts';

const retryMs = 1000;

type Options = {
  readonly directory: string;
  readonly name: string;
  readonly damage: CorruptionError;
  /** False if repairs in place keep failing to last. */
  readonly mayRestore: boolean;
  /** Waits for a better state without end, and deletes a state that leaves no room for the next (S-18). */
  readonly autoHeal?: boolean;
  /** Records that peers sent earlier. They may all be closed now, for repairs of their own. */
  readonly copies?: ReadonlyMap<string, string>;
};

type Deps = Omit<DataDirectoryDeps, 'opened'> & {
  readonly callPeer: CallPeer;
  readonly signal: AbortSignal;
};

/**
 * Returns the number of restored blocks; 0 if the state was given up, is only outdated, or `signal` aborted.
 * The node must be closed.
 * Rejects with `UnrepairableError`, leaving the state in place.
 */
export async function repairState(options: Options, deps: Deps): Promise<number> {
  const { directory, name, damage } = options;
  let isDispensable = false;
  if (!(await isSalvaging(directory, deps.disk))) {
    const unlock = await lockDirectory(directory, deps.disk);
    try {
      if (!(damage instanceof OutdatedStateError))
        await setStateSuspect(directory, deps.disk, true);
      const sources = await findRebuildSources(options, deps);
      const isDamaged = sources !== undefined && !(damage instanceof OutdatedStateError);
      const count = isDamaged ? await restoreOrWait(options, sources, deps) : 0;
      // A repair in place has verified all tables.
      if (count > 0) await setStateSuspect(directory, deps.disk, false);
      if (count > 0 || deps.signal.aborted) return count;
      if (options.autoHeal === true && sources !== undefined)
        isDispensable = isHealthyQuorum(await askVoters(sources, '', deps));
    } finally {
      await unlock();
    }
  }
  await DataDirectory.repair({ directory, name, isDispensable }, damage, deps);
  return 0;
}

async function askVoters(
  { clusterId, nodeId, voters }: RebuildSources,
  key: string,
  deps: Deps,
): Promise<readonly (RecordCopy | undefined)[]> {
  return await Promise.all(
    voters.map(async (address) => await fetchRecord({ address, clusterId, nodeId, key }, deps)),
  );
}

async function restoreOrWait(
  options: Options,
  sources: RebuildSources,
  deps: Deps,
): Promise<number> {
  const { clock, logger, signal } = deps;
  const { voters, isLogWhole } = sources;
  const copiesOf = async (key: string): Promise<readonly string[]> =>
    [{ stored: options.copies?.get(key) }, ...(await askVoters(sources, key, deps))].flatMap(
      (copy) => copy?.stored ?? [],
    );
  const restore = async (): Promise<number> =>
    options.mayRestore ? await repairTables(options.directory, { ...deps, copiesOf }) : 0;
  const isBetterAtHand = async (): Promise<boolean> =>
    (await askVoters(sources, '', deps)).some((copy) => copy?.isHealthy === true);

  const count = await restore();
  if (count > 0 || isLogWhole || voters.length === 0 || (await isBetterAtHand())) return count;
  logger.error(
    { err: options.damage, waitsFor: 'a voter with an intact state, because its own is damaged' },
    'keeping the damaged state until a peer has a better one',
  );
  const waitMs = options.autoHeal === true ? Infinity : leaderlessMsMax;
  for (const endsAt = clock.monotonic() + waitMs; clock.monotonic() < endsAt;) {
    await pause(clock, retryMs);
    if (signal.aborted) return 0;
    if (await isBetterAtHand()) return await restore();
  }
  throw new UnrepairableError(
    `${options.damage.message.replace(/\.$/, '')}. For ${leaderlessMsMax / 60_000} minutes no other voter had an intact state, so this ` +
      'one is left in place; see "The state is damaged" in docs/operations/runbook.md.',
  );
}
