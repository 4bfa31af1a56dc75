/** `deno-main.ts STEP PATH [OMITTED…]` runs one step of preload.test.ts, and prints its result as JSON. */
import process from 'node:process';
import type { Kv } from '../../../../client/index.ts';
import { common, outcomeOf, strict } from './observations.ts';
import { findUnreadable, writeValues } from './values.ts';

const [step = '', path = '', ...omitted] = Deno.args;

async function observe(observations: typeof common): Promise<Record<string, string>> {
  const seen: Record<string, string> = {};
  for (const [name, observation] of Object.entries(observations)) {
    if (omitted.includes(name)) continue;
    const kv = await Deno.openKv(path);
    seen[name] = await outcomeOf(() => observation(kv as unknown as Kv, path));
    kv[Symbol.dispose]();
  }
  return seen;
}

const steps: Record<string, (kv: Deno.Kv) => Promise<unknown>> = {
  common: async () => await observe(common),
  strict: async () => await observe({ ...common, ...strict }),
  topic: async (kv) => {
    const options = { topic: 'mail', delay: 0 };
    void kv.listenQueue(() => undefined);
    await kv.atomic().enqueue('first', options).commit();
    await kv.enqueue('second', options);
  },
  options: async () => {
    const open = Deno.openKv as unknown as (url: string, options: object) => Promise<Kv>;
    const kv = await open(path);
    return [
      await outcomeOf(() => kv.indexes({ timeout: 1 } as never)),
      await outcomeOf(() => open(path, { accessToken: 'not-a-known-token' })),
    ];
  },
  transactions: async (kv) => {
    const book = (guest: number) =>
      (kv as unknown as Kv).transaction(async (tx) => {
        const isFree = (await tx.count({ prefix: ['seats'] })) < 2;
        if (isFree) tx.set(['seats', guest], new Deno.KvU64(1n));
        return isFree;
      });
    return (await Promise.all([1, 2, 3].map(book))).filter(Boolean);
  },
  write: async (kv) => {
    await writeValues(kv, 'deno');
    const secret = await crypto.subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, true, [
      'sign',
    ]);
    const hostObjects = [new Blob(['a']), secret, new DOMException('late')];
    for (const [index, value] of hostObjects.entries()) await kv.set(['host', index], value);
  },
  'write and read': async (kv) => {
    await writeValues(kv, 'kvorum in Deno');
    const lossy = [new Blob(['a']), new File(['a'], 'a.txt'), new URL('http://localhost/')];
    const refusals = lossy.map(async (item) => await outcomeOf(() => kv.set(['lossy'], { item })));
    return { unreadable: await findUnreadable(kv), refusals: await Promise.all(refusals) };
  },
  read: findUnreadable,
};

const kv = await Deno.openKv(path);
process.stdout.write(JSON.stringify((await steps[step]?.(kv)) ?? null));
kv.close();
