/** What the user has said about documents and rows, and the entry that each of them becomes. */
import { inspect } from 'node:util';
import { serialize } from '../../../api/values/index.ts';
import { invalidSource } from '../errors.ts';
import { flagOf, type TextOptions } from '../format.ts';
import { shorten, type Entry, type Notes } from '../item.ts';
import { parseTime, parseTimeZone, type TimeZone } from '../time.ts';
import { KeyTemplate } from './key-template.ts';
import { parseTypes, type Types } from './types.ts';

/** The options of a file, with those parsed that JSON and tables share. */
export type Layout = Omit<TextOptions, 'key' | 'timeZone'> & {
  readonly key: KeyTemplate | undefined;
  readonly types: Types;
  readonly timeZone: TimeZone | undefined;
  readonly notes: Notes;
};

/** Throws `TransferError`. */
export function parseLayout(options: TextOptions & { readonly notes: Notes }): Layout {
  const stray = (['valueField', 'expiryField'] as const).find(
    (name) => options[name] !== undefined,
  );
  if (stray !== undefined && options.key === undefined)
    throw invalidSource(`${flagOf(stray)} applies only to documents and rows, which need --key`);
  return {
    ...options,
    key: options.key === undefined ? undefined : new KeyTemplate(options.key),
    types: parseTypes(options.type ?? ''),
    timeZone: parseTimeZone(options.timeZone),
  };
}

/**
 * The value and the expiry of a document or row. `fieldOf` finds a field by the name that the user gave, as it does for
 * the key. Throws `RangeError`.
 */
export function contentOf(
  document: unknown,
  fieldOf: (name: string) => unknown,
  { valueField, expiryField, timeZone }: Layout,
): Pick<Entry, 'value' | 'expireAtMs'> {
  const value = valueField === undefined ? document : fieldOf(valueField);
  if (value === undefined)
    throw new RangeError(`"${valueField}", which --value-field names, has no value`);
  return {
    value:
      value instanceof Uint8Array
        ? { encoding: 'bytes', bytes: value }
        : { encoding: 'v8', bytes: serialize(value) },
    expireAtMs:
      expiryField === undefined ? undefined : expiryOf(expiryField, fieldOf(expiryField), timeZone),
  };
}

/** A smaller number is most likely a duration, or stands for "never". As a time, it would drop the entry as expired. */
const expiryMsMin = 1e12;

function expiryOf(name: string, time: unknown, timeZone: TimeZone | undefined): number | undefined {
  if (time === undefined || time === null || (typeof time === 'string' && time.trim() === ''))
    return undefined;
  const shown = (): string => shorten(inspect(time, { breakLength: Infinity }));
  try {
    const ms = Number(time) < 1e9 ? 0 : parseTime(time, { timeZone });
    if (ms >= expiryMsMin) return ms;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new RangeError(`the expiry ${shown()} in "${name}" ${error.message}`, { cause: error });
  }
  throw new RangeError(
    `the expiry ${shown()} in "${name}" is not a time after 2001; --expiry-field needs a time or an empty field, and --expire takes a duration`,
  );
}
