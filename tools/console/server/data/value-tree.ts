/** Describes a stored value as a tree of bounded size. Each object is described once, so cycles end. */
import { types } from 'node:util';
import { deserialize } from '../../../../api/values/index.ts';
import { hexOf } from '../../../../base/byte-arrays.ts';
import type { Value } from '../../../../api/model/index.ts';
import { isError } from '../../../../base/realms.ts';
import type { ValueChild, ValueNode } from './types.ts';

type Bounds = { readonly characters: number; readonly depth: number };

/** Enough for one line. */
export const previewBounds: Bounds = { characters: 300, depth: 2 };
/** Enough for any value of 64 KiB, unless it has many views of one buffer or is nested more deeply. */
export const wholeBounds: Bounds = { characters: 2_000_000, depth: 100 };
/** What a node costs besides its text. */
const nodeCharacters = 12;

export type ValueTree = { readonly root: ValueNode; readonly isWhole: boolean };

export function describeValue({ encoding, bytes }: Value, bounds: Bounds): ValueTree {
  const writer = new TreeWriter(bounds);
  const root = ((): ValueNode => {
    if (encoding === 'bytes') return writer.bytes('Uint8Array', bytes);
    if (encoding === 'le64') {
      return { type: 'KvU64', text: `KvU64(${Buffer.from(bytes).readBigUInt64LE()}n)` };
    }
    const decoded = deserialize(bytes);
    if (decoded !== undefined) return writer.write(decoded.value, 'value', 0);
    return writer.bytes('Unreadable', bytes);
  })();
  return { root, isWhole: writer.isWhole };
}

export function describeCell(value: unknown): ValueNode {
  return new TreeWriter(previewBounds).write(value, 'field', 0);
}

/** `step` extends the path of the parent. */
type Member = { readonly name: string; readonly step: string } & (
  | { readonly value: unknown }
  | { readonly pair: readonly [unknown, unknown] }
  | { readonly holes: number }
);

class TreeWriter {
  isWhole = true;
  readonly #paths = new Map<object, string>();
  readonly #depthMax: number;
  #left: number;

  constructor({ characters, depth }: Bounds) {
    this.#left = characters;
    this.#depthMax = depth;
  }

  write(value: unknown, path: string, depth: number): ValueNode {
    if (!isObject(value)) return this.#leaf(value === null ? 'null' : typeof value, textOf(value));
    const earlier = this.#paths.get(value);
    if (earlier !== undefined) return this.#leaf('reference', earlier);
    this.#paths.set(value, path);
    const type = classOf(value);
    if (types.isDate(value)) {
      return this.#leaf(type, Number.isNaN(value.getTime()) ? 'Invalid Date' : value.toISOString());
    }
    if (types.isRegExp(value) || value instanceof DOMException)
      return this.#leaf(type, String(value));
    if (types.isArrayBuffer(value)) return this.bytes(type, new Uint8Array(value));
    if (types.isUint8Array(value) || types.isDataView(value)) {
      return this.bytes(type, new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
    }
    return this.#branch(this.#leaf(type, titleOf(value, type)), membersOf(value), path, depth);
  }

  bytes(type: string, bytes: Uint8Array): ValueNode {
    const node = this.#leaf(type, `${type}(${bytes.length})`);
    const hex = hexOf(bytes.subarray(0, Math.max(0, this.#left >> 1)));
    this.#left -= hex.length;
    return hex.length < 2 * bytes.length ? this.#cut({ ...node, hex }) : { ...node, hex };
  }

  #branch(node: ValueNode, members: Iterable<Member>, path: string, depth: number): ValueNode {
    const children: ValueChild[] = [];
    for (const member of members) {
      this.#left -= member.name.length;
      if (this.#left <= 0 || depth >= this.#depthMax) return this.#cut({ ...node, children });
      children.push(this.#child(member, path + member.step, depth + 1));
    }
    return { ...node, children };
  }

  #child(member: Member, path: string, depth: number): ValueChild {
    const { name } = member;
    if ('value' in member) return { name, value: this.write(member.value, path, depth) };
    if ('holes' in member) return { name, value: this.#leaf('holes', `${member.holes} empty`) };
    const key = this.write(member.pair[0], `${path}.key`, depth);
    const value = this.write(member.pair[1], `${path}.value`, depth);
    if (!isObject(member.pair[0])) return { name, key, value };
    const children = [
      { name: 'key', value: key },
      { name: 'value', value },
    ];
    return { name, value: { type: 'pair', text: '', children } };
  }

  #leaf(type: string, text: string): ValueNode {
    // The last node may exceed the bound a little, so that a short text is never cut.
    const room = Math.max(this.#left, 4 * nodeCharacters);
    this.#left -= nodeCharacters + text.length;
    if (text.length <= room) return { type, text };
    return this.#cut({ type, text: text.slice(0, room).replace(/[\uD800-\uDBFF]$/, '') });
  }

  #cut(node: ValueNode): ValueNode {
    this.isWhole = false;
    return { ...node, isCut: true };
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function textOf(primitive: unknown): string {
  if (typeof primitive === 'bigint') return `${primitive}n`;
  return Object.is(primitive, -0) ? '-0' : String(primitive);
}

/** Not `value.constructor`, which may be a field. */
function classOf(value: object): string {
  return Reflect.getPrototypeOf(value)?.constructor.name ?? 'Object';
}

function titleOf(value: object, type: string): string {
  if (Array.isArray(value) || types.isTypedArray(value)) return `${type}(${value.length})`;
  if (types.isMap(value) || types.isSet(value)) return `${type}(${value.size})`;
  return type;
}

function* membersOf(value: object): Generator<Member> {
  let index = 0;
  const next = (): Pick<Member, 'name' | 'step'> => ({ name: String(index), step: `[${index++}]` });
  if (Array.isArray(value)) {
    yield* itemsOf(value);
  } else if (types.isMap(value)) {
    for (const pair of value) yield { ...next(), pair };
  } else if (types.isSet(value) || types.isTypedArray(value)) {
    for (const item of value) yield { ...next(), value: item };
  } else if (types.isBoxedPrimitive(value)) {
    yield { name: 'value', step: '', value: value.valueOf() };
  } else {
    const names = isError(value)
      ? ['message', 'stack', 'cause'].filter((name) => Object.hasOwn(value, name))
      : Object.keys(value);
    for (const name of names) yield fieldOf(value, name);
  }
}

/** Visits only the items that exist, because a sparse array may have a length of four billion. */
function* itemsOf(array: readonly unknown[]): Generator<Member> {
  let next = 0;
  for (const name of [...Object.keys(array), undefined]) {
    const isIndex = /^(?:0|[1-9]\d*)$/.test(name ?? '') && Number(name) < array.length;
    const index = isIndex ? Number(name) : array.length;
    if (index > next) yield { name: String(next), step: '', holes: index - next };
    next = index + 1;
    if (name !== undefined) yield fieldOf(array, name);
  }
}

function fieldOf(object: object, name: string): Member {
  const inBrackets = /^\d+$/.test(name) ? name : JSON.stringify(name);
  const step = /^[a-z_$][\w$]*$/i.test(name) ? `.${name}` : `[${inBrackets}]`;
  return { name, step, value: Reflect.get(object, name) };
}
