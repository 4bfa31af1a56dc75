/**
 * The keys under a prefix as a folder, whose rows are the distinct next parts. A scan seeks past each subfolder, so a
 * page costs at most one short list for each of its rows, however many keys lie below them.
 */
import type { KvorumClient } from '../../../../client/core/index.ts';
import { encodeCursor, encodeKey } from '../../../../api/model/index.ts';
import { childOf } from '../../../browse/index.ts';
import { pageRows } from '../search/types.ts';
import { previewEntry, readEntries } from './entries.ts';
import { append, describePart, partsOf, pathOf, readPrefix, startingAt } from './keys.ts';
import type { CountStep, FolderPage, Part, Place } from './types.ts';

/** The keys to list after a subfolder, where the next row is likely to be one too. */
const probeKeys = 4;
/** One request counts this many keys, so that a count of millions shows progress and can be abandoned. */
const countStepKeys = 50_000;

/** The keys are those of rows, which need not exist. */
export type Position =
  | { readonly kind: 'from'; readonly key: Uint8Array | undefined }
  | { readonly kind: 'before'; readonly key: Uint8Array | undefined };

type Child = { readonly key: Uint8Array; readonly part: Part; isEntry: boolean; isFolder: boolean };

/** `beyond` is the first child that did not fit. */
type Scan = { readonly children: readonly Child[]; readonly beyond?: Child };

const firstPage: Position = { kind: 'from', key: undefined };

export async function readFolder(
  kv: KvorumClient,
  prefix: Uint8Array,
  position: Position,
): Promise<FolderPage> {
  const isReverse = position.kind === 'before';
  const behind = { kind: isReverse ? 'from' : 'before', key: position.key } as const;
  const [{ children, beyond }, other] = await Promise.all([
    scan(kv, prefix, position, pageRows),
    position.key && scan(kv, prefix, behind, 0),
  ]);
  if (isReverse && beyond === undefined) return await readFolder(kv, prefix, firstPage);
  const ordered = isReverse ? children.toReversed() : children;
  const keys = ordered.filter(({ isEntry }) => isEntry).map(({ key }) => key);
  const entries = await readEntries(kv, prefix.length > 0 ? [...keys, prefix] : keys);
  const previews = entries.map((stored) => stored && previewEntry(stored));
  const byKey = new Map(keys.map((key, at) => [key, previews[at]]));
  const [earlier, later] = isReverse ? [beyond, other?.beyond] : [other?.beyond, beyond];
  const start = ordered[0]?.key ?? position.key;
  return {
    prefix: partsOf(prefix).map(describePart),
    own: previews[keys.length] ?? null,
    rows: ordered
      .map(({ key, part, isFolder }) => ({ part, isFolder, entry: byKey.get(key) ?? null }))
      // An entry may have been deleted since the scan.
      .filter(({ entry, isFolder }) => isFolder || entry !== null),
    previous: earlier && start ? pathOf(start.subarray(prefix.length)) : null,
    next: later?.part.segment ?? null,
  };
}

async function scan(
  kv: KvorumClient,
  prefix: Uint8Array,
  position: Position,
  count: number,
): Promise<Scan> {
  const reverse = position.kind === 'before';
  const children: Child[] = [];
  let bound = position.key;
  let limit = count + 1;
  for (;;) {
    const range =
      bound && (reverse ? { cursor: encodeCursor(bound, prefix) } : startingAt(prefix, bound));
    const keys: Uint8Array[] = [];
    for await (const { entries } of kv.list({ prefix, ...range, reverse, limit, keysOnly: true })) {
      keys.push(...entries.map(({ key }) => key));
    }
    let isInFolder = false;
    for (const key of keys) {
      let child = children.at(-1);
      const found = describeChild(prefix, childOf(prefix, key));
      if (child?.part.segment !== found.part.segment) {
        if (children.length === count) return { children, beyond: found };
        child = found;
        children.push(child);
      }
      isInFolder = key.length > child.key.length;
      child[isInFolder ? 'isFolder' : 'isEntry'] = true;
    }
    const last = children.at(-1);
    if (last === undefined || keys.length < limit) return { children };
    // In order: the child's own entry, that key + 00, the keys under it, that key + ff 00, the next child.
    if (reverse) bound = isInFolder ? append(last.key, 0) : last.key;
    else bound = isInFolder ? append(last.key, 0xff, 0) : append(last.key, 0);
    limit = isInFolder ? probeKeys : count + 1 - children.length;
  }
}

function describeChild(prefix: Uint8Array, key: Uint8Array): Child {
  const [part = ''] = partsOf(key.subarray(prefix.length));
  return { key, part: describePart(part), isEntry: false, isFolder: false };
}

/** Prefers an entry to a folder, unless `text` ends with a slash. An absent key is shown among its neighbors. */
export async function locate(kv: KvorumClient, text: string): Promise<Place> {
  const key = readPrefix(text);
  const path = pathOf(key);
  if (key.length === 0 || text.endsWith('/')) return { prefix: path };
  const [entry] = await readEntries(kv, [key]);
  if (entry === undefined && (await scan(kv, key, firstPage, 0)).beyond) return { prefix: path };
  const parent = encodeKey(partsOf(key).slice(0, -1));
  const place = { prefix: pathOf(parent), key: path };
  // A key near the start needs no page of its own.
  const { beyond } = await scan(kv, parent, { kind: 'before', key }, pageRows / 5);
  return beyond === undefined ? place : { ...place, from: pathOf(key.subarray(parent.length)) };
}

export async function countKeys(
  kv: KvorumClient,
  prefix: Uint8Array,
  from: string,
): Promise<CountStep> {
  let step = { count: 0, cursor: '' };
  const selector = { prefix, cursor: from, limit: countStepKeys, keysOnly: true, countOnly: true };
  for await (const { entries, count, cursor } of kv.list(selector, { timeoutOf: 'page' })) {
    step = { count: step.count + (count ?? entries.length), cursor };
  }
  return step;
}
