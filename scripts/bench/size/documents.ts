/** A growing set of documents under scattered keys, whose contents at any versionstamp are known. */
import { createCipheriv } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Kv } from '../../../client/index.ts';
import { commitAll, keepCalling } from '../load/kv-load.ts';

export const documentBytes = 1200;
const updatesPerCommit = 10;
/** Too long a stretch of random bytes for a compressor to find a document twice. */
const noise = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(
  Buffer.alloc(64 * 2 ** 20),
);

function scatter(number: number): number {
  return Math.imul(number, 0x9e_37_79_b1) >>> 0;
}

function documentOf(id: number, revision: number): Uint8Array {
  const start = scatter(id + revision) % (noise.length - documentBytes);
  return new Uint8Array(noise.buffer, noise.byteOffset + start, documentBytes);
}

/** A failed write rejects the method that made it. */
export class Documents {
  readonly #kv: Kv;
  /** The versionstamps of each document's updates, by id. */
  readonly #updates = new Map<number, readonly string[]>();
  #count = 0;
  #draws = 0;

  constructor(kv: Kv) {
    this.#kv = kv;
  }

  get count(): number {
    return this.#count;
  }

  async add(count: number): Promise<void> {
    const range = { from: this.#count, to: this.#count + count, perCommit: 200 };
    await commitAll(this.#kv, range, (commit, number) =>
      commit.set(['documents', scatter(number)], documentOf(scatter(number), 0)),
    );
    this.#count = range.to;
  }

  /** Updates random documents until `work` ends. Returns the rate that was reached, and the slowest commit. */
  async updateDuring(
    work: Promise<unknown>,
    perSecond: number,
  ): Promise<{ readonly perSecond: number; readonly slowestMs: number }> {
    let [dueAt, slowestMs] = [performance.now(), 0];
    const commits = await keepCalling(1, work, async () => {
      const startedAt = performance.now();
      await this.update();
      slowestMs = Math.max(slowestMs, performance.now() - startedAt);
      dueAt += (1000 * updatesPerCommit) / perSecond;
      await sleep(Math.max(0, dueAt - performance.now()));
    });
    return { perSecond: commits * updatesPerCommit, slowestMs };
  }

  /** Updates a few random documents in one commit, and returns its versionstamp. */
  async update(): Promise<string> {
    const draw = (): number => scatter(scatter(this.#draws++) % this.#count);
    const ids = new Set(Array.from({ length: updatesPerCommit }, draw));
    const commit = this.#kv.atomic();
    for (const id of ids)
      commit.set(['documents', id], documentOf(id, this.#updatesOf(id).length + 1));
    const result = await commit.commit();
    if (!result.ok) throw new Error('a commit without checks had a conflict');
    for (const id of ids) this.#updates.set(id, [...this.#updatesOf(id), result.versionstamp]);
    return result.versionstamp;
  }

  /** Throws unless `copy` has every document as it was at `versionstamp`. */
  async compare(copy: Kv, versionstamp: string): Promise<void> {
    let count = 0;
    const entries = copy.list<Uint8Array>({ prefix: ['documents'] }, { batchSize: 500 });
    for await (const { key, value } of entries) {
      const id = Number(key[1]);
      const revision = this.#updatesOf(id).filter((each) => each <= versionstamp).length;
      if (Buffer.compare(value, documentOf(id, revision)) !== 0)
        throw new Error(`document ${id} differs from its revision ${revision}`);
      count += 1;
    }
    if (count !== this.#count) throw new Error(`found ${count} of ${this.#count} documents`);
  }

  #updatesOf(id: number): readonly string[] {
    return this.#updates.get(id) ?? [];
  }
}
