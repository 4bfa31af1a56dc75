import { signingAlgorithms } from '../../../api/model/index.ts';
import { nameOf } from '../../../base/enum.ts';
import * as wire from '../../../protos/gen/storage.ts';
import { bytesOfHex, bytesOfUuid, hexOf, uuidOf } from '../catalog/catalog-codec.ts';
import { decodeKeys, decodeTrust, encodeTrust } from '../catalog/key-ring.ts';
import { decodeCount, decodeTerm, encodeCount, unknown } from '../codec-fields.ts';
import { joinWrites, type Effects } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { decodeLoad, encodeLoad } from '../load/load-codec.ts';
import { executeLoad } from '../load/load.ts';
import type { CatalogCommand, ClearDatabaseCommand } from '../model/catalog-command.ts';
import type { TokenKind } from '../../../api/model/index.ts';
import { bytesOfText, textOfBytes } from '../model/keyspace.ts';
import { withTimers } from '../queue/queue-timers.ts';
import { handOverJobs } from '../schedule/schedules.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { hasFloor } from '../load/load-floor.ts';
import { everything, nothing, onlyJumps, wholeDatabase } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

const wireKinds = wire.TokenKind;
const numberByKind = {
  admin: wireKinds.TOKEN_KIND_ADMIN,
  full: wireKinds.TOKEN_KIND_FULL,
  readOnly: wireKinds.TOKEN_KIND_READ_ONLY,
} as const satisfies Record<TokenKind, number>;
const tokenIdBytes = 8;
const hashBytes = 32;

type Change = CatalogCommand | ClearDatabaseCommand;

