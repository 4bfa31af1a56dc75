import type { KvUser } from '../types.ts';
import { checkSignature, type ShapeOf } from './arguments.ts';
import { claimsOf, expireInMax } from './user-claims.ts';

const shape: ShapeOf<KvUser> = {
  subject: 'string',
  read: 'parsed',
  write: 'parsed',
  expireIn: 'number',
  database: 'string',
};

/** Returns the token for the argument of `Kv.asUser`. Throws `TypeError`. */
export function unsignedTokenOf(user: KvUser | string, now: number): string {
  if (typeof user === 'string') return user.trim();
  checkSignature('kv.asUser', { parameters: [shape] }, [user]);
  // A JavaScript caller may pass nothing.
  const given = { ...user };
  const options = { ...given, database: 'default', expireIn: given.expireIn ?? expireInMax };
  const claims = claimsOf(options, now, (problem) => new TypeError(`asUser: ${problem}`));
  return `${[{ alg: 'ES256' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`;
}
