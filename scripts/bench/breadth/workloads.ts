/** The program that every interface runs: each feature of Deno's API, and then Kvorum's own features. */
import type { Kv, KvKey, KvU64 } from '../../../client/index.ts';

/** `plain`: all interfaces. `commits`: also JSON. `deno`: all of KV Connect. `queues`: all of Deno's API. `own`: Kvorum's API. */
export const levels = ['plain', 'commits', 'deno', 'queues', 'own'] as const;
export type Level = (typeof levels)[number];

export type Context = {
  readonly kv: Kv;
  /** Opens the same database again, until the run ends. */
  readonly openAgain: () => Promise<Kv>;
  readonly u64: (value: bigint) => KvU64;
  /** The number of entries under `prefix`. */
  readonly keys: number;
  readonly callers: number;
};

export type Call = (count: number, caller: number) => Promise<unknown>;
type Start = (context: Context) => Call | Promise<Call>;

type Workload = {
  readonly level: Level;
  readonly start: Start;
  /** For Kvorum's own features: the workload with which a program does the same job in Deno's API. */
  readonly inDeno?: string;
};

const loadSize = 500;
const pageSize = 100;
const noise = crypto.getRandomValues(new Uint8Array(65_536));
const pick = (count: number): number => Math.floor(Math.random() * count);

const prefixOf = ({ keys }: Pick<Context, 'keys'>): KvKey => ['users', `of${keys}`];
const keyAt = (context: Pick<Context, 'keys'>, at: number): KvKey => [
  ...prefixOf(context),
  `u${String(at).padStart(7, '0')}`,
];
const anyKey = (context: Context): KvKey => keyAt(context, pick(context.keys));

/** Each value differs, because SQLite skips a page that an overwrite leaves unchanged. */
function user(): object {
  return { name: 'Ada Lovelace', credits: pick(1e9), tags: ['a', 'b'], note: 'x'.repeat(40) };
}

function bytes(length: number): Uint8Array {
  const from = pick(noise.length - length);
  return noise.slice(from, from + length);
}

function anyPage(context: Context): { start: KvKey; end: KvKey } {
  const from = pick(context.keys - pageSize);
  return { start: keyAt(context, from), end: keyAt(context, from + pageSize) };
}

function load(kv: Kv, keyOf: (at: number) => KvKey): Promise<unknown> {
  const commit = kv.atomic();
  for (let at = 0; at < loadSize; at += 1) commit.set(keyOf(at), user());
  return commit.commit();
}

export async function fill(context: Pick<Context, 'kv' | 'keys'>): Promise<void> {
  for (let from = 0; from < context.keys; from += loadSize)
    await load(context.kv, (at) => keyAt(context, Math.min(from + at, context.keys - 1)));
}

/** Each call writes a caller's own key, and waits for the event on that caller's stream. */
function following(open: (kv: Kv, key: KvKey) => AsyncIterable<unknown>): Start {
  return async ({ openAgain, callers }) => {
    const kv = await openAgain();
    const streams = Array.from({ length: callers }, (_, caller) =>
      open(kv, ['followed', caller, 0])[Symbol.asyncIterator](),
    );
    await Promise.all(streams.map((stream) => stream.next()));
    return async (count, caller) => {
      await kv.set(['followed', caller, 0], count);
      await streams[caller]?.next();
    };
  };
}

const blobChunks = 10;
const chunkBytes = 60_000;
const chunksOf = (caller: number): KvKey[] =>
  Array.from({ length: blobChunks }, (_, at) => ['chunks', caller, at]);

function setChunks(kv: Kv, caller: number): Promise<unknown> {
  const commit = kv.atomic();
  for (const key of chunksOf(caller)) commit.set(key, bytes(chunkBytes));
  return commit.commit();
}

function setBlob(kv: Kv, caller: number): Promise<unknown> {
  const blob = new Uint8Array(blobChunks * chunkBytes);
  for (let at = 0; at < blob.length; at += chunkBytes) blob.set(bytes(chunkBytes), at);
  return kv.setBlob(['blobs', caller], blob);
}

async function forEachCaller(callers: number, write: (caller: number) => unknown): Promise<void> {
  for (let caller = 0; caller < callers; caller += 1) await write(caller);
}

