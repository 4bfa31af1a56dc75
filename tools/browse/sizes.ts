/** Adds up the entries under a prefix in one pass. Keys arrive in order, so only one child is open at a time. */
import { encodeCursor, type Value } from '../../api/model/index.ts';
import { hasBytesAt } from '../../base/byte-arrays.ts';
import { KvorumCallError, mayResume } from '../../client/core/index.ts';
import type { KvorumClient } from '../../client/core/index.ts';
import { readHeader } from '../transfer/index.ts';
import { childOf } from './children.ts';

/** `bytes` counts keys, values and the content of blobs. */
export type Size = { entries: number; bytes: number };

/** `isFolder`: there are keys under `key`. */
type ChildSize = Size & { readonly key: Uint8Array; isFolder: boolean };

export type Sizes = {
  /** Largest first. */
  readonly largest: readonly ChildSize[];
  readonly total: Size & { readonly children: number };
  /** Present if the keys after `lastKey` were not counted. */
  readonly stop?: { readonly lastKey: Uint8Array; readonly error: unknown };
};

type SizeOptions = {
  /** The most children in `largest`. */
  readonly limit: number;
  readonly signal: AbortSignal;
  readonly onProgress: (total: Size) => void;
};

/** Rejects only if nothing was counted. After a node's failure, the count goes on in a newer snapshot. */
export async function measureSizes(
  kv: Pick<KvorumClient, 'list'>,
  prefix: Uint8Array,
  { limit, signal, onProgress }: SizeOptions,
): Promise<Sizes> {
  const tally = new SizeTally(prefix, limit);
  let lastKey: Uint8Array | undefined;
  for (;;) {
    const start = lastKey;
    const cursor = start === undefined ? '' : encodeCursor(start, prefix);
    try {
      for await (const page of kv.list({ prefix, cursor }, { timeoutOf: 'page', signal })) {
        for (const { key, value } of page.entries) tally.add(key, key.length + bytesOf(value));
        lastKey = page.entries.at(-1)?.key ?? lastKey;
        onProgress(tally.total);
      }
      return tally.end();
    } catch (error) {
      if (lastKey === undefined) throw error;
      const mayGoOn = error instanceof KvorumCallError && mayResume(error, true);
      if (!mayGoOn || lastKey === start || signal.aborted)
        return { ...tally.end(), stop: { lastKey, error } };
    }
  }
}

/** The chunks of an inline blob are entries, and are counted as such. */
function bytesOf(value: Value | undefined): number {
  if (value === undefined) return 0;
  return blobBytesOf(value) ?? value.bytes.length;
}

/** Returns the size of the blob whose header is `value`, if its content is not among the entries. */
export function blobBytesOf(value: Value): number | undefined {
  const header = readHeader(value);
  return header?.layout === 'uploaded' ? header.bytes : undefined;
}

class SizeTally {
  readonly total = { entries: 0, bytes: 0, children: 0 };
  readonly #prefix: Uint8Array;
  readonly #limit: number;
  /** Fewer than twice the limit. */
  #kept: ChildSize[] = [];
  /** A child of at most this size cannot be among the largest. */
  #floor = 0;
  #open: ChildSize | undefined;

  constructor(prefix: Uint8Array, limit: number) {
    this.#prefix = prefix;
    this.#limit = limit;
  }

  add(key: Uint8Array, bytes: number): void {
    const child = childOf(this.#prefix, key);
    let open = this.#open;
    if (open?.key.length !== child.length || !hasBytesAt(child, open.key, 0)) {
      this.#close();
      open = { key: child, isFolder: false, entries: 0, bytes: 0 };
      this.#open = open;
      this.total.children += 1;
    }
    open.isFolder ||= key.length > child.length;
    open.entries += 1;
    open.bytes += bytes;
    this.total.entries += 1;
    this.total.bytes += bytes;
  }

  end(): Sizes {
    this.#close();
    this.#trim();
    return { largest: this.#kept, total: this.total };
  }

  #close(): void {
    const open = this.#open;
    if (open === undefined || open.bytes <= this.#floor) return;
    // The key is copied, because it would keep its whole page in memory.
    this.#kept.push({ ...open, key: Uint8Array.from(open.key) });
    if (this.#kept.length === 2 * this.#limit) this.#trim();
  }

  #trim(): void {
    this.#kept = this.#kept.toSorted((a, b) => b.bytes - a.bytes).slice(0, this.#limit);
    this.#floor = this.#kept[this.#limit - 1]?.bytes ?? 0;
  }
}
