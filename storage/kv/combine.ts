/** The arithmetic of sum, min and max. The rejection messages copy Deno KV's verbatim. */
import { assertNever } from '../../base/invariant.ts';
import type { Mutation, Value } from '../../api/model/index.ts';
import type { Numeric } from './model/value-codec.ts';
import { readNumeric, readU64, writeNumeric, writeU64 } from './model/value-codec.ts';

export type CombiningMutation = Extract<Mutation, { readonly kind: 'sum' | 'min' | 'max' }>;

/** The new value, or a rejection message. */
type Combined = Value | string;

export function combine(mutation: CombiningMutation, stored: Value | undefined): Combined {
  return mutation.kind === 'sum' && mutation.value.encoding !== 'le64'
    ? sumNumeric(mutation, stored)
    : combineU64(mutation.kind, mutation.value, stored);
}

function combineU64(
  kind: 'sum' | 'min' | 'max',
  operandValue: Value,
  stored: Value | undefined,
): Combined {
  const operand = operandValue.encoding === 'le64' ? readU64(operandValue.bytes) : undefined;
  if (operand === undefined) {
    return `Failed to perform '${kind}' mutation on a non-U64 operand`;
  }
  if (stored === undefined) return u64Value(operand);
  const present = stored.encoding === 'le64' ? readU64(stored.bytes) : undefined;
  if (present === undefined) {
    return `Failed to perform '${kind}' mutation on a non-U64 value in the database`;
  }
  if (kind === 'sum') return u64Value(present + operand);
  const operandWins = kind === 'min' ? operand < present : operand > present;
  return u64Value(operandWins ? operand : present);
}

type SumMutation = Extract<Mutation, { readonly kind: 'sum' }>;
type SumParameters = {
  readonly operand: Numeric;
  readonly min: Numeric | undefined;
  readonly max: Numeric | undefined;
  readonly clamp: boolean;
};

function sumNumeric(mutation: SumMutation, stored: Value | undefined): Combined {
  const parameters = readParameters(mutation);
  if (typeof parameters === 'string') return parameters;
  // Deno KV does not apply the bounds to an absent key.
  if (stored === undefined) return numericValue(parameters.operand);
  if (stored.encoding === 'le64') return sumOnU64(stored.bytes, parameters);
  if (stored.encoding === 'bytes') return 'unsupported value type';
  const present = readNumeric(stored.bytes);
  switch (present.kind) {
    case 'numeric':
      return sumSameType(present.value, parameters);
    case 'otherType':
      return 'unsupported value type';
    case 'malformed':
      return 'invalid v8 value';
    case 'empty':
      return 'operand cannot be empty';
    default:
      return assertNever(present);
  }
}

/** Returns the parameters, or a rejection message. */
function readParameters(mutation: SumMutation): SumParameters | string {
  const operand = mutation.value.encoding === 'v8' ? readNumeric(mutation.value.bytes) : undefined;
  const [min, max] = [mutation.min, mutation.max].map((bytes) => readNumeric(bytes));
  if (
    operand?.kind !== 'numeric' ||
    (min?.kind !== 'numeric' && min?.kind !== 'empty') ||
    (max?.kind !== 'numeric' && max?.kind !== 'empty')
  ) {
    return 'Some of the parameters are not valid V8 values';
  }
  for (const bound of [min, max]) {
    if (bound.kind === 'numeric' && typeof bound.value !== typeof operand.value) {
      return 'Min/max parameters have different types than the operand';
    }
  }
  return {
    operand: operand.value,
    min: min.kind === 'numeric' ? min.value : undefined,
    max: max.kind === 'numeric' ? max.value : undefined,
    clamp: mutation.clamp,
  };
}

function sumOnU64(bytes: Uint8Array, parameters: SumParameters): Combined {
  const { operand, min, max, clamp } = parameters;
  if (typeof operand === 'number') return 'Cannot sum KvU64 with Number';
  const present = readU64(bytes);
  const fits = operand >= 0n && operand < 1n << 64n;
  if (present === undefined || !fits || min !== undefined || max !== undefined || clamp) {
    return 'Cannot sum KvU64 with BigInt';
  }
  return u64Value(present + operand);
}

function sumSameType(present: Numeric, parameters: SumParameters): Combined {
  const { operand, min, max, clamp } = parameters;
  let sum: Numeric;
  if (typeof present === 'bigint') {
    if (typeof operand === 'number') return 'Cannot sum BigInt with Number';
    sum = present + operand;
  } else {
    if (typeof operand === 'bigint') return 'Cannot sum Number with BigInt';
    sum = present + operand;
  }
  const outOfRange = 'The result of a Sum operation would exceed its range limit';
  if (min !== undefined && sum < min) {
    if (!clamp) return outOfRange;
    sum = min;
  }
  if (max !== undefined && sum > max) {
    if (!clamp) return outOfRange;
    sum = max;
  }
  return numericValue(sum);
}

function u64Value(value: bigint): Value {
  return { bytes: writeU64(value), encoding: 'le64' };
}

function numericValue(value: Numeric): Value {
  return { bytes: writeNumeric(value), encoding: 'v8' };
}
