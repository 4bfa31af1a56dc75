/** A key ring is the one record with all the signing keys (U-2) and issuers (U-6) of a database. */
import type { DatabaseNumber } from '../../../base/brand.ts';
import {
  decodeKey,
  encodeKey,
  issuersMax,
  canonicalRules,
  signingAlgorithms,
  signingKeysMax,
  type Issuer,
  type PublicSigningKey,
} from '../../../api/model/index.ts';
import * as wire from '../../../protos/gen/storage.ts';
import { CorruptionError } from '../../errors.ts';
import { decodeMessage, encodeMessage } from '../directory/group-records.ts';
import { keyRingsPrefix, wordAt, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';

/** Part of the log format (N-6). A database's own token changes its keys, so their history needs a bound. */
const retiredMax = 100;

export type SigningKey = PublicSigningKey & {
  readonly database: DatabaseNumber;
  readonly label: string;
  readonly createdAt: number;
  /** Of the request that added the key. */
  readonly requestId: string;
};

export type StoredIssuer = Issuer & {
  readonly database: DatabaseNumber;
  readonly createdAt: number;
  /** Of the request that set the issuer. */
  readonly requestId: string;
  /** Counts the changes of its keys. */
  readonly revision: number;
  /** An admin has set the issuer, so other databases may trust the same name. */
  readonly mayShare: boolean;
};

export type KeyRing = {
  /** Random, and never shown. It keys the ids of users' sessions and uploads, so it outlives every key. */
  readonly secret: string;
  /** Oldest first. */
  readonly keys: readonly SigningKey[];
  /** Oldest first. */
  readonly issuers: readonly StoredIssuer[];
  /** The latest requests that must not take effect again, oldest first: removals, the additions that they undid, and duplicates. */
  readonly retired: readonly wire.RetiredRequest[];
};

export function encodeKeyRing(ring: KeyRing): RecordText {
  const issuers = ring.issuers.map((issuer) => ({ trust: encodeTrust(issuer), ...issuer }));
  return encodeMessage(wire.KeyRing, { ...ring, issuers });
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeKeyRing(key: KeyText, record: RecordText): KeyRing {
  const database = wordAt(key, keyRingsPrefix.length);
  const ring = decodeMessage(wire.KeyRing, record);
  const keys = decodeKeys(ring.keys, malformed).map((stored) => ({ ...stored, database }));
  const issuers = ring.issuers.map(({ trust, ...stored }): StoredIssuer => {
    if (trust === undefined) throw malformed();
    return { ...stored, ...decodeTrust(trust, malformed), database };
  });
  return { ...ring, keys, issuers };
}

export function decodeKeys<Key extends wire.IssuerKey>(
  keys: readonly Key[],
  toError: () => Error,
): (Key & PublicSigningKey)[] {
  return keys.map((key) => {
    const algorithm = signingAlgorithms.find((name) => name === key.algorithm);
    if (algorithm === undefined) throw toError();
    return { ...key, algorithm };
  });
}

/** See `TrustRules` in storage.proto. */
export function encodeTrust(trust: Omit<Issuer, 'name'>): wire.ITrust {
  const { audiences, rules, read } = trust;
  if (rules === undefined) return trust;
  const packed = wire.TrustRules.encode({ audiences, ...rules }).finish();
  return { ...trust, audiences: [], read: [...read, encodeKey(['$', packed])] };
}

export function decodeTrust(trust: wire.Trust, toError: () => Error): Omit<Issuer, 'name'> {
  const [read = [], write = []] = [trust.read, trust.write].map((all) =>
    all.map((prefix) => Uint8Array.from(prefix)),
  );
  const plain = { ...trust, keys: decodeKeys(trust.keys, toError), read, write };
  if (trust.audiences.length > 0) return plain;
  const last = decodeKey(read.at(-1) ?? new Uint8Array());
  const [mark, packed] = last.kind === 'key' ? last.parts : [];
  if (mark !== '$' || typeof packed !== 'object') return plain;
  try {
    const { audiences, ...rules } = wire.TrustRules.decode(packed);
    return { ...plain, audiences, read: read.slice(0, -1), rules: canonicalRules(rules) };
  } catch {
    throw toError();
  }
}

function malformed(): Error {
  return new CorruptionError('a stored signing key is malformed');
}

export function isRetired({ retired }: KeyRing, requestId: string): boolean {
  return retired.some((each) => each.requestId === requestId);
}

export function withRetired(ring: KeyRing, requests: KeyRing['retired']): KeyRing {
  const all = [...ring.retired, ...requests.filter(({ requestId }) => !isRetired(ring, requestId))];
  return { ...ring, retired: all.toSorted((a, b) => a.retiredAt - b.retiredAt).slice(-retiredMax) };
}

/** A public key is stored once, so that one removal ends all its tokens. */
export function areRivals(left: PublicSigningKey, right: PublicSigningKey): boolean {
  return left.id === right.id || left.publicKey === right.publicKey;
}

/**
 * Joins two histories of a ring (Z-15). A removal in either holds. Among rivals, or too many keys, the newest stay. But an
 * issuer with rules outranks an issuer without: whoever set the latter did not know of the rules (U-9).
 */
export function mergeKeyRings(own: KeyRing, given: KeyRing): KeyRing {
  const keys = [...own.keys, ...given.keys]
    .filter((key) => !mayHaveRemoved(own, key) && !mayHaveRemoved(given, key))
    .toSorted((a, b) => a.createdAt - b.createdAt)
    .filter((key, at, all) => !all.slice(at + 1).some((newer) => areRivals(key, newer)));
  const issuers = [...own.issuers, ...given.issuers]
    .filter((issuer) => !mayHaveRemoved(own, issuer) && !mayHaveRemoved(given, issuer))
    .toSorted(
      (a, b) => rankOf(a) - rankOf(b) || a.createdAt - b.createdAt || a.revision - b.revision,
    )
    .filter(({ name }, at, all) => !all.slice(at + 1).some((newer) => newer.name === name));
  return withRetired(
    { ...given, keys: keys.slice(-signingKeysMax), issuers: issuers.slice(-issuersMax) },
    own.retired,
  );
}

function rankOf({ rules }: StoredIssuer): number {
  return rules === undefined ? 0 : 1;
}

function mayHaveRemoved(
  ring: KeyRing,
  { requestId, createdAt }: SigningKey | StoredIssuer,
): boolean {
  if ([...ring.keys, ...ring.issuers].some((each) => each.requestId === requestId)) return false;
  const forgottenUntil = ring.retired.at(-retiredMax)?.retiredAt ?? -1;
  return isRetired(ring, requestId) || createdAt <= forgottenUntil;
}
