/** Mutants of the leader's intake. */
import type { Stage } from '../../../verify/sim/stage.ts';
import type { SimMutant } from './apply-mutant.ts';
import { underFaults } from './stages.ts';

/** Followers reconnect to the leader while their writes wait at its gate. */
const reconnectsWhileWritesWait: Stage = {
  ...underFaults([], { sessionOfClient: [] }),
  script: async (cluster) => {
    const { scheduler, hosts, network } = cluster;
    while (scheduler.now < 12_000) {
      await scheduler.sleep(700);
      const { leader = hosts[0] } = cluster;
      cluster.processOn(leader.number)?.throttle.allow('dropped_databases', 0);
      await scheduler.sleep(150);
      for (const host of hosts) network.reset(host.number, leader.number);
    }
  },
};

const file = 'service/usage/write-gate';

export const intakeMutants: readonly SimMutant[] = [
  {
    rule: 'outcomes: a stage of the intake is not flushed',
    file,
    find: `this.#queues.flush();`,
    replace: ``,
    // Otherwise the assertion of the flush ends the process.
    also: { file, find: `this.#queues.isEmpty`, replace: `true` },
    stage: reconnectsWhileWritesWait,
    foundAs: 'I-20',
    seedsMax: 40,
  },
];
