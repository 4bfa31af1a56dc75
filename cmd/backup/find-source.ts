/** The source of a `backup` command that names none. */
import { reasonOf } from '../../base/errors.ts';
import { UsageError } from '../common/errors.ts';
import type { BackupContext } from './context.ts';

const advice = 'name a source: a file, a directory or s3://BUCKET/PREFIX';

/** Returns the target of the cluster's continuous backup. Throws `UsageError`. */
export async function findSource(context: BackupContext): Promise<string> {
  // Imported lazily, because it loads the storage engine.
  const { findStatus } = await import('../common/find-status.ts');
  const { backup } = await findStatus(context).catch((error: unknown) => {
    throw new UsageError(
      `${advice}; no node told where the continuous backup is: ${reasonOf(error)}`,
      { cause: error },
    );
  });
  if (backup === undefined) throw new UsageError(`continuous backup is off, so ${advice}`);
  context.output.note(`reading the continuous backup in ${backup.target}`);
  return backup.target;
}
