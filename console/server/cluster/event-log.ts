/** Recent events: those that the nodes report, and the changes that the console sees, which a dead node cannot report. */
import type { NodeStatus } from '../../../api/index.ts';
import type { ClusterEvent, ClusterSnapshot, NodeControlState, NodeView } from './types.ts';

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
    const leaderReports = statuses.some(({ name, details }) => name === after.leader && details);
    const changes =
      before === undefined
        ? []
        : [
            ...controlChanges(before, after),
            ...after.nodes.flatMap((node) => nodeChanges(before, node)),
            ...clusterChanges(before, after, leaderReports),
          ];
    const own = changes.map((change) => {
      this.#ownCount += 1;
      return { ...change, id: String(this.#ownCount), atMs: after.atMs, node: null };
    });
    const known = new Set(this.#events.map(({ id }) => id));
    const reported = statuses
      .flatMap((status) => reportedBy(status, after.atMs))
      .filter(({ id }) => !known.has(id));
    this.#events = [...[...reported, ...own].toReversed(), ...this.#events]
      .toSorted((a, b) => b.atMs - a.atMs)
      .slice(0, eventsMax);
  }
}

/** A clock that is further off than this would put a node's events in the wrong order. */
const skewMsMax = 2000;

function reportedBy({ name, details }: NodeStatus, nowMs: number): readonly ClusterEvent[] {
  if (details === undefined) return [];
  const skewMs = details.wallTimeMs - nowMs;
  const shiftMs = Math.abs(skewMs) > skewMsMax ? skewMs : 0;
  const events = details.events.map(({ timeMs, kind, message, actor }): ClusterEvent => ({
    id: `${name} ${timeMs} ${message}`,
    atMs: timeMs - shiftMs,
    level: kind === 'health' ? 'warning' : 'info',
    node: name,
    message: actor === undefined ? message : `${message} (${actor})`,
  }));
  return [...new Map(events.map((event) => [event.id, event])).values()];
}

function controlChanges(
  { controls: before }: State,
  { controls: after }: State,
): readonly Change[] {
  if (before === null || after === null) return [];
  const load = after.isLoadOn ? 'the sample load started' : 'the sample load stopped';
  return [
    ...(before.isLoadOn === after.isLoadOn ? [] : [info(load)]),
    ...after.nodes.flatMap((node) => {
      const was = before.nodes.find(({ name }) => name === node.name) ?? node;
      return [...processChange(was, node), ...linkChange(was, node)];
    }),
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

/** A leader of release 0.1.0 does not report its own election. */
function clusterChanges(before: State, after: State, leaderReports: boolean): readonly Change[] {
  const changes: Change[] = [];
  if (after.leader !== null && after.leader !== before.leader && !leaderReports) {
    changes.push(info(`${after.leader} is the leader in term ${after.term}`));
  }
  if (after.health !== before.health && after.health === 'unavailable') {
    changes.push(warning('the cluster has no leader with a quorum'));
  }
  if (after.health !== before.health && after.health === 'healthy') {
    changes.push(info('the cluster is healthy'));
  }
  return changes;
}

function info(message: string): Change {
  return { level: 'info', message };
}

function warning(message: string): Change {
  return { level: 'warning', message };
}
