/** Builds the restored state on disk, from another full backup if the first choice is damaged. */
import { BackupError } from '../../../backup/index.ts';
import { replay } from '../../../backup/restore/index.ts';
import type { Goal, RestoredState } from '../../../backup/restore/index.ts';
import { openEngines } from '../../../node/index.ts';
import { NodeDisk } from '../../../storage/index.ts';
import type { BackupContext } from './context.ts';
import type { FoundSource } from './restore-source.ts';

type Job = {
  readonly goal: Goal;
  /** A missing or empty directory. */
  readonly path: string;
  readonly onFallback: (damage: BackupError) => void;
};

export async function buildState(
  source: FoundSource,
  job: Job,
  context: Pick<BackupContext, 'clock' | 'signal'>,
): Promise<RestoredState> {
  const { clock, signal } = context;
  const disk = new NodeDisk();
  const directory = await openEngines(job.path, { disk, clock });
  const progress = { isPastFull: false };
  const openSegments: FoundSource['openSegments'] = () => {
    progress.isPastFull = true;
    return source.openSegments();
  };
  try {
    return await replay({ ...source, openSegments }, job.goal, { directory, clock, signal });
  } catch (error) {
    const isDamage = error instanceof BackupError && error.code === 'CORRUPTION';
    // An older full backup would need a damaged segment too.
    if (!isDamage || progress.isPastFull || source.fallBack === undefined) throw error;
    const next = source.fallBack(error);
    job.onFallback(error);
    await disk.removeDirectory(job.path);
    return await buildState(next, job, context);
  }
}
