import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, test } from 'vitest';
import { defaultDatabaseId } from '../../../api/model/index.ts';
import { asClusterId } from '../../../base/brand.ts';
import { bearerOf, CatalogAccess, defaultAccess } from '../../../service/admin/access.ts';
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

let fixture = new CatalogFixture();
let ageMs: number | undefined = 0;

function makeAccess(hasState = true): CatalogAccess {
  return new CatalogAccess({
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

const inShop = { database: 1, isReadOnly: false };
const inBlog = { database: 2, isReadOnly: false };

describe('a token', () => {
  test('grants access to its database, with the database id, until it is revoked', () => {
    const access = makeAccess();
    const databaseId = defaultDatabaseId(CATALOG_CLUSTER, createHash);
    expect(access.authenticate('of-default')).toEqual({
      database: 0,
      databaseId,
      isReadOnly: false,
    });
    expect(access.authenticate('of-shop')).toEqual({ ...inShop, databaseId: uuidOf(1) });
    expect(access.authenticate('reads-shop')?.isReadOnly).toBe(true);
    expect(access.authenticate('of-shop ')).toBeUndefined();
    expect(access.authenticate('')).toBeUndefined();
    fixture.revokeToken(2);
    expect(access.authenticate('of-shop')).toBeUndefined();
    fixture.dropDatabase(1);
    expect(access.authenticate('reads-shop')).toBeUndefined();
  });

  test('of kind admin grants access to the default database', () => {
    fixture.createToken(9, 'root', 'admin');
    expect(makeAccess().authenticate('root')).toMatchObject(defaultAccess);
  });
});

describe('without an admin token, a gRPC call', () => {
  test('needs no token, and uses the database that it names', () => {
    const access = makeAccess();
    expect(access.admit(head(), 'data')).toEqual(defaultAccess);
    expect(access.admit(head(), 'admin')).toEqual(defaultAccess);
    expect(access.admit(head(undefined, 'default'), 'data')).toEqual(defaultAccess);
    expect(access.admit(head(undefined, 'shop'), 'data')).toEqual(inShop);
    expect(() => access.admit(head(undefined, 'nope'), 'data')).toThrow(DatabaseNotFoundError);
    expect(() => access.admit(head(undefined, ''), 'data')).toThrow(DatabaseNotFoundError);
    expect(access.admit(head(undefined, 'nope'), 'admin')).toEqual(defaultAccess);
  });

  test("with a token uses the token's database unless it names another, and may administer", () => {
    const access = makeAccess();
    expect(access.admit(head('of-shop'), 'data')).toEqual(inShop);
    expect(access.admit(head('of-shop', 'shop'), 'data')).toEqual(inShop);
    expect(access.admit(head('reads-shop'), 'data')).toEqual({ database: 1, isReadOnly: true });
    expect(access.admit(head('of-shop', 'blog'), 'data')).toEqual(inBlog);
    const readsBlog = { ...inBlog, isReadOnly: true };
    expect(access.admit(head('reads-shop', 'blog'), 'data')).toEqual(readsBlog);
    expect(() => access.admit(head('of-shop', 'nope'), 'data')).toThrow(DatabaseNotFoundError);
    expect(access.admit(head('of-shop'), 'admin')).toBeDefined();
    for (const need of ['data', 'admin'] as const) {
      expect(() => access.admit(head('wrong'), need)).toThrow(UnauthenticatedError);
    }
  });
});

describe('with an admin token, a gRPC call', () => {
  beforeEach(() => fixture.createToken(9, 'root', 'admin'));

  test('needs a token, whose kind determines its access', () => {
    const access = makeAccess();
    for (const need of ['data', 'admin'] as const) {
      expect(() => access.admit(head(), need)).toThrow(UnauthenticatedError);
      expect(() => access.admit(head('wrong'), need)).toThrow(UnauthenticatedError);
      expect(access.admit(head('root'), need)).toEqual(defaultAccess);
    }
    expect(access.admit(head('root', 'shop'), 'data')).toEqual(inShop);
    expect(access.admit(head('of-shop'), 'data')).toEqual(inShop);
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
    expect(access.admit(root, 'admin')).toEqual(defaultAccess);
    fixture.catalog = new Catalog();
    expect(() => access.admit(root, 'admin')).toThrow(UnauthenticatedError);
    expect(access.admit(head(), 'admin')).toEqual(defaultAccess);
  });

  test('is authorized again when a snapshot installs another catalog of the same version', () => {
    const access = makeAccess();
    const root = head('root');
    expect(access.admit(root, 'admin')).toEqual(defaultAccess);
    expect(access.authenticate('root')).toBe(access.authenticate('root'));
    const { version } = fixture.catalog;
    const other = new CatalogFixture();
    for (let n = 1; other.catalog.version < version; n += 1) other.createToken(n, `t${n}`, 'admin');
    fixture.catalog = other.catalog;
    expect(fixture.catalog.version).toBe(version);
    expect(() => access.admit(root, 'admin')).toThrow(UnauthenticatedError);
    expect(access.authenticate('root')).toBeUndefined();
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
  expect(access.admit(head('of-shop'), 'data')).toEqual(inShop);
  expect(access.admit(head(), 'data')).toEqual(defaultAccess);
});

describe('a node that has not caught up since it started', () => {
  beforeEach(() => {
    ageMs = undefined;
  });

  test('stays undecided about an unknown token until it has caught up', () => {
    const access = makeAccess();
    const call = head('new');
    expect(access.admit(call, 'data')).toBeUndefined();
    expect(access.admit(head('of-shop'), 'data')).toEqual(inShop);
    fixture.createToken(4, 'new', 'full', 1);
    expect(access.admit(call, 'data')).toEqual(inShop);
    expect(access.admit(head('wrong'), 'data')).toBeUndefined();
    expect(() => access.admit(head('wrong'), 'data', true)).toThrow(UnauthenticatedError);
    // Another token may be created while the node is out of contact.
    expect(access.admit(head('newer'), 'data')).toBeUndefined();
  });

  test('stays open if it has a state, and admits no call until it gets one otherwise', () => {
    expect(makeAccess(true).admit(head(), 'admin')).toEqual(defaultAccess);
    const blank = makeAccess(false);
    expect(blank.admit(head(), 'data')).toBeUndefined();
    expect(blank.admit(head(), 'data', true)).toEqual(defaultAccess);
    expect(blank.admit(head(), 'data')).toEqual(defaultAccess);
    const current = makeAccess(false);
    ageMs = 0;
    expect(current.admit(head(), 'data')).toEqual(defaultAccess);
    ageMs = undefined;
    expect(current.admit(head(), 'data')).toEqual(defaultAccess);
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
      clusterId: CATALOG_CLUSTER,
      catalog: () => fixture.catalog,
      hasState,
      ageMs: () => (hasState ? 0 : undefined),
      hasLease: () => false,
      isAlwaysClosed: true,
      isCreating: (hash) => hash === hashOf('root'),
    });

  test('is closed while the catalog has no admin token', () => {
    const access = makeClosed();
    for (const need of ['data', 'admin', 'status'] as const) {
      expect(() => access.admit(head(), need)).toThrow(UnauthenticatedError);
      expect(() => access.admit(head('wrong'), need, true)).toThrow(UnauthenticatedError);
    }
    expect(access.isAuthenticated(head())).toBe(false);
    expect(() => access.admit(head('of-shop'), 'admin')).toThrow(PermissionDeniedError);
    expect(() => access.admit(head('of-shop', 'blog'), 'data')).toThrow(PermissionDeniedError);
  });

  test('makes the holder of that token retry until it is replicated', () => {
    const access = makeClosed();
    expect(() => access.admit(head('root'), 'admin', true)).toThrow(NoLeaderError);
    fixture.createToken(9, 'root', 'admin');
    expect(access.admit(head('root'), 'admin')).toEqual(defaultAccess);
  });
});

test('a follower that lags by a millisecond stays undecided about unknown tokens and databases', () => {
  fixture.createToken(9, 'root', 'admin');
  ageMs = 1;
  const access = makeAccess();
  for (const need of ['data', 'admin', 'status'] as const) {
    expect(access.admit(head('new'), need)).toBeUndefined();
  }
  expect(access.isRefusalFinal('new')).toBe(false);
  expect(access.isRefusalFinal('new', true)).toBe(true);
  expect(access.admit(head('root', 'fresh'), 'data')).toBeUndefined();
  expect(() => access.admit(head('root', 'fresh'), 'data', true)).toThrow(DatabaseNotFoundError);
  // A running stream was admitted before, so its token or database was removed.
  expect(() => access.admit(head('new'), 'stream')).toThrow(UnauthenticatedError);
  expect(() => access.admit(head('root', 'fresh'), 'stream')).toThrow(DatabaseNotFoundError);
});

test.each([true, false])(
  'a node that replays old states accepts no token before it has caught up (had a state: %s)',
  (hasState) => {
    let expectsLeader = true;
    const access = new CatalogAccess({
      clusterId: CATALOG_CLUSTER,
      catalog: () => fixture.catalog,
      hasState,
      ageMs: () => undefined,
      hasLease: () => false,
      expectsLeader: () => expectsLeader,
    });
    expect(access.admit(head('of-shop'), 'data')).toBeUndefined();
    expect(access.authenticate('of-shop')).toBeUndefined();
    expect(access.isRefusalFinal('of-shop')).toBe(false);
    expect(access.admit(head('of-shop'), 'status')).toEqual(defaultAccess);
    expectsLeader = false;
    expect(access.admit(head('of-shop'), 'data')).toEqual(hasState ? inShop : undefined);
    expectsLeader = true;
    expect(access.admit(head('of-shop'), 'data', true)).toEqual(inShop);
    expect(access.authenticate('of-shop')).toMatchObject(inShop);
  },
);

test.each([0, 60_000])(
  "a database's token cannot tell which others exist, at a state age of %i ms",
  (age) => {
    fixture.createToken(9, 'root', 'admin');
    ageMs = age;
    const access = makeAccess();
    expect(access.admit(head('of-shop', 'shop'), 'data')).toEqual(inShop);
    for (const name of ['blog', 'default', 'nope', '']) {
      for (const need of ['data', 'stream'] as const)
        expect(() => access.admit(head('of-shop', name), need)).toThrow('does not grant access');
    }
  },
);

const inGroup = (groups: { publicClusterId: string; lacksDirectory: boolean }) =>
  new CatalogAccess({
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
    const id = access.authenticate('of-default')?.databaseId ?? '';
    expect(() => access.admit({ ...head(), cluster: rootId }, 'data')).toThrow('another cluster');
    groups.publicClusterId = rootId;
    expect(access.choose('of-default', { id })).toMatchObject({
      databaseId: defaultDatabaseId(rootId, createHash),
    });
    for (const cluster of [rootId, CATALOG_CLUSTER])
      expect(access.admit({ ...head(), cluster }, 'data')).toEqual(defaultAccess);
  });

  test('no token or database is refused for good before the directory has arrived', () => {
    const groups = { publicClusterId: rootId, lacksDirectory: true };
    const access = inGroup(groups);
    expect(access.isRefusalFinal('new', true)).toBe(false);
    expect(access.choose('of-default', { name: 'new' }, true)).toBeUndefined();
    for (const unknown of [head('new'), head(undefined, 'new')])
      expect(() => access.admit(unknown, 'data', true)).toThrow(NoLeaderError);
    groups.lacksDirectory = false;
    expect(() => access.admit(head('new'), 'data')).toThrow(UnauthenticatedError);
  });
});
