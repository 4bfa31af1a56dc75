/** The types of responses. Each has a writer and the JSON Schema of what it writes. */
import { encodingOf } from '../../api/model/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type * as wire from '../../protos/gen/kv.ts';
import { encodeJsonValue, encodeKeyPath } from '../codec/json-codec.ts';
import { objectSchema, schemas, type Schema } from './schema.ts';

export type Output<T> = {
  readonly schema: Schema;
  readonly isOptional?: true;
  /** Converts one item of a list at a time, so that the caller can pause in between. */
  readonly write: (from: T) => Iterable<string>;
  /** Converts in one step, which is much cheaper. Only an output without lists has this function. */
  readonly toJson?: (from: T) => string;
};

function scalar<T>(schema: Schema, toJson: (from: T) => string): Output<T> {
  return { schema, toJson, write: (from) => [toJson(from)] };
}

export const text = scalar<string>({ type: 'string' }, JSON.stringify);
export const flag = scalar<boolean>({ type: 'boolean' }, String);
export const integer = scalar<number>({ type: 'integer', format: 'int64' }, String);
export const time = scalar<number>(
  { ...integer.schema, description: 'Milliseconds since 1970.' },
  String,
);
export const hex = scalar<Uint8Array>(text.schema, (bytes) => `"${hexOf(bytes)}"`);
export const key = scalar<Uint8Array>(schemas.Key, (bytes) => JSON.stringify(encodeKeyPath(bytes)));
export const conditions = scalar<unknown>(schemas.Where, JSON.stringify);
export const jwk = scalar<string>(
  { type: 'object', additionalProperties: text.schema },
  (json) => json,
);
export const message = scalar<Uint8Array>(schemas.Value, (bytes) =>
  encodeJsonValue({ encoding: 'v8', bytes }),
);
export const value = scalar<wire.Value | undefined>(schemas.Value, (stored) => {
  const encoding = stored && encodingOf(stored.encoding);
  return stored && encoding ? encodeJsonValue({ encoding, bytes: stored.data }) : 'null';
});

export function oneOf<Name extends string>(names: readonly Name[]): Output<Name> {
  return scalar<Name>({ type: 'string', enum: names }, JSON.stringify);
}

export function nullable<T>({ schema: inner, write, toJson }: Output<T>): Output<T | undefined> {
  const schema = { ...inner, nullable: true };
  if (toJson) return scalar(schema, (from) => (from === undefined ? 'null' : toJson(from)));
  return { schema, write: (from) => (from === undefined ? ['null'] : write(from)) };
}

/** The field is left out if it is undefined. */
export function optional<T>(output: Output<T>): Output<T | undefined> {
  return { ...nullable(output), schema: output.schema, isOptional: true };
}

export function mapped<From, T>(
  { schema, write, toJson }: Output<T>,
  map: (from: From) => NoInfer<T>,
): Output<From> {
  if (toJson) return scalar(schema, (from) => toJson(map(from)));
  return { schema, write: (from) => write(map(from)) };
}

/** A longer text is converted for each response, as its client reads it. */
const sharedCharactersMax = 64 * 1024;

/** Reuses the last text for a value of the same name. Equal names must mean equal texts. */
export function shared<T>(
  { schema, write }: Output<NoInfer<T>>,
  nameOf: (from: T) => string,
): Output<T> {
  let last: { readonly name: string; readonly whole: string } | undefined;
  return {
    schema,
    *write(from) {
      const name = nameOf(from);
      if (last?.name === name) {
        yield last.whole;
        return;
      }
      let whole = '';
      for (const part of write(from)) {
        if (whole.length <= sharedCharactersMax) whole += part;
        yield part;
      }
      if (whole.length <= sharedCharactersMax) last = { name, whole };
    },
  };
}

export function list<T>(item: Output<T>): Output<readonly T[]> {
  return {
    schema: { type: 'array', items: item.schema },
    *write(items) {
      yield '[';
      for (const [position, each] of items.entries()) {
        yield (position > 0 ? ',' : '') + (item.toJson?.(each) ?? '');
        if (!item.toJson) yield* item.write(each);
      }
      yield ']';
    },
  };
}

export function object<T>(fields: { readonly [Name in keyof T]: Output<T[Name]> }): Output<T>;
export function object(fields: Record<string, Output<unknown>>): Output<Record<string, unknown>> {
  const entries = Object.entries(fields);
  const schema = objectSchema(fields);
  if (entries.every(([, { toJson }]) => toJson)) {
    return scalar(schema, (from) => {
      let json = '';
      for (const [name, { isOptional, toJson }] of entries) {
        const field = from[name];
        if (!isOptional || field !== undefined)
          json += `${json && ','}"${name}":${toJson?.(field)}`;
      }
      return `{${json}}`;
    });
  }
  return {
    schema,
    *write(from) {
      let before = '{';
      for (const [name, { isOptional, write }] of entries) {
        if (isOptional && from[name] === undefined) continue;
        yield `${before}"${name}":`;
        yield* write(from[name]);
        before = ',';
      }
      yield before === '{' ? '{}' : '}';
    },
  };
}
