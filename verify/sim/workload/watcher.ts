/**
 * Watches some keys with the real client, at its own pace, moving from node to node. What it receives is checked
 * against the log.
 */
import type { Random } from '../../../base/random.ts';
import { KvorumCallError, watchKeys } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import { modelValue } from '../oracle/model/model-key.ts';
import { WatchChecker, type WatchedModel } from '../oracle/watch-checker.ts';
import { between, chance, pick, streamOf } from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { clientClock } from './client-channel.ts';
import { bytesOf } from './client.ts';
import { nodesInTurn } from './watch-channel.ts';

/** Time limit for a watcher to detect a silent connection and try every node. */
export const watchMs = 75_000;
/** The pause after a watch has failed on an index that is not ready. */
const notReadyMs = 500;

export type WatcherDeps = {
  readonly cluster: Cluster;
  readonly model: WatchedModel;
  readonly findings: Findings;
};

type WatcherOptions = {
  readonly name: string;
  readonly keys: readonly string[];
  /** The longest pause after a state. */
  readonly restMs: number;
  readonly firstHost?: Host;
};

/** Draws the watchers of a run, each with its own random stream. */
export function drawWatchers(
  seed: number,
  watchable: readonly string[],
  deps: WatcherDeps,
): readonly Watcher[] {
  const random = streamOf(seed, 'watchers');
  const count = pick(random, [0, 1, 2, 3]);
  return Array.from({ length: count }, (_, position) => {
    const keys = Array.from({ length: pick(random, [1, 2, 5]) }, () => pick(random, watchable));
    const restMs = pick(random, [0, 100, 1500]);
    const name = `watcher ${position + 1}`;
    return new Watcher({ name, keys, restMs }, { ...deps, random: streamOf(seed, name) });
  });
}

export class Watcher {
  readonly #options: WatcherOptions;
  readonly #deps: WatcherDeps & { readonly random: Random };
  readonly #checker: WatchChecker;

  constructor(options: WatcherOptions, deps: WatcherDeps & { readonly random: Random }) {
    this.#options = options;
    this.#deps = deps;
    this.#checker = new WatchChecker(options, deps);
  }

  /** States received and checked. */
  get count(): number {
    return this.#checker.count;
  }

  /** True if it has received the latest state. */
  get isCurrent(): boolean {
    return this.#checker.isCurrent;
  }

  /** Watches until the run ends. */
  start(): void {
    const { cluster, findings } = this.#deps;
    this.#run().catch((error: unknown) => {
      if (error instanceof KvorumCallError && error.code === 'INDEX_NOT_READY') {
        this.#checker.restart();
        cluster.scheduler.after(notReadyMs, () => this.start());
        return;
      }
      findings.report('watch', `${this.#options.name} failed: ${String(error)}`);
    });
  }

  checkEnd(): void {
    this.#checker.checkEnd();
  }

  async #run(): Promise<void> {
    const { cluster, random } = this.#deps;
    const { name, keys, restMs, firstHost } = this.#options;
    const { scheduler } = cluster;
    const clock = clientClock(scheduler);
    const endpoints = nodesInTurn({ cluster, random }, firstHost);
    const options = { keys: keys.map(bytesOf), timeoutMs: Infinity, signal: undefined };
    for await (const { entries, versionstamp } of watchKeys(options, { clock, endpoints })) {
      const index = versionstamp === undefined ? 0 : this.#deps.model.stamps.indexOf(versionstamp);
      cluster.trace(undefined, () => `${name} receives the state at ${index}`);
      this.#checker.onState({
        index,
        entries: entries.map((entry) => ({
          value: entry.value && modelValue(entry.value),
          index: entry.versionstamp && this.#deps.model.stamps.indexOf(entry.versionstamp),
        })),
      });
      if (restMs > 0 && chance(random, 0.8)) {
        await scheduler.sleep(between(random, 0, restMs));
      }
    }
  }
}
