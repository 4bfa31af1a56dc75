import { decodeCount, decodeTerm, encodeCount } from '../codec-fields.ts';
import { sessionKey } from '../model/keyspace.ts';
import { nothing } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';
import { withNewId } from '../groups/group-ids.ts';

export const sessionCommands: Definitions<'openSession' | 'closeSession' | 'sweepSessions'> = {
  openSession: {
    // Sessions expire automatically, and a client that deletes may need one.
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => ({ ttlMs: encodeCount(command.ttlMs), ...ofDatabase(command) }),
    decode: (wire) => ({
      kind: 'openSession',
      ttlMs: decodeCount(wire.ttlMs),
      ...ofDatabase(wire),
    }),
    touches: () => nothing,
    apply: (command, at, state) =>
      withNewId(
        state,
        at.index,
        (id) => state.findUncached(sessionKey(id)) !== undefined,
        (id) => state.sessions.open(command, at, state.version.current, id),
      ),
  },
  closeSession: {
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => ({ session: encodeCount(command.session), ...ofDatabase(command) }),
    decode: (wire) => ({
      kind: 'closeSession',
      session: decodeCount(wire.session),
      ...ofDatabase(wire),
    }),
    touches: () => nothing,
    apply: (command, _at, { sessions }) => sessions.close(command),
  },
  sweepSessions: {
    encode: ({ term }) => ({ term }),
    decode: ({ term }) => ({ kind: 'sweepSessions', term: decodeTerm(term) }),
    touches: () => nothing,
    apply: ({ term }, at, { sessions }) => sessions.sweep(term, at),
  },
};

/** Omits the default database. */
function ofDatabase({ database }: { readonly database?: number | undefined }): {
  readonly database?: number;
} {
  return database === undefined || database === 0 ? {} : { database };
}
