/**
 * Parses an atomic operation from options, which are applied in the order given:
 *
 *   --check users/ada=absent  --check users/bob=00000000000000070000
 *   --set users/ada='{"name":"Ada"}'  --set note=text:hello  --sum visits=1  --sum balance=bigint:-5
 *   --min lowest=3  --max highest=9  --delete users/old  --set-versionstamped log=1
 *
 * `=` ends the key (a `=` in a key is `%3D`). A value may start with a type and a colon, which is never valid JSON.
 */
import { assertNever } from '../../base/invariant.ts';
import type { Expiry, KeyPart } from '../../api/model/index.ts';
import { UsageError } from '../common/errors.ts';
import { parseKey } from './key-syntax.ts';
import type { PartsRange } from './range-syntax.ts';
import { operandTypes, valueTypes } from './value-syntax.ts';
import type { OperandType, ValueType } from './value-syntax.ts';

/** One check or mutation. `text` is not encoded yet, because it may name a file. */
export type AtomicStep =
  | {
      readonly kind: 'check';
      readonly key: readonly KeyPart[];
      readonly versionstamp: Uint8Array | undefined;
    }
  | {
      readonly kind: 'set' | 'setVersionstampedKey';
      readonly key: readonly KeyPart[];
      readonly text: string;
      readonly type: ValueType;
      readonly expiry?: Expiry | undefined;
    }
  | { readonly kind: 'delete'; readonly key: readonly KeyPart[] }
  | {
      readonly kind: 'sum';
      readonly key: readonly KeyPart[];
      readonly text: string;
      readonly type: OperandType;
      readonly min: string | undefined;
      readonly max: string | undefined;
      readonly clamp: boolean;
    }
  | { readonly kind: 'min' | 'max'; readonly key: readonly KeyPart[]; readonly text: string }
  /** No expiry clears it. */
  | {
      readonly kind: 'setExpiry';
      readonly key: readonly KeyPart[];
      readonly expiry: Expiry | undefined;
    }
  | { readonly kind: 'deleteRange'; readonly range: PartsRange };

/** In the order of the help text. */
export const stepOptions = [
  {
    name: 'check',
    argument: '<key=stamp>',
    description: 'require this versionstamp, or "absent" for no entry',
  },
  {
    name: 'set',
    argument: '<key=value>',
    description: 'set a key; the value is JSON or TYPE:TEXT',
  },
  {
    name: 'sum',
    argument: '<key=n>',
    description: 'add N to a value: a u64, number:N or bigint:N',
  },
  { name: 'min', argument: '<key=n>', description: 'set a u64 to the minimum of its value and N' },
  { name: 'max', argument: '<key=n>', description: 'set a u64 to the maximum of its value and N' },
  { name: 'delete', argument: '<key>', description: 'delete a key' },
  {
    name: 'set-versionstamped',
    argument: '<key=value>',
    description: "like --set, but append the commit's versionstamp to the key",
  },
] as const;
export type StepName = (typeof stepOptions)[number]['name'];

/** Parses one command-line option. */
export function parseStep(name: StepName, argument: string): AtomicStep {
  if (name === 'delete') return { kind: 'delete', key: parseKey(argument) };
  const { key, text } = splitAssignment(name, argument);
  switch (name) {
    case 'check':
      return { kind: 'check', key, versionstamp: parseStamp(text) };
    case 'set':
      return { kind: 'set', key, ...splitType(text, valueTypes, 'json') };
    case 'set-versionstamped':
      return { kind: 'setVersionstampedKey', key, ...splitType(text, valueTypes, 'json') };
    case 'sum': {
      const operand = splitType(text, operandTypes, 'u64');
      return { kind: 'sum', key, ...operand, min: undefined, max: undefined, clamp: false };
    }
    case 'min':
    case 'max':
      return { kind: name, key, text };
    default:
      return assertNever(name);
  }
}

function splitAssignment(
  option: string,
  argument: string,
): { readonly key: readonly KeyPart[]; readonly text: string } {
  // A JSON key may have `=` inside a string, so split at the first `=` that follows a complete array.
  for (let at = argument.indexOf('='); at >= 0; at = argument.indexOf('=', at + 1)) {
    const keyText = argument.slice(0, at);
    if (!keyText.startsWith('[') || isJson(keyText)) {
      return { key: parseKey(keyText), text: argument.slice(at + 1) };
    }
  }
  throw new UsageError(`--${option} ${argument}: must have the form KEY=…`);
}

function isJson(text: string): boolean {
  if (!text.endsWith(']')) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function splitType<T extends string>(
  text: string,
  types: readonly T[],
  fallback: T,
): { readonly text: string; readonly type: T } {
  const type = types.find((candidate) => text.toLowerCase().startsWith(`${candidate}:`));
  return type === undefined
    ? { text, type: fallback }
    : { text: text.slice(type.length + 1), type };
}

/** Returns undefined for "absent". */
export function parseStamp(text: string): Uint8Array | undefined {
  if (text.toLowerCase() === 'absent') return undefined;
  if (/^[0-9a-f]{20}$/i.test(text)) return new Uint8Array(Buffer.from(text, 'hex'));
  throw new UsageError(`check ${text}: must be a versionstamp (20 hex digits) or "absent"`);
}
