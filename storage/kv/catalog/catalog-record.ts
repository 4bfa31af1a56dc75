/**
 * Stored catalog records: space-separated ASCII. The decoders throw `CorruptionError` on malformed input.
 *
 *     database:          uuid  "live" | "dropped"  createdAt  name
 *     staged database:   uuid  "staged"  createdAt  name  beganAt  nextStep  activeAt
 *     token:             "a" | "f" | "r"  database  createdAt  SHA-256 in hex  label in base64url (may be empty)
 *     token with scope:  the same, then  expiresMs  "live" | "revoked"  salt (may be empty)  each prefix in base64url
 *     retired token id:  log time of retirement
 *     slot assignment:   slot  since  [offset]
 *     counter:           the highest number of a database
 *     drop order:        uuid
 */
import { createHash } from 'node:crypto';
import type { DatabaseNumber, WallMs } from '../../../base/brand.ts';
import { asSlot, asWallMs, isCount } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import type { TokenKind, TokenScope } from '../../../api/model/index.ts';
import { isUuid } from './catalog-codec.ts';
import {
  asBuffer,
  bytesOfText,
  databasesPrefix,
  idOfTokenKey,
  slotsPrefix,
} from '../model/keyspace.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { Assignment } from './slots.ts';
import { decodeStep, encodeStep } from '../jumps.ts';

export type Database = {
  /** Starts at 1; never reused. */
  readonly number: number;
  readonly id: string;
  readonly name: string;
  readonly createdAt: WallMs;
  /** A dropped database rejects writes while its data is being deleted. */
  readonly isDropped: boolean;
  /** Set while the database is staged: being loaded, and invisible (api/model/load.ts). */
  readonly load?: LoadProgress | undefined;
};

/** `beganAt` is a log index, and `activeAt` the log time of the last step. */
type LoadProgress = {
  readonly beganAt: number;
  readonly nextStep: number;
  readonly activeAt: number;
};

export type StagedDatabase = Database & { readonly load: LoadProgress };

export type Token = {
  /** 16 hex digits. */
  readonly id: string;
  /** SHA-256 of the token, 64 hex digits. */
  readonly hash: string;
  readonly tokenKind: TokenKind;
  readonly database: DatabaseNumber;
  readonly createdAt: WallMs;
  readonly label: string;
  readonly scope?: TokenScope | undefined;
  /** See `createToken`. */
  readonly salt?: string | undefined;
  /** A token with an expiry is kept until then, so that a retry cannot recreate it. */
  readonly isRevoked?: true;
};

const letterOfKind = { admin: 'a', full: 'f', readOnly: 'r' } as const satisfies Record<
  TokenKind,
  string
>;
const kindOfLetter: ReadonlyMap<string, TokenKind> = new Map([
  ['a', 'admin'],
  ['f', 'full'],
  ['r', 'readOnly'],
]);

export function encodeDatabase({ id, isDropped, createdAt, name, load }: Database): RecordText {
  if (load !== undefined)
    return `${id} staged ${createdAt} ${name} ${load.beganAt} ${load.nextStep} ${load.activeAt}`;
  return `${id} ${isDropped ? 'dropped' : 'live'} ${createdAt} ${name}`;
}

export function decodeDatabase(key: KeyText, text: RecordText): Database {
  const bytes = asBuffer(bytesOfText(key.slice(databasesPrefix.length)));
  const [id, state, createdAt, name, ...rest] = text.split(' ');
  if (
    bytes.length !== 4 ||
    id === undefined ||
    !isUuid(id) ||
    name === undefined ||
    rest.length !== (state === 'staged' ? 3 : 0) ||
    (state !== 'live' && state !== 'dropped' && state !== 'staged')
  ) {
    throw malformed('database');
  }
  const [beganAt = 0, nextStep = 0, activeAt = 0] = rest.map((field) => decodeNumber(field));
  return {
    number: bytes.readUInt32BE(),
    id,
    name,
    createdAt: asWallMs(decodeNumber(createdAt)),
    isDropped: state === 'dropped',
    ...(state === 'staged' && { load: { beganAt, nextStep, activeAt } }),
  };
}

