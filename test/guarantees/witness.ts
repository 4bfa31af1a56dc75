/** The suite's own client, on a node that no event hits. It counts the register up, competes for jobs, and reads the results. */
import { setTimeout as sleep } from 'node:timers/promises';
import { openKv, type Kv } from '../../client/index.ts';
import type { TestNode } from '../support/cluster/cluster-process.ts';
import type { History } from './checkers.ts';
import { ca } from './cluster.ts';
import type { Cell } from './matrix.ts';
import { kvorumDriver } from './program/kv-driver.ts';
import {
  blobKey,
  isIntact,
  leasedTopic,
  library,
  orderedTopic,
  partKeys,
  partsOf,
  ranking,
  registerKey,
  sizesOf,
  timeoutMs,
  uniqueIndex,
} from './program/protocol.ts';
import { restMs } from './program/workload.ts';

export class Witness implements AsyncDisposable {
  readonly register: { fromMs: number; toMs: number }[] = [];
  readonly #kv: Kv;
  readonly #redeliveries: { readonly topic: string; readonly attempt: number }[] = [];
  readonly #tasks: Promise<unknown>[] = [];
  #failure: unknown;

  static async open({ endpoint }: TestNode, token: string): Promise<Witness> {
    return new Witness(
      await openKv({ endpoints: [`https://${endpoint}`], token, tls: { ca }, timeoutMs }),
    );
  }

  private constructor(kv: Kv) {
    this.#kv = kv;
  }

  /** Stores the downloads, and begins to count. */
  async prepare(): Promise<void> {
    const driver = kvorumDriver(this.#kv);
    await this.#kv.set(['claims', 'witness'], 'taken');
    await this.#kv.createIndex(uniqueIndex, {
      on: ['claims'],
      depth: 1,
      where: { '.': 'taken' },
      fields: ['.'],
      unique: true,
    });
    await Promise.all([
      this.#kv.createIndex(ranking.index, { on: ranking.on, fields: ['.'] }),
      ...[true, false].map(sizesOf).map(async ({ entries, blob }) => {
        await driver.setMany(partKeys(library, entries), partsOf(entries));
        await driver.uploadBlob?.(library, blob, Promise.resolve());
      }),
      this.#count(),
    ]);
    this.#repeat(() => sleep(restMs).then(() => this.#count()));
  }

  async enqueue(topic: string): Promise<void> {
    await this.#kv.enqueue('job', { topic });
    await this.#kv.enqueue('job', { topic: leasedTopic(topic), orderingKey: 'key' });
  }

  /** Settles nothing, so the first consumer's commit must succeed even after a redelivery. */
  compete(topic: string): void {
    const queue = this.#kv.queue({ topic, concurrency: 10, leaseMs: 600_000 });
    this.#repeat(async () => {
      const { attempt } = await queue.receive();
      this.#redeliveries.push({ topic, attempt });
    });
  }

  async resultsOf({
    name: cell,
    route,
  }: Cell): Promise<
    Pick<
      History,
      | 'applied'
      | 'appliedOfUser'
      | 'tickets'
      | 'redeliveries'
      | 'orderedRedeliveries'
      | 'batches'
      | 'isUploadIntact'
    >
  > {
    if (this.#failure !== undefined)
      throw new Error('the witness failed', { cause: this.#failure });
    const tickets = [];
    for await (const { key } of this.#kv.list({ prefix: [cell, 'tickets'] }))
      tickets.push({ number: Number(key[2]), call: Number(key[3]) });
    const sizes = sizesOf(route === 'slow link');
    const { value: blob } = await this.#kv.getBlob(blobKey(cell, sizes.blob));
    const entries = await kvorumDriver(this.#kv).getMany(partKeys(cell, sizes.entries));
    return {
      applied: await this.#readSums([cell, 'sums']),
      appliedOfUser: await this.#readSums([cell, 'user sums']),
      tickets,
      redeliveries: this.#redeliveries
        .filter(({ topic }) => topic === cell)
        .map(({ attempt }) => attempt),
      orderedRedeliveries: this.#redeliveries.filter(({ topic }) => topic === leasedTopic(cell))
        .length,
      batches: await this.#drain(orderedTopic(cell)),
      isUploadIntact: blob
        ? isIntact([Buffer.from(blob)], sizes.blob)
        : isIntact(entries, sizes.entries),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#kv.close();
    await Promise.all(this.#tasks);
  }

  async #readSums(prefix: readonly string[]): Promise<Map<number, number>> {
    const sums = new Map<number, number>();
    for await (const { key, value } of this.#kv.list({ prefix }))
      sums.set(Number(key[2]), Number(value));
    return sums;
  }

  async #drain(topic: string): Promise<unknown[][]> {
    const queue = this.#kv.queue(topic);
    const batches: unknown[][] = [];
    while ((await queue.length()) > 0) {
      const batch = await queue.receiveMany({ limit: 10, waitMs: 20_000 });
      if (batch.length === 0) break;
      batches.push(batch.map(({ value }) => value));
      for (const message of batch) await message.accept();
    }
    return batches;
  }

  async #count(): Promise<void> {
    const write = { fromMs: Date.now(), toMs: Infinity };
    const count = this.register.push(write) - 1;
    const scoreKey = [...ranking.on, count % ranking.players];
    await this.#kv.atomic().set(registerKey, count).set(scoreKey, count).commit();
    write.toMs = Date.now();
  }

  /** Runs until `step` throws, which it does once the database is closed. */
  #repeat(step: () => Promise<void>): void {
    const loop = async (): Promise<never> => {
      for (;;) await step();
    };
    this.#tasks.push(loop().catch((error: unknown) => (this.#failure ??= error)));
  }
}
