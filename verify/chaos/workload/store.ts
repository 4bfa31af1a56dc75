/**
 * The database as the workloads see it over any transport: strings and counters under single-string keys. Keys are
 * ASCII without NUL, so they sort like their encodings.
 */
import { waitFor } from '../../../tools/launcher/index.ts';
import type { Check, Entry, Mutation, Versionstamp } from '../../sim/linearizability/index.ts';

/** The most entries that every transport returns in one response. */
export const listedMax = 500;

export type Range = {
  readonly start: string;
  /** Exclusive. */
  readonly end: string;
  /** At least 1. Defaults to `listedMax`. */
  readonly limit?: number;
  readonly reverse?: boolean;
};

export type Write = { readonly checks: readonly Check[]; readonly mutations: readonly Mutation[] };

export type ReadResult =
  | { readonly kind: 'read'; readonly entries: readonly Entry[] }
  | { readonly kind: 'failed'; readonly reason: string };

export type WriteResult =
  | { readonly kind: 'committed'; readonly versionstamp: Versionstamp }
  | { readonly kind: 'conflict'; readonly failedChecks: readonly number[] }
  /** `notApplied` only with proof. */
  | { readonly kind: 'notApplied' | 'unknown'; readonly reason: string };

/** Strong reads and atomic writes. Every call resolves within seconds and never rejects. */
export interface Store {
  /** Reads at most `keysMax` keys from one state, omitting missing keys. */
  get(keys: readonly string[]): Promise<ReadResult>;
  /** Reads a range from one state. */
  list(range: Range): Promise<ReadResult>;
  atomic(write: Write): Promise<WriteResult>;
}

/** For raw gRPC and KV Connect calls. The Kvorum client has its own timeout. */
export const callTimeoutMs = 3000;
/** KV Connect's limit on keys per read. */
export const keysMax = 10;

export async function tryRead(read: () => Promise<readonly Entry[]>): Promise<ReadResult> {
  try {
    return { kind: 'read', entries: await read() };
  } catch (error) {
    return { kind: 'failed', reason: String(error) };
  }
}

/** Returns the range of all keys that start with `prefix`, which must not be empty. */
export function rangeOf(prefix: string): { readonly start: string; readonly end: string } {
  const last = prefix.charCodeAt(prefix.length - 1);
  return { start: prefix, end: `${prefix.slice(0, -1)}${String.fromCharCode(last + 1)}` };
}

/** Lists through `stores` in turn until one succeeds. Throws on timeout, so the cluster must be healthy. */
export async function listWithRetry(
  stores: readonly Store[],
  range: Range,
): Promise<readonly Entry[]> {
  let attempt = 0;
  return await waitFor('a list', async () => {
    const result = await stores[attempt++ % stores.length]?.list(range);
    return result?.kind === 'read' ? result.entries : undefined;
  });
}

/** Yields all entries of a range, reading page by page. */
export async function* listAll(
  stores: readonly Store[],
  { start, end }: { readonly start: string; readonly end: string },
): AsyncGenerator<Entry, void, undefined> {
  for (let from: string | undefined = start; from !== undefined;) {
    const entries: readonly Entry[] = await listWithRetry(stores, { start: from, end });
    yield* entries;
    from = nextStart(entries);
  }
}

/** Returns where the page after `page` starts; undefined after the last one. */
export function nextStart(page: readonly Entry[]): string | undefined {
  return page.length < listedMax ? undefined : `${page.at(-1)?.key}\0`;
}
