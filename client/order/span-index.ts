/**
 * Finds the pending calls that touch a range, at a cost that hardly grows with their number. Most programs use no ranges,
 * so a call is only noted, and the next search sorts it into a tree. Trees of similar size are merged. A subtree whose
 * calls all touch the range is returned as one join, which later searches share.
 */
import { compareBytes } from '../../base/byte-arrays.ts';
import { spanOfChange, type Change, type Span } from '../internal/spans.ts';
import { Ticket } from './ticket.ts';

/** Calls that are over leave the notes once there are this many more than pending calls. */
const endedMax = 256;

/** The span covers those of all leaves. `lastStart` and `firstEnd` are their innermost bounds. */
type Tree = Span & {
  readonly lastStart: Uint8Array;
  readonly firstEnd: Uint8Array;
  readonly size: number;
  /** Empty in a leaf. */
  readonly halves: readonly Tree[];
  ticket: Ticket | undefined;
  isOver?: boolean;
};

export class SpanIndex {
  #noted: { readonly change: Change; readonly ticket: Ticket }[] = [];
  #notedMax = endedMax;
  /** The largest first. */
  #trees: Tree[] = [];

  get isEmpty(): boolean {
    return this.#noted.length + this.#trees.length === 0;
  }

  add(change: Change, ticket: Ticket): void {
    if (this.#noted.push({ change, ticket }) >= this.#notedMax) this.#prune();
  }

  /** Returns tickets that stand for all pending calls in the span. */
  find(span: Span): Ticket[] {
    this.#prune();
    let leaves = this.#noted.splice(0).map(({ change, ticket }): Tree => {
      const { start, end } = spanOfChange(change);
      return { start, end, lastStart: start, firstEnd: end, size: 1, halves: [], ticket };
    });
    while ((this.#trees.at(-1)?.size ?? Infinity) <= leaves.length)
      leaves = this.#trees.splice(-1).flatMap(leavesOf).concat(leaves);
    this.#trees.push(...build(leaves.toSorted((a, b) => compareBytes(a.start, b.start))));
    const search = (tree: Tree): Ticket[] => {
      if (!isBelow(tree.start, span.end) || !isBelow(span.start, tree.end) || isOver(tree))
        return [];
      const isInside = isBelow(tree.lastStart, span.end) && isBelow(span.start, tree.firstEnd);
      return isInside ? [ticketOf(tree)] : tree.halves.flatMap(search);
    };
    return this.#trees.flatMap(search);
  }

  #prune(): void {
    this.#noted = this.#noted.filter(({ ticket }) => !ticket.isOver);
    this.#notedMax = endedMax + 2 * this.#noted.length;
    this.#trees = this.#trees.filter((tree) => !isOver(tree));
  }
}

/** Returns one tree, or none for no leaves. */
function build(leaves: readonly Tree[]): readonly Tree[] {
  if (leaves.length < 2) return leaves;
  const size = leaves.length;
  const halves = [...build(leaves.slice(0, size >> 1)), ...build(leaves.slice(size >> 1))];
  const join = (a: Tree, b: Tree): Tree => {
    const end = isBelow(a.end, b.end) ? b.end : a.end;
    const firstEnd = isBelow(a.firstEnd, b.firstEnd) ? a.firstEnd : b.firstEnd;
    return {
      start: a.start,
      end,
      lastStart: b.lastStart,
      firstEnd,
      size,
      halves,
      ticket: undefined,
    };
  };
  return [halves.reduce(join)];
}

function leavesOf(tree: Tree): Tree[] {
  if (isOver(tree)) return [];
  return tree.size === 1 ? [tree] : tree.halves.flatMap(leavesOf);
}

function ticketOf(tree: Tree): Ticket {
  return (tree.ticket ??= Ticket.join(tree.halves.map(ticketOf)));
}

function isOver(tree: Tree): boolean {
  return (tree.isOver ||= tree.ticket ? tree.ticket.isOver : tree.halves.every(isOver));
}

function isBelow(a: Uint8Array, b: Uint8Array): boolean {
  return compareBytes(a, b) < 0;
}
