/**
 * Batches the single-key gets of one event-loop tick into multi-key reads, because most of a get's cost is per request.
 * Each stays linearizable: the read starts after all were called and ends before any returns.
 */
import { isRefusedForBody } from '../core/call-failures.ts';
import type { ClientEntry } from '../core/codec/kv-codec.ts';
import { KvorumCallError } from '../core/errors.ts';

/** Keys per read. Their values total at most 4 MiB, half the response limit. */
const keysMax = 64;
const keyRefusals = ['INDEX_NOT_READY', 'PERMISSION_DENIED'];

type BatchedGet = {
  /** Undefined if the node has refused one of the keys, or a proxy the request: each get must then be made alone. */
  readonly entries: Promise<readonly ClientEntry[] | undefined>;
  readonly position: number;
};

type Read = (keys: readonly Uint8Array[]) => Promise<readonly ClientEntry[]>;

export class GetBatcher {
  readonly #read: Read;
  readonly #defer: (task: () => void) => void;
  /** The batch that is not sent yet and not full. */
  #open: { readonly keys: Uint8Array[]; readonly entries: BatchedGet['entries'] } | undefined;

  /** `read` returns one entry per key. Any other failure fails every get in the batch. */
  constructor(read: Read, defer: (task: () => void) => void) {
    this.#defer = defer;
    this.#read = read;
  }

  add(key: Uint8Array): BatchedGet {
    if (this.#open === undefined) {
      const keys: Uint8Array[] = [];
      const entries = new Promise<void>((resolve) => this.#defer(resolve)).then(async () => {
        if (this.#open?.keys === keys) this.#open = undefined;
        try {
          return await this.#read(keys);
        } catch (error) {
          const isOfOneKey = error instanceof KvorumCallError && keyRefusals.includes(error.code);
          if (keys.length > 1 && (isOfOneKey || isRefusedForBody(error))) return undefined;
          throw error;
        }
      });
      this.#open = { keys, entries };
    }
    const { keys, entries } = this.#open;
    keys.push(key);
    if (keys.length === keysMax) this.#open = undefined;
    return { entries, position: keys.length - 1 };
  }
}
