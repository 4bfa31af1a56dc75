/** Idioms of real programs. */
import type { Kv, KvTransaction } from '../../../client/index.ts';

/** Waits for this many round trips, or a share of one. */
type Wait = (roundTrips: number) => Promise<void>;
type Step = (n: number) => Promise<unknown>;

export type Idiom = {
  /** How often the program repeats its step. A multiple of ten. */
  readonly size: number;
  /** Is not counted. */
  readonly prepare?: (kv: Kv, size: number) => Promise<unknown>;
  readonly run: (kv: Kv, size: number, wait: Wait) => Promise<unknown>;
};

async function oneByOne(size: number, step: Step): Promise<void> {
  for (let n = 0; n < size; n += 1) await step(n);
}

async function atOnce(size: number, step: Step): Promise<void> {
  await Promise.all(Array.from({ length: size }, (_, n) => step(n)));
}

/** Starts five steps in each round trip, whether or not the earlier steps have finished. */
async function steadily(size: number, wait: Wait, step: Step): Promise<void> {
  await atOnce(size, (n) => wait(n / 5).then(() => step(n)));
}

async function fill(kv: Kv, size: number): Promise<void> {
  const commit = kv.atomic();
  for (let n = 0; n < size; n += 1) commit.set(['items', n], n);
  await commit.commit();
}

function post(kv: Kv, id: number): Promise<unknown> {
  return kv.atomic().set(['messages', id], 'hello').set(['last_message'], id).commit();
}

function append(kv: Kv, n: number): Promise<unknown> {
  return kv.set(['events', kv.commitVersionstamp()], n);
}

async function signUp(kv: Kv, id: number): Promise<void> {
  const [user, email] = [
    ['users', id],
    ['users_by_email', `${id}@example.com`],
  ];
  const { ok } = await kv
    .atomic()
    .check({ key: user, versionstamp: null }, { key: email, versionstamp: null })
    .set(user, { id })
    .set(email, id)
    .commit();
  if (!ok) throw new Error(`user ${id} exists`);
}

async function readTwo(tx: KvTransaction): Promise<unknown> {
  return [await tx.get(['items', 0]), await tx.get(['items', 1])];
}

export const idioms = {
  'a chat, all at once': { size: 200, run: (kv, size) => atOnce(size, (n) => post(kv, n)) },
  'a chat at a steady rate': {
    size: 100,
    run: (kv, size, wait) => steadily(size, wait, (n) => post(kv, n)),
  },
  'a chat with a reader that polls last_message': {
    size: 100,
    async run(kv, size, wait) {
      const chat = { isOver: false };
      const poll = async (): Promise<void> => {
        while (!chat.isOver) await kv.get(['last_message']);
      };
      const posts = steadily(size, wait, (n) => post(kv, n)).finally(() => (chat.isOver = true));
      await Promise.all([posts, poll()]);
    },
  },
  'a chat with readers of last_message at a steady rate': {
    size: 100,
    run: (kv, size, wait) =>
      steadily(size, wait, (n) => Promise.all([post(kv, n), kv.get(['last_message'])])),
  },
  'a counter, all at once': {
    size: 200,
    run: (kv, size) => atOnce(size, () => kv.atomic().sum(['visits'], 1n).commit()),
  },
  'a counter at a steady rate': {
    size: 100,
    run: (kv, size, wait) => steadily(size, wait, () => kv.increment(['visits'], 1)),
  },
  'an index kept by hand': { size: 100, run: (kv, size) => atOnce(size, (n) => signUp(kv, n)) },
  'compare-and-set': {
    size: 20,
    run: (kv, size) =>
      oneByOne(size, async (n) => {
        const entry = await kv.get(['balance']);
        const { ok } = await kv.atomic().check(entry).set(entry.key, n).commit();
        if (!ok) throw new Error('the only writer had a conflict');
      }),
  },
  'a burst of sets': {
    size: 200,
    run: (kv, size) => atOnce(size, (n) => kv.set(['items', n], n)),
  },
  'a burst of gets': {
    size: 200,
    prepare: fill,
    run: (kv, size) => atOnce(size, (n) => kv.get(['items', n])),
  },
  'a burst of sets of one key': {
    size: 200,
    run: (kv, size) => atOnce(size, (n) => kv.set(['draft'], n)),
  },
  'sets and gets of one key in turn, without await': {
    size: 50,
    run: (kv, size) => atOnce(size, (n) => Promise.all([kv.set(['draft'], n), kv.get(['draft'])])),
  },
  'appends, all at once': { size: 200, run: (kv, size) => atOnce(size, (n) => append(kv, n)) },
  'appends at a steady rate': {
    size: 100,
    run: (kv, size, wait) => steadily(size, wait, (n) => append(kv, n)),
  },
  'range deletions, all at once': {
    size: 300,
    run: (kv, size) => atOnce(size, (n) => kv.deleteRange({ prefix: ['carts', n] })),
  },
  'sets and counts, all at once': {
    size: 300,
    run: (kv, size) =>
      atOnce(size, (n) =>
        Promise.all([kv.set(['users', n, 'seen'], true), kv.count({ prefix: ['orders', n] })]),
      ),
  },
  paging: {
    size: 20,
    prepare: (kv, size) => fill(kv, 10 * size),
    async run(kv, size) {
      let cursor: string | undefined;
      await oneByOne(size, async (n) => {
        const page = kv.list({ prefix: ['items'] }, { limit: 10, ...(cursor && { cursor }) });
        let last;
        for await (const { value } of page) last = value;
        if (last !== 10 * n + 9) throw new Error(`page ${n} has other entries`);
        cursor = page.cursor;
      });
    },
  },
  'a queue': {
    size: 50,
    async run(kv, size) {
      await atOnce(size, (n) => kv.enqueue(n));
      const queue = kv.queue({ concurrency: 1 });
      await oneByOne(size, async () => await (await queue.receive()).accept());
      await queue.close();
    },
  },
  'sessions that are read and renewed': {
    size: 100,
    run: (kv, size) =>
      atOnce(size, async (n) => {
        const { key } = await kv.get(['sessions', n]);
        await kv.set(key, { user: n }, { expireIn: 3_600_000 });
      }),
  },
  'transactions that only read': {
    size: 20,
    prepare: fill,
    run: (kv, size) => oneByOne(size, () => kv.transaction(readTwo)),
  },
  'transactions with readOnly': {
    size: 20,
    prepare: fill,
    run: (kv, size) => oneByOne(size, () => kv.transaction(readTwo, { readOnly: true })),
  },
  'read-write transactions': {
    size: 20,
    run: (kv, size) =>
      oneByOne(size, () =>
        kv.transaction(async (tx) => {
          const { key, value } = await tx.get<number>(['total']);
          tx.set(key, (value ?? 0) + 1);
        }),
      ),
  },
} satisfies Record<string, Idiom>;

export type IdiomName = keyof typeof idioms;
