/** The trial restores of `backup verify --replay`. */
import type { ReplayHash } from '../../storage/backup/restore/index.ts';
import type { BackupContext } from './context.ts';
import { inTemporaryDirectory } from './restore/directories.ts';
import { buildState } from './restore/state.ts';

export function replayInScratch(context: BackupContext): ReplayHash {
  return async (source, goal) =>
    await inTemporaryDirectory(async (path) => {
      const { machine } = await buildState(
        source,
        { goal, path, onFallback: () => undefined },
        context,
      );
      const hash = machine.hashAt(machine.lastApplied);
      await machine.close();
      return hash;
    });
}
