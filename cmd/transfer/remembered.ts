/** The options that a pass remembers. They say how the source is read, and never allow a deletion or hold a secret. */
import { realpath } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { Command, type Option } from 'commander';
import { shellWord } from '../../base/format.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import {
  readLastPass,
  readOuterPass,
  settingsBytesMax,
  sourceOf,
} from '../../tools/transfer/index.ts';
import type { Account, Database, Settings } from '../../tools/transfer/index.ts';
import { UsageError } from '../common/errors.ts';
import { expandHome } from '../input/path.ts';
import { addSourceOptions } from './file-options.ts';
import type { RawImport } from './options.ts';
import { addRewriteOptions } from './rewrite-options.ts';
import type { TransferRun } from './run.ts';

const fileOptions = addSourceOptions(new Command()).options;
const allOptions = [...fileOptions, ...addRewriteOptions(new Command()).options];

/** Returns the given options, and those of the last pass that they do not replace. Says which these are. */
export async function recallSettings(
  given: string,
  raw: RawImport,
  { database, run }: { readonly database: Database; readonly run: TransferRun },
): Promise<Settings> {
  const forgotten = readForgotten(raw);
  const last = await findLastPass(raw, database, run);
  const stored = last?.settings ?? {};
  // Another file may have another layout. The rewrites stay, because one server can have several URLs.
  const path = await realpath(expandHome(given)).catch(() => given);
  const isSameFile = last?.source === sourceOf(path);
  const own = pick(raw, allOptions);
  const kept = pick(
    stored,
    allOptions.filter(
      (option) =>
        !(option.attributeName() in own) &&
        !forgotten.includes(option) &&
        (isSameFile || !fileOptions.includes(option)),
    ),
  );
  const settings = { ...kept, ...own };
  if (Object.keys(kept).length > 0)
    run.note(`remembered from the last pass: ${format(kept)}; --forget drops an option`);
  const unused = isSameFile ? [] : fileOptions.filter((each) => !(each.attributeName() in own));
  const left = format(pick(stored, unused));
  if (left !== '') run.note(`not remembered for another file: ${left}`);
  if (raw.verify === true || isDeepStrictEqual(settings, stored)) return settings;
  if (Buffer.byteLength(JSON.stringify(settings)) > settingsBytesMax)
    throw new UsageError(
      `a pass remembers at most ${settingsBytesMax} bytes of options; shorten --type or --expire`,
    );
  const replaced = allOptions.filter((option) => {
    const name = option.attributeName();
    return !isDeepStrictEqual(stored[name], settings[name]);
  });
  const dropped = format(pick(stored, replaced));
  run.notes.add(
    `later passes and --verify ${run.isDryRun ? 'would ' : ''}remember ${format(settings) || 'no options'}${dropped && `, instead of ${dropped}`}`,
  );
  return settings;
}

/** Returns the account of the last pass that covered the prefix. */
export async function findLastPass(
  raw: RawImport,
  database: Database,
  { prefix, notes }: TransferRun,
): Promise<Account | undefined> {
  try {
    return (await readLastPass(database, prefix)) ?? (await readOuterPass(database, prefix));
  } catch (error) {
    // A verification also works with a token that may not read import records.
    if (raw.verify !== true || !(error instanceof KvorumCallError) || error.retryable) throw error;
    notes.add(`the options of the last pass are unknown: ${error.message}`);
    return undefined;
  }
}

function readForgotten({ forget = [] }: RawImport): readonly Option[] {
  return forget.flatMap((text) => {
    if (text === 'all') return allOptions;
    const option = allOptions.find((each) => each.name() === text.replace(/^--/, ''));
    if (option !== undefined) return option;
    const names = allOptions.map((each) => each.name()).join(', ');
    throw new UsageError(`--forget: "${text}" is not all, or one of ${names}`);
  });
}

function pick(values: Readonly<Partial<Settings>>, options: readonly Option[]): Settings {
  return Object.fromEntries(
    options.flatMap((option) => {
      const value = values[option.attributeName()];
      return value === undefined ? [] : [[option.attributeName(), value]];
    }),
  );
}

/** As words of the command line. */
function format(settings: Settings): string {
  const words = allOptions.flatMap((option) =>
    [settings[option.attributeName()] ?? []]
      .flat()
      .map(
        (value) => `--${option.name()}${typeof value === 'string' ? ` ${shellWord(value)}` : ''}`,
      ),
  );
  return words.join(' ');
}
