/** Looks up the claims of a provider's token, for an issuer's prefixes (U-6), its rules (U-9) and its guard (U-10). */
import {
  valueOfRule,
  type ClaimRules,
  type IndexCondition,
  type IssuerGuard,
  type KeyPart,
} from '../../api/model/index.ts';
import { JsonError, type JsonNode } from '../../api/tagged-json/index.ts';

export type Fields = ReadonlyMap<string, JsonNode>;

const anonymous = {
  who: 'an anonymous user',
  setting: 'allowAnonymous',
  flag: '--allow-anonymous',
} as const;
const pending = {
  who: 'a pending session',
  setting: 'allowPending',
  flag: '--allow-pending',
} as const;
/** The claims of Supabase, Better Auth, Firebase and Clerk. A template may turn a boolean into a string or a number. */
const guardedClaims = [
  { claim: 'is_anonymous', values: ['true', '1'], ...anonymous },
  { claim: 'isAnonymous', values: ['true', '1'], ...anonymous },
  { claim: 'firebase.sign_in_provider', values: ['anonymous'], ...anonymous },
  { claim: 'sts', values: ['pending'], ...pending },
];

/** Returns the mark of an anonymous user or a pending session, unless the issuer allows such tokens. `rules` must have admitted the token. */
export function findGuardedClaim(
  payload: Fields,
  guard: IssuerGuard,
  rules: ClaimRules | undefined,
): { readonly who: string; readonly flag: string } | undefined {
  return guardedClaims.find(({ claim, values, setting }) => {
    // An issuer that requires the value would otherwise admit nobody.
    if (guard[setting] || rules?.require.some(({ field }) => field === claim)) return false;
    const node = findClaim(payload, claim);
    if (node === undefined || node === 'unclear') return node === 'unclear';
    return (node.type === 'array' ? node.items() : [node]).some((item) =>
      values.includes(item.text.toLowerCase()),
    );
  });
}

/** Returns the claim as a key part. */
export function findPart(payload: Fields, name: string): KeyPart | undefined {
  const node = findClaim(payload, name);
  if (node === 'unclear') return undefined;
  if (node?.type === 'string')
    return node.text === '' || /\p{Surrogate}/u.test(node.text) ? undefined : node.text;
  // Another spelling could round to the number of another user.
  const isWhole = node?.type === 'number' && /^(?:0|-?[1-9]\d{0,14})$/.test(node.source);
  return isWhole ? Number(node.source) : undefined;
}

/** Returns the name of a claim for which the rules refuse the token. */
export function findRefusedClaim(
  payload: Fields,
  { require, refuse }: ClaimRules,
): string | undefined {
  const broken =
    require.find((rule) => matches(payload, rule) !== true) ??
    refuse.find((rule) => matches(payload, rule) !== false);
  return broken?.field;
}

/** Returns undefined for a claim of another type: `"true"` or `["banned"]` must not slip past a rule that refuses. */
function matches(payload: Fields, rule: IndexCondition): boolean | undefined {
  const [node, value] = [findClaim(payload, rule.field), valueOfRule(rule)];
  if (node === 'unclear' || value === undefined) return undefined;
  if (node === undefined || value === null) return node === undefined && value === null;
  if (node.type !== typeof value) return undefined;
  return typeof value === 'number' ? Number(node.source) === value : node.text === String(value);
}

/**
 * A name may have dots, as a URL does. Otherwise a dot leads into an object. `null` counts as absent. The claim is
 * `unclear` if the name leads into a list, or into an object that has a field twice.
 */
function findClaim(fields: Fields, name: string): JsonNode | undefined | 'unclear' {
  const node = fields.get(name);
  if (node !== undefined && node.type !== 'null') return node;
  for (const [outer, inner] of fields) {
    if (!name.startsWith(`${outer}.`)) continue;
    if (inner.type === 'array') return 'unclear';
    if (inner.type !== 'object') continue;
    try {
      const found = findClaim(inner.fields(), name.slice(outer.length + 1));
      if (found !== undefined) return found;
    } catch (error) {
      if (!(error instanceof JsonError)) throw error;
      return 'unclear';
    }
  }
  return undefined;
}
