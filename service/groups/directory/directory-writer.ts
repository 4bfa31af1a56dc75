/** The first group's leader changes the directory through this, and has the other groups take the change at once. */
import { GroupNotFoundError, GroupUnavailableError, NoLeaderError } from '../../../api/index.ts';
import { asMonotonicMs, type MonotonicMs, type Term } from '../../../base/brand.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import { invariant } from '../../../base/invariant.ts';
import { generationOf, ownedEpochOf, type groupWire as wire } from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import type { GroupLinks } from '../links.ts';

/** The longest wait for a group that need not confirm a change, and for one that must. */
const courtesyMsMax = 1000;
const confirmationMsMax = 5000;

export class DirectoryWriter {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  /** The groups that missed a change and have not called since. Nobody waits for them. */
  readonly #silent = new Set<number>();

  constructor(context: GroupContext, links: GroupLinks) {
    this.#context = context;
    this.#links = links;
  }

  requireGroup(name: string): wire.Group {
    const { groups } = this.#context;
    const group = groups.find((each) => each.name === name);
    if (group !== undefined) return group;
    throw new GroupNotFoundError(
      `there is no group "${name}"; the groups are ${groups.map((each) => each.name).join(', ')}`,
    );
  }

  /** Lists this cluster as the first group, with its present members. */
  async found(term: Term): Promise<void> {
    const { directory, own } = this.#context;
    const listed = directory.groups.get(0);
    if (listed !== undefined) await this.onContact(term, listed, own.members, directory.version);
    else
      await this.commit(term, {
        enlist: { number: 0, rootId: own.clusterId, groups: [{ ...own, revision: 1 }] },
      });
  }

  async updateGroup(term: Term, group: wire.Group, change: Partial<wire.Group>): Promise<void> {
    invariant(
      change.clusterId === undefined && (change.generation ?? Infinity) >= generationOf(group),
      'only a reconnection replaces a group, and a generation never falls (Z-14)',
    );
    await this.commit(term, { putGroup: { ...group, ...change, revision: group.revision + 1 } });
  }

  async updateLocation(
    term: Term,
    location: wire.Residence,
    change: Partial<wire.Residence>,
  ): Promise<void> {
    invariant((change.epoch ?? Infinity) >= location.epoch, 'an epoch never falls (Z-13)');
    await this.commit(term, {
      putResidence: { ...location, ...change, revision: location.revision + 1 },
    });
  }

  async beginMove(term: Term, location: wire.Residence, target: number): Promise<void> {
    const epoch = this.#context.countOn(location.epoch);
    await this.updateLocation(term, location, {
      target,
      epoch,
      ownedEpoch: ownedEpochOf(location),
    });
  }

  /** Records what a group says of itself. */
  async onContact(
    term: Term,
    group: wire.Group,
    members: readonly wire.GroupMember[],
    version: number,
  ): Promise<void> {
    this.#silent.delete(group.number);
    const isJoining = group.isJoining && version === 0;
    if (
      group.isRemoved ||
      (isJoining === group.isJoining && JSON.stringify(members) === JSON.stringify(group.members))
    )
      return;
    await this.updateGroup(term, group, { members, isJoining });
  }

  /** After a concurrent change the caller repeats the whole call, as after an election. */
  async commit(term: Term, change: wire.IGroupChange): Promise<void> {
    const { outcome } = await this.#context.change(term, change);
    if (outcome !== 'done') throw new NoLeaderError('the directory was changed at the same time');
  }

  /** Resolves when the groups that respond have the directory as it is now. Rejects unless the `required` ones do (Z-12). */
  async publish(
    deadline: MonotonicMs,
    required: (group: number) => boolean = () => false,
  ): Promise<void> {
    const context = this.#context;
    if (context.isIsolated) return;
    const now = context.deps.clock.monotonic();
    const asked = context.groups.filter(
      ({ number }) => number !== 0 && (required(number) || !this.#silent.has(number)),
    );
    const lagging = await Promise.all(
      asked.map(async ({ number, name }) => {
        // The caller needs the rest of its time to learn which groups these are.
        const waitMs = Math.min(
          (deadline - now) * 0.75,
          required(number) ? confirmationMsMax : courtesyMsMax,
        );
        const response = await this.#links
          .call(number, { sync: true }, asMonotonicMs(now + waitMs))
          .catch(ignoreFailure);
        if (response === undefined) this.#silent.add(number);
        return response === undefined && required(number) ? [name] : [];
      }),
    );
    if (context.isolationReason !== '')
      throw GroupUnavailableError.partlyDone(
        `the change is committed, but ${context.isolationReason}`,
      );
    const names = lagging.flat().join(', ');
    if (names !== '')
      throw GroupUnavailableError.partlyDone(
        `the change is committed, but these groups have not applied it: ${names}. They will when they reach the first group; repeat the command to confirm that`,
      );
  }
}
