/**
 * A lease holder against a second state machine that applies every entry at once. Any index up to the end of the log
 * may be the commit index, so a result must be right at each one from the holder's applied index on (G-6, G-7).
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { asLogIndex, asWallMs } from '../../../base/brand.ts';
import { encodeDelivery, readMessages, type Command } from '../../../storage/index.ts';
import {
  encodeKey,
  formatVersionstamp,
  inlineBlob,
  versionstampAt,
} from '../../../api/model/index.ts';
import type { Mutation } from '../../../api/model/index.ts';
import { uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { DrivenMachine, term } from '../../support/storage/driven-machine.ts';
import { atomic, bytesValue, u64 } from '../../support/storage/kv-fixture.ts';
import { LeaseHolder, WouldWait } from './lease-holder.ts';

const keys = [
  encodeKey(['a']),
  encodeKey(['a', inlineBlob.chunkPart, 0]),
  encodeKey(['b']),
  encodeKey(['c']),
  encodeKey(['d']),
];
const key = fc.constantFrom(...keys);
const stamped = fc
  .integer({ min: 3, max: 12 })
  .map((index) => encodeKey(['b', formatVersionstamp(versionstampAt(asLogIndex(index)))]));
const bound = fc.oneof(key, fc.constantFrom(Buffer.of(0), Buffer.of(0xff)));
const database = fc.constantFrom(0, 0, 0, 1);
const expiry = fc.option(
  fc.nat(30).map((ms) => ({ kind: 'in', ms }) as const),
  { nil: undefined, freq: 2 },
);
const value = fc.constant(bytesValue(1));
const kind = <const T extends string>(...kinds: T[]): fc.Arbitrary<T> => fc.constantFrom(...kinds);
const plain = { noNullPrototype: true };

const mutation = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: kind('set'), key, value, expiry }, plain) },
  fc.record({ kind: kind('setVersionstampedKey'), key, value }, plain),
  fc.record({ kind: kind('delete'), key }, plain),
  fc.record({ kind: kind('max'), key, value: fc.constant(u64(2n)) }, plain),
  fc.record({ kind: kind('setExpiry'), key, expiry }, plain),
  fc.record({ kind: kind('deleteRange'), key, end: bound }, plain),
) as fc.Arbitrary<Mutation>;

const step = fc.record({
  laterMs: fc.constantFrom(0, 0, 5, 20),
  database,
  action: fc.oneof(
    { weight: 5, arbitrary: fc.array(mutation, { maxLength: 2 }) },
    { weight: 5, arbitrary: kind('inlineBlob', 'blob', 'batch', 'enqueue', 'reject', 'cleanUp') },
    kind('reject', 'cleanUp', 'drop'),
  ),
  key,
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

const read = fc.record({
  database,
  query: fc.oneof(
    fc.array(fc.oneof({ weight: 4, arbitrary: key }, stamped), { minLength: 1, maxLength: 2 }),
    fc.record({
      start: fc.constantFrom(Buffer.of(0), ...keys.slice(0, 3)),
      end: fc.constantFrom(Buffer.of(0xff), ...keys.slice(3)),
      limit: fc.nat(3),
      reverse: fc.boolean(),
      // Such a list is never cached.
      withExpiry: fc.boolean(),
    }),
  ),
});
type Read = typeof read extends fc.Arbitrary<infer T> ? T : never;

const sets = (count: number) =>
  keys.slice(0, count).map((each) => ({ kind: 'set', key: each, value: u64(1n) }) as const);

async function commandsOf(leader: DrivenMachine, given: Step): Promise<readonly Command[]> {
  const { database: number, action, key: target } = given;
  const commit = (mutations: readonly Mutation[]) => atomic({ database: number, mutations });
  switch (action) {
    case 'inlineBlob':
      return [commit(sets(2))];
    case 'batch':
      return [{ ...commit(sets(4).slice(2)), areSeparate: true }];
    case 'blob': {
      const blob = leader.machine.lastApplied + 1;
      const store = commit([{ kind: 'setBlob', key: target, blob, bytes: 0 }]);
      return [{ kind: 'beginBlob', database: number }, store];
    }
    case 'enqueue': {
      const message = { payload: Buffer.of(1), deadlineMs: 0, delayMs: 0 };
      const backoffMs = given.laterMs === 5 ? [1] : [];
      return [
        { ...commit([]), enqueues: [{ ...message, backoffMs, keysIfUndelivered: [target] }] },
      ];
    }
    case 'reject': {
      const view = leader.machine.openView();
      const page = { countMax: 2, bytesMax: Infinity };
      const { items } = await readMessages(view, { slot: number, topic: '' }, page);
      view.close();
      const deliveries = items.flatMap((item) =>
        [0, 1].map((attempts) => encodeDelivery({ key: item.key, attempts })),
      );
      const current = deliveries.filter((_, at) => at % 2 === (given.laterMs === 5 ? 1 : 0));
      return [
        given.laterMs === 20
          ? { kind: 'rejectMessages', term, slot: number, deliveries: current }
          : { kind: 'settleMessages', database: number, acknowledge: [], reject: current },
      ];
    }
    case 'drop':
      return [{ kind: 'dropDatabase', id: uuidOf(1) }];
    case 'cleanUp':
      return await leader.findCleanup();
    default:
      return [commit(action)];
  }
}

async function resultOf(node: LeaseHolder, { database: number, query }: Read): Promise<string> {
  const entries = Array.isArray(query)
    ? (await node.get(query, number)).entries
    : await node.list(query, number);
  return JSON.stringify([node.gateway.state.isLive(number), entries]);
}

/** Appends the steps to the holder's log. Returns the result of each read at each index. */
async function record(holder: LeaseHolder, steps: readonly Step[], reads: readonly Read[]) {
  const leader = await DrivenMachine.open();
  const reference = new LeaseHolder(leader.machine);
  const results: string[][] = [];
  const apply = async (command: Command) => {
    leader.apply(command);
    holder.now = asWallMs(leader.now);
    const found: string[] = [];
    for (const each of reads) found.push(await resultOf(reference, each));
    results[holder.append(command)] = found;
  };
  await apply({ kind: 'createDatabase', id: uuidOf(1), name: 'other' });
  for (const each of steps) {
    leader.now += each.laterMs;
    for (const command of await commandsOf(leader, each)) await apply(command);
  }
  return results;
}

