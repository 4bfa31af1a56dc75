/** Checks that no health report stayed false for longer than a node needs to notice a fault. */
import { formatSeconds } from '../../../base/format.ts';
import type { CheckResult } from '../record.ts';
import { formatCount, summarize } from './format.ts';

const findingsMax = 100;
const marginMs = 2000;

/** The time within which docs/reference/thresholds.md says that a fault shows, and a margin for a busy machine. */
export function falseMsMaxOf(electionTimeoutMs: number, isReplica = false): number {
  return (isReplica ? 20 : 10) * electionTimeoutMs + marginMs;
}

/** `failure` is that of the read which followed the report. */
type Readiness = {
  readonly isReady: boolean;
  readonly failure: string | undefined;
  readonly isReplica?: boolean;
};

export class HealthReportChecker {
  /** Since when each source has given only false reports. Infinity once that is a finding. */
  readonly #falseSince = new Map<string, number>();
  readonly #restarted = new Set<string>();
  readonly #findings: string[] = [];
  readonly #electionTimeoutMs: number;
  #confirmed = 0;
  #longestMs = 0;

  constructor(electionTimeoutMs: number) {
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  get violations(): readonly string[] {
    return this.#findings;
  }

  /** Records a readiness check, such as `/readyz of n1`. */
  onReadiness(source: string, at: number, { isReady, failure, isReplica }: Readiness): void {
    if (isReady && failure !== undefined)
      this.#onFalse(source, at, `passed while reads failed (${failure})`, isReplica);
    else this.#onTrue(source, isReady);
  }

  /** Restarts the time of a replica once, since it counts from its last leader. One may come and go between two reads. */
  onNewTerm(source: string): void {
    if (!this.#restarted.has(source) && this.#falseSince.delete(source))
      this.#restarted.add(source);
  }

  /** Records how many failures the status tolerates, and how many the injected faults leave. Negative means no quorum. */
  onTolerance(
    at: number,
    { reported, actual }: { readonly reported: number; readonly actual: number },
  ): void {
    const source = 'the status';
    if (reported < 0 || reported <= actual) return this.#onTrue(source, reported >= 0);
    this.#onFalse(
      source,
      at,
      `said "tolerates ${reported}" ${actual < 0 ? 'without a quorum' : `instead of ${actual}`}`,
    );
  }

  /** Records a source that still reports a fault in the recovered cluster. Otherwise one that always did would pass. */
  onFalseAlarm(source: string): void {
    this.#add(`${source} still reported a fault after the cluster had recovered`);
  }

  result(): CheckResult {
    const name = 'health reports';
    if (this.#findings.length > 0) return { name, passed: false, text: summarize(this.#findings) };
    const text = `${formatCount(this.#confirmed)} reports of good health were true, and none stayed false for over ${formatSeconds(this.#longestMs)} (limit ${formatSeconds(falseMsMaxOf(this.#electionTimeoutMs))}, or ${formatSeconds(falseMsMaxOf(this.#electionTimeoutMs, true))} on a replica)`;
    return { name, passed: this.#confirmed > 0, text };
  }

  #onTrue(source: string, isGood: boolean): void {
    this.#restarted.delete(source);
    this.#falseSince.delete(source);
    if (isGood) this.#confirmed += 1;
  }

  #onFalse(source: string, at: number, what: string, isReplica = false): void {
    const since = this.#falseSince.get(source) ?? at;
    const isFinding = at - since > falseMsMaxOf(this.#electionTimeoutMs, isReplica);
    this.#longestMs = Math.max(this.#longestMs, at - since);
    this.#falseSince.set(source, isFinding ? Infinity : since);
    if (isFinding)
      this.#add(`from ${formatSeconds(since)} to ${formatSeconds(at)}, ${source} ${what}`);
  }

  #add(finding: string): void {
    if (this.#findings.length < findingsMax) this.#findings.push(finding);
  }
}
