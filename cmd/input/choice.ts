/** Reads booleans and words from a fixed set, in any letter case. */
import { fold } from '../../base/suggest.ts';
import type { Parsed } from './parsed.ts';

export function parseChoice<const T extends string>(
  text: string,
  choices: readonly T[],
): Parsed<T> {
  const value = choices.find((choice) => fold(choice) === fold(text));
  if (value !== undefined) return { value };
  return { problem: `"${text}" is not one of ${choices.join(', ')}` };
}

export function parseBoolean(text: string): Parsed<boolean> {
  if (['true', 'yes', 'y', 'on', '1'].includes(fold(text))) return { value: true };
  if (['false', 'no', 'n', 'off', '0'].includes(fold(text))) return { value: false };
  return { problem: `"${text}" is not true or false` };
}

/** Rewrites a list of words as `a,b`, in lower case. */
export function tidyList(text: string): string {
  return (text.toLowerCase().match(/[^\s,]+/g) ?? []).join(',');
}
