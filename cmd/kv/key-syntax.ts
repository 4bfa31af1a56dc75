/** Keys on the command line, where a mistake is a `UsageError`. api/tagged-json/key-path.ts defines the syntax. */
import { decodeKey, type KeyPart } from '../../api/model/index.ts';
import { KeySyntaxError, parseKeyPath, parsePrefixPath } from '../../api/tagged-json/index.ts';
import { UsageError } from '../common/errors.ts';

export { formatKey } from '../../api/tagged-json/index.ts';

export function parseKey(text: string): readonly KeyPart[] {
  return asUsage(() => parseKeyPath(text));
}

export function parsePrefix(text: string): readonly KeyPart[] {
  return asUsage(() => parsePrefixPath(text));
}

export function decodeStoredKey(bytes: Uint8Array): readonly KeyPart[] {
  const outcome = decodeKey(bytes);
  if (outcome.kind === 'key') return outcome.parts;
  throw new UsageError(`a stored key is malformed: ${outcome.message}`);
}

function asUsage<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof KeySyntaxError ? new UsageError(error.message, { cause: error }) : error;
  }
}
