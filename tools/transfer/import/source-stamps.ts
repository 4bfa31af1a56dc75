/**
 * Takes the target's versionstamps above those of an import's source (N-10). Otherwise a key from `commitVersionstamp()`
 * could overwrite an imported key, and a check with a versionstamp of the source could pass.
 */
import { importedIndexMax, logIndexOfVersionstamp } from '../../../api/model/index.ts';
import { TransferError } from '../errors.ts';
import { asBuffer, type Entry, type Pages } from '../item.ts';
import type { Marker } from './marker.ts';

const digits = 20;
/**
 * A program may put a versionstamp anywhere in a key. Those of Deno's hosted database begin with 01. Digits with another
 * ending than 0000 may be a random id. If they are a versionstamp, that of their entry, or else the clock, covers them.
 */
const inKey = /(?<![\da-f])0[01][\da-f]{14}0000(?![\da-f])/g;

export class SourceStamps {
  #highest = 0;
  #hasJumped = false;

  /** Sees every entry before it is written, and also those that an earlier run has written. */
  async *watch(pages: Pages): Pages {
    for await (const page of pages) {
      for (const item of page) if (item.kind === 'entry') this.#add(item);
      yield page;
    }
  }

  /** Creates the marker, and takes the target above all that was seen. */
  async pass<Stored extends { readonly units: number }>(marker: Marker<Stored>): Promise<void> {
    // The source is read on while this waits.
    const importedIndex = this.#highest;
    if (this.#hasJumped && marker.index > importedIndex) return;
    if (marker.exists)
      await marker.commit({ checks: [], mutations: [], importedIndex }, marker.progress);
    else await marker.claim({ importedIndex });
    // A node ignores a field that the node does not know.
    if (marker.index < importedIndex)
      throw new TransferError(
        'INVALID_TARGET',
        "the cluster has not raised its versionstamps above the source's",
        'upgrade the cluster, and import again',
      );
    this.#hasJumped = true;
  }

  #add({ key, versionstamp }: Entry): void {
    if (versionstamp?.length === digits / 2) this.#raise(logIndexOfVersionstamp(versionstamp));
    if (key.length < digits) return;
    for (const found of asBuffer(key).toString('latin1').match(inKey) ?? [])
      this.#raise(Number.parseInt(found.slice(0, 16), 16));
  }

  #raise(index = Infinity): void {
    if (index > this.#highest && index <= importedIndexMax) this.#highest = index;
  }
}
