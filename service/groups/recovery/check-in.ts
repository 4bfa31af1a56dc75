/**
 * Asks the other groups what they know, so that a group that is out of date finds out (fencing.ts). Every node asks,
 * because the machine that returns may be the only one of its group.
 */
import type { MonotonicMs, Term } from '../../../base/brand.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import {
  acquiredIn,
  isServed,
  locationsIn,
  type groupWire as wire,
} from '../../../storage/index.ts';
import { ignoreUnlessDamage, type GroupContext } from '../context.ts';
import { compareDirectory } from '../directory/directory-copy.ts';
import { addressOf, type Callee, type GroupLinks } from '../links.ts';
import { yieldToSuccessor } from './fencing.ts';

/** No group depends on another (Z-2), so writes wait only this long for a response. */
const askMsMax = 1000;
/** A write that waits for an election would not be held afterwards. */
const electionMsMax = 3000;
/** For the first group's directory, if that is newer. */
const copyMsMax = 3000;
const intervalMs = 5000;
/** The first group, and others in turn. */
const askedMax = 4;
const pollMs = 10;

type Response = { readonly group: Callee; readonly version: number | undefined };

export class CheckIn {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #startedAt: number;
  /** A leader of this group has asked since this node started. */
  #hasLeaderAsked = false;
  #askedIn: Term | undefined;
  #askedAt = -Infinity;
  #comparedVersion = 0;
  /** The last caller with a newer directory. An old directory may not list it, so no round would ask it. */
  #caller: Response | undefined;
  #rotation = 0;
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

  onHello({ caller, version }: wire.GroupRequest): void {
    if (caller !== undefined && caller.number !== 0 && version > this.#context.directory.version)
      this.#caller = { group: addressOf(caller), version };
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
    // A follower leaves the asking to its leader, which can commit the response.
    if (term === undefined && hasLeader) return;
    const isUrgent = term !== undefined && !this.#hasLeaderAsked && this.#askedIn !== term;
    if (!isUrgent && clock.monotonic() < this.#askedAt + intervalMs) return;
    this.#askedAt = clock.monotonic();
    this.#askedIn = term;
    this.#round(term)
      .catch(ignoreUnlessDamage)
      .catch((error: unknown) => {
        if (!this.#context.isStopped) onFatal(error);
      });
  }

  async #round(term: Term | undefined): Promise<void> {
    const context = this.#context;
    const deadline = context.deadlineIn(askMsMax);
    const { ownNumber } = context.directory;
    const asked = this.#choose().map(async (group) => ({
      group,
      version: await this.#ask(group, deadline),
    }));
    const first = ownNumber === 0 ? undefined : await asked[0];
    const isBehind = ({ version = 0 }: Response): boolean => context.directory.version < version;
    const copiedBy = context.deadlineIn(this.#hasLeaderAsked ? askMsMax : copyMsMax);
    const mayWait = (): boolean =>
      term !== undefined && context.term === term && context.deps.clock.monotonic() < copiedBy;
    if (first !== undefined) while (isBehind(first) && mayWait()) await context.pause(pollMs);
    const responses =
      first?.version === undefined || isBehind(first) ? await Promise.all(asked) : [];
    if (term === undefined) return;
    await yieldToSuccessor(context, term);
    const others = [...responses.slice(1), ...(this.#caller === undefined ? [] : [this.#caller])];
    this.#caller = undefined;
    if (ownNumber !== 0)
      for (const response of others.filter(isBehind))
        await this.#surrenderWhatLeft(term, response).catch(ignoreUnlessDamage);
    if (context.term === term) this.#hasLeaderAsked = true;
  }

  /** While the first group is down or stale, another group's directory shows which databases have left this group. */
  async #surrenderWhatLeft(term: Term, { group, version = 0 }: Response): Promise<void> {
    const context = this.#context;
    if (version <= this.#comparedVersion) return;
    for await (const { changes } of compareDirectory(context, this.#links, group, {
      isFull: true,
      waitMs: askMsMax,
    })) {
      for (const location of locationsIn(changes)) {
        const { database, group: owner, ownedEpoch = 0 } = location;
        const held = context.directory.ownershipOf(database);
        if (
          isServed(held) &&
          owner !== context.directory.ownNumber &&
          ownedEpoch > acquiredIn(held)
        )
          await context.change(term, { step: { database, epoch: held.epoch, surrender: owner } });
      }
    }
    this.#comparedVersion = version;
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
    const start = (this.#rotation += askedMax - 1) % Math.max(1, rest.length);
    return [...others, ...rest.slice(start), ...rest.slice(0, start)].slice(0, askedMax);
  }
}
