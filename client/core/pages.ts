type Page<Item> = readonly [items: readonly Item[], hasMore: boolean];
/** Reads the page after `last`. `wanted` items remain until the limit. */
type ReadPage<Item> = (last: Item | undefined, wanted: number) => Promise<Page<Item>>;

/** Yields the pages of a listing. Stops after the one that reaches `limit`. */
export async function* paginate<Item>(
  read: ReadPage<Item>,
  limit = Infinity,
): AsyncGenerator<readonly Item[]> {
  for (let last: Item | undefined, wanted = limit; ;) {
    const [items, hasMore] = await read(last, wanted);
    yield items;
    last = items.at(-1);
    wanted -= items.length;
    if (!hasMore || last === undefined || wanted <= 0) return;
  }
}

export async function collect<Item>(pages: AsyncIterable<readonly Item[]>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const page of pages) all.push(...page);
  return all;
}
