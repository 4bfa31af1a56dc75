/**
 * A closed-loop writer that notes when writes are acknowledged. It retries a rejected write soon, at the next node.
 * After `hedgeAfterMs` without a response it sends another write to the next node, and the first still counts if it
 * succeeds. Otherwise it would measure how long a node holds requests during an election.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import type { Dialect, Operation } from '../../../cmd/bench/index.ts';
import type { LoadClient } from '../../../net/index.ts';
import { valueBytes } from './workloads.ts';

const hedgeAfterMs = 25;
const retryPauseMs = 5;
const key = 0;

export class Writer {
  readonly #dialect: Dialect;
  readonly #clients: readonly LoadClient[];
  readonly #loop: Promise<void>;
  #isStopped = false;
  #writes = 0;
  /** Selects the node, which changes only after a failure. */
  #failures = 0;
  #waiting: { readonly since: number; readonly resolve: (at: number) => void } | undefined;

  /** Closes `clients` when it stops. */
  constructor(clients: readonly LoadClient[], dialect: Dialect) {
    this.#clients = clients;
    this.#dialect = dialect;
    this.#loop = this.#run();
  }

  /** Resolves with the time of the first acknowledgement of a write sent at `since` or later. */
  async acknowledgedSince(since: number): Promise<number> {
    return await new Promise((resolve) => {
      this.#waiting = { since, resolve };
    });
  }

  /** Stops the loop without waiting for writes in flight. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#loop;
    for (const client of this.#clients) client.close();
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const client = this.#clients[this.#failures % this.#clients.length];
      if (client === undefined) return;
      this.#writes += 1;
      const value = Buffer.alloc(valueBytes, `${this.#writes}.`);
      const attempt = this.#try(client, this.#dialect.put(key, value));
      const isDone = await Promise.race([attempt, sleep(hedgeAfterMs, 'late' as const)]);
      if (isDone === true) continue;
      this.#failures += 1;
      if (isDone === false) await sleep(retryPauseMs);
    }
  }

  async #try(client: LoadClient, operation: Operation): Promise<boolean> {
    const sentAt = performance.now();
    const result = await client.unary(operation.path, operation.message);
    const isDone = result.kind === 'ok' && operation.accepts(result.message);
    if (!isDone) return false;
    if (this.#waiting !== undefined && sentAt >= this.#waiting.since) {
      this.#waiting.resolve(performance.now());
      this.#waiting = undefined;
    }
    return true;
  }
}
