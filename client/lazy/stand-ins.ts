/** In `kvorum-web/lazy`, these stand in for the exports of downloaded.ts. Each downloads that file, and then passes its call on. */
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { BlobClientDeps } from '../core/blob-client.ts';
import type { Calls } from '../internal/calls.ts';
import type { KvCallOptions } from '../types.ts';
import { Download } from './download.ts';
import type * as downloaded from './downloaded.ts';

type Parts = typeof downloaded;

/** A consumer or a feed outlasts any outage, but must not wait in silence for a file that the site has removed. */
const streamWaitMsMax = 30_000;

const download = new Download<Parts>((attempt) =>
  import('./downloaded.ts').catch(async (error: unknown) => {
    // Firefox and older Chromium remember that a URL has failed. Only their message has the URL that the bundler chose.
    const [, failed] = /imported module: (http\S+)$/.exec(String(error)) ?? [];
    if (failed === undefined || attempt === 1) throw error;
    const url = new URL(failed);
    url.searchParams.set('attempt', String(attempt));
    // oxlint-disable-next-line typescript/no-unsafe-assignment -- checked below
    const parts: Parts = await import(/* @vite-ignore */ /* webpackIgnore: true */ url.href);
    // A bundler may have merged the file with others.
    if (!Object.hasOwn(parts, 'runTransaction')) throw error;
    return parts;
  }),
);

export const runTransaction: Parts['runTransaction'] = (calls, options, ...rest) =>
  withParts(calls, options, (parts, own) => parts.runTransaction(calls, own, ...rest));

export const withQueueCalls: Parts['withQueueCalls'] = (calls, options, ...rest) =>
  withParts(calls, options, (parts, own) => parts.withQueueCalls(calls, own, ...rest));

export const createIndex: Parts['createIndex'] = (calls, name, options) =>
  withParts(calls, options, (parts, own) => parts.createIndex(calls, name, own));

export const listIndexes: Parts['listIndexes'] = (calls, options) =>
  withParts(calls, options, (parts, own) => parts.listIndexes(calls, own));

export const withIndexes: Parts['withIndexes'] = (calls, texts, options, ...rest) =>
  withParts(calls, options, (parts, own) => parts.withIndexes(calls, texts, own, ...rest));

export const setSchedule: Parts['setSchedule'] = (calls, given, options) =>
  withParts(calls, options, (parts, own) => parts.setSchedule(calls, given, own));

export const deleteSchedule: Parts['deleteSchedule'] = (calls, name, options) =>
  withParts(calls, options, (parts, own) => parts.deleteSchedule(calls, name, own));

export const runSchedule: Parts['runSchedule'] = (calls, name, options) =>
  withParts(calls, options, (parts, own) => parts.runSchedule(calls, name, own));

export const listSchedules: Parts['listSchedules'] = (calls, options) =>
  withParts(calls, options, (parts, own) => parts.listSchedules(calls, own));

export const uploadBlob: Parts['uploadBlob'] = (calls, upload, commit) =>
  withParts(calls, upload.options, (parts, options) =>
    parts.uploadBlob(calls, { ...upload, options }, commit),
  );

export const fetchBlob: Parts['fetchBlob'] = (calls, first, key, options) =>
  withParts(calls, options, (parts, own) => parts.fetchBlob(calls, first, key, own));

export const fetchBlobStream: Parts['fetchBlobStream'] = (calls, first, key, options) =>
  withParts(calls, options, (parts, own) => parts.fetchBlobStream(calls, first, key, own));

export const listenToQueue: Parts['listenToQueue'] = async (params, deps) => {
  const parts = download.code ?? (await partsOfStream(deps.clock, params));
  await parts?.listenToQueue(params, deps);
};

export const handleMessages: Parts['handleMessages'] = async (calls, params, begin) => {
  const own = { ...params, options: { ...params.options } };
  const parts = download.code ?? (await partsOfStream(calls.clock, params));
  await parts?.handleMessages(calls, own, begin);
};

export const readChanges: Parts['readChanges'] = async function* (calls, range, options = {}) {
  const parts = download.code ?? (await partsOfStream(calls.clock, options));
  if (parts) yield* parts.readChanges(calls, range, options);
};

/** Only `console.log` of Node.js and Deno calls this, and a browser's does not. */
export const describeCommit: Parts['describeCommit'] = (...args) =>
  download.code?.describeCommit(...args) ?? 'AtomicOperation';

// A program reaches these three only through a function above.

export const followChanges: Parts['followChanges'] = (...args) => present().followChanges(...args);

export const errorText: Parts['errorText'] = (thrown) => present().errorText(thrown);

export class BlobClient {
  readonly #deps: BlobClientDeps;

  constructor(deps: BlobClientDeps) {
    this.#deps = deps;
  }

  upload: downloaded.BlobClient['upload'] = (...args) => this.#real().upload(...args);
  read: downloaded.BlobClient['read'] = (...args) => this.#real().read(...args);

  #real(): downloaded.BlobClient {
    return new (present().BlobClient)(this.#deps);
  }
}

function present(): Parts {
  invariant(download.code !== undefined, 'code is used before its download');
  return download.code;
}

/** Once the code is there, runs `work` synchronously. Before, waits for at most the call's timeout. */
function withParts<Options extends KvCallOptions, T>(
  calls: Calls,
  options: Options,
  work: (parts: Parts, options: Options) => Promise<T>,
): Promise<T> {
  if (download.code) return work(download.code, options);
  // The program may change its object meanwhile.
  const own = { ...options };
  return partsOfCall(calls, own).then((parts) => work(parts, own));
}

async function partsOfCall(calls: Calls, options: KvCallOptions): Promise<Parts> {
  const timeoutMs = calls.timeoutOf(options);
  const end = calls.link(options.signal);
  try {
    return await calls.run(() => download.wait(calls.clock, timeoutMs, end.signal), options.signal);
  } finally {
    end.abort();
  }
}

/** Returns undefined if the stream has ended meanwhile. */
async function partsOfStream(
  clock: Clock,
  { timeoutMs = Infinity, signal }: KvCallOptions,
): Promise<Parts | undefined> {
  try {
    return await download.wait(clock, Math.min(timeoutMs, streamWaitMsMax), signal);
  } catch (error) {
    if (signal?.aborted) return undefined;
    throw error;
  }
}
