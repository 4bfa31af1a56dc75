/**
 * Uploads small blobs, chunk by chunk through any node, and commits them among the keys of the range workload. It also
 * repeats and omits chunks, aborts, stalls and dies, and uses databases that are being dropped. The oracle learns each
 * outcome from the log. Some blobs are in the inline layout.
 */
import type { Random } from '../../../base/random.ts';
import { BlobClient, encodeAtomicRequest } from '../../../client/core/index.ts';
import {
  inlineBlob,
  inlineChunkKeys,
  uploadedBlob,
  type Mutation,
} from '../../../api/model/index.ts';
import { encodeBlobHeader } from '../../../storage/index.ts';
import type { Cluster } from '../cluster.ts';
import type { CatalogModel } from '../oracle/model/catalog-model.ts';
import { between, chance, pick } from '../seeded-random.ts';
import { clientClock } from './client-channel.ts';
import { bytesOf } from './client.ts';
import type { Client } from './client.ts';
import { blobKeys } from './range-script.ts';
import type { RangeScript } from './range-script.ts';
import { callOnce, ignoreCallError } from './single-call.ts';
import type { NodeCall } from './single-call.ts';
import { nodesInTurn } from './watch-channel.ts';
import { kvMethods } from '../../../api/index.ts';

/** The longest pause between two uploads. */
const pauseMsMax = 1000;
/** Probability of each mishap of an upload. */
const mishapShare = 0.07;

export type BlobWriterDeps = {
  readonly cluster: Cluster;
  readonly catalog: CatalogModel;
  readonly random: Random;
  readonly script: RangeScript;
  /** Commits to the default database. */
  readonly client: Client;
};

export class BlobWriter {
  readonly #number: number;
  readonly #deps: BlobWriterDeps;
  #isStopped = false;
  /** True once it has stopped. */
  isIdle = false;

  /** `number` is that of `deps.client`. */
  constructor(number: number, deps: BlobWriterDeps) {
    this.#number = number;
    this.#deps = deps;
  }

  start(): void {
    void this.#run();
  }

  /** Abandons the current upload. */
  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { cluster, catalog, random } = this.#deps;
    while (!this.#isStopped) {
      const database = chance(random, 0.5) ? 0 : pick(random, catalog.sharedNumbers);
      const isInline = chance(random, 0.3);
      await (isInline ? this.#setInline(database) : this.#upload(database)).catch(ignoreCallError);
      await cluster.scheduler.sleep(between(random, 0, pauseMsMax));
    }
    this.isIdle = true;
  }

  /** Sends the commit of the client's `setBlob`, which can have no other mutation. */
  async #setInline(database: number): Promise<void> {
    const { random, script } = this.#deps;
    const key = bytesOf(pick(random, blobKeys));
    const [bytes, expiry] = [bytesOf(`inline ${random.next()}`), script.expiry()];
    const header = {
      encoding: 'v8',
      bytes: encodeBlobHeader(bytes.length, inlineBlob.layout),
    } as const;
    const chunks = inlineChunkKeys(key).map((chunkKey, number): Mutation =>
      number === 0
        ? { kind: 'set', key: chunkKey, value: { encoding: 'bytes', bytes }, ...expiry }
        : { kind: 'delete', key: chunkKey },
    );
    await this.#writeUnmarked(database, [
      { kind: 'set', key, value: header, ...expiry },
      ...chunks,
    ]);
  }

  async #upload(database: number): Promise<void> {
    const { cluster, random } = this.#deps;
    const isMishap = (): boolean => chance(random, mishapShare);
    const blobs = this.#blobClient(database);
    const blob = await blobs.begin();
    const chunks = Array.from({ length: pick(random, [0, 1, 2, 3, 4]) }, (_, chunk) => ({
      blob,
      chunk,
      data: bytesOf(`${blob}/${chunk}`.padEnd(pick(random, [8, 40]), '.')),
    }));
    const sent = chunks.slice(isMishap() ? 1 : 0);
    // A repeated chunk, one with other bytes, and a keepalive.
    if (isMishap()) sent.push(...chunks.slice(-1));
    if (isMishap()) sent.push({ blob, chunk: 0, data: bytesOf('other') });
    if (isMishap()) sent.push({ blob, chunk: 0, data: bytesOf('') });
    await Promise.all(sent.map(async (chunk) => await blobs.write(chunk).catch(ignoreCallError)));
    if (isMishap()) {
      cluster.skipWallTime(uploadedBlob.idleMs);
      await cluster.scheduler.sleep(between(random, 0, 2 * pauseMsMax));
    }
    if (this.#isStopped || isMishap()) return;
    if (isMishap()) await blobs.abort(blob);
    const bytes = chunks.reduce((sum, { data }) => sum + data.length, 0);
    await this.#commit(database, { blob, bytes });
    // Neither may affect a blob that is stored.
    if (isMishap()) await blobs.abort(blob);
    if (isMishap()) await this.#commit(database, { blob, bytes });
  }

  async #commit(
    database: number,
    upload: { readonly blob: number; readonly bytes: number },
  ): Promise<void> {
    const { random, script } = this.#deps;
    const others = (): readonly Mutation[] => (chance(random, 0.25) ? [script.mutation()] : []);
    const key = bytesOf(pick(random, blobKeys));
    const setBlob: Mutation = { kind: 'setBlob', key, ...upload, ...script.expiry() };
    await this.#write(database, [...others(), setBlob, ...others()]);
    if (this.#isStopped || chance(random, 0.5)) return;
    const setExpiry: Mutation = { kind: 'setExpiry', key, ...script.expiry() };
    await this.#write(database, [chance(random, 0.5) ? setExpiry : script.mutation()]);
  }

  async #write(database: number, mutations: readonly Mutation[]): Promise<void> {
    const { cluster, random, script, client } = this.#deps;
    if (database !== 0) return await this.#writeUnmarked(database, mutations);
    const write = script.write(this.#number, mutations);
    await new Promise((resolve) => {
      client.call(pick(random, cluster.hosts), write, resolve);
    });
  }

  async #writeUnmarked(database: number, mutations: readonly Mutation[]): Promise<void> {
    const request = encodeAtomicRequest({ checks: [], mutations });
    await this.#call((node, deadline) =>
      node.serve(kvMethods.Atomic.path, request, deadline, database),
    );
  }

  #blobClient(database: number): BlobClient {
    const { cluster, random } = this.#deps;
    const clock = clientClock(cluster.scheduler);
    return new BlobClient({
      call: async (path, request) =>
        await this.#call((node, deadline) => node.serve(path, request, deadline, database)),
      streamDeps: () => ({ clock, endpoints: nodesInTurn({ cluster, random }) }),
      clock,
      timeoutMs: Infinity,
    });
  }

  async #call(call: NodeCall): Promise<Uint8Array> {
    const { cluster, random } = this.#deps;
    return await callOnce(pick(random, cluster.hosts), cluster, call);
  }
}
