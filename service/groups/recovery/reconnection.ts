/** Joins groups that were restored, recovered, put back or removed into one cluster again, on the first group's leader. */
import { GroupConflictError } from '../../../api/index.ts';
import type { DatabaseNumber, MonotonicMs } from '../../../base/brand.ts';
import { withFacts } from '../../../base/errors.ts';
import { stopAdvice } from '../../../base/pinned-messages.ts';
import { generationOf, hasWritten, type groupWire as wire } from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import { mergeDirectory } from './directory-merge.ts';
import type { DirectoryWriter } from '../directory/directory-writer.ts';
import type { GroupAdmin, LeaderCall } from '../directory/group-admin.ts';
import { addressOf, type GroupLinks } from '../links.ts';
import { checkWitness, publicIdOf } from './fencing.ts';

/** `group` has the cluster id and the members that responded. */
type Found = {
  readonly group: wire.Group;
  readonly identity: wire.GroupIdentity;
};

export class Reconnection {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #writer: DirectoryWriter;
  readonly #admin: GroupAdmin;
  #isRunning = false;

  constructor(
    context: GroupContext,
    links: GroupLinks,
    writer: DirectoryWriter,
    admin: GroupAdmin,
  ) {
    this.#context = context;
    this.#links = links;
    this.#writer = writer;
    this.#admin = admin;
  }

  async run(request: wire.Reconnect, call: LeaderCall): Promise<void> {
    const { groups, identity } = this.#context.directory;
    if (groups.size <= 1 && request.groups.length > 0)
      throw new GroupConflictError(
        'this group knows no other group; restore it to a time after they were added, or export their databases and import them',
      );
    if (identity === undefined) return;
    if (this.#isRunning) throw new GroupConflictError('the groups are already being reconnected');
    this.#isRunning = true;
    try {
      await this.#connect(request, call, []);
      await this.#writer.publish(call.deadline, () => true);
      while (await this.#mayHaveTwoOwners(call.deadline)) await this.#context.pause(100);
    } finally {
      this.#isRunning = false;
    }
  }

  /** `taken` has the versions of the directories that this call has taken so far. */
  async #connect(
    request: wire.Reconnect,
    call: LeaderCall,
    taken: readonly number[],
  ): Promise<void> {
    const context = this.#context;
    const { term, deadline } = call;
    const searches = this.#groupsOf(request).map(
      async (group) => await this.#find(group, request, deadline),
    );
    const [ahead] = (await Promise.allSettled(searches))
      .flatMap((search) => (search.status === 'fulfilled' ? [search.value] : []))
      .filter(
        ({ identity: { version } }) =>
          !taken.includes(version) && !hasWritten(context.directory.identity, version),
      )
      .toSorted((a, b) => b.identity.version - a.identity.version);
    if (ahead !== undefined) {
      // Merging fences g1 until the reconnection ends. If g1 still serves, first check that every group responds.
      if (!context.isIsolated) await Promise.all(searches);
      await this.#takeDirectory(ahead, call, taken);
      // That directory may list other groups, or other addresses.
      return await this.#connect(request, call, [...taken, ahead.identity.version]);
    }
    const found = await Promise.all(searches);
    for (const { name } of request.groups)
      if (!found.some(({ group }) => group.name === name)) this.#writer.requireGroup(name);
    await this.#requireOriginalsLost(found);
    const groups = [
      this.#listingOf(context.own, context.isolation === 'replaced'),
      ...found.map(({ group, identity }) => this.#listingOf(group, identity.fence === 'replaced')),
    ];
    const enlist = { number: 0, groups, mergedVersions: taken, ...this.#idsOf(found) };
    await this.#writer.commit(term, { enlist });
    await Promise.all(
      found.map(async ({ group }) => await this.#admin.enlist(group.number, deadline)),
    );
  }

  /** A restored first group that enlists a surviving group takes the cluster over, which a rehearsal must not do. */
  async #requireOriginalsLost(found: readonly Found[]): Promise<void> {
    const { directory, own, isolation } = this.#context;
    const survivor = found.find(({ identity }) => !identity.isDetached)?.group;
    if (isolation !== 'detached' || survivor === undefined) return;
    const checks = [own, ...found.map(({ group }) => group)].map(async ({ number, clusterId }) => {
      const original = directory.groups.get(number);
      if (original === undefined || original.clusterId === clusterId) return;
      if (await this.#admin.isRunning(original))
        throw new GroupConflictError(
          `the original group ${original.name} still responds. In a rehearsal, name a restored copy of ${survivor.name}, as ${survivor.name}=HOST:PORT. To replace the original, ${stopAdvice.removed}`,
        );
    });
    await Promise.all(checks);
  }

  /** The other groups, and each removed group that the request names. */
  #groupsOf(request: wire.Reconnect): readonly wire.Group[] {
    const { groups, directory } = this.#context;
    const newestFirst = [...directory.groups.values()].toSorted((a, b) => b.number - a.number);
    const removed = request.groups
      .filter(({ name }) => !groups.some((group) => group.name === name))
      .flatMap(({ name }) => newestFirst.find((group) => group.name === name) ?? []);
    return [...groups.slice(1), ...removed];
  }

  async #takeDirectory(
    { group, identity: { version } }: Found,
    call: LeaderCall,
    taken: readonly number[],
  ): Promise<void> {
    const context = this.#context;
    await checkWitness(context, { version });
    await mergeDirectory(context, this.#links, call.term, {
      callee: addressOf(group),
      version,
      wasRemoved: group.isRemoved,
      isNewest: version > Math.max(0, ...taken),
    });
  }