export const catalogCommands: Definitions<Change['kind'] | 'loadDatabase'> = {
  createDatabase: {
    storesMore: true,
    cost: () => 'exempt',
    encode: ({ id, name }) => ({ id: bytesOfUuid(id), name }),
    decode: ({ id, name }) => ({ kind: 'createDatabase', id: uuidOf(id), name }),
    touches: () => nothing,
    apply,
  },
  loadDatabase: {
    storesMore: true,
    cost: () => 'exempt',
    encode: encodeLoad,
    decode: decodeLoad,
    // The database is not live yet.
    touches: (command) => (hasFloor(command) ? onlyJumps : nothing),
    apply: executeLoad,
  },
  dropDatabase: {
    storesMore: false,
    cost: () => 'exempt',
    encode: ({ id }) => ({ id: bytesOfUuid(id) }),
    decode: ({ id }) => ({ kind: 'dropDatabase', id: uuidOf(id) }),
    touches({ id }, { catalog }) {
      const database = catalog.findById(id);
      return database === undefined ? everything : wholeDatabase(database.number);
    },
    apply,
  },
  replaceDatabase: {
    storesMore: false,
    cost: () => 'exempt',
    encode: ({ id, copyId, keptId, keptName }) => ({
      id: id === '' ? undefined : bytesOfUuid(id),
      copyId: bytesOfUuid(copyId),
      keptId: bytesOfUuid(keptId),
      keptName,
    }),
    decode: ({ id, copyId, keptId, keptName }) => ({
      kind: 'replaceDatabase',
      id: id.length > 0 ? uuidOf(id) : '',
      copyId: uuidOf(copyId),
      keptId: uuidOf(keptId),
      keptName,
    }),
    touches: () => ({ ...everything, movesSlots: true }),
    apply(command, at, state) {
      const effects = apply(command, at, state);
      if (effects.writes.size === 0) return effects;
      const numberOf = (id: string): number => state.catalog.findById(id)?.number ?? 0;
      const unreported = handOverJobs(numberOf(command.id), numberOf(command.keptId), state);
      return { ...effects, unreported };
    },
  },
  clearDatabase: {
    encode: ({ term, database, keys, isLast }) => ({
      term,
      database,
      keys: keys.map(bytesOfText),
      last: isLast,
    }),
    decode: ({ term, database, keys, last }) => ({
      kind: 'clearDatabase',
      term: decodeTerm(term),
      database,
      keys: keys.map(textOfBytes),
      isLast: last,
    }),
    touches: ({ database }) => wholeDatabase(database),
    apply(command, at, state) {
      const slot = state.catalog.slots.of(command.database);
      const { result, writes } = apply(command, at, state);
      const isDropped = result?.kind === 'catalog' && result.outcome === 'done';
      return {
        result,
        writes: isDropped ? joinWrites(writes, state.indexes.dropAll(slot)) : writes,
      };
    },
  },
  createToken: {
    storesMore: true,
    cost: () => 'exempt',
    encode: ({ id, hash, tokenKind, database, label, scope, salt }) => ({
      id: bytesOfHex(id, tokenIdBytes),
      hash: bytesOfHex(hash, hashBytes),
      kind: numberByKind[tokenKind],
      database,
      label,
      prefixes: scope?.prefixes,
      salt: salt === undefined ? undefined : Buffer.from(salt, 'hex'),
      expiresMs: scope?.expiresMs ? encodeCount(scope.expiresMs) : undefined,
    }),
    decode({ id, hash, kind, database, label, prefixes, expiresMs, salt }) {
      const tokenKind = nameOf(numberByKind, kind);
      if (tokenKind === undefined) throw unknown('a token of an unknown kind');
      return {
        kind: 'createToken',
        id: hexOf(id, tokenIdBytes),
        hash: hexOf(hash, hashBytes),
        tokenKind,
        database,
        label,
        ...(salt.length > 0 && { salt: hexOf(salt, salt.length) }),
        ...((prefixes.length > 0 || expiresMs > 0) && {
          scope: {
            prefixes: prefixes.map((prefix) => Uint8Array.from(prefix)),
            expiresMs: decodeCount(expiresMs),
          },
        }),
      };
    },
    // The first admin token closes the gRPC port to callers without a token.
    touches: ({ tokenKind }) => (tokenKind === 'admin' ? everything : nothing),
    apply,
  },
  revokeToken: {
    storesMore: false,
    cost: () => 'exempt',
    encode: ({ id }) => ({ id: bytesOfHex(id, tokenIdBytes) }),
    decode: ({ id }) => ({ kind: 'revokeToken', id: hexOf(id, tokenIdBytes) }),
    // It changes who may read.
    touches: () => everything,
    apply,
  },
  addSigningKey: {
    storesMore: true,
    cost: () => 'exempt',
    encode: (command) => command,
    decode(fields) {
      const algorithm = signingAlgorithms.find((name) => name === fields.algorithm);
      if (algorithm === undefined) throw unknownAlgorithm();
      return { kind: 'addSigningKey', ...fields, algorithm };
    },
    touches: () => nothing,
    apply,
  },
  removeSigningKey: {
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => command,
    decode: (fields) => ({ kind: 'removeSigningKey', ...fields }),
    // It changes who may read.
    touches: ({ database }) => wholeDatabase(database),
    apply,
  },
  changeIssuer: {
    // A full disk must keep neither a removal nor a rotation from taking effect.
    storesMore: false,
    cost: () => 'exempt',
    encode: ({ action, ...command }) =>
      action.kind === 'set'
        ? { ...command, ...action, trust: encodeTrust(action.trust) }
        : { ...command, ...action },
    decode({ database, requestId, name, trust, mayShare, secret, revision, keys }) {
      const command = { kind: 'changeIssuer', database, requestId, name } as const;
      if (trust !== undefined)
        return {
          ...command,
          action: { kind: 'set', trust: decodeTrust(trust, unknownAlgorithm), mayShare, secret },
        };
      if (revision === undefined) return { ...command, action: { kind: 'remove' } };
      return {
        ...command,
        action: { kind: 'refresh', revision, keys: decodeKeys(keys, unknownAlgorithm) },
      };
    },
    touches: ({ database }) => wholeDatabase(database),
    apply,
  },
};

function unknownAlgorithm(): Error {
  return unknown('a signing key of an unknown algorithm');
}

function apply(command: Change, at: ApplyPosition, state: Executor): Effects {
  const { catalog, version, find } = state;
  const { result, writes } = catalog.execute(command, at, {
    clusterVersion: version.current,
    find,
  });
  return { result, writes: state.track(withTimers(writes, find), at.now) };
}
