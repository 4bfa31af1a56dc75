/** The service on an in-memory catalog that applies writes immediately. */
import { createHash } from 'node:crypto';
import { beforeEach, expect, test } from 'vitest';
import * as wire from '../../../../protos/gen/admin.ts';
import { defaultDatabaseId } from '../../../../api/model/index.ts';
import { CatalogService } from '../../../../rpc/grpc/admin/catalog-service.ts';
import {
  AlreadyExistsError,
  CatalogFullError,
  DatabaseNotFoundError,
  InvalidRequestError,
  NoLeaderError,
  TokenNotFoundError,
} from '../../../../api/errors.ts';
import { asMonotonicMs } from '../../../../base/brand.ts';
import { Catalog } from '../../../../storage/kv/catalog/catalog.ts';
import {
  CATALOG_CLUSTER,
  CatalogFixture,
  hashOf,
  tokenIdOf,
  uuidOf,
} from '../../../support/rpc/catalog-fixture.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { FakeGateway } from '../fake-gateway.ts';
import { overBytes } from '../../../support/rpc/over-bytes.ts';
import { CatalogClient } from '../../../../client/core/admin/catalog-client.ts';

const deadline = asMonotonicMs(new ManualClock().monotonic() + 1000);
let fixture = new CatalogFixture();
let gateway = new FakeGateway();
let service: CatalogService;

beforeEach(() => {
  fixture = new CatalogFixture();
  gateway = new FakeGateway();
  gateway.onWrite = async (command) => {
    return await Promise.resolve(fixture.apply(command as Parameters<typeof fixture.apply>[0]));
  };
  service = new CatalogService({
    gateway,
    clock: new ManualClock(),
    random: seededRandom(1),
    clusterId: CATALOG_CLUSTER,
    catalog: () => fixture.catalog,
  });
});

async function create(name: string, databaseId = ''): Promise<string> {
  const request = wire.CreateDatabaseRequest.encode({ name, databaseId }).finish();
  return wire.CreateDatabaseResponse.decode(
    await overBytes(service).createDatabase(request, deadline),
  ).databaseId;
}

async function drop(databaseId: string): Promise<void> {
  await overBytes(service).dropDatabase(
    wire.DropDatabaseRequest.encode({ databaseId }).finish(),
    deadline,
  );
}

async function list(after = ''): Promise<wire.ListDatabasesResponse> {
  const request = wire.ListDatabasesRequest.encode({ after }).finish();
  return wire.ListDatabasesResponse.decode(
    await overBytes(service).listDatabases(request, deadline),
  );
}

async function makeToken(
  n: number,
  parts: Partial<wire.ICreateTokenRequest> = {},
): Promise<string> {
  const sha256 = Buffer.from(hashOf(String(n)), 'hex');
  const request = { tokenId: tokenIdOf(n), sha256, kind: 2, label: `label ${n}`, ...parts };
  const bytes = await overBytes(service).createToken(
    wire.CreateTokenRequest.encode(request).finish(),
    deadline,
  );
  return wire.CreateTokenResponse.decode(bytes).tokenId;
}

async function revoke(n: number): Promise<void> {
  const request = wire.RevokeTokenRequest.encode({ tokenId: tokenIdOf(n) }).finish();
  await overBytes(service).revokeToken(request, deadline);
}

async function tokens(after = ''): Promise<wire.ListTokensResponse> {
  const request = wire.ListTokensRequest.encode({ after }).finish();
  return wire.ListTokensResponse.decode(await overBytes(service).listTokens(request, deadline));
}

test('databases are created, listed with the default one, and dropped', async () => {
  const drawn = await create('shop');
  expect(drawn).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
  expect(await create('blog', uuidOf(1))).toBe(uuidOf(1));
  expect(await create('blog', uuidOf(1))).toBe(uuidOf(1));
  const defaultId = defaultDatabaseId(CATALOG_CLUSTER, createHash);
  expect((await list()).databases.map(({ name, databaseId }) => [name, databaseId])).toEqual([
    ['blog', uuidOf(1)],
    ['default', defaultId],
    ['shop', drawn],
  ]);
  expect((await list('blog')).databases.map(({ name }) => name)).toEqual(['default', 'shop']);
  await drop(drawn);
  await drop(drawn);
  expect((await list()).databases.map(({ name }) => name)).toEqual(['blog', 'default']);
});

test('a failed database call gives the reason', async () => {
  await create('shop', uuidOf(1));
  const defaultId = defaultDatabaseId(CATALOG_CLUSTER, createHash);
  await expect(create('shop')).rejects.toThrow(
    new AlreadyExistsError('the database "shop" already exists'),
  );
  await expect(create('other', uuidOf(1))).rejects.toThrow(AlreadyExistsError);
  await expect(create('other', defaultId)).rejects.toThrow(AlreadyExistsError);
  await expect(create('default')).rejects.toThrow('the database "default" already exists');
  await expect(drop(defaultId)).rejects.toThrow(InvalidRequestError);
  await expect(drop(uuidOf(9))).rejects.toThrow(DatabaseNotFoundError);
  await expect(makeToken(1, { database: 'nope' })).rejects.toThrow(DatabaseNotFoundError);
  await expect(revoke(1)).rejects.toThrow(TokenNotFoundError);
  fixture.catalog = new Catalog({ databasesMax: 0, tokensMax: 0 });
  fixture.clusterVersion = 6;
  await expect(create('b')).rejects.toThrow(CatalogFullError);
  await expect(makeToken(1)).rejects.toThrow(CatalogFullError);
});

