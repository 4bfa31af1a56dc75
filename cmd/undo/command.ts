/** Declares `kvorum undo`. It loads its action when it runs. */
import { Command, Option } from 'commander';
import type { RunBackup } from '../backup/context.ts';
import { identityOption } from '../backup/key-options.ts';
import { choiceOption } from '../common/choice-option.ts';
import type { RawUndoOptions } from './undo.ts';

const help = `
The command needs continuous backup, which it replays in TMPDIR. It undoes each commit with all its keys, also those outside
the prefix. A commit stays if one of its keys was written since; the exit code is then 4. If the command is interrupted,
repeat it. --verbose lists more keys.

Examples:
  kvorum kv history --prefix orders/
  kvorum undo --prefix orders/ --from 14:03 --to 14:05 --only deletes
  kvorum undo --prefix users/ --from 20m --to 15m --dry-run
  kvorum undo --key settings --from 5m --to now`;

export function undoCommand(run: RunBackup): Command {
  return new Command('undo')
    .description('take back the commits of a span of time, and keep every later write')
    .option('--prefix <prefix>', 'undo the commits that changed a key under this prefix')
    .addOption(
      new Option('--key <key>', 'undo the commits that changed this key').conflicts('prefix'),
    )
    .requiredOption('--from <time>', 'the start of the span: 14:03, "10m ago", 2030-01-31T14:03Z')
    .requiredOption('--to <time>', 'the end of the span, exclusive; or now')
    .addOption(
      choiceOption('--only <kind>', 'only commits that deleted, or set, such a key', [
        'deletes',
        'sets',
      ]),
    )
    .option('--partial', 'if a commit must stay for some of its keys, still undo its other keys')
    .option(
      '--source <repository>',
      "where this machine finds the continuous backup (default: the cluster's target)",
    )
    .addOption(identityOption())
    .option('--dry-run', 'show the preview, and change nothing')
    .option('--yes', 'do not ask before writing')
    .addHelpText('after', help)
    .action(async (options: RawUndoOptions, command: Command) => {
      const { undo } = await import('./undo.ts');
      await run(command, async (context) => await undo(context, options));
    });
}