export const workloads: Readonly<Record<string, Workload>> = {
  get: { level: 'plain', start: (c) => () => c.kv.get(anyKey(c)) },
  set: { level: 'plain', start: (c) => () => c.kv.set(anyKey(c), user()) },
  delete: { level: 'plain', start: (c) => (count) => c.kv.delete(['gone', `g${count}`]) },
  list: { level: 'plain', start: (c) => () => Array.fromAsync(c.kv.list(anyPage(c))) },
  'get-many': {
    level: 'commits',
    start: (c) => () => c.kv.getMany(Array.from({ length: 10 }, () => anyKey(c))),
  },
  load: {
    level: 'commits',
    start: (c) => () => {
      const from = pick(c.keys - loadSize);
      return load(c.kv, (at) => keyAt(c, from + at));
    },
  },
  'check-and-set': {
    level: 'commits',
    start: (c) => async (_, caller) => {
      const entry = await c.kv.get<number>(['counts', `c${caller}`]);
      const next = (entry.value ?? 0) + 1;
      await c.kv.atomic().check(entry).set(entry.key, next).commit();
    },
  },
  'get-eventual': {
    level: 'deno',
    start: (c) => () => c.kv.get(anyKey(c), { consistency: 'eventual' }),
  },
  'list-reverse': {
    level: 'deno',
    start: (c) => () => Array.fromAsync(c.kv.list(anyPage(c), { reverse: true, limit: 10 })),
  },
  'set-expiring': {
    level: 'deno',
    start: (c) => () => c.kv.set(['sessions', pick(c.keys)], user(), { expireIn: 3_600_000 }),
  },
  'set-60k': {
    level: 'deno',
    start: (c) => () => c.kv.set(['large', pick(1000)], bytes(chunkBytes)),
  },
  sum: {
    level: 'deno',
    start: (c) => () =>
      c.kv
        .atomic()
        .mutate({ type: 'sum', key: ['sum'], value: c.u64(1n) })
        .mutate({ type: 'max', key: ['max'], value: c.u64(BigInt(pick(1e9))) })
        .commit(),
  },
  'set-chunks': { level: 'deno', start: (c) => (_, caller) => setChunks(c.kv, caller) },
  'get-chunks': {
    level: 'deno',
    async start({ kv, callers }) {
      await forEachCaller(callers, (caller) => setChunks(kv, caller));
      return (_, caller) => kv.getMany(chunksOf(caller));
    },
  },
  'set-with-key': {
    level: 'deno',
    start: (c) => async (_, caller) => {
      const old = await c.kv.get<{ email: string }>(['members', caller]);
      const email = `${pick(1e12)}@example.com`;
      const commit = c.kv.atomic().check(old, { key: ['emails', email], versionstamp: null });
      if (old.value) commit.delete(['emails', old.value.email]);
      await commit.set(old.key, { email }).set(['emails', email], caller).commit();
    },
  },
  watch: { level: 'deno', start: following((kv, key) => kv.watch([key])) },
  queue: {
    level: 'queues',
    async start({ openAgain }) {
      const kv = await openAgain();
      const waiting = new Map<number, () => void>();
      void kv.listenQueue<number>((caller) => waiting.get(caller)?.());
      return (_, caller) =>
        Promise.all([new Promise<void>((done) => waiting.set(caller, done)), kv.enqueue(caller)]);
    },
  },
  increment: { level: 'own', inDeno: 'sum', start: (c) => () => c.kv.increment(['visits']) },
  transaction: {
    level: 'own',
    inDeno: 'check-and-set',
    start: (c) => (_, caller) =>
      c.kv.transaction(async (tx) => {
        const entry = await tx.get<number>(['counts', `c${caller}`]);
        tx.set(entry.key, (entry.value ?? 0) + 1);
      }),
  },
  count: { level: 'own', inDeno: 'list', start: (c) => () => c.kv.count(anyPage(c)) },
  'list-keys': {
    level: 'own',
    inDeno: 'list',
    start: (c) => () => Array.fromAsync(c.kv.listKeys(anyPage(c))),
  },
  'set-indexed': {
    level: 'own',
    inDeno: 'set-with-key',
    async start({ kv }) {
      await kv.createIndex('by_email', { on: ['indexed'], fields: ['email'], unique: true });
      return (_, caller) => kv.set(['indexed', caller], { email: `${pick(1e12)}@example.com` });
    },
  },
  'set-blob': { level: 'own', inDeno: 'set-chunks', start: (c) => (_, at) => setBlob(c.kv, at) },
  'get-blob': {
    level: 'own',
    inDeno: 'get-chunks',
    async start({ kv, callers }) {
      await forEachCaller(callers, (caller) => setBlob(kv, caller));
      return (_, caller) => kv.getBlob(['blobs', caller]);
    },
  },
  'watch-list': {
    level: 'own',
    inDeno: 'watch',
    start: following((kv, key) => kv.watchList({ prefix: key.slice(0, -1) })),
  },
  changes: {
    level: 'own',
    inDeno: 'watch',
    start: following((kv, key) => kv.changes({ prefix: key.slice(0, -1) })),
  },
};
