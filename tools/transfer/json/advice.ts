/** Words the options that would fit a document. Nothing here decides how a file is read. */
import { shorten } from '../item.ts';
import { isFields, type Fields } from '../ndjson/typed-reader.ts';

const levelsMax = 4;
const pathsMax = 3;

export const bulkFileAdvice =
  'for a bulk file of Cloudflare KV, name value in --value-field and expiration in --expiry-field';

/** A record of a bulk file of Cloudflare KV. */
export function isBulkRecord(document: Fields): boolean {
  return typeof document['key'] === 'string' && typeof document['value'] === 'string';
}

/** For an object that is not an entry. */
export function adviseOnKeys(document: Fields): string {
  if (isBulkRecord(document)) return `name a key such as kv/{key} in --key; ${bulkFileAdvice}`;
  const advice = 'for documents without keys, name a key such as users/{id} in --key';
  if (Array.isArray(document['entries']))
    return `for the output of kv list, choose json in --format and entries in --records; ${advice}`;
  return `${advice}${adviseOnRecords(document)}`;
}

/** Names the collections that have the `field`, or else all. Returns a clause to append, or the empty text. */
export function adviseOnRecords(document: Fields, field?: string): string {
  const all = collectionsIn(document, []).take(100).toArray();
  const fitting = all.filter(({ first }) => field !== undefined && Object.hasOwn(first, field));
  const shown = (fitting.length > 0 ? fitting : all).slice(0, pathsMax);
  if (shown.length === 0) return '';
  const paths = shorten(shown.map(({ path }) => path).join(' or '));
  const byId = shown.some(({ isById }) => isById) ? ', and use {$id} in --key for their ids' : '';
  return `; if the records are inside this object, name ${paths} in --records${byId}`;
}

type Collection = { readonly path: string; readonly first: Fields; readonly isById: boolean };

/** An array or object is a collection if all its members are objects, and the first has data of its own. */
function* collectionsIn(value: unknown, names: readonly string[]): Generator<Collection> {
  if ((!isFields(value) && !Array.isArray(value)) || names.length > levelsMax) return;
  const members: readonly unknown[] = Object.values(value);
  const [first] = members;
  const isById = isFields(value);
  if (
    isFields(first) &&
    members.every(isFields) &&
    !(isById && Object.values(first).every(isFields))
  )
    yield { path: names.join('.') || '.', first, isById };
  else if (isById)
    for (const [name, member] of Object.entries(value))
      yield* collectionsIn(member, [...names, name]);
}
