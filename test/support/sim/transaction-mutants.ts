/** Mutants of range checks and of `kv.transaction`. */
import type { SimMutant } from './apply-mutant.ts';

const booked = { bookings: true, seedsMax: 200 } as const;
const ignoresUnapplied = {
  ...booked,
  file: 'service/kv/range-checker',
  find: `this.#mayBeChanged(commit.command.database, ranges)`,
  replace: `false`,
  foundAs: 'A-1',
};

const untouched = { ...booked, file: 'storage/kv/range-checks/untouched-keys', foundAs: 'A-23' };

export const transactionMutants: readonly SimMutant[] = [
  {
    ...untouched,
    rule: 'A-23: the verdict on untouched keys ignores the change log',
    find: `found.commits.some(this.#isTouchedBy)`,
    replace: `false`,
  },
  {
    ...untouched,
    rule: 'A-23: the verdict on untouched keys ignores the unapplied entries',
    find: `hasKeyIn(this.#keys, write)`,
    replace: `false`,
  },
  {
    ...untouched,
    rule: 'A-23: the verdict on untouched keys ignores the writes applied since its scan',
    find: `keys.some((key) => this.#has(key))`,
    replace: `false`,
  },
  {
    ...ignoresUnapplied,
    rule: "A-3: a transaction's verdict ignores the unapplied entries",
  },
  {
    ...ignoresUnapplied,
    rule: 'A-3: with groups, a transaction ignores unapplied entries',
    groups: true,
  },
  {
    ...booked,
    rule: "A-3: a transaction's verdict ignores the writes applied since its scan",
    file: 'storage/kv/range-checks/tracked-ranges',
    find: `range.onWritten(sorted)`,
    replace: `void range`,
    foundAs: 'A-1',
  },
  {
    ...booked,
    rule: "A-3: a transaction's verdict ignores the range deletions applied since its scan",
    file: 'storage/kv/range-checks/tracked-ranges',
    find: `range.onRangeDeleted(span)`,
    replace: `void range`,
    foundAs: 'A-1',
  },
  {
    ...booked,
    rule: "A-3: a transaction's verdict ignores what unapplied entries add to an index",
    file: 'storage/kv/range-checks/scanned-span',
    find: `pointersOf(write, index)`,
    replace: `[]`,
    foundAs: 'A-1',
  },
  {
    ...booked,
    rule: "A-4: a transaction's verdict lacks the earliest expiry",
    file: 'storage/kv/model/checked-range',
    find: `recordExpiresAt(record) ?? Infinity`,
    replace: `Infinity`,
    foundAs: 'A-1',
  },
  {
    ...booked,
    rule: "A-4: a transaction's failed verdict comes before its stored result",
    file: 'storage/kv/executor',
    find: `const { session, idempotency } = command;`,
    // Apply still stores results, so only the repeat of an applied commit changes.
    replace: `const { session, idempotency } = command;
      if (!at.isNested && command.checks.some(({ range }) => range?.passesUntil === 0)) {
        const effects = this.commitOnce(command, { ...at, isNested: true });
        return effects.result?.kind === 'committed' ? { ...effects, result: this.#commit(command, at).result } : effects;
      }`,
    foundAs: 'I-20',
  },
  {
    ...booked,
    rule: 'A-7: a transaction without writes returns unvalidated reads',
    file: 'client/transaction/run',
    find: `reads.snapshots <= 1`,
    replace: `reads.snapshots <= 1 || 'value' in result`,
    foundAs: 'A-7',
  },
  {
    ...booked,
    rule: 'A-7: a transaction throws after unvalidated reads',
    file: 'client/transaction/run',
    find: `reads.snapshots <= 1`,
    replace: `reads.snapshots <= 1 || 'error' in result`,
    foundAs: 'A-7',
  },
  {
    ...booked,
    rule: 'A-2: the verdict on a count ignores the entries added since its scan',
    file: 'storage/kv/range-checks/tracked-range',
    find: `this.#recount(key);`,
    replace: `void key;`,
    foundAs: 'A-1',
  },
  {
    ...booked,
    rule: 'A-2: a count passes with more entries',
    file: 'storage/kv/model/checked-range',
    find: `atLeast ? count : count + 1`,
    replace: `hash ? count + 1 : count`,
    foundAs: 'A-1',
  },
  {
    ...booked,
    rule: 'A-13: a callback that has changed its own read runs again',
    file: 'client/transaction/run',
    find: `attempt.callback.writes.length > 0`,
    replace: `false`,
    foundAs: 'A-13',
  },
  {
    ...booked,
    rule: 'A-14: a node without the view serves its current state',
    file: 'service/kv/kept-views',
    find: `appliedIndex === current ?`,
    replace: `true ?`,
  },
  {
    ...booked,
    rule: 'A-14: a new view may be stale',
    file: 'service/kv/client-data',
    find: `this.#reads.run(isNew ?`,
    replace: `this.#reads.run(false ?`,
    foundAs: 'A-7',
  },
  {
    ...booked,
    rule: 'A-14: a transaction that has lost without writes takes no view',
    file: 'client/transaction/run',
    find: `this.#wantsView = !attempt.hasWrites`,
    replace: `this.#wantsView = this.#isReadOnly`,
    foundAs: 'A-14',
  },
  {
    ...booked,
    rule: 'A-15: a turn holds back no rival',
    file: 'service/kv/transaction-priorities',
    find: `contender.disturbs(other.contender)`,
    replace: `false`,
    foundAs: 'A-15',
  },
  {
    ...booked,
    rule: 'A-15: a forwarded commit passes the turns',
    file: 'service/kv/pending-writes',
    find: `user: write.user, rivalry: this.#rivalryOf(write)`,
    replace: `user: write.user`,
    foundAs: 'A-15',
  },
];
