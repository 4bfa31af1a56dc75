/**
 * The program of the chat benchmark. It starts commits at a steady rate, whether or not the earlier commits have finished.
 * Its argument is a `ChatOptions` as JSON, and it prints a `ChatResult` as JSON.
 */
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Client from '../../../client/index.ts';
import { redirectConnections } from '../../../tools/launcher/redirects.ts';
import type { Routes } from '../../../tools/launcher/routes.ts';

export type ChatOptions = {
  /** The client to import; absent in Deno. */
  readonly module?: string;
  readonly endpoints: readonly string[];
  readonly token: string;
  /** Has every port of the cluster, because a client also dials the nodes that it learns of. */
  readonly routes: Routes;
  readonly perSecond: number;
  readonly durationMs: number;
};

/** The duration of each commit, in the order of the calls. A commit that failed has its error too. */
export type ChatResult = readonly { readonly ms: number; readonly error?: string }[];

declare const Deno: { openKv(url: string | undefined): Promise<Client.Kv> };

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by the benchmark
const options = JSON.parse(process.argv[2] ?? '') as ChatOptions;
const { module, endpoints, token, routes, perSecond, durationMs } = options;
redirectConnections((port) => routes[port]);
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- every client has this function
const client = module === undefined ? undefined : ((await import(module)) as typeof Client);
const kv = await (client?.openKv({ endpoints, token }) ?? Deno.openKv(endpoints[0]));

async function post(id: number): Promise<ChatResult[number]> {
  const startedAt = performance.now();
  try {
    await kv.atomic().set(['messages', id], 'hello').set(['last_message'], id).commit();
    return { ms: performance.now() - startedAt };
  } catch (error) {
    return { ms: performance.now() - startedAt, error: String(error) };
  }
}

// Opens the connection and the session.
await kv.set(['last_message'], 0);
const posts = [];
const startedAt = performance.now();
while (posts.length < (perSecond * durationMs) / 1000) {
  const earlyMs = startedAt + (1000 * posts.length) / perSecond - performance.now();
  if (earlyMs > 0) await sleep(earlyMs);
  posts.push(post(posts.length));
}
const result: ChatResult = await Promise.all(posts);
kv.close();
process.stdout.write(JSON.stringify(result));