test('a read under a read lease has the result that it would have after each unapplied entry', async () => {
  const seen = { atOnce: 0, waited: 0 };
  const property = fc.property(
    fc.array(step, { minLength: 4, maxLength: 12 }),
    fc.array(read, { minLength: 4, maxLength: 4 }),
    fc.integer({ min: 1, max: 4 }),
    async (steps, reads, lag) => {
      const holder = await LeaseHolder.open();
      const results = await record(holder, steps, reads);
      const log = holder.unapplied.splice(0);
      const check = async (number: number, each: Read) => {
        const result = await resultOf(holder, each);
        const { lastApplied } = holder.machine;
        const possible = results.slice(lastApplied, lastApplied + holder.unapplied.length + 1);
        expect(possible.map((found) => found[number])).toEqual(possible.map(() => result));
      };
      for (const entry of log) {
        holder.unapplied.push(entry);
        holder.applyUpTo(Math.max(2, entry.index - lag));
        holder.onWait = 'throw';
        for (const [number, each] of reads.entries()) {
          await check(number, each).then(
            () => (seen.atOnce += Math.sign(holder.unapplied.length)),
            (error: unknown) => {
              if (!(error instanceof WouldWait)) throw error;
              seen.waited += 1;
            },
          );
        }
        holder.onWait = 'apply';
        // Now and then a read waits, which moves the applied index.
        const waiting = reads[entry.index % 8];
        if (waiting !== undefined && entry.index % 3 === 0) await check(entry.index % 8, waiting);
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 250 });
  expect(Math.min(seen.atOnce, seen.waited)).toBeGreaterThan(1000);
});
