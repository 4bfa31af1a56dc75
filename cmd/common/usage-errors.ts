/** Explains a command line that commander rejects, and formats any failure for stderr. */
import type { Command, CommanderError } from 'commander';
import { exitCodes } from '../exit-codes.ts';
import type { Failure } from './errors.ts';
import { isReadOnly, maySuggest, pathOf } from './hints.ts';

/** What users of etcdctl and similar tools type, and Kvorum's word for it. */
const otherSpellings: readonly (readonly [RegExp, string])[] = [
  [/^members? (add|remove|replace|promote|demote)$/, 'cluster $1'],
  [/^(?:members?|cluster) (?:rm|delete)$/, 'cluster remove'],
  [/^(?:member|members? (?:list|ls)|cluster (?:members|list))$/, 'members'],
  [/^(?:(?:endpoint|cluster|backup) (?:status|health)|health)$/, 'status'],
  [/^(?:cluster )?move-leader$/, 'cluster transfer-leader'],
  [/^(regions|prefer-leader|read-leases|recover)$/, 'cluster $1'],
  [/^(get|set|delete|list|watch)$/, 'kv $1'],
  [/^(?:kv )?put$/, 'kv set'],
  [/^(?:kv )?(?:del|rm)$/, 'kv delete'],
  [/^(?:kv )?txn$/, 'kv atomic'],
  [/^(?:queues|queues? (?:list|ls|status))$/, 'queue stats'],
  [/^(kv|db|token|index|group|backup|issuer|signing-key) ls$/, '$1 list'],
  [/^(?:(?:db|snapshot) )?restore$/, 'backup restore'],
  [/^snapshot(?: save)?$/, 'backup save'],
  [/^version$/, '--version'],
  [/^(?:cluster )?(?:upgrade|update)$/, 'help upgrade'],
];
const otherFlags = new Map([
  ['--cacert', '--tls-ca'],
  ['--command-timeout', '--timeout'],
  ['--write-out', '--output'],
  ['-w', '--output'],
  ['-o', '--output'],
]);

/** Formats a commander error as one line that points to the right spelling or the relevant help. */
export function describeUsageError(error: CommanderError, program: Command): Failure {
  const message = findOtherSpelling(program, program.args) ?? rewrite(error, program);
  return { code: 'USAGE', message, exitCode: exitCodes.usage };
}

/** For a command that changes data, the hint leads to its help. */
export function findOtherSpelling(program: Command, words: readonly string[]): string | undefined {
  for (const typed of [words.slice(0, 2).join(' '), words[0] ?? '']) {
    const found = otherSpellings.find(([pattern]) => pattern.test(typed));
    if (found === undefined) continue;
    const meant = typed.replace(...found);
    const advice = isReadOnly(findCommand(program, meant.split(' ')))
      ? 'use kvorum'
      : 'see kvorum help';
    return `unknown command '${typed}'; ${advice} ${meant}`;
  }
  return undefined;
}

function rewrite(error: CommanderError, program: Command): string {
  const flag = /unknown option '([^'=]+)/.exec(error.message)?.[1] ?? '';
  if (otherFlags.has(flag)) return `unknown option '${flag}'; use ${otherFlags.get(flag)}`;
  const command = findCommand(program, program.args);
  const [, problem = '', closest = ''] =
    /^(?:error: )?(.*?)\.?(?:\n\(Did you mean (?:one of )?([^\n]*)\?\))?$/s.exec(error.message) ??
    [];
  const offered = closest.split(', ').filter((word) => word !== '' && maySuggest(command, word));
  const hint = offered.length === 0 ? 'see' : `did you mean ${offered.join(' or ')}? See`;
  return `${problem}; ${hint} ${`kvorum ${pathOf(command)}`.trim()} --help`;
}

/** Returns the command that the first of `words` select. */
export function findCommand(command: Command, [name, ...rest]: readonly string[]): Command {
  const child = command.commands.find((each) => each.name() === name);
  return child === undefined ? command : findCommand(child, rest);
}

/** Fails on an unknown subcommand before `--help`. Commander would print the parent's help and succeed. */
export function requireKnownCommand({ command }: { readonly command: Command }): void {
  const [word = '-'] = command.args;
  const isKnown = command.commands.some((child) => child.name() === word);
  if (command.commands.length === 0 || word.startsWith('-') || isKnown) return;
  command.error(`error: unknown command '${word}'`);
}

/** The hint is for people, so JSON has none. */
export function formatFailure({ hint, ...failure }: Failure, args: readonly string[]): string {
  return wantsJson(args)
    ? `${JSON.stringify({ error: failure })}\n`
    : `error: ${failure.message}${hint === undefined ? '' : `; ${hint}`}\n`;
}

/** Scans the raw arguments, because the format is needed even if parsing failed. */
function wantsJson(args: readonly string[]): boolean {
  const end = args.indexOf('--');
  if ((end === -1 ? args : args.slice(0, end)).includes('--json')) return true;
  return args.some(
    (arg, position) =>
      /^(?:--output=)?(?:nd)?json$/i.test(arg) &&
      (arg.startsWith('--output=') || args[position - 1] === '--output'),
  );
}
