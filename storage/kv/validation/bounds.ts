/** What ordinary writes can store, as in api/limits.ts. */
import { validateKey } from '../../../api/model/index.ts';

/** A versionstamped key grows by 22 bytes. */
export const keyBytesMax = 2048 + 22;
export const valueBytesMax = 65_536;

/** Apply adds to times, counts and ids, which must stay safe integers or fit in 32 bits. */
export const numberMax = 2 ** 52;
export const wordMax = 2 ** 31;
const counterMax = 2 ** 53 - 2 ** 48;

export function isKey(key: Uint8Array): boolean {
  return key.length <= keyBytesMax && validateKey(key) === undefined;
}

/** A name is one field of a record. */
export function isName(name: string): boolean {
  return /^[!-~]+$/.test(name);
}

/** Returns true if apply can count on from every number in a decoded message. */
export function hasSafeNumbers(message: unknown): boolean {
  if (typeof message === 'number') return Math.abs(message) < counterMax;
  if (typeof message !== 'object' || message === null || ArrayBuffer.isView(message)) return true;
  return Object.values(message).every((field) => hasSafeNumbers(field));
}
