import { expect, test } from 'vitest';
import { asTerm, asWallMs } from '../../../base/brand.ts';
import type { Term } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Entry } from '../../../raft/core/types.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { encodeCommand } from '../../../storage/kv/command-codec.ts';
import { expirySweep, sessionSweep, Sweeper } from '../../../storage/kv/sweeper.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { atomic, entryOf, openMachine } from '../../support/storage/kv-fixture.ts';
import { ManualClock } from '../../support/manual-clock.ts';

type Proposed = {
  readonly term: Term;
  readonly command: Uint8Array;
  readonly settle: () => void;
};

/** A sweeper on a node that the test controls. */
function makeSweeper(options = sessionSweep) {
  const clock = new ManualClock();
  const node: {
    term: number | undefined;
    isDue: boolean;
    failure?: Error;
    /** The duration of a poll. */
    wait?: Promise<void>;
  } = { term: 3, isDue: true };
  const proposed: Proposed[] = [];
  const failures: unknown[] = [];
  const sweeper = Sweeper.start(options, {
    clock,
    logger: silentLogger,
    findWork: async (_wall, term) => {
      await node.wait;
      if (node.failure !== undefined) throw node.failure;
      return node.isDue ? { kind: 'sweepSessions', term } : undefined;
    },
    leaderTerm: () => (node.term === undefined ? undefined : asTerm(node.term)),
    propose: (term, command, settle) => proposed.push({ term, command, settle }),
    onFatal: (error) => failures.push(error),
  });
  return { clock, node, proposed, sweeper, failures };
}

function promiseWithResolver(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  const resolvers: (() => void)[] = [];
  const promise = new Promise<void>((done) => {
    resolvers.push(done);
  });
  return { promise, resolve: () => resolvers[0]?.() };
}

function at(index: number, term: number, nowMs: number): Entry {
  return { ...entryOf(index, atomic({})), term: asTerm(term), stampedAt: asWallMs(nowMs) };
}

test('a leader proposes a sweep in its term within a second, and no other until it settles', async () => {
  const { clock, proposed } = makeSweeper();
  await clock.advance(1000);
  expect(proposed.map(({ term }) => term)).toEqual([3]);
  expect(proposed[0]?.command).toEqual(encodeCommand({ kind: 'sweepSessions', term: asTerm(3) }));
  await clock.advance(10_000);
  expect(proposed).toHaveLength(1);
  proposed[0]?.settle();
  await clock.advance(1000);
  expect(proposed).toHaveLength(2);
});

test('a node proposes nothing if it is not the leader or nothing is due', async () => {
  const { clock, node, proposed } = makeSweeper();
  node.term = undefined;
  await clock.advance(5000);
  node.term = 4;
  node.isDue = false;
  await clock.advance(5000);
  expect(proposed).toHaveLength(0);
  node.isDue = true;
  await clock.advance(1000);
  expect(proposed.map(({ term }) => term)).toEqual([4]);
});

test('a stopped sweeper proposes nothing', async () => {
  const { clock, proposed, sweeper } = makeSweeper();
  await sweeper.stop();
  await sweeper.stop();
  await clock.advance(5000);
  expect(proposed).toHaveLength(0);
});

test('a sweep from a paused and deposed leader has no effect (X-7)', async () => {
  const { clock, proposed } = makeSweeper();
  await clock.advance(1000);
  const decided = proposed[0]?.command ?? new Uint8Array();
  // The old leader stalls before it proposes. Meanwhile term 4 starts and the session is used.
  const machine = await openMachine(new MemoryEngine(), immediateClock);
  const open = { ...at(1, 3, 1000), command: encodeCommand({ kind: 'openSession', ttlMs: 500 }) };
  const late = { ...at(2, 4, 5000), kind: 'internal', command: decided } as const;
  expect(machine.apply([open, late])[1]?.result).toEqual({ kind: 'sessionsSwept', count: 0 });
  const session = { id: 1, seq: 1, ackedUpTo: 0 };
  const used = { ...at(3, 4, 5001), command: encodeCommand({ ...atomic({}), session }) };
  expect(machine.apply([used])[0]?.result?.kind).toBe('committed');
  // In its own term the same command removes the session, so the term check is what saved it.
  const other = await openMachine(new MemoryEngine(), immediateClock);
  const fresh = { ...at(2, 3, 5000), kind: 'internal', command: decided } as const;
  expect(other.apply([open, fresh])[1]?.result).toEqual({ kind: 'sessionsSwept', count: 1 });
  await machine.close();
  await other.close();
});

test('expiry is polled every 100 ms, and again right after a proposal until nothing is due', async () => {
  const { clock, node, proposed, sweeper } = makeSweeper(expirySweep);
  await clock.advance(100);
  expect(proposed).toHaveLength(1);
  proposed[0]?.settle();
  await clock.advance(10);
  expect(proposed).toHaveLength(2);
  // It sweeps at most half of the time, and never pauses longer than the interval.
  await clock.advance(40);
  proposed[1]?.settle();
  await clock.advance(39);
  expect(proposed).toHaveLength(2);
  await clock.advance(1);
  expect(proposed).toHaveLength(3);
  await clock.advance(5000);
  proposed[2]?.settle();
  await clock.advance(100);
  expect(proposed).toHaveLength(4);
  node.isDue = false;
  proposed[3]?.settle();
  await clock.advance(1000);
  expect(proposed).toHaveLength(4);
  await sweeper.stop();
});

test('an unreadable state stops the node, unless it is already stopping', async () => {
  const { clock, node, failures } = makeSweeper();
  node.failure = new Error('damaged');
  await clock.advance(5000);
  expect(failures).toEqual([node.failure]);
  const stopping = makeSweeper();
  stopping.node.failure = new Error('closed');
  void stopping.sweeper.stop();
  await stopping.clock.advance(5000);
  expect(stopping.failures).toEqual([]);
});

test('a sweeper stopped during a poll proposes nothing, and stop waits for the poll', async () => {
  const { clock, node, proposed, sweeper } = makeSweeper();
  const { promise, resolve } = promiseWithResolver();
  node.wait = promise;
  await clock.advance(1000);
  let isStopped = false;
  const stopped = sweeper.stop().then(() => {
    isStopped = true;
  });
  await clock.run();
  expect(isStopped).toBe(false);
  resolve();
  await stopped;
  expect(proposed).toHaveLength(0);
});

test('a command that changes nothing is repeated ever more slowly, until the work is done', async () => {
  const { clock, node, proposed } = makeSweeper(expirySweep);
  let settled = 0;
  const run = async (ms: number) => {
    const before = proposed.length;
    for (let passed = 0; passed < ms; passed += 10) {
      await clock.advance(10);
      for (; settled < proposed.length; settled += 1) proposed[settled]?.settle();
    }
    return proposed.length - before;
  };
  await run(2000);
  expect(await run(3000)).toBe(3);
  node.isDue = false;
  await run(1100);
  node.isDue = true;
  expect(await run(200)).toBeGreaterThan(2);
});
