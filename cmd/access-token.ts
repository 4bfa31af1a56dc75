/** Generates, validates and hashes access tokens. The cluster stores only the hash. */
import { createHash } from 'node:crypto';
import { reasonOf } from '../base/errors.ts';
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
  if (token.includes('\n')) return 'a token must be one line, without comments';
  if (!/^[\x21-\x7e]*$/.test(token)) {
    return 'a token must consist of ASCII characters without spaces';
  }
  return token.length >= charactersMin && token.length <= charactersMax
    ? undefined
    : `a token must have ${charactersMin} to ${charactersMax} characters, but this one has ${token.length}`;
}

/** Returns the file's content without the white space around it. Throws `UsageError`. */
export async function readTokenFile(path: string, io: FileInput): Promise<string> {
  return (await readTextFile(path, io)).trim();
}

/** Returns the hashes of the tokens in a node's token files, and any problems with those files. */
export async function readTokenFiles(
  files: { readonly tokenFile: string | undefined; readonly adminTokenFile?: string | undefined },
  io: FileInput,
): Promise<{
  readonly hashes: { readonly tokenHash?: string; readonly adminTokenHash?: string };
  readonly problems: readonly string[];
}> {
  const hashes: { tokenHash?: string; adminTokenHash?: string } = {};
  const problems: string[] = [];
  for (const [setting, path, field] of [
    ['token-file', files.tokenFile, 'tokenHash'],
    ['admin-token-file', files.adminTokenFile, 'adminTokenHash'],
  ] as const) {
    if (path === undefined) continue;
    try {
      const token = await readTokenFile(path, io);
      const problem = findTokenProblem(token);
      if (problem === undefined) hashes[field] = hashToken(token);
      else problems.push(`${setting}: ${path}: ${problem}`);
    } catch (error) {
      problems.push(`${setting}: ${reasonOf(error)}`);
    }
  }
  return { hashes, problems };
}

/** Returns the token's SHA-256 as 64 hex digits. */
export function hashToken(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}
