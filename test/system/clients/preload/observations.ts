/** Ways in which a Deno program could tell one KV from another. Each gets a newly opened database. */
import { Buffer } from 'node:buffer';
import { inspect } from 'node:util';
import type { Kv, KvKey } from '../../../../client/index.ts';

type Class = new () => object;

/** More of Deno's API than deno.d.ts declares. A database is typed as Kvorum's, which has the options to try. */
const deno = Deno as unknown as Record<'AtomicOperation' | 'KvListIterator', Class> & {
  readonly Kv: typeof Kv;
  /** Only Deno itself has these two. */
  readonly errors?: { readonly BadResource: Class };
  readonly inspect?: (value: unknown, options: object) => string;
};

declare const Worker: new (
  url: string,
  options: object,
) => EventTarget & { postMessage(message: unknown, transfer: []): void; terminate(): void };

export async function outcomeOf(call: () => unknown): Promise<string> {
  try {
    return inspect(await call(), { depth: 9, breakLength: Infinity });
  } catch (error) {
    return `${(error as Error).constructor.name}: ${(error as Error).message}`;
  }
}

async function roundTrip<T>(kv: Kv, value: T): Promise<T> {
  await kv.set(['value'], value);
  return (await kv.get(['value'])).value as T;
}

type Observation = (kv: Kv, path: string) => unknown;

/** What both preloads have in common with Deno. */
export const common: Record<string, Observation> = {
  instanceof: (kv) => [
    kv instanceof deno.Kv,
    kv.atomic() instanceof deno.AtomicOperation,
    kv.list({ prefix: [] }) instanceof deno.KvListIterator,
  ],
  inspection: (kv) =>
    (deno.inspect ?? inspect)(
      [
        kv,
        kv.list({ prefix: [] }),
        kv.atomic(),
        kv
          .atomic()
          .check({ key: ['a'], versionstamp: null }, { key: [1n], versionstamp: 'ab' })
          .set(['a'], { b: [new Date(0)] }, { expireIn: 5 })
          .set(['b'], Uint8Array.of(1))
          .max(['c'], 2n)
          .delete(['d'])
          .enqueue('plain', { delay: 0 })
          .enqueue('later', { delay: 1, keysIfUndelivered: [['e']], backoffSchedule: [] }),
      ],
      { depth: 9 },
    ),
  'a closed database': async (kv) => {
    kv.close();
    const error = await kv.get(['a']).catch((thrown: unknown) => thrown);
    const calls = [
      () => kv.close(),
      () => kv.watch([]),
      () => kv.listenQueue(() => undefined),
      () => kv.delete(['a']),
    ];
    const isOfClass = error instanceof (deno.errors?.BadResource ?? Error);
    return [isOfClass, await Promise.all(calls.map(outcomeOf))];
  },
  'a function in a value': async (kv) => await roundTrip(kv, { method: Math.abs }),
  'a stream in a value': async (kv) => await roundTrip(kv, [new ReadableStream()]),
  'a DOMException': async (kv) => {
    const { error } = await roundTrip(kv, { error: new DOMException('late', 'TimeoutError') });
    return [error instanceof DOMException, error.name, error.message];
  },
  'a CryptoKey beside a Buffer': async (kv) => {
    const key = await crypto.subtle.importKey('raw', new Uint8Array(16), 'AES-GCM', true, [
      'encrypt',
    ]);
    const read = await roundTrip(kv, { key, salt: Buffer.from('salt') });
    return [await crypto.subtle.exportKey('jwk', read.key), read.salt];
  },
  'a Worker': async (_, path) => {
    const source = `const kv = await Deno.openKv(${JSON.stringify(path)});
      await kv.enqueue('from a Worker');
      let received;
      await kv.listenQueue((message) => { received = message; kv.close(); });
      postMessage(received);`;
    const url = URL.createObjectURL(new Blob([source], { type: 'text/javascript' }));
    const answer = answerOf(url);
    URL.revokeObjectURL(url);
    return await answer;
  },
  'a Worker from a file': async (_, path) =>
    await answerOf(import.meta.resolve('./worker-main.ts'), path),
};

/** What only the strict preload has in common with Deno. */
export const strict: Record<string, Observation> = {
  'classes and members': (kv) =>
    [kv, kv.atomic(), kv.list({ prefix: [] })].map((object) => [
      object.constructor === Reflect.get(deno, object.constructor.name),
      Reflect.ownKeys(object),
      ['count', 'queue', 'deleteRange', Symbol.asyncDispose].filter((name) => name in object),
    ]),
  'a patch of the prototype': async (kv) => {
    const { prototype } = deno.Kv;
    const get = Reflect.get(prototype, 'get');
    Reflect.set(prototype, 'get', async (key: KvKey) => await get.call(kv, ['patched', ...key]));
    const entry = kv.get(['a']);
    prototype.get = get;
    return await entry;
  },
  "a library's own options": async (kv) => {
    const options = {
      topic: 'mail',
      signal: AbortSignal.abort(),
      timeoutMs: -1,
      returnValues: true,
      withExpiry: true,
    };
    const results = [
      await kv.set(['options', 1], 1, options),
      await kv.get(['options', 1], options),
      (await kv.getMany([['options', 1]], options))[0],
      (await kv.list({ prefix: ['options'] }, options).next()).value,
      (
        await kv
          .watch([['options', 1]], options)
          .getReader()
          .read()
      ).value?.[0],
      await kv.atomic().enqueue('first', options).commit(options),
      await kv.enqueue('second', options),
      await kv
        .atomic()
        .check({ key: ['options', 1], versionstamp: null })
        .commit(),
    ];
    const delivered = new Set<string>();
    await kv.listenQueue((...args: unknown[]) => {
      if (delivered.add(args.join()).size === 2) kv.close();
    }, options);
    return [results.map((result) => Reflect.ownKeys(result ?? {})), [...delivered].toSorted()];
  },
  'eleven keys': async (kv) => {
    const keys = Array.from({ length: 11 }, (_, index) => [index]);
    return [await outcomeOf(() => kv.getMany(keys)), await outcomeOf(() => kv.watch(keys))];
  },
  'a write just before close': async (kv) => {
    const written = kv.set(['last'], 1);
    kv.close();
    return (await written).ok;
  },
  'close with a busy handler': async (kv) => {
    await kv.enqueue('endless');
    return await kv.listenQueue(async () => await new Promise(() => kv.close()));
  },
};

async function answerOf(url: string, message?: string): Promise<unknown> {
  const worker = new Worker(url, { type: 'module' });
  worker.postMessage(message, []);
  const event = await new Promise((resolve) => worker.addEventListener('message', resolve));
  worker.terminate();
  return (event as MessageEvent).data;
}
