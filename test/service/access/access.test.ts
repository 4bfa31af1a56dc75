import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, test } from 'vitest';
import { defaultDatabaseId } from '../../../api/model/index.ts';
import { asClusterId } from '../../../base/brand.ts';
import { bearerOf, CatalogAccess } from '../../../service/index.ts';
import type { CallHead } from '../../../net/grpc/server-stream.ts';
import {
  DatabaseNotFoundError,
  NoLeaderError,
  PermissionDeniedError,
  UnauthenticatedError,
} from '../../../api/errors.ts';
import { Catalog } from '../../../storage/kv/catalog/catalog.ts';
import { isUuid } from '../../../storage/index.ts';
import {
  CATALOG_CLUSTER,
  CatalogFixture,
  hashOf,
  uuidOf,
} from '../../support/rpc/catalog-fixture.ts';
import { FakeGateway } from '../../rpc/grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const node = { gateway: new FakeGateway(), clock: new ManualClock() };
let fixture = new CatalogFixture();
let ageMs: number | undefined = 0;

const localCluster = { isOwnToken: (hash: string) => hash === hashOf('of-default') };

function makeAccess(
  hasState = true,
  more: { localCluster?: typeof localCluster } = {},
): CatalogAccess {
  return new CatalogAccess({
    ...node,
    ...more,
    clusterId: CATALOG_CLUSTER,
    catalog: () => fixture.catalog,
    hasState,
    ageMs: () => ageMs,
    hasLease: () => ageMs === 0,
  });
}

function head(token?: string, database?: string): CallHead {
  return { authorization: token === undefined ? undefined : `Bearer ${token}`, database };
}

beforeEach(() => {
  fixture = new CatalogFixture();
  fixture.createDatabases('shop', 'blog');
  fixture.createToken(1, 'of-default', 'full');
  fixture.createToken(2, 'of-shop', 'full', 1);
  fixture.createToken(3, 'reads-shop', 'readOnly', 1);
  ageMs = 0;
});

const inDefault = { database: 0, isReadOnly: false };
const inShop = { database: 1, isReadOnly: false };
const inBlog = { database: 2, isReadOnly: false };

describe('a token', () => {
  test('grants access to its database, with the database id, until it is revoked', () => {
    const access = makeAccess();
    const databaseId = defaultDatabaseId(CATALOG_CLUSTER, createHash);
    expect(access.authenticate(head('of-default'))).toMatchObject(inDefault);
    expect(access.authenticate(head('of-shop'))).toMatchObject(inShop);
    expect([access.idOf(0), access.idOf(1)]).toEqual([databaseId, uuidOf(1)]);
    expect(access.authenticate(head('reads-shop'))?.isReadOnly).toBe(true);
    expect(access.authenticate(head('of-shop '))).toBeUndefined();
    expect(access.authenticate(head(''))).toBeUndefined();
    fixture.revokeToken(2);
    expect(access.authenticate(head('of-shop'))).toBeUndefined();
    fixture.dropDatabase(1);
    expect(access.authenticate(head('reads-shop'))).toBeUndefined();
  });

  test('of kind admin grants access to the default database', () => {
    fixture.createToken(9, 'root', 'admin');
    expect(makeAccess().authenticate(head('root'))).toMatchObject(inDefault);
  });
});

