/** Computes a counter as the commit will, for a transaction that reads the key after changing it. */
import type { KindWith, Value } from '../../api/model/index.ts';
import { deserializeValue, serializeValue, type ValueCodec } from '../internal/values.ts';
import { KvU64 } from '../kv-u64.ts';

export type Combining = { readonly kind: KindWith<{ stores: 'number' }>; readonly value: Value };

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
  const isAlike = stored.encoding === value.encoding && typeof present === typeof operand;
  const add = (mayWrap: boolean): Value | undefined => {
    if (typeof present === 'number') return serializeValue(codec, present + Number(operand));
    if (typeof operand === 'number' && !Number.isSafeInteger(operand)) return undefined;
    const sum = present + BigInt(operand);
    if (stored.encoding !== 'le64') return serializeValue(codec, sum);
    const wrapped = BigInt.asUintN(64, sum);
    return mayWrap || wrapped === sum ? serializeValue(codec, new KvU64(wrapped)) : undefined;
  };
  switch (kind) {
    case 'increment':
    case 'boundedIncrement':
      return add(false);
    case 'sum':
      return isAlike ? add(true) : undefined;
    case 'min':
      return isAlike ? (operand < present ? value : stored) : undefined;
    case 'max':
      return isAlike ? (operand > present ? value : stored) : undefined;
  }
}

function isNumeric(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}
