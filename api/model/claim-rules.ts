/** What an issuer asks of the claims of a token (U-9). */
import { selectionOf, type IndexCondition } from './index-selection.ts';
import { decodeKey } from './key-codec.ts';

/** For each of the two lists. */
const claimRulesMax = 8;
/** Of a claim's name and its value together. */
const ruleBytesMax = 512;

/** Each rule has the form of an index's condition, with a claim as its field. */
export type ClaimRules = {
  /** A token must match all of these. */
  readonly require: readonly IndexCondition[];
  /** A token must match none of these. */
  readonly refuse: readonly IndexCondition[];
};

/** Null stands for a claim that is null or absent. */
export type ClaimValue = string | number | boolean | null;

export function hasRules(rules: ClaimRules | undefined): rules is ClaimRules {
  return rules !== undefined && rules.require.length + rules.refuse.length > 0;
}

/** Returns a copy in canonical form. */
export function canonicalRules({ require, refuse }: ClaimRules): ClaimRules {
  return { require: canonical(require), refuse: canonical(refuse) };
}

function canonical(where: readonly IndexCondition[]): readonly IndexCondition[] {
  return selectionOf({ where }).where ?? [];
}

/** Returns why no issuer can have these rules, or undefined if they are valid. */
export function validateRules({ require, refuse }: ClaimRules): string | undefined {
  for (const rules of [require, refuse]) {
    if (rules.length > claimRulesMax)
      return `An issuer may require ${claimRulesMax} claims, and refuse as many.`;
    for (const rule of rules) {
      const { field, equals } = rule;
      if (new TextEncoder().encode(field).length + equals.length > ruleBytesMax)
        return `A claim's name and value may have ${ruleBytesMax} bytes in a rule.`;
      if (!/^[^\p{C}\uFFFD\s$](?:[^\p{C}\uFFFD]*\S)?$/u.test(field))
        return 'A rule needs the name of a claim, in printable characters and without a "$" before it.';
      if (valueOfRule(rule) === undefined)
        return `The value for the claim "${field}" must be a string, a boolean, null, or a number below 2^53.`;
      if (rules.some((other) => other !== rule && other.field === field))
        return `The claim "${field}" may be required once and refused once. A rule has one value.`;
    }
  }
  const both = require.find((rule) =>
    refuse.some((other) => other.field === rule.field && valueOfRule(other) === valueOfRule(rule)),
  );
  return both && `The same value of the claim "${both.field}" is required and refused.`;
}

/** Returns undefined if no claim can have the rule's value. */
export function valueOfRule({ equals }: IndexCondition): ClaimValue | undefined {
  if (equals.length === 0) return null;
  const decoded = decodeKey(equals);
  const [value, other] = decoded.kind === 'key' ? decoded.parts : [];
  if (other !== undefined) return undefined;
  // A larger number would also match its neighbors.
  if (typeof value === 'number')
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : undefined;
  return typeof value === 'string' || typeof value === 'boolean' ? value : undefined;
}