  #listingOf({ number, clusterId, members }: wire.Group, wasReplaced: boolean): wire.IGroup {
    const listed = this.#context.directory.groups.get(number);
    const isNew = wasReplaced || listed?.clusterId !== clusterId || listed.isRemoved;
    return {
      ...listed,
      ...(isNew && { generation: this.#context.countOn(generationOf(listed)) }),
      ...(listed?.isRemoved === true && { isRemoved: false, isDraining: false }),
      clusterId,
      members,
      revision: (listed?.revision ?? 0) + 1,
    };
  }

  /** If every group was restored, the cluster is a copy like any restored cluster, and clients see a new id. */
  #idsOf(found: readonly Found[]): Pick<wire.IEnlist, 'rootId' | 'publicId'> {
    const { directory, deps } = this.#context;
    const { rootId, publicId, isDetached } = directory.identity ?? {};
    if (isDetached !== true) return { rootId, publicId };
    const mayRegainGroups = directory.groups.size > 1;
    if (found.length === 0 && !mayRegainGroups) return { rootId: deps.clusterId };
    const survivor = found.find(({ identity }) => !identity.isDetached);
    if (survivor !== undefined) return { rootId, publicId: survivor.identity.publicId };
    return { rootId, publicId: deps.clusterId };
  }

  /** Rejects at the deadline. */
  async #mayHaveTwoOwners(deadline: MonotonicMs): Promise<boolean> {
    const { groups, locations, directory } = this.#context;
    const { version, changeCount } = directory;
    const ask = async (group: number, request: wire.IGroupRequest): Promise<wire.GroupResponse> =>
      await this.#links.call(group, request, deadline);
    const owns = async (group: number | undefined, database: DatabaseNumber): Promise<boolean> =>
      groups.some(({ number }) => number === group) &&
      (await ask(group ?? 0, { inspect: database })).inspection?.isOwner === true;
    const unsettled = await Promise.all([
      ...groups.map(async ({ number }) => {
        const { report } = await ask(number, { report: true });
        return report?.mustSurrender === true || (report?.version ?? 0) < version;
      }),
      ...locations.moving.map(
        async ({ database, group, target }) =>
          (await owns(target, database)) && (await owns(group, database)),
      ),
    ]);
    return unsettled.includes(true) || directory.changeCount !== changeCount;
  }

  async #find(
    group: wire.Group,
    { groups }: wire.Reconnect,
    deadline: MonotonicMs,
  ): Promise<Found> {
    const given = groups.find((each) => each.name === group.name);
    const { name, peerAddresses } = given ?? addressOf(group);
    const nodes = `the nodes at ${peerAddresses.join(', ')}`;
    const { clusterId, identity, members, follows } = await this.#admin.describe(
      { name, peerAddresses },
      deadline,
    );
    if (
      identity?.number !== group.number ||
      identity.rootId !== this.#context.directory.identity?.rootId
    )
      throw new GroupConflictError(`${nodes} are not group ${name} of this cluster`);
    if (follows !== '' && follows !== this.#context.deps.clusterId)
      throw withFacts(
        new GroupConflictError(
          `group ${name} still follows another first group; ${stopAdvice.followed}, and wait 10 s`,
        ),
        { reason: 'FOLLOWS_ANOTHER' },
      );
    if (identity.fence === 'replaced' && given === undefined)
      throw new GroupConflictError(
        `${nodes} were replaced; name the nodes that are to be group ${name}, as ${name}=HOST:PORT`,
      );
    if (clusterId !== group.clusterId && !group.isRemoved) {
      const own = this.#context.directory.identity;
      if (!own.isDetached && !identity.isDetached && publicIdOf(identity) !== publicIdOf(own))
        throw new GroupConflictError(
          `${nodes} belong to a restored copy of this cluster, such as a rehearsal; start the nodes of group ${name}, or restore that group again`,
        );
      await this.#admin.requireLost(group);
    }
    return { group: { ...group, clusterId, members }, identity };
  }
}
