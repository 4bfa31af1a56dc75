import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import { decodeToken, encodeToken } from '../../../../storage/kv/catalog/catalog-record.ts';
import { Catalog } from '../../../../storage/kv/catalog/catalog.ts';
import { decodeCommand, encodeCommand } from '../../../../storage/kv/command-codec.ts';
import type { CatalogCommand } from '../../../../storage/kv/model/catalog-command.ts';
import { tokenKey } from '../../../../storage/kv/model/keyspace.ts';
import { hashOf, tokenIdOf } from '../../../support/rpc/catalog-fixture.ts';

function creation(n: number, expiresMs: number, prefixes: readonly string[] = []) {
  return {
    kind: 'createToken',
    id: tokenIdOf(n),
    hash: hashOf(`token ${n}`),
    tokenKind: 'full',
    database: 0,
    label: '',
    scope: { prefixes: prefixes.map((prefix) => encodeKey([prefix])), expiresMs },
  } as const;
}

function setUp(tokensMax = 100) {
  const catalog = new Catalog({ databasesMax: 0, tokensMax });
  const stored = new Map<string, string>();
  const apply = (now: number, command: CatalogCommand): unknown => {
    const at = { index: asLogIndex(1), term: asTerm(1), now: asWallMs(now) };
    const state = { clusterVersion: 3, find: (key: string) => stored.get(key) };
    const { result, writes } = catalog.execute(command, at, state);
    for (const [key, text] of writes) {
      if (text === undefined) stored.delete(key);
      else stored.set(key, text);
    }
    return result?.kind === 'catalog' && result.outcome;
  };
  return { catalog, stored, apply };
}

test('a scope survives the log and the record', () => {
  const command = { ...creation(1, 1_800_000_000_000, ['a', 'b\0']), salt: 'ab'.repeat(16) };
  expect(decodeCommand(encodeCommand(command))).toEqual(command);
  const { kind: _, ...fields } = command;
  for (const salt of [command.salt, undefined]) {
    const token = { ...fields, salt, createdAt: asWallMs(1), isRevoked: true } as const;
    expect(decodeToken(tokenKey(token.id), encodeToken(token))).toEqual(token);
  }
});

test('a repeated creation must have the same scope, and an expiry that has not passed', () => {
  const { apply } = setUp();
  expect([
    apply(1, creation(1, 50, ['a', 'b'])),
    apply(2, creation(1, 50, ['b', 'a'])),
    apply(3, creation(1, 50, ['a'])),
    apply(4, creation(1, 51, ['a', 'b'])),
    apply(5, { ...creation(1, 50), scope: undefined }),
    apply(50, creation(1, 50, ['a', 'b'])),
    apply(51, creation(1, 90)),
  ]).toEqual(['done', 'done', 'exists', 'exists', 'exists', 'notFound', 'done']);
});

test('a retry does not bring back a revoked token', () => {
  const { apply, catalog } = setUp();
  apply(1, creation(1, 50));
  expect(apply(2, { kind: 'revokeToken', id: tokenIdOf(1) })).toBe('done');
  expect(apply(3, creation(1, 50))).toBe('exists');
  expect(catalog.findToken(hashOf('token 1'))).toBeUndefined();
  expect(catalog.tokensAfter('', 10)).toEqual([]);
});

test('endless logins and logouts never reach the limit, and leave nothing behind', () => {
  const { apply, catalog, stored } = setUp(40);
  for (let n = 1; n <= 2000; n += 1) {
    expect(apply(n, creation(n, n + 1 + ((n * 7) % 39)))).toBe('done');
    if (n % 3 === 0) apply(n, { kind: 'revokeToken', id: tokenIdOf(n) });
  }
  expect(catalog.tokensAfter('', 100, 3000)).toEqual([]);
  for (const n of [3001, 3002, 3003]) apply(n, creation(n, 4000));
  expect(stored.size).toBe(3);
});

test('a login does not make every open stream check its access again', () => {
  const { apply, catalog } = setUp();
  apply(1, creation(1, 5));
  apply(9, creation(2, 50));
  expect(catalog.version).toBe(0);
});
