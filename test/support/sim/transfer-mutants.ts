/** Mutants of what lets a join of hours keep its progress, and end. */
import type { SimMutant } from './apply-mutant.ts';

const inTransfers = { transfers: true, foundAs: 'progress', seedsMax: 20 } as const;

export const transferMutants: readonly SimMutant[] = [
  {
    rule: 'S-30: the leader feeds no spool',
    file: 'raft/core/leader',
    find: `progress.spool.send(this.#shared, from, now);`,
    replace: ``,
    ...inTransfers,
  },
  {
    rule: 'S-5: a long transfer starts over when another snapshot is offered',
    file: 'node/snapshot-intake',
    find: `this.#resumes(offer) ||`,
    replace: ``,
    ...inTransfers,
  },
  {
    rule: 'S-31: a spool is never replayed',
    file: 'raft/snapshot/spooler',
    find: `this.#batch = batch;`,
    replace: `this.#batch = { ...batch, term: Infinity };`,
    ...inTransfers,
    foundAs: 'liveness',
  },
];
