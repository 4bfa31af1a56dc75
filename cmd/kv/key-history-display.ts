/** Formats the changes of one key. */
import type { KeyPart } from '../../api/model/index.ts';
import { keyToJson, valueToJson } from '../../api/tagged-json/index.ts';
import { formatBytes, formatTime, longCountOf } from '../../base/format.ts';
import { blobBytesOf } from '../../tools/browse/index.ts';
import type { KeyChange, KeyHistory } from '../../tools/browse/index.ts';
import { formatTable } from '../common/table.ts';
import type { Terminal } from '../common/terminal-text.ts';
import { hexOf } from './change-display.ts';
import {
  coverageToJson,
  describeCoverage,
  describeSilence,
  formatLocalTime,
  timeToJson,
} from './coverage-display.ts';
import { valueToText } from './value-display.ts';

export function formatKeyHistory(history: KeyHistory, terminal: Terminal): string {
  const { changes, omitted, coverage } = history;
  const notes = describeCoverage(coverage);
  if (changes.length === 0) return [describeSilence(coverage), ...notes].join('\n');
  const hasExpiry = changes.some(({ expireAtMs }) => expireAtMs !== undefined);
  const header = ['TIME', 'VERSIONSTAMP', 'CHANGE', ...(hasExpiry ? ['EXPIRES'] : []), 'VALUE'];
  const rows = changes.map(({ timeMs, versionstamp, kind, expireAtMs, value }) => [
    timeMs === undefined ? 'unknown' : formatLocalTime(timeMs),
    hexOf(versionstamp),
    kind === 'rangeDeleted' ? 'range deleted' : kind,
    ...(hasExpiry ? [expireAtMs === undefined ? '' : formatLocalTime(expireAtMs)] : []),
    describeValue(value),
  ]);
  const more = `Not shown: ${longCountOf(omitted, 'earlier change')}; use --limit or --until.`;
  const table = formatTable(header, rows, terminal);
  return [table, '', ...(omitted > 0 ? [more] : []), ...notes].join('\n');
}

function describeValue(value: KeyChange['value']): string {
  if (value === undefined) return '';
  const bytes = blobBytesOf(value);
  return bytes === undefined ? valueToText(value) : `a blob of ${formatBytes(bytes)}`;
}

export function keyHistoryToJson(key: readonly KeyPart[], history: KeyHistory): unknown {
  return {
    key: keyToJson(key),
    changes: history.changes.map(({ timeMs, versionstamp, kind, value, expireAtMs }) => ({
      time: timeToJson(timeMs),
      versionstamp: hexOf(versionstamp),
      kind,
      ...(value !== undefined && { value: valueToJson(value) }),
      ...(expireAtMs !== undefined && { expireAt: formatTime(expireAtMs) }),
    })),
    omitted: history.omitted,
    ...coverageToJson(history.coverage),
  };
}
