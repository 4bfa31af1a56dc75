/**
 * Keys that hold versionstamps of Deno Deploy. These are above all that Kvorum gives out, so new keys from
 * `commitVersionstamp()` would sort before them. Under the prefixes that the user names, a leading 0100 becomes 0001, which
 * keeps the order and which the database's versionstamps can pass (N-10).
 */
import { decodeKey, encodeKey, importedIndexMax, type KeyPart } from '../../../api/model/index.ts';
import { keyToJson } from '../../../api/tagged-json/index.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import { shellWord } from '../../../base/format.ts';
import { TransferError } from '../errors.ts';
import { asBuffer, describe, isUnder, shorten } from '../item.ts';
import type { Entry, Item, Notes, Pages } from '../item.ts';

const [hosted, mapped] = ['0100', '0001'];
const digits = 20;
const stampPattern = /^0[01][\da-f]{18}$/;
/** Digits with another ending may be a random id. */
const hostedPattern = /(?<![\da-f])01[\da-f]{14}0000(?![\da-f])/;
const namedMax = 10;

export class StampedKeys {
  readonly #prefixes: readonly Uint8Array[];
  /** The first parts of the keys that have such versionstamps and are not mapped. */
  readonly #unmapped = new Set<string>();
  #mappedCount = 0;
  readonly #values = { count: 0, named: [] as string[] };

  constructor(prefixes: readonly Uint8Array[]) {
    this.#prefixes = prefixes;
  }

  /** Equal for equal sets of prefixes, and empty for none. */
  get setting(): string {
    return [...new Set(this.#prefixes.map((prefix) => `/${hexOf(prefix)}`))].toSorted().join('');
  }

  /** Adds the notes once the pages have ended. */
  async *map(pages: Pages, notes: Notes | undefined): Pages {
    this.#mappedCount = this.#values.count = this.#values.named.length = 0;
    for await (const page of pages) yield page.map((item) => this.#mapItem(item));
    for (const note of this.#describe()) notes?.add(note);
  }

  /** Returns the source's key for a key that was imported. */
  unmap(key: Uint8Array): Uint8Array {
    return this.#replace(key, (part) => (part.startsWith(mapped) ? hosted + part.slice(4) : part));
  }

  #mapItem(item: Item): Item {
    if (item.kind === 'message') {
      const keysIfUndelivered = item.keysIfUndelivered.map((key) => this.#mapKey({ key }).key);
      return { ...item, keysIfUndelivered };
    }
    if (holdsStamp(item.value.bytes) && (this.#values.count += 1) <= 3)
      this.#values.named.push(describe({ key: item.key }));
    if (!mayHoldStamp(item.key)) return item;
    const { key, highest } = this.#mapKey(item);
    if (highest === '') {
      this.#noteUnmapped(item);
      return item;
    }
    this.#mappedCount += 1;
    // The database's versionstamps then jump above the key's.
    return { ...item, key, versionstamp: Buffer.from(highest, 'hex') };
  }

  #mapKey(item: Pick<Entry, 'key' | 'line'>): { key: Uint8Array; highest: string } {
    let highest = '';
    const key = this.#replace(item.key, (part) => {
      if (part < mapped) return part;
      if (!part.startsWith(hosted)) {
        throw new TransferError(
          'ENTRY_REFUSED',
          `${describe(item)} cannot be mapped: only versionstamps that begin with ${hosted} or 0000 keep their order`,
          'give --map-versionstamps a narrower prefix',
        );
      }
      const result = mapped + part.slice(4);
      if (result > highest) highest = result;
      return result;
    });
    return { key, highest };
  }

  /** Changes the parts that look like versionstamps, after the shortest prefix that the key is under. */
  #replace(key: Uint8Array, change: (part: string) => string): Uint8Array {
    const lengths = this.#prefixes.filter((each) => isUnder(each, key)).map(({ length }) => length);
    if (lengths.length === 0) return key;
    const length = Math.min(...lengths);
    const parts = partsOf(key.subarray(length));
    const changed = parts.map((part) => (isStamp(part) ? change(part) : part));
    if (changed.every((part, at) => Object.is(part, parts[at]))) return key;
    return Buffer.concat([key.subarray(0, length), encodeKey(changed)]);
  }

  #noteUnmapped({ key, versionstamp }: Entry): void {
    if (this.#unmapped.size > namedMax) return;
    const [parts, own] = [partsOf(key), versionstamp && hexOf(versionstamp)];
    const at = parts.findIndex(
      (part) => isStamp(part) && isOutOfReach(part) && (part === own || part.endsWith('0000')),
    );
    if (at !== -1) this.#unmapped.add(formatPrefix(parts.slice(0, Math.min(at, 1))));
  }

  *#describe(): Generator<string> {
    const names = [...this.#unmapped];
    if (names.length > 0) {
      const flags = names.slice(0, namedMax).map((name) => `--map-versionstamps ${name}`);
      yield `some keys hold versionstamps above all that Kvorum gives out, as those of Deno Deploy do; new keys from commitVersionstamp() never overwrite these keys, but sort before them. To keep the order, import with ${flags.join(' ')}${names.length > namedMax ? ', and more' : ''}`;
    }
    if (this.#mappedCount > 0)
      yield `versionstamps in keys were mapped from ${hosted}… to ${mapped}…: ${this.#mappedCount}`;
    const { count, named } = this.#values;
    if (count > 0 && names.length + this.#mappedCount > 0)
      yield `values that hold versionstamps of the source stay unchanged: ${count}, as under ${named.join(', ')}`;
  }
}

function isStamp(part: KeyPart): part is string {
  return typeof part === 'string' && stampPattern.test(part);
}

function isOutOfReach(stamp: string): boolean {
  return Number.parseInt(stamp.slice(0, 16), 16) > importedIndexMax;
}

function partsOf(key: Uint8Array): readonly KeyPart[] {
  const decoded = decodeKey(key);
  return decoded.kind === 'key' ? decoded.parts : [];
}

/** Looks for a string part of the right length that begins with 0. A loop, because it runs for every key. */
function mayHoldStamp(key: Uint8Array): boolean {
  for (let at = 0; at + digits + 1 < key.length; at += 1)
    if (key[at] === 0x02 && key[at + 1] === 0x30 && key[at + digits + 1] === 0) return true;
  return false;
}

/** V8 stores a string with one or two bytes for each character. */
function holdsStamp(value: Uint8Array): boolean {
  if (value.length < digits) return false;
  const bytes = asBuffer(value);
  if (!bytes.includes('0000') && !bytes.includes('0\u00000\u00000\u00000')) return false;
  return hostedPattern.test(bytes.toString('latin1').replaceAll('\0', ''));
}

/** As a word of the command line. */
function formatPrefix(parts: readonly KeyPart[]): string {
  const [part] = parts;
  if (typeof part === 'string' && /^[a-z][\w-]*$/i.test(part) && !/^(?:true|false)$/i.test(part))
    return `${shorten(part)}/`;
  return shellWord(shorten(JSON.stringify(keyToJson(parts))));
}
