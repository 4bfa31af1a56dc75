/** How the deserializer fails. */

/** Its message completes "The value cannot be read here: ". */
export class Unreadable extends Error {}

/** An unknown tag may be damage or a newer type. */
export const damaged = 'it is damaged, or has a type that this runtime lacks';

export function check(isReadable: boolean, reason: string = damaged): asserts isReadable {
  if (!isReadable) throw new Unreadable(reason);
}
