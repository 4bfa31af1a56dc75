/** What the actions of the `kv` commands share. */
import { encodeKey } from '../../api/model/index.ts';
import { reasonOf } from '../../base/errors.ts';
import type { KeyPart } from '../../api/model/index.ts';
import type { KeyRange } from '../../client/core/index.ts';
import { exitCodes } from '../exit-codes.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatKey } from './key-syntax.ts';
import { mapRange } from './range-syntax.ts';
import type { PartsRange } from './range-syntax.ts';

export function encode(parts: readonly KeyPart[]): Uint8Array {
  try {
    return encodeKey(parts);
  } catch (error) {
    const reason = reasonOf(error);
    throw new UsageError(`key ${formatKey(parts).slice(0, 80)}: ${reason}`, { cause: error });
  }
}

export function encodeRange(range: PartsRange): KeyRange {
  // With one boundary and no prefix, the empty prefix supplies the other end of the range.
  const isBounded = range.start !== undefined && range.end !== undefined;
  const prefix = range.prefix ?? (isBounded ? undefined : []);
  return mapRange({ ...range, prefix }, encode);
}

export function notFound(message: string, hint?: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.notFound, code: 'NOT_FOUND', hint });
}
