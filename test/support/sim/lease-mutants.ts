/** Mutants of the leases of ordered messages, and of the pings before a last attempt. */
import type { SimMutant } from './apply-mutant.ts';
import { underFaults } from './stages.ts';

const search = {
  ordering: true,
  workloads: ['queue users'],
  foundAs: 'A-17',
  seedsMax: 400,
} as const;

export const leaseMutants: readonly SimMutant[] = [
  {
    rule: 'A-17: a new leader delivers a message that has a lease in the log',
    file: 'service/queue/assignment',
    find: `message.leaseMs > 0`,
    replace: `false`,
    ...search,
  },
  {
    rule: 'A-17: a new leader does not start an inherited lease again',
    file: 'service/queue/claims',
    find: `this.#leadership.inheritedAt + claimMs`,
    replace: `0`,
    ...search,
  },
  {
    rule: 'A-17: a broken connection ends a lease that is in the log',
    file: 'service/queue/dispatcher',
    find: `!isLogged(claim));`,
    replace: `true);`,
    ...search,
  },
  {
    rule: 'A-22: a last attempt goes to any consumer with credit',
    file: 'service/queue/assignment',
    find: `message.isLast === true`,
    replace: `false`,
    workloads: ['queue users'],
    stage: underFaults([], { thinkMs: 900 }),
    foundAs: 'A-22',
    seedsMax: 400,
  },
];