describe('without an admin token, a gRPC call', () => {
  test('needs no token, and uses the database that it names', () => {
    const access = makeAccess();
    expect(access.admit(head(), 'data')).toMatchObject(inDefault);
    expect(access.admit(head(), 'admin')).toMatchObject(inDefault);
    expect(access.admit(head(undefined, 'default'), 'data')).toMatchObject(inDefault);
    expect(access.admit(head(undefined, 'shop'), 'data')).toMatchObject(inShop);
    expect(() => access.admit(head(undefined, 'nope'), 'data')).toThrow(DatabaseNotFoundError);
    expect(() => access.admit(head(undefined, ''), 'data')).toThrow(DatabaseNotFoundError);
    expect(access.admit(head(undefined, 'nope'), 'admin')).toMatchObject(inDefault);
  });

  test.each([{}, { localCluster }])('with a token gets only what the token grants: %j', (more) => {
    const access = makeAccess(true, more);
    expect(access.admit(head('of-shop'), 'data')).toMatchObject(inShop);
    expect(access.admit(head('of-shop', 'shop'), 'data')).toMatchObject(inShop);
    expect(access.admit(head('reads-shop'), 'data')).toMatchObject({ ...inShop, isReadOnly: true });
    for (const token of ['of-shop', 'reads-shop']) {
      for (const name of ['blog', 'default', 'nope'])
        expect(() => access.admit(head(token, name), 'data')).toThrow(PermissionDeniedError);
      for (const need of ['admin', 'currentAdmin', 'status'] as const)
        expect(() => access.admit(head(token), need)).toThrow('needs an admin token, or no token');
      expect(access.mayAdminister(head(token))).toBe(false);
      expect(access.partyOf(head(token, 'blog')).database).toBe(1);
    }
    for (const need of ['data', 'admin'] as const) {
      expect(() => access.admit(head('wrong'), need)).toThrow(UnauthenticatedError);
    }
  });

  test("with the token of up has no limits, but only on up's nodes and until an admin token exists", () => {
    expect(() => makeAccess().admit(head('of-default'), 'admin')).toThrow(PermissionDeniedError);
    const access = makeAccess(true, { localCluster });
    expect(access.admit(head('of-default', 'blog'), 'data')).toMatchObject(inBlog);
    expect(access.admit(head('of-default'), 'admin')).toBeDefined();
    expect(access.mayAdminister(head('of-default'))).toBe(true);
    expect(() => access.admit(head('of-default', 'blog'), 'http')).toThrow(DatabaseNotFoundError);
    const isAdmin = (token, need) => access.admit(head(token), need).isAdmin;
    expect([
      isAdmin('of-default', 'data'),
      isAdmin('of-default', 'http'),
      isAdmin('of-shop', 'data'),
    ]).toEqual([true, false, false]);
    fixture.createToken(9, 'root', 'admin');
    expect(() => access.admit(head('of-default'), 'admin')).toThrow(PermissionDeniedError);
    expect([isAdmin('of-default', 'data'), isAdmin('root', 'data')]).toEqual([false, true]);
  });
});

describe('with an admin token, a gRPC call', () => {
  beforeEach(() => fixture.createToken(9, 'root', 'admin'));

  test('needs a token, whose kind determines its access', () => {
    const access = makeAccess();
    for (const need of ['data', 'admin'] as const) {
      expect(() => access.admit(head(), need)).toThrow(UnauthenticatedError);
      expect(() => access.admit(head('wrong'), need)).toThrow(UnauthenticatedError);
      expect(access.admit(head('root'), need)).toMatchObject(inDefault);
    }
    expect(access.admit(head('root', 'shop'), 'data')).toMatchObject(inShop);
    expect(access.admit(head('of-shop'), 'data')).toMatchObject(inShop);
    expect(() => access.admit(head('of-shop', 'blog'), 'data')).toThrow(PermissionDeniedError);
    expect(() => access.admit(head('of-shop'), 'admin')).toThrow(PermissionDeniedError);
    expect(() => access.admit(head('reads-shop'), 'admin')).toThrow(PermissionDeniedError);
  });

  test('is authorized again after a catalog change, even if its headers are cached', () => {
    const access = makeAccess();
    const [root, shop] = [head('root'), head('of-shop')];
    expect(access.admit(shop, 'data')).toBe(access.admit(shop, 'data'));
    fixture.revokeToken(2);
    expect(() => access.admit(shop, 'data')).toThrow(UnauthenticatedError);
    expect(access.admit(root, 'admin')).toMatchObject(inDefault);
    fixture.catalog = new Catalog();
    expect(() => access.admit(root, 'admin')).toThrow(UnauthenticatedError);
    expect(access.admit(head(), 'admin')).toMatchObject(inDefault);
  });

  test('is authorized again when a snapshot installs another catalog of the same version', () => {
    const access = makeAccess();
    const root = head('root');
    expect(access.admit(root, 'admin')).toMatchObject(inDefault);
    expect(access.authenticate(head('root'))).toBe(access.authenticate(head('root')));
    const { version } = fixture.catalog;
    const other = new CatalogFixture();
    for (let n = 1; other.catalog.version < version; n += 1) other.createToken(n, `t${n}`, 'admin');
    fixture.catalog = other.catalog;
    expect(fixture.catalog.version).toBe(version);
    expect(() => access.admit(root, 'admin')).toThrow(UnauthenticatedError);
    expect(access.authenticate(head('root'))).toBeUndefined();
  });

  test.each(['root', 'Basic root', 'Bearer', 'Bearer  ', 'Bearer a b', ''])(
    'with the authorization "%s" is refused, and the error does not repeat it',
    (authorization) => {
      const access = makeAccess();
      const call = { authorization, database: undefined };
      expect(() => access.admit(call, 'data')).toThrow(UnauthenticatedError);
      expect(() => access.admit(call, 'data')).not.toThrow(/root|Basic/);
    },
  );
});

test('a stale node stays undecided about an unknown token', () => {
  const access = makeAccess();
  expect(access.isCurrent).toBe(true);
  expect(() => access.admit(head('new'), 'data')).toThrow(UnauthenticatedError);
  ageMs = 1000;
  expect(access.isCurrent).toBe(true);
  ageMs = 1001;
  expect(access.isCurrent).toBe(false);
  expect(access.admit(head('new'), 'data')).toBeUndefined();
  expect(access.admit(head('of-shop'), 'data')).toMatchObject(inShop);
  expect(access.admit(head(), 'data')).toMatchObject(inDefault);
});

