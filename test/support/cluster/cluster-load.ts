/** A key space of verify/chaos on a test cluster, for tests that inject their own faults. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KeySpace } from '../../../verify/chaos/workload/key-space.ts';
import type { Store } from '../../../verify/chaos/workload/store.ts';
import { TimedStore } from '../../../verify/chaos/workload/timed-store.ts';
import {
  checkHistory,
  encodeHistory,
  reportVerdict,
} from '../../../verify/sim/linearizability/index.ts';
import type { Operation } from '../../../verify/sim/linearizability/index.ts';
import { waitFor } from './cluster-process.ts';
import type { TestNode } from './cluster-process.ts';
import { unaryStore } from './stores.ts';

/** The client that reads everything after the others have stopped. */
const auditor = 1_000_000;
const observer = { now: () => performance.now(), onCall: () => undefined };

type LoadOptions = {
  readonly nodes: readonly TestNode[];
  readonly clients: number;
  /** A key prefix that no other load on the cluster uses. */
  readonly space: string;
  readonly seed: number;
  /** The connections from which each call picks one. Default: one per node. */
  readonly via?: readonly Store[];
};

export class RecordedLoad extends KeySpace {
  readonly #nodes: readonly TestNode[];

  constructor({ nodes, clients, space, seed, via }: LoadOptions) {
    const connections = via ?? nodes.map(({ client }) => unaryStore(client));
    const stores = connections.map((store) => new TimedStore(store, 'grpc', observer));
    super({ name: space, clients, stores, nodes: [], seed, now: observer.now });
    this.#nodes = nodes;
  }

  /** Returns when the first write invoked after `time` was acknowledged; undefined if none has been. */
  acknowledgedAfter(time: number): number | undefined {
    const times = this.history.operations.flatMap(({ invokedAt, outcome }) =>
      invokedAt >= time && outcome.kind === 'committed' ? outcome.completedAt : [],
    );
    return times.length === 0 ? undefined : Math.min(...times);
  }

  /** Waits for `count` more operations. */
  async advance(count: number): Promise<void> {
    const goal = this.history.operations.length + count;
    await waitFor('the load to continue', () => this.history.operations.length > goal || undefined);
  }

  /** Stops the clients, reads all keys through every running node so that a lost write shows, and calls `findViolation`. */
  async check(): Promise<string | undefined> {
    await this.stop();
    for (const { name, client } of this.#nodes.filter(({ isRunning }) => isRunning)) {
      const caller = { client: auditor, store: unaryStore(client) };
      await waitFor(`a get from ${name}`, async () => await this.history.get(caller, this.keys));
      await waitFor(`a list from ${name}`, async () => await this.readAll(caller.store));
    }
    return findViolation(this.history.operations);
  }
}

/**
 * Describes why a complete history is not linearizable or is undecided, and saves it to a file for a recheck. Undefined
 * if it is linearizable.
 */
export function findViolation(history: readonly Operation[]): string | undefined {
  const verdict = checkHistory(history);
  if (verdict.kind === 'linearizable') return undefined;
  const path = join(mkdtempSync(join(tmpdir(), 'kvorum-history-')), 'history.jsonl');
  writeFileSync(path, encodeHistory(history));
  return `${reportVerdict(verdict, history)}\nto check it again: npm run soak -- check-history ${path}\n`;
}
