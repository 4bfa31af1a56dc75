/** Mutants of the order of one client's calls. */
import type { SimMutant } from './apply-mutant.ts';

const saving = { savers: true, foundAs: 'A-12', seedsMax: 200 } as const;

export const orderMutants: readonly SimMutant[] = [
  {
    ...saving,
    rule: 'A-12: a write does not wait for the earlier writes of its key',
    file: 'client/order/key-lines',
    find: `if (isAlike && line.isOpen)`,
    replace: `if ((isAlike && line.isOpen) || (lastWrite && isWrite(line.use)))`,
  },
  {
    ...saving,
    rule: 'A-12: a read does not wait for the earlier writes of its key',
    file: 'client/order/key-lines',
    find: `if (line.last === turn)`,
    replace: `if (line.last === turn || !lastWrite)`,
  },
  {
    ...saving,
    rule: 'A-12: a write of unknown outcome gets no fence',
    file: 'client/internal/calls',
    find: `turn.fence = sent`,
    replace: `void turn`,
  },
];
