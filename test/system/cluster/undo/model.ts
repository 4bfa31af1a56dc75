/**
 * Judges an undo by the database's history alone. Each key has a stack of the writes that still count. An undo's commit may
 * only pop a selected write from the top, and must bring back what that write had replaced.
 */
import { deserialize } from 'node:v8';
import { decodeKey, encodeKey } from '../../../../api/model/index.ts';

const hex = (bytes) => Buffer.from(bytes).toString('hex');
const orders = hex(encodeKey(['orders']));
const nameOf = (key) => decodeKey(Buffer.from(key, 'hex')).parts.join('/');
const isLive = (entry) => entry !== undefined && (entry.expireAtMs ?? Infinity) > Date.now();
const describe = (entry) => entry && `${hex(entry.value.bytes)} until ${entry.expireAtMs}`;
const emailOf = (entry) =>
  isLive(entry) && entry.value.encoding === 'v8' ? deserialize(entry.value.bytes).email : undefined;

export class UndoModel {
  readonly problems: string[] = [];
  readonly entries = new Map();
  readonly #stacks = new Map();
  undoneCount = 0;

  /** `commits` is the database's whole feed, and `undos` has the versionstamps of the undo's commits. */
  constructor(commits, undos, options) {
    for (const { changes } of commits)
      for (const { key } of changes) this.#stacks.set(hex(key), []);
    for (const commit of commits) {
      if (commit.changes[0]?.kind === 'expired') continue;
      if (undos.has(hex(commit.versionstamp))) this.#onUndo(commit);
      else this.#onCommit(commit, options);
    }
  }

  /** The keys with a selected write that still counts. */
  get leftCount() {
    return [...this.#stacks.values()].filter((stack) => stack.some((each) => each.isSelected))
      .length;
  }

  /** The keys of the selected writes that nothing keeps from being undone. */
  get forgotten() {
    return [...this.#stacks].flatMap(([key, stack]) => {
      const top = stack.at(-1);
      if (top?.isSelected !== true) return [];
      const tied = top.tied.map((each) => [each, this.#stacks.get(each).at(-1)]);
      if (tied.some(([, write]) => write?.tied !== top.tied)) return [];
      if (this.#isHeld(top)) return [];
      const undone = new Map([
        ...this.entries,
        ...tied.map(([each, { before }]) => [each, before]),
      ]);
      const emails = [...undone.values()].map(emailOf).filter(Boolean);
      return new Set(emails).size === emails.length ? [nameOf(key)] : [];
    });
  }

  /** A deleted range stays as long as the other keys of its commit do. */
  #isHeld({ holders = [] }) {
    return holders.some((key) => this.#stacks.get(key).some(({ tied }) => tied === holders));
  }

  #onCommit({ timeMs, changes, deletedRanges = [] }, { fromMs, toMs, only, partial }) {
    const own = changes.filter(({ key }) => hex(key).startsWith(orders));
    const matches =
      only === 'deletes' ? own.some(({ kind }) => kind === 'deleted') : own.length > 0;
    const isSelected = timeMs >= fromMs && timeMs < toMs && (matches || deletedRanges.length > 0);
    const keys = changes.map(({ key }) => hex(key));
    const write = (key, after, tied, holders) => {
      const before = this.entries.get(key);
      this.#stacks
        .get(key)
        .push({ isSelected, before, tied, holders, isDelete: after === undefined });
      this.entries.set(key, after);
    };
    for (const { start, end } of deletedRanges)
      for (const key of this.#stacks.keys()) {
        const hasEffect = !isSelected || this.entries.get(key) !== undefined;
        if (key >= hex(start) && key < hex(end) && hasEffect && !keys.includes(key))
          write(key, undefined, [key], keys);
      }
    for (const [at, change] of changes.entries())
      write(keys[at], change.value && change, partial ? [keys[at]] : keys);
  }

  #onUndo({ changes }) {
    const keys = changes.map(({ key }) => hex(key));
    for (const [at, change] of changes.entries()) {
      const [key, after] = [keys[at], change.value && change];
      const top = this.#stacks.get(key).pop();
      const report = (problem) => this.problems.push(`${problem}: ${nameOf(key)}`);
      if (top?.isSelected !== true)
        report(top?.isDelete ? 'a later delete came back' : 'a later write was lost');
      else if (top.tied.some((each) => !keys.includes(each)) || this.#isHeld(top))
        report('undone in part');
      else if (describe(after) !== describe(top.before) && (after || isLive(top.before)))
        report('not the earlier entry');
      this.entries.set(key, after);
      this.undoneCount += 1;
    }
  }
}
