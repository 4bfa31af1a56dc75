/** The routes of databases and tokens. The cluster validates names and labels. */
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { Hono } from 'hono';
import * as v from 'valibot';
import { resultAllowanceOf } from '../../../../api/model/index.ts';
import type { CatalogClient, TokenEntry } from '../../../../client/core/index.ts';
import { bestInformed, explainPlan } from '../../../doctor/index.ts';
import { viewAllGroups } from '../all-groups.ts';
import type { Backend, Cluster } from '../backend.ts';
import { describePart, partsOf, pathOf, readPrefix } from '../data/keys.ts';
import { ApiError } from '../errors.ts';
import { readBody, readQuery } from '../input.ts';
import { pageOf, pageQuery, pageRows } from '../paging.ts';
import type {
  Catalog,
  DatabaseInfo,
  CreatedToken,
  Groups,
  TokenInfo,
  TokenPage,
  TokenRequest,
} from './types.ts';

const trimmed = v.pipe(v.string(), v.trim());
const databaseBody = v.object({ name: trimmed, region: v.optional(trimmed) });
const moveBody = v.object({ id: v.string(), group: trimmed });
const idBody = v.object({ id: v.string() });
const wholeNumber = `must be a whole number from 0 to ${Number.MAX_SAFE_INTEGER}`;
const count = v.pipe(v.number(), v.safeInteger(wholeNumber), v.minValue(0, wholeNumber));
const limit = v.exactOptional(count);
const tokenMsMax = 100 * 365 * 86_400_000;
const quotaBody = v.object({
  id: v.string(),
  quota: v.object({ bytes: limit, readsPerSecond: limit, writesPerSecond: limit }),
});
const tokenBody = v.variant('kind', [
  v.object({ kind: v.literal('admin'), label: trimmed }),
  v.object({
    kind: v.picklist(['full', 'readOnly']),
    database: trimmed,
    label: trimmed,
    prefixes: v.exactOptional(v.array(trimmed)),
    expireInMs: v.exactOptional(v.pipe(count, v.maxValue(tokenMsMax, 'must be at most 100 years'))),
  }),
]);

function withAllowance(database: DatabaseInfo): DatabaseInfo {
  return { resultAllowance: database.quota && resultAllowanceOf(database.quota), ...database };
}

export function catalogRoutes(backend: Backend): Hono {
  const catalog = (): CatalogClient => backend.cluster().catalog;
  return new Hono()
    .get('/', async (c) => {
      const [databases, tokens] = await Promise.all([
        catalog().databases({ withUsage: true }),
        catalog().tokens(),
      ]);
      return c.json<Catalog>({
        databases: databases.map(withAllowance),
        tokens: tokens.map(describeToken),
      });
    })
    .get('/databases', async (c) => {
      const listing = { limit: pageRows + 1, withUsage: true, withTokenCounts: true };
      const databases = await catalog().databases({ ...listing, ...readQuery(c, pageQuery) });
      const refused = databases.some(hasRateLimit)
        ? await countRefusals(backend.cluster())
        : undefined;
      const rows = databases.map((each) =>
        withAllowance({ refusedCount: refused?.get(each.name), ...each }),
      );
      return c.json(pageOf(rows, ({ name }) => name));
    })
    .get('/tokens', async (c) => {
      const [tokens, admins] = await Promise.all([
        catalog().tokens({ limit: pageRows + 1, ...readQuery(c, pageQuery) }),
        catalog().tokens({ database: '', limit: 1 }),
      ]);
      const page = pageOf(tokens.map(describeToken), ({ id }) => id);
      return c.json<TokenPage>({ hasAdminToken: admins.length > 0, ...page });
    })
    .post('/databases', async (c) => {
      const { name, region } = await readBody(c, databaseBody);
      await catalog().createDatabase({ name, region, id: randomUUID() });
      return c.json({});
    })
    .delete('/databases', async (c) => {
      // By id, so that a new database of the same name is safe from a stale page.
      await catalog().dropDatabase((await readBody(c, idBody)).id);
      return c.json({});
    })
    .get('/groups', async (c) => {
      const cluster = backend.cluster();
      const asked = bestInformed((await viewAllGroups(cluster)).groups);
      const overview = await (asked ? cluster.listGroups(asked) : cluster.groups.list());
      return c.json<Groups>({ ...overview, plan: explainPlan(overview.plan) });
    })
    .post('/moves', async (c) => {
      const { id, group } = await readBody(c, moveBody);
      await backend.cluster().groups.move(id, group);
      return c.json({});
    })
    .post('/quota', async (c) => {
      const { id, quota } = await readBody(c, quotaBody);
      await catalog().setQuota(id, quota);
      return c.json({});
    })
    .post('/tokens', async (c) =>
      c.json(await createToken(catalog(), await readBody(c, tokenBody), backend.clock.wall())),
    )
    .delete('/tokens', async (c) => {
      await revokeToken(catalog(), (await readBody(c, idBody)).id);
      return c.json({});
    });
}

function hasRateLimit({ quota }: DatabaseInfo): boolean {
  return quota !== undefined && quota.readsPerSecond + quota.writesPerSecond > 0;
}

/** Each node counts its own refusals. */
async function countRefusals(cluster: Cluster): Promise<ReadonlyMap<string, number>> {
  const { view, groups } = await viewAllGroups(cluster);
  const views = groups.length > 0 ? groups.map((group) => group.view) : [view];
  const counts = new Map<string, number>();
  for (const { status } of views.flatMap(({ members }) => members))
    for (const each of status?.details?.rateRefusals ?? [])
      counts.set(each.database, (counts.get(each.database) ?? 0) + each.count);
  return counts;
}

function describeToken({ scope, ...token }: TokenEntry): TokenInfo {
  return {
    ...token,
    prefixes: scope?.prefixes.map(pathOf) ?? [],
    expiresMs: scope?.expiresMs ?? 0,
  };
}

async function createToken(
  catalog: CatalogClient,
  { kind, database, label, prefixes = [], expireInMs = 0 }: TokenRequest,
  nowMs: number,
): Promise<CreatedToken> {
  const expiresMs = expireInMs === 0 ? 0 : Math.ceil(nowMs + expireInMs);
  const isScoped = prefixes.length > 0 || expiresMs > 0;
  const token = randomBytes(32).toString('base64url');
  const id = await catalog.createToken({
    id: randomBytes(8).toString('hex'),
    hash: createHash('sha256').update(token).digest('hex'),
    tokenKind: kind,
    database,
    label,
    scope: isScoped ? { prefixes: prefixes.map(readPrefix), expiresMs } : undefined,
  });
  return { id, token, prefix: partsOf(readPrefix(prefixes[0] ?? '')).map(describePart) };
}

async function revokeToken(catalog: CatalogClient, id: string): Promise<void> {
  const admins = await catalog.tokens({ database: '', limit: 2 });
  if (admins.length === 1 && admins[0]?.id === id) {
    throw new ApiError(
      409,
      'CONFLICT',
      'this is the last admin token, and without one the console cannot manage the cluster; create another first, or use kvorum token revoke',
    );
  }
  await catalog.revokeToken(id);
}
