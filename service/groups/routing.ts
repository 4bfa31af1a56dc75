/** Says where a request for a database should go (Z-3). It is only a hint: the owner's log decides (Z-1). */
import type { groupWire as wire } from '../../storage/index.ts';
import type { GroupContext } from './context.ts';

export type Whereabouts =
  | { readonly kind: 'here' }
  /** No group is known to serve it now. Ask again after a change. */
  | { readonly kind: 'waiting'; readonly reason: string }
  | { readonly kind: 'elsewhere'; readonly group: wire.Group };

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
    return directory.identity?.isDetached === false ? directory.identity.rootId : deps.clusterId;
  }

  findGroup(number: number): wire.Group | undefined {
    return this.#context.directory.groups.get(number);
  }

  locate(database: number): Whereabouts {
    const { directory, awaitsEnlistment, isDetached } = this.#context;
    if (awaitsEnlistment)
      return { kind: 'waiting', reason: 'this group has not joined its cluster yet' };
    if (directory.serves(database)) return here;
    if (isDetached)
      return {
        kind: 'waiting',
        reason: 'this group was restored or recovered, and is not reconnected yet',
      };
    const held = directory.holdingOf(database);
    const residence = directory.residenceOf(database);
    const isAhead = held.state === 'departed' && held.epoch >= residence.epoch;
    const group = directory.groups.get(isAhead ? held.peer : residence.group);
    if (group?.isRemoved === true)
      return {
        kind: 'waiting',
        reason: `the database was in group ${group.name}, which was removed`,
      };
    if (group === undefined || group.number === directory.ownNumber)
      return { kind: 'waiting', reason: 'the database is changing groups' };
    return { kind: 'elsewhere', group };
  }

  /** Returns the target of a move in progress, which may own the database while its source is down. */
  findTarget(database: number): wire.Group | undefined {
    return this.findGroup(this.#context.directory.residenceOf(database).target ?? -1);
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
