/** Runs the sample load and shows its statistics: in a live line on a terminal, in periodic lines elsewhere. */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { Printer } from './printer.ts';
import { SampleLoad } from './sample-load.ts';
import type { LoadClient } from './sample-load.ts';
import { describeLoad } from './screen.ts';

const drawMs = 500;
const printMs = 5_000;
const leaderPollMs = 250;

export type LoadDisplayDeps = {
  readonly client: LoadClient;
  readonly clock: Clock;
  readonly printer: Printer;
  readonly isTerminal: boolean;
  /** Returns the name of the current leader. Never rejects. */
  readonly findLeader: () => Promise<string | undefined>;
};

export class LoadDisplay {
  readonly #deps: LoadDisplayDeps;
  readonly #load: SampleLoad;
  #leader: string | undefined;
  #isStopped = false;

  /** Starts the load. */
  constructor(deps: LoadDisplayDeps) {
    this.#deps = deps;
    this.#load = new SampleLoad(deps);
    void this.#watchLeader();
    this.#showLater();
  }

  /** Also shows the worst latencies since this fault. */
  onFault(name: string): void {
    this.#load.stats.onFault(name);
  }

  /** Leaves the last statistics on the screen, and waits for the load to clean up. Call it once. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#show();
    this.#deps.printer.release();
    await this.#load.stop();
  }

  #showLater(): void {
    const { clock, isTerminal } = this.#deps;
    clock.after(isTerminal ? drawMs : printMs, () => {
      if (this.#isStopped) return;
      this.#show();
      this.#showLater();
    });
  }

  #show(): void {
    const { printer, isTerminal } = this.#deps;
    const line = describeLoad(this.#load.stats.summarize(), this.#leader);
    if (isTerminal) printer.draw(line);
    else printer.print(line);
  }

  async #watchLeader(): Promise<void> {
    const { clock, findLeader } = this.#deps;
    while (!this.#isStopped) {
      this.#leader = await findLeader();
      await pause(clock, leaderPollMs);
    }
  }
}
