/** Mutants of idempotency keys and increments. */
import type { SimMutant } from './apply-mutant.ts';

export const counterMutants: readonly SimMutant[] = [
  {
    rule: 'X-8: a repeat with an idempotency key is executed again',
    file: 'storage/kv/session/idempotency',
    find: `stored !== undefined`,
    replace: `false`,
    seedsMax: 100,
  },
  {
    rule: 'X-9: an attempt is executed after its deadline',
    file: 'storage/kv/session/idempotency',
    find: `leftMs <= 0 ||`,
    replace: ``,
    seedsMax: 100,
  },
  {
    rule: 'counters: an increment renews the expiry',
    file: 'storage/kv/commands/increment',
    find: `: stored.expiresAt`,
    replace: `: deadlineOf(mutation.expiry, now)`,
    seedsMax: 100,
  },
  {
    rule: 'counters: a commit is applied although an increment is out of bounds',
    file: 'storage/kv/atomic',
    find: ` || tally.outOfBounds`,
    replace: ``,
    seedsMax: 100,
  },
];
