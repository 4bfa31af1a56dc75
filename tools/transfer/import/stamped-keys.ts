/**
 * Keys that hold versionstamps of Deno Deploy. These are above all that Kvorum gives out, so new keys from
 * `commitVersionstamp()` would sort before them. Under the prefixes that the user names, a leading 0100 becomes 0001, which
 * keeps the order and which the database's versionstamps can pass (N-10). Values and links may hold such keys, so the user
 * must choose: an import refuses the keys until they are mapped or kept.
 */
import { decodeKey, encodeKey, importedIndexMax, type KeyPart } from '../../../api/model/index.ts';
import { keyToJson } from '../../../api/tagged-json/index.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import { shellWord } from '../../../base/format.ts';
import { TransferError } from '../errors.ts';
import { asBuffer, describe, isUnder, shorten } from '../item.ts';
import type { Entry, Item, Notes, Pages, SourcePages } from '../item.ts';
import { Spool } from '../spool.ts';

const [hosted, mapped] = ['0100', '0001'];
const digits = 20;
const stampPattern = /^0[01][\da-f]{18}$/;
/** Digits with another ending may be a random id. */
const hostedPattern = /(?<![\da-f])01[\da-f]{14}0000(?![\da-f])/;
/** Within a longer string, these forms are unlikely to be a random id. With 0001, they are what the mapping gives. */
const embeddedPattern = /(?<![\da-f])(?:0100|0001)(?:00[\da-f]{14}|[\da-f]{12}0000)(?![\da-f])/g;
const namedMax = 10;
const spoolBytesMax = 16 * 1024 * 1024;

export type StampChoice = {
  readonly mappedPrefixes: readonly Uint8Array[];
  /** The user accepts that the other keys stay as they are. */
  readonly keepsVersionstamps: boolean;
};

export class UnmappedKeysError extends TransferError {
  /** `prefixes` are words of the command line. */
  constructor(example: string, prefixes: readonly string[]) {
    const flags = prefixes.map((prefix) => `--map-versionstamps ${prefix}`).join(' ');
    super(
      'ENTRY_REFUSED',
      `${example} holds a versionstamp above all that Kvorum gives out, as those of Deno Deploy are, so new keys from commitVersionstamp() would sort before such keys`,
      `to keep the order, add ${flags}, which changes a leading ${hosted} to ${mapped} in the keys; to leave the keys as they are, add --keep-versionstamps`,
    );
  }
}

/** Returns the prefixes that an import of the pages would ask about. */
export async function findStampedPrefixes(pages: SourcePages): Promise<readonly Uint8Array[]> {
  const found = new Unmapped();
  for await (const page of pages)
    for (const item of page) if (item.kind === 'entry' && mayHoldStamp(item.key)) found.add(item);
  return found.prefixes.map((parts) => encodeKey(parts));
}

/** Collects the keys that would sort after new keys. */
class Unmapped {
  example: string | undefined;
  readonly #prefixes = new Map<string, readonly KeyPart[]>();

  /** The first parts of those keys, or the empty prefix if they are too many to name. */
  get prefixes(): readonly (readonly KeyPart[])[] {
    return this.#prefixes.size > namedMax ? [[]] : [...this.#prefixes.values()];
  }

  add(entry: Entry): void {
    if (this.#prefixes.size > namedMax) return;
    const [parts, own] = [partsOf(entry.key), entry.versionstamp && hexOf(entry.versionstamp)];
    const at = parts.findIndex((part) => typeof part === 'string' && sortsLast(part, own));
    if (at === -1) return;
    const prefix = parts.slice(0, Math.min(at, 1));
    this.#prefixes.set(hexOf(encodeKey(prefix)), prefix);
    this.example ??= describe(entry);
  }
}

export class StampedKeys {
  readonly #prefixes: readonly Uint8Array[];
  readonly #keeps: boolean;
  readonly #unmapped = new Unmapped();
  #mappedCount = 0;
  readonly #values = { count: 0, named: [] as string[] };

  constructor({ mappedPrefixes = [], keepsVersionstamps = false }: Partial<StampChoice>) {
    this.#prefixes = mappedPrefixes;
    this.#keeps = keepsVersionstamps;
  }

