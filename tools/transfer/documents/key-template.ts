/** A key such as `users/{id}`: a path, in which `{name}` stands for a field of a document. */
import { encodeKey, type KeyPart } from '../../../api/model/index.ts';
import { KeySyntaxError, parseKeyPath } from '../../../api/tagged-json/index.ts';
import { invalidSource, type TransferError } from '../errors.ts';
import { shorten } from '../item.ts';

type Field = { readonly name: string };

/** Each would silently become a part of every key. An escape such as %20 gives the character itself. */
const mistakes: readonly (readonly [pattern: RegExp, problem: string])[] = [
  [/^\[.*\]$|^[^{/]*,\s*\{/s, 'must be written as a path such as users/{id}, not as a list'],
  [/\\\{/, 'has a backslash before a field; write it as users/{id}, or write %5C to keep it'],
  [
    /(?:^|\/)[\s\p{Cf}]|[\s\p{Cf}](?:$|\/)/u,
    'has a space at the start or end of a part; remove the space, or write %20 to keep it',
  ],
  [
    /(?:^|\/)["'`“‘]|["'`”’](?:$|\/)/,
    'has a quote at the start or end of a part; write it without quotes, as in users/{id}',
  ],
  [
    /\$\{/,
    'has a dollar sign before a field; write it as users/{id}, or write %24 to keep the sign',
  ],
];

export class KeyTemplate {
  readonly fields: readonly string[];
  /** The constants and fields of each part. */
  readonly #parts: readonly (readonly ({ readonly constant: KeyPart } | Field)[])[];

  /** Throws `TransferError`. */
  constructor(text: string) {
    // The name of a field may hold any character but a brace.
    const outline = text.replaceAll(/\{[^{}]+\}/g, '{}');
    if (/[{}]/.test(text.replaceAll(/\{[^{}]+\}/g, '')))
      throw invalid(text, 'has a brace that encloses no name');
    const [, problem] = mistakes.find(([pattern]) => pattern.test(outline)) ?? [];
    if (problem !== undefined) throw invalid(text, problem);
    // A slash between braces belongs to the name.
    const segments = text.replace(/^\//, '').split(/\/(?![^{]*\})/);
    this.#parts = segments.map((segment) => {
      const tokens = segment.match(/\{[^}]+\}|[^{]+/g) ?? [''];
      return tokens.map((token) =>
        token.startsWith('{')
          ? { name: token.slice(1, -1).trim() }
          : { constant: parseConstant(token, tokens.length === 1, text) },
      );
    });
    this.fields = this.#parts.flat().flatMap((token) => ('name' in token ? token.name : []));
    if (this.fields.length === 0) throw invalid(text, 'names no field; write it as users/{id}');
  }

  /** A field that is a whole part keeps its type. Throws `RangeError`. */
  keyOf(valueOf: (name: string) => unknown): Uint8Array {
    const parts = this.#parts.map((tokens) => {
      const values = tokens.map((token) =>
        'name' in token ? toPart(token.name, valueOf(token.name)) : token.constant,
      );
      const [first] = values;
      return first !== undefined && values.length === 1 ? first : values.join('');
    });
    return encodeKey(parts);
  }
}

function parseConstant(token: string, isWholePart: boolean, text: string): KeyPart {
  if (!isWholePart && token === '#')
    throw invalid(
      text,
      'has # beside a field; for a number, give the field that type in --type, and for the character write %23',
    );
  if (token === '') throw invalid(text, 'has an empty part; remove the extra slash');
  try {
    // Text beside a field is always a string: the letter keeps it from being read as another type.
    const [part = ''] = parseKeyPath(isWholePart ? `/${token}` : `s${token}`);
    return isWholePart ? part : String(part).slice(1);
  } catch (error) {
    if (!(error instanceof KeySyntaxError)) throw error;
    throw invalid(text, `is invalid: ${error.message}`);
  }
}

function toPart(name: string, value: unknown): KeyPart {
  if (value === undefined || value === null || (typeof value === 'string' && value.trim() === ''))
    throw new RangeError(`the key is missing, because "${name}" has no value`);
  if (typeof value === 'string' && /\p{Surrogate}/u.test(value))
    throw new RangeError(`"${name}" has a lone surrogate, which a key cannot hold`);
  if (typeof value === 'string' || typeof value === 'number') return value;
  if (typeof value === 'bigint' || typeof value === 'boolean') return value;
  const advice =
    value instanceof Date ? 'give it the type text in --type' : 'name another field in --key';
  throw new RangeError(
    `"${name}" is not text, a number, a bigint or a boolean, as a key needs; ${advice}`,
  );
}

function invalid(text: string, problem: string): TransferError {
  return invalidSource(`"${shorten(text)}" in --key ${problem}`);
}
