import { selectionOf } from '../../../api/model/index.ts';
import { databaseNotFound, refused } from '../atomic.ts';
import { decodeTerm } from '../codec-fields.ts';
import { noWrites } from '../effects.ts';
import { isMaintained } from '../indexes/index-record.ts';
import { bytesOfText, textOfBytes } from '../model/keyspace.ts';
import { nothing, wholeDatabase } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';
import { oldVersions } from '../model/old-versions.ts';

export const indexCommands: Definitions<'createIndex' | 'dropIndex' | 'advanceIndex'> = {
  createIndex: {
    storesMore: true,
    cost: () => 'exempt',
    encode: (command) => command,
    decode: ({ depth, leadingParts, where, ...wire }) => ({
      kind: 'createIndex',
      ...wire,
      ...selectionOf({ depth, leadingParts, where }),
    }),
    touches: ({ database }) => wholeDatabase(database),
    apply(command, at, state) {
      const { catalog, indexes } = state;
      if (!catalog.isLive(command.database)) return databaseNotFound;
      const slot = catalog.slots.of(command.database);
      const same = indexes.set.findByName(slot, command.name);
      // A program declares its indexes at every start, which stores nothing.
      const isNew = same === undefined || !isMaintained(same);
      const full = isNew ? state.findSizeRefusal(command.database) : undefined;
      const readsBuffers = state.version.current >= oldVersions.indexedBuffers;
      return full === undefined
        ? indexes.create(
            slot,
            { ...command, readsBuffers },
            state.stamped(at, command.database).index,
          )
        : refused(full);
    },
  },
  dropIndex: {
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => command,
    decode: (wire) => ({ kind: 'dropIndex', ...wire }),
    touches: ({ database }) => wholeDatabase(database),
    apply: ({ database, name }, _at, { catalog, indexes }) =>
      catalog.isLive(database) ? indexes.drop(catalog.slots.of(database), name) : databaseNotFound,
  },
  advanceIndex: {
    encode: ({ term, id, from, next, keys }) => ({
      term,
      id,
      from: bytesOfText(from),
      next: bytesOfText(next),
      keys: keys.map(bytesOfText),
    }),
    decode: ({ term, id, from, next, keys }) => ({
      kind: 'advanceIndex',
      term: decodeTerm(term),
      id,
      from: textOfBytes(from),
      next: textOfBytes(next),
      keys: keys.map(textOfBytes),
    }),
    // No read of an unfinished index has a result.
    touches: () => nothing,
    apply(step, at, state) {
      const { catalog, indexes } = state;
      const index = indexes.findUnfinished(step);
      if (step.term !== at.term || index === undefined)
        return { result: undefined, writes: noWrites };
      const full = state.findSizeRefusal(catalog.slots.ownerOf(index.slot));
      const obstacle = full?.code === 'QUOTA_EXCEEDED' ? full.message : undefined;
      return { result: undefined, writes: indexes.advance(step, state.sourceAt(at.now), obstacle) };
    },
  },
};
