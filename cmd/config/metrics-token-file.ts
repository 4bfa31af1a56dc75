/** Loads the token that opens `/metrics`. It is not in the catalog, so it works on a node without a leader. */
import { findTokenProblem, hashToken } from '../access-token.ts';
import type { CredentialFiles } from './credential-files.ts';

const setting = 'metrics-token-file';

/** The value is the token's SHA-256. */
export function metricsTokenFiles(path: string): CredentialFiles<string> {
  return {
    paths: { [setting]: path },
    parse: (text) => {
      const token = text(setting).trim();
      const problem = findTokenProblem(token);
      return problem === undefined
        ? { value: hashToken(token) }
        : { problems: [`${setting}: ${path}: ${problem}`] };
    },
  };
}
