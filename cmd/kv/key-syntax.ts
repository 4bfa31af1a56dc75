/** Keys on the command line, where a mistake is a `UsageError`. api/tagged-json/key-path.ts defines the syntax. */
import type { KeyPart } from '../../api/model/index.ts';
import { KeySyntaxError, parseKeyPath, parsePrefixPath } from '../../api/tagged-json/index.ts';
import { UsageError } from '../common/errors.ts';

export { formatKey } from '../../api/tagged-json/index.ts';

export function parseKey(text: string): readonly KeyPart[] {
  return asUsage(() => parseKeyPath(text));
}

export function parsePrefix(text: string): readonly KeyPart[] {
  return asUsage(() => parsePrefixPath(text));
}

function asUsage<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof KeySyntaxError ? new UsageError(error.message, { cause: error }) : error;
  }
}
