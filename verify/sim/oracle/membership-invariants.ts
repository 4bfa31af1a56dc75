/**
 * Checks the membership invariants (I-15, I-16, I-19):
 * - A log has at most one uncommitted membership, and a node uses the latest one in its log.
 * - Voters change only by entering or leaving joint consensus.
 * - An elected leader had a majority of every voter set.
 * - A removed node never returns.
 */
import type { CoreStatus, EntryId, HardState, LogWrite, Membership } from '../../../raft/index.ts';
import type { FoundLog } from '../node/probe.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';

type Node = {
  /** The indexes of the membership entries appended since the node's first start or its last snapshot install. */
  configs: number[];
  /** Every membership entry ever issued to its log, even if truncated: the truncation may not have reached the disk. */
  readonly issued: EntryId[];
  electedIn: number;
};

export type MembershipOptions = {
  readonly numberOf: (nodeId: string) => number;
  /** The highest commit index of any node so far. */
  readonly committedIndex: () => number;
  readonly durableVoteOf: (host: Host) => Pick<HardState, 'term' | 'votedFor'>;
};

export class MembershipInvariants {
  readonly #options: MembershipOptions;
  readonly #findings: Findings;
  /** By host number. */
  readonly #nodes: Node[] = [];
  /** By term and candidate: the hosts on which the vote was durable. */
  readonly #votes = new Map<string, Set<number>>();
  readonly #removed = new Set<string>();
  #committed: Membership | undefined;

  constructor(options: MembershipOptions, findings: Findings) {
    this.#options = options;
    this.#findings = findings;
  }

  /** A node starts with the log that it recovered. */
  onStarted(host: Host, log: Pick<FoundLog, 'termAt'>): void {
    const node = this.#node(host);
    const held = node.issued.filter(({ index, term }) => log.termAt(index) === term);
    const indexes = new Set(held.map(({ index }) => index));
    node.configs = [...indexes].toSorted((left, expected) => left - expected);
    this.#noteVote(host);
  }

  onWriteIssued(host: Host, { truncateFrom, entries }: LogWrite): void {
    const node = this.#node(host);
    if (truncateFrom !== undefined) {
      node.configs = node.configs.filter((index) => index < truncateFrom);
    }
    for (const { kind, index, term } of entries) {
      if (kind !== 'config') continue;
      node.configs.push(index);
      node.issued.push({ index, term });
    }
  }

  onWriteDone(host: Host, { hardState }: LogWrite): void {
    if (hardState?.votedFor !== undefined) this.#noteVote(host);
  }

  /** A snapshot install replaced the node's log. */
  onRebased(host: Host): void {
    this.#node(host).configs = [];
  }

  /** Call it once for each applied membership, in log order. */
  onCommitted(index: number, membership: Membership): void {
    const before = this.#committed;
    this.#committed = membership;
    // A replica whose join timed out may be removed as silent before it asks again (M-12).
    const [rejoined] =
      [...membership.members].find(([id, { isReplica }]) => this.#removed.has(id) && !isReplica) ??
      [];
    this.#findings.require(
      rejoined === undefined,
      'I-19',
      () => `the removed node ${rejoined} rejoins at index ${index} (M-11)`,
    );
    if (before === undefined) return;
    for (const id of before.members.keys()) {
      if (!membership.members.has(id)) this.#removed.add(id);
    }
    this.#findings.require(
      isValidTransition(before, membership),
      'I-15',
      () =>
        `the membership at ${index} has voters ${describe(membership)} after ${describe(before)} (M-3)`,
    );
  }

  /** Call it after each event on a node. `isWritten` is true if the node has issued all its entries to its log. */
  check(host: Host, status: CoreStatus, isWritten: boolean): void {
    const node = this.#node(host);
    const committedIndex = this.#options.committedIndex();
    if ((node.configs.at(-2) ?? 0) > committedIndex) {
      this.#findings.report(
        'I-15',
        `the log of ${host.name} holds uncommitted memberships at ${node.configs.slice(-2).join(', ')} (M-7)`,
      );
    }
    const latest = node.configs.at(-1);
    if (isWritten && latest !== undefined && latest !== status.membershipIndex) {
      this.#findings.report(
        'I-15',
        `${host.name} uses the membership at ${status.membershipIndex}; expected the one at ${latest} (M-1)`,
      );
    }
    if (status.role === 'leader' && node.electedIn !== status.term) {
      node.electedIn = status.term;
      this.#checkElection(host, status);
    }
  }

  #checkElection(host: Host, { term, membership }: CoreStatus): void {
    const { numberOf } = this.#options;
    const { voters, votersOld } = membership;
    for (const half of votersOld === undefined ? [voters] : [voters, votersOld]) {
      const votes = half.filter((voter) =>
        this.#votes.get(`${term} ${host.number}`)?.has(numberOf(voter)),
      );
      this.#findings.require(
        votes.length * 2 > half.length,
        'I-16',
        () => `${host.name} leads term ${term} with ${votes.length} votes of ${half.length} (M-5)`,
      );
    }
  }

  #noteVote(host: Host): void {
    const { term, votedFor } = this.#options.durableVoteOf(host);
    if (votedFor === undefined) return;
    const key = `${term} ${this.#options.numberOf(votedFor)}`;
    this.#votes.getOrInsert(key, new Set()).add(host.number);
  }

  #node({ number }: Host): Node {
    return (this.#nodes[number] ??= { configs: [], issued: [], electedIn: 0 });
  }
}

function isValidTransition(before: Membership, after: Membership): boolean {
  if (before.votersOld !== undefined) {
    return after.votersOld === undefined && isSame(after.voters, before.voters);
  }
  return isSame(after.votersOld ?? after.voters, before.voters);
}

function isSame(left: readonly string[], expected: readonly string[]): boolean {
  return left.join() === expected.join();
}

function describe({ voters, votersOld }: Membership): string {
  return `[${voters.join(' ')}]${votersOld === undefined ? '' : ` and [${votersOld.join(' ')}]`}`;
}
