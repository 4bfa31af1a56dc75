/** Binary search in sorted strings. It takes no callback, because the memtable calls it for each new key. */

/** Returns the first position before `end` whose key is at or above `key`, else `end`. */
export function lowerBound(keys: readonly string[], key: string, end = keys.length): number {
  let low = 0;
  let high = end;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const candidate = keys[middle];
    if (candidate !== undefined && candidate < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
