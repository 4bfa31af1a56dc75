/** Closed loops of writes over about 150 MB. Each loop owns its keys, so the model knows the order of their writes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import type { Kv, KvMessage } from '../../../client/index.ts';
import type { Effect } from './model.ts';
import type { Run } from './run.ts';
import type { Range, Writer } from './writer.ts';

type Table = {
  readonly name: string;
  readonly keys: number;
  readonly sizes: Range;
  readonly batch: number;
};
export type Message = readonly [name: string, body: Uint8Array];

/** 20, 40 and 50 MB. */
const tables = [0, 1].flatMap((loop): Table[] => [
  { name: `small${loop}`, keys: 40_000, sizes: [20, 480], batch: 50 },
  { name: `medium${loop}`, keys: 5000, sizes: [500, 7500], batch: 20 },
  { name: `large${loop}`, keys: 624, sizes: [16_000, 64_000], batch: 4 },
]);
/** 36 MB. Every third blob is small enough to be stored in entries. */
const blobCount = 24;
const sessionBatch = 100;
export const sessionLifeMs: Range = [2000, 10_000];
const groupBatches = 10;
const groupBatch = 100;
const messageBatch = 20;
/** The producer waits for the consumer here, so that the live data stays steady. */
const undeliveredMax = 2000;

export class Workload {
  readonly #run: Run;
  readonly #kv: Kv;
  readonly #writer: Writer;
  /** Each promise resolves when the model has the message. Its delivery may come sooner. */
  readonly #undelivered = new Map<string, Promise<boolean>>();
  #lastId = 0;

  constructor(run: Run, kv: Kv, writer: Writer) {
    this.#run = run;
    this.#kv = kv;
    this.#writer = writer;
  }

  async fill(): Promise<void> {
    await Promise.all(
      tables.map(async (table) => {
        for (let first = 0; first < table.keys; first += table.batch)
          await this.#insist(() => this.#set('overwrite', table, (at) => first + at));
      }),
    );
    for (let at = 0; at < blobCount; at += 1) await this.#insist(() => this.#setBlob(at));
    // Nobody consumes these, so they must last through the whole run.
    await this.#insist(() => this.#enqueue('parked'));
  }

  async churn(pauseMs: number): Promise<void> {
    const loop = async (step: () => Promise<unknown>): Promise<void> => {
      while (!this.#run.isOver()) {
        await this.#run.guard(step());
        if (pauseMs > 0) await sleep(pauseMs);
      }
    };
    const stop = new AbortController();
    const consumer = this.#run.guard(
      this.#kv.listenQueue<Message>(([name], message) => this.#consume(name, message), {
        topic: 'jobs',
        concurrency: 50,
        signal: stop.signal,
      }),
    );
    const { random } = this.#writer;
    await Promise.all([
      // The skew leaves cold values among the garbage, which collection has to move.
      ...tables.map((table) =>
        loop(() =>
          this.#set('overwrite', table, () => Math.floor(table.keys * random.next() ** 3)),
        ),
      ),
      loop(() => this.#setBlob(this.#writer.between([0, blobCount]))),
      loop(() => this.#addSessions()),
      loop(() => this.#addSessions()),
      loop(() => this.#fillAndDeleteGroup()),
      loop(() => (this.#undelivered.size < undeliveredMax ? this.#enqueue('jobs') : sleep(10))),
    ]);
    stop.abort();
    await consumer;
    await this.#insist(() => this.#enqueue('jobs'));
  }

  async #insist(write: () => Promise<boolean>): Promise<void> {
    while (!this.#run.isAborted()) if (await write()) return;
  }

  async #set(
    kind: string,
    { name, sizes, batch }: Table,
    keyAt: (at: number) => number,
  ): Promise<boolean> {
    const commit = this.#kv.atomic();
    const effects = Array.from({ length: batch }, (_, at): Effect => {
      const [key, value] = [keyAt(at), this.#writer.value(sizes)];
      commit.set([name, key], value);
      return [`${name}/${key}`, crc32(value)];
    });
    return await this.#writer.record(kind, effects, commit.commit());
  }

  async #setBlob(at: number): Promise<boolean> {
    const value = this.#writer.value(at % 3 === 0 ? [300_000, 700_000] : [1_000_000, 3_000_000]);
    return await this.#writer.record(
      'blob',
      [[`blob/${at}`, crc32(value)]],
      this.#kv.setBlob(['blob', at], value),
    );
  }

  /** The model has sessions as absent, because the comparison waits until all have expired. */
  async #addSessions(): Promise<void> {
    const commit = this.#kv.atomic();
    const effects = Array.from({ length: sessionBatch }, (): Effect => {
      const id = this.#writer.between([0, 2 ** 32]);
      const expireIn = this.#writer.between(sessionLifeMs);
      commit.set(['session', id], this.#writer.value([20, 200]), { expireIn });
      return [`session/${id}`, undefined];
    });
    await this.#writer.record('session', effects, commit.commit());
  }

  async #fillAndDeleteGroup(): Promise<void> {
    const name = `group${(this.#lastId += 1)}`;
    const table: Table = {
      name,
      keys: groupBatches * groupBatch,
      sizes: [20, 2000],
      batch: groupBatch,
    };
    for (let first = 0; first < table.keys; first += table.batch) {
      if (this.#run.isOver()) return;
      await this.#set('insert', table, (at) => first + at);
    }
    const effects = Array.from({ length: table.keys }, (_, at): Effect => [
      `${name}/${at}`,
      undefined,
    ]);
    await this.#insist(() =>
      this.#writer.record('prefix-delete', effects, this.#kv.deleteRange({ prefix: [name] })),
    );
  }

  async #enqueue(topic: string): Promise<boolean> {
    const commit = this.#kv.atomic();
    const effects = Array.from({ length: messageBatch }, (): Effect => {
      const message: Message = [`${topic}/${(this.#lastId += 1)}`, this.#writer.value([20, 3000])];
      commit.enqueue(message, { topic });
      return [message[0], crc32(message[1])];
    });
    const recorded = this.#writer.record('enqueue', effects, commit.commit());
    for (const [name] of effects) this.#undelivered.set(name, recorded);
    if (await recorded) return true;
    for (const [name] of effects) this.#undelivered.delete(name);
    return false;
  }

  async #consume(name: string, message: KvMessage): Promise<void> {
    await this.#undelivered.get(name);
    this.#undelivered.delete(name);
    await this.#writer.record('ack', [[name, undefined]], message.atomic().commit());
  }
}
