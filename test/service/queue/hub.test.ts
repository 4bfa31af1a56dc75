/** The consumers of one node across leader changes. The test plays the leader. */
import { beforeEach, expect, test } from 'vitest';
import { asLogIndex, asMonotonicMs, asNodeId, asTerm } from '../../../base/brand.ts';
import type { DispatchHandlers, DispatchRequest } from '../../../service/index.ts';
import { NoLeaderError, OverloadedError } from '../../../api/errors.ts';
import { QueueHub } from '../../../service/queue/hub.ts';
import { encodeDelivery, QueueChanges } from '../../../storage/index.ts';
import { ChangeJournal } from '../../../storage/kv/directory/change-journal.ts';
import { Miss } from '../../../storage/kv/read/cold-reads.ts';
import { queueKey } from '../../../storage/kv/queue/queue-keys.ts';
import { atomic } from '../../support/storage/kv-fixture.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { DamagedRecordError } from '../../../storage/errors.ts';

type Link = {
  readonly handlers: DispatchHandlers;
  readonly leader: string;
  readonly sent: DispatchRequest[];
  isOpen: boolean;
};

const options = {
  slot: 0,
  topic: '',
  inFlightMax: 3,
  claimMs: 1000,
  wanted: Infinity,
  held: [],
  onUpdate: () => undefined,
};
const keys = [1, 2, 3].map((position) =>
  queueKey({ slot: 0, deadlineMs: 5, versionstamp: new Uint8Array(10), position }),
);
const deliveries = keys.map((key) => encodeDelivery({ key, attempts: 0 }));

let clock: ManualClock;
let links: Link[];
let leadership: {
  role: string;
  term: ReturnType<typeof asTerm>;
  leader: ReturnType<typeof asNodeId> | undefined;
};
let changes: QueueChanges;
let applied: number;
/** Sets the applied index, and ends the hub's wait for it. */
let arrive: (upTo: number) => void;
let hub: QueueHub;
let catalog: ChangeJournal;
let holds: () => boolean;
let attempt: (read: () => unknown) => unknown;

beforeEach(() => {
  clock = new ManualClock();
  links = [];
  leadership = { role: 'follower', term: asTerm(1), leader: asNodeId('00000000000000a2') };
  changes = new QueueChanges();
  applied = 100;
  holds = () => true;
  attempt = (read) => read();
  catalog = Object.assign(new ChangeJournal(), {
    slots: { ownerOf: (slot) => (slot === 7 ? 3 : slot) },
  });
  hub = new QueueHub({
    clock,
    leaseOf: () => undefined,
    gateway: {
      state: {
        get appliedIndex() {
          return asLogIndex(applied);
        },
        attempt: (read) => attempt(read),
        mustAwaitReclaim: () => false,
        findBlob: () => undefined,
        readBlobChunk: () => undefined,
        get: () => undefined,
        findList: () => undefined,
        hasDeadlines: false,
        isLive: () => true,
        indexProgress: () => expect.unreachable(),
        trackedRanges: () => expect.unreachable(),
        touchesOf: () => ({ keys: [], spans: [] }),
        viewFor: () => {
          throw new Error('unexpected call');
        },
        view: () => {
          throw new Error('unexpected call');
        },
      },
      whenApplied: async () =>
        await new Promise((resolve) => {
          arrive = (upTo) => {
            applied = upTo;
            resolve(true);
          };
        }),
    },
    changes,
    holds: () => holds(),
    dispatcher: {
      open: () => undefined,
      check: () => undefined,
      onChanged: () => undefined,
      onCatalogChanged: () => undefined,
      stop: () => undefined,
    },
    connect: (leader, handlers) => {
      const link: Link = { handlers, leader, sent: [], isOpen: true };
      links.push(link);
      return {
        send: (requests) => link.sent.push(...requests),
        close: () => {
          link.isOpen = false;
        },
      };
    },
    leadership: () => leadership,
    catalog: () => catalog,
  });
});

function handOut(consumer: number, some: readonly Uint8Array[], appliedIndex = 1): void {
  const event = { kind: 'handOut', consumer, deliveries: some } as const;
  links.at(-1)?.handlers.onEvent({ ...event, appliedIndex: asLogIndex(appliedIndex) });
}

function settle(key: string): void {
  changes.onApplied({ ...atomic({}), acknowledgements: [] }, new Map([[key, undefined]]));
}

