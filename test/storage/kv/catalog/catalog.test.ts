import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import { SimDisk } from '../../../../verify/sim/disk/sim-disk.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import type { MemoryEngineContents } from '../../../../storage/engine/memory-engine.ts';
import { Catalog } from '../../../../storage/kv/catalog/catalog.ts';
import { idOfSharedToken } from '../../../../storage/kv/catalog/catalog-record.ts';
import type { Command, CommandResult } from '../../../../storage/kv/model/command.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import type { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../../support/storage/kv-fixture.ts';
import {
  metaOf,
  openSimDirectory,
  readAll,
  receive,
} from '../../../support/storage/machine-snapshots.ts';

const uuid = (n: number): string => `01234567-89ab-4cde-8f01-${String(n).padStart(12, '0')}`;
const tokenId = (n: number): string => String(n).padStart(16, '0');
const hash = (n: number): string => String(n).padStart(64, '0');
const done = (id: string): CommandResult => ({ kind: 'catalog', outcome: 'done', id });
const create = (n: number, name: string): Command => ({
  kind: 'createDatabase',
  id: uuid(n),
  name,
});
const drop = (n: number): Command => ({ kind: 'dropDatabase', id: uuid(n) });
const token = (n: number, database = 0): Command => ({
  kind: 'createToken',
  id: tokenId(n),
  hash: hash(n),
  tokenKind: 'full',
  database,
  label: 'a label',
});
const key = encodeKey(['a']);
const write = (database: number): Command =>
  atomic({ database, mutations: [setOf(['a'], bytesValue(1))] });

let contents: MemoryEngineContents = { current: new Map() };
let machine: KvStateMachine;

/** Uses the session that entry 2 opened. */
const request = (database: number, seq: number): Command => ({
  ...atomic({ database }),
  session: { id: 2, seq, ackedUpTo: 0 },
});

beforeEach(async () => {
  contents = { current: new Map() };
  machine = await openMachine(new MemoryEngine(contents), immediateClock);
});
afterEach(async () => {
  await machine.close();
});

function apply(...commands: readonly Command[]): readonly (CommandResult | undefined)[] {
  return commands.map((command) => {
    return machine.apply([entryOf(machine.lastApplied + 1, command)])[0]?.result;
  });
}

/** Clears dropped databases as a leader would. Returns the number of steps. */
async function clear(): Promise<number> {
  for (let steps = 0; ; steps += 1) {
    const step = await machine.sweeps.findClearingStep();
    if (step === undefined) return steps;
    apply({ kind: 'clearDatabase', term: asTerm(1), ...step });
  }
}

async function restart(): Promise<void> {
  await machine.close();
  machine = await openMachine(new MemoryEngine(contents), immediateClock);
}

