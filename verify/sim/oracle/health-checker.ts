/**
 * Checks that no node reports better health than it has. The simulator knows which disks hang, which messages arrive and
 * which entries are applied anywhere. A node has the times of docs/reference/thresholds.md to notice, on its own clock.
 */
import type { NodeHealth } from '../../../api/index.ts';
import type { CoreStatus } from '../../../raft/index.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';

/** How often each running node is asked. */
export const healthPollMs = 250;
/** A longer gap between two reports is a pause, after which a node needs its time again. */
const pauseMs = 1000;
const probeMs = 2000;
const silentMs = 2000;
/** For shorter pauses, and the intervals of both sides. */
const graceMs = 1500;

export type HealthFacts = {
  /** The highest index that any node has applied. */
  readonly appliedIndex: () => number;
  /** The time after which the node must call a disk stalled, or itself behind. */
  readonly limitMsOf: (host: Host) => number;
  readonly numberOf: (id: string) => number;
};

/** One process. Times are on its clock. */
type Node = {
  readonly host: Host;
  /** The facts' `appliedIndex` at each report, while the node has not applied it. Oldest first. */
  lacking: { readonly at: number; readonly index: number }[];
  readonly heardAt: Map<string, number>;
  reportedAt: number;
  awakeSince: number;
  diskWorkedAt: number;
  /** For how long its disk had hung at its last report. */
  hungMs: number;
};

export class HealthChecker {
  readonly #facts: HealthFacts;
  readonly #findings: Findings;
  /** By host number. */
  readonly #nodes: (Node | undefined)[] = [];

  constructor(facts: HealthFacts, findings: Findings) {
    this.#facts = facts;
    this.#findings = findings;
  }

  onDied({ number }: Host): void {
    this.#nodes[number] = undefined;
  }

  onReceived(host: Host, from: string): void {
    this.#node(host).heardAt.set(from, host.localMs);
  }

  check(host: Host, health: NodeHealth, status: CoreStatus): void {
    const node = this.#node(host);
    const now = host.localMs;
    if (now - node.reportedAt > pauseMs) node.awakeSince = now;
    node.reportedAt = now;
    if (!host.isDiskHung) node.diskWorkedAt = now;
    node.hungMs = now - Math.max(node.diskWorkedAt, host.diskResumedAt, node.awakeSince);
    node.lacking.push({ at: now, index: this.#facts.appliedIndex() });
    node.lacking = node.lacking.filter(({ index }) => index > status.lastApplied);
    const error =
      this.#findOwnError(host, health, status) ?? this.#findQuorumError(host, health, status);
    if (error !== undefined) this.#findings.report('health', `${host.name} ${error}`);
  }

  #findOwnError(host: Host, health: NodeHealth, { membership }: CoreStatus): string | undefined {
    const { lacking, hungMs, heardAt, awakeSince, reportedAt: now } = this.#node(host);
    const { unready, lagMs = Infinity, disk } = health;
    const limitMs = this.#facts.limitMsOf(host) + graceMs;
    const behindMs = now - (lacking[0]?.at ?? now);
    const lacks = `but has lacked entry ${lacking[0]?.index} for ${behindMs.toFixed(0)} ms`;
    if (behindMs > lagMs + healthPollMs) return `reports a lag of ${lagMs} ms, ${lacks}`;
    if (hungMs > limitMs + probeMs && (disk.state !== 'stalled' || unready === undefined))
      return `does not report that its disk has hung for ${hungMs.toFixed(0)} ms`;
    if (unready !== undefined) return undefined;
    if (behindMs > limitMs) return `is ready, ${lacks}`;
    const isAlone = membership.voters.every((id) => this.#facts.numberOf(id) === host.number);
    const cutOffMs = isAlone ? 0 : now - Math.max(awakeSince, ...heardAt.values());
    if (cutOffMs <= limitMs) return undefined;
    return `is ready, but has received nothing for ${cutOffMs.toFixed(0)} ms`;
  }

  #findQuorumError(host: Host, { quorum }: NodeHealth, status: CoreStatus): string | undefined {
    if (quorum === undefined) return undefined;
    const { heardAt, awakeSince, reportedAt: now } = this.#node(host);
    const { voters } = status.membership;
    // The voter's last report may be as old as the silence that is allowed.
    const hungMsMax = this.#facts.limitMsOf(host) + probeMs + silentMs + graceMs;
    const able = voters.filter((id) => {
      const lastAt = id === status.leader ? now : Math.max(awakeSince, heardAt.get(id) ?? 0);
      const voter = this.#nodes[this.#facts.numberOf(id)];
      const hungMs = voter?.host.isDiskHung === true ? voter.hungMs : 0;
      return now - lastAt <= silentMs + graceMs && Math.min(hungMs, now - awakeSince) <= hungMsMax;
    });
    if (2 * (able.length - quorum.toleratedFailures) > voters.length) return undefined;
    return `tolerates ${quorum.toleratedFailures} failures, but only ${able.length} of ${voters.length} voters could commit`;
  }

  #node(host: Host): Node {
    const { number, localMs } = host;
    return (this.#nodes[number] ??= {
      host,
      lacking: [],
      heardAt: new Map(),
      reportedAt: localMs,
      awakeSince: localMs,
      diskWorkedAt: localMs,
      hungMs: 0,
    });
  }
}
