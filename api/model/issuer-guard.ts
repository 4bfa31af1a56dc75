/** What keeps anonymous users and pending sessions out of an issuer's prefixes, and the exceptions that its operator has made (U-10). */
import { valueOfRule, type ClaimRules } from './claim-rules.ts';
import { decodeKey, encodeKey, type KeyPart } from './key-codec.ts';

type Prefixes = readonly Uint8Array[];

export type IssuerGuard = {
  readonly allowAnonymous: boolean;
  readonly allowPending: boolean;
  /** Claims that users can edit at other providers, but not at this one. */
  readonly trustedClaims: readonly string[];
};

export const trustedClaimsMax = 16;

/** Users' own data at Supabase, Auth0 and Clerk, the custom attributes of Cognito, and the fields of a profile. */
const editable =
  /(?:^|[./])(?:user_metadata|unsafe_?metadata)(?:\.|$)|^custom:|^(?:(?:given|middle|family)_name|(?:nick|preferred_user|user)?name|picture|image|profile|website|locale|zoneinfo)$/i;
/** With the claims that say whether the provider has verified them. */
const verifiable = new Map([
  ['email', ['email_verified', 'emailVerified']],
  ['phone_number', ['phone_number_verified']],
]);

/**
 * Returns the `read` to store. The guard is its last key: a node of release 0.6.0 keeps that key when it rewrites the
 * record, and would drop a new field. The key opens nothing, because "$" names no claim.
 */
export function withGuard(read: Prefixes, guard: IssuerGuard): Prefixes {
  const claims = [...new Set(guard.trustedClaims)].toSorted();
  return [...read, encodeKey(['$', guard.allowAnonymous, guard.allowPending, ...claims])];
}

/** Takes a stored `read` apart. An issuer that release 0.6.0 or earlier has stored has no guard. */
export function splitGuard(stored: Prefixes): {
  readonly read: Prefixes;
  readonly guard: IssuerGuard | undefined;
} {
  const [mark, allowAnonymous, allowPending, ...claims] = partsOf(stored.at(-1));
  if (mark !== '$' || typeof allowAnonymous !== 'boolean' || typeof allowPending !== 'boolean')
    return { read: stored, guard: undefined };
  const trustedClaims = claims.filter((claim) => typeof claim === 'string');
  return { read: stored.slice(0, -1), guard: { allowAnonymous, allowPending, trustedClaims } };
}

/** Returns a sentence for each claim with which users could choose their own rights. */
export function findUnsafeClaims(
  {
    read,
    write,
    rules,
  }: { readonly read: Prefixes; readonly write: Prefixes; readonly rules?: ClaimRules | undefined },
  trustedClaims: readonly string[],
): string[] {
  const { require = [], refuse = [] } = rules ?? {};
  const claims = new Set([
    ...[...read, ...write].flatMap(claimsOfPrefix),
    ...require.map(({ field }) => field),
    // At Cognito, only a machine's token lacks a user name.
    ...refuse
      .filter((each) => each.field !== 'username' || valueOfRule(each) !== null)
      .map(({ field }) => field),
  ]);
  // Some providers write a boolean as a string.
  const proven = require
    .filter((each) => String(valueOfRule(each)) === 'true')
    .map(({ field }) => field);
  return [...claims].flatMap((claim) => {
    if (trustedClaims.includes(claim)) return [];
    const proofs = verifiable.get(claim);
    if (proofs ? proofs.some((proof) => proven.includes(proof)) : !editable.test(claim)) return [];
    const remedy = proofs
      ? `Use "sub", or require ${proofs[0]}=true`
      : 'Use a claim that only you can set, such as "sub" or a field of "app_metadata"';
    return [
      `At many providers users can edit the claim "${claim}", and so choose their own rights. ${remedy}.`,
    ];
  });
}

function claimsOfPrefix(prefix: Uint8Array): string[] {
  return partsOf(prefix).flatMap((part) =>
    typeof part === 'string' && /^\$(?!\$)/.test(part) ? [part.slice(1)] : [],
  );
}

function partsOf(key: Uint8Array | undefined): readonly KeyPart[] {
  const decoded = key && decodeKey(key);
  return decoded?.kind === 'key' ? decoded.parts : [];
}
