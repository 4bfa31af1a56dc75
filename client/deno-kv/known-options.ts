/**
 * Deno ignores options that it does not know, and libraries pass their own through, so only the options that Deno reads
 * go on to the client.
 */
import { toObject } from '../../base/realms.ts';
import { findExpiryName, isAbsent, report } from '../internal/arguments.ts';
import type { EnqueueOptions, SetOptions } from './types.ts';

/** `topic` is not among them, because kvdex passes its own. */
const ignoredGuarantees = ['orderingKey', 'deduplicationKey'] as const;

/** Returns undefined if none of the options is set, which lets the client batch the call. */
export function pick<T>(
  options: T | undefined,
  names: readonly (keyof T)[],
): Partial<T> | undefined {
  let picked: Partial<T> | undefined;
  for (const name of names) {
    const value = options?.[name];
    if (value === undefined) continue;
    const known: Partial<T> = picked ?? {};
    known[name] = value;
    picked = known;
  }
  return picked;
}

/** An expiry in another form goes on too, so that the client reports it. */
export function setOptionsOf(options: SetOptions | undefined): SetOptions | undefined {
  // oxlint-disable-next-line typescript/no-unsafe-never -- JavaScript can pass a number
  if (typeof options === 'number') return options;
  const name = findExpiryName(options);
  return name === undefined ? pick(options, ['expireIn']) : { [name]: true };
}

export function enqueueOptionsOf(options: EnqueueOptions | undefined): EnqueueOptions | undefined {
  const given: { orderingKey?: unknown; deduplicationKey?: unknown } = toObject(options);
  for (const name of ignoredGuarantees) {
    if (isAbsent(given[name])) continue;
    const advice = 'to use it, preload kvorum/deno in Deno, or import openKv from kvorum';
    report(`enqueue: Deno's API ignores the option "${name}"; ${advice}`, {});
  }
  return pick(options, ['delay', 'keysIfUndelivered', 'backoffSchedule']);
}
