/** Finds health reports that are worse than the truth. `HealthChecker` finds those that are better. */
import type { Impairment, UnreadyCause } from '../../../api/index.ts';
import type { Cluster } from '../cluster.ts';
import type { Host } from '../world/host.ts';

/**
 * `serving` are hosts that the simulator has seen commit writes. Returns the first report against one of them, other
 * than those that are `justified`. A host that is `lagging`, or skips the log (S-17), really is catching up.
 */
export function findFalseAlarm(
  cluster: Cluster,
  serving: readonly Host[],
  justified: readonly (Impairment | UnreadyCause)[] = [],
  lagging: ReadonlySet<Host> = new Set(),
): string | undefined {
  const isJustified = (host: Host, cause: Impairment | UnreadyCause): boolean =>
    justified.includes(cause) ||
    (cause === 'catching up' && (lagging.has(host) || isSkippingLog(cluster, host)));
  const hosts = cluster.healthyMembers.filter((host) => serving.includes(host));
  for (const reporter of hosts) {
    const { name, number } = reporter;
    const health = cluster.processOn(number)?.health();
    if (health === undefined) return `${name} is down`;
    const { unready, servesEventual, isLive, quorum } = health;
    if (unready !== undefined && !isJustified(reporter, unready.cause))
      return `${name} serves, but reports "${unready.cause}"`;
    if (!servesEventual || !isLive) return `${name} serves, but fails a check other than readiness`;
    for (const { id, impairment } of quorum?.impaired ?? []) {
      const voter = hosts.find((host) => host.number === cluster.view.numberOf(id));
      if (voter !== undefined && !isJustified(voter, impairment))
        return `${voter.name} serves, but ${name} reports "${impairment}"`;
    }
  }
  return undefined;
}

function isSkippingLog(cluster: Cluster, { number }: Host): boolean {
  const peers = cluster.processOn(cluster.leader?.number ?? 0)?.status().peers ?? [];
  return peers.some((each) => each.isSkippingLog && cluster.view.numberOf(each.peer) === number);
}
