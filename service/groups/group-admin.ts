/** Adding, removing and reconnecting groups, on the first group's leader. */
import { AlreadyExistsError, CatalogFullError, GroupConflictError } from '../../api/index.ts';
import type { MonotonicMs, Term } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { groupNumbersMax, takesDatabases, type groupWire as wire } from '../../storage/index.ts';
import { isInRegion, type GroupContext } from './context.ts';
import { copyDirectory } from './directory-copy.ts';
import type { DirectoryWriter } from './directory-writer.ts';
import { addressOf, detachedError, type GroupLinks } from './links.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';

export type LeaderCall = { readonly term: Term; readonly deadline: MonotonicMs };

/** A group counts as lost if none of its nodes leads to a leader within this, which allows for elections. */
const lostAfterMs = 2500;

export class GroupAdmin {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #writer: DirectoryWriter;
  #isReconnecting = false;

  constructor(context: GroupContext, links: GroupLinks, writer: DirectoryWriter) {
    this.#context = context;
    this.#links = links;
    this.#writer = writer;
  }

  /** Resolves when the group takes databases. */
  async add(address: wire.GroupAddress, call: LeaderCall): Promise<void> {
    await this.register(address, call);
    await this.#links.call(
      this.#writer.requireGroup(address.name).number,
      { sync: true },
      call.deadline,
    );
    const group = this.#writer.requireGroup(address.name);
    if (group.isJoining) await this.#writer.updateGroup(call.term, group, { isJoining: false });
  }

  async register(address: wire.GroupAddress, { term, deadline }: LeaderCall): Promise<void> {
    const context = this.#context;
    const { name } = address;
    const { clusterId, identity, members, obstacle } = await this.#describe(address, deadline);
    const find = (): wire.Group | undefined => {
      const known = context.groups.find(
        (group) => group.name === name || group.clusterId === clusterId,
      );
      if (known !== undefined && known.name !== name)
        throw new AlreadyExistsError(`these nodes are already group ${known.name}`);
      if (known !== undefined && known.clusterId !== clusterId)
        throw new AlreadyExistsError(
          `there is another group "${name}"; remove it, or choose another name`,
        );
      return known;
    };
    if (find()?.isJoining === false) return;
    if (find() === undefined && identity !== undefined)
      throw new GroupConflictError(
        'these nodes are or were a group, and may hold databases; a new group needs new data directories',
      );
    if (obstacle !== '') throw new GroupConflictError(obstacle);
    await this.#writer.found(term);
    const number = find()?.number ?? context.directory.groups.size;
    if (number >= groupNumbersMax)
      throw new CatalogFullError(`a cluster can have ${groupNumbersMax} groups in its life`);
    if (find() === undefined)
      await this.#writer.commit(term, {
        putGroup: { number, revision: 1, name, clusterId, members, isJoining: true },
      });
    await this.#enlist(number, deadline);
  }

  async remove({ name, force, cancel }: wire.Remove, { term }: LeaderCall): Promise<void> {
    const context = this.#context;
    const named = [...context.directory.groups.values()].filter((each) => each.name === name);
    if (!cancel && named.length > 0 && named.every(({ isRemoved }) => isRemoved)) return;
    const group = this.#writer.requireGroup(name);
    if (group.number === 0)
      throw new GroupConflictError(`${name} holds the directory, and cannot be removed`);
    if (!force && context.isDetached) throw detachedError();
    if (cancel) await this.#writer.updateGroup(term, group, { isDraining: false });
    else if (force || group.isJoining) {
      if (!group.isJoining) await this.#requireLost(group);
      await this.#writer.updateGroup(term, group, { isRemoved: true });
    } else {
      const others = context.groups.filter(
        ({ number }) => number !== group.number && takesDatabases(context.directory, number),
      );
      const bound = context.residences.find(
        (each) =>
          each.group === group.number && !others.some((other) => isInRegion(other, each.region)),
      );
      if (bound !== undefined)
        throw new GroupConflictError(
          `the database "${context.nameOfDatabase(bound.database)}" must stay in region ${bound.region}, which has no other group`,
        );
      await this.#writer.updateGroup(term, group, { isDraining: true });
    }
  }

  async reconnect(request: wire.Reconnect, call: LeaderCall): Promise<void> {
    if (this.#context.groups.length === 1 && request.groups.length > 0)
      throw new GroupConflictError(
        'this group knows no other group; restore it to a time after they were added, or export their databases and import them',
      );
    if (this.#context.directory.identity === undefined) return;
    if (this.#isReconnecting)
      throw new GroupConflictError('the groups are already being reconnected');
    this.#isReconnecting = true;
    try {
      await this.#reconnect(request, call);
      await this.#writer.publish(call.deadline, () => true);
      while (await this.#mayHaveTwoOwners(call.deadline)) await this.#context.pause(100);
    } finally {
      this.#isReconnecting = false;
    }
  }

  /** The newest directory wins, so that no group drops a database that was created after the first group's backup. */
  async #reconnect(request: wire.Reconnect, call: LeaderCall): Promise<void> {
    const context = this.#context;
    const { term, deadline } = call;
    const found = await Promise.all(
      context.groups.slice(1).map(async (group) => await this.#find(group, request, deadline)),
    );
    const [newest] = found.toSorted((a, b) => b.version - a.version);
    if (context.isDetached && newest !== undefined && newest.version > context.directory.version) {
      const removed = [...context.directory.groups.values()].filter(({ isRemoved }) => isRemoved);
      await copyDirectory(context, this.#links, term, addressOf(newest.group));
      for (const group of context.groups)
        if (removed.some(({ number }) => number === group.number))
          await this.#writer.updateGroup(term, group, { isRemoved: true });
      // That directory may list further groups.
      await this.#reconnect(request, call);
      return;
    }
    for (const { name } of request.groups) this.#writer.requireGroup(name);
    const groups = [context.own, ...found.map(({ group }) => group)].map(
      ({ number, clusterId, members }) => {
        const listed = context.directory.groups.get(number);
        return { ...listed, clusterId, members, revision: (listed?.revision ?? 0) + 1 };
      },
    );
    // Alone, it is a restored cluster like any other, which has a new id.
    const rootId = found.length === 0 ? context.own.clusterId : context.directory.identity?.rootId;
    await this.#writer.commit(term, { enlist: { number: 0, rootId, groups } });
    await Promise.all(found.map(async ({ group }) => await this.#enlist(group.number, deadline)));
  }

  /** Rejects at the deadline. */
  async #mayHaveTwoOwners(deadline: MonotonicMs): Promise<boolean> {
    const { groups, residences } = this.#context;
    const ask = async (group: number, request: wire.IGroupRequest): Promise<wire.GroupResponse> =>
      await this.#links.call(group, request, deadline);
    const owns = async (group: number | undefined, database: number): Promise<boolean> =>
      groups.some(({ number }) => number === group) &&
      (await ask(group ?? 0, { inspect: database })).inspection?.isOwner === true;
    const doubts = await Promise.all([
      ...groups.map(
        async ({ number }) => (await ask(number, { report: true })).report?.mustSurrender,
      ),
      ...residences.map(
        async ({ database, group, target }) =>
          (await owns(target, database)) && (await owns(group, database)),
      ),
    ]);
    return doubts.includes(true);
  }

  async #find(
    group: wire.Group,
    { groups }: wire.Reconnect,
    deadline: MonotonicMs,
  ): Promise<{ readonly group: wire.Group; readonly version: number }> {
    const { name, peerAddresses } =
      groups.find((given) => given.name === group.name) ?? addressOf(group);
    const { clusterId, identity, members, follows } = await this.#describe(
      { name, peerAddresses },
      deadline,
    );
    if (
      identity?.number !== group.number ||
      identity.rootId !== this.#context.directory.identity?.rootId
    )
      throw new GroupConflictError(
        `the nodes at ${peerAddresses.join(', ')} are not group ${name} of this cluster`,
      );
    if (follows !== '' && follows !== this.#context.deps.clusterId)
      throw new GroupConflictError(
        `group ${name} still follows another first group; stop that one, and wait 10 s`,
      );
    if (clusterId !== group.clusterId) await this.#requireLost(group);
    return { group: { ...group, clusterId, members }, version: identity.version };
  }

  /** A restored first group does not ask: the groups that it lists may belong to the original. */
  async #requireLost({ name, clusterId, members }: wire.Group): Promise<void> {
    if (this.#context.isDetached) return;
    const deadline = this.#context.deadlineIn(lostAfterMs);
    const asked = members.map(
      async ({ peerAddress }) =>
        await this.#links
          .call({ name, clusterId, peerAddresses: [peerAddress] }, { describe: true }, deadline)
          .catch(ignoreFailure),
    );
    if ((await Promise.all(asked)).some((response) => response !== undefined))
      throw new GroupConflictError(
        `group ${name} still responds; drain it, or stop its nodes first`,
      );
  }

  async #describe(address: wire.GroupAddress, deadline: MonotonicMs): Promise<wire.Description> {
    // Half of the time, so that the caller learns which group it is.
    const early = this.#context.deadlineIn((deadline - this.#context.deps.clock.monotonic()) / 2);
    const { description } = await this.#links
      .call(address, { describe: true }, early)
      .catch((error: unknown) => {
        ignoreFailure(error);
        throw new GroupConflictError(reasonOf(error));
      });
    invariant(description !== undefined, 'a group describes itself');
    return description;
  }

  async #enlist(number: number, deadline: MonotonicMs): Promise<void> {
    const { identity, groups } = this.#context.directory;
    const pair = [0, number].flatMap((each) => groups.get(each) ?? []);
    await this.#links.call(
      number,
      { enlist: { number, rootId: identity?.rootId, groups: pair } },
      deadline,
    );
  }
}
