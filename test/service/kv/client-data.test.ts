/** A handler that checks nothing still reaches only what its grant allows (U-3). */
import { expect, test, vi } from 'vitest';
import { PermissionDeniedError } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { KeyPrefixes } from '../../../service/access/key-prefixes.ts';
import { ClientData, defaultAccess } from '../../../service/index.ts';
import type { DataCommand, Grant, KeyReads } from '../../../service/index.ts';
import { countCheckOf } from '../../../storage/index.ts';
import { FakeGateway } from '../../rpc/grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const [own, other] = [encodeKey(['ada']), encodeKey(['bob'])];
const gateway = new FakeGateway();
const data = new ClientData({ gateway, clock: new ManualClock() });
const deadline = asMonotonicMs(1e12);
const strong = { kind: 'strong' } as const;
const noIndexes = { indexOfKey: () => undefined, indexOfRange: () => undefined };

function grantOf(write = [own]): Grant {
  const holder = { database: 0, secret: '', subject: 'ada', read: [own], write };
  return { ...defaultAccess, prefixes: new KeyPrefixes(holder, () => noIndexes) };
}

const listOf = (start: Uint8Array) => ({
  database: 0,
  start,
  end: Uint8Array.of(...start, 0xff),
  reverse: false,
  limit: 1,
});
const deletionOf = (key: Uint8Array, database = 0): DataCommand => ({
  kind: 'atomic',
  database,
  checks: [],
  mutations: [{ kind: 'delete', key }],
});
const run = async (read: (state: KeyReads) => unknown) =>
  await data.read(grantOf(), strong, deadline, { read });

test('serves what the grant covers', async () => {
  await run((state) => state.viewFor([listOf(own)]).scan(listOf(own)));
  expect(await data.write(grantOf(), deletionOf(own), { deadline })).toMatchObject({
    kind: 'committed',
  });
});

test("a user's priority protects only what the user may write", async () => {
  const write = vi.spyOn(gateway, 'write');
  const holder = { database: 0, secret: '', subject: 'ada', read: [own, other], write: [own] };
  const grant = { ...defaultAccess, prefixes: new KeyPrefixes(holder, () => noIndexes) };
  const checks = [own, other].flatMap((key) => [
    { key, versionstamp: undefined },
    countCheckOf(listOf(key), { count: 0, atLeast: false }),
  ]);
  const priority = { id: 1, ageMs: 0, keepMs: 1, unprotected: [] };
  await data.write(grant, { ...deletionOf(own), checks } as DataCommand, { deadline, priority });
  expect(write.mock.lastCall?.[1].priority?.unprotected).toEqual([2, 3]);
});

test.each<[string, (state: KeyReads) => unknown]>([
  ['another key', (state) => state.get(0, other)],
  ['another database', (state) => state.get(1, own)],
  ['another blob', (state) => state.findBlob(0, other)],
  ['another range', (state) => state.viewFor([listOf(other)])],
  ['a range that was not announced', (state) => state.viewFor([listOf(own)]).scan(listOf(other))],
  ['the indexes', (state) => state.viewFor([]).indexesOf(0)],
  ['the whole state', () => data.readAll(grantOf(), strong, deadline, { read: () => 0 })],
  ['the queues', () => data.openQueues(grantOf())],
])('denies a narrowed read of %s', async (_, read) => {
  await expect(run(read)).rejects.toThrow(PermissionDeniedError);
});

test.each<[string, Grant, DataCommand]>([
  ['another key', grantOf(), deletionOf(other)],
  ['another database', defaultAccess, deletionOf(own, 1)],
  ['a read-only token', { ...defaultAccess, isReadOnly: true }, deletionOf(own)],
  ['a kind that is not listed', grantOf(), { kind: 'dropIndex', database: 0, name: 'ada' }],
  ["a reader's session", grantOf([]), { kind: 'openSession', database: 0, ttlMs: 60_000 }],
  [
    "a reader's empty commit",
    grantOf([]),
    { kind: 'atomic', database: 0, checks: [], mutations: [] },
  ],
  ['an upload that could be stored nowhere', grantOf([]), { kind: 'beginBlob', database: 0 }],
])('denies a write of %s', (_, grant, command) => {
  expect(() => data.write(grant, command, { deadline })).toThrow(PermissionDeniedError);
});
