/**
 * Reads blobs with the real client, slowly and over connections that often break, while they are overwritten and
 * deleted. A read must deliver one version whole, unless the grace period of that version ends first.
 */
import type { Random } from '../../../base/random.ts';
import { BlobClient, KvorumCallError, mayResume } from '../../../client/core/index.ts';
import type { BlobPart } from '../../../client/core/index.ts';
import { uploadedBlob } from '../../../api/model/index.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { blobHeader } from '../oracle/model/commit-model.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { between, chance, exponential, pick } from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import { clientClock } from './client-channel.ts';
import { bytesOf } from './client.ts';
import type { Call, Found } from './operation.ts';
import { blobKeys } from './range-script.ts';
import { nodesInTurn } from './watch-channel.ts';

/** Mean time between the starts of two reads. */
const pauseMs = 700;
/** The longest pause after a part, long enough for an overwrite and a sweep. */
const restMsMax = 1500;
const timeoutMs = 3000;
/** Probability that a connection breaks at a message. */
const cutShare = 0.25;
/** Probability that the reader stalls for the whole grace period after a part. */
const stallShare = 0.03;

export type BlobReaderDeps = {
  readonly cluster: Cluster;
  readonly oracle: ClientOracle;
  readonly findings: Findings;
  readonly random: Random;
};

export class BlobReader {
  readonly #number: number;
  readonly #deps: BlobReaderDeps;
  readonly #blobs: BlobClient;
  #isStopped = false;
  /** Nothing waits for its reads. */
  readonly isIdle = true;
  /** Blobs that were read to the end and checked. */
  count = 0;

  constructor(number: number, deps: BlobReaderDeps) {
    const { cluster, random } = deps;
    const clock = clientClock(cluster.scheduler);
    this.#number = number;
    this.#deps = deps;
    this.#blobs = new BlobClient({
      call: () => {
        throw new Error('a reader makes no unary call');
      },
      streamDeps: () => ({ clock, endpoints: nodesInTurn({ cluster, random, cutShare }) }),
      clock,
      timeoutMs,
    });
  }

  start(): void {
    const { cluster, random, findings } = this.#deps;
    cluster.scheduler.after(exponential(random, pauseMs), () => {
      if (this.#isStopped) return;
      this.#read(pick(random, blobKeys)).catch((error: unknown) => {
        findings.report('blobs', `the blob reader failed: ${String(error)}`);
      });
      this.start();
    });
  }

  /** Starts no further read. */
  stop(): void {
    this.#isStopped = true;
  }

  async #read(key: string): Promise<void> {
    const { cluster, random, oracle, findings } = this.#deps;
    const consistency = chance(random, 0.75) ? 'strong' : 'eventual';
    const operation = { kind: 'get', keys: [key], consistency } as const;
    const [invokedAt, floor] = [cluster.scheduler.now, oracle.floorOf(operation)];
    const call: Call = { client: this.#number, node: undefined, operation, invokedAt, floor };
    let blob: number | undefined;
    let content = '';
    try {
      for await (const { head, data } of this.#blobs.read(bytesOf(key), { consistency })) {
        blob ??= this.#checkHead(call, key, head);
        content += textOf(data);
        if (!this.#isStopped && chance(random, stallShare))
          cluster.skipWallTime(uploadedBlob.graceMs);
        await cluster.scheduler.sleep(between(random, 0, pick(random, [1, restMsMax])));
      }
    } catch (error) {
      if (!(error instanceof KvorumCallError)) throw error;
      findings.require(
        this.#isExpected(error, { key, floor, blob }),
        'blobs',
        () => `a read of ${encodeURI(key)} from index ${floor} on fails with ${error.code}`,
      );
      return;
    }
    if (blob === undefined) {
      this.#checkHead(call, key, undefined);
      return;
    }
    const expected = oracle.model.blobs.contentOf(blob);
    findings.require(
      content === expected,
      'blobs',
      () => `blob ${blob} is read as "${content}"; expected "${expected}"`,
    );
    this.count += 1;
  }

  /** Checks the head like a get of the key. Returns the blob that it describes. */
  #checkHead(call: Call, key: string, head: BlobPart['head']): number | undefined {
    const { oracle } = this.#deps;
    const found: Found = {
      key,
      value: head && blobHeader(head.bytes),
      index: head && oracle.model.stamps.indexOf(head.versionstamp),
      expiresAt: head?.expireAtMs,
    };
    oracle.check(call, { kind: 'read', entries: [found], readAt: undefined });
    return oracle.model.at(key, found.index ?? 0).version.blob;
  }

  #isExpected(
    error: KvorumCallError,
    read: { readonly key: string; readonly floor: number; readonly blob: number | undefined },
  ): boolean {
    const { model } = this.#deps.oracle;
    const versions = model.versionsFrom(read.key, read.floor);
    if (error.code === 'NOT_A_BLOB') {
      return versions.some(({ value, blob }) => value !== undefined && blob === undefined);
    }
    if (error.code !== 'BLOB_GONE') return mayResume(error);
    return read.blob !== undefined && model.blobs.mayBeGone(read.blob, model.now);
  }
}
