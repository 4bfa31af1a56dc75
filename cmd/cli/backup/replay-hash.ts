/** The trial restores of `backup verify --replay`. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ReplayHash } from '../../../backup/restore/index.ts';
import type { BackupContext } from './context.ts';
import { buildState } from './restore-state.ts';

export function replayInScratch(context: BackupContext): ReplayHash {
  return async (source, goal) => {
    const path = await mkdtemp(join(tmpdir(), 'kvorum-restore-'));
    try {
      const { machine } = await buildState(
        source,
        { goal, path, onFallback: () => undefined },
        context,
      );
      const hash = machine.hashAt(machine.lastApplied);
      await machine.close();
      return hash;
    } finally {
      await rm(path, { recursive: true, force: true });
    }
  };
}
