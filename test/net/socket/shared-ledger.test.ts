import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { localLedger, OwnerQuotas, SharedLedger } from '../../../net/index.ts';
import { grpcBounds } from '../../../rpc/grpc/server.ts';

const limit = 1000;
const parties = [0, 1].flatMap((database) =>
  [undefined, 'ada', 'bob'].map((user) => ({ database, user })),
);

function open(ledger) {
  const pool = { bounds: { ...grpcBounds, callsMax: limit }, load: ledger.load('all') };
  const quotas = new OwnerQuotas(pool, undefined, ledger);
  const share = ledger.share(limit);
  return {
    ledger,
    add(party, amount) {
      quotas.of(party).load.calls += amount;
      share.add(party.database, amount, party.user);
    },
    describe: () =>
      parties.map((party) => {
        const { load, bounds } = quotas.of(party);
        return [load.calls, bounds.callsMax, share.hasRoom(party.database, 200, party.user)];
      }),
  };
}

function openThreads(length) {
  const memory = SharedLedger.allocate(length, Buffer.of(1));
  return Array.from({ length }, (_, thread) => open(new SharedLedger(memory, thread)));
}

test('threads together have the shares of one server, also after one of them has failed', async () => {
  const use = fc.tuple(fc.nat(2), fc.constantFrom(...parties), fc.integer({ min: 1, max: 300 }));
  const property = fc.property(fc.array(use), (uses) => {
    const threads = openThreads(3);
    const alone = open(localLedger);
    for (const [thread, party, amount] of uses) {
      threads[thread].add(party, amount);
      alone.add(party, amount);
    }
    for (const thread of threads) expect(thread.describe()).toEqual(alone.describe());
    threads[0].ledger.clear();
    for (const [thread, party, amount] of uses) if (thread === 0) alone.add(party, -amount);
    expect(threads[1].describe()).toEqual(alone.describe());
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test("an update loses nothing that another thread adds between the update's read and write", () => {
  const [first, second] = openThreads(2).map(({ ledger }) => ledger.load('all'));
  const read = first.calls;
  second.calls += 5;
  first.calls = read + 1;
  expect(first.calls).toBe(6);
});
