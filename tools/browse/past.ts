/** Reads the past commits of a range from the change feed, and keeps account of what could not be read. */
import { compareBytes } from '../../base/byte-arrays.ts';
import type { Clock } from '../../base/clock.ts';
import type { ChangesEvent, KeyRange, KvorumClient } from '../../client/core/index.ts';

/** Further gaps lengthen the last one. */
const gapsMax = 20;

export type PastSource = Pick<KvorumClient, 'changes'>;

export type PastCommit = Extract<ChangesEvent, { readonly kind: 'commits' }>['commits'][number];

type Resync = Extract<ChangesEvent, { readonly kind: 'resync' }>;

export type Point =
  | { readonly kind: 'time'; readonly time: number }
  | { readonly kind: 'versionstamp'; readonly bytes: Uint8Array };

export type PastOptions = {
  readonly clock: Clock;
  readonly signal?: AbortSignal;
  /** The span includes a time, but not a versionstamp. Default: all that is retained. */
  readonly since?: Point | undefined;
  /** The span includes a versionstamp, but not a time. Default: now. */
  readonly until?: Point | undefined;
  /** Called with the time that the read has reached. */
  readonly onProgress?: (timeMs: number) => void;
};

/** `fromMs` is null if it is unknown. */
type Gap = { readonly fromMs: number | null; readonly toMs: number; readonly cause: string };

/** What a result can speak for: the time from `fromMs` to `toMs`, except the gaps. */
export type Coverage = {
  /** Where the node's history begins. 0: at the database's creation. Null: the node has not said. */
  readonly retainedFromMs: number | null;
  /** Null if the span begins at a versionstamp, or at the database's creation. */
  readonly fromMs: number | null;
  readonly toMs: number;
  readonly gaps: readonly Gap[];
};

const causes: Readonly<Record<Resync['reason'], string>> = {
  windowPassed: 'the change log no longer has them',
  replaced: 'the database was replaced, or moved to another group',
  neverReached: 'this database never had that versionstamp, or has lost it in a restore',
  diverged: 'a node was found to differ from the others',
  rangeDeleted: 'a range was deleted',
};

/** Rejects if the feed fails or `signal` aborts, so that a part of the history never passes for the whole. */
export async function readPast(
  kv: PastSource,
  range: KeyRange,
  { clock, signal, since, until, onProgress }: PastOptions,
  onCommit: (commit: PastCommit) => void,
): Promise<Coverage> {
  const sinceMs = since?.kind === 'time' ? Math.max(0, Math.floor(since.time)) : 0;
  const start = since?.kind === 'versionstamp' ? { since: since.bytes } : { sinceMs };
  let toMs = Math.min(clock.wall(), until?.kind === 'time' ? until.time : Infinity);
  let retainedFromMs: number | null = null;
  let reachedMs = since?.kind === 'time' ? sinceMs : null;
  let hasBegun = false;
  const gaps: Gap[] = [];
  const options = { ...start, untilNow: true, rangeDeletes: true, ...(signal && { signal }) };
  reading: for await (const event of kv.changes(range, options)) {
    if (event.kind === 'commits') {
      for (const commit of event.commits) {
        if (isBeyond(commit, until)) {
          toMs = Math.min(toMs, commit.timeMs ?? toMs);
          break reading;
        }
        onCommit(commit);
        reachedMs = commit.timeMs ?? reachedMs;
      }
      if (reachedMs !== null) onProgress?.(reachedMs);
    } else if (!hasBegun) {
      retainedFromMs = event.oldest?.timeMs ?? retainedFromMs;
    }
    hasBegun ||= event.kind !== 'resync';
    // Whoever asks for all that is retained misses nothing before its beginning.
    if (event.kind !== 'resync' || (!hasBegun && since === undefined && event.oldest)) continue;
    const { fromMs } = (gaps.length === gapsMax ? gaps.pop() : undefined) ?? { fromMs: reachedMs };
    const endMs = event.oldest?.timeMs ?? toMs;
    gaps.push({ fromMs, toMs: Math.max(endMs, fromMs ?? 0), cause: causes[event.reason] });
    reachedMs = endMs;
  }
  signal?.throwIfAborted();
  const fromMs = since?.kind === 'versionstamp' ? 0 : Math.max(sinceMs, retainedFromMs ?? 0);
  // The cluster's clock may be ahead of ours.
  if (until === undefined) toMs = Math.max(toMs, reachedMs ?? 0);
  return { retainedFromMs, fromMs: fromMs === 0 ? null : fromMs, toMs, gaps };
}

function isBeyond({ versionstamp, timeMs }: PastCommit, until: Point | undefined): boolean {
  if (until?.kind === 'versionstamp') return compareBytes(versionstamp, until.bytes) > 0;
  return until !== undefined && timeMs !== undefined && timeMs >= until.time;
}
