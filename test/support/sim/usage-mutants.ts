/** Mutants of the counters and of the limit on size. */
import type { SimMutant } from './apply-mutant.ts';

const file = 'storage/kv/usage/ledger';

export const usageMutants: readonly SimMutant[] = [
  {
    rule: 'quota: a final refusal rests on an estimate',
    file,
    find: `size.measuredAt < size.blindAt ||`,
    replace: ``,
    seedsMax: 600,
  },
  {
    rule: 'quota: a measurement counts the changes before it twice',
    file,
    find: `size.base = bytes - added`,
    replace: `size.base = bytes`,
    seedsMax: 600,
  },
  {
    rule: 'usage: a checkpoint lacks the counters',
    file,
    find: `return new Map(records)`,
    replace: `return new Map()`,
    seedsMax: 100,
  },
];
