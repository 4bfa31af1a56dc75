/** What is transferred. Keys are encoded, and values are the stored bytes. */
import { decodeKey, type IndexDefinition, type Value } from '../../api/model/index.ts';
import { keyToJson } from '../../api/tagged-json/index.ts';

export type Entry = {
  readonly kind: 'entry';
  readonly key: Uint8Array;
  readonly value: Value;
  /** Unix time. */
  readonly expireAtMs: number | undefined;
  /** The source's. An import's target assigns higher ones. */
  readonly versionstamp?: Uint8Array | undefined;
  /** Where it is in a text file. */
  readonly line?: number;
  /** In a sync: the target's entry of this key. */
  readonly target?: Entry | undefined;
};

export type Message = {
  readonly kind: 'message';
  /** Empty for the queue of Deno KV. */
  readonly topic: string;
  /** In V8's format. */
  readonly payload: Uint8Array;
  /** Unix time. */
  readonly dueMs: number;
  /** The retries that are left. */
  readonly backoffMs: readonly number[];
  readonly keysIfUndelivered: readonly Uint8Array[];
  /** The messages of a key travel in their order. */
  readonly orderingKey?: string | undefined;
  readonly line?: number;
  /** In an import: the same whenever a source has this message. */
  readonly importId?: string;
};

export type Item = Entry | Message;

export type ScheduleDefinition = Pick<Message, 'topic' | 'payload' | 'backoffMs'> & {
  readonly kind: 'schedule';
  readonly name: string;
  readonly cron: string;
  readonly timeZone: string;
  readonly skipIfQueued: boolean;
  /** Empty for none. */
  readonly orderingKey: string;
};

export type Definition = (IndexDefinition & { readonly kind: 'index' }) | ScheduleDefinition;

/** Items travel in pages of bounded size, because an `await` for each would cost more than the item. */
export type Pages<T = Item> = AsyncIterable<readonly T[]>;

/** An export begins with its definitions, so that an import can refuse one before it writes. */
export type SourcePages = Pages<Item | Definition>;

export type Source = {
  /** The same whenever this source is opened, so that an import finds its progress. */
  readonly name: string;
  /** `read` may be called twice. */
  readonly isRepeatable: boolean;
  /** The source cannot tell whether an entry expires, or which messages are queued. */
  readonly hasNoExpiries?: boolean;
  readonly hasNoQueues?: boolean;
  /** What the reads have cost so far, if the source may have a quota. */
  readonly cost?: ReadCost;
  /** How far the current read of a file has come, in any unit. */
  readonly position?: () => Position;
  /** Names the data behind a URL, which may have several names, or lead to several databases. */
  readonly identify?: () => Promise<string>;
  readonly read: () => SourcePages;
  /** Goes on after an entry that `read` has yielded, even if the source has changed. */
  readonly readAfter?: (key: Uint8Array) => SourcePages;
  /** Yields the entries in key order, and then the messages. */
  readonly readSorted?: (cuts: readonly Cut[]) => SourcePages;
  readonly close: () => void;
};

export type Position = { readonly done: number; readonly total: number };

export type ReadCost = { entries: number; bytes: number; readUnits: number };

/** A hint: a part of the source probably ends with this key, and has `count` entries that fit one page. */
export type Cut = { readonly lastKey: Uint8Array; readonly count: number };

/** What the user should know about a transfer that succeeds, such as what was left out. */
export type Notes = Set<string> & {
  /** A note says that the source lacks entries of its database. */
  isPartial?: true;
};

export const messagesLeftOut =
  'queued messages were left out, because they have no key for --prefix to match';

export const schedulesLeftOut =
  'schedules were left out, because they have no key for --prefix to match';

/** By the number that Deno's SQLite files and KV Connect use. */
export const encodings = [undefined, 'v8', 'le64', 'bytes'] as const;

const shownCharactersMax = 200;

export function isDefinition(item: Item | Definition): item is Definition {
  return item.kind === 'index' || item.kind === 'schedule';
}

/** As in a list, a key is not under itself. */
export function isUnder(prefix: Uint8Array, key: Uint8Array): boolean {
  // 0xff continues a string or byte array that has a zero byte.
  if (key.length <= prefix.length || key[prefix.length] === 0xff) return false;
  return prefix.every((byte, at) => key[at] === byte);
}

/** Returns the bounds of the keys under `prefix`; the end is exclusive. */
export function rangeOf(prefix: Uint8Array): readonly [start: Buffer, end: Buffer] {
  return [Buffer.concat([prefix, Buffer.of(0)]), Buffer.concat([prefix, Buffer.of(0xff)])];
}

/** Returns the lowest bound above `key`. */
export function keyAfter(key: Uint8Array): Buffer {
  return Buffer.concat([key, Buffer.of(0)]);
}

export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Names an item in an error. */
export function describe(item: { readonly key?: Uint8Array; readonly line?: number }): string {
  const where = item.line === undefined ? '' : `line ${item.line}: `;
  if (item.key === undefined) return `${where}a queued message`;
  const decoded = decodeKey(item.key);
  const text =
    decoded.kind === 'key'
      ? JSON.stringify(keyToJson(decoded.parts))
      : `0x${asBuffer(item.key).toString('hex')}`;
  return `${where}the key ${shorten(text)}`;
}

/** Makes foreign text fit for a message on a terminal. */
export function shorten(text: string): string {
  const shown = text.slice(0, shownCharactersMax).replaceAll(/\p{C}/gu, '?');
  return text.length > shownCharactersMax ? `${shown}…` : shown;
}
