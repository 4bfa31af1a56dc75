/** Computes a counter as the commit will, for a transaction that reads the key after changing it. */
import type { Mutation, Value } from '../../api/model/index.ts';
import { deserializeValue, serializeValue, type ValueCodec } from '../internal/values.ts';
import { KvU64 } from '../kv-u64.ts';

type Combining = { readonly kind: Mutation['kind']; readonly value: Value };

/** Returns undefined if the types do not fit. Ignores the bounds, which the commit checks. */
export function combine(
  codec: ValueCodec,
  { kind, value }: Combining,
  stored: Value | undefined,
): Value | undefined {
  const [present, operand] = [stored ?? value, value].map((each) => {
    const decoded = deserializeValue(codec, each);
    return decoded instanceof KvU64 ? decoded.value : decoded;
  });
  if (!isNumeric(present) || !isNumeric(operand)) return undefined;
  if (stored === undefined) return value;
  const isIncrement = kind === 'increment' || kind === 'boundedIncrement';
  if (!isIncrement && (stored.encoding !== value.encoding || typeof present !== typeof operand))
    return undefined;
  if (kind === 'min') return operand < present ? value : stored;
  if (kind === 'max') return operand > present ? value : stored;
  if (typeof present === 'number') return serializeValue(codec, present + Number(operand));
  if (typeof operand === 'number' && !Number.isSafeInteger(operand)) return undefined;
  const sum = present + BigInt(operand);
  if (stored.encoding !== 'le64') return serializeValue(codec, sum);
  const wrapped = BigInt.asUintN(64, sum);
  return isIncrement && wrapped !== sum ? undefined : serializeValue(codec, new KvU64(wrapped));
}

function isNumeric(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}