describe('a node that has not caught up since it started', () => {
  beforeEach(() => {
    ageMs = undefined;
  });

  test('stays undecided about an unknown token until it has caught up', async () => {
    const access = makeAccess();
    const call = head('new');
    expect(access.admit(call, 'data')).toBeUndefined();
    expect(access.admit(head('of-shop'), 'data')).toMatchObject(inShop);
    fixture.createToken(4, 'new', 'full', 1);
    expect(access.admit(call, 'data')).toMatchObject(inShop);
    expect(access.admit(head('wrong'), 'data')).toBeUndefined();
    await expect(access.authorize(head('wrong'), 'data')).rejects.toThrow(UnauthenticatedError);
    // Another token may be created while the node is out of contact.
    expect(access.admit(head('newer'), 'data')).toBeUndefined();
  });

  test('stays open if it has a state, and admits no call until it gets one otherwise', async () => {
    expect(makeAccess(true).admit(head(), 'admin')).toMatchObject(inDefault);
    const blank = makeAccess(false);
    expect(blank.admit(head(), 'data')).toBeUndefined();
    expect(await blank.authorize(head(), 'data')).toMatchObject(inDefault);
    expect(blank.admit(head(), 'data')).toMatchObject(inDefault);
    const current = makeAccess(false);
    ageMs = 0;
    expect(current.admit(head(), 'data')).toMatchObject(inDefault);
    ageMs = undefined;
    expect(current.admit(head(), 'data')).toMatchObject(inDefault);
  });
});

test('a caller is known if its token is valid or the port is open', () => {
  const access = makeAccess();
  expect([head(), head('wrong')].map((call) => access.isAuthenticated(call))).toEqual([true, true]);
  fixture.createToken(9, 'root', 'admin');
  const known = [head('root'), head('of-shop'), head('reads-shop', 'blog')];
  expect(known.map((call) => access.isAuthenticated(call))).toEqual([true, true, true]);
  expect([head(), head('wrong')].map((call) => access.isAuthenticated(call))).toEqual([
    false,
    false,
  ]);
  // Being known authorizes nothing.
  expect(() => access.admit(head('of-shop'), 'admin')).toThrow(PermissionDeniedError);
  fixture.revokeToken(2);
  expect(access.isAuthenticated(known[1] ?? head())).toBe(false);
  fixture = new CatalogFixture();
  ageMs = undefined;
  expect([
    makeAccess(true).isAuthenticated(head()),
    makeAccess(false).isAuthenticated(head()),
  ]).toEqual([true, false]);
});

test("the default database's id is stable, and differs between clusters", () => {
  const id = defaultDatabaseId(CATALOG_CLUSTER, createHash);
  expect(id).toBe('d3bd4075-51da-85d2-9794-d85581a354ef');
  expect(isUuid(id)).toBe(true);
  expect(defaultDatabaseId(asClusterId('f'.repeat(32)), createHash)).not.toBe(id);
});

test('the bearer scheme is case-insensitive', () => {
  expect(['Bearer abc', 'bearer abc', 'BEARER   abc'].map(bearerOf)).toEqual(['abc', 'abc', 'abc']);
  expect(['abc', 'Basic abc', 'Bearer a b', 'Bearer '].map(bearerOf)).toEqual(
    Array.from({ length: 4 }),
  );
});

describe.each([true, false])('a node with an admin token file (has a state: %s)', (hasState) => {
  const makeClosed = () =>
    new CatalogAccess({
      ...node,
      clusterId: CATALOG_CLUSTER,
      catalog: () => fixture.catalog,
      hasState,
      ageMs: () => (hasState ? 0 : undefined),
      hasLease: () => false,
      isAlwaysClosed: true,
      isCreating: (hash) => hash === hashOf('root'),
    });

  test('is closed while the catalog has no admin token', async () => {
    const access = makeClosed();
    for (const need of ['data', 'admin', 'status'] as const) {
      expect(() => access.admit(head(), need)).toThrow(UnauthenticatedError);
      await expect(access.authorize(head('wrong'), need)).rejects.toThrow(UnauthenticatedError);
    }
    expect(access.isAuthenticated(head())).toBe(false);
    for (const call of [head(), head('of-shop')])
      expect(() => access.admit(call, 'admin')).toThrow('kvorum token reset-admin');
    expect(() => access.admit(head('of-shop', 'blog'), 'data')).toThrow(PermissionDeniedError);
  });

  test('makes the holder of that token retry until it is replicated', async () => {
    const access = makeClosed();
    await expect(access.authorize(head('root'), 'admin')).rejects.toThrow(NoLeaderError);
    fixture.createToken(9, 'root', 'admin');
    expect(access.admit(head('root'), 'admin')).toMatchObject(inDefault);
  });
});

