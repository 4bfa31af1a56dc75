/** Formats the changes under a prefix, and the commands that preview an undo of what stands out. */
import type { KeyPart } from '../../api/model/index.ts';
import { keyToJson } from '../../api/tagged-json/index.ts';
import { formatTime, longCountOf, shellWord } from '../../base/format.ts';
import type { Burst, ChildCounts, Minute, PrefixHistory } from '../../tools/browse/index.ts';
import { formatTable } from '../common/table.ts';
import type { Terminal } from '../common/terminal-text.ts';
import {
  coverageToJson,
  describeCoverage,
  describeSilence,
  formatLocalTime,
} from './coverage-display.ts';
import { decodeStoredKey, formatKey } from './key-syntax.ts';

const minuteMs = 60_000;

const columns = [
  ['SETS', 'sets'],
  ['DELETES', 'deletes'],
  ['EXPIRIES', 'expiries'],
  ['RANGE DELETES', 'rangeDeletes'],
] as const;

type View = {
  readonly prefix: readonly KeyPart[];
  readonly limit: number;
  readonly connection: readonly string[];
};

export function formatPrefixHistory(
  history: PrefixHistory,
  view: View,
  terminal: Terminal,
): string {
  const { minutes, bursts, untimed, isCut, coverage } = history;
  const shown = chooseMinutes(history, view.limit);
  const omitted = minutes.length - shown.length;
  const lines = [
    shown.length > 0 && `${formatMinutes(shown, bursts, view, terminal)}\n`,
    shown.length === 0 && untimed === 0 && describeSilence(coverage),
    omitted > 0 &&
      `Not shown: ${longCountOf(omitted, 'earlier minute')} with changes; use --limit or --until.`,
    isCut &&
      `Not counted: the changes before ${formatLocalTime(coverage.fromMs ?? 0)}; use --until.`,
    untimed > 0 &&
      `Not counted: ${longCountOf(untimed, 'change')} that an older release logged without a time.`,
    ...describeCoverage(coverage),
    ...bursts.map((burst) => `\n${describeBurst(burst)}\n  ${previewOf(burst, view)}`),
  ];
  return lines.filter((line) => line !== false).join('\n');
}

/** The latest minutes, and the first minutes of each burst, which must not scroll out of sight. */
function chooseMinutes({ minutes, bursts }: PrefixHistory, limit: number): readonly Minute[] {
  const chosen = new Set([
    ...minutes.slice(-limit),
    ...bursts.flatMap((burst) => minutes.filter((minute) => isIn(burst, minute)).slice(0, limit)),
  ]);
  return minutes.filter((minute) => chosen.has(minute));
}

function isIn({ fromMs, toMs }: Burst, { atMs }: Minute): boolean {
  return atMs < toMs && fromMs < atMs + minuteMs;
}

function formatMinutes(
  minutes: readonly Minute[],
  bursts: readonly Burst[],
  { prefix }: View,
  terminal: Terminal,
): string {
  const all = minutes.flatMap(({ children }) => children);
  const used = columns.filter(([, kind], at) => at < 2 || all.some((child) => child[kind] > 0));
  const rest = `${formatPrefix(prefix)}*${all.some(({ key }) => key !== null) ? ' (others)' : ''}`;
  const nameOf = ({ key, isFolder }: ChildCounts): string =>
    key === null ? rest : formatKey(decodeStoredKey(key)) + (isFolder ? '/' : '');
  const rows = minutes.flatMap((minute) =>
    minute.children.map((child) => {
      const standsOut = bursts.some(
        (burst) =>
          isIn(burst, minute) && child[burst.kind === 'deletes' ? 'deletes' : 'rangeDeletes'] > 0,
      );
      return [
        formatLocalTime(minute.atMs, 'minute'),
        nameOf(child),
        ...used.map(([, kind]) => child[kind].toLocaleString('en-US')),
        standsOut ? '<' : '',
      ];
    }),
  );
  return formatTable(['MINUTE', 'KEYS', ...used.map(([heading]) => heading), ''], rows, terminal);
}

function formatPrefix(prefix: readonly KeyPart[]): string {
  return prefix.length === 0 ? '' : `${formatKey(prefix)}/`;
}

function describeBurst(burst: Burst): string {
  const from = formatLocalTime(burst.fromMs);
  if (burst.kind === 'rangeDelete') return `A range was deleted at ${from}. To preview an undo:`;
  const seconds = longCountOf((burst.toMs - burst.fromMs) / 1000, 'second');
  return `${longCountOf(burst.deletes, 'delete')} in ${seconds} from ${from} stand out. To preview an undo:`;
}

function previewOf({ fromMs, toMs }: Burst, { prefix, connection }: View): string {
  const span = ['--from', formatLocalTime(fromMs), '--to', formatLocalTime(toMs)];
  const words = ['--prefix', formatPrefix(prefix), ...span, '--only', 'deletes', '--dry-run'];
  return ['kvorum', 'undo', ...words, ...connection].map(shellWord).join(' ');
}

export function prefixHistoryToJson(history: PrefixHistory, view: View): unknown {
  const shown = chooseMinutes(history, view.limit);
  return {
    prefix: keyToJson(view.prefix),
    minutes: shown.map(({ atMs, children }) => ({
      time: formatTime(atMs),
      parts: children.map(({ key, isFolder, ...counts }) => ({
        key: key && keyToJson(decodeStoredKey(key)),
        ...(key && { hasKeysUnder: isFolder }),
        ...counts,
      })),
    })),
    omitted: history.minutes.length - shown.length,
    untimed: history.untimed,
    bursts: history.bursts.map((burst) => ({
      kind: burst.kind,
      from: formatTime(burst.fromMs),
      to: formatTime(burst.toMs),
      ...(burst.kind === 'deletes' && { deletes: burst.deletes }),
      preview: previewOf(burst, view),
    })),
    ...coverageToJson(history.coverage),
  };
}
