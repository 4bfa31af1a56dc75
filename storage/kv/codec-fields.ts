/** What the codecs of commands and results share. */
import { refusalCodes, type Refusal } from '../../api/model/index.ts';
import { asTerm, isCount } from '../../base/brand.ts';
import type { Term } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { UnknownFormatError } from '../errors.ts';

export const emptyBytes = new Uint8Array(0);

/** Asserts that an outgoing number is a non-negative safe integer. */
export function encodeCount(value: number): number {
  invariant(isCount(value), () => `not a u64: ${value}`);
  return value;
}

export function decodeCount(number: number): number {
  if (!isCount(number)) throw unknown('a number that is not a safe integer');
  return number;
}

export function decodeTerm(value: number): Term {
  return asTerm(decodeCount(value));
}

export function decodeRefusal({
  message,
  code: text,
}: Record<'message' | 'code', string>): Refusal {
  const code = refusalCodes.find((each) => each === text);
  return code === undefined ? { message } : { message, code };
}

export function unknown(what: string, cause?: unknown): UnknownFormatError {
  return new UnknownFormatError(
    `the log contains ${what}; a newer version of Kvorum may have written it`,
    { cause },
  );
}
