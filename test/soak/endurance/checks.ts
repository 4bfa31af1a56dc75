/** The checkers of the endurance soak. Each is pure, and returns its violations. */
import { sum } from '../../../scripts/lib/report.ts';

const growthMax = 1.25;
/** A backlog whose mean is within this share of its limit is near zero, where a quotient is only noise. */
const backlogRatioFloor = 0.05;
export const expiryDelayMsMax = 1000;

/** Values by name: a node's metrics, or the statistics of a quarter. */
export type Series = Readonly<Record<string, number>>;

/** Compares the statistics of two quarters. `NODE ratio TASK` only decides whether `NODE backlog TASK` is near zero. */
export function checkGrowth(second: Series, last: Series): readonly string[] {
  const names = Object.keys({ ...second, ...last }).filter((name) => !name.includes(' ratio '));
  const violations = names.flatMap((name) => {
    const [before, after] = [second[name], last[name]];
    const ratio = isBacklog(name) ? last[name.replace(' backlog ', ' ratio ')] : undefined;
    if (ratio !== undefined && ratio <= backlogRatioFloor) return [];
    if (before === undefined || after === undefined) return [`${name} is missing in a quarter`];
    if (after <= growthMax * before) return [];
    return [`${name} grew from ${before.toFixed(1)} to ${after.toFixed(1)}`];
  });
  return names.some(isBacklog) ? violations : [...violations, 'no node reports kvorum_backlog'];
}

function isBacklog(name: string): boolean {
  return name.includes(' backlog ');
}

/** Finds refusals for space in a node's own counters, which a client's retry cannot hide. */
export function checkRefusals(node: string, metrics: Series): readonly string[] {
  const count = sum(
    Object.entries(metrics)
      .filter(([name]) => /^kvorum_request_errors_total\{.*code="DISK_FULL"/.test(name))
      .map(([, value]) => value),
  );
  return count === 0 ? [] : [`${node} refused ${count} writes for space`];
}

export function checkWriteError(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return [];
  return 'code' in error && error.code === 'DISK_FULL'
    ? [`a write was refused for space: ${error.message}`]
    : checkWriteError(error.cause);
}

/** In milliseconds since 1970. */
export type Span = { readonly fromMs: number; readonly toMs: number };

/** Returns the part of `wait` that lies outside the `excused` spans, which must not overlap each other. */
export function unexcusedMs(wait: Span, excused: readonly Span[]): number {
  const overlaps = excused.map(({ fromMs, toMs }) =>
    Math.max(0, Math.min(toMs, wait.toMs) - Math.max(fromMs, wait.fromMs)),
  );
  return wait.toMs - wait.fromMs - sum(overlaps);
}

/** `wait` lasts from an entry's deadline until the watcher saw it go, or gave up. */
export function checkExpiry(wait: Span, excused: readonly Span[]): readonly string[] {
  const ms = unexcusedMs(wait, excused);
  return ms <= expiryDelayMsMax ? [] : [`the watcher waited ${ms} ms for an expiry`];
}

/** `sent` is the signal that the soak sent to the process, if any. */
export function checkExit(
  name: string,
  { code, signal }: { readonly code: number | null; readonly signal: string | null },
  sent: string | undefined,
): readonly string[] {
  if (sent === undefined) return [`${name} exited by itself with ${code ?? signal}`];
  return code === 0 || signal === sent ? [] : [`${name} exited with ${code ?? signal} on ${sent}`];
}
