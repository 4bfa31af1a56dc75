/** Declares the `backup` commands. Each loads its action when it runs. */
import { Command } from 'commander';
import type { RunBackup } from './context.ts';
import { startCommand, stopCommand } from './continuous-commands.ts';

export function backupCommand(run: RunBackup): Command {
  const backup = new Command('backup').description('save, verify, list and restore backups');
  const commands: readonly ((run: RunBackup) => Command)[] = [startCommand, stopCommand];
  for (const declare of commands) backup.addCommand(declare(run));
  return backup;
}
