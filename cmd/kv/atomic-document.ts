/**
 * Parses an atomic operation from a JSON document:
 *
 *   {"checks": [{"key": K, "versionstamp": "…" or null}],
 *    "mutations": [{"type": "set", "key": K, "value": V, "expireIn": "1h"},
 *                  {"type": "sum", "key": K, "value": "5", "valueType": "bigint", "min": …, "max": …, "clamp": true},
 *                  {"type": "setExpiry", "key": K, "expireAt": null},
 *                  {"type": "deleteRange", "prefix": K}]}
 *
 * K is a path or an array. V is tagged JSON, or text with a `valueType`. Every error has the line of its cause.
 */
import type { Expiry, KeyPart } from '../../api/model/index.ts';
import { keyFromJson, valueFromJson } from '../../api/tagged-json/index.ts';
import type { JsonNode } from '../../api/tagged-json/index.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';
import { UsageError } from '../common/errors.ts';
import { parseStamp } from './atomic-syntax.ts';
import type { AtomicStep } from './atomic-syntax.ts';
import { parseExpiry } from './expiry-syntax.ts';
import { readJson } from './json-input.ts';
import { parseKey, parsePrefix } from './key-syntax.ts';
import { findDeletionProblem } from './range-syntax.ts';
import { encodeOperand, encodeValue, operandTypes, valueTypes } from './value-syntax.ts';
import type { OperandType, ValueType } from './value-syntax.ts';

const setFields = ['key', 'value', 'valueType', 'expireIn', 'expireAt'];

/** The fields of each type of mutation. A delete ignores its value, so that a listed entry can be turned into one. */
const mutationFields = {
  set: setFields,
  setVersionstampedKey: setFields,
  delete: ['key', 'value', 'valueType'],
  sum: ['key', 'value', 'valueType', 'min', 'max', 'clamp'],
  min: ['key', 'value', 'valueType'],
  max: ['key', 'value', 'valueType'],
  setExpiry: ['key', 'expireIn', 'expireAt'],
  deleteRange: ['prefix', 'start', 'end', 'all'],
};
const mutationTypes = [
  'set',
  'setVersionstampedKey',
  'delete',
  'sum',
  'min',
  'max',
  'setExpiry',
  'deleteRange',
] as const;

export function parseAtomicDocument(json: string, nowMs: number): readonly AtomicStep[] {
  const name = 'the atomic operation';
  return readJson(json, { name, notJson: `${name} is not valid JSON` }, (node) => {
    const root = new Fields(node, 'the document').allow(['checks', 'mutations']);
    return [
      ...root.objects('checks').map(readCheck),
      ...root.objects('mutations').map((fields) => readMutation(fields, nowMs)),
    ];
  });
}

function readCheck(fields: Fields): AtomicStep {
  const key = readKey(fields.allow(['key', 'versionstamp']));
  if (fields.isNull('versionstamp')) return { kind: 'check', key, versionstamp: undefined };
  const versionstamp = fields.required('versionstamp', ({ text }) => parseStamp(text), {
    missing: 'must be 20 hex digits or null',
  });
  return { kind: 'check', key, versionstamp };
}

function readMutation(fields: Fields, nowMs: number): AtomicStep {
  const kind = fields.choice('type', mutationTypes) ?? fields.fail('type', 'is missing');
  fields.allow(['type', ...mutationFields[kind]], kind);
  if (kind === 'deleteRange') return readRange(fields);
  const key = readKey(fields);
  switch (kind) {
    case 'set':
    case 'setVersionstampedKey': {
      const expiry = readExpiry(fields, nowMs);
      return { kind, key, ...readSetValue(fields), ...(expiry !== undefined && { expiry }) };
    }
    case 'delete':
      return { kind, key };
    case 'sum':
    case 'min':
    case 'max':
      return readArithmetic(fields, kind, key);
    case 'setExpiry': {
      const expiry = readExpiry(fields, nowMs);
      if (expiry === undefined && !fields.isNull('expireIn') && !fields.isNull('expireAt'))
        fields.fail('expireAt', 'is missing; give it or expireIn, or null to clear the expiry');
      return { kind, key, expiry };
    }
  }
}

function readSetValue(fields: Fields): { readonly text: string; readonly type: ValueType } {
  const type = fields.choice('valueType', valueTypes) ?? 'json';
  if (type === 'json' && fields.isNull('value')) return { type, text: 'null' };
  return fields.required('value', (node) => {
    if (type === 'json') {
      // Converting it here gives a mistake its line in the document.
      valueFromJson(node);
      return { type, text: node.source };
    }
    const text = type === 'u64' || type === 'bigint' ? numeralOf(node) : textOf(node);
    if (type !== 'file') encodeValue(text, type);
    // In a document, a dash is text and does not stand for standard input.
    return type === 'text' && text === '-' ? { type: 'json', text: '"-"' } : { type, text };
  });
}

function readArithmetic(
  fields: Fields,
  kind: 'sum' | 'min' | 'max',
  key: readonly KeyPart[],
): AtomicStep {
  const types = kind === 'sum' ? operandTypes : (['u64'] as const);
  const tagged = fields.optional('value', (node) => taggedOperand(node)?.type);
  const type = fields.choice('valueType', types) ?? (kind === 'sum' ? tagged : undefined) ?? 'u64';
  const readOperand = (node: JsonNode): string => {
    const text = numeralOf(node);
    encodeOperand(text, type);
    return text;
  };
  const text = fields.required('value', readOperand);
  if (kind !== 'sum') return { kind, key, text };
  const [min, max] = ['min', 'max'].map((name) => fields.optional(name, readOperand));
  return { kind, key, text, type, min, max, clamp: fields.flag('clamp') };
}

