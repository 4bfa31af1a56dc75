/** The faults of a long transfer. They bear the names of the general kinds, so `--faults` selects them. */
import type { FaultKind } from '../faults/fault.ts';
import { between, pick } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import { minuteMs } from './plan.ts';

/** Well within what the leader's log holds. */
export const outageMsMax = 3 * minuteMs;

export function restartOf(host: Host): FaultKind {
  return {
    name: 'crash',
    weight: 1,
    inject: ({ cluster, random }) => {
      // Each start of a replica is a new member.
      if (!host.isAlive || cluster.isReplica(host)) return undefined;
      const crash = pick(random, ['process crash', 'power loss'] as const);
      cluster.crash(host, crash, Math.floor(random.next() * 2 ** 32));
      cluster.scheduler.after(between(random, 0, outageMsMax), () => cluster.start(host));
      return `${host.name}, ${crash}`;
    },
  };
}

export function isolationOf({ number, name }: Host): FaultKind {
  return {
    name: 'partition',
    weight: 1,
    inject: ({ cluster: { hosts, network, scheduler }, random }) => {
      const set = (change: 'block' | 'unblock'): void => {
        for (const other of hosts) {
          network[change](number, other.number);
          network[change](other.number, number);
        }
      };
      set('block');
      scheduler.after(between(random, 0, outageMsMax), () => set('unblock'));
      return `${name} from all others`;
    },
  };
}

export const leaderChange: FaultKind = {
  name: 'transfer',
  weight: 1,
  inject: ({ cluster }) => {
    const { leader } = cluster;
    leader?.enter(0, () => cluster.processOn(leader.number)?.transferLeadership());
    return leader && `from ${leader.name}`;
  },
};