  /** Equal for equal sets of prefixes, and empty for none. */
  get setting(): string {
    return [...new Set(this.#prefixes.map((prefix) => `/${hexOf(prefix)}`))].toSorted().join('');
  }

  /** Once the pages have ended, rejects with `UnmappedKeysError`, or adds the notes. So the caller must not write yet. */
  async *map(pages: Pages, notes: Notes | undefined): Pages {
    this.#mappedCount = this.#values.count = this.#values.named.length = 0;
    for await (const page of pages) yield page.map((item) => this.#mapItem(item));
    this.#requireChoice();
    for (const note of this.#describe()) notes?.add(note);
  }

  /**
   * Like `map`, for a caller that writes at once and cannot read the source twice. A source that may come from Deploy is
   * spooled until all of it is read. Any other source gives out lower versionstamps itself, and is refused at the key.
   */
  async *mapOnce(
    pages: Pages,
    notes: Notes | undefined,
    onSpooled: (count: number) => void,
  ): Pages {
    const source: { isSpooled?: boolean } = this.#keeps ? { isSpooled: false } : {};
    const watched = async function* (): Pages {
      for await (const page of pages) {
        if (page.length > 0) source.isSpooled ??= page.some(mayBeHosted);
        yield page;
      }
    };
    await using spool = new Spool<Item>('the source', spoolBytesMax);
    let count = 0;
    for await (const page of this.map(watched(), notes)) {
      if (source.isSpooled === true) {
        // After a key that is refused, the rest is read only for its prefixes.
        if (this.#unmapped.example === undefined) await spool.add(page);
        onSpooled((count += page.length));
      } else {
        this.#requireChoice();
        yield page;
      }
    }
    yield* spool.read();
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
    if (!this.#keeps) this.#unmapped.add({ ...item, key });
    if (highest === '') return item;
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

  /** Changes what looks like a versionstamp, after the shortest prefix that the key is under. */
  #replace(key: Uint8Array, change: (part: string) => string): Uint8Array {
    const lengths = this.#prefixes.filter((each) => isUnder(each, key)).map(({ length }) => length);
    if (lengths.length === 0) return key;
    const length = Math.min(...lengths);
    const parts = partsOf(key.subarray(length));
    const changed = parts.map((part) => {
      if (typeof part !== 'string') return part;
      return stampPattern.test(part) ? change(part) : part.replaceAll(embeddedPattern, change);
    });
    if (changed.every((part, at) => Object.is(part, parts[at]))) return key;
    return Buffer.concat([key.subarray(0, length), encodeKey(changed)]);
  }

  #requireChoice(): void {
    const { example, prefixes } = this.#unmapped;
    if (example !== undefined) throw new UnmappedKeysError(example, prefixes.map(formatPrefix));
  }

  *#describe(): Generator<string> {
    if (this.#mappedCount > 0)
      yield `versionstamps in keys were mapped from ${hosted}… to ${mapped}…: ${this.#mappedCount}`;
    const { count, named } = this.#values;
    if (count > 0 && this.#mappedCount > 0)
      yield `values that hold versionstamps of the source stay unchanged: ${count}, as under ${named.join(', ')}`;
  }
}

/** `own` is the versionstamp of the part's entry. */
function sortsLast(part: string, own: string | undefined): boolean {
  const isWhole = stampPattern.test(part) && (part === own || part.endsWith('0000'));
  return (isWhole ? [part] : (part.match(embeddedPattern) ?? [])).some(isOutOfReach);
}

function mayBeHosted(item: Item): boolean {
  if (item.kind === 'message') return false;
  return item.versionstamp === undefined || isOutOfReach(hexOf(item.versionstamp));
}

function isOutOfReach(stamp: string): boolean {
  return Number.parseInt(stamp.slice(0, 16), 16) > importedIndexMax;
}

function partsOf(key: Uint8Array): readonly KeyPart[] {
  const decoded = decodeKey(key);
  return decoded.kind === 'key' ? decoded.parts : [];
}

/** Spares most keys their decoding. */
function mayHoldStamp(key: Uint8Array): boolean {
  return key.length > digits && /0[01][\da-f]{18}/.test(asBuffer(key).toString('latin1'));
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
