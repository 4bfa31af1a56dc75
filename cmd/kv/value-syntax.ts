/**
 * Encodes command-line values for storage. JSON is tagged JSON. Text and bigint become V8 values, which Deno programs
 * read as JavaScript values; u64 becomes a Deno.KvU64, and bytes a Uint8Array.
 */
import { serialize } from '../../api/values/index.ts';
import { reasonOf } from '../../base/errors.ts';
import { assertNever } from '../../base/invariant.ts';
import type { Value } from '../../api/model/index.ts';
import { messageFromJson, parseNumber, valueFromJson } from '../../api/tagged-json/index.ts';
import type { JsonNode } from '../../api/tagged-json/index.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';
import { decodeText } from '../input/text.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { readJson } from './json-input.ts';

export const valueTypes = ['json', 'text', 'u64', 'bigint', 'bytes', 'file'] as const;
export type ValueType = (typeof valueTypes)[number];

/** Operand types of a sum. `number` and `bigint` are stored as V8 values. */
export const operandTypes = ['u64', 'number', 'bigint'] as const;
export type OperandType = (typeof operandTypes)[number];

export const messageTypes = ['json', 'text', 'bigint'] as const;
export type MessageType = (typeof messageTypes)[number];

const valueBytesMax = 65_536;
const blobAdvice = '; store large data with kvorum kv blob put';
/** The JSON of a value can be a hundred times its stored size, with tags and indentation. */
export const inputBytesMax = 16 * 1024 * 1024;

/** Reads values that are not on the command line. Both methods reject input longer than `bytesMax`. */
export interface ValueInput {
  readFile(path: string, bytesMax: number): Promise<Uint8Array>;
  readStdin(bytesMax: number): Promise<Uint8Array>;
}

/** Encodes `text` as `type`. `-` reads standard input; the type `file` treats `text` as a path. */
export async function readValue(text: string, type: ValueType, input: ValueInput): Promise<Value> {
  if (type === 'file') {
    const reading =
      text === '-' ? input.readStdin(valueBytesMax) : input.readFile(text, valueBytesMax);
    const bytes = await reading.catch((error: unknown) => {
      if (error instanceof CommandError && error.code === 'TOO_LARGE') error.message += blobAdvice;
      throw error;
    });
    return checkSize({ encoding: 'bytes', bytes });
  }
  return encodeValue(await readText(text, type, input), type);
}

/** Like `readValue`, for a queue message. */
export async function readMessage(
  text: string,
  type: MessageType,
  input: ValueInput,
): Promise<Uint8Array> {
  const content = await readText(text, type, input);
  if (type !== 'json') return encodeValue(content, type).bytes;
  return checkSize({ encoding: 'v8', bytes: fromJson(content, messageFromJson) }).bytes;
}

async function readText(text: string, type: ValueType, input: ValueInput): Promise<string> {
  if (text !== '-') return text;
  const bytes = await input.readStdin(inputBytesMax);
  const content = valueOf('standard input', decodeText(bytes, { allowsNul: type === 'text' }));
  // Errors in JSON count its lines from the first.
  return type === 'text' || type === 'json' ? content : content.trim();
}

export function encodeValue(text: string, type: Exclude<ValueType, 'file'>): Value {
  switch (type) {
    case 'json':
      return checkSize(fromJson(text, valueFromJson));
    case 'text':
      return encodeJavaScript(text);
    case 'bigint':
      return encodeJavaScript(parseBigint(text));
    case 'u64':
      return encodeU64(text);
    case 'bytes':
      return checkSize({ encoding: 'bytes', bytes: parseBytes(text) });
    default:
      return assertNever(type);
  }
}

/** Encodes the operand of a sum, min or max. */
export function encodeOperand(text: string, type: OperandType): Value {
  switch (type) {
    case 'u64':
      return encodeU64(text);
    case 'bigint':
      return encodeJavaScript(parseBigint(text));
    case 'number':
      return encodeJavaScript(parseOperand(text));
    default:
      return assertNever(type);
  }
}

function encodeJavaScript(value: unknown): Value {
  return checkSize({ encoding: 'v8', bytes: serialize(value) });
}

export function parseValueType(text: string): ValueType {
  return valueOf('--type', parseChoice(text, valueTypes));
}

export function parseOperandType(text: string): OperandType {
  return valueOf('--type', parseChoice(text, operandTypes));
}

function fromJson<T>(text: string, read: (root: JsonNode) => T): T {
  // cmd.exe passes single quotes on, and Windows removes the double quotes within them.
  const advice = /^'[[{][^"]*$|^\{[$\w]+:[^"']*$/.test(text)
    ? `if your shell removed the double quotes, swap the two kinds, as in "{'name':'Ada'}"; `
    : '';
  const notJson = `value ${shorten(text.trim())}: is not JSON; ${advice}for plain text add --type text`;
  return readJson(withDoubleQuotes(text), { name: 'value', notJson }, read);
}

/** No way to type a double quote works in every shell, so an object or array without one may have single quotes instead. */
function withDoubleQuotes(text: string): string {
  const isSingleQuoted = /^[[{][^"]*$/.test(text) && !text.includes("\\'");
  return isSingleQuoted ? text.replaceAll("'", '"') : text;
}

function parseOperand(text: string): number {
  try {
    // `parseNumber` reads only decimals.
    const isRadix = /^0(?:x[\da-f]+|o[0-7]+|b[01]+)$/i.test(text.trim());
    const value = parseNumber(isRadix ? String(BigInt(text)) : text.trim());
    if (Number.isNaN(value)) throw new RangeError('is not a number');
    return value;
  } catch (error) {
    throw new UsageError(`value ${shorten(text)}: ${reasonOf(error)}`, { cause: error });
  }
}

function parseBigint(text: string): bigint {
  if (/^[+-]?\d{1,160000}n?$/.test(text)) return BigInt(text.replace('n', ''));
  throw new UsageError(`value ${shorten(text)}: is not a whole number`);
}

function encodeU64(text: string): Value {
  const value = /^\+?\d{1,20}n?$/.test(text) ? BigInt(text.replace('n', '')) : undefined;
  if (value === undefined || value >= 2n ** 64n) {
    throw new UsageError(
      `value ${shorten(text)}: is not a whole number from 0 to 18446744073709551615, as u64 requires; ` +
        'use --type to choose another type',
    );
  }
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(value);
  return { encoding: 'le64', bytes };
}

function parseBytes(text: string): Uint8Array {
  const digits = text.replace(/^0x/i, '');
  if (digits.length % 2 === 0 && !/[^0-9a-f]/i.test(digits)) return Buffer.from(digits, 'hex');
  throw new UsageError(
    `value ${shorten(text)}: is not pairs of hex digits; for raw bytes use --type file`,
  );
}

function checkSize(value: Value): Value {
  if (value.bytes.length <= valueBytesMax) return value;
  throw new CommandError(
    `the value is ${value.bytes.length} bytes, over the limit of ${valueBytesMax}${blobAdvice}`,
    { exitCode: exitCodes.limit, code: 'TOO_LARGE' },
  );
}

/** Truncates `text` for an error message, and replaces characters that a terminal would interpret. */
function shorten(text: string): string {
  const printable = text.slice(0, 60).replace(/[\p{C}\uFFFD]/gu, '?');
  return text.length <= 60 ? printable : `${printable}…`;
}
