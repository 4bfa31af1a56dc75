/** Prints outages and violations while a run goes on. The checks at its end decide the verdict. */
import { formatSeconds } from '../../base/format.ts';
import { outageMsMax } from './checks/availability.ts';
import type { CallSample } from './record.ts';
import { stalledMsIn } from './stalls.ts';
import type { Stall } from './stalls.ts';

const notableMs = 5000;

export class LiveReport {
  readonly #report: (line: string) => void;
  readonly #stalls: readonly Stall[];
  /** By transport and kind: the last success, and the longest outage that was reported since. */
  readonly #types = new Map<string, { servedAt: number; reportedMs: number }>();
  /** Bounded by the checkers' limits on findings. */
  readonly #violations = new Set<string>();
  #quorumSince = 0;
  #clientFailures = 0;

  /** The caller keeps adding to `stalls`. */
  constructor(report: (line: string) => void, stalls: readonly Stall[]) {
    this.#report = report;
    this.#stalls = stalls;
  }

  onCall({ at, tookMs, kind, transport, outcome }: CallSample): void {
    if (outcome !== 'done') {
      if (transport === 'client' && at > this.#quorumSince) this.#clientFailures += 1;
    } else if (kind !== 'watch') {
      this.#types.set(`${transport} ${kind}`, { servedAt: at + tookMs, reportedMs: 0 });
    }
  }

  onNoQuorum(now: number): void {
    this.#quorumSince = now;
  }

  /** Prints what is new. An outage is printed when it becomes notable, and again when it passes the limit. */
  flush(now: number, violations: readonly string[]): void {
    for (const [label, type] of this.#types) {
      const from = Math.max(type.servedAt, this.#quorumSince);
      const ms = now - from;
      if (![notableMs, outageMsMax].some((mark) => type.reportedMs <= mark && mark < ms)) continue;
      type.reportedMs = ms;
      const stalledMs = stalledMsIn(this.#stalls, { from, to: now });
      this.#report(
        `${ms > outageMsMax ? 'VIOLATION' : 'warning'}: no ${label} has succeeded for ${formatSeconds(ms)} with a quorum; the runner stalled for ${formatSeconds(stalledMs)} of that`,
      );
    }
    if (this.#clientFailures > 0)
      this.#report(`warning: ${this.#clientFailures} Kvorum client calls failed with a quorum`);
    this.#clientFailures = 0;
    for (const violation of violations) {
      if (!this.#violations.has(violation)) this.#report(`VIOLATION: ${violation}`);
      this.#violations.add(violation);
    }
  }
}
