/** What happens seldom: to machines that share a host, a line or a controller with others, or have a time service or backups (23.2 to 23.5). */
import { chance, pick } from '../seeded-random.ts';
import type { Cluster } from '../cluster.ts';
import type { NodeProcess } from '../node/node-process.ts';
import type { Host } from '../world/host.ts';
import { coldFiles } from './disk-faults.ts';
import { lasting, later, victim } from './fault.ts';
import type { FaultKind } from './fault.ts';

/** Shorter ones a node need not notice (T-4). */
const freezeMsMin = 100;

export const rareFaults: readonly FaultKind[] = [
  {
    name: 'freeze',
    weight: 3,
    strike: (scene) => {
      const host = victim(scene);
      const forMs = lasting(scene.random, freezeMsMin, 2500);
      if (!host.freeze(forMs)) return undefined;
      return `${host.name} and its monotonic clock stand still for ${forMs.toFixed(0)} ms`;
    },
  },
  {
    name: 'narrow-link',
    weight: 3,
    strike: (scene) => {
      const { cluster, random } = scene;
      const { number, name } = victim(scene);
      const others = cluster.hosts.filter((host) => host.number !== number);
      if (others.length === 0) return undefined;
      const far = chance(random, 0.5) ? others : [pick(random, others)];
      const bytesPerMs = lasting(random, 1, 200);
      const forMs = lasting(random, 200, 6000);
      const links = far.flatMap((other) => [
        [number, other.number] as const,
        [other.number, number] as const,
      ]);
      for (const [from, to] of links) cluster.network.narrow(from, to, bytesPerMs);
      later(scene, forMs, () => {
        for (const [from, to] of links) cluster.network.widen(from, to);
      });
      const names = far.map((other) => other.name).join(' ');
      return `${bytesPerMs.toFixed(1)} bytes per ms between ${name} and ${names} for ${forMs.toFixed(0)} ms`;
    },
  },
  {
    name: 'misdirected-write',
    weight: 1,
    strike: (scene) => {
      // Only the place that is hit: that a write is missing where it belongs, at the end of a log, nobody could tell.
      const { cluster, random } = scene;
      const host = victim(scene);
      const cold = coldFiles(scene, host);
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
    strike: (scene) => {
      const host = victim(scene);
      // From 8 %, the most that chrony does by default, to 0.05 %, the most of ntpd.
      const everyMs = lasting(scene.random, 12, 2000);
      const stepMs = chance(scene.random, 0.5) ? 1 : -1;
      const forMs = lasting(scene.random, 2000, 20_000);
      const slew = (leftMs: number): void => {
        // A wall clock shows whole milliseconds, so this is as smooth as it gets.
        host.wallOffsetMs += stepMs;
        if (leftMs > everyMs) later(scene, everyMs, () => slew(leftMs - everyMs));
      };
      slew(forMs);
      return `${host.name}: the wall clock is slewed by ${stepMs} ms in ${everyMs.toFixed(0)}, for ${forMs.toFixed(0)} ms`;
    },
  },
  {
    name: 'old-image',
    weight: 2,
    strike: (scene) => {
      const { cluster, random } = scene;
      const host = victim(scene);
      const copied = cluster.processOn(host.number);
      if (copied === undefined || !cluster.hasHandshakes || !cluster.canLose(host))
        return undefined;
      const [afterMs, forMs] = [lasting(random, 500, 5000), lasting(random, 500, 4000)];
      cluster.crash(host, 'process crash', 0);
      const image = imageOf(host);
      cluster.start(host);
      later(scene, afterMs, () => {
        if (!cluster.canLose(host) || !isOutdatedForAll(cluster, host, copied)) return;
        cluster.trace(host, () => 'its disk is set back to the copy');
        cluster.restore(host, image);
        later(scene, forMs, () => cluster.retire(host));
      });
      return `${host.name} is stopped for a copy of its disk, which may be put back in ${afterMs.toFixed(0)} ms`;
    },
  },
];

function imageOf({ disk }: Host): ReadonlyMap<string, Uint8Array> {
  return new Map(disk.paths().map((path) => [path, disk.contents(path) ?? new Uint8Array()]));
}

/** True if all others have seen a later start of the node than `copied`. Who has not cannot tell the copy from the node (11.7). */
function isOutdatedForAll(cluster: Cluster, host: Host, copied: NodeProcess): boolean {
  const others = cluster.hosts.filter(
    (other) => other !== host && (other.isAlive || cluster.mayStart(other)),
  );
  return others.every(({ number }) => {
    const seen = cluster.processOn(number)?.storedStarts.get(copied.nodeId);
    return seen !== undefined && seen.incarnation > copied.incarnation;
  });
}
