import { expect, test, vi } from 'vitest';
import type { NodeStatus } from '../../../api/index.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import type { AdminClient } from '../../../client/core/index.ts';
import { isSettled, settlePlacement } from '../../../cmd/up/placement.ts';
import { describeRegions } from '../../../cmd/up/region-screen.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import { placeInRegions, planNodes } from '../../../tools/launcher/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { addressOf, sampleLeader, sampleMembers, sampleStatus } from '../node-status.ts';

const regions = ['us', 'eu', 'asia'];
const everywhere = { leaderRegions: regions, readLeaseRegions: regions };

/** n1 leads in us. `asia` changes the status of n3, or takes it down. */
async function viewOf(placement = everywhere, asia: Partial<NodeStatus> | 'down' = {}) {
  const holdsReadLease = placement.readLeaseRegions.length > 0;
  const statuses = [
    { ...sampleLeader(), region: 'us', membership: { ...sampleMembers().membership, placement } },
    sampleStatus('n2', { region: 'eu', holdsReadLease }),
    ...(asia === 'down' ? [] : [sampleStatus('n3', { region: 'asia', holdsReadLease, ...asia })]),
  ];
  const status = async (endpoint: string) =>
    await (statuses.find(({ name }) => addressOf(name) === endpoint) ??
      Promise.reject(new Error('down')));
  return await viewCluster({ status }, [addressOf('n1')]);
}

function errorOf(code: string): KvorumCallError {
  const fields = {
    code,
    retryable: false,
    outcome: 'not-applied',
    grpcCode: 9,
    endpoint: '',
  } as const;
  return new KvorumCallError(code, fields);
}

/** Runs `settlePlacement` on a clock that runs as fast as it can. */
async function settle(setPlacement: AdminClient['setPlacement']) {
  const clock = new ManualClock();
  const after = clock.after.bind(clock);
  clock.after = (delayMs, callback) => {
    queueMicrotask(() => void clock.advance(delayMs));
    return after(delayMs, callback);
  };
  const deps = { admin: { setPlacement }, view: viewOf, clock, isStopping: () => false };
  return await settlePlacement(everywhere, deps);
}

test('a placement is in effect when the leader and the leases are where it says', async () => {
  const asiaFirst = { ...everywhere, leaderRegions: ['asia', 'us'] };
  const off = { ...everywhere, readLeaseRegions: [] };
  expect(isSettled(await viewOf())).toBe(true);
  expect(isSettled(await viewOf(off))).toBe(true);
  expect(isSettled(await viewOf(asiaFirst, 'down'))).toBe(true);
  expect(isSettled(await viewOf(asiaFirst))).toBe(false);
  expect(isSettled(await viewOf(everywhere, { holdsReadLease: false }))).toBe(false);
  expect(isSettled(await viewOf(off, { holdsReadLease: true }))).toBe(false);
});

test('the placement is retried until the new cluster accepts it', async () => {
  const set = vi.fn<AdminClient['setPlacement']>().mockRejectedValueOnce(errorOf('NO_LEADER'));
  expect(await settle(set)).toBeUndefined();
  expect(set).toHaveBeenCalledTimes(2);
});

test('a lasting error is returned in the end, and a refused token at once', async () => {
  const set = vi.fn<AdminClient['setPlacement']>().mockRejectedValue(errorOf('PERMISSION_DENIED'));
  expect(await settle(set)).toMatchObject({ code: 'PERMISSION_DENIED' });
  expect(set).toHaveBeenCalledTimes(1);
  set.mockRejectedValue(errorOf('NO_LEADER'));
  expect(await settle(set)).toMatchObject({ code: 'NO_LEADER' });
});

test("the first screen shows each region's nodes, leases and endpoints, and the distances", async () => {
  const plans = planNodes({ nodes: 3, basePort: 4512 }, 'd');
  const view = await viewOf(everywhere, { holdsReadLease: false });
  expect(describeRegions(placeInRegions(plans, regions), view)).toEqual([
    '  REGION  NODES        READ LEASES  URL FOR DENO           GRPC',
    '  us      n1 (leader)  n1           http://127.0.0.1:4512  127.0.0.1:4513',
    '  eu      n2           n2           http://127.0.0.1:4522  127.0.0.1:4523',
    '  asia    n3           none yet     http://127.0.0.1:4532  127.0.0.1:4533',
    '  round trips  us–eu 90 ms   us–asia 190 ms   eu–asia 160 ms',
    '  strong reads at a lease holder stay in its region; each write waits for the farthest holder',
  ]);
  const off = await viewOf({ ...everywhere, readLeaseRegions: [] });
  expect(describeRegions(placeInRegions(plans, ['us', 'mars']), off).slice(2)).toEqual([
    '  mars    n3               off          http://127.0.0.1:4532  127.0.0.1:4533',
    '  round trips  us–mars 100 ms',
    '  the distance to mars is not known, so it is the default of 100 ms',
  ]);
});
