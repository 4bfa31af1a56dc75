/**
 * Runs a search step by step, and keeps one page of it. A search of one step follows every change. A longer one runs
 * once, and then only its rows are read again.
 */
import { useEffect, useState } from 'react';
import type { EntrySummary } from '../../../server/data/types.ts';
import { keepBest } from '../../../server/search/best.ts';
import { pageRows } from '../../../server/search/types.ts';
import type { SearchStep } from '../../../server/search/types.ts';
import { api, hasData, useReading, withQuery } from '../../api/index.ts';
import type { Reading } from '../../api/index.ts';
import { addressOf, fieldsOf, isSearch, pathOf } from '../view.ts';
import type { View } from '../view.ts';
import type { Sheet } from './lines.ts';

type First = { readonly step: SearchStep; readonly view: View; readonly address: string };

/** `total` sums up the steps from `first` on. */
type Run = {
  readonly first: First;
  readonly total: SearchStep;
  readonly isStopped?: boolean;
  readonly error?: Error;
};

export type SearchProgress = Pick<SearchStep, 'method' | 'scanned' | 'hints'> & {
  readonly state: 'running' | 'stopped' | 'done';
  readonly isLive: boolean;
  readonly error: Error | undefined;
  readonly setStopped: (isStopped: boolean) => void;
  readonly restart: () => void;
};

type Search = {
  readonly reading: Reading<unknown>;
  readonly sheet?: Sheet;
  readonly progress?: SearchProgress;
};

/** The search starts again when `indexes` changes. */
export function useSearch(view: View, indexes: string): Search {
  const { db } = view;
  const address = addressOf('/data/search', { ...view, key: undefined, history: undefined });
  const [round, setRound] = useState(0);
  const reading = useReading<First>({
    queryKey: ['data', db, address, indexes, round],
    queryFn: async ({ signal }) => ({
      step: await api.get<SearchStep>(address, signal),
      view,
      address,
    }),
    enabled: ({ state }) => isSearch(view) && !state.data?.step.cursor,
    placeholderData: (shown) => (shown?.view.prefix === view.prefix ? shown : undefined),
    structuralSharing: false,
  });
  const { data: first, isPrevious = false } = isSearch(view) && hasData(reading) ? reading : {};
  const [latest, setRun] = useState<Run>();
  // An index that starts to build must not resume a scan.
  const staysStopped =
    latest?.isStopped === true &&
    latest.first.address === address &&
    first?.step.method.kind === 'scan';
  const {
    total = first?.step,
    isStopped = staysStopped,
    error,
  } = (latest?.first === first ? latest : undefined) ?? {};
  const isRunning = Boolean(total?.cursor) && !isStopped && !isPrevious;
  useEffect(() => {
    if (!isRunning || first === undefined || total === undefined) return undefined;
    const abort = new AbortController();
    const { signal } = abort;
    api.get<SearchStep>(`${first.address}&cursor=${encodeURIComponent(total.cursor)}`, signal).then(
      (step) => !signal.aborted && setRun({ first, total: add(total, step) }),
      (failure: Error) =>
        !signal.aborted && setRun({ first, total, isStopped: true, error: failure }),
    );
    return () => abort.abort();
  }, [first, total, isRunning]);

  const sheet = first && total && pageOf(first, total);
  const isLive = !first?.step.cursor;
  const body = { keys: sheet?.lines.map(({ path }) => path), fields: fieldsOf(view) };
  const rows = useReading({
    queryKey: ['data', db, body, isLive, isRunning],
    queryFn: async () =>
      await api.post<(EntrySummary | null)[]>(withQuery('/data/entries/preview', { db }), body),
    enabled: !isLive && !isRunning,
  });
  const current = hasData(rows) ? rows.data : undefined;
  if (first === undefined || total === undefined || sheet === undefined) return { reading };
  const lines = sheet.lines
    .map((line, at) => (current ? { ...line, entry: current[at] ?? null } : line))
    .filter(({ entry }) => entry !== null);
  const progress: SearchProgress = {
    method: total.method,
    scanned: total.scanned,
    hints: total.hints,
    state: total.cursor === '' ? 'done' : isStopped ? 'stopped' : 'running',
    isLive,
    error: error ?? (!isLive && 'error' in rows ? rows.error : undefined),
    setStopped: (stops) => setRun({ first, total, isStopped: stops }),
    restart: () => setRound(round + 1),
  };
  return { reading, sheet: { ...sheet, lines }, progress };
}

function add(total: SearchStep, step: SearchStep): SearchStep {
  if (step.isFirst) return step;
  const matches = keepBest([...total.matches, ...step.matches], step.isReverse);
  return { ...step, matches, scanned: total.scanned + step.scanned };
}

function pageOf({ view, address }: First, { prefix, matches, cursor }: SearchStep): Sheet {
  const { from = null, before = null, last = null } = view;
  const isBackward = from === null && (before ?? last) !== null;
  const page = matches.slice(0, pageRows);
  // The page beyond a partial one would skip the rows that are yet to be found.
  const beyond = cursor === '' ? matches[pageRows] : undefined;
  return {
    address,
    prefix,
    lines: (isBackward ? page.toReversed() : page).map(({ parts, entry }) => ({
      path: pathOf([...prefix, ...parts]),
      parts,
      entry,
      isFolder: false,
    })),
    previous: isBackward ? ((beyond && page.at(-1)?.order) ?? null) : from,
    next: isBackward ? before : (beyond?.order ?? null),
  };
}
