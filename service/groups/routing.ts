/** Says where a request for a database should go (Z-3). It is only a hint: the owner's log decides (Z-1). */
import { NoLeaderError } from '../../api/index.ts';
import { awaitsRestore, generationOf, type groupWire as wire } from '../../storage/index.ts';
import type { GroupContext } from './context.ts';
import { withFacts } from '../../base/errors.ts';

export type Whereabouts =
  | { readonly kind: 'here' }
  /** No group is known to serve it now. Ask again after a change, or ask `group`, which is about to. */
  | { readonly kind: 'waiting'; readonly reason: string; readonly group?: wire.Group | undefined }
  /** This group is out of date, so a client should ask another. */
  | { readonly kind: 'fenced'; readonly reason: string; readonly group?: undefined }
  | { readonly kind: 'elsewhere'; readonly group: wire.Group };

const notJoinedText = 'this group has not joined its cluster yet';

export function notJoinedError(): NoLeaderError {
  return withFacts(new NoLeaderError(notJoinedText), { reason: 'GROUP_NOT_JOINED' });
}

const here = { kind: 'here' } as const;

export class Routing {
  readonly #context: GroupContext;
  readonly #listeners = new Set<() => void>();

  constructor(context: GroupContext) {
    this.#context = context;
  }

  /** If false, every database is here. Cheap. */
  get isNeeded(): boolean {
    return this.#context.directory.groups.size > 1 || this.#context.awaitsEnlistment;
  }

  /** The cluster id that clients see, which all groups share. The id of the default database follows from it. */
  get publicClusterId(): string {
    const { directory, deps } = this.#context;
    const { identity } = directory;
    return identity?.isDetached === false ? (identity.publicId ?? identity.rootId) : deps.clusterId;
  }

  /** Lets a client tell a replaced group from its successor (Z-14). */
  get generations(): { readonly groupNumber?: number; readonly generations?: readonly number[] } {
    const { groups, ownNumber, identity } = this.#context.directory;
    if (identity?.isDetached !== false) return {};
    const length = Math.max(0, ...groups.keys()) + 1;
    return {
      groupNumber: ownNumber,
      generations: Array.from({ length }, (_, number) => generationOf(groups.get(number))),
    };
  }

  /** Why this group serves nothing, if it is stale or replaced. */
  get fenceReason(): string | undefined {
    const { isolation } = this.#context;
    return isolation === 'stale' || isolation === 'replaced'
      ? this.#context.isolationReason
      : undefined;
  }

  /** Clients remember `publicClusterId`, so this is their response while it is about to change. */
  findIdentityRefusal(): NoLeaderError | undefined {
    return this.#context.awaitsEnlistment ? notJoinedError() : undefined;
  }

  /** True until this group has its first copy of the cluster's databases and tokens, and while it is fenced. */
  get lacksDirectory(): boolean {
    const { directory, awaitsEnlistment, isIsolated } = this.#context;
    return (
      awaitsEnlistment ||
      this.fenceReason !== undefined ||
      (directory.ownNumber !== 0 && directory.version === 0 && !isIsolated)
    );
  }

  get leaderPeerAddress(): string | undefined {
    const { node, membership } = this.#context.deps;
    const { leader } = node.leadership();
    return leader && membership().members.get(leader)?.peerAddress;
  }

  /** Returns a group that this one may call. */
  findOther(number: number | undefined): wire.Group | undefined {
    const { directory, isIsolated } = this.#context;
    if (number === undefined || number === directory.ownNumber || isIsolated) return undefined;
    const group = this.findGroup(number);
    return group?.isRemoved === false ? group : undefined;
  }

  findGroup(number: number): wire.Group | undefined {
    return this.#context.directory.groups.get(number);
  }

  locate(database: number): Whereabouts {
    const { directory, awaitsEnlistment, isIsolated } = this.#context;
    if (awaitsEnlistment) return { kind: 'waiting', reason: notJoinedText };
    const reason = isIsolated ? this.fenceReason : undefined;
    if (reason !== undefined) return { kind: 'fenced', reason };
    if (directory.serves(database)) return here;
    if (isIsolated)
      return {
        kind: 'waiting',
        reason: 'this group was restored or recovered, and is not reconnected yet',
      };
    const held = directory.ownershipOf(database);
    const location = directory.locationOf(database);
    const isAhead = held.state === 'departed' && held.epoch >= location.epoch;
    const group = directory.groups.get(isAhead ? held.peer : location.group);
    if (group?.isRemoved === true)
      return {
        kind: 'waiting',
        reason: `the database was in group ${group.name}, which was removed`,
      };
    if (group === undefined || group.number === directory.ownNumber)
      return {
        kind: 'waiting',
        reason: awaitsRestore(location)
          ? 'the database was lost, and waits for "kvorum backup restore --replace"'
          : 'the database is changing groups',
        group: this.findTarget(database),
      };
    return { kind: 'elsewhere', group };
  }

  /** Only the database's group knows whether the restore has happened since. */
  wasGivenForRestore(database: number): boolean {
    return awaitsRestore(this.#context.directory.locationOf(database));
  }

  /** Returns the target of a move in progress, which may own the database while its source is down. */
  findTarget(database: number): wire.Group | undefined {
    return this.findOther(this.#context.directory.locationOf(database).target);
  }

  /** Calls `listener` in the turn in which an applied entry may have changed a result above. Returns its removal. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  notify(): void {
    for (const listener of Array.from(this.#listeners)) listener();
  }
}
