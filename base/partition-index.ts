/** Binary search for the first index that matches, given that all later ones do. Returns `length` if none does. */
export function partitionIndex(length: number, matches: (at: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (matches(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
