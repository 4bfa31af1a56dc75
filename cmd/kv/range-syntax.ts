/** The key ranges of `list`, `count`, `watch` and `delete`: a prefix, `start` and `end`, or a prefix with one of them. */
import type { KeyPart } from '../../api/model/index.ts';
import { UsageError } from '../common/errors.ts';
import { formatKey, parsePrefix } from './key-syntax.ts';

type Range<T> = {
  readonly prefix?: T | undefined;
  readonly start?: T | undefined;
  readonly end?: T | undefined;
};

export type RawRange = Range<string>;
export type PartsRange = Range<readonly KeyPart[]>;

export function mapRange<T, U>(
  { prefix, start, end }: Range<T>,
  convert: (bound: T) => U,
): { readonly prefix?: U; readonly start?: U; readonly end?: U } {
  return {
    ...(prefix !== undefined && { prefix: convert(prefix) }),
    ...(start !== undefined && { start: convert(start) }),
    ...(end !== undefined && { end: convert(end) }),
  };
}

export function choosePrefix(
  argument: string | undefined,
  { prefix }: RawRange,
): string | undefined {
  if (argument === undefined || prefix === undefined) return argument ?? prefix;
  throw new UsageError('give the prefix either as an argument or with --prefix');
}

export function parseRange(raw: RawRange): PartsRange {
  if (raw.prefix !== undefined && raw.start !== undefined && raw.end !== undefined) {
    throw new UsageError('a prefix can be combined with --start or --end, but not with both');
  }
  return mapRange(raw, parsePrefix);
}

/**
 * Says why a deletion of `range` is refused. An empty bound is what an unset shell variable gives, so the whole database
 * needs `all`, which the message calls `allName`.
 */
export function findDeletionProblem(
  { prefix, start, end }: PartsRange,
  { all, allName }: { readonly all: boolean; readonly allName: string },
): string | undefined {
  const bounds = [prefix, start, end].filter((bound) => bound !== undefined);
  if (all) return bounds.length === 0 ? undefined : `${allName} cannot be combined with a range`;
  if (bounds.length > 0 && bounds.every((bound) => bound.length > 0)) return undefined;
  return `a prefix, start or end is needed, and none may be empty; to delete every entry, use ${allName}`;
}

/** Completes the phrase "the entries …". */
export function describeRange({ prefix = [], start, end }: PartsRange): string {
  const phrases = [
    prefix.length > 0 && `under ${formatKey(prefix)}/`,
    start !== undefined && `from ${formatKey(start)}`,
    end !== undefined && `before ${formatKey(end)}`,
  ];
  return phrases.filter((phrase) => phrase !== false).join(', ') || 'in the whole database';
}
