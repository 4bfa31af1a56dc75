/** Measures how long the console's Data page waits for its keys, in a large database against a small one. */
import { randomUUID } from 'node:crypto';
import { Command } from 'commander';

import { toObject } from '../../../base/realms.ts';
import { serialize } from '../../../api/values/index.ts';
import type { KvorumClient } from '../../../client/core/index.ts';
import { connectToCluster, startConsole } from '../../../tools/console/index.ts';

import { encodeKey, type KeyPart, type Mutation } from '../../../api/model/index.ts';
import { fail, median, passOrMiss, print, progress, table } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { clock } from '../load/grpc-load.ts';
import { timeOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = { readonly entries: number; readonly rounds: number };
type Get = (path: string) => Promise<void>;

const smallEntries = 1000;
const folders = 100;
const ratioMax = 2;
const perCommit = 1000;
const warmUpRounds = 10;

/** The key of each of `total` entries, and the row at which a page in the middle starts. */
const shapes = {
  flat: { keyOf: (at: number) => ['users', at], middle: (total: number) => Math.floor(total / 2) },
  nested: {
    keyOf: (at: number, total: number) => [
      'users',
      Math.floor((at * folders) / total),
      'posts',
      at,
    ],
    middle: () => folders / 4,
  },
};

async function fill(
  kv: KvorumClient,
  total: number,
  keyOf: (at: number, total: number) => readonly KeyPart[],
): Promise<void> {
  for (let first = 0; first < total; first += perCommit) {
    const mutations: Mutation[] = [];
    for (let at = first; at < Math.min(first + perCommit, total); at += 1) {
      const bytes = serialize({ id: at, name: `user ${at}`, joined: new Date(at) });
      mutations.push({
        kind: 'set',
        key: encodeKey(keyOf(at, total)),
        value: { encoding: 'v8', bytes },
      });
    }
    await kv.atomic({ checks: [], mutations });
  }
}

async function signIn(url: string, secret: string): Promise<Get> {
  const login = await fetch(`${url}/api/session`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ secret }),
  });
  const headers = {
    cookie: login.headers.get('set-cookie')?.split(';')[0] ?? '',
    'kvorum-console-key': String(Reflect.get(toObject(await login.json()), 'key')),
  };
  return async (path) => {
    const response = await fetch(`${url}/api/data${path}`, { headers });
    const body = await response.text();
    if (!response.ok || body.includes('"rows":[]')) throw new Error(`${path}: ${body}`);
  };
}

/** Returns the median time of each path. They take turns, so that noise affects all alike. */
async function measure(get: Get, paths: readonly string[], rounds: number): Promise<number[]> {
  const times = paths.map((): number[] => []);
  for (let round = -warmUpRounds; round < rounds; round += 1) {
    for (const [at, path] of paths.entries()) {
      const ms = await timeOf(() => get(path));
      if (round >= 0) times[at]?.push(ms);
    }
  }
  return times.map((each) => median(each) ?? NaN);
}

async function main({ entries, rounds }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await cluster.findLeader();
  const backend = connectToCluster({ endpoints: cluster.endpoints, timeoutMs: 60_000 }, clock);
  const secret = randomUUID();
  const options = { secret, host: '127.0.0.1', port: 0, version: 'bench' };
  const running = processes.own(await startConsole(processes.own(backend), options));
  const get = await signIn(running.url, secret);
  const sizes = [smallEntries, entries];
  const rows: string[][] = [];
  for (const [shape, { keyOf, middle }] of Object.entries(shapes)) {
    progress(`${shape}: writing the entries`);
    for (const [at, size] of sizes.entries()) {
      const name = `${shape}${at}`;
      await backend.cluster().catalog.createDatabase({ name, id: randomUUID() });
      await fill(backend.database(name).kv, size, keyOf);
    }
    const pages: Readonly<Record<string, (size: number) => string>> = {
      'all keys': () => '',
      'first page': () => 'prefix=users',
      'a later page': (size) => `prefix=users&from=%23${middle(size)}`,
      'last page': () => 'prefix=users&last=1',
    };
    for (const [page, queryOf] of Object.entries(pages)) {
      const paths = sizes.map((size, at) => `/folder?db=${shape}${at}&${queryOf(size)}`);
      const [small = NaN, large = NaN] = await measure(get, paths, rounds);
      const ratio = large / small;
      const figures = [small, large, ratio].map((figure) => figure.toFixed(2));
      rows.push([shape, page, ...figures, passOrMiss(ratio <= ratioMax)]);
    }
  }
  const head = [
    'keys',
    'page',
    ...sizes.map((size) => `${size} keys, ms`),
    'ratio',
    `at most ${ratioMax}`,
  ];
  print(table(head, rows));
  if (rows.some((row) => row.includes(passOrMiss(false)))) fail('a page is slower than it may be');
}

export const command = new Command()
  .option('--entries <n>', 'entries of the large database', integer(smallEntries), 1_000_000)
  .option('--rounds <n>', 'requests for each figure', integer(), 50)
  .action(main);
