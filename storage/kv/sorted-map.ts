/**
 * An immutable map in key order, as an AVL tree. A change copies only the path to its key, so a view can keep the old
 * map however many databases there are.
 */

type Entry<Key, Value> = { readonly key: Key; readonly value: Value };
type Tree<Key, Value> =
  | (Entry<Key, Value> & {
      readonly left: Tree<Key, Value>;
      readonly right: Tree<Key, Value>;
      readonly height: number;
    })
  | undefined;

export class SortedMap<Key extends string | number, Value> {
  #root: Tree<Key, Value>;

  get isEmpty(): boolean {
    return this.#root === undefined;
  }

  get(key: Key): Value | undefined {
    let tree = this.#root;
    while (tree !== undefined && tree.key !== key) tree = key < tree.key ? tree.left : tree.right;
    return tree?.value;
  }

  has(key: Key): boolean {
    return this.get(key) !== undefined;
  }

  /** Undefined removes the key. */
  with(key: Key, value: Value | undefined): SortedMap<Key, Value> {
    const changed = new SortedMap<Key, Value>();
    changed.#root = put(this.#root, key, value);
    return changed;
  }

  /** Yields the entries whose keys are above `after`, or else all. */
  *entries(after?: Key): Generator<Entry<Key, Value>, void> {
    const path: Tree<Key, Value>[] = [];
    for (let tree = this.#root; ;) {
      while (tree !== undefined) {
        const isAbove = after === undefined || tree.key > after;
        if (isAbove) path.push(tree);
        tree = isAbove ? tree.left : tree.right;
      }
      const next = path.pop();
      if (next === undefined) return;
      yield next;
      tree = next.right;
    }
  }

  /** Returns the first `countMax` values above `after` that pass the filter. */
  page(after: Key, countMax: number, filter?: (value: Value) => boolean): Value[] {
    const values: Value[] = [];
    for (const { value } of this.entries(after)) {
      if (values.length >= countMax) break;
      if (filter?.(value) !== false) values.push(value);
    }
    return values;
  }
}

function put<Key, Value>(
  tree: Tree<Key, Value>,
  key: Key,
  value: Value | undefined,
): Tree<Key, Value> {
  const { left, right } = tree ?? {};
  if (tree !== undefined && key < tree.key) return balance(put(left, key, value), tree, right);
  if (tree !== undefined && key > tree.key) return balance(left, tree, put(right, key, value));
  if (value !== undefined) return join(left, { key, value }, right);
  if (right === undefined) return left;
  let next = right;
  while (next.left !== undefined) next = next.left;
  return balance(left, next, put(right, next.key, undefined));
}

/** The heights of the two sides differ by at most 2. */
function balance<Key, Value>(
  left: Tree<Key, Value>,
  top: Entry<Key, Value>,
  right: Tree<Key, Value>,
): Tree<Key, Value> {
  if (left !== undefined && left.height > heightOf(right) + 1) {
    const inner = left.right;
    return inner !== undefined && inner.height > heightOf(left.left)
      ? join(join(left.left, left, inner.left), inner, join(inner.right, top, right))
      : join(left.left, left, join(inner, top, right));
  }
  if (right !== undefined && right.height > heightOf(left) + 1) {
    const inner = right.left;
    return inner !== undefined && inner.height > heightOf(right.right)
      ? join(join(left, top, inner.left), inner, join(inner.right, right, right.right))
      : join(join(left, top, inner), right, right.right);
  }
  return join(left, top, right);
}

function join<Key, Value>(
  left: Tree<Key, Value>,
  { key, value }: Entry<Key, Value>,
  right: Tree<Key, Value>,
): Tree<Key, Value> {
  return { key, value, left, right, height: 1 + Math.max(heightOf(left), heightOf(right)) };
}

function heightOf(tree: Tree<unknown, unknown>): number {
  return tree?.height ?? 0;
}
