/** A node's token files, as credentials that reload. */
import { tokenLinesOf } from '../../base/token-lines.ts';
import { findTokenProblem, hashToken } from '../access-token.ts';
import type { FileInput } from '../input/text.ts';
import type { NodeConfig } from './config.ts';
import { loadCredential, type CredentialFiles } from './credential-files.ts';

/** The new token and the old one, during a rotation. */
const tokensMax = 2;

/** The value is the SHA-256 of each token. */
export function tokenFiles(setting: string, path: string): CredentialFiles<readonly string[]> {
  return {
    paths: { [setting]: path },
    parse: (text) => {
      const [first = '', ...others] = new Set(tokenLinesOf(text(setting)));
      const tokens = [first, ...others];
      const problem =
        tokens.length > tokensMax
          ? `contains more than ${tokensMax} tokens`
          : tokens.map(findTokenProblem).find((found) => found !== undefined);
      return problem === undefined
        ? { value: tokens.map(hashToken) }
        : { problems: [`${setting}: ${path}: ${problem}`] };
    },
  };
}

/** Reads `token-file` and `admin-token-file`. An unusable file yields a problem, and no hashes. */
export async function readTokenFiles(
  { tokenFile, adminTokenFile }: Pick<NodeConfig, 'tokenFile' | 'adminTokenFile'>,
  input: FileInput,
): Promise<{
  readonly hashes: Pick<NodeConfig, 'tokenHashes' | 'adminTokenHashes'>;
  readonly problems: readonly string[];
}> {
  const problems: string[] = [];
  const read = async (setting: string, path?: string): Promise<readonly string[] | undefined> => {
    if (path === undefined) return undefined;
    const loaded = await loadCredential(tokenFiles(setting, path), input);
    if ('value' in loaded) return loaded.value;
    problems.push(...loaded.problems);
    return undefined;
  };
  const tokenHashes = await read('token-file', tokenFile);
  const adminTokenHashes = await read('admin-token-file', adminTokenFile);
  return { hashes: { tokenHashes, adminTokenHashes }, problems };
}
