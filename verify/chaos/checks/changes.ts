/** Checks that each change reader received every commit once and in order, except in gaps announced by a resync. */
import type { CheckResult } from '../record.ts';
import { formatCount, summarize } from './format.ts';

/** One write of one key, stored as numbers because a run keeps hours of them. */
export type NumberedWrite = {
  /** The versionstamp as a number. */
  readonly stamp: bigint;
  /** A unique id. */
  readonly write: number;
};

export type ReceivedChanges = {
  readonly reader: string;
  /** In delivery order. */
  readonly writes: readonly NumberedWrite[];
  /** The announced gaps. Writes in (`after`, `upTo`] may be missing. */
  readonly gaps: readonly { readonly after: bigint; readonly upTo: bigint }[];
  /** Events that the reader should never have received. */
  readonly anomalies: readonly string[];
};

export type ChangeFacts = {
  readonly acknowledged: readonly NumberedWrite[];
  /** Writes with an unknown outcome. */
  readonly unknown: ReadonlySet<number>;
  readonly readers: readonly ReceivedChanges[];
};

export function checkChanges({ acknowledged, unknown, readers }: ChangeFacts): CheckResult {
  const name = 'changes';
  const expected = acknowledged.toSorted((a, b) => Number(a.stamp - b.stamp));
  const findings = [
    ...readers.flatMap((received) => findViolations(received, expected, unknown)),
    ...findDisagreements(readers, unknown, expected.at(-1)?.stamp ?? 0n),
  ];
  if (findings.length > 0) return { name, passed: false, text: summarize(findings) };
  const gaps = readers.reduce((sum, received) => sum + received.gaps.length, 0);
  const text =
    `${formatCount(readers.length)} readers received each of ${formatCount(expected.length)} writes once and in order` +
    (gaps === 0 ? '' : `, except in ${formatCount(gaps)} announced gaps`);
  return { name, passed: readers.length > 0 && expected.length > 0, text };
}

/** Up to `readUpTo`, a write with an unknown outcome must reach all readers or none. */
function findDisagreements(
  readers: readonly ReceivedChanges[],
  unknown: ReadonlySet<number>,
  readUpTo: bigint,
): readonly string[] {
  const happened = new Map<number, bigint>();
  for (const { writes } of readers) {
    for (const { write, stamp } of writes) {
      if (unknown.has(write) && stamp <= readUpTo) happened.set(write, stamp);
    }
  }
  return readers.flatMap(({ reader, writes, gaps }) => {
    const received = new Map<number, bigint>();
    for (const { write, stamp } of writes) if (happened.has(write)) received.set(write, stamp);
    const isMissing = ([write, stamp]: readonly [number, bigint]): boolean =>
      received.get(write) !== stamp && !isInGap(gaps, stamp);
    return [...happened]
      .filter(isMissing)
      .map(([write]) => `${reader} disagrees with other readers about write ${write}`);
  });
}

/** `expected` must be sorted by versionstamp. */
function findViolations(
  { reader, writes, gaps, anomalies }: ReceivedChanges,
  expected: readonly NumberedWrite[],
  unknown: ReadonlySet<number>,
): readonly string[] {
  const found = anomalies.map((anomaly) => `${reader} ${anomaly}`);
  const received = new Map<number, bigint>();
  let latest = 0n;
  for (const { stamp, write } of writes) {
    if (received.has(write)) found.push(`${reader} received write ${write} twice`);
    else if (stamp <= latest) found.push(`${reader} received write ${write} out of order`);
    received.set(write, stamp);
    if (stamp > latest) latest = stamp;
  }
  for (const { stamp, write } of expected) {
    const at = received.get(write);
    received.delete(write);
    if (at === stamp) continue;
    if (at !== undefined)
      found.push(`${reader} received write ${write} with the wrong versionstamp`);
    else if (!isInGap(gaps, stamp)) found.push(`${reader} never received write ${write}`);
  }
  for (const write of received.keys()) {
    if (!unknown.has(write))
      found.push(`${reader} received write ${write}, which was never committed`);
  }
  return found;
}

function isInGap(gaps: ReceivedChanges['gaps'], stamp: bigint): boolean {
  return gaps.some(({ after, upTo }) => stamp > after && stamp <= upTo);
}