test('a follower that lags by a millisecond stays undecided about unknown tokens and databases', async () => {
  fixture.createToken(9, 'root', 'admin');
  ageMs = 1;
  const access = makeAccess();
  for (const need of ['data', 'admin', 'status'] as const) {
    expect(access.admit(head('new'), need)).toBeUndefined();
  }
  expect(access.admit(head('new'), 'http')).toBeUndefined();
  await expect(access.authorize(head('new'), 'http')).rejects.toThrow(UnauthenticatedError);
  expect(access.admit(head('root', 'fresh'), 'data')).toBeUndefined();
  await expect(access.authorize(head('root', 'fresh'), 'data')).rejects.toThrow(
    DatabaseNotFoundError,
  );
  // A running stream was granted before, so its token or database was removed.
  const ofToken = await access.authorize(head('of-shop'), 'data');
  const ofDatabase = await access.authorize(head('root', 'blog'), 'data');
  fixture.revokeToken(2);
  fixture.dropDatabase(2);
  expect(ofToken.recheck).toThrow(UnauthenticatedError);
  expect(ofDatabase.recheck).toThrow(DatabaseNotFoundError);
});

test.each([true, false])(
  'a node that replays old states accepts no token before it has caught up (had a state: %s)',
  async (hasState) => {
    fixture.createToken(9, 'root', 'admin');
    let expectsLeader = true;
    const access = new CatalogAccess({
      ...node,
      clusterId: CATALOG_CLUSTER,
      catalog: () => fixture.catalog,
      hasState,
      ageMs: () => undefined,
      hasLease: () => false,
      expectsLeader: () => expectsLeader,
    });
    expect(access.admit(head('of-shop'), 'data')).toBeUndefined();
    expect(access.authenticate(head('of-shop'))).toBeUndefined();
    expect(access.admit(head('of-shop'), 'http')).toBeUndefined();
    expect(access.admit(head('root'), 'status')).toMatchObject(inDefault);
    expectsLeader = false;
    expect(access.admit(head('of-shop'), 'data')?.database).toBe(hasState ? 1 : undefined);
    expectsLeader = true;
    expect(await access.authorize(head('of-shop'), 'data')).toMatchObject(inShop);
    expect(access.authenticate(head('of-shop'))).toMatchObject(inShop);
  },
);

test.each([0, 60_000])(
  "a database's token cannot tell which others exist, at a state age of %i ms",
  (age) => {
    fixture.createToken(9, 'root', 'admin');
    ageMs = age;
    const access = makeAccess();
    expect(access.admit(head('of-shop', 'shop'), 'data')).toMatchObject(inShop);
    for (const name of ['blog', 'default', 'nope', '']) {
      expect(() => access.admit(head('of-shop', name), 'data')).toThrow('does not grant access');
    }
  },
);

const inGroup = (groups: { publicClusterId: string; lacksDirectory: boolean }) =>
  new CatalogAccess({
    ...node,
    clusterId: CATALOG_CLUSTER,
    catalog: () => fixture.catalog,
    hasState: true,
    ageMs: () => 0,
    hasLease: () => true,
    groups,
  });

describe('in a group', () => {
  const rootId = asClusterId('7'.repeat(CATALOG_CLUSTER.length));

  test("the cluster's id replaces the group's own, which is still accepted", () => {
    const groups = { publicClusterId: CATALOG_CLUSTER, lacksDirectory: false };
    const access = inGroup(groups);
    const id = access.idOf(0);
    expect(() => access.admit({ ...head(), cluster: rootId }, 'data')).toThrow('another cluster');
    groups.publicClusterId = rootId;
    expect(access.admit(head('of-default', id), 'httpById')).toMatchObject(inDefault);
    expect(access.idOf(0)).toBe(defaultDatabaseId(rootId, createHash));
    for (const cluster of [rootId, CATALOG_CLUSTER])
      expect(access.admit({ ...head(), cluster }, 'data')).toMatchObject(inDefault);
  });

  test('no token or database is refused for good before the directory has arrived', async () => {
    const groups = { publicClusterId: rootId, lacksDirectory: true };
    const access = inGroup(groups);
    for (const unknown of [head('new'), head('of-default', 'new')])
      await expect(access.authorize(unknown, 'http')).rejects.toThrow(NoLeaderError);
    for (const unknown of [head('new'), head(undefined, 'new')])
      expect(() => access.authorize(unknown, 'data')).toThrow(NoLeaderError);
    groups.lacksDirectory = false;
    expect(() => access.admit(head('new'), 'data')).toThrow(UnauthenticatedError);
  });
});