function readRange(fields: Fields): AtomicStep {
  const [prefix, start, end] = ['prefix', 'start', 'end'].map((name) =>
    fields.optional(name, (node) =>
      node.type === 'string' ? parsePrefix(node.text) : keyFromJson(node),
    ),
  );
  const range = { prefix, start, end };
  const problem = findDeletionProblem(range, { all: fields.flag('all'), allName: '"all": true' });
  return problem === undefined ? { kind: 'deleteRange', range } : fields.fail('', problem);
}

function readKey(fields: Fields): readonly KeyPart[] {
  return fields.required('key', (node) => {
    if (node.type === 'string') return parseKey(node.text);
    if (node.type !== 'array') throw new UsageError('must be a JSON array or a path string');
    if (node.items().length === 0) throw new UsageError('needs at least one part');
    return keyFromJson(node);
  });
}

function readExpiry(fields: Fields, nowMs: number): Expiry | undefined {
  // A number means milliseconds, as in Deno's API.
  const expireIn = fields.optional('expireIn', (node) =>
    node.type === 'number' ? `${node.scalar()}ms` : textOf(node),
  );
  const expireAt = fields.optional('expireAt', numeralOf);
  return fields.at(expireAt === undefined ? 'expireIn' : 'expireAt', () =>
    parseExpiry({ expireIn, expireAt }, `${fields.path}.`, nowMs),
  );
}

function taggedOperand(node: JsonNode): { type: OperandType; text: string } | undefined {
  const [[tag, content] = [], ...others] = node.type === 'object' ? node.fields() : [];
  const type = operandTypes.find((each) => tag === `$${each}`);
  if (type === undefined || content === undefined || others.length > 0) return undefined;
  return { type, text: textOf(content) };
}

/** Keeps every digit of an integer. Other numbers are normalized, so that 5.0 and 1e3 are whole. */
function numeralOf(node: JsonNode): string {
  if (node.type === 'number' && !/^-?\d+$/.test(node.source)) return String(node.scalar());
  return taggedOperand(node)?.text ?? textOf(node);
}

function textOf(node: JsonNode): string {
  if (node.type === 'string' || node.type === 'number') return node.text;
  throw new UsageError('must be a string');
}

/** The fields of one object of the document. A field that is null counts as absent. */
class Fields {
  readonly path: string;
  readonly #node: JsonNode;
  readonly #fields: ReadonlyMap<string, JsonNode>;

  constructor(node: JsonNode, path: string) {
    if (node.type !== 'object') throw node.error(`${path}: must be an object`);
    this.path = path;
    this.#node = node;
    this.#fields = node.fields();
  }

  /** Refuses other fields, which would have no effect. */
  allow(names: readonly string[], kind?: string): this {
    for (const [name, node] of this.#fields) {
      if (names.includes(name) || (kind !== undefined && isUnset(node))) continue;
      throw node.error(
        `${this.path}: unknown field ${JSON.stringify(name)}; ${kind ?? 'it'} takes ${names.join(', ')}`,
      );
    }
    return this;
  }

  isNull(name: string): boolean {
    return this.#fields.get(name)?.type === 'null';
  }

  optional<T>(name: string, read: (node: JsonNode) => T): T | undefined {
    const node = this.#fields.get(name);
    if (node === undefined || node.type === 'null') return undefined;
    return this.at(name, () => read(node), `${this.path}.${name}: `);
  }

  required<T>(name: string, read: (node: JsonNode) => T, { missing = 'is missing' } = {}): T {
    const found = this.optional(name, (node) => ({ value: read(node) }));
    return found === undefined ? this.fail(name, missing) : found.value;
  }

  choice<T extends string>(name: string, choices: readonly T[]): T | undefined {
    const text = this.optional(name, textOf);
    if (text === undefined) return undefined;
    return this.at(name, () => valueOf(`${this.path}.${name}`, parseChoice(text, choices)));
  }

  flag(name: string): boolean {
    const value = this.optional(name, (node) => node.source) ?? 'false';
    if (value !== 'true' && value !== 'false') this.fail(name, 'must be true or false');
    return value === 'true';
  }

  objects(name: string): readonly Fields[] {
    const node = this.#fields.get(name);
    if (node === undefined || node.type === 'null') return [];
    if (node.type !== 'array') throw node.error(`${name}: must be an array`);
    return node.items().map((item, position) => new Fields(item, `${name}[${position}]`));
  }

  /** Gives the usage errors of `action` the position of the field. */
  at<T>(name: string, action: () => T, prefix = ''): T {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      throw (this.#fields.get(name) ?? this.#node).error(prefix + error.message);
    }
  }

  /** An empty `name` stands for the whole object. */
  fail(name: string, problem: string): never {
    const path = name === '' ? this.path : `${this.path}.${name}`;
    throw (this.#fields.get(name) ?? this.#node).error(`${path}: ${problem}`);
  }
}

/** Programs that write every field of a record leave the unused ones so. */
function isUnset({ source }: JsonNode): boolean {
  return source === 'null' || source === 'false';
}
