import { beforeEach, describe, expect, test } from 'vitest';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import { DivergedError, NoLeaderError, StoppingError, TooStaleError } from '../../../api/errors.ts';
import { LocalReads } from '../../../service/kv/local-reads.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeGateway } from '../../rpc/grpc/fake-gateway.ts';
import type { ReadConsistency } from '../../../service/index.ts';

const deadline = asMonotonicMs(1_000_000);
let gateway = new FakeGateway();
let reads = new LocalReads({ gateway, clock: new ManualClock() });
let discarded: number[] = [];

beforeEach(() => {
  gateway = new FakeGateway();
  gateway.leads = false;
  discarded = [];
  reads = new LocalReads({ gateway, clock: new ManualClock() });
});

/** Reads the applied index, which stands for the state. */
function run(consistency: ReadConsistency): ReturnType<typeof reads.run<number>> {
  return reads.run(consistency, deadline, {
    read: () => gateway.appliedIndex,
    discard: (result) => discarded.push(result),
  });
}

function eventual(bounds: { maxStalenessMs?: number; atLeast?: number }): ReadConsistency {
  const { maxStalenessMs, atLeast } = bounds;
  return {
    kind: 'eventual',
    maxStalenessMs,
    atLeast: atLeast === undefined ? undefined : asLogIndex(atLeast),
  };
}

describe('an eventual read', () => {
  test('is served immediately, with its staleness if known', () => {
    gateway.age = 1234;
    expect(run(eventual({}))).toEqual({ result: 7, stalenessMs: 1234 });
    gateway.age = undefined;
    expect(run(eventual({}))).toEqual({ result: 7, stalenessMs: undefined });
    expect(gateway.barriers).toBe(0);
  });
});

describe('a node that has diverged (H-2)', () => {
  test.each([eventual({}), eventual({ maxStalenessMs: 1e9 }), eventual({ atLeast: 7 })])(
    'serves nothing, whatever its age: %#',
    (consistency) => {
      gateway.age = 0;
      gateway.isDiverged = true;
      expect(() => run(consistency)).toThrow(DivergedError);
    },
  );
});

describe('a node that has lost its state and waits for a snapshot (S-12)', () => {
  test.each([eventual({}), eventual({ maxStalenessMs: 1e9 })])(
    'waits for a read barrier instead of serving its empty state: %#',
    async (consistency) => {
      gateway.age = 0;
      gateway.lacksState = true;
      expect(await run(consistency)).toEqual({ result: 7, stalenessMs: 0 });
      expect(gateway.barriers).toBe(1);
    },
  );
});

describe('a strong read', () => {
  test('on a leader with a lease is served immediately, with staleness 0', () => {
    gateway.leads = true;
    gateway.age = undefined;
    expect(run({ kind: 'strong' })).toEqual({ result: 7, stalenessMs: 0 });
  });

  test('on any other node waits for a permit', async () => {
    expect(await run({ kind: 'strong' })).toEqual({ result: 7, stalenessMs: 0 });
    expect(gateway.barriers).toBe(1);
  });
});

describe('a read of bounded staleness', () => {
  test('is served immediately if the age is at most the bound', () => {
    gateway.age = 200;
    expect(run(eventual({ maxStalenessMs: 200 }))).toEqual({ result: 7, stalenessMs: 200 });
  });

  test.each([200.5, undefined])(
    'discards its result and waits for a barrier if the age is %s',
    async (age) => {
      gateway.age = age;
      gateway.onBarrier = async () => {
        gateway.appliedIndex = 8;
        await Promise.resolve();
      };
      expect(await run(eventual({ maxStalenessMs: 200 }))).toEqual({ result: 8, stalenessMs: 0 });
      expect(discarded).toEqual([7]);
    },
  );

  test.each([
    [1233.5, 'is 1234 ms old at most; 200 ms are allowed'],
    [undefined, 'is of unknown age; 200 ms are allowed'],
  ])('fails with its age, %s, when no leader responds', async (age, message) => {
    gateway.age = age;
    gateway.onBarrier = async () => await Promise.reject(new NoLeaderError());
    const result = Promise.resolve(run(eventual({ maxStalenessMs: 200 })));
    await expect(result).rejects.toThrow(TooStaleError);
    await expect(result).rejects.toThrow(message);
    expect(discarded).toEqual([7]);
  });

  test('passes other errors through', async () => {
    gateway.age = undefined;
    gateway.onBarrier = async () => await Promise.reject(new StoppingError());
    const result = Promise.resolve(run(eventual({ maxStalenessMs: 200 })));
    await expect(result).rejects.toThrow(StoppingError);
  });
});

describe('a read with a minimum versionstamp', () => {
  test('is served immediately if that commit is applied', () => {
    expect(run(eventual({ atLeast: 7 }))).toMatchObject({ result: 7 });
  });

  test('waits until it is applied', async () => {
    gateway.onWait = async (index) => {
      gateway.appliedIndex = index + 2;
      return await Promise.resolve(true);
    };
    expect(await run(eventual({ atLeast: 8 }))).toMatchObject({ result: 10 });
  });

  test('fails with the applied index if the commit is not applied in time', async () => {
    gateway.onWait = async () => await Promise.resolve(false);
    await expect(run(eventual({ atLeast: 8 }))).rejects.toThrow(
      'this node has applied index 7 and did not reach 8',
    );
  });

  test('still honors its staleness bound', async () => {
    gateway.age = 500;
    await run(eventual({ atLeast: 8, maxStalenessMs: 200 }));
    expect(gateway.barriers).toBe(1);
  });
});
