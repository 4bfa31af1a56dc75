/** Reads and follows one key with a token, in each way that a node offers. A refusal rejects with its code and message. */
import { join } from 'node:path';
import * as grpc from '@grpc/grpc-js';
import { onTestFinished } from 'vitest';
import { kvMethods } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { openKv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web/open-kv.ts';
import { SnapshotRead, Watch } from '../../../protos/gen/datapath.ts';
import * as json from '../../../protos/gen/kv_json.ts';
import { run } from '../interop/tools.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { denoPath } from './client-process.ts';

export type Caller = {
  readonly node: TestNode;
  readonly token: string;
  readonly databaseId: string;
};

const prefix = ['users', 'ada'];
export const key = [...prefix, 'cart'];
const [path, start] = [key.join('/'), encodeKey(key)];
const timeoutMs = 60_000;

export async function openClient(kind: string, { node, token }: Caller) {
  const kv = await (kind === 'web'
    ? openWebKv({ endpoints: node.httpUrl, token, timeoutMs })
    : openKv({ endpoints: [node.endpoint], token, timeoutMs }));
  onTestFinished(() => kv.close());
  return kv;
}

async function* send({ node }: Caller, route: string, init?: RequestInit): AsyncIterable<string> {
  const response = await fetch(`${node.httpUrl}/${route}`, init);
  if (!response.ok)
    throw Object.assign(new Error(await response.text()), { code: response.status });
  yield* response.body?.pipeThrough(new TextDecoderStream()) ?? [];
}

function overConnect(caller: Caller, route: string, body: Uint8Array) {
  const headers = {
    authorization: `Bearer ${caller.token}`,
    'x-denokv-version': '3',
    'x-denokv-database-id': caller.databaseId,
  };
  return send(caller, route, { method: 'POST', headers, body: Buffer.from(body) });
}

function overGrpc(
  { node, token }: Caller,
  method: string,
  request: Uint8Array,
): AsyncIterable<string> {
  const client = new grpc.Client(node.endpoint, grpc.credentials.createInsecure());
  const metadata = new grpc.Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  onTestFinished(() => client.close());
  return client.makeServerStreamRequest(method, () => Buffer.from(request), String, {}, metadata);
}

async function textOf(chunks: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const chunk of chunks) text += chunk;
  return text;
}

/** Each result contains the value, if that is text. */
export const reads: Record<string, (caller: Caller) => Promise<unknown>> = {
  'main client': async (caller) => (await (await openClient('main', caller)).get(key)).value,
  'web client': async (caller) => (await (await openClient('web', caller)).get(key)).value,
  gRPC: (caller) =>
    textOf(
      overGrpc(
        caller,
        kvMethods.Get.path,
        kvMethods.Get.request.encode({ keys: [start] }).finish(),
      ),
    ),
  'gRPC with JSON': (caller) =>
    textOf(
      overGrpc(
        caller,
        '/kvorum.kv.json.v1.KV/Get',
        json.GetRequest.encode({ keys: [path] }).finish(),
      ),
    ),
  JSON: (caller) =>
    textOf(
      send(caller, `v2/json/keys/${path}`, {
        headers: { authorization: `Bearer ${caller.token}` },
      }),
    ),
  events: async (caller) => {
    for await (const text of send(caller, `v2/json/watch/${path}?access_token=${caller.token}`))
      if (text.includes('entries')) return text;
    return undefined;
  },
  'KV Connect': (caller) => {
    const ranges = [{ start, end: Uint8Array.of(...start, 0), limit: 1 }];
    return textOf(
      overConnect(caller, 'v2/snapshot_read', SnapshotRead.encode({ ranges }).finish()),
    );
  },
};

/** Returns the value or the error for each caller. All share one process. */
export async function readInDeno(callers: readonly Caller[], directory: string): Promise<string[]> {
  const script = `
    const results = [];
    for (const [url, token] of ${JSON.stringify(callers.map(({ node, token }) => [node.httpUrl, token]))}) {
      Deno.env.set('DENO_KV_ACCESS_TOKEN', token);
      const entry = Deno.openKv(url).then((kv) => kv.get(${JSON.stringify(key)}));
      results.push(await entry.then(({ value }) => value, String));
    }
    console.log(JSON.stringify(results));
    Deno.exit();`;
  const environment = { DENO_NO_UPDATE_CHECK: '1', DENO_DIR: join(directory, 'deno') };
  const { stdout } = await run(denoPath, ['eval', '--no-config', '--unstable-kv', script], {
    environment,
  });
  return JSON.parse(String(stdout)) as string[];
}

export async function openStreams(caller: Caller): Promise<Record<string, AsyncIterable<unknown>>> {
  const { Watch: method } = kvMethods;
  const streams: Record<string, AsyncIterable<unknown>> = {
    gRPC: overGrpc(caller, method.path, method.request.encode({ keys: [start] }).finish()),
    'KV Connect': overConnect(
      caller,
      'v2/watch',
      Watch.encode({ keys: [{ key: start }] }).finish(),
    ),
  };
  for (const route of [`watch/${path}`, 'changes/users/ada', 'watch-list/users/ada'])
    streams[route] = send(caller, `v2/json/${route}?access_token=${caller.token}`);
  for (const kind of ['main', 'web']) {
    const kv = await openClient(kind, caller);
    streams[`${kind} watch`] = kv.watch([key]);
    streams[`${kind} feed`] = kv.changes({ prefix });
    streams[`${kind} live list`] = kv.watchList({ prefix });
  }
  return streams;
}
