/**
 * What a hint may suggest. People run a suggestion without reading it, so a command or flag is suggested only if it is
 * listed here as changing no data.
 */
import type { Command } from 'commander';

const readOnlyCommands: ReadonlySet<string> = new Set([
  'backup list',
  'backup verify',
  'cluster regions',
  'cluster safe-to-stop',
  'completion',
  'console',
  'db list',
  'doctor',
  'export',
  'group list',
  'help',
  'index list',
  'index verify',
  'issuer list',
  'kv blob get',
  'kv count',
  'kv get',
  'kv history',
  'kv list',
  'kv size',
  'kv watch',
  'kv watch-list',
  'members',
  'queue dlq list',
  'queue length',
  'queue peek',
  'queue schedule list',
  'queue schedule runs',
  'queue stats',
  'signing-key list',
  'sim',
  'status',
  'token list',
  'top',
]);

/** The flags that neither confirm, force nor widen what a command changes, and that delete nothing. */
const harmlessFlags: ReadonlySet<string> = new Set(
  `--algorithm --at --audience --base-port --config --console-port --cors-origins --days --decimal --delay --depth --dir
  --dry-run --encoding --encrypt-to --exactly-once --expiry-field --field --format --from-file --group --groups --help --identity --key
  --label --leading-parts --max-in-flight --no-console --no-wait --nodes --on --ordering-key --print-config --quoting
  --read-only --records --region --regions --san --seed --separator --source-token-file --source-wait --time-zone --topic --type
  --unique --value-field --verify --wait --where`.split(/\s+/),
);

/** These settings remove a member, or begin a new cluster. */
const forcefulSettings: ReadonlySet<string> = new Set([
  '--replace',
  '--auto-heal',
  '--replace-dead-after',
  '--bootstrap',
]);

/** Returns the words after `kvorum`, such as `kv get`. */
export function pathOf(command: Command): string {
  return command.parent === null ? '' : `${pathOf(command.parent)} ${command.name()}`.trim();
}

/** A command with subcommands only prints its help. */
export function isReadOnly(command: Command): boolean {
  return command.commands.length > 0 || readOnlyCommands.has(pathOf(command));
}

/** Whether a hint may offer `word`, which is a subcommand or a flag of `command`. */
export function maySuggest(command: Command, word: string): boolean {
  if (!word.startsWith('-'))
    return command.commands.some((child) => child.name() === word && isReadOnly(child));
  const isGlobal = command.options.every(({ long }) => long !== word);
  // `export --yes` overwrites a file.
  return isGlobal || harmlessFlags.has(word) || (isReadOnly(command) && word !== '--yes');
}

export function maySuggestSetting(flag: string): boolean {
  return !forcefulSettings.has(flag);
}
