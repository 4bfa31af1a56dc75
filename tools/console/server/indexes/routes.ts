/** The routes of the Indexes page. types.ts lists them, and the node checks a definition. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import { indexMethods } from '../../../../api/index.ts';
import {
  indexDepthMax,
  indexLeadingPartsMax,
  type IndexCondition,
} from '../../../../api/model/index.ts';
import { parseWhere, whereToJson } from '../../../../api/tagged-json/index.ts';
import { hexOf } from '../../../../base/byte-arrays.ts';
import { reasonOf } from '../../../../base/errors.ts';
import { IndexCalls } from '../../../../client/core/index.ts';
import type { IndexInfo, KvorumClient } from '../../../../client/core/index.ts';
import type { Backend } from '../backend.ts';
import { describePart, partsOf, readPrefix } from '../data/keys.ts';
import { invalidRequest } from '../errors.ts';
import { readBody, readQuery } from '../input.ts';
import type { Index, VerifyStep } from './types.ts';

const createBody = v.object({
  name: v.string(),
  prefix: v.string(),
  fields: v.array(v.string()),
  unique: v.boolean(),
  depth: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(indexDepthMax))),
  leadingParts: v.optional(
    v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(indexLeadingPartsMax)),
  ),
  where: v.optional(v.string()),
});
const dropBody = v.object({ name: v.string() });
const verifyQuery = v.object({
  name: v.string(),
  cursor: v.optional(v.pipe(v.string(), v.regex(/^(?:[0-9a-f]{2})*$/, 'is not a cursor')), ''),
});

export function indexRoutes(backend: Backend): Hono {
  const kvOf = (c: Context): KvorumClient => backend.database(c.req.query('db')).kv;
  return new Hono()
    .get('/', async (c) =>
      c.json((await new IndexCalls(kvOf(c)).list({ withProgress: true })).map(describeIndex)),
    )
    .post('/', async (c) => {
      const { prefix, where, ...index } = await readBody(c, createBody);
      const { created } = await new IndexCalls(kvOf(c)).create({
        ...index,
        prefix: readPrefix(prefix),
        where: where === undefined ? [] : readWhere(where),
      });
      return c.json({ created });
    })
    .delete('/', async (c) => {
      const { name } = await readBody(c, dropBody);
      await new IndexCalls(kvOf(c)).drop(name);
      return c.json({});
    })
    .get('/verify', async (c) => {
      const { name, cursor: from } = readQuery(c, verifyQuery);
      const request = { name, cursor: Buffer.from(from, 'hex') };
      const { checked, permille, problems, cursor } = await kvOf(c).call(
        indexMethods.VerifyIndex,
        request,
      );
      return c.json({ checked, permille, problems, cursor: hexOf(cursor) } satisfies VerifyStep);
    });
}

function readWhere(text: string): readonly IndexCondition[] {
  try {
    return parseWhere(text);
  } catch (error) {
    throw invalidRequest(`Where: ${reasonOf(error)}`);
  }
}

function describeIndex(index: IndexInfo): Index {
  const { name, prefix, fields, unique, depth, where, state, scanned, failure, failedKeys } = index;
  const keys = failedKeys.map((key) => partsOf(key).map(describePart));
  return {
    name,
    path: describePart(name).segment,
    prefix: partsOf(prefix).map(describePart),
    fields,
    unique,
    depth,
    leadingParts: index.leadingParts,
    ...(where.length > 0 && { where: JSON.stringify(whereToJson(where)) }),
    state: state === 'ready' || state === 'failed' ? state : 'building',
    scanned,
    permille: index.permille,
    remainingMs: index.remainingMs,
    ...(state === 'failed' && { failure: { reason: failure, keys } }),
  };
}
