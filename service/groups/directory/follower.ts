/** The leader of any group but the first: it joins the cluster, and keeps its copy of the directory current. */
import { GroupConflictError, NoLeaderError } from '../../../api/index.ts';
import { asLogIndex, type Term } from '../../../base/brand.ts';
import { KvorumError, reasonOf } from '../../../base/errors.ts';
import { DatabaseRecords, isCompared, type groupWire as wire } from '../../../storage/index.ts';
import { decodeForwarded } from '../../kv/proposal-outcomes.ts';
import type { GroupContext } from '../context.ts';
import { backupCommandOf, copyDirectory } from './directory-copy.ts';
import type { LeaderCall } from './group-admin.ts';
import { addressOf, type GroupLinks } from '../links.ts';
import { findIdleLoads } from '../recovery/restores.ts';
import { findVersionObstacle, type VersionCeiling } from './version-ceiling.ts';

const pullIntervalMs = 1000;
const joiningMs = 20;
const settingMsMax = 5000;
const registerMsMax = 10_000;

/** For this long after a response, the first group counts as alive. */
const followsMs = 10_000;

/** A directory that has not been copied for this long lags. */
const lagMsMin = 5000;

const notEmpty = 'these nodes have data of their own; a new group must be empty';

export class DirectoryFollower {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #ceiling: VersionCeiling;
  readonly #wake: () => void;
  #pulledAt = -Infinity;
  /** Since when this leader has tried to copy the directory, and why it has failed. */
  #trying: { readonly term: Term; readonly since: number; reason: string } | undefined;

  /** `wake` causes a `step`. */
  constructor(context: GroupContext, links: GroupLinks, ceiling: VersionCeiling, wake: () => void) {
    this.#context = context;
    this.#links = links;
    this.#ceiling = ceiling;
    this.#wake = wake;
  }

  /** Empty unless the copy lags. */
  get problem(): string {
    const { term, deps } = this.#context;
    const trying = this.#trying;
    if (
      trying === undefined ||
      trying.term !== term ||
      deps.clock.monotonic() < trying.since + lagMsMin
    )
      return '';
    return `cannot copy the directory, so it learns of no new database, token or move: ${trying.reason}`;
  }

  /** Returns the time until the next step. */
  async step(term: Term): Promise<number> {
    const context = this.#context;
    const { joins, clock } = context.deps;
    if (joins !== undefined && context.awaitsEnlistment) {
      const first = { name: 'g1', peerAddresses: joins.peerAddresses };
      const deadline = context.deadlineIn(registerMsMax);
      const described = await this.#links.call(first, { describe: true }, deadline);
      if ((described.description?.identity?.number ?? 0) === 0)
        await this.#ceiling.follow(described.clusterVersion);
      await this.#links.call(first, { register: addressOf(context.own) }, deadline);
      return joiningMs;
    }
    if (this.#trying?.term !== term)
      this.#trying = { term, since: clock.monotonic(), reason: 'no response from the first group' };
    const idle = findIdleLoads(context);
    const trying = this.#trying;
    const { backup } = await copyDirectory(context, this.#links, term).catch((error: unknown) => {
      trying.reason = reasonOf(error);
      throw error;
    });
    this.#trying = undefined;
    this.#pulledAt = clock.monotonic();
    for (const dropLoad of idle) await context.change(term, { dropLoad });
    this.#ceiling.hear(this.#links.knownVersionOf(0));
    await this.#followBackup(term, backup);
    return context.own.isJoining ? joiningMs : pullIntervalMs;
  }

  async whenCopied(version: number, { term, deadline }: LeaderCall): Promise<void> {
    const context = this.#context;
    const { gateway } = context.deps;
    if (context.directory.version < version) this.#wake();
    while (context.directory.version < version) {
      context.requireTerm(term);
      if (!(await gateway.whenApplied(asLogIndex(gateway.state.appliedIndex + 1), { deadline })))
        throw new NoLeaderError('it cannot reach the first group');
    }
  }

  async describe(first: wire.FirstGroup | undefined): Promise<wire.IDescription> {
    const { own, directory, deps } = this.#context;
    const { identity } = directory;
    const obstacle = await this.#findObstacle(first);
    const follows =
      deps.clock.monotonic() - this.#pulledAt < followsMs ? directory.groups.get(0)?.clusterId : '';
    return {
      clusterId: own.clusterId,
      identity,
      members: own.members,
      obstacle,
      follows,
      // Without this, a first group of release 0.6.0 takes this group for an outdated one.
      hasHistories: true,
    };
  }

  async enlist(
    request: wire.Enlist,
    first: wire.FirstGroup | undefined,
    term: Term,
  ): Promise<void> {
    const context = this.#context;
    const { writes, messages } = context.deps.machine.usage.countsOf(0);
    const obstacle = await this.#findObstacle(first);
    if (obstacle !== '') throw new GroupConflictError(obstacle);
    const { outcome } = await context.change(term, {
      enlist: { ...request, writeCount: writes + messages },
    });
    if (outcome !== 'done') throw new GroupConflictError(notEmpty);
  }

  /** Returns why these nodes cannot be enlisted; empty if they can. */
  async #findObstacle(first: wire.FirstGroup | undefined): Promise<string> {
    const { directory, deps } = this.#context;
    if (directory.identity !== undefined) return '';
    return (await this.#isEmpty())
      ? findVersionObstacle(deps.machine.clusterVersion, first?.clusterVersion ?? 0)
      : notEmpty;
  }

  /** One setting backs up all groups (Z-11). */
  async #followBackup(term: Term, wanted: Uint8Array): Promise<void> {
    const context = this.#context;
    context.requireTerm(term);
    if (Buffer.compare(wanted, backupCommandOf(context)) === 0) return;
    const command = decodeForwarded(wanted);
    if (command instanceof KvorumError) throw command;
    if (command.kind === 'setBackup')
      await context.deps.gateway.write(command, {
        deadline: context.deadlineIn(settingMsMax),
        user: undefined,
      });
  }

  async #isEmpty(): Promise<boolean> {
    const address = this.#context.deps.machine.catalog.slots.addressOf(0);
    const request = { after: '', countMax: 1, bytesMax: 1, headsOnly: true };
    const { records } = await this.#context.read(
      async (view) => await new DatabaseRecords(address).readPage(view, request),
    );
    return (
      !this.#context.deps.machine.catalog.hasHadDatabases &&
      ![...records.keys()].some((key) => isCompared(key))
    );
  }
}
