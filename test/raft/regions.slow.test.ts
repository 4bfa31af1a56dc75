/** Read leases and elections across regions, in simulated time. See distant-cluster.ts for the distances. */
import { describe, expect, test } from 'vitest';
import { electionTimeoutMsMin, leaseMsOf } from '../../base/election-timeout.ts';
import { idOf } from '../support/raft/core-cluster.ts';
import { DistantCluster } from '../support/raft/distant-cluster.ts';

const electionTimeoutMs = 1000;
const leaseMs = leaseMsOf(electionTimeoutMs);
const asia = 5;
const toAsiaMs = 190;
const toQuorumMs = 90;
const holders = [2, 3, 4, asia];

function start(more = {}) {
  return new DistantCluster({ seed: 1, electionTimeoutMs, hasReadLeases: true, ...more });
}

function leaseChanges(cluster: DistantCluster) {
  return cluster.events
    .splice(0)
    .flatMap((event) => (event.kind === 'readLeaseChanged' ? [event.change] : []));
}

test.each([
  [0, false, 100],
  [190, false, 600],
  [190, true, 800],
  [250, true, 1000],
  [251, true, 1100],
])(
  'a round trip of %i ms (read leases: %s) needs a timeout of %i ms',
  (roundTripMs, hasReadLeases, ms) => {
    expect(electionTimeoutMsMin({ roundTripMs, hasReadLeases })).toBe(ms);
  },
);

describe('a healthy holder', () => {
  const least = electionTimeoutMsMin({ roundTripMs: toAsiaMs, hasReadLeases: true });

  test.each([50, least / 10])(
    'has no gaps under load at the least timeout, with heartbeats of %i ms',
    (heartbeatMs) => {
      const cluster = start({ electionTimeoutMs: least, heartbeatMs });
      cluster.diskMs.set(asia, 20);
      let gaps = 0;
      cluster.load(
        2000,
        3,
        () => (gaps += holders.filter((n) => !cluster.holdsReadLease(n)).length),
      );
      cluster.run(500);
      expect(gaps).toBe(0);
      expect(Math.max(...cluster.takeLatencies())).toBeLessThan(toAsiaMs + 25);
    },
  );

  test('learns of a commit as soon as the distance allows', () => {
    const cluster = start();
    const applied = cluster.cores.node(asia).lastApplied;
    cluster.write();
    cluster.run(1.5 * toAsiaMs + 3);
    expect(cluster.cores.node(asia).lastApplied).toBe(applied + 1);
  });

  test('costs the others nothing when it stops gracefully', () => {
    const cluster = start();
    const node = cluster.cores.node(asia);
    cluster.cores.act(asia, (core) => core.releaseReadLease());
    const ms = cluster.until(() => !node.core?.mayDelayCommits(cluster.cores.localTime(node)));
    expect(ms).toBeLessThanOrEqual(2 * toAsiaMs + 100);
    cluster.cores.crash(asia);
    expect(cluster.untilWritten()).toBeLessThan(1.2 * toQuorumMs);
  });
});

describe('writes are delayed once, for less than a lease, by a holder', () => {
  const faults: Record<string, (cluster: DistantCluster) => void> = {
    'that dies': (cluster) => cluster.cores.crash(asia),
    'that cannot be heard': (cluster) => cluster.cores.partition(asia, 1),
    'whose disk stalls': (cluster) => cluster.diskMs.set(asia, 1e9),
    'whose disk is slow': (cluster) => cluster.diskMs.set(asia, 500),
    'that gets heartbeats but no appends': (cluster) => {
      cluster.isDropped = ({ to, message }) => to === idOf(asia) && message.kind === 'append';
    },
  };

  test.each(Object.entries(faults))('%s', (_, inject) => {
    const cluster = start();
    cluster.load(210, 30);
    inject(cluster);
    cluster.load(leaseMs, 30);
    cluster.run(100);
    expect(Math.max(...cluster.takeLatencies())).toBeLessThan(leaseMs + toAsiaMs / 2);
    cluster.load(12 * electionTimeoutMs, 100);
    expect(Math.max(...cluster.takeLatencies())).toBeLessThan(1.2 * toQuorumMs);
    expect(holders.filter((number) => cluster.holdsReadLease(number))).toEqual([2, 3, 4]);
  });
});

test('writes resume within a lease of the death of a holder, whenever it dies', () => {
  for (let phase = 0; phase < 50; phase += 10) {
    const cluster = start();
    cluster.run(phase);
    cluster.cores.crash(asia);
    expect(cluster.untilWritten()).toBeLessThan(leaseMs);
  }
});

test('a holder that keeps failing waits four times as long each time', () => {
  const cluster = start();
  const waits = [1, 2, 3].map(() => {
    cluster.events.length = 0;
    cluster.cores.partition(asia, 1);
    cluster.until(() => leaseChanges(cluster).includes('expired'));
    cluster.cores.healAll();
    return Math.round(cluster.until(() => cluster.holdsReadLease(asia)) / electionTimeoutMs);
  });
  expect(waits).toEqual([1, 4, 16]);
});

describe('a leadership transfer', () => {
  test('waits one round trip for the holders, who then get leases from the new leader', () => {
    const cluster = start();
    cluster.cores.transfer(1, 2);
    expect(cluster.until(() => cluster.leader === 2)).toBeLessThan(toAsiaMs + toQuorumMs + 20);
    cluster.run(3 * toAsiaMs);
    expect([1, 3, 4, asia].filter((number) => !cluster.holdsReadLease(number))).toEqual([]);
  });

  test('reaches the farthest voter although a holder is dead', () => {
    const cluster = start();
    cluster.cores.crash(2);
    cluster.cores.transfer(1, asia);
    cluster.run(leaseMs + 3 * toAsiaMs);
    expect(cluster.leader).toBe(asia);
    expect(cluster.events.map(({ kind }) => kind)).not.toContain('transferAborted');
  });

  test.each([false, true])(
    'fits into the least timeout under load (read leases: %s)',
    (hasReadLeases) => {
      const least = electionTimeoutMsMin({ roundTripMs: toAsiaMs, hasReadLeases });
      const cluster = start({ electionTimeoutMs: least, hasReadLeases });
      cluster.write();
      cluster.cores.transfer(1, asia);
      cluster.run(2 * least);
      expect(cluster.leader).toBe(asia);
      expect(cluster.events.map(({ kind }) => kind)).not.toContain('transferAborted');
    },
  );
});

test('writes resume within three election timeouts of the loss of the leader’s region', () => {
  // In the last three, the voters in eu time out while one of them waits for a pre-vote from asia (E-1).
  for (const seed of [1, 2, 3, 4, 5, 6, 7, 38, 68, 286]) {
    const cluster = start({ seed });
    cluster.load(100 + (seed % 50), 7);
    cluster.cores.crash(1);
    cluster.cores.crash(2);
    expect(cluster.untilWritten(), `seed ${seed}`).toBeLessThan(3 * electionTimeoutMs);
  }
});
