/**
 * Deno ignores options that it does not know, and libraries pass their own through, so only the options that Deno reads
 * go on to the client.
 */
import type { EnqueueOptions } from './types.ts';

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

export function enqueueOptionsOf(options: EnqueueOptions | undefined): EnqueueOptions | undefined {
  return pick(options, ['delay', 'keysIfUndelivered', 'backoffSchedule']);
}
