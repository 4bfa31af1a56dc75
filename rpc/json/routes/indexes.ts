/** The routes that manage indexes. */
import { indexMethods } from '../../../api/index.ts';
import { indexDepthMax, indexLeadingPartsMax, toCreateRequest } from '../../../api/model/index.ts';
import { whereToJson } from '../../../api/tagged-json/index.ts';
import type { Index } from '../../../protos/gen/index.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';

const index = output.mapped(
  output.object({
    name: output.text,
    on: output.key,
    fields: output.list(output.text),
    unique: output.flag,
    depth: output.optional(output.integer),
    leadingParts: output.optional(output.integer),
    where: output.optional(output.conditions),
    state: output.text,
    scanned: output.integer,
    failure: output.text,
    failedKeys: output.list(output.key),
  }),
  ({ prefix, depth, leadingParts, where, ...found }: Index) => ({
    on: prefix,
    depth,
    leadingParts,
    where: whereToJson(where),
    ...found,
  }),
);

export const indexRoutes = {
  createIndex: route({
    verb: 'PUT',
    path: 'indexes',
    summary: 'Creates an index, unless it exists. Its keys can be read once its state is ready.',
    method: indexMethods.CreateIndex,
    query: { name: input.text },
    rest: 'name',
    body: input.object({
      on: input.prefix,
      fields: input.list(input.text),
      unique: input.optional(input.flag),
      depth: input.optional(input.integer(1, indexDepthMax)),
      leadingParts: input.optional(input.integer(1, indexLeadingPartsMax)),
      where: input.optional(input.conditions),
    }),
    request: ({ name }, { on, ...others }) => toCreateRequest({ name, prefix: on, ...others }),
    output: output.object({ created: output.flag }),
    result: (response) => response,
  }),
  listIndexes: route({
    verb: 'GET',
    path: 'indexes',
    summary:
      'Lists the indexes, or the named one: building, ready or failed. With wait, a build delays the response by up to half a second, and a failed one is an error.',
    method: indexMethods.ListIndexes,
    query: { name: input.optional(input.text), wait: input.optional(input.flag) },
    rest: 'name',
    request: (query) => ({ withSelection: true, withLeadingParts: true, ...query }),
    output: output.object({ indexes: output.list(index) }),
    result: (response) => response,
  }),
  verifyIndex: route({
    verb: 'GET',
    path: 'verify',
    summary: 'Compares a part of an index with its entries. Pass its cursor until that is null.',
    method: indexMethods.VerifyIndex,
    query: { name: input.text, cursor: input.optional(input.hexCursor) },
    rest: 'name',
    request: (query) => query,
    output: output.object({
      checked: output.integer,
      problems: output.list(output.text),
      cursor: output.nullable(output.hex),
    }),
    result: (page) => ({ ...page, cursor: page.cursor.length > 0 ? page.cursor : undefined }),
  }),
  dropIndex: route({
    verb: 'DELETE',
    path: 'indexes',
    summary: 'Drops an index.',
    method: indexMethods.DropIndex,
    query: { name: input.text },
    rest: 'name',
    request: (query) => query,
    output: output.object({ existed: output.flag }),
    result: (response) => response,
  }),
};
