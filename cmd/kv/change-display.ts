/** Formats the events of a range watch: one line per change, and a `resync` line where single changes are not listed. */
import { formatTime } from '../../base/format.ts';
import { selectorOfRange, type KeyPart } from '../../api/model/index.ts';
import { keyToJson, valueToJson } from '../../api/tagged-json/index.ts';
import type { ChangesEvent } from '../../client/core/index.ts';
import type { OutputFormat } from '../common/global-options.ts';
import { formatKey } from './key-syntax.ts';
import { describeRange, mapRange } from './range-syntax.ts';
import { valueToText } from './value-display.ts';

type ShownEvent = Extract<ChangesEvent, { readonly kind: 'commits' | 'resync' }>;
type Commit = Extract<ShownEvent, { readonly kind: 'commits' }>['commits'][number];
type DecodeKey = (bytes: Uint8Array) => readonly KeyPart[];

const timeWidth = formatTime(0).length;
const readAgain = 'changes before this may be missing or wrong: read the entries again';

/**
 * Returns newline-terminated lines. The lines of one commit are adjacent and share its versionstamp. A range deletion
 * is a `resync` that names the range, so a script that knows only single changes reads the entries again.
 * `hasTimes` adds a column to the text.
 */
export function formatChanges(
  event: ShownEvent,
  format: OutputFormat,
  decodeKey: DecodeKey,
  hasTimes = false,
): string {
  const asJson = format === 'json' || format === 'ndjson';
  const print = (object: Readonly<Record<string, unknown>>): string =>
    `${JSON.stringify(object, null, format === 'json' ? 2 : undefined)}\n`;
  const headOf = (versionstamp: string, time = '-'): string =>
    hasTimes ? `${time.padEnd(timeWidth)}  ${versionstamp}` : versionstamp;
  if (event.kind === 'resync') {
    const versionstamp = hexOf(event.versionstamp);
    const retainedSince = event.oldest && formatTime(event.oldest.timeMs);
    const text = retainedSince
      ? 'the retained changes begin here; earlier ones may be missing'
      : readAgain;
    return asJson
      ? print({ resync: event.reason, versionstamp, retainedSince })
      : `${headOf(versionstamp, retainedSince)}  resync   ${text}\n`;
  }
  const formatCommit = ({ changes, deletedRanges = [], ...commit }: Commit): readonly string[] => {
    const versionstamp = hexOf(commit.versionstamp);
    const time = commit.timeMs === undefined ? undefined : formatTime(commit.timeMs);
    const head = headOf(versionstamp, time);
    const deletions = deletedRanges.map((bounds) => {
      const selector = selectorOfRange(bounds);
      const range = selector && mapRange(selector, decodeKey);
      if (asJson) {
        return print({
          resync: 'rangeDeleted',
          versionstamp,
          time,
          range: range && mapRange(range, keyToJson),
        });
      }
      const text = range === undefined ? readAgain : `deleted all entries ${describeRange(range)}`;
      return `${head}  resync   ${text}\n`;
    });
    const singles = changes.map(({ key, kind, value, expireAtMs }) => {
      const parts = decodeKey(key);
      if (asJson) {
        return print({
          versionstamp,
          time,
          kind,
          key: keyToJson(parts),
          ...(value !== undefined && { value: valueToJson(value) }),
          ...(expireAtMs !== undefined && { expireAt: formatTime(expireAtMs) }),
        });
      }
      const text = value === undefined ? '' : `  ${valueToText(value)}`;
      return `${head}  ${kind.padEnd(7)}  ${formatKey(parts)}${text}\n`;
    });
    return [...deletions, ...singles];
  };
  return event.commits.flatMap(formatCommit).join('');
}

/** Returns 20 hex digits; all zeros for an undefined versionstamp. */
export function hexOf(versionstamp: Uint8Array | undefined): string {
  return Buffer.from(versionstamp ?? new Uint8Array(10)).toString('hex');
}