test('a new leader receives each consumer with its deliveries and credit', () => {
  const consumer = hub.begin(options);
  handOut(consumer.id, deliveries.slice(0, 2));
  leadership = { ...leadership, term: asTerm(2), leader: asNodeId('00000000000000a3') };
  hub.onEvent();
  expect(links.map(({ leader, isOpen }) => [leader, isOpen])).toEqual([
    ['00000000000000a2', false],
    ['00000000000000a3', true],
  ]);
  const { onUpdate, inFlightMax, wanted, ...earlier } = options;
  expect([onUpdate(), inFlightMax, wanted]).toEqual([undefined, 3, Infinity]);
  expect(links[1]?.sent).toEqual([
    {
      kind: 'start',
      consumer: consumer.id,
      readyCount: 0,
      ...earlier,
      held: deliveries.slice(0, 2),
    },
    { kind: 'grant', consumer: consumer.id, count: 1 },
  ]);
});

test('a new leader is granted only the requested messages that have not arrived', () => {
  const consumer = hub.begin({ ...options, wanted: 2 });
  handOut(consumer.id, deliveries.slice(0, 1));
  leadership = { ...leadership, term: asTerm(2) };
  hub.onEvent();
  expect(links[1]?.sent.at(-1)).toEqual({ kind: 'grant', consumer: consumer.id, count: 1 });
  hub.want(consumer, 0);
  leadership = { ...leadership, term: asTerm(3) };
  hub.onEvent();
  expect(links[2]?.sent.map(({ kind }) => kind)).toEqual(['start']);
});

test('a message settled elsewhere frees capacity for another', () => {
  const consumer = hub.begin(options);
  handOut(consumer.id, deliveries);
  expect(consumer.next()?.key).toBe(keys[0]);
  const earlier = links[0]?.sent.length;
  settle(keys[0] ?? '');
  settle(keys[1] ?? '');
  expect(links[0]?.sent.slice(earlier)).toEqual([
    { kind: 'grant', consumer: consumer.id, count: 1 },
    { kind: 'grant', consumer: consumer.id, count: 1 },
  ]);
  // The client is notified of the message that it received, and never sees the other.
  expect(consumer.takeLapsed()).toEqual([deliveries[0]]);
  expect(consumer.next()?.key).toBe(keys[2]);
  expect(consumer.next()).toBeUndefined();
});

test('a message is delivered once this node has applied it, unless the link has changed by then', async () => {
  const consumer = hub.begin(options);
  handOut(consumer.id, deliveries.slice(0, 1), 101);
  expect(consumer.next()).toBeUndefined();
  arrive(101);
  await clock.run();
  expect(consumer.next()?.key).toBe(keys[0]);
  handOut(consumer.id, deliveries.slice(1, 2), 102);
  links[0]?.handlers.onEnd();
  await clock.advance(50);
  arrive(102);
  await clock.run();
  expect(consumer.next()).toBeUndefined();
  expect(links).toHaveLength(2);
});

test('an extension is resent until a leader responds or the deadline passes', async () => {
  const deadline = asMonotonicMs(clock.monotonic() + 1000);
  const extended = hub.extend(0, deliveries, deadline);
  links[0]?.handlers.onEnd();
  await clock.advance(50);
  const [resent] = links[1]?.sent ?? [];
  const request = resent?.kind === 'extend' ? resent.request : 0;
  links[1]?.handlers.onEvent({ kind: 'extended', request, failed: [2] });
  expect(await extended).toEqual([2]);
  const timedOut = hub.extend(0, deliveries, deadline);
  await Promise.all([expect(timedOut).rejects.toThrow(NoLeaderError), clock.advance(1000)]);
});

test('the consumers of a node may hold 100000 messages in total', () => {
  const all = Array.from({ length: 100 }, () => hub.begin({ ...options, inFlightMax: 1000 }));
  expect(() => hub.begin(options)).toThrow(OverloadedError);
  for (const consumer of all.slice(0, 1)) hub.end(consumer, false);
  expect(() => hub.begin(options)).not.toThrow();
});

test('consumers are woken to fail over after ten seconds without a leader', async () => {
  let updateCount = 0;
  hub.begin({
    ...options,
    onUpdate: () => {
      updateCount += 1;
    },
  });
  const known = leadership;
  hub.onEvent();
  await clock.advance(20_000);
  expect(hub.shouldFailOver).toBe(false);
  leadership = { ...known, leader: undefined };
  hub.onEvent();
  await clock.advance(9000);
  // A failed election does not restart the timer.
  leadership = { ...leadership, term: asTerm(2) };
  hub.onEvent();
  expect(hub.shouldFailOver).toBe(false);
  const before = updateCount;
  await clock.advance(1000);
  expect([hub.shouldFailOver, updateCount]).toEqual([true, before + 1]);
  leadership = known;
  hub.onEvent();
  expect(hub.shouldFailOver).toBe(false);
});

