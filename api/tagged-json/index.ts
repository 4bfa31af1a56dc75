/**
 * Tagged JSON: stored keys and values as JSON that reads back as the same key or value. `tags.ts` defines the format.
 * `key-path.ts` has the shorter form of a key that people type.
 * Nothing here does I/O, and invalid input throws a `JsonError` with its line and column.
 */
export { JsonError, parseJson } from './json-node.ts';
export type { JsonNode } from './json-node.ts';
export {
  formatKey,
  formatPart,
  KeySyntaxError,
  parseKeyPath,
  parsePrefixPath,
} from './key-path.ts';
export { keyFromJson, keyToJson } from './keys.ts';
export { depthMax, outlineOf, parsePlain } from './plain.ts';
export { formatNumber, parseNumber } from './scalars.ts';
export { messageFromJson, valueFromJson } from './value-reader.ts';
export { valueToJson, valueToJsonWithReferences } from './value-writer.ts';
export { parseWhere, whereToJson } from './where.ts';
