/** Rarer faults: frozen virtual machines, throttled links, misdirected writes, clock slew and restored backups. */
import { chance, pick } from '../seeded-random.ts';
import type { Cluster } from '../cluster.ts';
import type { NodeProcess } from '../node/node-process.ts';
import type { Host } from '../world/host.ts';
import { damageableFiles } from './disk-faults.ts';
import { logUniform, later, victim } from './fault.ts';
import type { FaultKind } from './fault.ts';
import { bothWays } from './network-faults.ts';

/** A node need not notice shorter freezes (T-4). */
const freezeMsMin = 100;

export const rareFaults: readonly FaultKind[] = [
  {
    name: 'freeze',
    weight: 3,
    inject: (context) => {
      const host = victim(context);
      const forMs = logUniform(context.random, freezeMsMin, 2500);
      if (!host.freeze(forMs)) return undefined;
      return `${host.name} and its monotonic clock freeze for ${forMs.toFixed(0)} ms`;
    },
  },
  {
    name: 'narrow-link',
    weight: 3,
    inject: (context) => {
      const { cluster, random } = context;
      const { number, name } = victim(context);
      const others = cluster.hosts.filter((host) => host.number !== number);
      if (others.length === 0) return undefined;
      const far = chance(random, 0.5) ? others : [pick(random, others)];
      const bytesPerMs = logUniform(random, 1, 200);
      const forMs = logUniform(random, 200, 6000);
      const links = far.flatMap((other) => bothWays(number, other.number));
      for (const [from, to] of links) cluster.network.throttle(from, to, bytesPerMs);
      later(context, forMs, () => {
        for (const [from, to] of links) cluster.network.unthrottle(from, to);
      });
      const names = far.map((other) => other.name).join(' ');
      return `${bytesPerMs.toFixed(1)} bytes per ms between ${name} and ${names} for ${forMs.toFixed(0)} ms`;
    },
  },
  {
    name: 'misdirected-write',
    weight: 1,
    inject: (context) => {
      // Damages only the wrong target. A write that is missing from the end of the log would be undetectable.
      const { cluster, random } = context;
      const host = victim(context);
      const cold = damageableFiles(context, host);
      const newest = host.disk.paths().findLast((path) => path.endsWith('.wal'));
      if (cold.length === 0 || newest === undefined) return undefined;
      const path = pick(random, cold);
      host.disk.misdirect(newest, path, random.next());
      cluster.noteDamage(host);
      return `${host.name}: a write to ${newest} has hit ${path}`;
    },
  },
  {
    name: 'wall-slew',
    weight: 1,
    inject: (context) => {
      const host = victim(context);
      // From 8 %, chrony's default maximum, to 0.05 %, ntpd's maximum.
      const everyMs = logUniform(context.random, 12, 2000);
      const stepMs = chance(context.random, 0.5) ? 1 : -1;
      const forMs = logUniform(context.random, 2000, 20_000);
      const slew = (leftMs: number): void => {
        // The wall clock has a resolution of one millisecond.
        host.wallOffsetMs += stepMs;
        if (leftMs > everyMs) later(context, everyMs, () => slew(leftMs - everyMs));
      };
      slew(forMs);
      return `${host.name}: the wall clock is slewed by ${stepMs} ms in ${everyMs.toFixed(0)}, for ${forMs.toFixed(0)} ms`;
    },
  },
  {
    name: 'old-image',
    weight: 2,
    inject: (context) => {
      const { cluster, random } = context;
      const host = victim(context);
      const copied = cluster.processOn(host.number);
      if (copied === undefined || !cluster.hasHandshakes || !cluster.canLose(host))
        return undefined;
      const [afterMs, forMs] = [logUniform(random, 500, 5000), logUniform(random, 500, 4000)];
      cluster.crash(host, 'process crash', 0);
      const image = host.disk.image();
      cluster.start(host);
      later(context, afterMs, () => {
        if (!cluster.canLose(host) || !isOutdatedForAll(cluster, host, copied)) return;
        cluster.trace(host, () => 'its disk is rolled back to the backup');
        cluster.restore(host, image);
        later(context, forMs, () => cluster.retire(host));
      });
      return `${host.name} is stopped for a disk backup, which may be restored in ${afterMs.toFixed(0)} ms`;
    },
  },
];

/**
 * True if all other nodes have seen a later incarnation than `copied`. A node that has not cannot detect the rollback.
 */
function isOutdatedForAll(cluster: Cluster, host: Host, copied: NodeProcess): boolean {
  const others = cluster.hosts.filter(
    (other) => other !== host && (other.isAlive || cluster.mayStart(other)),
  );
  return others.every(({ number }) => {
    const seen = cluster.processOn(number)?.storedStarts.get(copied.nodeId);
    return seen !== undefined && seen.incarnation > copied.incarnation;
  });
}