test('a node that lags far behind delivers its messages once it catches up', async () => {
  const consumer = hub.begin(options);
  handOut(consumer.id, deliveries.slice(0, 1), 101);
  arrive(99);
  await clock.run();
  expect(consumer.next()).toBeUndefined();
  arrive(101);
  await clock.run();
  expect(consumer.next()?.key).toBe(keys[0]);
});

test('cancelling returns the unread messages and those in transit', () => {
  const consumer = hub.begin(options);
  handOut(consumer.id, deliveries.slice(0, 2));
  expect(consumer.next()?.key).toBe(keys[0]);
  const earlier = links[0]?.sent.length;
  hub.want(consumer, 0);
  handOut(consumer.id, deliveries.slice(2));
  const giveBack = { kind: 'giveBack', consumer: consumer.id } as const;
  expect(links[0]?.sent.slice(earlier)).toEqual([
    { kind: 'grant', consumer: consumer.id, count: 0 },
    { ...giveBack, deliveries: deliveries.slice(1, 2) },
    { ...giveBack, deliveries: deliveries.slice(2) },
  ]);
  hub.giveBack(consumer, deliveries.slice(0, 1));
  expect(links[0]?.sent.at(-1)).toEqual({ ...giveBack, deliveries: deliveries.slice(0, 1) });
  expect(hub.load).toEqual({ consumers: 1, messages: 0 });
});

test('ending a consumer reports the deliveries that reached its client', () => {
  const consumer = hub.begin({ ...options, held: deliveries.slice(0, 1) });
  expect(links[0]?.sent[0]).toMatchObject({ kind: 'start', held: deliveries.slice(0, 1) });
  handOut(consumer.id, deliveries.slice(1));
  consumer.next();
  hub.end(consumer, true);
  const given = deliveries.slice(0, 2);
  const end = { kind: 'end', consumer: consumer.id, given, isMoving: true };
  expect(links[0]?.sent.at(-1)).toEqual(end);
});

test.each([
  ['consumers', 10_000, 1],
  ['claims', 100, 1000],
])('a database that has all the %s it may leaves room for another', (_, count, inFlightMax) => {
  const begin = (slot: number) => hub.begin({ ...options, slot, inFlightMax });
  for (let at = 0; at < count; at += 1) begin(0);
  expect(() => begin(0)).toThrow('this database is at its share');
  hub.end(begin(1), false);
  expect([hub.consumerCountOf(0), hub.consumerCountOf(1)]).toEqual([count, 0]);
});

test('a database that has all the extensions it may leaves room for another', async () => {
  const deadline = asMonotonicMs(clock.monotonic() + 1000);
  const extend = async (slot: number) => await hub.extend(slot, deliveries, deadline);
  for (let count = 0; count < 10_000; count += 1) void extend(0);
  await expect(extend(0)).rejects.toThrow('this database is at its share');
  const other = extend(1);
  links[0]?.handlers.onEvent({ kind: 'extended', request: 10_001, failed: [] });
  expect(await other).toEqual([]);
});

test("a change of a replaced database wakes the consumers of that database's slot", () => {
  let updates = 0;
  const consumer = hub.begin({ ...options, slot: 7, onUpdate: () => (updates += 1) });
  for (const [database, expected] of [
    [7, 0],
    [3, 1],
  ]) {
    catalog.add(database);
    hub.onApplied();
    expect(updates).toBe(expected);
  }
  expect([...hub.databases]).toEqual([3]);
  hub.end(consumer, false);
  expect([...hub.databases]).toEqual([]);
});

test("a hand-out waits for the disk in the turns of its database, not of its slot's number", () => {
  const consumer = hub.begin({ ...options, slot: 7 });
  const charged: number[] = [];
  const miss = new Miss(
    () => true,
    async ({ database }) => void charged.push(database),
  );
  attempt = () => miss;
  handOut(consumer.id, deliveries.slice(0, 1));
  expect(charged).toEqual([3]);
});

test('a message whose record is damaged reaches its consumer after the repair', async () => {
  const consumer = hub.begin(options);
  const repair = Promise.resolve(true);
  holds = () => {
    holds = () => true;
    throw new DamagedRecordError('q', repair);
  };
  handOut(consumer.id, deliveries.slice(0, 1));
  expect(consumer.next()).toBeUndefined();
  await repair;
  expect(consumer.next()?.key).toBe(keys[0]);
});

test('the consumers of a replaced database count for that database, not for its slot', () => {
  hub.begin({ ...options, slot: 7 });
  expect([hub.consumerCountOf(3), hub.consumerCountOf(7)]).toEqual([1, 0]);
});
