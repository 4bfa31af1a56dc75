/** Actions of the `kv` commands that read. Each returns an exit code, or throws on failure. */
import { formatTime } from '../../base/format.ts';
import { limits } from '../../api/index.ts';
import { keyToJson } from '../../api/tagged-json/index.ts';
import type { ClusterClient, ListSelector, ReadAt, ReadOptions } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import { UsageError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { parseInteger } from '../input/number.ts';
import { valueOf } from '../input/parsed.ts';
import { parsePastPoint } from '../input/past-point.ts';
import { hexOf } from './change-display.ts';
import { requireMeantRange } from './index-ranges.ts';
import { parseKey } from './key-syntax.ts';
import { encode, encodeRange } from './kv-context.ts';
import { parseRange } from './range-syntax.ts';
import type { RawRange } from './range-syntax.ts';
import { keysNotFound } from './similar-keys.ts';

/** The timeout is per page, because output through a slow pipe may take arbitrarily long. */
const perPage = { timeoutOf: 'page' } as const;

export async function kvGet(
  context: Context,
  request: ReadOptions & { readonly keys: readonly string[] },
): Promise<ExitCode> {
  const keys = request.keys.map((text) => encode(parseKey(text)));
  const { entries, readAt } = await context.client.read(keys, request);
  await context.output.printGet(entries, readAt);
  const missing = request.keys.filter((_, at) => entries[at]?.versionstamp === undefined);
  if (missing.length === 0) return exitCodes.done;
  throw await keysNotFound(context, missing, request);
}

export async function kvShowExpiry(context: Context, text: string): Promise<ExitCode> {
  const key = parseKey(text);
  const options = { consistency: 'strong', withExpiry: true } as const;
  const [entry] = (await context.client.read([encode(key)], options)).entries;
  if (entry?.versionstamp === undefined) throw await keysNotFound(context, [text]);
  const expireAt = typeof entry.expireAtMs === 'number' ? formatTime(entry.expireAtMs) : null;
  const json = { key: keyToJson(key), versionstamp: hexOf(entry.versionstamp), expireAt };
  await context.output.printResult(expireAt ?? 'never', json);
  return exitCodes.done;
}

/** Runs until it is interrupted or fails. */
export async function kvWatch(
  context: Context,
  request: { readonly keys: readonly string[]; readonly signal: AbortSignal },
): Promise<ExitCode> {
  const keys = request.keys.map((text) => encode(parseKey(text)));
  const { signal } = request;
  for await (const state of context.client.watch(keys, { signal })) {
    await context.output.printSnapshot(state);
  }
  return exitCodes.interrupted;
}

export type PageSelection = RawRange &
  Partial<Pick<Selection, 'limit' | 'reverse' | 'withExpiry' | 'withPrimaryKey'>>;

/** Runs until it is interrupted or fails. */
export async function kvWatchList(
  context: Context,
  { prefix, start, end, limit, ...rest }: PageSelection,
  signal: AbortSignal,
): Promise<ExitCode> {
  const range = parseRange({ prefix, start, end });
  const bounds = { min: 1, max: limits.livePageEntriesMax };
  const query = {
    limit: limit === undefined ? 0 : valueOf('--limit', parseInteger(limit, bounds)),
    ...encodeRange(range),
    ...rest,
  };
  for await (const page of context.client.watchList(query, { signal }))
    await context.output.printSnapshot(requireMeantRange(page));
  return exitCodes.interrupted;
}

/** The unparsed range options of `watch`. */
export type ChangesSelection = RawRange & { readonly since?: string };

/** Prints every change in a range until it is interrupted or fails, then prints how to resume without a gap. */
export async function kvChanges(
  context: Context,
  { since: text, ...range }: ChangesSelection,
  signal: AbortSignal,
): Promise<ExitCode> {
  const { client, output, io } = context;
  const start = text === undefined ? {} : parseSince(text, context);
  // A script may read the columns by position.
  const hasTimes = start.sinceMs !== undefined || io.stdoutIsTerminal;
  const request = encodeRange(parseRange(range));
  let resumeAfter = start.since;
  const printResumeHint = (): void => {
    if (resumeAfter !== undefined) output.note(`to resume: --since ${hexOf(resumeAfter)}`);
  };
  // Print on abort, because the process exits without waiting for an interrupted command.
  signal.addEventListener('abort', printResumeHint);
  try {
    const options = { signal, rangeDeletes: true, ...start };
    for await (const event of client.changes(request, options)) {
      if (event.kind !== 'progress') await output.printChanges(event, hasTimes);
      resumeAfter = event.versionstamp ?? resumeAfter;
    }
  } catch (error) {
    if (!signal.aborted) printResumeHint();
    throw error;
  }
  return exitCodes.interrupted;
}

function parseSince(
  text: string,
  { clock, io }: Context,
): { since?: Uint8Array; sinceMs?: number } {
  const now = clock.wall();
  const warn = (warning: string): void => io.writeError(`warning: --since ${warning}\n`);
  const point = valueOf('--since', parsePastPoint(text, now, warn));
  if (point.kind === 'versionstamp') return { since: point.bytes };
  if (point.time <= now) return { sinceMs: point.time };
  throw new UsageError(`--since: "${text}" is in the future, at ${formatTime(point.time)}`);
}

/** The range options of `list` and `count`, with keys and limit unparsed. */
export type Selection = ReadOptions &
  RawRange & {
    readonly limit?: string | undefined;
    readonly cursor?: string | undefined;
    readonly reverse: boolean;
    readonly keysOnly: boolean;
  };

export async function kvList(context: Context, selection: Selection): Promise<ExitCode> {
  let cursor = '';
  let readAt: ReadAt | undefined;
  const request = toListRequest(selection);
  await context.output.beginList();
  for await (const chunk of context.client.list(request, perPage)) {
    await context.output.printEntries(requireMeantRange(chunk).entries);
    ({ cursor, readAt } = chunk);
  }
  await context.output.endList(cursor, readAt);
  return exitCodes.done;
}

export async function kvCount(context: Context, selection: Selection): Promise<ExitCode> {
  const count = await countEntries(context.client, toListRequest(selection));
  await context.output.printResult(String(count), { count });
  return exitCodes.done;
}

export async function countEntries(
  client: ClusterClient,
  request: Omit<ListSelector, 'keysOnly'>,
): Promise<number> {
  let count = 0;
  for await (const page of client.list({ ...request, keysOnly: true, countOnly: true }, perPage))
    count += requireMeantRange(page).count ?? page.entries.length;
  return count;
}

function toListRequest(selection: Selection): ListSelector {
  const { prefix, start, end, limit, cursor, ...rest } = selection;
  const range = parseRange({ prefix, start, end });
  return {
    ...encodeRange(range),
    ...(limit !== undefined && {
      limit: valueOf('--limit', parseInteger(limit, { min: 1, max: 2 ** 32 - 1 })),
    }),
    ...(cursor !== undefined && { cursor }),
    ...rest,
  };
}
