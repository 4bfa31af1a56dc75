/**
 * Node 20 serializes an error's cause before its stack, and Deno reads only the opposite order. So the stack, already
 * serialized, travels inside the message, and is unwrapped in the resulting bytes.
 */
import { serialize } from 'node:v8';

/** Starts a message that `setStack` has replaced. Random, so that no other text has it. */
let stackMark: string | undefined;

/**
 * Gives a complete error its stack; afterwards it is good only to be serialized and passed to `unwrapStacks`.
 */
export function setStack(error: Error, stack: string | undefined): Error {
  if (stack === undefined || !('cause' in error)) return Object.assign(error, { stack });
  const both = `${serializedText(error.message)}s${serializedText(stack)}`;
  stackMark ??= crypto.randomUUID();
  return Object.assign(error, { stack: undefined, message: stackMark + both });
}

function serializedText(text: string): string {
  return Buffer.from(serialize(text)).toString('latin1', 2);
}

/** Removes each mark, and the tag and length of its string. */
export function unwrapStacks(bytes: Buffer): Buffer {
  const mark = stackMark;
  if (mark === undefined) return bytes;
  let rest = bytes;
  for (let at = rest.indexOf(mark); at !== -1; at = rest.indexOf(mark)) {
    let tag = at - 2;
    while ((rest[tag] ?? 0) >= 0x80) tag -= 1;
    rest = Buffer.concat([rest.subarray(0, tag), rest.subarray(at + mark.length)]);
  }
  return rest;
}
