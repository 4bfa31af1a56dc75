/** One record of a JSON or NDJSON file, as text, and the limits that keep its parsing within a small heap. */
import { JsonError, outlineOf, parseJson, type JsonNode } from '../../../api/tagged-json/index.ts';
import { invalidSource, type TransferError } from '../errors.ts';

/** These two are above what the longest line of an export needs. */
export const recordCharactersMax = 16 * 1024 * 1024;
export const recordTokensMax = 2_000_000;
/** A tree with positions takes some 100 bytes for each token. A value that can be stored has fewer tokens. */
const treeTokensMax = 500_000;

const recordsAdvice =
  'if it holds the records, name their path in --records, or . if its fields are their ids';

/** A line of NDJSON has no column. */
type Place = { readonly line: number; readonly column?: number };

/** `id` is the name of the record in an object of documents. */
export type JsonRecord = Place & { readonly text: string; readonly id?: string | undefined };

/** Like `parseJson`, but throws `RangeError`, with a phrase that follows the text, if the tree would exhaust the memory. */
export function parseTree(text: string): JsonNode {
  if (hasMoreTokens(text, treeTokensMax))
    throw new RangeError(`is too large: it has more than ${treeTokensMax} tokens of JSON`);
  return parseJson(text);
}

/** `parseTree` for the text of a whole record. */
export function parseRecord(text: string): JsonNode {
  if (hasMoreTokens(text, treeTokensMax)) throw new RangeError(tooLarge(treeTokensMax, 'tokens'));
  return parseJson(text);
}

export function hasMoreTokens(text: string, max: number): boolean {
  return text.length > max && outlineOf(text).tokens > max;
}

export function tooLarge(max: number, unit: 'tokens' | 'characters'): string {
  return `this record does not end within ${max} ${unit}, so it is too large, or lacks a quote or bracket; ${recordsAdvice}`;
}

/** Python writes these words, which are not JSON. */
export function hasBareNaN(text: string, error: unknown): boolean {
  const isSyntax = error instanceof JsonError && error.isSyntax;
  return isSyntax && /[:,[]\s*-?(?:NaN|Infinity)\s*[,}\]]/.test(text);
}

/** Runs `read` for each record, and reports its `JsonError` or `RangeError` at the position in the file. */
export function readEach<T>(records: readonly JsonRecord[], read: (record: JsonRecord) => T): T[] {
  return records.map((record) => {
    try {
      return read(record);
    } catch (error) {
      if (error instanceof JsonError) {
        const [down, right] = error.position;
        const column = down === 1 ? (record.column ?? 1) + right - 1 : right;
        throw invalidAt({ line: record.line + down - 1, column }, error.problem);
      }
      if (!(error instanceof RangeError)) throw error;
      const isTooDeep = error.message.includes('call stack');
      throw invalidAt(record, isTooDeep ? 'the value is nested too deeply' : error.message);
    }
  });
}

export function invalidAt({ line, column }: Place, problem: string): TransferError {
  return invalidSource(
    `line ${line}${column === undefined ? '' : `, column ${column}`}: ${problem}`,
  );
}
