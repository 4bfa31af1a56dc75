/** What the leader of a group does for a restore into that group (Z-19, Z-20). */
import { GroupConflictError, GroupUnavailableError } from '../../../api/index.ts';
import { loadExpiresAt } from '../../../api/model/index.ts';
import {
  databaseKey,
  findLoadShortage,
  type groupWire as wire,
  type Writes,
} from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';

/** More than a load writes between two measurements of the disk. */
const marginBytes = 16 * 1024 * 1024;

/** The disk may fill after a restore was planned. The load must then fail before the writes of other databases do. */
export function requireSpaceToLoad({ deps, own }: GroupContext): void {
  const { isTight, freeBytes, totalBytes } = deps.disk();
  if (isTight && findLoadShortage(marginBytes, freeBytes, totalBytes) !== undefined)
    throw new GroupConflictError(`group ${own.name} is short of disk space, so the load ends`);
}

/** Returns what the first group must list. Throws unless this group has the whole database. */
export function describeLoaded(context: GroupContext, id: string): wire.ILoadedDatabase {
  const { catalog } = context.deps.machine;
  const database = catalog.findStaged(id) ?? catalog.findById(id);
  if (database === undefined || !context.directory.serves(database.number))
    throw new GroupUnavailableError(`group ${context.own.name} no longer has the loaded database`);
  return { id, name: database.name, database: database.number, group: context.own.number };
}

/** Call before a pull of the directory, and drop these loads after the pull, which may publish them. */
export function findIdleLoads(context: GroupContext): readonly wire.IDropLoad[] {
  return [...context.deps.machine.catalog.staged.values()]
    .filter(({ load }) => loadExpiresAt(load) <= context.logTime)
    .map(({ id, load }) => ({ id, nextStep: load.nextStep }));
}

/** The first group does not know of this group's loads, so its directory lacks them. */
export function withoutOwnLoads({ deps, directory }: GroupContext, changes: Writes): Writes {
  const { staged } = deps.machine.catalog;
  if (staged.size === 0 || directory.ownNumber === 0) return changes;
  const own = new Set(Array.from(staged.keys(), (number) => databaseKey(number)));
  return new Map([...changes].filter(([key, record]) => record !== undefined || !own.has(key)));
}
