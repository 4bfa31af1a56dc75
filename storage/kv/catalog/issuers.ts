/** How a command changes the issuers of a key ring (U-6). */
import {
  bytesOfKeys,
  hasRules,
  issuerKeyBytesMax,
  issuersMax,
  termsOfIssuer,
  type Issuer,
} from '../../../api/model/index.ts';
import type { CatalogOutcome, ChangeIssuerCommand } from '../model/catalog-command.ts';
import { isRetired, withRetired, type KeyRing, type StoredIssuer } from './key-ring.ts';
import { oldVersions } from '../model/old-versions.ts';

/** The ids of the results with the outcome `limit`, other than that of too many issuers. They are part of the log format. */
export const issuerLimits = { keyBytes: '01', keptRules: '02' } as const;

/** Returns the new ring, or the outcome of a command that changes nothing. `others` have the same name in other databases. */
export function changeIssuer(
  ring: KeyRing,
  command: ChangeIssuerCommand,
  others: readonly StoredIssuer[],
  { now, clusterVersion }: { readonly now: number; readonly clusterVersion: number },
): KeyRing | CatalogOutcome | 'taken' | keyof typeof issuerLimits {
  const { database, requestId, name, action } = command;
  const old = ring.issuers.find((each) => each.name === name);
  const rest = ring.issuers.filter((each) => each !== old);
  const retiring = (...ids: readonly string[]): KeyRing =>
    withRetired(
      ring,
      ids.map((id) => ({ requestId: id, retiredAt: now })),
    );
  const withKeys = (stored: StoredIssuer, keys: Issuer['keys']): readonly StoredIssuer[] =>
    hasKeys(stored, keys)
      ? ring.issuers
      : ring.issuers.with(ring.issuers.indexOf(stored), {
          ...stored,
          keys,
          revision: stored.revision + 1,
        });
  const fits = (keys: Issuer['keys']): boolean =>
    clusterVersion < oldVersions.largeKeySets ||
    bytesOfKeys([...rest.flatMap((each) => each.keys), ...keys]) <= issuerKeyBytesMax;

  if (action.kind === 'refresh') {
    // Another node may have fetched newer keys.
    if (old?.requestId !== requestId || old.revision !== action.revision) return 'notFound';
    return fits(action.keys) ? { ...ring, issuers: withKeys(old, action.keys) } : 'keyBytes';
  }
  if (action.kind === 'remove') {
    if (isRetired(ring, requestId)) return old === undefined ? 'done' : 'exists';
    return old === undefined
      ? 'notFound'
      : { ...retiring(old.requestId, requestId), issuers: rest };
  }
  const { rules, ...trust } = action.trust;
  const issuer = { name, ...trust, ...(hasRules(rules) && { rules }) };
  const { mayShare } = action;
  const isSame =
    old !== undefined &&
    termsOfIssuer(old) === termsOfIssuer(issuer) &&
    (old.mayShare || !mayShare);
  if (old?.requestId === requestId) return 'done';
  if (isRetired(ring, requestId)) return isSame ? 'done' : 'exists';
  if (old?.rules && !rules && clusterVersion >= oldVersions.claimRules) return 'keptRules';
  if (!fits(issuer.keys)) return 'keyBytes';
  // A backend may set its issuer at every start, which must end no stream.
  if (isSame) return { ...retiring(requestId), issuers: withKeys(old, issuer.keys) };
  if (rest.length >= issuersMax) return 'limit';
  // A token must lead to one database, and no tenant may draw the users of another into its own.
  const isRival = (other: StoredIssuer): boolean =>
    !mayShare ||
    !other.mayShare ||
    other.audiences.some((audience) => issuer.audiences.includes(audience));
  if (others.some(isRival)) return 'taken';
  const added = { ...issuer, database, requestId, createdAt: now, revision: 0, mayShare };
  return { ...(old === undefined ? ring : retiring(old.requestId)), issuers: [...rest, added] };
}

export function hasKeys(issuer: Issuer, keys: Issuer['keys']): boolean {
  return describeKeys(issuer.keys) === describeKeys(keys);
}

/** A provider may list its keys in any order. */
function describeKeys(keys: Issuer['keys']): string {
  return JSON.stringify(keys.map(({ id, publicKey }) => `${publicKey} ${id}`).toSorted());
}
