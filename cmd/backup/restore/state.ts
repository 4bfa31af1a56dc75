/** Builds the restored state on disk, from other archives if one of the first choice is damaged or gone. */
import { BackupError } from '../../../storage/backup/index.ts';
import { replay, replayOptions, replaySizes } from '../../../storage/backup/restore/index.ts';
import type { Goal, RestoredState } from '../../../storage/backup/restore/index.ts';
import { openEngines } from '../../../node/index.ts';
import { KvStateMachine, NodeDisk, type Engine } from '../../../storage/index.ts';
import type { BackupContext } from '../context.ts';
import type { FoundSource } from './source.ts';
import type { RestoreJournal } from './journal.ts';
import { silentLogger } from '../../../base/logger.ts';

/** These concern one archive, not the whole store. */
const damageCodes = new Set(['CORRUPTION', 'NOT_FOUND', 'IO']);

type Job = {
  readonly goal: Goal;
  /** Emptied first, unless `journal` can continue there. */
  readonly path: string;
  readonly journal?: RestoreJournal | undefined;
  readonly onFallback: (damage: BackupError) => void;
};

export async function buildState(
  source: FoundSource,
  job: Job,
  context: Pick<BackupContext, 'clock' | 'signal' | 'io'>,
): Promise<RestoredState> {
  const { clock, signal, io } = context;
  for (const warning of source.warnings ?? []) io.writeError(`warning: ${warning}\n`);
  const disk = new NodeDisk();
  try {
    const full = await source.openFull();
    try {
      const journal = await job.journal?.beginReplay(full.header, [job.goal, source.isStepwise]);
      if (journal === undefined) await disk.removeDirectory(job.path);
      const directory = await openEngines(job.path, { disk, clock }, replaySizes);
      const opened = { ...source, openFull: async () => await Promise.resolve(full) };
      return await replay(opened, job.goal, { directory, clock, signal, journal });
    } finally {
      await full.close();
    }
  } catch (error) {
    const isDamage = error instanceof BackupError && damageCodes.has(error.code);
    if (!isDamage || source.fallBack === undefined) throw error;
    const next = source.fallBack(error);
    job.onFallback(error);
    return await buildState(next, job, context);
  }
}

/** Opens a state that was built before. `edit` runs first. */
export async function reopenState(
  path: string,
  clock: BackupContext['clock'],
  edit?: (engine: Engine) => Promise<void>,
): Promise<KvStateMachine> {
  const directory = await openEngines(path, { disk: new NodeDisk(), clock }, replaySizes);
  try {
    await edit?.(directory.engine);
    return await KvStateMachine.open(replayOptions, {
      directory,
      clock,
      logger: silentLogger,
      onFatal: () => undefined,
    });
  } catch (error) {
    await directory.close();
    throw error;
  }
}
