/** The action of `kv size`. */
import { keyToJson } from '../../api/tagged-json/index.ts';
import { formatBytes, longCountOf } from '../../base/format.ts';
import { measureSizes } from '../../tools/browse/index.ts';
import type { Size, Sizes } from '../../tools/browse/index.ts';
import type { Context } from '../common/context.ts';
import { InterruptedError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { ProgressLine } from '../common/progress-line.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { decodeStoredKey, formatKey, parsePrefix } from './key-syntax.ts';
import { encode } from './kv-context.ts';

type SizeRequest = {
  readonly prefix: string;
  readonly limit: number;
  readonly signal: AbortSignal;
};

/** If the count stops early, prints what it has counted, and then throws. */
export async function kvSize(
  context: Context,
  { prefix, limit, signal }: SizeRequest,
): Promise<ExitCode> {
  const progress = new ProgressLine(context);
  const onProgress = ({ entries, bytes }: Size): void =>
    progress.show(() => `counted ${longCountOf(entries, 'entry')}, ${formatBytes(bytes)}`);
  const encoded = encode(parsePrefix(prefix));
  try {
    const sizes = await measureSizes(context.client, encoded, { limit, signal, onProgress });
    progress.clear();
    await context.output.printResult(formatSizes(sizes, context), sizesToJson(sizes));
    if (sizes.stop) throw sizes.stop.error;
    return exitCodes.done;
  } catch (error) {
    progress.clear();
    throw signal.aborted ? new InterruptedError() : error;
  }
}

function othersOf({ largest, total }: Sizes): Size & { readonly parts: number } {
  return {
    parts: total.children - largest.length,
    entries: largest.reduce((left, { entries }) => left - entries, total.entries),
    bytes: largest.reduce((left, { bytes }) => left - bytes, total.bytes),
  };
}

function formatSizes(sizes: Sizes, { options }: Context): string {
  const { largest, total, stop } = sizes;
  if (total.entries === 0) return 'no entries';
  const rowOf = (name: string, { entries, bytes }: Size): readonly string[] => [
    name,
    entries.toLocaleString('en-US'),
    formatBytes(bytes),
    `${((100 * bytes) / total.bytes).toFixed(1)}%`,
  ];
  const others = othersOf(sizes);
  const rows = [
    ...largest.map((child) =>
      rowOf(formatKey(decodeStoredKey(child.key)) + (child.isFolder ? '/' : ''), child),
    ),
    ...(others.parts > 0 ? [rowOf(`(${longCountOf(others.parts, 'other')})`, others)] : []),
    rowOf(stop ? '(so far)' : '(total)', total),
  ];
  const table = formatTable(['KEYS', 'ENTRIES', 'SIZE', 'SHARE'], rows, options);
  if (stop === undefined) return table;
  return `${table}\nIncomplete: the keys after ${formatKey(decodeStoredKey(stop.lastKey))} were not counted.`;
}

function sizesToJson(sizes: Sizes): unknown {
  const { largest, total, stop } = sizes;
  return {
    parts: largest.map(({ key, isFolder, entries, bytes }) => ({
      key: keyToJson(decodeStoredKey(key)),
      hasKeysUnder: isFolder,
      entries,
      bytes,
    })),
    others: othersOf(sizes),
    entries: total.entries,
    bytes: total.bytes,
    isComplete: stop === undefined,
    ...(stop && { lastKey: keyToJson(decodeStoredKey(stop.lastKey)) }),
  };
}
