/**
 * Asks the other groups what they know, so that a group that is out of date finds out (standing.ts). Every node asks,
 * because the machine that returns may be the only one of its group.
 */
import type { MonotonicMs, Term } from '../../base/brand.ts';
import { ignoreFailure } from '../../base/errors.ts';
import type { GroupContext } from './context.ts';
import type { GroupLinks } from './links.ts';
import { yieldToSuccessor } from './standing.ts';

/** No group depends on another (Z-2), so writes wait only this long for a response. */
const askMsMax = 1000;
/** A write that waits for an election would not be held afterwards. */
const electionMsMax = 3000;
const intervalMs = 5000;
/** The first group, and others in turn. */
const askedMax = 4;
const pollMs = 10;

export class CheckIn {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #startedAt: number;
  /** A leader of this group has asked since this node started. */
  #hasLeaderAsked = false;
  #askedIn: Term | undefined;
  #askedAt = -Infinity;
  #turn = 0;
  #logged = '';

  constructor(context: GroupContext, links: GroupLinks) {
    this.#context = context;
    this.#links = links;
    this.#startedAt = context.deps.clock.monotonic();
  }

  /** True after a start of the whole group, which may be a start from old copies. */
  get holdsWrites(): boolean {
    if (this.#hasLeaderAsked) return false;
    const { directory, deps } = this.#context;
    if (directory.groups.size < 2 || directory.isIsolated) return false;
    return (
      deps.node.leaderTerm !== undefined ||
      (deps.node.leadership().leader === undefined &&
        deps.clock.monotonic() < this.#startedAt + electionMsMax)
    );
  }

  /** Starts a round if one is due. */
  tend(): void {
    const { term, deps, isolationReason: problem, isolation } = this.#context;
    const { node, clock, logger, onFatal } = deps;
    if (problem !== this.#logged && (isolation === 'stale' || isolation === 'replaced'))
      logger.error({ problem }, 'this group has stopped serving');
    this.#logged = problem;
    const hasLeader = node.leaderTerm !== undefined || node.leadership().leader !== undefined;
    if (hasLeader && node.leaderTerm === undefined) this.#hasLeaderAsked = true;
    // A follower leaves the asking to its leader, if that can commit the response.
    if (term === undefined && hasLeader && this.#context.hasHistories) return;
    const isUrgent = term !== undefined && !this.#hasLeaderAsked && this.#askedIn !== term;
    if (!isUrgent && clock.monotonic() < this.#askedAt + intervalMs) return;
    this.#askedAt = clock.monotonic();
    this.#askedIn = term;
    this.#round(term).catch(ignoreFailure).catch(onFatal);
  }

  async #round(term: Term | undefined): Promise<void> {
    const context = this.#context;
    const deadline = context.deadlineIn(askMsMax);
    const { ownNumber } = context.directory;
    const versions = this.#choose().map(async (group) => await this.#ask(group, deadline));
    const [ofFirst] = ownNumber === 0 ? [] : versions;
    const version = await ofFirst;
    if (version === undefined) await Promise.all(versions);
    if (term === undefined) return;
    await yieldToSuccessor(context, term);
    // Only the first group's directory says which databases have left.
    while (context.directory.version < (version ?? 0) && this.#mayWait(term, deadline))
      await context.pause(pollMs);
    if (context.term === term) this.#hasLeaderAsked = true;
  }

  #mayWait(term: Term, deadline: MonotonicMs): boolean {
    const context = this.#context;
    return (
      !this.#hasLeaderAsked &&
      context.term === term &&
      context.deps.clock.monotonic() < deadline + askMsMax
    );
  }

  async #ask(group: number, deadline: MonotonicMs): Promise<number | undefined> {
    return (await this.#links.call(group, { hello: true }, deadline).catch(ignoreFailure))?.version;
  }

  #choose(): readonly number[] {
    const { groups, directory } = this.#context;
    const others = groups
      .map(({ number }) => number)
      .filter((number) => number !== directory.ownNumber);
    const rest = others.splice(1);
    const start = (this.#turn += askedMax - 1) % Math.max(1, rest.length);
    return [...others, ...rest.slice(start), ...rest.slice(0, start)].slice(0, askedMax);
  }
}
