/** What a full backup says about the Raft groups of its cluster. */
import { isClusterId, isCount } from '../../../base/brand.ts';
import type { KvStateMachine } from '../../index.ts';

/** All groups of a cluster have one `rootId`. A name may be reused, but not a number. */
export type GroupLabel = {
  readonly rootId: string;
  readonly number: number;
  readonly name: string;
};

export type GroupHeader = GroupLabel & {
  /** Of its copy of the directory. */
  readonly version: number;
  /** By number; empty for a group that is joining or removed. */
  readonly names: readonly string[];
  /** For each database: its number, its group and, during a move, the target. Backups store the name of this field. */
  readonly residences: readonly (readonly number[])[];
  /** The databases that this group owns. */
  readonly owned: readonly number[];
};

type Catalog = KvStateMachine['catalog'];

/** Undefined if the cluster never had a second group. */
export function labelOf({ directory: { identity, groups } }: Catalog): GroupLabel | undefined {
  if (identity === undefined || groups.size < 2) return undefined;
  const { rootId, number } = identity;
  return { rootId, number, name: groups.get(number)?.name ?? 'g1' };
}

export function groupHeaderOf(catalog: Catalog, only?: number): GroupHeader | undefined {
  const label = labelOf(catalog);
  if (label === undefined) return undefined;
  const { directory } = catalog;
  const databases =
    only === undefined
      ? [0, ...catalog.databasesAfter('', Infinity).map(({ number }) => number)]
      : [only];
  return {
    ...label,
    version: directory.version,
    names: Array.from({ length: Math.max(...directory.groups.keys()) + 1 }, (_, number) => {
      const group = directory.groups.get(number);
      return group === undefined || group.isJoining || group.isRemoved ? '' : group.name;
    }),
    residences: databases.map((database) => {
      const { group, target } = directory.locationOf(database);
      return target === undefined ? [database, group] : [database, group, target];
    }),
    owned: databases.filter((database) => directory.serves(database)),
  };
}

export function isGroupHeader(value: unknown): value is GroupHeader {
  const { rootId, number, name, version, names, residences, owned }: Record<string, unknown> =
    Object.fromEntries(Object.entries(value ?? {}));
  return (
    typeof rootId === 'string' &&
    isClusterId(rootId) &&
    isName(name) &&
    isListOf(names, (each) => each === '' || isName(each)) &&
    isListOf(residences, areCounts) &&
    areCounts(owned) &&
    areCounts([number, version])
  );
}

/** It becomes part of an object's name. */
function isName(value: unknown): boolean {
  return typeof value === 'string' && /^[a-z0-9-]+$/.test(value);
}

function areCounts(value: unknown): boolean {
  return isListOf(value, (each) => typeof each === 'number' && isCount(each));
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every((item) => isItem(item));
}

/**
 * Takes one backup of each group. Returns the locations of those `databases` that are not whole where the newest
 * directory expects them, because they moved between two of the backups.
 */
export function findUnsaved(
  saved: readonly GroupHeader[],
  databases: ReadonlySet<number>,
): GroupHeader['residences'] {
  const owned = new Map(saved.map((group) => [group.number, new Set(group.owned)]));
  const [newest] = saved.toSorted((a, b) => b.version - a.version);
  return (newest?.residences ?? []).filter(
    ([database = 0, ...groups]) =>
      databases.has(database) && !groups.some((group) => owned.get(group)?.has(database) === true),
  );
}
