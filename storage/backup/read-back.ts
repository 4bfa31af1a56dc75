/** Checks stored archives without a key: a plain one by its checksums, an encrypted one against what was written. */
import { createHash } from 'node:crypto';
import { BackupError } from './errors.ts';
import { ByteReader, watched } from './format/byte-reader.ts';
import type { Bytes } from './format/byte-reader.ts';
import { ageMagic } from './format/encryption.ts';
import { checkFrames } from './format/read-archive.ts';
import type { CallOptions, Store } from './stores/store.ts';
import { readStored } from './uploads/pieces.ts';

/** Another node's retention may remove a backup, and then nobody calls `forget`. */
const digestsMax = 10_000;

export class ReadBack {
  /** SHA-256 by name. */
  readonly #digests: Map<string, string>;

  constructor(digests = new Map<string, string>()) {
    this.#digests = digests;
  }

  /** Passes an archive on, and keeps its digest until `forget`. */
  async *remember(name: string, bytes: Bytes): Bytes {
    const digest = createHash('sha256');
    yield* watched(bytes, (chunk) => digest.update(chunk));
    this.#digests.set(name, digest.digest('hex'));
    const [oldest = ''] = this.#digests.keys();
    if (this.#digests.size > digestsMax) this.forget(oldest);
  }

  forget(name: string): void {
    this.#digests.delete(name);
  }

  /** Returns false if it cannot tell. */
  async isDamaged(store: Store, name: string, options: CallOptions): Promise<boolean> {
    const { signal, onProgress } = options;
    const input = new ByteReader(watched(readStored(store, name, signal), () => onProgress?.()));
    try {
      if (!ageMagic.equals(await input.peek(ageMagic.length))) {
        await checkFrames(input.rest(), name);
        return false;
      }
      const expected = this.#digests.get(name);
      if (expected === undefined) return false;
      const digest = createHash('sha256');
      for await (const chunk of input.rest()) digest.update(chunk);
      return digest.digest('hex') !== expected;
    } catch (error) {
      if (error instanceof BackupError && error.code === 'CORRUPTION') return true;
      // Credentials that may only put, list and delete are enough for continuous backup.
      if (error instanceof BackupError && error.code === 'PERMISSION_DENIED') return false;
      throw error;
    } finally {
      await input.close();
    }
  }
}
