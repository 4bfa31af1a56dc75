/** An identity provider whose tokens a database accepts (U-6). */
import type { ISetIssuerRequest } from '../../protos/gen/signing.ts';
import type { PublicSigningKey } from './catalog.ts';
import { hasRules, canonicalRules, validateRules, type ClaimRules } from './claim-rules.ts';
import { findUnsafeClaims, trustedClaimsMax } from './issuer-guard.ts';
import { decodeKey, encodeKey, type KeyPart } from './key-codec.ts';

/** For each database. Apply enforces this limit, so changing it needs a new cluster version. */
export const issuersMax = 4;
export const issuerAudiencesMax = 8;
/** Of all issuers of a database, whose record must fit in a log entry. Apply enforces this limit too. */
export const issuerKeyBytesMax = 320 * 1024;
/** For reading, and again for writing. */
export const issuerPrefixesMax = 16;
const prefixBytesMax = 512;
/** These two bound the prefixes of one token. */
const claimsPerPrefixMax = 4;
export const claimCharactersMax = 256;
const textCharactersMax = 512;

export type Issuer = {
  /** The `iss` of its tokens. */
  readonly name: string;
  /** A token must be for one of these. */
  readonly audiences: readonly string[];
  /** Where the nodes fetch the keys. Empty if the keys are fixed. */
  readonly keysUrl: string;
  readonly keys: readonly PublicSigningKey[];
  /** Encoded keys. A string part such as `$sub` stands for a claim, and `$$` begins a part with a literal `$`. A stored `read` needs `splitGuard`. */
  readonly read: readonly Uint8Array[];
  readonly write: readonly Uint8Array[];
  /** In a request, empty rules remove the stored rules, and absent rules must not. */
  readonly rules?: ClaimRules | undefined;
};

export type NewIssuer = Omit<ISetIssuerRequest, 'rules' | 'requestId'> & {
  readonly [Name in keyof ClaimRules]?: ClaimRules[Name] | undefined;
};

/** The audiences move into the rules, so that a node which would ignore the rules refuses the request. */
export function toIssuerRequest({ require, refuse, ...issuer }: NewIssuer): ISetIssuerRequest {
  if (require === undefined && refuse === undefined) return issuer;
  const { audiences, ...others } = issuer;
  return { ...others, rules: { audiences, require, refuse } };
}

export const sharedEndpoint =
  'stands for many tenants, and no token names it as its issuer. Give the issuer of one tenant, such as https://login.microsoftonline.com/TENANT_ID/v2.0';

/** Returns true for the `common` and `organizations` of Entra ID, and for the issuer that they state. */
export function isSharedEndpoint(name: string): boolean {
  return /\{tenantid\}|^https:\/\/login\.microsoftonline\.com\/(?:common|organizations)\b/i.test(
    name,
  );
}

/** Returns why no database can trust this issuer, or undefined if it is valid. */
export function validateIssuer(
  issuer: Omit<Issuer, 'keys'>,
  trustedClaims: readonly string[] = [],
): string | undefined {
  const { name, audiences, keysUrl, read, write, rules } = issuer;
  if (!isText(name))
    return `The issuer must be the "iss" of its tokens, in 1 to ${textCharactersMax} printable characters.`;
  if (isSharedEndpoint(name)) return `${name} ${sharedEndpoint}.`;
  if (audiences.length === 0 || audiences.length > issuerAudiencesMax || !audiences.every(isText))
    return `An issuer must have 1 to ${issuerAudiencesMax} audiences, each the "aud" of its tokens. Otherwise tokens for other applications would be accepted.`;
  if (read.length + write.length === 0)
    return 'An issuer needs a prefix that its users may read or write.';
  if (Math.max(read.length, write.length) > issuerPrefixesMax)
    return `An issuer may have ${issuerPrefixesMax} prefixes for reading, and as many for writing.`;
  for (const prefix of [...read, ...write]) {
    const decoded = decodeKey(prefix);
    if (decoded.kind !== 'key' || prefix.length > prefixBytesMax)
      return `A prefix must be a key of at most ${prefixBytesMax} bytes.`;
    const texts = decoded.parts
      .filter((part) => typeof part === 'string')
      .filter((text) => !text.startsWith('$$'));
    // As plain text, `user_$sub` would give all users the same prefix.
    if (texts.some((text) => /^\$(?:$|\{)|.\$/s.test(text)))
      return 'A claim must be a whole part of a prefix: "$" and the name of the claim, as in users/$sub.';
    if (texts.filter((text) => text.startsWith('$')).length > claimsPerPrefixMax)
      return `A prefix may have ${claimsPerPrefixMax} claims.`;
  }
  return (
    (rules && validateRules(rules)) ??
    validateClaims(issuer, trustedClaims) ??
    (keysUrl === '' ? undefined : validateKeysUrl(keysUrl))
  );
}

function validateClaims(
  issuer: Omit<Issuer, 'keys'>,
  trustedClaims: readonly string[],
): string | undefined {
  const areNames = trustedClaims.every((claim) => isText(claim) && !claim.startsWith('$'));
  if (trustedClaims.length > trustedClaimsMax || !areNames)
    return `An issuer may trust ${trustedClaimsMax} claims, each named in printable characters and without a "$" before it.`;
  const [unsafe] = findUnsafeClaims(issuer, trustedClaims);
  return (
    unsafe &&
    `${unsafe} If your users cannot choose the claim, name it as trusted: with --trust-claim, or "trustedClaims" in JSON.`
  );
}

/** Returns about the size of the keys in the stored record. */
export function bytesOfKeys(keys: Issuer['keys']): number {
  const texts = keys.map(({ id, algorithm, publicKey }) => id + algorithm + publicKey);
  return new TextEncoder().encode(texts.join('')).length + 10 * keys.length;
}

/** An attacker who alters the response can sign in as any user. */
export function validateKeysUrl(text: string): string | undefined {
  const url = isText(text) && URL.canParse(text) ? new URL(text) : undefined;
  const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(url?.hostname ?? '');
  const isSafe = url?.protocol === 'https:' || (url?.protocol === 'http:' && isLoopback);
  return isSafe && url.username + url.password === ''
    ? undefined
    : 'The URL of the keys must begin with https://, or with http:// on this machine, and have no password.';
}

/** Returns a text that is equal for two issuers exactly if they differ at most in their keys. */
export function termsOfIssuer({ name, audiences, keysUrl, read, write, rules }: Issuer): string {
  const prefixes = [read, write].map((keys) => keys.map((key) => key.join()));
  return JSON.stringify([
    name,
    audiences,
    keysUrl,
    prefixes,
    hasRules(rules) && canonicalRules(rules),
  ]);
}

/** Returns the prefixes with their claims filled in. A prefix whose claim is missing or too long is left out. */
export function fillPrefixes(
  prefixes: readonly Uint8Array[],
  findClaim: (name: string) => KeyPart | undefined,
): Uint8Array[] {
  return prefixes.flatMap((prefix) => {
    const decoded = decodeKey(prefix);
    if (decoded.kind !== 'key') return [];
    const parts = decoded.parts.map((part) => {
      if (typeof part !== 'string' || !part.startsWith('$')) return part;
      if (part.startsWith('$$')) return part.slice(1);
      const claim = findClaim(part.slice(1));
      return typeof claim === 'string' && claim.length > claimCharactersMax ? undefined : claim;
    });
    return parts.every((part) => part !== undefined) ? [encodeKey(parts)] : [];
  });
}

function isText(text: string): boolean {
  return (
    text.length <= textCharactersMax && /^[^\p{C}\uFFFD]+$/u.test(text) && text === text.trim()
  );
}
