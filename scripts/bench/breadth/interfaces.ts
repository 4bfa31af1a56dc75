/** The interfaces of the benchmark, each as a `Kv` that has at least the methods of its level. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Kv, KvKey, KvU64 } from '../../../client/index.ts';
import type * as Web from '../../../client/web.ts';
import type { Level } from './workloads.ts';

export const runtimes = ['node', 'deno', 'bun'] as const;
export type Runtime = (typeof runtimes)[number];

/** `folder` is for a local database, and `caches` for the command's compile cache. */
export type Target = Readonly<
  Record<'folder' | 'caches' | 'url' | 'endpoint' | 'token' | 'tokenFile', string>
>;
type Api = { readonly open: () => Promise<Kv>; readonly KvU64: typeof KvU64 | undefined };

type Interface = {
  readonly level: Level;
  readonly runtimes: readonly Runtime[];
  /** What each call costs at least: nothing, an empty response to `fetch`, or the start of Node.js. */
  readonly floor: 'none' | 'fetch' | 'process';
  readonly load: (target: Target) => Promise<Api>;
};

declare const Deno: { readonly openKv: (path: string) => Promise<Kv>; KvU64: typeof KvU64 };

const denoApi = (path: string): Api => ({ open: () => Deno.openKv(path), KvU64: Deno.KvU64 });

export const interfaces = {
  sqlite: {
    level: 'queues',
    runtimes: ['deno'],
    floor: 'none',
    load: ({ folder }) => Promise.resolve(denoApi(`${folder}.sqlite`)),
  },
  embedded: {
    level: 'own',
    runtimes,
    floor: 'none',
    async load({ folder }) {
      const { openKv, KvU64 } = await import('../../../client/index.ts');
      return { open: () => openKv({ path: folder }), KvU64 };
    },
  },
  main: {
    level: 'own',
    runtimes,
    floor: 'fetch',
    async load({ endpoint, token }) {
      const { openKv, KvU64 } = await import('../../../client/index.ts');
      return { open: () => openKv({ endpoints: [endpoint], token }), KvU64 };
    },
  },
  preload: {
    level: 'queues',
    runtimes,
    floor: 'fetch',
    load: ({ url }) => import('../../../client/preload.ts').then(() => denoApi(url)),
  },
  'kv-connect': {
    level: 'deno',
    runtimes: ['deno'],
    floor: 'fetch',
    load: ({ url }) => Promise.resolve(denoApi(url)),
  },
  web: {
    level: 'own',
    runtimes,
    floor: 'fetch',
    async load({ url, token }) {
      // oxlint-disable-next-line typescript/no-unsafe-assignment -- the bundle that users get
      const { openKv, KvU64 }: typeof Web = await import(
        new URL('../../../web/index.js', import.meta.url).href
      );
      return { open: () => openKv({ endpoints: [url], token }), KvU64 };
    },
  },
  json: { level: 'commits', runtimes, floor: 'fetch', load: (target) => adapted(jsonKv(target)) },
  cli: { level: 'plain', runtimes: ['node'], floor: 'process', load: (to) => adapted(cliKv(to)) },
} as const satisfies Record<string, Interface>;

export type InterfaceName = keyof typeof interfaces;

function adapted(methods: object): Promise<Api> {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the level says which methods a workload may call
  const kv = { ...methods, close: () => undefined } as Kv;
  return Promise.resolve({ open: () => Promise.resolve(kv), KvU64: undefined });
}

type Range = { readonly start: KvKey; readonly end: KvKey };
/** The workloads of these two interfaces have only plain strings in their keys. */
const pathOf = (key: KvKey): string => key.join('/');

function jsonKv({ url, token }: Target): object {
  const headers = { authorization: `Bearer ${token}` };
  const call = async (method: string, path: string, body?: unknown): Promise<unknown> => {
    const init = { method, headers, body: body === undefined ? null : JSON.stringify(body) };
    const response = await fetch(`${url}/v2/json/${path}`, init);
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${text}`);
    return text && JSON.parse(text);
  };
  const getMany = async (keys: KvKey[]): Promise<object[]> =>
    // oxlint-disable-next-line typescript/no-unsafe-return -- the route's response
    Reflect.get(Object(await call('POST', 'entries', { keys })), 'entries');
  return {
    getMany,
    get: async (key: KvKey) => ({ ...(await getMany([key]))[0], key }),
    set: (key: KvKey, value: unknown) => call('PUT', `keys/${pathOf(key)}`, value),
    delete: (key: KvKey) => call('DELETE', `keys/${pathOf(key)}`),
    async *list({ start, end }: Range) {
      yield await call('GET', `list?start=${pathOf(start)}&end=${pathOf(end)}&limit=100`);
    },
    atomic() {
      const [checks, mutations]: [object[], object[]] = [[], []];
      const commit = {
        check: ({ key, versionstamp }: { key: KvKey; versionstamp: unknown }) =>
          checks.push({ key, versionstamp }) && commit,
        set: (key: KvKey, value: unknown) => mutations.push({ type: 'set', key, value }) && commit,
        commit: () => call('POST', 'atomic', { checks, mutations }),
      };
      return commit;
    },
  };
}

/** Runs `kvorum kv` as an installed command runs. */
export function runKv(
  { caches, endpoint, tokenFile }: Target,
  ...args: string[]
): Promise<unknown> {
  const program = join(import.meta.dirname, '../../../../bin/kvorum.js');
  const env = { KVORUM_ENDPOINT: endpoint, KVORUM_TOKEN_FILE: tokenFile, XDG_CACHE_HOME: caches };
  return promisify(execFile)(process.execPath, [program, 'kv', ...args], { env });
}

function cliKv(target: Target): object {
  const run = runKv.bind(undefined, target);
  return {
    get: (key: KvKey) => run('get', pathOf(key)),
    set: (key: KvKey, value: unknown) => run('set', pathOf(key), JSON.stringify(value)),
    delete: (key: KvKey) => run('delete', pathOf(key)),
    async *list({ start, end }: Range) {
      yield await run('list', '--start', pathOf(start), '--end', pathOf(end));
    },
  };
}
