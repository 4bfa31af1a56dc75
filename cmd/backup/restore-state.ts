/** Builds the restored state on disk, from other archives if one of the first choice is damaged or gone. */
import { BackupError } from '../../storage/backup/index.ts';
import { replay, replaySizes } from '../../storage/backup/restore/index.ts';
import type { Goal, RestoredState } from '../../storage/backup/restore/index.ts';
import { openEngines } from '../../node/index.ts';
import { NodeDisk } from '../../storage/index.ts';
import type { BackupContext } from './context.ts';
import type { FoundSource } from './restore-source.ts';

/** These concern one archive, not the whole store. */
const damageCodes = new Set(['CORRUPTION', 'NOT_FOUND', 'IO']);

type Job = {
  readonly goal: Goal;
  /** A missing or empty directory. */
  readonly path: string;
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
  const directory = await openEngines(job.path, { disk, clock }, replaySizes);
  try {
    return await replay(source, job.goal, { directory, clock, signal });
  } catch (error) {
    const isDamage = error instanceof BackupError && damageCodes.has(error.code);
    if (!isDamage || source.fallBack === undefined) throw error;
    const next = source.fallBack(error);
    job.onFallback(error);
    await disk.removeDirectory(job.path);
    return await buildState(next, job, context);
  }
}
