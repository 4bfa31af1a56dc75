/** The routes that read entries. */
import { kvMethods } from '../../../api/index.ts';
import { decodeKey, resolveSelector } from '../../../api/model/index.ts';
import { requireValid } from '../../../api/wire/index.ts';
import { Consistency, type Entry } from '../../../protos/gen/kv.ts';
import { matches, preconditionFailed } from '../conditions.ts';
import { Failure } from '../failure.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';

const pageEntriesDefault = 100;
const notFound = new Failure(404, 'NOT_FOUND', 'There is no entry with this key.');

const readOptions = {
  consistency: input.optional(
    input.choice({
      strong: Consistency.CONSISTENCY_STRONG,
      eventual: Consistency.CONSISTENCY_EVENTUAL,
    }),
  ),
  maxStalenessMs: input.optional(input.milliseconds(0, 2 ** 32 - 1)),
  atLeastVersionstamp: input.optional(input.versionstamp),
};

export const withPrimaryKey = input.optional(input.flag);

export const selector = {
  prefix: input.optional(input.prefix),
  start: input.optional(input.key),
  end: input.optional(input.key),
};

export const paging = { reverse: input.optional(input.flag), cursor: input.optional(input.text) };

/** Without a prefix or both bounds, the range is within all keys. */
export function prefixOf({
  prefix,
  start,
  end,
}: Record<keyof typeof selector, Uint8Array | undefined>): Uint8Array | undefined {
  return prefix ?? (start && end ? undefined : new Uint8Array());
}

/** Words such as "null" and "None" are base64 too, and would resume beyond every key. */
export function cursorOf(query: input.Read<typeof selector & typeof paging>): string {
  const { start, end, cursor = '', reverse = false } = query;
  if (cursor === '') return cursor;
  const prefix = prefixOf(query);
  const bounds = { ...(prefix && { prefix }), ...(start && { start }), ...(end && { end }) };
  // A reversed range ends at the cursor's key, and a forward range starts one byte after it.
  const range = resolveSelector({ ...bounds, cursor, reverse });
  requireValid(
    range.kind === 'invalid' ||
      decodeKey(reverse ? range.end : range.start.subarray(0, -1)).kind !== 'invalid',
    'cursor is not from a page of this list. For the first page, leave it out; a cursor of null ends the list.',
  );
  return cursor;
}

export const entries = output.list(
  output.mapped(
    output.object({
      key: output.key,
      value: output.value,
      versionstamp: output.nullable(output.hex),
      expireAt: output.optional(output.time),
      primaryKey: output.optional(output.key),
    }),
    ({ key, value, versionstamp, expireAtMs, primaryKey }: Entry) => ({
      key,
      value,
      versionstamp: versionstamp.length === 0 ? undefined : versionstamp,
      expireAt: expireAtMs || undefined,
      primaryKey: primaryKey.length === 0 ? undefined : primaryKey,
    }),
  ),
);

export const readRoutes = {
  get: route({
    verb: 'GET',
    path: 'keys',
    summary: 'Returns the value, with its versionstamp as the ETag.',
    method: kvMethods.Get,
    query: { key: input.key, ...readOptions },
    rest: 'key',
    isConditional: true,
    request: (query) => ({ keys: [query.key], ...query }),
    output: output.value,
    etag: ({ entries: [entry] }) => entry?.versionstamp,
    result: ({ entries: [entry] }, { header }) => {
      if (entry?.value === undefined) return notFound;
      return matches(header('if-match') ?? '*', entry.versionstamp)
        ? entry.value
        : preconditionFailed;
    },
  }),
  getMany: route({
    verb: 'GET',
    path: 'entries',
    summary: 'Reads several keys from one state. An absent entry has the versionstamp null.',
    method: kvMethods.Get,
    query: { key: input.list(input.key), withPrimaryKey, ...readOptions },
    rest: 'key',
    request: (query) => ({ keys: query.key, withExpiry: true, ...query }),
    output: output.object({ entries, readVersionstamp: output.hex }),
    result: (response) => response,
  }),
  getManyByBody: route({
    verb: 'POST',
    path: 'entries',
    summary: 'Reads like GET, for more keys than fit in a URL.',
    method: kvMethods.Get,
    query: { withPrimaryKey, ...readOptions },
    body: input.object({ keys: input.list(input.key) }),
    request: (query, { keys }) => ({ keys, withExpiry: true, ...query }),
    output: output.object({ entries, readVersionstamp: output.hex }),
    result: (response) => response,
  }),
  list: route({
    verb: 'GET',
    path: 'list',
    summary:
      'Returns a page of entries, which may be shorter than the limit. Pass its cursor until that is null.',
    method: kvMethods.List,
    query: {
      ...selector,
      limit: input.optional(input.integer(1, 2 ** 32 - 1)),
      ...paging,
      withPrimaryKey,
      ...readOptions,
    },
    rest: 'prefix',
    request: (query) => ({
      ...query,
      prefix: prefixOf(query),
      cursor: cursorOf(query),
      limit: query.limit ?? pageEntriesDefault,
      withExpiry: true,
    }),
    output: output.object({
      entries,
      cursor: output.nullable(output.text),
      readVersionstamp: output.hex,
      // Always absent, but programs that were generated from the schema name it.
      warning: output.optional(output.text),
    }),
    result(page) {
      requireValid(!page.warning, page.warning ?? '');
      return { ...page, cursor: page.cursor || undefined };
    },
  }),
};
