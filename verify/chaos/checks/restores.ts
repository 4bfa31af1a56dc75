/** Checks restored states against what the clients recorded: the writes that they sent, and the versionstamps that they saw. */
import type { RepositoryObject } from '../../../storage/backup/index.ts';
import type { Atomic, Entry, Mutation, Operation } from '../../sim/linearizability/index.ts';

type Commit = { readonly versionstamp: string; readonly mutations: readonly Mutation[] };

/** A full backup can be stored before the segment that leads to it. Until then the full backup would look like a gap. */
export function upToLogEnd(objects: readonly RepositoryObject[]): readonly RepositoryObject[] {
  // The log begins at the first full backup.
  let end = Math.min(
    ...objects.filter(({ kind }) => kind === 'full').map(({ last }) => last.index),
  );
  for (const { kind, last } of objects) if (kind === 'log') end = Math.max(end, last.index);
  return objects.filter((object) => object.kind !== 'full' || object.last.index <= end);
}

/** The writes of all key spaces. The last mutation of each sets a marker key to a value that no other write has. */
export class WriteHistory {
  readonly #commits: Commit[] = [];
  /** Writes with an unknown outcome whose marker no client read. Only one that was applied very late can be restored. */
  readonly #unseen: Atomic[] = [];

  add(operations: readonly Operation[]): void {
    const seen = versionstampsOf(
      operations.flatMap(({ outcome }) => (outcome.kind === 'read' ? outcome.entries : [])),
    );
    for (const operation of operations) {
      if (operation.kind !== 'atomic') continue;
      const { outcome, mutations } = operation;
      if (outcome.kind !== 'committed' && outcome.kind !== 'unknown') continue;
      const versionstamp =
        outcome.kind === 'committed' ? outcome.versionstamp : seen.get(markerOf(operation));
      if (versionstamp === undefined) this.#unseen.push(operation);
      else this.#commits.push({ versionstamp, mutations });
    }
  }

  /** In ascending order. */
  get versionstamps(): readonly string[] {
    return this.#commits.map(({ versionstamp }) => versionstamp).toSorted();
  }

  /** Describes the first difference between `restored` and the history up to `versionstamp`, if there is one. */
  findDifference(versionstamp: string, restored: readonly Entry[]): string | undefined {
    const seen = versionstampsOf(restored);
    const late = this.#unseen.flatMap((write) => {
      const at = seen.get(markerOf(write));
      return at === undefined ? [] : [{ versionstamp: at, mutations: write.mutations }];
    });
    const expected = stateAfter(
      [...this.#commits, ...late].filter((commit) => commit.versionstamp <= versionstamp),
    );
    const found = new Map(restored.map((entry) => [entry.key, entry]));
    for (const key of new Set([...expected.keys(), ...found.keys()])) {
      const [was, is] = [describe(expected.get(key)), describe(found.get(key))];
      if (was !== is) return `at ${versionstamp}, ${key} was ${was}, but is restored as ${is}`;
    }
    return undefined;
  }
}

function stateAfter(commits: readonly Commit[]): ReadonlyMap<string, Entry> {
  const state = new Map<string, Entry>();
  const ordered = commits.toSorted((a, b) => (a.versionstamp < b.versionstamp ? -1 : 1));
  for (const { versionstamp, mutations } of ordered) {
    for (const mutation of mutations) {
      const { key } = mutation;
      if (mutation.kind === 'delete') state.delete(key);
      else if (mutation.kind === 'set')
        state.set(key, { key, value: mutation.value, versionstamp });
      else {
        // The key spaces use no min or max.
        const value = Number(state.get(key)?.value ?? 0) + mutation.operand;
        state.set(key, { key, value, versionstamp });
      }
    }
  }
  return state;
}

function markerOf({ mutations }: Atomic): string {
  const marker = mutations.at(-1);
  return marker?.kind === 'set' ? `${marker.key}=${marker.value}` : '';
}

function versionstampsOf(entries: readonly Entry[]): ReadonlyMap<string, string | undefined> {
  return new Map(entries.map(({ key, value, versionstamp }) => [`${key}=${value}`, versionstamp]));
}

function describe(entry: Entry | undefined): string {
  return entry === undefined ? 'absent' : `${entry.value} at ${entry.versionstamp ?? ''}`;
}
