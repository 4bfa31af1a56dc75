/** What conformance.test.ts runs in each runtime. It bundles this with the shipped files in place of client/. */
import { signToken } from '../../../../client/token.ts';
import { KvU64, openKv } from '../../../../client/web.ts';
import type { Kv, OpenKvOptions } from '../../../../client/web.ts';
import { failureOf, runScenarios } from './scenarios.ts';
import { refusedValues, sampleValues, show } from './values.ts';

export type Settings = OpenKvOptions & {
  readonly token: string;
  readonly faulty: Readonly<Record<string, string>>;
  readonly untrusted: string;
  readonly signingKeys: readonly string[];
};
declare const settings: Settings;
declare function follow(...args: unknown[]): () => void;
declare const Deno: { openKv(url: string): Promise<Kv>; KvU64: typeof KvU64 };

// In the global scope, and never closed: the program must still end.
const { faulty, untrusted, signingKeys, ...access } = settings;
const shared = await openKv(access);
const [healthy = ''] = settings.endpoints;

const [signingKey = ''] = signingKeys;
const sign = (expireIn = 1e6) =>
  signToken(signingKey, { database: 'default', subject: 'ada', expireIn, read: [[]], write: [[]] });
/** Its function does I/O, which in a worker belongs to one request. */
const renewing = await openKv({ ...access, token: () => shared.get(['a']).then(() => sign()) });

/** Resolves once a node refuses the token. */
async function expiryOf(token: string) {
  await failureOf((await openKv({ ...access, token })).watch([['a']]).pipeTo(new WritableStream()));
}

async function failureOfSet(options: object) {
  return await failureOf((await openKv({ ...access, ...options })).set(['a'], 1));
}

async function write(kv: Kv, U64: typeof KvU64, writer: string) {
  for (const [name, value] of Object.entries(sampleValues((n) => new U64(n))))
    await kv.set(['values', writer, name], value);
}

async function read(kv: Kv) {
  const seen: Record<string, Record<string, string>> = {};
  for await (const { key, value } of kv.list({ prefix: ['values'] }))
    (seen[String(key[1])] ??= {})[String(key[2])] = show(value);
  return seen;
}

export const steps: Record<string, (runtime: string) => Promise<unknown>> = {
  scenarios: (runtime: string) => runScenarios(shared, runtime),
  /** Returns the values that should have been refused. */
  async write(runtime: string) {
    await write(shared, KvU64, runtime);
    const accepted = [];
    for (const [name, value] of Object.entries(refusedValues())) {
      if (
        !(
          (await shared.set(['refused'], value).catch((error: unknown) => error)) instanceof
          TypeError
        )
      )
        accepted.push(name);
    }
    return accepted;
  },
  read: () => read(shared),
  writeUnmodified: async () => await write(await Deno.openKv(healthy), Deno.KvU64, 'unmodified'),
  readUnmodified: async () => await read(await Deno.openKv(healthy)),
  /** Each kind of call starts at each faulty URL. */
  async failover(runtime: string) {
    const results = Object.entries(faulty).map(async ([fault, url]) => {
      const open = () => openKv({ ...access, endpoints: [url, healthy] });
      const key = [runtime, fault];
      await (await open()).increment(key);
      const watch = (await open()).watch([key]).getReader();
      const [reader, purger] = [await open(), await open()];
      const [eventual, watched] = await Promise.all([
        reader.get(key, { consistency: 'eventual' }),
        watch.read(),
        purger.queue('empty').purge(),
      ]);
      await watch.cancel();
      return [fault, [eventual.value, watched.value?.[0]?.value]] as const;
    });
    return Object.fromEntries(await Promise.all(results));
  },
  async sign(subject: string) {
    const own = [['users', subject]];
    const counts = [];
    for (const key of signingKeys) {
      const token = await signToken(key, {
        database: 'default',
        subject,
        expireIn: 600_000,
        read: own,
        write: own,
      });
      const kv = await openKv({ ...access, token });
      counts.push((await kv.increment(['users', subject])).value);
    }
    return counts;
  },
  async failures() {
    return [
      await failureOfSet({ token: 'wrong' }),
      await failureOfSet({ endpoints: `${healthy}/missing` }),
      await failureOfSet({ endpoints: faulty['notFound'] }),
      await failureOfSet({ endpoints: faulty['hung'], timeoutMs: 200 }),
    ];
  },
  untrusted: () => failureOfSet({ endpoints: untrusted, timeoutMs: 5000 }),
  async renew(runtime: string) {
    const first = await sign(1000);
    let calls = 0;
    const kv = await openKv({ ...access, token: () => (calls++ === 0 ? first : sign()) });
    const prefix = ['renewed', runtime];
    const readers = [kv.watch([[...prefix, 1]]).getReader(), kv.watchList({ prefix }).getReader()];
    const next = () => Promise.all(readers.map(async (it) => (await it.read()).value?.[0]?.value));
    await next();
    await expiryOf(first);
    await kv.increment([...prefix, 1]);
    const values = await next();
    for (const reader of readers) await reader.cancel();
    return values;
  },
  /** Runs examples/json/follow.mjs. */
  async renewEventSource() {
    const first = await sign(1000);
    const address = `${healthy}/v2/json/watch/followed?access_token=${first}`;
    return await new Promise((resolve, reject) => {
      const onData = ({ entries }: { entries: { value: unknown }[] }) => {
        if (!entries[0]?.value) return;
        stop();
        resolve(entries[0].value);
      };
      const stop = follow(address, onData, resolve, sign);
      expiryOf(first)
        .then(() => shared.set(['followed'], 'later'))
        .catch(reject);
    });
  },
  async count() {
    const { value } = await renewing.increment(['requests']);
    for await (const [entry] of shared.watch<[number]>([['requests']]))
      if (entry.value === 20) break;
    await shared.get(['requests']);
    return value;
  },
};
