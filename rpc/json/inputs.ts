/** The types of parameters and of fields in a body. Each has a reader and the JSON Schema of what it accepts. */
import { InvalidRequestError, limits } from '../../api/index.ts';
import { requireValid, requireWithin } from '../../api/wire/index.ts';
import { bytesOfHex } from '../../base/byte-arrays.ts';
import {
  decodeJsonMessage,
  decodeJsonValue,
  decodeJsonWhere,
  decodeKeyPath,
  decodePrefixPath,
} from '../codec/json-codec.ts';
import { encodeValue } from '../codec/kv-codec.ts';
import { membersOf } from './body.ts';
import type { Steps } from './slicer.ts';
import { objectSchema, schemas, type Schema } from './schema.ts';

/** Both readers throw `InvalidRequestError`, which has the `name`. */
export type Input<T> = {
  readonly schema: Schema;
  readonly isOptional?: true;
  readonly fromJson: (json: string, name: string) => Steps<T>;
  /** Takes the text of each occurrence. Absent: only for a body. */
  readonly fromQuery?: (texts: readonly string[], name: string) => T;
};
export type Inputs<T> = { readonly [Name in keyof T]: Input<T[Name]> };
export type Read<Fields> = {
  [Name in keyof Fields]: Fields[Name] extends Input<infer T> ? T : never;
};

/** The longest array, unless its field says otherwise. The services have the lower limits. */
const itemsMaxDefault = limits.mutationsMax;

/** `parse` gets the content of a string, and otherwise the JSON. It returns undefined unless that is as `expected`. */
function scalar<T>(
  schema: Schema,
  expected: string,
  parse: (text: string) => T | undefined,
): Input<T> {
  const read = (content: string | undefined, name: string, given: string): T => {
    let parsed: T | undefined;
    try {
      parsed = content === undefined ? undefined : parse(content);
    } catch (error) {
      throw error instanceof InvalidRequestError ? error.at(name) : error;
    }
    requireValid(parsed !== undefined, () => `${name} must be ${expected}, not ${quote(given)}.`);
    return parsed;
  };
  return {
    schema,
    *fromJson(json, name) {
      yield;
      const isRaw = schema['type'] !== 'string' || (schema === schemas.Key && json.startsWith('['));
      return read(isRaw ? json : stringOf(json), name, json);
    },
    fromQuery: (texts, name) => {
      requireValid(texts.length === 1, () => `${name} is given more than once.`);
      return read(texts[0], name, texts[0] ?? '');
    },
  };
}

export const text = scalar({ type: 'string' }, 'a string', (given) => given);
export const flag = scalar(
  { type: 'boolean' },
  'true or false',
  (given) => /^(?:true|1|)$/i.test(given) || (/^(?:false|0)$/i.test(given) ? false : undefined),
);
export const key = scalar(schemas.Key, 'a key, such as "users/ada"', decodeKeyPath);
export const prefix = scalar(schemas.Key, 'a prefix, such as "users/"', decodePrefixPath);
export const value = scalar(schemas.Value, 'a value', (json) => encodeValue(decodeJsonValue(json)));
export const message = scalar(schemas.Value, 'a value', decodeJsonMessage);
export const conditions = scalar(schemas.Where, 'an object', decodeJsonWhere);
export const versionstamp = hex(/^[0-9a-fA-F]{20}$/, 'a versionstamp of 20 hex digits');
export const messageId = hex(/^[0-9a-fA-F]{24}$/, 'the id of a message, of 24 hex digits');
export const delivery = hex(/^(?:[0-9a-fA-F]{2}){1,160}$/, 'the delivery of a message');
export const hexCursor = hex(/^(?:[0-9a-fA-F]{2})*$/, 'the cursor of the previous response');
export const signingKey = scalar(
  { description: 'A public key: a JWK, or a string with PEM.' },
  'a public key',
  (json) => stringOf(json) ?? json,
);
export const ignored = optional(scalar({ description: 'Ignored.' }, 'anything', () => true));

function hex(pattern: RegExp, expected: string): Input<Uint8Array> {
  return scalar({ type: 'string', pattern: pattern.source }, expected, (given) =>
    pattern.test(given) ? bytesOfHex(given) : undefined,
  );
}

export function integer(
  minimum: number,
  maximum = Number.MAX_SAFE_INTEGER,
  unit = '',
): Input<number> {
  const schema = { type: 'integer', format: 'int64', minimum, maximum };
  return scalar(schema, `a whole number${unit} from ${minimum} to ${maximum}`, (given) => {
    const number = /^\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(given) ? Number(given) : Number.NaN;
    return Number.isInteger(number) && number >= minimum && number <= maximum ? number : undefined;
  });
}

