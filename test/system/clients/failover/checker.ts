/** Checks a client's history under faults against the register writes and the final state. */
import type { Client } from '../case.ts';
import { isWatch } from './operation.ts';
import type { OperationKind, OperationRecord } from './operation.ts';
import type { RegisterWrite } from './register-writer.ts';

/**
 * The errors that each client may see under faults. 409 means that a write's outcome is unknown. `@deno/kv` never
 * retries on a broken connection: operations fail, a raw watch fails its reader, and any other watch causes an
 * unhandled rejection.
 */
const permittedErrors: Readonly<Record<Client, RegExp>> = {
  deno: /\(status=409 /,
  npm: /409|^fetch failed(?::|$)|^(?:unhandled: )?terminated(?::|$)/,
  kvorum: /outcome of the write is unknown/,
};

/** The stored state after the run. */
export type EndState = {
  /** The numbers of the stored markers, for each kind of write. */
  readonly stored: ReadonlyMap<OperationKind, ReadonlySet<number>>;
  readonly counter: number;
};

type History = {
  readonly client: Client;
  readonly records: readonly OperationRecord[];
  readonly writes: readonly RegisterWrite[];
};

/** Returns one line per violation, at most 20. */
export function findViolations(history: History, end: EndState): readonly string[] {
  return [
    ...findErrors(history),
    ...findWrongReads(history),
    ...findWatchRegressions(history),
    ...findLostWrites(history, end),
    ...findDoubledSums(end),
  ].slice(0, 20);
}

function findErrors({ client, records }: History): readonly string[] {
  return records.flatMap(({ kind, error }) =>
    error === undefined || permittedErrors[client].test(error) ? [] : [`${kind}: ${error}`],
  );
}

/** Finds reads that saw a partial commit, a stale value, or a value not yet written. */
function findWrongReads({ records, writes }: History): readonly string[] {
  return records.flatMap((record) => {
    const { kind, beginMs, endMs, values } = record;
    if (values === undefined) return [];
    const [a, b] = values;
    if (values.length !== 2 || typeof a !== 'number' || a !== b) {
      return [`${kind}: partial commit: ${JSON.stringify(values)}`];
    }
    if (a > greatest(writes, (write) => write.beginMs <= endMs)) {
      return [`${kind}: ${a} was read before it was written`];
    }
    const acknowledged = greatest(writes, (write) => write.endMs < beginMs);
    if (!isWatch(kind) && a < acknowledged) {
      return [`${kind}: ${a} was read after ${acknowledged} was acknowledged`];
    }
    return [];
  });
}

function greatest(writes: readonly RegisterWrite[], is: (write: RegisterWrite) => boolean): number {
  return writes.findLast(is)?.value ?? 0;
}

function findWatchRegressions({ records }: History): readonly string[] {
  const last = new Map<OperationKind, number>();
  return records.flatMap(({ kind, values }) => {
    const value = values?.[0];
    if (!isWatch(kind) || typeof value !== 'number') return [];
    const before = last.get(kind) ?? 0;
    last.set(kind, value);
    return value < before ? [`${kind}: ${value} was delivered after ${before}`] : [];
  });
}

function findLostWrites({ records }: History, { stored }: EndState): readonly string[] {
  return records.flatMap(({ kind, number, error, values }) => {
    const isWrite = number !== undefined && values === undefined;
    if (!isWrite || error !== undefined || stored.get(kind)?.has(number) === true) return [];
    return [`${kind}: ${number} was acknowledged but is lost`];
  });
}

/** Compares the counter with the markers: each sum commit also creates one marker, checked to be absent. */
function findDoubledSums({ stored, counter }: EndState): readonly string[] {
  const markers = stored.get('sum')?.size ?? 0;
  return counter === markers ? [] : [`sum: the counter is ${counter} after ${markers} commits`];
}

/** Summarizes the longest latency of each kind of operation except watches, and counts each distinct error. */
export function summarize(records: readonly OperationRecord[]): string {
  const kinds = [...new Set(records.map(({ kind }) => kind))].filter((kind) => !isWatch(kind));
  const waits = kinds.map((kind) => {
    const own = records.filter((record) => record.kind === kind);
    return { kind, ms: Math.round(Math.max(...own.map(({ beginMs, endMs }) => endMs - beginMs))) };
  });
  const errors = new Map<string, number>();
  for (const { kind, error } of records) {
    if (error === undefined) continue;
    const what = `${kind}: ${error}`;
    errors.set(what, (errors.get(what) ?? 0) + 1);
  }
  return [
    `${records.length} operations; longest: ${waits.map(({ kind, ms }) => `${kind} ${ms} ms`).join(', ')}`,
    ...[...errors].map(([what, count]) => `  ${count} times ${what}`),
  ].join('\n');
}
