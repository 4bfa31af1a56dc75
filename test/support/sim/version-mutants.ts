/** Mutants of the waits for a cluster version. */
import type { SimMutant } from './apply-mutant.ts';
import { lateRise, underFaults } from './stages.ts';

const early = { foundAs: 'N-6', seedsMax: 40 };
const writeGate = { file: 'service/kv/gateway', find: `needed <= this.state.clusterVersion` };

export const versionMutants: readonly SimMutant[] = [
  {
    ...early,
    ...writeGate,
    rule: 'N-6: a write is proposed before the rise to version 6',
    replace: `needed <= Math.max(6, this.state.clusterVersion)`,
  },
  {
    ...early,
    rule: 'N-6: a leader changes the membership before the rise to version 6',
    file: 'node/rise',
    find: `clusterVersion >= oldestClusterVersion`,
    replace: `true`,
    stage: lateRise,
  },
  {
    ...early,
    ...writeGate,
    rule: 'N-6: a command of version 7 is proposed before the upgrade',
    replace: `6 <= this.state.clusterVersion`,
    copies: true,
    stage: underFaults([], { upgradeAtMs: Infinity }),
  },
];
