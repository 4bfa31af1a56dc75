/** The actions of `kv history`. */
import type { KeyPart } from '../../api/model/index.ts';
import { readKeyHistory, readPrefixHistory } from '../../tools/browse/index.ts';
import type { PastOptions, Point } from '../../tools/browse/index.ts';
import type { Context } from '../common/context.ts';
import { UsageError } from '../common/errors.ts';
import { ProgressLine } from '../common/progress-line.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { valueOf } from '../input/parsed.ts';
import { parsePastPoint } from '../input/past-point.ts';
import { formatLocalTime } from './coverage-display.ts';
import { formatKeyHistory, keyHistoryToJson } from './key-history-display.ts';
import { formatKey, parseKey, parsePrefix } from './key-syntax.ts';
import { encode } from './kv-context.ts';
import { formatPrefixHistory, prefixHistoryToJson } from './prefix-history-display.ts';

type HistoryRequest = {
  readonly since: string | undefined;
  readonly until: string | undefined;
  readonly limit: number;
};

export async function kvKeyHistory(
  context: Context,
  text: string,
  request: HistoryRequest,
): Promise<ExitCode> {
  // A trailing slash is an error in a key, which would not say what the user wants here.
  if (text.endsWith('/') && !text.startsWith('['))
    throw new UsageError(`${text} is a prefix; for the keys under it, use --prefix`);
  const key = parseKey(text);
  const { client, output, options } = context;
  const { limit } = request;
  const history = await reading(context, request, (past) =>
    readKeyHistory(client, encode(key), { ...past, limit }),
  );
  await output.printResult(formatKeyHistory(history, options), keyHistoryToJson(key, history));
  if (history.changes.length === 0 && (await hasKeysUnder(context, key)))
    output.note(`for the keys under ${formatKey(key)}/, use --prefix`);
  return exitCodes.done;
}

/** `connection` has the user's own options that name the cluster and the database, for the printed command. */
export async function kvPrefixHistory(
  context: Context,
  text: string,
  request: HistoryRequest & { readonly connection: readonly string[] },
): Promise<ExitCode> {
  const prefix = parsePrefix(text);
  const { client, output, options } = context;
  const history = await reading(context, request, (past) =>
    readPrefixHistory(client, encode(prefix), past),
  );
  const view = { prefix, limit: request.limit, connection: request.connection };
  await output.printResult(
    formatPrefixHistory(history, view, options),
    prefixHistoryToJson(history, view),
  );
  return exitCodes.done;
}

async function reading<Result>(
  context: Context,
  request: HistoryRequest,
  read: (options: PastOptions) => Promise<Result>,
): Promise<Result> {
  const { clock, output } = context;
  const now = clock.wall();
  const parse = (name: string, text: string | undefined): Point | undefined => {
    const warn = (warning: string): void => output.note(`warning: ${name} ${warning}`);
    return text === undefined ? undefined : valueOf(name, parsePastPoint(text, now, warn));
  };
  const [since, until] = [parse('--since', request.since), parse('--until', request.until)];
  if (since?.kind === 'time' && since.time > now)
    throw new UsageError(`--since: ${formatLocalTime(since.time)} is in the future`);
  if (since?.kind === 'time' && until?.kind === 'time' && until.time <= since.time) {
    throw new UsageError(
      `--until: ${formatLocalTime(until.time)} is not after --since, ${formatLocalTime(since.time)}`,
    );
  }
  const progress = new ProgressLine(context);
  const onProgress = (timeMs: number): void =>
    progress.show(() => `read the history up to ${formatLocalTime(timeMs)}`);
  try {
    return await read({ clock, since, until, onProgress });
  } finally {
    progress.clear();
  }
}

/** Only for a hint, so a failure is no error. */
async function hasKeysUnder({ client }: Context, key: readonly KeyPart[]): Promise<boolean> {
  const pages = client.list({ prefix: encode(key), limit: 1, keysOnly: true });
  const found = await Array.fromAsync(pages).catch(() => []);
  return found.some(({ entries }) => entries.length > 0);
}
