/**
 * Takes the target's versionstamps above those of an import's source (N-10). Otherwise a key from `commitVersionstamp()`
 * could overwrite an imported key, and a check with a versionstamp of the source could pass.
 */
import {
  featureVersions,
  importedIndexMax,
  logIndexOfVersionstamp,
} from '../../../api/model/index.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import { TransferError } from '../errors.ts';
import { asBuffer, describe, type Entry, type Notes, type Pages } from '../item.ts';
import type { Marker } from './marker.ts';

const digits = 20;
/**
 * A program may put a versionstamp anywhere in a key. Those of Deno's hosted database begin with 01. Digits with another
 * ending than 0000 may be a random id. If they are a versionstamp, that of their entry, or else the clock, covers them.
 */
const inKey = /(?<![\da-f])0[01][\da-f]{14}0000(?![\da-f])/g;

const needsVersion = `before cluster version ${featureVersions.versionstampJumps}, versionstamps cannot jump above the source's`;

export class SourceStamps {
  readonly #notes: Notes | undefined;
  #highest = 0;
  /** The highest key that a commit of the target could write again. */
  #appended: { readonly index: number; readonly entry: Entry } | undefined;
  #jumps: 'notYet' | 'done' | 'unsupported' = 'notYet';

  constructor(notes: Notes | undefined) {
    this.#notes = notes;
  }

  /** Sees every entry before it is written, and also those that an earlier run has written. */
  async *watch(pages: Pages): Pages {
    for await (const page of pages) {
      for (const item of page) if (item.kind === 'entry') this.#add(item);
      yield page;
    }
  }

  /** Creates the marker, and takes the target above all that was seen. Rejects with `TransferError` if a key is at risk. */
  async pass<Stored extends { readonly units: number }>(marker: Marker<Stored>): Promise<void> {
    // The source is read on while this waits.
    const [importedIndex, appended] = [this.#highest, this.#appended];
    if (this.#jumps === 'notYet' || (this.#jumps === 'done' && marker.index <= importedIndex)) {
      try {
        if (marker.exists)
          await marker.commit({ checks: [], mutations: [], importedIndex }, marker.progress);
        else await marker.claim({ importedIndex });
      } catch (error) {
        if (!(error instanceof KvorumCallError) || error.code !== 'UPGRADE_REQUIRED') throw error;
        if (!marker.exists) await marker.claim();
      }
      this.#jumps = marker.index > importedIndex ? 'done' : 'unsupported';
    }
    if (appended !== undefined && marker.index < appended.index) {
      throw new TransferError(
        'ENTRY_REFUSED',
        `${describe(appended.entry)} ends in a versionstamp that the database has yet to give out, so commitVersionstamp() could overwrite it: ${needsVersion}. Finish the upgrade, and import again`,
      );
    }
    if (marker.index < importedIndex)
      this.#notes?.add(`${needsVersion}, so discard those that your program has kept`);
  }

  #add(entry: Entry): void {
    const { key, versionstamp } = entry;
    if (versionstamp?.length === digits / 2) this.#raise(logIndexOfVersionstamp(versionstamp));
    if (key.length < digits) return;
    const text = asBuffer(key).toString('latin1');
    for (const found of text.match(inKey) ?? []) {
      const index = Number.parseInt(found.slice(0, 16), 16);
      this.#raise(index);
      if (!text.endsWith(`\x02${found}\0`)) continue;
      if (index <= importedIndexMax && index > (this.#appended?.index ?? 0))
        this.#appended = { index, entry };
    }
  }

  #raise(index = Infinity): void {
    if (index > this.#highest && index <= importedIndexMax) this.#highest = index;
  }
}
