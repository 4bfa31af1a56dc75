import { beforeAll, expect, test } from 'vitest';
import { kvMethods, limits } from '../../../api/index.ts';
import { encodeCursor } from '../../../api/model/index.ts';
import type * as wire from '../../../protos/gen/kv.ts';
import { decodeRequest } from '../../../rpc/codec/messages.ts';
import { KvService } from '../../../rpc/grpc/kv-service.ts';
import { defaultAccess } from '../../../service/index.ts';
import { IndexedUsers, key, setUser } from '../../service/kv/indexed-users.ts';
import { deadline } from '../../service/kv/lease-holder.ts';
import { commitOf, mutation, ResolvingLeader } from '../../service/kv/resolving-leader.ts';

const { Atomic, Validate } = kvMethods;
const prefix = key('users');
const many = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));
let leader: ResolvingLeader;
let versionstamp: Uint8Array | undefined;
const entriesOf = (...ids: number[]) => ids.map((id) => ({ key: key('users', id), versionstamp }));

beforeAll(async () => {
  leader = await ResolvingLeader.start();
  await leader.write(
    commitOf(
      [],
      ...[1, 2, 3].map((id) => setUser(id, { email: id })),
      mutation('set', ['large'], 'x'.repeat(65_000)),
    ),
  );
  versionstamp = leader.node.machine.get(0, key('large'))?.versionstamp;
});

async function validate(
  checks: wire.ICheck[],
  node: ConstructorParameters<typeof KvService>[0] = leader.node,
) {
  const request = decodeRequest(Validate, Validate.request.encode({ checks }).finish());
  return (await leader.node.run(new KvService(node).validate(request, deadline, defaultAccess)))
    .failedChecks;
}

async function commit(checks: wire.ICheck[]) {
  const request = decodeRequest(Atomic, Atomic.request.encode({ checks }).finish());
  const response = await leader.node.run(
    new KvService(leader.node).atomic(request, deadline, defaultAccess),
  );
  return Atomic.response.decode(response).conflict?.failedChecks ?? [];
}

const methods = [
  ['Validate', validate],
  ['Atomic', commit],
] as const;

test.each(methods)('%s passes a range only with exactly its entries', async (_, call) => {
  const lastKey = key('users', 2);
  const failing = [
    { prefix, entries: entriesOf(1, 2) },
    { prefix, entries: entriesOf(1, 2, 4) },
    { prefix, entries: entriesOf(1, 2, 3, 4) },
    { prefix, lastKey, entries: entriesOf(1) },
    { prefix, lastKey, reverse: true, entries: entriesOf(3) },
    {
      prefix,
      start: lastKey,
      lastKey,
      entries: [{ key: lastKey, versionstamp: new Uint8Array(10) }],
    },
  ];
  const passing = [
    { prefix, entries: entriesOf(1, 2, 3) },
    { prefix, lastKey, entries: entriesOf(1, 2) },
    { prefix, lastKey, reverse: true, entries: entriesOf(3, 2) },
    { prefix, cursor: encodeCursor(lastKey, prefix), entries: entriesOf(3) },
    {
      prefix: key('email'),
      lastKey: key('email', 1),
      entries: [{ key: key('email', 1), versionstamp }],
    },
    { start: lastKey, end: lastKey },
  ];
  const ranges = [...failing, ...passing].map((range) => ({ range }));
  expect(await call([...ranges, { key: lastKey }, ...entriesOf(1)])).toEqual([
    0, 1, 2, 3, 4, 5, 12,
  ]);
});

test.each(methods)('%s takes checks up to the limits', async (_, call) => {
  const range = { prefix, entries: entriesOf(...many(limits.checkedEntriesMax, (id) => id)) };
  const large = many(130, () => ({ key: key('large'), versionstamp }));
  const absent = many(968, (id) => ({ key: key(id) }));
  expect(await call([{ range }, ...absent, ...large, { key: key('large') }])).toEqual([0, 1099]);
});

test.each(methods)(
  '%s refuses what no list returned, and what exceeds a limit',
  async (_, call) => {
    const long = many(500, (id) => ({ key: key('users', id, 'x'.repeat(2000)), versionstamp }));
    const cases: [wire.ICheck[], RegExp][] = [
      [[{ key: prefix, range: { prefix } }], /either a range/],
      [[{ range: {} }], /Selector must/],
      [[{ key: prefix, count: { prefix } }], /no other field/],
      [many(2, () => ({ count: { prefix, count: 50_001 } })), /100002, 100000 are/],
      [[{ range: { prefix, entries: entriesOf(2, 1) } }], /order of the list/],
      [[{ range: { prefix: key('email'), entries: entriesOf(1) } }], /entry .* outside/],
      [[{ range: { prefix, lastKey: key('z') } }], /last key .* outside/],
      [[{ range: { prefix, entries: [{ key: key('users', 1) }] } }], /needs a versionstamp/],
      [many(101, () => ({ range: { prefix } })), /range checks: 101, 100 are/],
      [[{ range: { prefix } }, ...many(1100, () => ({ key: prefix }))], /checks: 1101, 1100 are/],
      [[{ range: { prefix, entries: many(10_001, () => ({})) } }], /10001, 10000 are/],
      [[{ range: { prefix, entries: long } }], /bytes of keys/],
    ];
    for (const [checks, message] of cases) await expect(call(checks)).rejects.toThrow(message);
  },
);

test.each(methods)('%s counts a range and its entries as reads', async (_, call) => {
  const { unreported } = leader.node.gateway.reads;
  unreported.clear();
  await call([{ range: { prefix, entries: entriesOf(1, 2, 3) } }]);
  expect(unreported.get(0)).toBe(4);
});

test('Validate under a read lease waits only for the writes that touch its ranges', async () => {
  const holder = await IndexedUsers.open();
  holder.propose(setUser(1, { email: 'a' }));
  expect(await validate([{ range: { prefix: key('other') } }], holder)).toEqual([]);
  expect(holder.waits).toEqual([]);
  expect(await validate([{ range: { prefix: key('email') } }], holder)).toEqual([0]);
});
