import { expect, test } from 'vitest';
import type { MembershipChange } from '../../../../raft/core/membership/membership-change.ts';
import { CoreCluster, idOf, numberOf } from '../../../support/raft/core-cluster.ts';
import { seededRandom } from '../../../support/seeded-random.ts';

const timeoutMs = 500;
const regions = ['us', 'us', 'eu', 'eu', 'asia'];

/** Five voters in `regions`, of which n5 leads. */
class World {
  /** The targets of transfers to a preferred region. */
  readonly moves: number[] = [];
  readonly cluster = new CoreCluster({
    voters: regions.length,
    config: { heartbeatMs: 100, pauseSuspectMs: 250 },
    random: seededRandom,
    observe: (happening) => {
      if (happening.kind !== 'event' || happening.event.kind !== 'transferToPreferred') return;
      this.moves.push(numberOf(happening.event.target));
    },
  });

  constructor() {
    for (const { number } of this.cluster.nodes) this.cluster.start(number);
    this.pass(5);
    this.transfer(5);
    const locations = new Map(regions.map((region, at) => [idOf(at + 1), { region }]));
    this.#change({ kind: 'setLocations', locations });
  }

  /** The leader of the latest term; 0 if there is none. */
  get leader(): number {
    const leading = this.cluster.nodes.filter(({ core }) => core?.role === 'leader');
    return leading.toSorted((a, b) => (b.core?.term ?? 0) - (a.core?.term ?? 0))[0]?.number ?? 0;
  }

  get region(): string | undefined {
    return regions[this.leader - 1];
  }

  pass(timeouts: number): void {
    this.cluster.advance(timeouts * timeoutMs, () => this.cluster.deliverAll());
  }

  prefer(...leaderRegions: string[]): void {
    this.#change({ kind: 'setPlacement', leaderRegions });
  }

  transfer(target?: number): void {
    this.cluster.transfer(this.leader, target);
    this.pass(1);
  }

  cutOff(...numbers: number[]): void {
    for (const inside of numbers) {
      for (const { number } of this.cluster.nodes) {
        this.cluster.partition(inside, number);
        this.cluster.partition(number, inside);
      }
    }
  }

  #change(change: MembershipChange): void {
    const { cluster, leader } = this;
    const now = cluster.localTime(cluster.node(leader));
    const basedOn = cluster.coreOf(leader).status(now).membershipIndex;
    const result = cluster.changeMembership(leader, { basedOn, change });
    if (result.kind !== 'appended') throw new Error(JSON.stringify(result));
    cluster.deliverAll();
  }
}

/** Leadership has moved to us, which is preferred to eu. */
function settled(): World {
  const world = new World();
  world.prefer('us', 'eu');
  world.pass(3);
  world.moves.length = 0;
  return world;
}

test('without a preference the leader stays', () => {
  const world = new World();
  world.pass(30);
  expect([world.leader, world.moves]).toEqual([5, []]);
});

test('a new preference moves the leader promptly, once, and straight to the best region', () => {
  const world = new World();
  world.prefer('us', 'eu');
  world.pass(3);
  expect(world.region).toBe('us');
  world.pass(30);
  expect(world.moves).toHaveLength(1);
  world.prefer('eu');
  world.pass(3);
  expect(world.region).toBe('eu');
});

test('the second region leads while the first is lost, and hands back after a stable period', () => {
  const world = settled();
  world.cutOff(1, 2);
  world.pass(16);
  expect(world.region).toBe('eu');
  world.cluster.healAll();
  world.pass(9);
  expect(world.region).toBe('eu');
  world.pass(3);
  expect(world.region).toBe('us');
});

test('a manual transfer out of the region is undone, unless the preference is dropped', () => {
  const world = settled();
  world.transfer(3);
  world.pass(8);
  expect(world.leader).toBe(3);
  world.pass(3);
  expect(world.region).toBe('us');
  world.prefer();
  world.transfer(3);
  world.pass(50);
  expect(world.leader).toBe(3);
});

test('a flapping link stops moving the leader, which returns once the link is stable', () => {
  const world = settled();
  world.prefer('us');
  const flap = (times: number): void => {
    for (let done = 0; done < times; done += 1) {
      world.cutOff(1, 2);
      world.pass(5);
      world.cluster.healAll();
      world.pass(15);
    }
  };
  flap(6);
  // Each of the three other voters tries at most once.
  expect(world.moves.length).toBeGreaterThan(0);
  expect(world.moves.length).toBeLessThanOrEqual(3);
  world.moves.length = 0;
  flap(4);
  expect(world.moves).toEqual([]);
  world.pass(10);
  expect(world.region).toBe('us');
});

test('failed attempts are spaced ever wider, although each ends a term', () => {
  const world = new World();
  world.cutOff(2);
  // n1 responds to the leader, but TimeoutNow never reaches it.
  const deliver = (): void => {
    const queued = world.cluster.queued(5, 1);
    const at = queued.findIndex(({ message }) => message.kind === 'timeoutNow');
    if (at !== -1) world.cluster.take(5, 1, at);
    world.cluster.deliverAll();
  };
  world.prefer('us');
  world.cluster.advance(80 * timeoutMs, deliver);
  // After 2, 10, 20 and 40 more election timeouts.
  expect([world.leader, world.moves]).toEqual([5, [1, 1, 1, 1]]);
});

const faults: [string, (cluster: CoreCluster, number: number, isOn: boolean) => void][] = [
  ['low disk space', (cluster, number, isOn) => cluster.coreOf(number).onDiskSpace(isOn)],
  [
    'a skewed clock',
    (cluster, number, isOn) => {
      cluster.node(number).wallOffset = isOn ? 60_000 : 0;
    },
  ],
];

test.each(faults)('a region with %s gives leadership to the next, and waits', (_name, set) => {
  const world = settled();
  for (const number of [1, 2]) set(world.cluster, number, true);
  world.pass(50);
  expect([world.region, world.moves]).toEqual(['eu', []]);
  set(world.cluster, 2, false);
  world.pass(12);
  expect([world.leader, world.moves]).toEqual([2, [2]]);
});

test('a voter that does not apply its entries is passed over', () => {
  const world = new World();
  for (const number of [1, 2]) world.cluster.node(number).isHoldingApplies = true;
  world.prefer('us');
  world.pass(30);
  expect(world.leader).toBe(5);
  world.cluster.node(2).isHoldingApplies = false;
  world.cluster.finishApplies(2);
  world.pass(12);
  expect(world.leader).toBe(2);
});

test('a transfer without a target, as at shutdown, stays in the best region that has a voter left', () => {
  const world = new World();
  world.prefer('eu', 'asia');
  world.pass(4);
  const first = world.leader;
  world.transfer();
  expect([first, world.leader].toSorted((a, b) => a - b)).toEqual([3, 4]);
  world.cluster.crash(first);
  world.pass(2);
  world.transfer();
  expect(world.leader).toBe(5);
});
