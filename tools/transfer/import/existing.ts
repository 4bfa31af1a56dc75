/** Finds the keys of a batch that the target already has. */
import { limits } from '../../../api/index.ts';
import { KvorumCallError, type ClientEntry } from '../../../client/core/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { Database } from '../database.ts';
import { asBuffer } from '../item.ts';

/** So many of the largest entries fit one response. */
const safeKeysMax = 100;
/** Appended to a key, it gives the next possible key. */
const leastPart = encodeKey([new Uint8Array()]);

type Keyed = { readonly key: Uint8Array };
type Client = Database['kv'];

/** Returns the entries whose key exists, or occurs earlier in `entries`. */
export async function findExisting<T extends Keyed>(
  client: Client,
  entries: readonly T[],
): Promise<ReadonlySet<T>> {
  // One seek answers the usual case: a sorted source, and nothing in its range.
  if (isAscending(entries) && (await isRangeEmpty(client, entries))) return new Set();
  const targets = await readKeys(
    client,
    entries.map(({ key }) => key),
  );
  const repeated = findRepeated(entries);
  return new Set(
    entries.filter((entry, at) => targets[at]?.versionstamp !== undefined || repeated.has(entry)),
  );
}

export function findRepeated<T extends Keyed>(entries: readonly T[]): ReadonlySet<T> {
  if (isAscending(entries)) return new Set();
  const seen = new Set<string>();
  return new Set(
    entries.filter(({ key }) => seen.size === seen.add(asBuffer(key).toString('latin1')).size),
  );
}

function isAscending(entries: readonly Keyed[]): boolean {
  let previous: Uint8Array = new Uint8Array();
  for (const { key } of entries) {
    if (!isBefore(previous, key)) return false;
    previous = key;
  }
  return true;
}

/** A loop, because most keys are too short to repay a native call. */
function isBefore(left: Uint8Array, right: Uint8Array): boolean {
  const shared = Math.min(left.length, right.length);
  for (let at = 0; at < shared; at += 1)
    if (left[at] !== right[at]) return (left[at] ?? 0) < (right[at] ?? 0);
  return left.length < right.length;
}

async function isRangeEmpty(client: Client, sorted: readonly Keyed[]): Promise<boolean> {
  const [first, last] = [sorted[0], sorted.at(-1)];
  if (first === undefined || last === undefined) return true;
  const end = Buffer.concat([last.key, leastPart]);
  if (end.length > limits.boundaryBytesMax) return false;
  return await hasNoKey(client, { start: first.key, end });
}

export async function hasNoKey(
  client: Client,
  range: { prefix: Uint8Array } | { start: Uint8Array; end: Uint8Array },
): Promise<boolean> {
  for await (const { entries } of client.list({ limit: 1, keysOnly: true, ...range })) {
    if (entries.length > 0) return false;
  }
  return true;
}

/** Takes several requests if the values exceed one response. */
export async function readKeys(
  client: Client,
  keys: readonly Uint8Array[],
  options: { readonly withPrimaryKey?: boolean } = {},
): Promise<readonly ClientEntry[]> {
  try {
    return (await client.read(keys, options)).entries;
  } catch (error) {
    const isTooLarge = error instanceof KvorumCallError && error.code === 'ANSWER_TOO_LARGE';
    if (!isTooLarge || keys.length <= safeKeysMax) throw error;
    return [
      ...(await readKeys(client, keys.slice(0, safeKeysMax), options)),
      ...(await readKeys(client, keys.slice(safeKeysMax), options)),
    ];
  }
}
