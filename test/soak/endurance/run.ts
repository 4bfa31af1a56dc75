/** The clock, the output and the verdict of one run. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { print } from '../../../scripts/lib/report.ts';
import { Statistics } from './statistics.ts';

export class Run {
  readonly directory: string;
  readonly quarterMs: number;
  readonly quarters = [
    new Statistics(),
    new Statistics(),
    new Statistics(),
    new Statistics(),
  ] as const;
  /** These two cover the time since the last progress line. */
  recent = new Statistics();
  readonly counts = new Map<string, number>();
  violations = 0;
  readonly #abort = new AbortController();
  #startedAt = Infinity;

  constructor(directory: string, minutes: number) {
    this.directory = directory;
    this.quarterMs = (minutes * 60_000) / 4;
  }

  start(): void {
    this.#startedAt = performance.now();
    this.resetRecent();
  }

  resetRecent(): void {
    this.recent = new Statistics();
    this.counts.clear();
  }

  get elapsedMs(): number {
    return Math.max(0, performance.now() - this.#startedAt);
  }

  /** Undefined once the time is up. */
  get quarter(): Statistics | undefined {
    return this.quarters[Math.floor(this.elapsedMs / this.quarterMs)];
  }

  isAborted(): boolean {
    return this.#abort.signal.aborted;
  }

  isOver(): boolean {
    return this.isAborted() || this.quarter === undefined;
  }

  /** Returns early if the run is aborted. */
  async sleepUntil(elapsedMs: number): Promise<void> {
    const { signal } = this.#abort;
    await sleep(Math.max(0, elapsedMs - this.elapsedMs), undefined, { signal }).catch(
      () => undefined,
    );
  }

  count(name: string, amount: number): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + amount);
  }

  log(text: string): void {
    const line = `${new Date().toISOString().slice(11, 23)} +${Math.round(this.elapsedMs / 1000)}s ${text}`;
    print(line);
    appendFileSync(join(this.directory, 'soak.log'), `${line}\n`);
  }

  report(violations: readonly string[]): void {
    this.violations += violations.length;
    for (const violation of violations) this.log(`VIOLATION ${violation}`);
  }

  /** Ends the run if there are violations. Only the first cause is reported. */
  abortOn(violations: readonly string[]): void {
    if (violations.length === 0 || this.isAborted()) return;
    this.report(violations);
    this.#abort.abort();
  }

  /** Awaits `task`, and ends the run if it fails. */
  async guard(task: Promise<unknown>): Promise<void> {
    await task.catch((error: unknown) => this.abortOn([String(error)]));
  }
}
