/** Checks the signature of a JWT. jose is loaded at the first check, because most nodes never make one. */
import type * as Jose from 'jose';
import type { PublicSigningKey } from '../../api/model/index.ts';
import { toObject } from '../../base/realms.ts';
import { namesOf } from './token-claims.ts';

let jose: typeof Jose | undefined;
const importedKeys = new WeakMap<PublicSigningKey, ReturnType<typeof Jose.importJWK>>();

export async function isSignedBy(token: string, key: PublicSigningKey): Promise<boolean> {
  jose ??= await import('jose');
  try {
    const imported =
      importedKeys.get(key) ?? jose.importJWK(toObject(JSON.parse(key.publicKey)), key.algorithm);
    importedKeys.set(key, imported);
    await jose.compactVerify(token, await imported, { algorithms: namesOf(key.algorithm) });
    return true;
  } catch {
    // Also if this runtime cannot import the key.
    return false;
  }
}
