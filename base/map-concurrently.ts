/** Like `Promise.all` over `items.map(work)`, with at most `atOnceMax` calls in flight. Settles only when no call is. */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  atOnceMax: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const left = items.entries();
  const workers = items.slice(0, atOnceMax).map(async () => {
    for (const [at, item] of left) results[at] = await work(item);
  });
  await Promise.allSettled(workers);
  await Promise.all(workers);
  return results;
}
