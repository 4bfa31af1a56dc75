/** Adding and removing groups, on the first group's leader. */
import { AlreadyExistsError, CatalogFullError, GroupConflictError } from '../../../api/index.ts';
import type { MonotonicMs, Term } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import {
  generationOf,
  groupNumbersMax,
  takesDatabases,
  type groupWire as wire,
} from '../../../storage/index.ts';
import { isInRegion, type GroupContext } from '../context.ts';
import type { DirectoryWriter } from './directory-writer.ts';
import type { GroupLinks } from '../links.ts';
import { ignoreFailure, reasonOf } from '../../../base/errors.ts';
import { stopAdvice } from '../../../base/pinned-messages.ts';

export type LeaderCall = { readonly term: Term; readonly deadline: MonotonicMs };

/** A group counts as lost if none of its nodes leads to a leader within this, which allows for elections. */
const lostAfterMs = 2500;

export class GroupAdmin {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #writer: DirectoryWriter;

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
    const { clusterId, identity, members, obstacle } = await this.describe(address, deadline);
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
        putGroup: {
          number,
          revision: 1,
          name,
          clusterId,
          members,
          isJoining: true,
          generation: context.countOn(0),
        },
      });
    await this.enlist(number, deadline);
  }

  async remove({ name, force, cancel }: wire.Remove, { term }: LeaderCall): Promise<void> {
    const context = this.#context;
    const named = [...context.directory.groups.values()].filter((each) => each.name === name);
    if (!cancel && named.length > 0 && named.every(({ isRemoved }) => isRemoved)) return;
    const group = this.#writer.requireGroup(name);
    if (group.number === 0)
      throw new GroupConflictError(`${name} holds the directory, and cannot be removed`);
    if (!force) context.requireConnected();
    if (cancel) await this.#writer.updateGroup(term, group, { isDraining: false });
    else if (force || group.isJoining) {
      if (!group.isJoining) await this.requireLost(group);
      const generation = context.countOn(generationOf(group));
      await this.#writer.updateGroup(term, group, { isRemoved: true, generation });
    } else {
      const others = context.groups.filter(
        ({ number }) => number !== group.number && takesDatabases(context.directory, number),
      );
      const [bound] = context.locations.where(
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

  /** A restored first group does not ask: the groups that it lists may belong to the original. */
  async requireLost(group: wire.Group): Promise<void> {
    if (this.#context.isolation !== 'detached' && (await this.isRunning(group)))
      throw new GroupConflictError(
        `group ${group.name} still responds; drain it, or ${stopAdvice.removed}`,
      );
  }

  async isRunning({ name, clusterId, members }: wire.Group): Promise<boolean> {
    const deadline = this.#context.deadlineIn(lostAfterMs);
    const asked = members.map(
      async ({ peerAddress }) =>
        await this.#links
          .call({ name, clusterId, peerAddresses: [peerAddress] }, { describe: true }, deadline)
          .catch(ignoreFailure),
    );
    const responses = await Promise.all(asked);
    // A fenced group serves nothing.
    return responses.some((each) => each !== undefined && !each.description?.identity?.fence);
  }

  async describe(address: wire.GroupAddress, deadline: MonotonicMs): Promise<wire.Description> {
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

  async enlist(number: number, deadline: MonotonicMs): Promise<void> {
    const { identity, groups } = this.#context.directory;
    const pair = [0, number].flatMap((each) => groups.get(each) ?? []);
    await this.#links.call(
      number,
      { enlist: { number, rootId: identity?.rootId, publicId: identity?.publicId, groups: pair } },
      deadline,
    );
  }
}