describe('a database', () => {
  test('gets the next number, which is never reused', async () => {
    expect(apply(create(1, 'shop'), create(2, 'blog'))).toEqual([done(uuid(1)), done(uuid(2))]);
    expect(
      machine.catalog.databasesAfter('', 10).map(({ number, name }) => [number, name]),
    ).toEqual([
      [2, 'blog'],
      [1, 'shop'],
    ]);
    apply(drop(2));
    await clear();
    await restart();
    apply(create(3, 'blog'));
    expect(machine.catalog.findByName('blog')).toMatchObject({ number: 3, id: uuid(3) });
  });

  test('is created once despite retries, and its name and id are reserved', () => {
    expect(apply(create(1, 'shop'), create(1, 'shop'))).toEqual([done(uuid(1)), done(uuid(1))]);
    const exists = { kind: 'catalog', outcome: 'exists', id: uuid(1) };
    expect(apply(create(2, 'shop'), create(1, 'other'))).toEqual([exists, exists]);
    expect(apply(create(2, 'default'))).toMatchObject([{ outcome: 'exists' }]);
    expect(machine.catalog.databasesAfter('', 10)).toHaveLength(1);
  });

  test('frees its name and rejects writes once dropped, and dropping is idempotent', () => {
    apply(create(1, 'shop'), write(1));
    expect(apply(drop(1), drop(1), drop(7))).toMatchObject([
      { outcome: 'done' },
      { outcome: 'done' },
      { outcome: 'notFound' },
    ]);
    expect(machine.catalog.findByName('shop')).toBeUndefined();
    expect(apply(write(1))).toEqual([
      { kind: 'rejected', message: 'The database does not exist; it was dropped.' },
    ]);
    expect(apply(create(1, 'shop'))).toMatchObject([{ outcome: 'exists' }]);
    expect(apply(create(2, 'shop'), write(2))).toMatchObject([
      { outcome: 'done' },
      { kind: 'committed' },
    ]);
    expect(machine.get(2, key)).toBeDefined();
  });

  test('that never existed rejects writes', () => {
    expect(apply(write(5))).toMatchObject([{ kind: 'rejected' }]);
    expect(apply(write(0))).toMatchObject([{ kind: 'committed' }]);
  });

  test('is isolated from other databases', () => {
    apply(create(1, 'shop'), write(1));
    expect([0, 1, 2].map((database) => machine.get(database, key) !== undefined)).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe('clearing a dropped database', () => {
  test('deletes its keys and tokens in bounded steps, and nothing of other databases', async () => {
    apply(create(1, 'a'), create(2, 'b'), create(3, 'c'));
    for (const database of [0, 1, 2, 3]) {
      apply(
        atomic({
          database,
          mutations: Array.from({ length: 1001 }, (_, n) => setOf([n], bytesValue(1))),
        }),
      );
      apply(token(database + 1, database));
    }
    apply(drop(2));
    await machine.checkpoint();
    expect(await clear()).toBe(4);
    await machine.checkpoint();
    const counts = [0, 1, 2, 3].map(
      (database) =>
        [...contents.current.keys()].filter((k) =>
          k.startsWith(`d\0\0\0${String.fromCharCode(database)}`),
        ).length,
    );
    expect(counts).toEqual([1001, 1001, 0, 1001]);
    expect(machine.catalog.tokensAfter('', 10).map(({ database }) => database)).toEqual([0, 1, 3]);
    expect([...contents.current.keys()].filter((k) => k.startsWith('md'))).toHaveLength(2);
    expect([...contents.current.keys()].filter((k) => k.startsWith('mt'))).toHaveLength(3);
  });

  test('works for any database number', async () => {
    const numbers = [1, 2, 3, 4, 5];
    for (const number of numbers) apply(create(number, `db${number}`), write(number), drop(number));
    await clear();
    expect(machine.catalog.databasesAfter('', 10)).toEqual([]);
    expect(numbers.some((number) => machine.get(number, key) !== undefined)).toBe(false);
  });

  test('deletes its expiry index keys and no others', async () => {
    // In an index key, this deadline starts with the dropped database's number.
    const expiry = { kind: 'at', ms: 2 ** 32 + 5 } as const;
    const expiring = (database: number): Command =>
      atomic({ database, mutations: [{ kind: 'set', key, value: bytesValue(1), expiry }] });
    apply(create(1, 'a'), expiring(0), expiring(1));
    expect(machine.expiringCount).toBe(2);
    apply(drop(1));
    await clear();
    expect(machine.expiringCount).toBe(1);
    await machine.checkpoint();
    const deadlines = [...contents.current.keys()].filter((k) => k.startsWith('e'));
    expect(deadlines.map((k) => k.slice(1, 9))).toEqual(['\0\0\0\u0001\0\0\0\u0005']);
    expect(machine.get(0, key)).toBeDefined();
    expect(machine.get(1, key)).toBeUndefined();
  });

  test('resumes after a restart', async () => {
    apply(create(1, 'a'), write(1), drop(1));
    await restart();
    expect(apply(write(1))).toMatchObject([{ kind: 'rejected' }]);
    expect(await clear()).toBe(2);
    expect(machine.get(1, key)).toBeUndefined();
    await restart();
    expect(await machine.sweeps.findClearingStep()).toBeUndefined();
  });

  test('ignores a step from another term, and keys of a live database', async () => {
    apply(create(1, 'a'), create(2, 'b'), write(1), write(2), token(1, 2), drop(1));
    const step = await machine.sweeps.findClearingStep();
    if (step === undefined) throw new Error('a step was expected');
    expect(apply({ kind: 'clearDatabase', term: asTerm(2), ...step })).toMatchObject([
      { outcome: 'notFound' },
    ]);
    expect(machine.get(1, key)).toBeDefined();
    const foreign = [
      `d\0\0\0\u0002${Buffer.from(key).toString('latin1')}`,
      `mt${'\0'.repeat(7)}\u0001`,
    ];
    const term = asTerm(1);
    apply({
      kind: 'clearDatabase',
      term,
      database: 1,
      keys: [...foreign, 'mapplied'],
      isLast: false,
    });
    apply({ kind: 'clearDatabase', term, database: 2, keys: foreign, isLast: true });
    expect(machine.get(2, key)).toBeDefined();
    expect(machine.catalog.tokensAfter('', 10)).toHaveLength(1);
    expect(machine.catalog.find(2)).toBeDefined();
  });
});

describe('a token', () => {
  test('is found by its hash until it is revoked, also after a restart', async () => {
    expect(apply(token(1))).toEqual([done(tokenId(1))]);
    await restart();
    expect(machine.catalog.findToken(hash(1))).toEqual({
      id: tokenId(1),
      hash: hash(1),
      tokenKind: 'full',
      database: 0,
      createdAt: asWallMs(1001),
      label: 'a label',
    });
    const { version } = machine.catalog;
    const revoke = { kind: 'revokeToken', id: tokenId(1) } as const;
    expect(apply(revoke, revoke)).toMatchObject([{ outcome: 'done' }, { outcome: 'notFound' }]);
    expect(machine.catalog.findToken(hash(1))).toBeUndefined();
    expect(machine.catalog.version).toBeGreaterThan(version);
  });

  test('created again under a new id returns the existing one, unless the permissions differ', () => {
    apply(create(1, 'a'), token(1));
    expect(apply({ ...token(1), id: tokenId(9) } as Command)).toEqual([done(tokenId(1))]);
    for (const other of [{ tokenKind: 'admin' }, { tokenKind: 'readOnly' }, { database: 1 }]) {
      expect(apply({ ...token(1), ...other } as Command)).toEqual([
        { kind: 'catalog', outcome: 'exists', id: tokenId(1) },
      ]);
    }
    expect(apply({ ...token(2), id: tokenId(1) } as Command)).toMatchObject([
      { outcome: 'exists' },
    ]);
    expect(machine.catalog.tokensAfter('', 10)).toHaveLength(1);
  });

  test('is invalid once its database is dropped, and its secret may be reused', () => {
    apply(create(1, 'a'), token(1, 1), drop(1));
    expect(machine.catalog.findToken(hash(1))).toBeUndefined();
    expect(machine.catalog.tokensAfter('', 10)).toEqual([]);
    expect(apply(token(2, 1), token(3, 7))).toMatchObject([
      { outcome: 'notFound' },
      { outcome: 'notFound' },
    ]);
    expect(apply({ ...token(4), hash: hash(1) } as Command)).toEqual([done(tokenId(4))]);
    expect(machine.catalog.findToken(hash(1))?.database).toBe(0);
  });

  test('of kind admin turns authentication on until the last one is revoked', () => {
    expect(machine.catalog.hasAdminToken).toBe(false);
    apply({ ...token(1), tokenKind: 'admin' } as Command);
    expect(machine.catalog.hasAdminToken).toBe(true);
    apply({ kind: 'revokeToken', id: tokenId(1) });
    expect(machine.catalog.hasAdminToken).toBe(false);
  });
});

test('a session can write and be closed only in its own database', () => {
  apply(create(1, 'a'), { kind: 'openSession', ttlMs: 10_000, database: 1 });
  expect(apply(request(0, 1), request(1, 1))).toMatchObject([
    { kind: 'sessionRefused', reason: 'expired' },
    { kind: 'committed' },
  ]);
  apply({ kind: 'closeSession', session: 2 });
  expect(apply(request(1, 2))).toMatchObject([{ kind: 'committed' }]);
  apply({ kind: 'closeSession', session: 2, database: 1 });
  expect(apply(request(1, 3))).toMatchObject([{ kind: 'sessionRefused' }]);
});

test('the numbers of databases and tokens are limited', () => {
  const catalog = new Catalog({ databasesMax: 2, tokensMax: 2 });
  const at = { index: asLogIndex(1), term: asTerm(1), now: asWallMs(1) };
  const results = [
    create(1, 'a'),
    create(2, 'b'),
    create(3, 'c'),
    token(1),
    token(2),
    token(3),
  ].map((command) => {
    if (command.kind !== 'createDatabase' && command.kind !== 'createToken') return undefined;
    const { result } = catalog.execute(command, at, { clusterVersion: 2, find: () => undefined });
    return result?.kind === 'catalog' ? result.outcome : undefined;
  });
  expect(results).toEqual(['done', 'done', 'limit', 'done', 'done', 'limit']);
});

test('a snapshot carries databases, tokens and partly cleared databases', async () => {
  apply(create(1, 'a'), create(2, 'b'), write(1), write(2), token(1, 2), drop(1));
  const disk = new SimDisk(1);
  const other = await openMachine(await openSimDirectory(disk), immediateClock);
  const before = other.catalog;
  const sink = await other.receiveSnapshot(metaOf(machine));
  await receive(sink, await readAll(machine.openSnapshot(metaOf(machine))));
  await sink.install();
  expect(other.catalog).not.toBe(before);
  expect(other.catalog.databasesAfter('', 10)).toEqual(machine.catalog.databasesAfter('', 10));
  expect(other.catalog.tokensAfter('', 10)).toEqual(machine.catalog.tokensAfter('', 10));
  expect(await other.sweeps.findClearingStep()).toEqual(await machine.sweeps.findClearingStep());
  await other.close();
});

describe('a revoked token', () => {
  const raise: Command = { kind: 'raiseClusterVersion', term: asTerm(1), version: 2 };
  const revoke: Command = { kind: 'revokeToken', id: tokenId(1) };
  const under = (id: string) => ({ ...token(1), id }) as Command;
  /** The original creation, a duplicate, and the one from a token file. */
  const repeats = [token(1), under(tokenId(2)), under(idOfSharedToken(hash(1)))];
  const refused = repeats.map(() => ({ kind: 'catalog', outcome: 'exists', id: '' }));

  test('is not recreated by any retried creation, even after a restart', async () => {
    apply(raise, token(1), under(tokenId(2)), revoke);
    expect(apply(...repeats)).toEqual(refused);
    await restart();
    expect(apply(...repeats)).toEqual(refused);
    expect(machine.catalog.findToken(hash(1))).toBeUndefined();
  });

  test('is not recreated on a node restored from a snapshot', async () => {
    apply(raise, token(1), under(tokenId(2)), revoke);
    const other = await openMachine(await openSimDirectory(new SimDisk(1)), immediateClock);
    const sink = await other.receiveSnapshot(metaOf(machine));
    await receive(sink, await readAll(machine.openSnapshot(metaOf(machine))));
    await sink.install();
    await machine.close();
    machine = other;
    expect(apply(...repeats)).toEqual(refused);
  });

  test('may be created again on purpose, with a new id', () => {
    apply(raise, token(1), revoke);
    expect(apply(under(tokenId(3)), token(1))).toEqual([done(tokenId(3)), done(tokenId(3))]);
  });

  test('leaves no record at cluster version 1', () => {
    apply(token(1), revoke, raise);
    expect(apply(token(1))).toEqual([done(tokenId(1))]);
  });
});
