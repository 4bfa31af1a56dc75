import { expect, test } from 'vitest';
import { asTerm, asWallMs } from '../../../base/brand.ts';
import type { Term } from '../../../base/brand.ts';
import { Scheduler } from '../../../base/scheduler.ts';
import type { Entry } from '../../../raft/core/types.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { decodeCommand, encodeCommand } from '../../../storage/kv/command-codec.ts';
import { Sweeper } from '../../../storage/kv/sweeper.ts';
import { diskBudget } from '../../../storage/space/disk-budget.ts';
import { startSweepers } from '../../../storage/kv/sweepers.ts';
import { DrivenMachine } from '../../support/storage/driven-machine.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../support/storage/kv-fixture.ts';
import { ManualClock } from '../../support/manual-clock.ts';

type Proposed = {
  readonly term: Term;
  readonly command: Uint8Array;
  readonly settle: () => void;
};

/** A sweeper on a node that the test controls. */
function makeSweeper(intervalMs = 1000) {
  const clock = new ManualClock();
  const node: {
    term: number | undefined;
    isDue: boolean;
    progress?: number;
    failure?: Error;
    /** The duration of a poll. */
    wait?: Promise<void>;
  } = { term: 3, isDue: true };
  const proposed: Proposed[] = [];
  const failures: unknown[] = [];
  const paces: number[] = [];
  const scheduler = new Scheduler({ clock, onFatal: (error) => failures.push(error) });
  const sweeper = new Sweeper(
    {
      name: 'sessions',
      intervalMs,
      lateMsMax: 1000,
      progress: () => node.progress ?? 0,
      find: async (_wall, term, pace) => {
        paces.push(pace);
        await node.wait;
        if (node.failure !== undefined) throw node.failure;
        return node.isDue
          ? { commands: [{ kind: 'sweepSessions', term }], count: 1, isLast: false }
          : undefined;
      },
    },
    {
      clock,
      scheduler,
      leaderTerm: () => (node.term === undefined ? undefined : asTerm(node.term)),
      propose: (term, command, settle) => proposed.push({ term, command, settle }),
    },
  );
  return { paces, scheduler, clock, node, proposed, sweeper, failures };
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

test('steps grow while work is left over, and shrink once it is done', async () => {
  const { clock, node, proposed, paces, scheduler } = makeSweeper();
  for (node.progress = 0; node.progress < 6; node.progress += 1) {
    await clock.advance(250);
    proposed.at(-1)?.settle();
  }
  expect([paces[0], paces.at(-1)]).toEqual([1, 8]);
  expect(scheduler.backlogs).toMatchObject([{ amount: 1.5, ratio: 1.5 }]);
  node.isDue = false;
  await clock.advance(2000);
  expect(paces.at(-1)).toBe(1);
  expect(scheduler.backlogs).toMatchObject([{ amount: 0, behindMs: 0 }]);
});

test('a proposal that never settles does not delay the stop', async () => {
  const { clock, proposed, sweeper } = makeSweeper();
  await clock.advance(1000);
  await sweeper.stop();
  expect(proposed).toHaveLength(1);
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
  const { clock, node, proposed } = makeSweeper(100);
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

test('an expiry does not wait for the commit of earlier ones, and a lost one is proposed again', async () => {
  const clock = new ManualClock();
  const driven = await DrivenMachine.open();
  const start = Math.max(clock.wall(), driven.now);
  clock.jump(start - clock.wall());
  for (let number = 1; number <= 12; number += 1)
    driven.commit({
      ...setOf([number], bytesValue(1)),
      expiry: { kind: 'at', ms: start + 200 * number },
    });
  const proposed: Proposed[] = [];
  const sweepers = startSweepers(driven.machine, {
    clock,
    scheduler: new Scheduler({ clock, onFatal: (error) => expect.unreachable(String(error)) }),
    budget: () => diskBudget(Infinity),
    leaderTerm: () => asTerm(1),
    propose: (term, command, settle) => proposed.push({ term, command, settle }),
  });
  await clock.advance(3000);
  expect(proposed).toHaveLength(8);
  proposed[0]?.settle();
  await clock.advance(100);
  expect(proposed.map(({ command }) => decodeCommand(command))[8]).toHaveProperty(
    'indexKeys.length',
    5,
  );
  await sweepers.stop();
});
