import type { ListedEntry, RangeScan, Span } from './range-scan.ts';

/** Scans `spans` one after the other, and opens each only when it is reached. */
export function chainedScan(spans: readonly Span[], open: (span: Span) => RangeScan): RangeScan {
  const remaining = spans.toReversed();
  let current: RangeScan | undefined;
  return {
    next: async ({ countMax, bytesMax }) => {
      const entries: ListedEntry[] = [];
      let bytes = 0;
      while (entries.length < countMax && bytes < bytesMax) {
        const span = current === undefined ? remaining.pop() : undefined;
        if (span !== undefined) current = open(span);
        if (current === undefined) break;
        const found = await current.next({
          countMax: countMax - entries.length,
          bytesMax: bytesMax - bytes,
        });
        for (const entry of found) {
          entries.push(entry);
          bytes += entry.key.length + entry.record.length;
        }
        if (found.length > 0) continue;
        await current.close();
        current = undefined;
      }
      return entries;
    },
    close: async () => {
      remaining.length = 0;
      await current?.close();
    },
  };
}
