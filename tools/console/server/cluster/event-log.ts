/** Recent events: those that the nodes report, and the changes that the console sees, which a dead node cannot report. */
import type { NodeStatus } from '../../../../api/index.ts';
import { auditSentence } from './audit-sentence.ts';
import type { ClusterEvent, ClusterSnapshot, NodeControlState, NodeView } from './types.ts';
import { describeElection } from '../../../../base/pinned-messages.ts';

export const eventsMax = 100;

type State = Omit<ClusterSnapshot, 'events'>;
type Change = Pick<ClusterEvent, 'level' | 'message'>;

export class EventLog {
  /** Newest first. */
  #events: readonly ClusterEvent[] = [];
  #ownCount = 0;

  get events(): readonly ClusterEvent[] {
    return this.#events;
  }

  /** `statuses` are those that `after` was made from. Without `before`, nothing counts as a change. */
  record(before: State | undefined, after: State, statuses: readonly NodeStatus[]): void {
    const changes =
      before === undefined
        ? []
        : [
            ...controlChanges(before, after),
            ...after.nodes.flatMap((node) => nodeChanges(before, node)),
            ...healthChanges(before, after),
          ];
    const own = changes.map((change) => {
      this.#ownCount += 1;
      return { ...change, id: String(this.#ownCount), atMs: after.atMs, node: null };
    });
    // The nodes that know of the election may not respond.
    const isElected =
      before !== undefined && after.leader !== null && after.leader !== before.leader;
    const elected = isElected
      ? [election(describeElection(after.leader, after.term), after.atMs)]
      : [];
    const reported = statuses.flatMap((status) => reportedBy(status, after.atMs));
    const events = new Map(this.#events.toReversed().map((event) => [event.id, event]));
    for (const event of [...reported, ...own, ...elected].toSorted((a, b) => a.atMs - b.atMs)) {
      if (!events.has(event.id)) events.set(event.id, event);
    }
    const oldestFirst = [...events.values()].toSorted((a, b) => a.atMs - b.atMs);
    this.#events = withoutRepeats(oldestFirst).slice(-eventsMax).toReversed();
  }
}

const membershipId = 'membership:';

/** Every node reports each membership, also one that changes only the placement. The first report counts. */
function withoutRepeats(oldestFirst: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const memberships = oldestFirst.filter(({ id }) => id.startsWith(membershipId));
  const repeats = new Set(
    memberships.filter(({ message }, at) => message === memberships[at - 1]?.message),
  );
  return oldestFirst.filter((event) => !repeats.has(event));
}

/** A clock that is further off than this would put a node's events in the wrong order. */
const skewMsMax = 2000;

/** What every new cluster does by itself. */
const routine = new Set(['token.load', 'member.locate', 'version.raise']);

function reportedBy({ name, details }: NodeStatus, nowMs: number): readonly ClusterEvent[] {
  if (details === undefined) return [];
  const skewMs = details.wallTimeMs - nowMs;
  const shiftMs = Math.abs(skewMs) > skewMsMax ? skewMs : 0;
  return details.events.flatMap((event): ClusterEvent | [] => {
    const { timeMs, kind, message, actor, audit } = event;
    if (audit !== undefined && routine.has(audit.action)) return [];
    const atMs = timeMs - shiftMs;
    if (kind === 'election') return election(message, atMs);
    return {
      id: `${kind}:${name} ${timeMs} ${message}`,
      atMs,
      level: kind === 'health' ? 'warning' : 'info',
      node: name,
      message:
        actor === undefined ? message : `${(audit && auditSentence(audit)) ?? message} (${actor})`,
    };
  });
}

/** Every node reports an election in the same words, which name its term. The first report counts. */
function election(message: string, atMs: number): ClusterEvent {
  return { id: message, atMs, level: 'info', node: null, message };
}

function controlChanges(
  { controls: before }: State,
  { controls: after }: State,
): readonly Change[] {
  if (before === null || after === null) return [];
  const load = after.isLoadOn ? 'the sample load started' : 'the sample load stopped';
  return [
    ...(before.isLoadOn === after.isLoadOn ? [] : [info(load)]),
    ...regionChanges(before.isolatedRegions, after.isolatedRegions),
    ...after.nodes.flatMap((node) => {
      const was = before.nodes.find(({ name }) => name === node.name) ?? node;
      return [...processChange(was, node), ...linkChange(was, node)];
    }),
  ];
}

function regionChanges(before: readonly string[] = [], after: readonly string[] = []): Change[] {
  return [
    ...after
      .filter((region) => !before.includes(region))
      .map((region) => warning(`region ${region} was cut off from the others`)),
    ...before
      .filter((region) => !after.includes(region))
      .map((region) => info(`region ${region} was reconnected`)),
  ];
}

function processChange(was: NodeControlState, { name, process }: NodeControlState): Change[] {
  if (was.process === process) return [];
  return [
    {
      running: info(`${name} was ${was.process === 'paused' ? 'resumed' : 'started'}`),
      paused: warning(`${name} was paused`),
      killed: warning(`${name} was killed`),
      restarting: warning(`${name} is restarting`),
      failed: warning(`${name} cannot run; see its log`),
    }[process],
  ];
}

function linkChange(was: NodeControlState, { name, isPartitioned }: NodeControlState): Change[] {
  if (was.isPartitioned === isPartitioned) return [];
  return [
    isPartitioned
      ? warning(`${name} was partitioned from the other nodes`)
      : info(`${name} was reconnected to the other nodes`),
  ];
}

function nodeChanges(before: State, { name, health }: NodeView): readonly Change[] {
  const was = before.nodes.find((node) => node.name === name)?.health ?? health;
  if ((was === 'unreachable') === (health === 'unreachable')) return [];
  return [
    was === 'unreachable' ? info(`${name} responds again`) : warning(`${name} does not respond`),
  ];
}

function healthChanges(before: State, { health }: State): readonly Change[] {
  if (health === before.health) return [];
  if (health === 'unavailable') return [warning('the cluster has no leader with a quorum')];
  return health === 'healthy' ? [info('the cluster is healthy')] : [];
}

function info(message: string): Change {
  return { level: 'info', message };
}

function warning(message: string): Change {
  return { level: 'warning', message };
}
