/** Programs that never close their database exit by themselves once nothing is awaited. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import {
  clusterToken,
  slowElections,
  startKvCluster,
} from '../../../support/cluster/kv-cluster.ts';
import { root } from '../client-process.ts';

/** A program that hangs is killed after this time, which fails its test. */
const programMsMax = 30_000;

let folder: string;
let cluster: TestCluster;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kvorum-left-open-'));
  cluster = await startKvCluster({ ...slowElections, count: 1 });
});
afterAll(async () => {
  await cluster.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Resolves every name to two addresses, the first of which refuses connections. Each attempt has its own handle. */
const twoAddresses = `
import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
const addresses = [{ address: '::1', family: 6 }, { address: '127.0.0.1', family: 4 }];
dns.lookup = (name, options, callback) => process.nextTick(callback, null, addresses);
syncBuiltinESMExports();
`;

function endpointByName(): string {
  return `localhost:${cluster.nodes[0]?.endpoint.split(':')[1]}`;
}

/** Runs `program` with `kv` open on the cluster or a directory. Returns its stdout; it must exit with code 0. */
async function run(where: 'cluster' | 'directory', program: string): Promise<string> {
  const target =
    where === 'directory'
      ? join(folder, 'data')
      : { endpoints: [endpointByName()], token: clusterToken };
  const client = join(root, 'dist', 'client', 'index.js');
  const opening = `
${twoAddresses}
const { openKv } = await import(${JSON.stringify(client)});
const kv = await openKv(${JSON.stringify(target)});
`;
  writeFileSync(join(folder, 'program.mjs'), opening + program);
  const options = { cwd: folder, timeout: programMsMax };
  const { stdout } = await promisify(execFile)(process.execPath, ['program.mjs'], options);
  return stdout;
}

const places = ['cluster', 'directory'] as const;

test.each(places)('a program using a %s exits after its pending writes finish', async (where) => {
  const first = `
await kv.set(['awaited'], 1);
void kv.set(['begun'], 2);
console.log((await kv.get(['awaited'])).value);
`;
  expect(await run(where, first)).toBe('1\n');
  const second = `
const entries = await kv.getMany([['awaited'], ['begun']]);
console.log(...entries.map(({ value }) => value));
`;
  expect(await run(where, second)).toBe('1 2\n');
});

test.each(places)('unread streams of a %s do not keep the program alive', async (where) => {
  const unread = `
const watch = kv.watch([['watched', 1]]).getReader();
await watch.read();
const changes = kv.changes({ prefix: ['watched'] });
await changes.next();
const list = kv.list({ prefix: [] });
await list.next();
kv.watch([['other']]);
console.log('over');
`;
  expect(await run(where, unread)).toBe('over\n');
});

test('a token function that hangs does not keep the program alive', async () => {
  const program = `
const open = (token, timeoutMs) => openKv({ endpoints: '${endpointByName()}', token, timeoutMs });
console.log(await open(() => new Promise(() => {}), 200).catch(({ code }) => code));
const renewing = await open(async () => '${clusterToken}');
await renewing.watch([['watched']]).getReader().read();
`;
  expect(await run('cluster', program)).toBe('TOKEN_UNAVAILABLE\n');
});

test.each(places)(
  'an awaited event of a %s keeps the program alive until it arrives',
  async (where) => {
    // Only the database is active meanwhile: entries expire, and messages become due.
    const awaited = `
await kv.set(['late', 1], 1, { expireIn: 200 });
for await (const [entry] of kv.watch([['late', 1]])) if (entry.value === null) break;
console.log('watch');
const { versionstamp: since } = await kv.set(['late', 1], 1, { expireIn: 200 });
for await (const event of kv.changes({ prefix: ['late'] }, { since })) {
  if (event.changes?.[0].kind === 'expired') break;
}
console.log('changes');
await kv.enqueue('first', { delay: 200 });
const end = new AbortController();
await kv.listenQueue((message) => { console.log(message); end.abort(); }, { signal: end.signal });
await kv.enqueue('second', { delay: 200 });
const queue = kv.queue();
const message = await queue.receive();
console.log(message.value, await message.accept());
await queue.close();
await kv[Symbol.asyncDispose]();
console.log('closed');
`;
    expect(await run(where, awaited)).toBe('watch\nchanges\nfirst\nsecond true\nclosed\n');
  },
);
