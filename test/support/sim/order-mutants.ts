/** Mutants of the order of one client's calls. */
import type { SimMutant } from './apply-mutant.ts';

const saving = { savers: true, foundAs: 'A-12', seedsMax: 200 } as const;

export const orderMutants: readonly SimMutant[] = [
  {
    ...saving,
    rule: 'A-12: a write does not wait for the earlier writes of its key',
    file: 'client/order/key-lines',
    find: `isUnordered && line.allowsConcurrent && !isChained`,
    replace: `(isUnordered && line.allowsConcurrent) || (isVisibleToReads && line && isWrite(line.use))`,
  },
  {
    ...saving,
    rule: 'A-12: a read does not wait for the earlier writes of its key',
    file: 'client/order/key-lines',
    find: `if (line?.call === ticket)`,
    replace: `if (line?.call === ticket || !isVisibleToReads)`,
  },
  {
    ...saving,
    rule: 'A-12: a write of unknown outcome gets no barrier',
    file: 'client/order/call-order',
    find: `this.#unknownWrites.add(ticket);`,
    replace: `this.#onOver(ticket);`,
  },
  {
    ...saving,
    rule: "A-12: a proxy's refusal of a barrier counts as the cluster's proof",
    file: 'client/order/barrier',
    find: `closedCodes.includes(error.code)`,
    replace: `(closedCodes.includes(error.code) || isBareRefusal(error))`,
  },
  {
    ...saving,
    foundAs: 'I-23',
    rule: "I-23: a proxy's refusal of a write counts as not applied",
    file: 'client/order/barrier',
    find: `proof === 'stored'`,
    replace: `true`,
  },
  {
    ...saving,
    rule: 'A-20: a commit does not name its predecessors',
    file: 'client/order/ticket',
    find: `each.#pendingName() ?? []`,
    replace: `[]`,
  },
  {
    ...saving,
    foundAs: 'A-20',
    rule: 'A-20: apply does not look for the predecessors of a commit',
    file: 'storage/kv/executor',
    find: `!isInOrder(command, this)`,
    replace: `false`,
  },
  {
    ...saving,
    foundAs: 'A-20',
    rule: 'A-20: a commit that was out of order counts as executed',
    file: 'storage/kv/session/predecessors',
    find: `result.code !== 'OUT_OF_ORDER'`,
    replace: `true`,
  },
];
