/** Nodes, transfers and commands word their messages for the command line. This file words them for the console's forms. */
import { flagOf, textOptionNames } from '../../transfer/format.ts';
import type { TransferError } from '../../transfer/index.ts';

const existingKeyAdvice = 'choose “Skip it” or “Overwrite it”';

/** By the reason or the code of the error, in place of its advice for the command line. */
const transferAdvice: Readonly<Record<string, string>> = {
  KEY_EXISTS: existingKeyAdvice,
  CHANGED_SINCE_IMPORT: `to start over, clear “Resume an unfinished import”, and ${existingKeyAdvice}`,
  INDEX_KEYS: 'remove those entries from the file, or drop the index',
};

export function describeTransferError({ code, reason, problem }: TransferError): string {
  const advice = transferAdvice[reason ?? code];
  return `${inConsoleWords(problem)}${advice === undefined ? '' : `; ${advice}`}`;
}

/** Notes and a node's messages have no reason to decide by. A test compares these phrases with their sources. */
const phrases: readonly (readonly [phrase: string | RegExp, words: string])[] = [
  ['for --prefix to match', 'under a prefix'],
  [', and --expire takes a duration', ''],
  ['; --expire does', ''],
  ['; kvorum export --indexes writes keys for Deno', ''],
  [/(?<=kvorum queue release) --db (\S+)$/g, ', for the database $1'],
  ['run kvorum queue schedule delete NAME', 'delete it on the page Queues'],
  [/(?:pass )?--quoting (none|backslash|double)\b/g, 'choose $1 in “Quoting”'],
  ['as trusted: with --trust-claim, or "trustedClaims" in JSON', 'in “Trusted claims”'],
  [/Give the rules again\. To remove them, give --require.*/g, 'Open the issuer again.'],
  ['"kvorum backup restore --replace"', 'a restore that replaces it'],
  ['"kvorum backup restore --as"', 'A restore on the page Backups'],
  ['pass --source', 'start the console again with --backup-source'],
  ['pass --identity with its key', 'start the console again with its key in --identity'],
  [/--(change-log-size|change-log-age|max-cluster-version)\b/g, 'setting $1'],
];

/** The fields of the dialogs of an import and an undo are named after these flags. */
const fieldFlags = new Set(['format', 'from', 'to', ...textOptionNames].map(flagOf));

/** The user's own text is in quotes, or is the value of `--type`, and stays as it is. */
const flags = /"[^"]*"|(?<![\w-])--type ('(?:[^']|'\\'')*'|\S+=\w+)|(?<![\w-])--[a-z-]+/g;

export function inConsoleWords(message: string): string {
  return phrases
    .reduce((text, [phrase, words]) => text.replaceAll(phrase, words), message)
    .replaceAll(flags, (found, types?: string) => {
      if (types !== undefined) return `${withoutShellQuotes(types)} in “Type”`;
      if (!fieldFlags.has(found)) return found;
      return `“${found.charAt(2).toUpperCase()}${found.slice(3).replace('-', ' ')}”`;
    });
}

function withoutShellQuotes(word: string): string {
  return word.startsWith("'") ? word.slice(1, -1).replaceAll(String.raw`'\''`, "'") : word;
}
