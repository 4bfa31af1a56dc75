/**
 * A set of spans that finds those which overlap a key range, without visiting the others. It is an interval tree: a treap
 * ordered by start, in which each node has the highest end of its subtree.
 */
import type { KeyText } from '../model/keyspace.ts';
import type { Span } from '../scan/range-scan.ts';

type Node<Item> = Span & {
  readonly item: Item;
  /** Orders spans with the same start. */
  readonly id: number;
  readonly priority: number;
  highestEnd: KeyText;
  left: Tree<Item>;
  right: Tree<Item>;
};
type Tree<Item> = Node<Item> | undefined;

export class SpanTree<Item> {
  readonly #nodes = new Map<Item, Node<Item>>();
  #root: Tree<Item> = undefined;
  #nextId = 0;

  get size(): number {
    return this.#nodes.size;
  }

  get items(): Item[] {
    return [...this.#nodes.keys()];
  }

  /** Replaces the item's span, if it has one. */
  set(item: Item, { start, end }: Span): void {
    this.delete(item);
    const id = this.#nextId++;
    const priority = scramble(id);
    const node = {
      start,
      end,
      item,
      id,
      priority,
      highestEnd: end,
      left: undefined,
      right: undefined,
    };
    this.#nodes.set(item, node);
    const [before, after] = split(this.#root, node);
    this.#root = join(join(before, node), after);
  }

  delete(item: Item): void {
    const node = this.#nodes.get(item);
    if (node === undefined) return;
    this.#nodes.delete(item);
    this.#root = join(...split(this.#root, node));
  }

  /** Returns at most `countMax` of the items whose spans have a key from `first` to `last`, both included. */
  find(first: KeyText, last: KeyText, countMax = Infinity): Item[] {
    const found: Item[] = [];
    const visit = (tree: Tree<Item>): void => {
      for (let node = tree; node !== undefined && node.highestEnd > first; node = node.right) {
        visit(node.left);
        if (found.length >= countMax || node.start > last) return;
        if (node.end > first) found.push(node.item);
      }
    };
    visit(this.#root);
    return found;
  }
}

/** Returns the nodes before `at` and those after it. */
function split<Item>(tree: Tree<Item>, at: Node<Item>): [Tree<Item>, Tree<Item>] {
  if (tree === undefined || tree === at) return [tree?.left, tree?.right];
  const isBefore = tree.start === at.start ? tree.id < at.id : tree.start < at.start;
  const [before, after] = split(isBefore ? tree.right : tree.left, at);
  return isBefore
    ? [link(tree, tree.left, before), after]
    : [before, link(tree, after, tree.right)];
}

function join<Item>(before: Tree<Item>, after: Tree<Item>): Tree<Item> {
  if (before === undefined || after === undefined) return before ?? after;
  return before.priority > after.priority
    ? link(before, before.left, join(before.right, after))
    : link(after, join(before, after.left), after.right);
}

function link<Item>(node: Node<Item>, left: Tree<Item>, right: Tree<Item>): Node<Item> {
  node.left = left;
  node.right = right;
  node.highestEnd = node.end;
  if (left !== undefined && left.highestEnd > node.highestEnd) node.highestEnd = left.highestEnd;
  if (right !== undefined && right.highestEnd > node.highestEnd) node.highestEnd = right.highestEnd;
  return node;
}

/** Stands in for a random number, which the state machine does not have. */
function scramble(id: number): number {
  const mixed = Math.imul(id, 0x9e3779b1);
  return Math.imul(mixed ^ (mixed >>> 15), 0x9e3779b1) >> 2;
}
