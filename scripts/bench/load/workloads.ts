/** The workloads that the comparison adds to those of `kvorum bench`: large values, uncached reads and YCSB. */
import { assertNever } from '../../../base/invariant.ts';
import type { Random } from '../../../base/random.ts';
import { listEntries, makeValues, startWorkload } from '../../../cmd/bench/index.ts';
import type { Dialect, NextOperation, Operation, WorkloadName } from '../../../cmd/bench/index.ts';
import { zipfianKeys } from './zipfian.ts';

type Ycsb = 'ycsb-a' | 'ycsb-b' | 'ycsb-e' | 'ycsb-f';
export type CallWorkload =
  | WorkloadName
  | Ycsb
  | 'put-4k'
  | 'put-60k'
  | 'get-uncached'
  | 'list-uncached';

type Deps = {
  /** Returns the requests of one database for values of a size. */
  readonly dialectFor: (valueBytes: number) => Omit<Dialect, 'setAll'>;
  readonly random: Random;
};

/** The size of a value, unless a workload or data set says otherwise. */
export const valueBytes = 100;

/** Mixed sizes, 222 bytes on average: each with the share of values that are no larger. */
const mixedSizes = [
  [valueBytes, 0.8],
  [400, 0.95],
  [1024, 0.99],
  [4096, 1],
] as const;
const mixedBytesMax = 4096;

/** Generates random values of the mixed sizes. */
export function makeMixedValues(random: Random): () => Uint8Array {
  const nextValue = makeValues({ keys: 1, valueBytes: mixedBytesMax }, random);
  return () => {
    const drawn = random.next();
    return nextValue().subarray(0, mixedSizes.find(([, share]) => drawn < share)?.[0]);
  };
}

export function startCalls(name: CallWorkload, keys: number, deps: Deps): NextOperation {
  const { dialectFor, random } = deps;
  const start = (workload: WorkloadName, bytes = valueBytes): NextOperation =>
    startWorkload(workload, { keys, valueBytes: bytes }, { dialect: dialectFor(bytes), random });
  switch (name) {
    case 'put-4k':
      return start('put', 4096);
    case 'put-60k':
      return start('put', 60_000);
    case 'get-uncached':
      return start('get');
    case 'list-uncached':
      return start('list');
    case 'ycsb-a':
    case 'ycsb-b':
    case 'ycsb-e':
    case 'ycsb-f':
      return startYcsb(name, keys, deps);
    case 'put':
    case 'get':
    case 'get-eventual':
    case 'mixed':
    case 'list':
    case 'atomic':
      return start(name);
    default:
      return assertNever(name);
  }
}

/** The core workloads of Cooper et al., "Benchmarking Cloud Serving Systems with YCSB", 2010, on whole values. */
function startYcsb(name: Ycsb, keys: number, { dialectFor, random }: Deps): NextOperation {
  const dialect = dialectFor(valueBytes);
  const writers = new Map<number, typeof dialect>(
    mixedSizes.map(([bytes]) => [bytes, dialectFor(bytes)]),
  );
  const nextKey = zipfianKeys(keys, random);
  const nextValue = makeMixedValues(random);
  const put = (key: number): Operation => {
    const value = nextValue();
    return (writers.get(value.length) ?? dialect).put(key, value);
  };
  const read = (): Operation => dialect.get(nextKey(), 'strong');
  const update = (): Operation => put(nextKey());
  const scan = (): Operation => {
    const count = 1 + Math.floor(random.next() * listEntries);
    return dialect.list(Math.min(nextKey(), keys - count), count);
  };
  // New keys, also in a later run.
  const insert = (): Operation => put(keys + random.next() * keys);
  const readModifyWrite = (): Operation => {
    const key = nextKey();
    return { ...dialect.get(key, 'strong'), followUp: () => put(key) };
  };
  const mixes = {
    'ycsb-a': [0.5, read, update],
    'ycsb-b': [0.95, read, update],
    'ycsb-e': [0.95, scan, insert],
    'ycsb-f': [0.5, read, readModifyWrite],
  } as const;
  const [share, usual, other] = mixes[name];
  return () => (random.next() < share ? usual() : other());
}
