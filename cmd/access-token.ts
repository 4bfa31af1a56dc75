/** Generates, validates and hashes access tokens. The cluster stores only the hash. */
import { createHash } from 'node:crypto';
import { tokenLinesOf } from '../base/token-lines.ts';
import { readTextFile } from './input/text.ts';
import type { FileInput } from './input/text.ts';

/** Length bounds of an operator-chosen token: hard to guess, and short enough for any header. */
const charactersMin = 12;
const charactersMax = 512;
const generatedTokenBytes = 32;

/** Returns `count` cryptographically secure random bytes. */
export type RandomBytes = (count: number) => Uint8Array;

/** Returns a random token of 43 base64url characters. */
export function generateToken(randomBytes: RandomBytes): string {
  return Buffer.from(randomBytes(generatedTokenBytes)).toString('base64url');
}

/** Returns why `token` is invalid, without quoting it, or undefined if it is valid. */
export function findTokenProblem(token: string): string | undefined {
  if (!/^[\x21-\x7e]*$/.test(token)) {
    return 'a token must consist of ASCII characters without spaces';
  }
  return token.length >= charactersMin && token.length <= charactersMax
    ? undefined
    : `a token must have ${charactersMin} to ${charactersMax} characters, but this one has ${token.length}`;
}

/** Returns the first token of the file, or nothing if it has none. Throws `UsageError`. */
export async function readTokenFile(path: string, io: FileInput): Promise<string> {
  return tokenLinesOf(await readTextFile(path, io))[0] ?? '';
}

/** Returns the token's SHA-256 as 64 hex digits. */
export function hashToken(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}
