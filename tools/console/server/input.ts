/** Reads and validates a request's input with valibot schemas. Bad input throws an `ApiError` that names the field. */
import type { Context } from 'hono';
import * as v from 'valibot';
import { ApiError, invalidRequest } from './errors.ts';

/** Room for the largest value, which grows in tagged JSON. */
const bodyBytesMaxDefault = 4 * 1024 * 1024;

/** What the forms call the fields that users type, by their path in a request. Only a program gets the others wrong. */
const fieldNames = new Map([
  ['delayMs', 'the delay'],
  ['depth', 'the depth'],
  ['expireInMs', 'the expiry'],
  ['expiry.ms', 'the expiry'],
  ['format', 'the format'],
  ['fromMs', 'the start of the span'],
  ['leadingParts', 'the number of leading parts'],
  ['orderingKey', 'the ordering key'],
  ['quota.bytes', 'the size limit'],
  ['quota.readsPerSecond', 'the limit on reads'],
  ['quota.writesPerSecond', 'the limit on writes'],
  ['search', 'the search'],
  ['toMs', 'the end of the span'],
  ['topic', "the queue's name"],
]);

/** Reads a JSON body of at most `bytesMax` bytes. */
export async function readBody<Schema extends v.GenericSchema>(
  c: Context,
  schema: Schema,
  { bytesMax = bodyBytesMaxDefault }: { readonly bytesMax?: number } = {},
): Promise<v.InferOutput<Schema>> {
  const bytes = await readBytes(c, bytesMax);
  let body: unknown;
  try {
    body = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    // The parser's message would quote the body, which may be a secret.
    throw invalidRequest('the body is not JSON in UTF-8');
  }
  return validate(schema, body, 'the body');
}

/** Reads the query parameters, which are all strings. Use `v.object`, which ignores the others. */
export function readQuery<Schema extends v.GenericSchema>(
  c: Context,
  schema: Schema,
): v.InferOutput<Schema> {
  return validate(schema, c.req.query(), 'the query');
}

/** A query parameter that is a whole number from `min` to `max`. */
export function integerParameter(min: number, max: number): v.GenericSchema<string, number> {
  const expected = `must be a whole number from ${min} to ${max}`;
  return v.pipe(
    v.string(),
    v.regex(/^-?\d+$/, expected),
    v.transform(Number),
    v.minValue(min, expected),
    v.maxValue(max, expected),
  );
}

async function readBytes(c: Context, bytesMax: number): Promise<Uint8Array> {
  const tooLarge = new ApiError(413, 'TOO_LARGE', `the body has more than ${bytesMax} bytes`);
  if (Number(c.req.header('content-length')) > bytesMax) throw tooLarge;
  const body: AsyncIterable<Uint8Array> | null = c.req.raw.body;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const chunk of body ?? []) {
      bytes += chunk.length;
      if (bytes > bytesMax) break;
      chunks.push(chunk);
    }
  } catch {
    throw invalidRequest('the body is incomplete');
  }
  if (bytes > bytesMax) throw tooLarge;
  return Buffer.concat(chunks);
}

export function validate<Schema extends v.GenericSchema>(
  schema: Schema,
  input: unknown,
  whole: string,
): v.InferOutput<Schema> {
  const result = v.safeParse(schema, input, { abortEarly: true, message: describeIssue });
  if (result.success) return result.output;
  const [issue] = result.issues;
  const path = v.getDotPath(issue) ?? whole;
  throw invalidRequest(`${fieldNames.get(path) ?? `${path}:`} ${issue.message}`);
}

/** Valibot's own messages name its validators, and quote the input, which may be long or secret. */
function describeIssue({ input, expected, type, requirement }: v.BaseIssue<unknown>): string {
  if (input === undefined) return 'is missing';
  const whole = Number.isInteger(input) ? 'is too large' : 'must be a whole number';
  const limit = typeof requirement === 'number' ? requirement.toLocaleString('en-US') : '';
  const messages: Readonly<Record<string, string>> = {
    string: 'must be text',
    number: 'must be a number',
    integer: whole,
    safe_integer: whole,
    min_value: `must be at least ${limit}`,
    max_value: `must be at most ${limit}`,
    max_length: 'is too long',
    picklist: `must be one of ${expected?.replaceAll(/[()"]/g, '').replaceAll(' |', ',')}`,
  };
  return messages[type] ?? 'is not valid';
}