test('a full database leaves room for an admin token', async () => {
  fixture.catalog = new Catalog({ tokensMax: 1 });
  fixture.clusterVersion = 6;
  fixture.createDatabases('shop');
  fixture.createToken(1, 'login', 'full', 1);
  expect(await makeToken(2, { kind: 1 })).toBe(tokenIdOf(2));
  await expect(makeToken(3, { database: 'shop' })).rejects.toThrow('for the database "shop"');
});

test('tokens are created, listed without their secrets, and revoked', async () => {
  await create('shop', uuidOf(1));
  expect(await makeToken(2, { database: 'shop', kind: 3 })).toBe(tokenIdOf(2));
  expect(await makeToken(1, { database: 'default' })).toBe(tokenIdOf(1));
  expect(await makeToken(3, { kind: 1 })).toBe(tokenIdOf(3));
  const listed = await tokens();
  expect(listed.tokens.map(({ tokenId, kind, database }) => [tokenId, kind, database])).toEqual([
    [tokenIdOf(1), 2, 'default'],
    [tokenIdOf(2), 3, 'shop'],
    [tokenIdOf(3), 1, ''],
  ]);
  expect(JSON.stringify(listed)).not.toContain(hashOf('2'));
  await revoke(2);
  expect((await tokens(tokenIdOf(1))).tokens.map(({ tokenId }) => tokenId)).toEqual([tokenIdOf(3)]);
});

test('the same token under another id returns the existing one, and is rejected if its access differs', async () => {
  await makeToken(1);
  const sha256 = Buffer.from(hashOf('1'), 'hex');
  expect(await makeToken(7, { sha256 })).toBe(tokenIdOf(1));
  await expect(makeToken(7, { sha256, kind: 1 })).rejects.toThrow(
    `the same token exists with the id ${tokenIdOf(1)}`,
  );
  await expect(makeToken(1, { sha256: Buffer.alloc(32) })).rejects.toThrow(
    'another token with the id',
  );
});

test('a long list comes in pages', async () => {
  fixture.createDatabases(
    ...Array.from({ length: 1500 }, (_, n) => `db-${String(n).padStart(4, '0')}`),
  );
  const first = await list();
  expect([first.databases.length, first.more]).toEqual([1000, true]);
  const rest = await list(first.databases.at(-1)?.name ?? '');
  expect([rest.databases.length, rest.more]).toEqual([501, false]);
});

test('a list is a strong read', async () => {
  gateway.leads = false;
  gateway.onBarrier = async () => await Promise.reject(new NoLeaderError());
  await expect(list()).rejects.toThrow(NoLeaderError);
  await expect(tokens()).rejects.toThrow(NoLeaderError);
});

function clientOf() {
  const sizes: number[] = [];
  const call = async (path: string, bytes: Uint8Array) => {
    const isTokens = path.endsWith('Tokens');
    const response = await overBytes(service)[isTokens ? 'listTokens' : 'listDatabases'](
      bytes,
      deadline,
    );
    sizes.push(response.length);
    return response;
  };
  return { client: new CatalogClient({ call }), sizes };
}

test('lists are searched, filtered and limited', async () => {
  for (const name of ['sho', 'shoozz', 'shop', 'shop-2', 'workshop']) await create(name);
  await makeToken(1, { database: 'shop', label: 'Checkout' });
  await makeToken(2, { database: 'shop-2' });
  await makeToken(3, { kind: 1 });
  const { client } = clientOf();
  expect(await client.databases({ search: 'SHOP', after: 'shop' })).toMatchObject([
    { name: 'shop-2' },
    { name: 'workshop' },
  ]);
  expect(await client.databasesFrom('shop', { withTokenCounts: true })).toMatchObject([
    { name: 'shop', tokenCount: 1 },
  ]);
  expect(await client.databasesFrom('default', { withTokenCounts: true })).toMatchObject([
    { name: 'default', tokenCount: 0 },
  ]);
  const listings = [
    { database: 'shop' },
    { database: '' },
    { database: 'no' },
    { search: 'checko' },
    { search: 'p-2' },
    { limit: 2 },
  ];
  const found = await Promise.all(listings.map(async (each) => await client.tokens(each)));
  expect(found.map((all) => all.map(({ id }) => Number(id)))).toEqual([
    [1],
    [3],
    [],
    [1],
    [2],
    [1, 2],
  ]);
});

test('a search of many tokens takes several small responses', async () => {
  for (let n = 1; n <= 10_001; n += 1) fixture.createToken(n, String(n), 'full');
  const { client, sizes } = clientOf();
  expect(await client.tokens({ search: tokenIdOf(10_001) })).toHaveLength(1);
  expect(sizes.map((size) => size < 100)).toEqual([true, true]);
});

test('a listing has every size if measuring is slow, but advances', async () => {
  for (let n = 1; n <= 300; n += 1) await create(`d${n}`);
  const measured = new Set<number>();
  const size = { entries: 1, bytes: 1, measuredMs: 1 };
  service = new CatalogService({
    gateway,
    clock: new ManualClock(),
    random: seededRandom(1),
    clusterId: CATALOG_CLUSTER,
    catalog: () => fixture.catalog,
    usage: {
      usageOf: (each) => ({
        reads: 0,
        writes: 0,
        messages: 0,
        size: measured.has(each) ? size : undefined,
      }),
      quotaOf: () => ({ bytes: 0, readsPerSecond: 0, writesPerSecond: 0 }),
      awaitsFirstSize: () => false,
      refresh: (databases) => {
        for (const each of databases.slice(0, 120)) measured.add(each);
        return Promise.resolve();
      },
    },
  });
  const listed = await clientOf().client.databases({ withUsage: true });
  expect(listed.filter(({ usage }) => usage?.size)).toHaveLength(301);
});
