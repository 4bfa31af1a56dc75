/** Keys with the skew of YCSB's default distribution. */
import type { Random } from '../../../base/random.ts';
import { partitionPoint } from '../../../storage/kv/search.ts';

const exponent = 0.99;
/** A prime above any number of keys, so multiplying by it permutes them. */
const scatter = 2_654_435_761n;

/** Draws rank r with a chance in proportion to 1 / r^0.99. The first rank is returned as 0. */
export function zipfianRanks(keys: number, random: Random): () => number {
  let total = 0;
  const sums = Array.from({ length: keys }, (_, rank) => (total += (rank + 1) ** -exponent));
  return () => {
    const drawn = random.next() * total;
    return partitionPoint(sums, (sum) => sum > drawn);
  };
}

/** Like `zipfianRanks`, with the popular keys all over the key space. */
export function zipfianKeys(keys: number, random: Random): () => number {
  const nextRank = zipfianRanks(keys, random);
  return () => Number((BigInt(nextRank()) * scatter) % BigInt(keys));
}
