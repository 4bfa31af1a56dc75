/** These touch no read: they change only what usage/ledger.ts keeps. */
import { invariant } from '../../../base/invariant.ts';
import { decodeCount, decodeTerm, encodeCount, unknown } from '../codec-fields.ts';
import { noWrites, type Effects } from '../effects.ts';
import type { CatalogOutcome } from '../model/catalog-command.ts';
import { readCountsMax } from '../model/usage-command.ts';
import { nothing } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

const limits = ['bytes', 'readsPerSecond', 'writesPerSecond'] as const;

type Limits = { [Name in (typeof limits)[number]]?: number };

export const usageCommands: Definitions<'setQuota' | 'addReads' | 'recordSize'> = {
  setQuota: {
    // A limit may be what saves a full disk.
    storesMore: false,
    cost: () => 'exempt',
    encode: ({ database, quota }) => ({ database, ...mapLimits(quota, encodeCount) }),
    decode: (wire) => ({
      kind: 'setQuota',
      database: wire.database,
      quota: mapLimits(wire, decodeCount),
    }),
    touches: () => nothing,
    apply({ database, quota }, { index }, { catalog, usage }) {
      if (!catalog.isLive(database)) return ended('notFound');
      usage.setQuota(database, quota, index);
      return ended('done', catalog.find(database)?.id);
    },
  },
  addReads: {
    storesMore: false,
    cost: () => 'exempt',
    encode({ reads }) {
      invariant(reads.length <= readCountsMax, 'too many databases in one command');
      return {
        reads: reads.map(({ database, count }) => ({ database, count: encodeCount(count) })),
      };
    },
    decode: ({ reads }) => ({
      kind: 'addReads',
      reads: reads.map(({ database, count }) => ({ database, count: decodeCount(count) })),
    }),
    touches: () => nothing,
    apply({ reads }, _at, { catalog, usage }) {
      for (const { database, count } of reads)
        if (catalog.isLive(database)) usage.countReads(database, count);
      return ended('done');
    },
  },
  recordSize: {
    encode: ({ results, ...command }) => ({
      ...command,
      resultBytes: results?.bytes,
      resultsAdded: results?.added,
    }),
    decode({ term, database, index, bytes, added, resultBytes, resultsAdded }) {
      if (!Number.isSafeInteger(added) || !Number.isSafeInteger(resultsAdded))
        throw unknown('a size that is not a safe integer');
      const measured = { index: decodeCount(index), bytes: decodeCount(bytes), added };
      const results = { bytes: decodeCount(resultBytes), added: resultsAdded };
      const hasResults = resultBytes !== 0 || resultsAdded !== 0;
      return {
        kind: 'recordSize',
        term: decodeTerm(term),
        database,
        ...measured,
        ...(hasResults && { results }),
      };
    },
    touches: () => nothing,
    apply(command, { term }, { usage }) {
      if (command.term === term) usage.recordSize(command);
      return { result: undefined, writes: noWrites };
    },
  },
};

/** Leaves out the absent ones. */
function mapLimits(
  given: { readonly [Name in keyof Limits]?: number | undefined },
  check: (limit: number) => number,
): Limits {
  const checked: Limits = {};
  for (const name of limits) {
    const limit = given[name];
    if (limit !== undefined) checked[name] = check(limit);
  }
  return checked;
}

function ended(outcome: CatalogOutcome, id = ''): Effects {
  return { result: { kind: 'catalog', outcome, id }, writes: noWrites };
}
