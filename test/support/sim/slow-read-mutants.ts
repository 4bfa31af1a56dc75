/** Mutants of the lookups that wait for a slow disk, and of the reads that pass them. */
import type { SimMutant } from './apply-mutant.ts';
import { underFaults } from './stages.ts';

/** Checkpoints often end during a fetch. */
const stage = underFaults([], {
  clientCount: 6,
  node: { checkpointIntervalMs: 5, slowReads: { meanMs: 2, lateShare: 0.2, directShare: 0 } },
});

export const slowReadMutants: readonly SimMutant[] = [
  {
    rule: 'K-9: a rehearsal leaves out the lookups for expiry',
    file: 'storage/kv/executor',
    find: `expiringCount: this.expiries.count`,
    replace: `expiringCount: 0`,
    stage,
    foundAs: 'K-9',
    seedsMax: 100,
  },
  {
    rule: 'K-9: a rehearsal changes the state',
    file: 'storage/kv/executor',
    find: `this.usage.fork(catalog)`,
    replace: `this.usage`,
    stage,
    seedsMax: 100,
  },
  {
    rule: 'K-10: apply uses a fetched record that a checkpoint has replaced',
    file: 'storage/kv/prefetch/prefetcher',
    find: `({ key }) => wasWritten(key)`,
    replace: `({ key, state }) => state !== 'held' && wasWritten(key)`,
    stage,
    seedsMax: 100,
  },
  {
    rule: 'K-10: apply uses a record that a checkpoint replaced during its fetch',
    file: 'storage/kv/prefetch/prefetcher',
    find: `({ key }) => wasWritten(key)`,
    replace: `({ key, state }) => state === 'held' && wasWritten(key)`,
    stage,
    seedsMax: 100,
  },
  {
    rule: 'D-10: a read uses a fetched record that an entry has replaced',
    file: 'storage/kv/read/cold-reads',
    find: `held.version = this.#deps.findRecent(key)`,
    replace: `void 0`,
    stage,
    seedsMax: 100,
  },
  {
    rule: 'Q-14: a read passes a waiting entry that touches it',
    file: 'service/kv/gateway',
    find: `ticket.readIndex <= this.state.appliedIndex`,
    replace: `true`,
    stage,
    seedsMax: 100,
  },
];
