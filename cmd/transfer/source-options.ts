/** The options for a source that is a URL, which `import` and `export` share. */
import { formatBytes, formatSeconds } from '../../base/format.ts';
import { openUrl, type Source } from '../../tools/transfer/index.ts';
import { readTokenFile } from '../access-token.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';
import { parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import type { RawTransfer } from './options.ts';
import { describeCounts, type TransferDeps, type TransferRun } from './run.ts';

export type ChosenSource = { readonly name: string; readonly open: () => Promise<Source> };

export async function chooseUrl(
  given: string,
  raw: RawTransfer,
  { io, clock, run }: TransferDeps & { readonly run: TransferRun },
): Promise<ChosenSource> {
  const url = /^https?:\/\//i.test(given) && URL.canParse(given) ? new URL(given) : undefined;
  if (url === undefined || url.username !== '' || url.password !== '')
    throw new UsageError('the source must be a valid URL, without a user or password');
  const options = {
    token: await findSourceToken(raw.sourceTokenFile, io),
    prefix: run.prefix,
    notes: run.notes,
    timeoutMs: run.options.timeoutMs,
    waitMsMax:
      raw.sourceWait === undefined
        ? undefined
        : valueOf('--source-wait', parseDuration(raw.sourceWait)),
    onWait: (text: string) => run.note(text),
    environment: io.environment,
    clock,
  };
  return { name: url.origin + url.pathname, open: async () => await openUrl(url, options) };
}

export function requireNoUrlOptions({ sourceTokenFile, sourceWait }: RawTransfer): void {
  if (sourceTokenFile !== undefined)
    throw new UsageError('--source-token-file applies only to a URL');
  if (sourceWait !== undefined) throw new UsageError('--source-wait applies only to a URL');
}

/** Prints what the reads have cost in the source's quota (F-4), and returns that as fields of the JSON result. */
export function reportCost({ cost }: Source, run: TransferRun): object {
  if (cost === undefined) return {};
  const counts = describeCounts({ entries: cost.entries, messages: 0 });
  const ms = Math.round(run.elapsedMs);
  run.note(
    `read ${counts} and ${formatBytes(cost.bytes)} from the source in ${formatSeconds(ms)}: about ${cost.readUnits} read units of 4 KiB`,
  );
  return { read: { ...cost, ms } };
}

/** Never the cluster's token, which another server must not see. */
async function findSourceToken(file: string | undefined, io: CommandIo): Promise<string> {
  const token =
    file === undefined
      ? io.environment['KVORUM_SOURCE_TOKEN']?.trim()
      : await readTokenFile(file, io);
  if (token !== undefined && /^[!-~]+$/.test(token)) return token;
  throw new UsageError(
    token === undefined
      ? 'a URL needs its own access token: pass --source-token-file, or set KVORUM_SOURCE_TOKEN'
      : `${file ?? 'KVORUM_SOURCE_TOKEN'} does not contain a valid token`,
  );
}