export function encodeAssignment({ slot, since, offset = 0, steps = [] }: Assignment): RecordText {
  return offset === 0
    ? `${slot} ${since}`
    : [slot, since, offset, ...steps.map(encodeStep)].join(' ');
}

/** Returns the database's number too. */
export function decodeAssignment(key: KeyText, text: RecordText): readonly [number, Assignment] {
  const bytes = asBuffer(bytesOfText(key.slice(slotsPrefix.length)));
  const [slot, since, offset, ...steps] = text.split(' ');
  if (bytes.length !== 4) throw malformed('slot assignment');
  return [
    bytes.readUInt32BE(),
    {
      slot: asSlot(decodeNumber(slot)),
      since: decodeNumber(since),
      ...(offset !== undefined && { offset: decodeNumber(offset) }),
      ...(steps.length > 0 && { steps: steps.map(decodeStep) }),
    },
  ];
}

export function encodeToken(token: Token): RecordText {
  const { tokenKind, database, createdAt, hash, label, scope, salt = '', isRevoked } = token;
  const text = Buffer.from(label).toString('base64url');
  const head = `${letterOfKind[tokenKind]} ${database} ${createdAt} ${hash} ${text}`;
  if (scope === undefined) return head;
  return [head, scope.expiresMs, isRevoked ? 'revoked' : 'live', salt, ...prefixTexts(scope)].join(
    ' ',
  );
}

/** Ignores the order of the prefixes. */
export function isSameScope(left: TokenScope | undefined, right: TokenScope | undefined): boolean {
  return textOfScope(left) === textOfScope(right);
}

function textOfScope(scope: TokenScope | undefined): string | undefined {
  return scope && [scope.expiresMs, ...prefixTexts(scope).toSorted()].join(' ');
}

function prefixTexts({ prefixes }: TokenScope): readonly string[] {
  return prefixes.map((prefix) => asBuffer(prefix).toString('base64url'));
}

export function decodeToken(key: KeyText, text: RecordText): Token {
  const id = idOfTokenKey(key);
  const [letter = '', database, createdAt, hash = '', label, expiresMs, state, salt, ...prefixes] =
    text.split(' ');
  const tokenKind = kindOfLetter.get(letter);
  if (
    id.length !== 16 ||
    tokenKind === undefined ||
    !/^[0-9a-f]{64}$/.test(hash) ||
    label === undefined ||
    (expiresMs !== undefined && state !== 'live' && state !== 'revoked')
  ) {
    throw malformed('token');
  }
  return {
    id,
    hash,
    tokenKind,
    database: decodeNumber(database),
    createdAt: asWallMs(decodeNumber(createdAt)),
    label: Buffer.from(label, 'base64url').toString(),
    ...(expiresMs !== undefined && {
      scope: {
        prefixes: prefixes.map((prefix) => Uint8Array.from(Buffer.from(prefix, 'base64url'))),
        expiresMs: decodeNumber(expiresMs),
      },
    }),
    ...(salt && { salt }),
    ...(state === 'revoked' && { isRevoked: true }),
  };
}

/** Derives the id of a token from a token file, so that all nodes create the same token. Apply depends on it. */
export function idOfSharedToken(hash: string): string {
  return createHash('sha256').update(`kvorum token ${hash}`).digest('hex').slice(0, 16);
}

export function encodeCounter(newest: number): RecordText {
  return String(newest);
}

export function decodeCounter(text: RecordText): number {
  return decodeNumber(text);
}

function decodeNumber(text: string | undefined): number {
  const number = Number(text);
  if (text === undefined || text === '' || !isCount(number)) throw malformed('catalog record');
  return number;
}

function malformed(what: string): CorruptionError {
  return new CorruptionError(`a stored ${what} is malformed`);
}
