import { databaseNotFound } from '../atomic.ts';
import { decodeTerm } from '../codec-fields.ts';
import { noWrites } from '../effects.ts';
import { bytesOfText, textOfBytes } from '../model/keyspace.ts';
import { nothing, wholeDatabase } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

export const indexCommands: Definitions<'createIndex' | 'dropIndex' | 'advanceIndex'> = {
  createIndex: {
    since: 3,
    storesMore: true,
    encode: (command) => command,
    decode: (wire) => ({ kind: 'createIndex', ...wire }),
    touches: ({ database }) => wholeDatabase(database),
    apply: (command, at, { catalog, indexes }) =>
      catalog.isLive(command.database)
        ? indexes.create(catalog.slots.of(command.database), command, at.index)
        : databaseNotFound,
  },
  dropIndex: {
    since: 3,
    storesMore: false,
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
    apply: (step, at, state) => ({
      result: undefined,
      writes:
        step.term === at.term ? state.indexes.advance(step, state.sourceAt(at.now)) : noWrites,
    }),
  },
};
