import { describe, expect, test } from 'vitest';
import * as wire from '../../../protos/gen/admin.ts';
import { InvalidRequestError, LimitExceededError } from '../../../api/errors.ts';
import {
  hashOf,
  tokenIdOf,
  uuidOf,
  CATALOG_CLUSTER,
  CatalogFixture,
} from '../../support/rpc/catalog-fixture.ts';
import * as codec from '../../../rpc/codec/catalog-codec.ts';
import { fromBytes } from '../../support/rpc/over-bytes.ts';
import { adminMethods } from '../../../api/index.ts';
import { CatalogService } from '../../../rpc/index.ts';
import { FakeGateway } from '../grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const service = new CatalogService({
  gateway: new FakeGateway(),
  clock: new ManualClock(),
  random: { next: () => 0 },
  clusterId: CATALOG_CLUSTER,
  catalog: () => new CatalogFixture().catalog,
});
const decodeCreateDatabase = fromBytes(adminMethods.CreateDatabase, (request) =>
  service.createDatabase(request).describe(undefined),
);
const decodeDropDatabase = fromBytes(
  adminMethods.DropDatabase,
  (request) => service.dropDatabase(request).describe(undefined)['id'],
);
const decodeRevokeToken = fromBytes(
  adminMethods.RevokeToken,
  (request) => service.revokeToken(request).describe(undefined)['id'],
);
const decodeListDatabases = fromBytes(adminMethods.ListDatabases, ({ after }) => after);
const decodeListTokens = fromBytes(adminMethods.ListTokens, ({ after }) => after);
const decodeCreateToken = fromBytes(adminMethods.CreateToken, codec.decodeCreateToken);
const decodeReplaceDatabase = fromBytes(adminMethods.ReplaceDatabase, codec.decodeReplaceDatabase);

const sha256 = Buffer.from(hashOf('a'), 'hex');
const createDatabase = (request: wire.ICreateDatabaseRequest): unknown =>
  decodeCreateDatabase(wire.CreateDatabaseRequest.encode(request).finish());
const createToken = (request: wire.ICreateTokenRequest): unknown =>
  decodeCreateToken(wire.CreateTokenRequest.encode(request).finish());

describe('a request to create a database', () => {
  test('has a name and an optional id', () => {
    expect(createDatabase({ name: 'shop-2.a_b' })).toEqual({ name: 'shop-2.a_b', id: undefined });
    expect(createDatabase({ name: 'a', databaseId: uuidOf(1) })).toMatchObject({ id: uuidOf(1) });
  });

  test.each(['', 'Shop', 'a b', 'a/b', 'ä', 'a'.repeat(65), 'a\n'])(
    'is rejected with the name "%s"',
    (name) => {
      expect(() => createDatabase({ name })).toThrow(InvalidRequestError);
    },
  );

  test('is rejected with an id that is not a lower-case UUID', () => {
    for (const databaseId of ['1', uuidOf(1).toUpperCase(), `${uuidOf(1)} `]) {
      expect(() => createDatabase({ name: 'a', databaseId })).toThrow(InvalidRequestError);
    }
  });
});

describe('a request to create a token', () => {
  const good = { tokenId: tokenIdOf(1), sha256, kind: 2, database: 'shop', label: 'für Ada' };

  test('has an id, a hash, a kind, a database and a label', () => {
    expect(createToken(good)).toEqual({
      id: tokenIdOf(1),
      hash: hashOf('a'),
      tokenKind: 'full',
      database: 'shop',
      label: 'für Ada',
    });
    expect(createToken({ ...good, database: '' })).toMatchObject({ database: undefined });
    expect(createToken({ ...good, kind: 1, database: '' })).toMatchObject({ tokenKind: 'admin' });
  });

  test.each([
    ['an unknown kind', { kind: 4 }],
    ['no kind', { kind: 0 }],
    ['half a hash', { sha256: sha256.subarray(16) }],
    ['an id in capitals', { tokenId: 'ABCDEF0123456789' }],
    ['no id', { tokenId: '' }],
    ['a database for an admin token', { kind: 1 }],
    ['a label that is too long', { label: 'a'.repeat(129) }],
    ['a label of several lines', { label: 'a\nb' }],
  ])('is rejected with %s', (_what, part) => {
    expect(() => createToken({ ...good, ...part })).toThrow(InvalidRequestError);
  });
});

test('a partial id is rejected', () => {
  const drop = wire.DropDatabaseRequest.encode({ databaseId: uuidOf(1) }).finish();
  expect(decodeDropDatabase(drop)).toBe(uuidOf(1));
  expect(() => decodeDropDatabase(new Uint8Array())).toThrow(InvalidRequestError);
  const revoke = wire.RevokeTokenRequest.encode({ tokenId: tokenIdOf(1) }).finish();
  expect(decodeRevokeToken(revoke)).toBe(tokenIdOf(1));
  expect(() => decodeRevokeToken(new Uint8Array())).toThrow(InvalidRequestError);
});

test('malformed and oversized requests are rejected', () => {
  for (const decode of [
    decodeCreateDatabase,
    decodeDropDatabase,
    decodeReplaceDatabase,
    decodeListDatabases,
    decodeCreateToken,
    decodeRevokeToken,
    decodeListTokens,
  ]) {
    expect(() => decode(Uint8Array.of(0xff))).toThrow(InvalidRequestError);
    expect(() => decode(new Uint8Array(5000))).toThrow(LimitExceededError);
  }
});
