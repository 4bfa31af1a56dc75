/** What calls count against the window of a `Pacer`. */
import type { AtomicWrite, ClientEntry } from '../core/codec/kv-codec.ts';

/** A node's work for a mutation or message besides its bytes, so that many small ones are paced too. */
const itemBytes = 256;

export function bytesOfWrite({ checks, mutations, enqueues = [] }: AtomicWrite): number {
  let bytes = itemBytes * (mutations.length + enqueues.length);
  for (const { key, range } of checks) {
    bytes += key.length;
    if (range) for (const entry of range.entries) bytes += entry.key.length;
  }
  for (const { payload } of enqueues) bytes += payload.length;
  for (const mutation of mutations) {
    bytes += mutation.key.length + ('value' in mutation ? mutation.value.bytes.length : 0);
  }
  return bytes;
}

export function bytesOfEntries(entries: readonly ClientEntry[]): number {
  let bytes = 0;
  for (const { value } of entries) bytes += value?.bytes.length ?? 0;
  return bytes;
}

/** Guesses the size of a response from recent ones. It rises at once and falls slowly. */
export class SizeEstimate {
  readonly #bytesMin: number;
  bytes: number;

  /** `bytesMin` bounds the number of reads that are in flight when large responses begin. */
  constructor(bytesMin: number) {
    this.#bytesMin = bytesMin;
    this.bytes = bytesMin;
  }

  record(bytes: number): void {
    this.bytes = Math.ceil(Math.max(this.#bytesMin, bytes, (this.bytes + bytes) / 2));
  }
}
