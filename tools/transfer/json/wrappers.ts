/** The objects in which MongoDB and Firestore write what JSON lacks, such as `{"$oid":"…"}` and `{"_seconds":…}`. */
import { formatNumber, parseNumber, type JsonNode } from '../../../api/tagged-json/index.ts';
import type { FieldType } from '../documents/types.ts';
import { fromBase64 } from '../ndjson/typed-reader.ts';
import { parseTime, type TimeZone } from '../time.ts';

type Nodes = ReadonlyMap<string, JsonNode>;

/** The content as a cell would have it, and the type that it has unless the user gives another. */
type Scalar = { readonly text: string; readonly type: FieldType; readonly isDecimal?: true };

/** A document without these has no wrapper. */
export const wrapperSign = /"(?:\$|_seconds")/;

/** The names inside a wrapper. A path that ends with one asks for the wrapper as it is written. */
export const wrappedName = /\.(?:\$\w+|_seconds|_nanoseconds)$/;

/**
 * Returns undefined for an ordinary object. `isTime` says that the user expects a time. Throws `RangeError` with a
 * phrase for a wrapper that cannot be read.
 */
export function unwrap(
  fields: Nodes,
  isTime: boolean,
  timeZone: TimeZone | undefined,
): Scalar | Uint8Array | undefined {
  const time = fields.size === 2 || isTime ? readTimestamp(fields, isTime) : undefined;
  return time ?? readExtended(fields, timeZone);
}

/** Firestore's time. Without the underscores, the object may be a duration. */
function readTimestamp(fields: Nodes, isTime: boolean): Scalar | undefined {
  const inner = fields.get('value');
  if (fields.get('__datatype__')?.text === 'timestamp' && inner !== undefined)
    return readTimestamp(inner.fields(), true);
  const seconds = fields.get('_seconds') ?? (isTime ? fields.get('seconds') : undefined);
  const nanos =
    fields.get('_nanoseconds') ??
    (isTime ? (fields.get('nanoseconds') ?? fields.get('nanos')) : undefined);
  if (seconds === undefined || (nanos === undefined && fields.size > 1)) return undefined;
  if (!/^-?\d+$/.test(seconds.text) || !/^\d{1,9}$/.test(nanos?.text ?? '0'))
    throw new RangeError('is not whole seconds and nanoseconds');
  const ms = Number(seconds.text) * 1000 + Math.floor(Number(nanos?.text ?? 0) / 1e6);
  return timeOf(parseTime(ms, { unitMs: 1 }));
}

/** MongoDB's Extended JSON, in its canonical, relaxed and older forms. */
function readExtended(
  fields: Nodes,
  timeZone: TimeZone | undefined,
): Scalar | Uint8Array | undefined {
  const binary = fields.get('$binary');
  if (binary !== undefined && fields.size === (fields.has('$type') ? 2 : 1))
    return new Uint8Array(fromBase64((binary.fields().get('base64') ?? binary).text));
  if (fields.size !== 1) return undefined;
  const [[name, content] = []] = fields;
  if (content === undefined) return undefined;
  const { text } = content;
  switch (name) {
    case '$oid':
    case '$uuid':
      if (content.type !== 'string') throw new RangeError('is not an id');
      return { text, type: 'text' };
    case '$date': {
      if (content.type === 'string') return timeOf(parseTime(text, { timeZone }));
      const ms = content.fields().get('$numberLong') ?? content;
      return timeOf(parseTime(ms.text, { unitMs: 1 }));
    }
    case '$numberInt':
    case '$numberLong':
      if (!/^-?\d{1,19}$/.test(text)) throw new RangeError('is not a whole number');
      return { text, type: Number.isSafeInteger(Number(text)) ? 'number' : 'bigint' };
    case '$numberDouble':
      return { text: formatNumber(parseNumber(text)), type: 'number' };
    case '$numberDecimal':
      return { text, type: 'number', isDecimal: true };
    case undefined:
    default:
      if (
        !/^\$(?:timestamp|regularExpression|m(?:in|ax)Key|code|symbol|dbPointer)$/.test(name ?? '')
      )
        return undefined;
      throw new RangeError('is a type of MongoDB that a value cannot have');
  }
}

function timeOf(ms: number): Scalar {
  return { text: new Date(ms).toISOString(), type: 'date' };
}

/** Whether the nearest number prints the digits of the decimal `text`. */
export function fitsNumber(text: string): boolean {
  return digitsOf(String(Number(text))) === digitsOf(text);
}

function digitsOf(text: string): string {
  return text.replaceAll(/e.*|[-+.]/gi, '').replaceAll(/^0+|(?<!0)0+$/g, '');
}
