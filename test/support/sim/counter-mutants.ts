/** Mutants of idempotency keys and increments. */
import { storesResults } from '../../../verify/sim/usage/quota-user.ts';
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
    rule: 'X-8: stored results stay behind when their data is replaced',
    file: 'storage/kv/catalog/result-spaces',
    find: `[this.of(target), this.of(copy)]`,
    replace: `[this.of(copy), this.of(target)]`,
    suits: storesResults,
    seedsMax: 800,
  },
  {
    rule: 'X-10: all callers have one allowance for stored results',
    file: 'storage/kv/results/shares',
    find: `const bytes = this.bytesOf(backendCaller);`,
    replace: `const bytes = this.bytesOf(backendCaller) + this.users.bytes;`,
    also: { file: 'storage/kv/results/shares', find: `own < share`, replace: `bytes < allowance` },
    suits: storesResults,
    seedsMax: 2000,
  },
  {
    rule: 'counters: an increment renews the expiry',
    file: 'storage/kv/mutations/increment',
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
