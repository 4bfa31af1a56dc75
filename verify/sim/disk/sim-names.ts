/** The directory entries of the simulated disk: as a process sees them, and as the device holds them. */
import { dirname } from 'node:path';
import type { Random } from '../../../base/random.ts';
import type { SimInode } from './sim-inode.ts';

type Change = {
  readonly directory: string;
  readonly apply: (names: Map<string, SimInode>) => void;
  /** `forgotten`: a sync of the directory failed, and no later sync will write it. */
  state: 'pending' | 'forgotten' | 'synced';
};

export class NameTable {
  readonly #visible = new Map<string, SimInode>();
  readonly #durable = new Map<string, SimInode>();
  /**
   * The changes from the first non-durable one on, in order. Synced changes stay queued behind it, so that an older
   * change that reaches the device late cannot undo a newer one.
   */
  #changes: Change[] = [];

  find(path: string): SimInode | undefined {
    return this.#visible.get(path);
  }

  /** All paths, sorted. */
  paths(): readonly string[] {
    return [...this.#visible.keys()].toSorted();
  }

  list(directory: string): readonly string[] {
    const inside = this.paths().filter((path) => path.startsWith(`${directory}/`));
    return [...new Set(inside.map((path) => path.slice(directory.length + 1).split('/')[0] ?? ''))];
  }

  create(path: string, inode: SimInode): void {
    this.#change(path, (names) => names.set(path, inode));
  }

  rename(source: string, target: string): void {
    const inode = this.#visible.get(source);
    this.#change(target, (names) => {
      names.delete(source);
      if (inode !== undefined) {
        names.set(target, inode);
      }
    });
  }

  /**
   * Moves a directory tree atomically. Unsynced changes under `target` belong to the directory that it replaces, and
   * are dropped.
   */
  renameDirectory(source: string, target: string): void {
    this.#changes = this.#changes.filter(
      ({ directory, state }) => directory !== target || state === 'synced',
    );
    this.#change(target, (names) => {
      for (const path of names.keys()) {
        if (path.startsWith(`${target}/`)) names.delete(path);
      }
      const moving = [...names].filter(([path]) => path.startsWith(`${source}/`));
      for (const [path, inode] of moving) {
        names.delete(path);
        names.set(target + path.slice(source.length), inode);
      }
    });
  }

  remove(path: string): void {
    this.#change(path, (names) => names.delete(path));
  }

  /** Sets or removes an entry durably. */
  place(path: string, inode: SimInode | undefined): void {
    for (const names of [this.#visible, this.#durable]) {
      if (inode === undefined) {
        names.delete(path);
      } else {
        names.set(path, inode);
      }
    }
  }

  /** Like `place`, but no earlier change that reaches the device late undoes it. */
  replace(path: string, inode: SimInode): void {
    this.create(path, inode);
    const change = this.#changes.at(-1);
    if (change !== undefined) change.state = 'synced';
  }

  sync(directory: string): void {
    for (const change of this.#changes) {
      if (change.directory === directory && change.state === 'pending') change.state = 'synced';
    }
    const unsure = this.#changes.findIndex(({ state }) => state !== 'synced');
    const sureCount = unsure === -1 ? this.#changes.length : unsure;
    for (const { apply } of this.#changes.splice(0, sureCount)) apply(this.#durable);
  }

  forget(directory: string): void {
    for (const change of this.#changes) {
      if (change.directory === directory && change.state === 'pending') change.state = 'forgotten';
    }
  }

  /** Returns every file that has a directory entry. */
  inodes(): ReadonlySet<SimInode> {
    return new Set(this.#visible.values());
  }

  losePower(random: Random): void {
    for (const { apply, state } of this.#changes) {
      if (state === 'synced' || random.next() < 0.5) {
        apply(this.#durable);
      }
    }
    this.#changes = [];
    this.#visible.clear();
    for (const [path, inode] of this.#durable) {
      this.#visible.set(path, inode);
    }
  }

  #change(path: string, apply: (names: Map<string, SimInode>) => unknown): void {
    apply(this.#visible);
    this.#changes.push({
      directory: dirname(path),
      apply: (names) => void apply(names),
      state: 'pending',
    });
  }
}
