/** The names of queues. */

/** Returns true for a valid queue name, including the empty one. The characters are safe in keys and in shells. */
export function isTopic(text: string): boolean {
  return /^[\w.:/-]{0,128}$/.test(text);
}
