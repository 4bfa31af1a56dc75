/** Exercises each guarantee, in the same way for every client, and prints what it observes. */
import process from 'node:process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Guarantee } from '../matrix.ts';
import {
  isIntact,
  library,
  leasedTopic,
  orderedTopic,
  partKeys,
  partsOf,
  ranking,
  registerKey,
  sizesOf,
  tokenMs,
  uniqueIndex,
} from './protocol.ts';
import type { Cue, Observation, Operation, Plan } from './protocol.ts';

export type Key = readonly (string | number)[];

export type Token = string | (() => Promise<string>);

type Job = {
  readonly attempt: number;
  peekState(): Promise<string | undefined>;
  acknowledge(): Promise<boolean>;
};

/** A client, used as its guide says. */
export type Driver = {
  sum(key: Key): Promise<void>;
  getMany(keys: readonly Key[]): Promise<unknown[]>;
  setMany(keys: readonly Key[], values: readonly string[]): Promise<void>;
  /** Sets `key` to each value and then gets it, all without waiting. Returns the versionstamps, that of the get last. */
  saveEach?(key: Key, values: readonly number[]): Promise<unknown[]>;
  /** Appends each value under `prefix` and sets the key `prefix`, all without waiting. Returns the last values of that log. */
  postEach?(prefix: Key, values: readonly number[]): Promise<unknown[]>;
  /** Reads the field `index` of an error. */
  indexOf?(error: unknown): unknown;
  watch(keys: readonly Key[]): AsyncIterable<unknown[]>;
  /** Yields the values of the last `limit` entries, in reverse. */
  watchList?(prefix: Key, limit: number): AsyncIterable<unknown[]>;
  /** Reads the last key `[...prefix, number, call]`, adds one with the next number, and returns that number. */
  drawTicket?(prefix: Key, call: number): Promise<number>;
  /** Reads the register, and later the top of the ranking, in a read-only transaction. Returns true if they agree. */
  report?(): Promise<boolean>;
  /** Adds 1 to the key in a transaction, which runs `midway` between its read and its write. */
  addOne?(key: Key, midway?: () => Promise<unknown>): Promise<void>;
  isConnected?(): boolean;
  feed?(prefix: Key): AsyncIterable<number | 'resync'>;
  receive?(topic: string): Promise<Job>;
  enqueue?(value: number, options: { topic: string; orderingKey: string }): Promise<void>;
  /** These stop after a chunk until `midway` resolves. */
  uploadBlob?(owner: string, size: number, midway: Promise<void>): Promise<void>;
  downloadBlob?(owner: string, size: number, midway: Promise<void>): Promise<string[]>;
};

/** Between the calls of a loop. */
export const restMs = 1500;

/** Prints `done` after the last call, and exits when the input closes. */
export async function runWorkload(
  plan: Plan,
  open: (endpoints: readonly string[], token: Token, lazy?: true) => Promise<Driver> | Driver,
): Promise<void> {
  const input = createInterface({ input: process.stdin }).on('close', () => process.exit(0));
  const cue = (name: Cue) =>
    new Promise<void>((resolve) => input.on('line', (line) => line === name && resolve()));
  const cues = { transfer: cue('transfer'), event: cue('event'), end: cue('end') };
  const { signToken } = await import(`${plan.build}/dist/web/token.js`);
  await Promise.all(
    plan.cells.map(async (cell) => {
      const driver = await open(cell.endpoints, plan.token);
      // One call warms the process up, because on a busy machine many first calls would time out and be repeated.
      if (!cell.isSlow) await driver.getMany([registerKey]);
      const sign = (expireIn: number): Promise<string> =>
        signToken(plan.signingKey, {
          database: plan.database,
          subject: cell.name,
          expireIn,
          read: [registerKey, ranking.on, [cell.name]],
          write: [[cell.name]],
        });
      const token = cell.guarantees.includes('renewal')
        ? () => sign(tokenMs)
        : await sign(3_600_000);
      const workload = new Workload(
        cell,
        driver,
        await open(cell.endpoints, token),
        cues,
        async () => await open(cell.endpoints, plan.token, true),
      );
      await Promise.all(cell.guarantees.map(async (guarantee) => await workload[guarantee]()));
    }),
  );
  process.stdout.write('done\n');
}

class Workload implements Record<Guarantee, () => Promise<void> | void> {
  readonly #cell: Plan['cells'][number];
  readonly #driver: Driver;
  /** The same client, with a signed token. */
  readonly #user: Driver;
  readonly #cues: Record<Cue, Promise<void>>;
  readonly #openLazily: () => Promise<Driver>;

  constructor(
    cell: Plan['cells'][number],
    driver: Driver,
    user: Driver,
    cues: Record<Cue, Promise<void>>,
    openLazily: () => Promise<Driver>,
  ) {
    this.#openLazily = openLazily;
    this.#cell = cell;
    this.#driver = driver;
    this.#user = user;
    this.#cues = cues;
  }

