/** The routes of the Issuers page. types.ts lists them, and the node checks the settings. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import { findUnsafeClaims, valueOfRule, type IndexCondition } from '../../../../api/model/index.ts';
import { parseWhere, whereToJson } from '../../../../api/tagged-json/index.ts';
import { reasonOf } from '../../../../base/errors.ts';
import { SigningKeyClient } from '../../../../client/core/index.ts';
import type { Backend, Cluster } from '../backend.ts';
import { hasCode } from '../data/entries.ts';
import { pathOf, readPrefix } from '../data/keys.ts';
import { ApiError, invalidRequest } from '../errors.ts';
import { readBody } from '../input.ts';
import type { Issuer, IssuerRights } from './types.ts';

const unguarded =
  'An older release has stored this issuer, so it admits anonymous users and pending sessions unless a rule refuses them. Edit and save the issuer.';

const trimmed = v.pipe(v.string(), v.trim());
const lines = v.pipe(
  v.array(trimmed),
  v.filterItems((line) => line !== ''),
);
const setBody = v.object({
  name: trimmed,
  audiences: lines,
  read: lines,
  write: lines,
  require: lines,
  refuse: lines,
  trustedClaims: lines,
  allowAnonymous: v.boolean(),
  allowPending: v.boolean(),
  keysUrl: trimmed,
  keys: trimmed,
  createdMs: v.optional(v.number()),
});
const removeBody = v.object({ name: v.string() });

export function issuerRoutes(backend: Backend): Hono {
  const clientOf = (c: Context): SigningKeyClient => {
    // Throws for an embedded directory, which has no tokens.
    backend.cluster();
    return new SigningKeyClient(backend.database(c.req.query('db')).kv);
  };
  return new Hono()
    .get('/', async (c) => {
      const checkKeys = c.req.query('check') !== undefined;
      return c.json((await clientOf(c).listIssuers({ checkKeys })).map(describeIssuer));
    })
    .get('/rights', async (c) =>
      c.json<IssuerRights>({ mayFetchKeys: await mayAdminister(backend.cluster()) }),
    )
    .post('/', async (c) => {
      const { createdMs, ...body } = await readBody(c, setBody);
      const [require, refuse] = [
        readRules('Require', body.require),
        readRules('Refuse', body.refuse),
      ];
      const [read, write] = [body.read.map(readPrefix), body.write.map(readPrefix)];
      const client = clientOf(c);
      const stored = (await client.listIssuers()).find(({ name }) => name === body.name);
      // A form that was filled in earlier would drop what someone else has set since.
      if (stored?.createdMs !== createdMs) throw outdated(createdMs === undefined);
      const hasRules = [require, refuse, stored?.require, stored?.refuse].some(
        (each) => each?.length,
      );
      const rules = hasRules ? { require, refuse } : { require: undefined, refuse: undefined };
      await client.setIssuer({ ...body, read, write, ...rules, keepKeys: true });
      return c.json({});
    })
    .delete('/', async (c) => {
      const { name } = await readBody(c, removeBody);
      await clientOf(c).removeIssuer(name);
      return c.json({});
    });
}

async function mayAdminister({ catalog }: Cluster): Promise<boolean> {
  try {
    await catalog.tokens({ database: '', limit: 1 });
    return true;
  } catch (error) {
    if (hasCode(error, 'PERMISSION_DENIED')) return false;
    throw error;
  }
}

function outdated(isNew: boolean): ApiError {
  const message = isNew
    ? 'the database already trusts this issuer; edit it instead'
    : 'the issuer was changed or removed meanwhile; close this dialog, and open the issuer again';
  return new ApiError(409, 'ALREADY_EXISTS', message);
}

function readRules(label: string, texts: readonly string[]): IndexCondition[] {
  try {
    return texts.flatMap((text) => parseWhere(text));
  } catch (error) {
    throw invalidRequest(`${label}: ${reasonOf(error)}`);
  }
}

function describeIssuer(
  issuer: Awaited<ReturnType<SigningKeyClient['listIssuers']>>[number],
): Issuer {
  const { name, audiences, keysUrl, keys, keyIds, read, write, require, refuse, createdMs } =
    issuer;
  const { allowAnonymous, allowPending, trustedClaims, guarded, keysProblem } = issuer;
  const warnings = [
    keysProblem !== '' &&
      `A node cannot fetch the provider’s keys. The stored keys stay valid, but tokens of a new key will be refused. ${keysProblem}`,
    write.some(({ length }) => length === 0) &&
      'Every user of this issuer may change and delete the whole database.',
    read.some(({ length }) => length === 0) &&
      'Every user of this issuer may read the whole database.',
    ...(guarded
      ? []
      : [unguarded, ...findUnsafeClaims({ read, write, rules: { require, refuse } }, [])]),
  ];
  return {
    name,
    audiences,
    keysUrl,
    keys,
    keyCount: keyIds.length,
    read: read.map(describePrefix),
    write: write.map(describePrefix),
    require: require.map(describeRule),
    refuse: refuse.map(describeRule),
    allowAnonymous,
    allowPending,
    trustedClaims,
    warnings: warnings.filter((warning) => warning !== false),
    createdMs,
  };
}

function describePrefix(prefix: Uint8Array): string {
  return `${pathOf(prefix).replaceAll('%24', '$')}/`;
}

/** Returns the plainest text that reads back as the same rule. */
function describeRule(rule: IndexCondition): string {
  const value = valueOfRule(rule);
  const json = JSON.stringify(whereToJson([rule]));
  const readsBack = (text: string): boolean => {
    try {
      return !/[\r\n]/.test(text) && JSON.stringify(whereToJson(parseWhere(text))) === json;
    } catch {
      return false;
    }
  };
  const texts = [String(value), JSON.stringify(value)].map((text) => `${rule.field}=${text}`);
  return texts.find(readsBack) ?? json;
}
