/** The claims of a user's token (U-1), for `signToken` and `Kv.asUser`. */
import { signedTokenPrefixesMax, subjectCharactersMax } from '../../api/limits.ts';
import { keyToJson } from '../../api/tagged-json/index.ts';
import { reasonOf } from '../../base/errors.ts';
import type { KvUser } from '../types.ts';
import { isAbsent } from './arguments.ts';
import { decodeStoredKey, encodeParts, partsOf } from './keys.ts';

/** Less than `Date.now()`, so that a time is not taken for a duration. */
export const expireInMax = 3653 * 86_400_000;

type Invalid = (problem: string) => Error;

export function claimsOf(
  { database, subject, expireIn, read, write }: KvUser & { database: string; expireIn: number },
  now: number,
  invalid: Invalid,
): object {
  if (!database) throw invalid('"database" must be the name of a database, such as "default"');
  if (!subject || subject.length > subjectCharactersMax || /\p{Surrogate}/u.test(subject))
    throw invalid(`"subject" must identify the user, in 1 to ${subjectCharactersMax} characters`);
  if (!(expireIn > 0 && expireIn <= expireInMax))
    throw invalid('"expireIn" must be a duration in milliseconds, above 0 and up to 10 years');
  return {
    aud: database,
    sub: subject,
    iat: Math.floor(now / 1000),
    exp: Math.ceil((now + expireIn) / 1000),
    read: prefixesOf(read, 'read', invalid),
    write: prefixesOf(write, 'write', invalid),
  };
}

function prefixesOf(keys: unknown, name: string, invalid: Invalid): readonly unknown[] | undefined {
  if (isAbsent(keys)) return undefined;
  if (!Array.isArray(keys) || !keys.every((key) => Array.isArray(key)))
    throw invalid(`"${name}" must be an array of keys, such as [['users', 'ada']]`);
  if (keys.length > signedTokenPrefixesMax)
    throw invalid(`"${name}" may have ${signedTokenPrefixesMax} prefixes`);
  try {
    // Through the encoding, so that a prefix means what the same key means in a call.
    const encoded = Array.from(keys, (key) => encodeParts(partsOf(key)));
    return encoded.map((bytes) => keyToJson(partsOf(decodeStoredKey(bytes))));
  } catch (error) {
    throw invalid(`"${name}" has an invalid key part: ${reasonOf(error)}`);
  }
}
