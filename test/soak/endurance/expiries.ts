/** Runs the watcher's process, and checks what it reports. */
import { join } from 'node:path';
import { LocalProcess, nodeCommand } from '../../../tools/launcher/index.ts';
import { sum } from '../../../scripts/lib/report.ts';
import { checkExit, checkExpiry, expiryDelayMsMax, unexcusedMs } from './checks.ts';
import type { Span } from './checks.ts';
import type { Run } from './run.ts';

export const watchedDatabase = 'watched';
/** A failover that takes longer is the cluster's fault. */
export const excusedMsMax = 10_000;

export class Expiries {
  /** Since the last progress line. */
  recentWorstMs = 0;
  readonly #run: Run;
  readonly #watcher: LocalProcess;
  readonly #excused: Span[] = [];
  readonly #totals = { measured: 0, late: 0, excused: 0, worstMs: 0 };
  readonly #unmeasured: Set<Run['quarter']>;
  #sent: 'SIGTERM' | undefined;

  constructor(run: Run, endpoints: readonly string[]) {
    this.#run = run;
    this.#unmeasured = new Set(run.quarters);
    const program = join(import.meta.dirname, 'watcher-main.js');
    this.#watcher = new LocalProcess(nodeCommand([watchedDatabase, ...endpoints], { program }), {
      kind: 'supervised',
      logPath: join(run.directory, 'watcher.log'),
      onMessage: (wait) => this.#check(wait as Span),
      onExit: (exit) => run.abortOn(checkExit('the watcher', exit, this.#sent)),
    });
  }

  /** Excuses the time from now until `outage` ends. */
  async excuse(reason: string, outage: Promise<unknown>): Promise<void> {
    const span = { fromMs: Date.now(), toMs: Date.now() + excusedMsMax };
    this.#excused.push(span);
    try {
      await outage;
    } finally {
      span.toMs = Math.min(span.toMs, Date.now());
      this.#run.log(`excused ${span.toMs - span.fromMs} ms: ${reason}`);
    }
  }

  /** Waits for the expiries that are pending, and prints the totals. */
  async finish(): Promise<void> {
    if (!this.#run.isAborted()) {
      this.#sent = 'SIGTERM';
      await this.#watcher.stop(this.#sent);
      if (this.#unmeasured.size > 0) this.#run.report(['a quarter passed without an expiry']);
    }
    const { measured, late, excused, worstMs } = this.#totals;
    const excusedMs = sum(this.#excused.map(({ fromMs, toMs }) => toMs - fromMs));
    this.#run.log(
      `expiries: ${measured} measured, ${late} late, worst ${worstMs} ms; ` +
        `${excused} excused by ${this.#excused.length} spans of ${excusedMs} ms in all`,
    );
  }

  #check(wait: Span): void {
    const ms = unexcusedMs(wait, this.#excused);
    const violations = checkExpiry(wait, this.#excused);
    this.#run.report(violations);
    this.#unmeasured.delete(this.#run.quarter);
    this.#totals.measured += 1;
    if (violations.length > 0) this.#totals.late += 1;
    else if (wait.toMs - wait.fromMs > expiryDelayMsMax) this.#totals.excused += 1;
    this.#totals.worstMs = Math.max(this.#totals.worstMs, ms);
    this.recentWorstMs = Math.max(this.recentWorstMs, ms);
  }
}