  /** Each sum has its own key, which therefore counts how often that sum was applied. */
  async write(): Promise<void> {
    let number = 0;
    await this.#repeat('sum', () => this.#driver.sum([this.#cell.name, 'sums', number++]));
  }

  async duplicate(): Promise<void> {
    const { name } = this.#cell;
    const driver = this.#driver;
    await this.#cueOfRefusals();
    await this.#observe('duplicate', async () => {
      const key = ['claims', name];
      try {
        await driver.setMany([key], ['taken']);
        return false;
      } catch (error) {
        const isNamed = driver.indexOf
          ? driver.indexOf(error) === uniqueIndex
          : textOf(error).includes(uniqueIndex);
        if (!isNamed) throw error;
      }
      // Every cell writes these values, which the index does not cover.
      await driver.setMany([key, [...key, 'nested']], ['free', 'taken']);
      return true;
    });
  }

  async read(): Promise<void> {
    await this.#repeat('get', async () => (await this.#driver.getMany([registerKey]))[0]);
  }

  async sequence(): Promise<void> {
    await this.#repeat(
      'saves',
      async () => {
        const stamps = (await this.#driver.saveEach?.([this.#cell.name, 'note'], [1, 2])) ?? [];
        return String(stamps[0]) < String(stamps[1]) && stamps[1] === stamps[2];
      },
      2 * restMs,
    );
  }

  async chain(): Promise<void> {
    let count = 0;
    const post = async (): Promise<boolean> => {
      const values = [1, 2, 3].map(() => (count += 1));
      return (
        String(await this.#driver.postEach?.([this.#cell.name, 'posts'], values)) === String(values)
      );
    };
    await this.#repeat('posts', post, 2 * restMs);
  }

  /** Each call writes a key of its own, so only a range check keeps two calls from drawing the same number. */
  async transaction(): Promise<void> {
    const { name, isSlow } = this.#cell;
    let calls = 0;
    const draw = async () => await this.#driver.drawTicket?.([name, 'tickets'], calls++);
    await this.#repeat('ticket', async () => {
      // Few have a rival, to save CPU time, and none on the slow link, whose transfers delay each round trip.
      const hasRival = calls % 4 === 0 && !isSlow;
      const numbers = await Promise.all([draw(), hasRival ? draw() : 0]);
      return Math.max(...numbers.map(Number));
    });
  }

  async report(): Promise<void> {
    await this.#repeat('report', async () => await this.#driver.report?.(), 2 * restMs);
  }

  /** The rival, which has no delay, would win every time. On the slow link an attempt outlasts a turn, so the rival stops. */
  async turn(): Promise<void> {
    const key = [this.#cell.name, 'stock'];
    await this.#cueOfRefusals();
    await this.#observe('turn', async () => {
      const slow = { isDone: false };
      let count = 1;
      const rival = async (): Promise<void> => {
        for (; !slow.isDone && !(this.#cell.isSlow && count > 2); count += 1) {
          await this.#user.addOne?.(key);
          await sleep(100);
        }
      };
      const own = this.#driver.addOne?.(key, () => sleep(400));
      await Promise.all([own?.finally(() => (slow.isDone = true)), rival()]);
      return (await this.#driver.getMany([key]))[0] === count;
    });
  }

  async mistake(): Promise<void> {
    const [driver, key] = [this.#driver, [this.#cell.name, 'charges']];
    await this.#cueOfRefusals();
    await this.#observe('mistake', async () => {
      const nested = driver.addOne?.(key, async () => await driver.addOne?.(key));
      const error = await nested?.catch((failure: unknown) => failure);
      if (!(error instanceof TypeError)) throw new Error('no TypeError', { cause: error });
      // A client that does not know its callers needs three attempts.
      return [0, 3].includes(Number((await driver.getMany([key]))[0] ?? 0));
    });
  }

  async 'late start'(): Promise<void> {
    await this.#cueOfRefusals();
    await this.#observe('late get', async () => {
      const late = await this.#openLazily();
      const wasConnected = late.isConnected?.();
      await late.getMany([registerKey]);
      return wasConnected === false && late.isConnected?.();
    });
  }

  async job(): Promise<void> {
    await Promise.all([this.#holdJob(), this.#enqueueInOrder()]);
  }

  /** The key has a backlog at the event, and gets a job during it. */
  async #enqueueInOrder(): Promise<void> {
    const options = { topic: orderedTopic(this.#cell.name), orderingKey: 'key' };
    const cues = [undefined, undefined, this.#cues.event, this.#cues.end];
    await this.#observe('enqueue', async () => {
      for (const [number, cue] of cues.entries()) {
        await cue;
        await this.#driver.enqueue?.(number, options);
      }
      return cues.length;
    });
  }

  async #holdJob(): Promise<void> {
    let job: Job | undefined;
    await this.#observe('receive', async () => {
      job = await this.#driver.receive?.(this.#cell.name);
      return job?.attempt;
    });
    await this.#cues.end;
    await this.#observe('peek', async () => {
      for (; ; await sleep(restMs)) {
        const state = await job?.peekState();
        if (state !== 'unknown') return state === 'running';
      }
    });
    await this.#observe('settle', async () => (await job?.acknowledge()) ?? false);
  }

  async 'ordered job'(): Promise<void> {
    let job: Job | undefined;
    await this.#observe('receive ordered', async () => {
      job = await this.#driver.receive?.(leasedTopic(this.#cell.name));
      return job?.attempt;
    });
    await this.#cues.end;
    await this.#observe('settle ordered', async () => (await job?.acknowledge()) ?? false);
  }

  stream(): void {
    void this.#follow('watch', this.#driver.watch([registerKey]));
    const feed = this.#driver.feed?.(registerKey.slice(0, 1));
    if (feed !== undefined) void this.#follow('feed', feed);
  }

  async transfer(): Promise<void> {
    const { name, isSlow } = this.#cell;
    const { entries, watch, blob } = sizesOf(isSlow);
    const driver = this.#driver;
    await this.#cues.transfer;
    // On a fast route, a transfer would otherwise be over before the event.
    const midway = isSlow ? Promise.resolve() : this.#cues.event;
    await Promise.all([
      this.#observe('upload', async () => {
        if (driver.uploadBlob) return await driver.uploadBlob(name, blob, midway);
        await midway;
        await driver.setMany(partKeys(name, entries), partsOf(entries));
      }),
      this.#observe('download', async () => {
        if (driver.downloadBlob)
          return isIntact(await driver.downloadBlob(library, blob, midway), blob);
        await midway;
        return isIntact(await driver.getMany(partKeys(library, entries)), entries);
      }),
      this.#observe('large watch', async () => {
        await midway;
        for await (const values of driver.watch(partKeys(library, watch)))
          return isIntact(values, watch);
        throw new Error('the stream ended without a reason');
      }),
    ]);
  }

  async 'signed token'(): Promise<void> {
    const user = this.#user;
    const key = [this.#cell.name, 'own'];
    await this.#cueOfRefusals();
    await this.#observe('rights', async () => {
      const results = await Promise.all([
        isDenied(user.getMany([['claims', 'witness']])),
        isDenied(user.setMany([[...registerKey, 'forged']], ['mine'])),
        user.setMany([key], ['mine']).then(async () => (await user.getMany([key]))[0] === 'mine'),
      ]);
      return results.every(Boolean);
    });
  }

  async renewal(): Promise<void> {
    void this.#follow('user watch', this.#user.watch([registerKey]));
    let number = 0;
    const sum = () => this.#user.sum([this.#cell.name, 'user sums', number++]);
    await this.#repeat('user sum', sum, 2 * restMs);
  }

  'live list'(): void {
    const pages = this.#user.watchList?.([ranking.index], ranking.limit);
    if (pages !== undefined) void this.#follow('page', countsOf(pages));
  }

  /** Deno's writes have exceptions during the event, and transfers fill the slow link. */
  #cueOfRefusals(): Promise<void> {
    return this.#driver.indexOf && !this.#cell.isSlow ? this.#cues.event : this.#cues.end;
  }

  async #repeat(operation: Operation, call: () => Promise<unknown>, ms = restMs): Promise<void> {
    // A cue ends the rest, so a call is in flight at the event.
    for (const cue of [this.#cues.event, this.#cues.end]) {
      do await this.#observe(operation, call);
      while (await Promise.race([cue, sleep(ms, true)]));
    }
  }

  async #follow(operation: Operation, items: AsyncIterable<unknown>): Promise<void> {
    const beginMs = Date.now();
    await this.#observe(operation, async () => {
      for await (const item of items) this.#print(operation, beginMs, { value: [item].flat()[0] });
      throw new Error('the stream ended without a reason');
    });
  }

  async #observe(operation: Operation, call: () => Promise<unknown>): Promise<void> {
    const beginMs = Date.now();
    try {
      this.#print(operation, beginMs, { value: await call() });
    } catch (error) {
      this.#print(operation, beginMs, { error: textOf(error) });
    }
  }

  #print(operation: Operation, beginMs: number, result: object): void {
    const cell = this.#cell.name;
    const line: Observation = { cell, operation, beginMs, endMs: Date.now(), ...result };
    process.stdout.write(`${JSON.stringify(line)}\n`);
  }
}

/** Yields the count at which the ranking had each page, or false if the ranking never had that page. */
async function* countsOf(pages: AsyncIterable<unknown[]>): AsyncIterable<number | false> {
  for await (const page of pages) {
    const count = Number(page[0]);
    const isFull = page.length === Math.min(ranking.limit, count + 1);
    yield isFull && page.every((score, at) => score === count - at) && count;
  }
}

async function isDenied(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return false;
  } catch (error) {
    // After an attempt without a response, the denial is the cause of an unknown outcome.
    const { code, cause } = error as { code?: string; cause?: { code?: string } };
    if ([code, cause?.code].includes('PERMISSION_DENIED') || /\b403\b/.test(textOf(error)))
      return true;
    throw error;
  }
}

function textOf(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause === undefined ? String(error) : `${String(error)}: ${textOf(cause)}`;
}
