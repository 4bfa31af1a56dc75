/** Names what exists in the place of an absent key: the key with parts of another type, or entries under it. */
import type { KeyPart } from '../../api/model/index.ts';
import type { ReadOptions } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import type { CommandError } from '../common/errors.ts';
import { formatKey, parseKey } from './key-syntax.ts';
import { encode, notFound } from './kv-context.ts';

type Key = readonly KeyPart[];

/** A hint is not worth a long wait, or many reads. */
const lookupMsMax = 1000;
const keysMax = 3;
const variantsMax = 16;
const prefixesMax = 4;

/** The error for keys that a command did not find. */
export async function keysNotFound(
  context: Context,
  texts: readonly string[],
  options: ReadOptions = {},
): Promise<CommandError> {
  const hint = await describeSimilar(context, texts.map(parseKey), options);
  return notFound(`not found: ${texts.join(' ')}`, hint);
}

export async function describeSimilar(
  context: Context,
  absent: readonly Key[],
  options: ReadOptions = {},
): Promise<string | undefined> {
  const keys = wantsHints(context) ? absent.slice(0, keysMax) : [];
  const found = await Promise.all(
    keys.map(async (key) => await findSimilar(context, key, options)),
  );
  return found.flat().join('; ') || undefined;
}

/** Runs the deletion of `keys`, and notes which of them were absent before it. A commit does not report that. */
export async function notingAbsentKeys<T>(
  context: Context,
  keys: readonly Key[],
  deletion: () => Promise<T>,
): Promise<T> {
  const absent = wantsHints(context) ? await findAbsent(context, keys) : [];
  const result = await deletion();
  const notes = absent.slice(0, keysMax).map(async (key) => {
    const similar = await findSimilar(context, key, {});
    return [`${formatKey(key)} was absent`, ...similar].join('; ');
  });
  for (const note of await Promise.all(notes)) context.output.note(note);
  if (absent.length > keysMax) context.output.note(`${absent.length} keys were absent in all`);
  return result;
}

function wantsHints({ options: { quiet, format } }: Context): boolean {
  return !quiet && format !== 'json' && format !== 'ndjson';
}

function timeoutOf({ options }: Context): number {
  return Math.min(options.timeoutMs, lookupMsMax);
}

/** A token may be allowed to write what it may not read, so a failure gives no keys. */
async function findAbsent(context: Context, keys: readonly Key[]): Promise<readonly Key[]> {
  const options = { consistency: 'strong', timeoutMs: timeoutOf(context) } as const;
  const read = await context.client.read(keys.map(encode), options).catch(() => undefined);
  if (read === undefined) return [];
  return keys.filter((_, at) => read.entries[at]?.versionstamp === undefined);
}

/** Ignores every failure, such as that of a key outside the token's prefixes. */
async function findSimilar(
  context: Context,
  key: Key,
  { consistency = 'strong' }: ReadOptions,
): Promise<readonly string[]> {
  const { client } = context;
  const timeoutMs = timeoutOf(context);
  const variants = variantsOf(key);
  const findEntries = async (others: readonly Key[]): Promise<readonly string[]> => {
    if (others.length === 0) return [];
    const { entries } = await client.read(others.map(encode), { consistency, timeoutMs });
    return others
      .filter((_, at) => entries[at]?.versionstamp !== undefined)
      .map((other) => `${formatKey(other)} exists`);
  };
  const findChildren = async (prefix: Key): Promise<readonly string[]> => {
    const range = { prefix: encode(prefix), limit: 1, keysOnly: true, reverse: false, consistency };
    for await (const { entries } of client.list(range, { timeoutMs }))
      if (entries.length > 0) return [`there are entries under ${formatKey(prefix)}/`];
    return [];
  };
  const results = await Promise.allSettled([
    findEntries(variants.slice(1)),
    ...variants.slice(0, prefixesMax).map(findChildren),
  ]);
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}

/** Returns the key, and then the keys that read alike, those with the fewest changed parts first. */
function variantsOf(key: Key): readonly Key[] {
  const changes = (variant: Key): number => variant.filter((part, at) => part !== key[at]).length;
  let variants: readonly Key[] = [key];
  for (const [at, part] of key.entries()) {
    const others = otherTypesOf(part);
    const added = variants.flatMap((variant) => others.map((other) => variant.with(at, other)));
    if (added.length > 0)
      variants = [...variants, ...added]
        .toSorted((a, b) => changes(a) - changes(b))
        .slice(0, variantsMax);
  }
  return variants;
}

function otherTypesOf(part: KeyPart): readonly KeyPart[] {
  if (typeof part === 'object') return [];
  const text = String(part);
  const readings: readonly KeyPart[] = [
    text,
    ...(/^-?\d{1,20}(?:\.\d+)?$/.test(text) ? [Number(text)] : []),
    ...(/^-?\d{1,40}$/.test(text) ? [BigInt(text)] : []),
    ...(text === 'true' || text === 'false' ? [text === 'true'] : []),
  ];
  return readings.filter((reading) => typeof reading !== typeof part);
}
