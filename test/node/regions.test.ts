import { expect, test } from 'vitest';
import type { NodeId } from '../../base/brand.ts';
import { Regions } from '../../node/regions.ts';
import type { Location, Membership } from '../../raft/index.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { idOf, memberOf, numberOf } from '../support/raft/core-cluster.ts';
import { LineLogger } from '../support/rpc/peer-nodes.ts';

/** The first three are voters. */
function cluster(...locations: readonly Location[]): Membership {
  const members = new Map(
    locations.map((own, at) => [idOf(at + 1), { ...memberOf(at + 1), ...own }]),
  );
  const ids = [...members.keys()];
  return { voters: ids.slice(0, 3), learners: ids.slice(3), members };
}

const plain = cluster({}, {}, {});
const spread = cluster(...['us', 'us', 'eu', 'eu', 'asia', 'asia'].map((region) => ({ region })));

function setUp(membership: Membership, number = 1, location: Location = {}) {
  const clock = new ManualClock();
  const logger = new LineLogger();
  const state = {
    membership,
    isLeader: false,
    /** By node number. */
    roundTripsMs: new Map<number, number>(),
    measured: undefined as readonly number[] | undefined,
    announced: [] as [NodeId, Location][],
  };
  const regions = new Regions(
    { nodeId: idOf(number), location, electionTimeoutMs: 500 },
    {
      clock,
      logger,
      membership: () => state.membership,
      isLeader: () => state.isLeader,
      roundTrips: {
        measure: (peers) => void (state.measured = peers.map(numberOf)),
        of: (peer) => state.roundTripsMs.get(numberOf(peer)),
      },
      locations: { onAnnounced: (...announced) => void state.announced.push(announced) },
    },
  );
  regions.wake();
  return { clock, logger, state, regions };
}

test('nothing runs until a member has a region, or after the last has lost it', async () => {
  const { clock, state, regions } = setUp(plain);
  await clock.advance(3000);
  expect([state.measured, state.announced]).toEqual([undefined, []]);
  state.membership = cluster({}, { zone: 'a' }, {});
  regions.wake();
  regions.wake();
  await clock.advance(1000);
  expect([state.measured, state.announced.length]).toEqual([[2, 3], 2]);
  state.membership = plain;
  await clock.advance(3000);
  expect([state.measured, state.announced.length]).toEqual([[], 2]);
});

test('a node announces its region before the membership has any, until it closes', async () => {
  const { clock, state, regions } = setUp(plain, 2, { region: 'eu' });
  await clock.advance(0);
  expect(state.measured).toEqual([1, 3]);
  regions.close();
  await clock.advance(3000);
  expect([state.measured, state.announced]).toEqual([[], [[idOf(2), { region: 'eu' }]]]);
});

test.each([
  { number: 1, isLeader: true, measured: [2, 3, 4, 5, 6] },
  { number: 1, isLeader: false, measured: [2, 3, 5] },
  { number: 5, isLeader: false, measured: [1, 2, 3] },
  { number: 6, isLeader: false, measured: [1, 2, 3, 5] },
  { number: 7, isLeader: false, measured: [] },
])('n$number measures $measured', async ({ number, isLeader, measured }) => {
  const { clock, state } = setUp(spread, number);
  state.isLeader = isLeader;
  await clock.advance(0);
  expect(state.measured).toEqual(measured);
});

test('the leader warns of a short election timeout once it lasts, and then rarely', async () => {
  const { clock, logger, state } = setUp(spread);
  state.roundTripsMs.set(3, 190);
  await clock.advance(20_000);
  state.isLeader = true;
  await clock.advance(9000);
  expect(logger.lines).toEqual([]);
  await clock.advance(590_000);
  expect(logger.lines).toEqual([expect.stringContaining('--election-timeout 600ms or more')]);
  await clock.advance(20_000);
  expect(logger.lines).toHaveLength(2);
});

test('a distant learner matters only if it may hold a read lease', async () => {
  const { clock, logger, state } = setUp(spread);
  state.isLeader = true;
  state.roundTripsMs.set(3, 90).set(6, 190);
  await clock.advance(20_000);
  expect(logger.lines).toEqual([]);
  state.membership = { ...spread, placement: { leaderRegions: [], readLeaseRegions: ['asia'] } };
  await clock.advance(20_000);
  expect(logger.lines).toEqual([expect.stringContaining('--election-timeout 800ms or more')]);
});