export function milliseconds(minimum: number, maximum?: number): Input<number> {
  const input = integer(minimum, maximum, ' of milliseconds');
  return { ...input, schema: { ...input.schema, description: 'Milliseconds.' } };
}

export function choice<T>(choices: Readonly<Record<string, T>>): Input<T> {
  const names = Object.keys(choices);
  return scalar({ type: 'string', enum: names }, `one of ${names.join(', ')}`, (given) =>
    names.includes(given) ? choices[given] : undefined,
  );
}

export function nullable<T>(input: Input<T>): Input<T | undefined> {
  return {
    ...input,
    schema: { ...input.schema, nullable: true },
    *fromJson(json, name) {
      return json === 'null' ? undefined : yield* input.fromJson(json, name);
    },
  };
}

/** Many languages write an absent field as null, so that means the same, except in a value. */
export function optional<T>(input: Input<T>): Input<T | undefined> {
  const { schema } = input;
  return { ...(schema === schemas.Value ? input : nullable(input)), schema, isOptional: true };
}

/** In a query, the parameter is repeated. Numbers may instead be separated by commas, so their list can be empty. */
export function list<T>(item: Input<T>, itemsMax = itemsMaxDefault): Input<T[]> {
  const { fromQuery } = item;
  return {
    schema: { type: 'array', items: item.schema },
    *fromJson(json, name) {
      requireValid(json.startsWith('['), () => `${name} must be an array, not ${quote(json)}.`);
      const items: T[] = [];
      for (const member of membersOf(json, name)) {
        requireWithin(items.length < itemsMax, () => `${name} has over ${itemsMax} items.`);
        requireValid(member !== '', () => `${name} has an extra comma.`);
        items.push(yield* item.fromJson(member, `${name}[${items.length}]`));
      }
      return items;
    },
    ...(fromQuery && {
      fromQuery: (texts, name) => {
        if (item.schema['type'] !== 'integer') return texts.map((each) => fromQuery([each], name));
        return (texts.join(',').match(/[^, ]+/g) ?? []).map((each) => fromQuery([each], name));
      },
    }),
  };
}

export function object<T>(fields: Inputs<T>): Input<T>;
export function object(fields: Inputs<Record<string, unknown>>): Input<unknown> {
  return {
    schema: { ...objectSchema(fields), additionalProperties: false },
    *fromJson(json, name) {
      requireValid(
        json.trimStart().startsWith('{'),
        () => `${name} must be an object, not ${quote(json)}.`,
      );
      const found: Record<string, unknown> = {};
      for (const member of membersOf(json.trim(), name)) {
        requireValid(member !== '', () => `${name} has an extra comma.`);
        const [start = '', quoted = ''] = /^("[^"]*")\s*:\s*(?=\S)/.exec(member) ?? [];
        const field = stringOf(quoted);
        requireValid(
          field !== undefined,
          () => `${name} needs "name": value, not ${quote(member)}.`,
        );
        const input = inputOf(fields, field, name);
        requireValid(!(field in found), () => `${name}.${field} is given more than once.`);
        found[field] = yield* input.fromJson(member.slice(start.length), `${name}.${field}`);
      }
      return complete(fields, found, name);
    },
  };
}

export function readParameters<T>(
  inputs: Inputs<T>,
  given: ReadonlyMap<string, readonly string[]>,
): T;
export function readParameters(
  inputs: Inputs<Record<string, unknown>>,
  given: ReadonlyMap<string, readonly string[]>,
): unknown {
  const found: Record<string, unknown> = {};
  for (const [name, texts] of given)
    found[name] = inputOf(inputs, name, 'The query').fromQuery?.(texts, name);
  return complete(inputs, found, 'The query');
}

function inputOf(
  inputs: Inputs<Record<string, unknown>>,
  name: string,
  where: string,
): Input<unknown> {
  const input = Object.hasOwn(inputs, name) ? inputs[name] : undefined;
  requireValid(
    input !== undefined,
    () => `${where} cannot have "${name}", only ${Object.keys(inputs).join(', ')}.`,
  );
  return input;
}

function complete(inputs: Inputs<Record<string, unknown>>, found: object, where: string): object {
  for (const name in inputs) {
    requireValid(inputs[name]?.isOptional ?? name in found, () => `${where} needs "${name}".`);
  }
  return found;
}

function stringOf(json: string): string | undefined {
  try {
    return json.startsWith('"') ? String(JSON.parse(json)) : undefined;
  } catch {
    return undefined;
  }
}

function quote(given: string): string {
  return given.length > 60 ? `${given.slice(0, 60)}…` : given || 'nothing';
}
