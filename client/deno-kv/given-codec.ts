/** The client's own codec takes the place of `encodeV8` and `decodeV8`, which is right only if they use V8's format too. */
import { isBytes } from '../../base/realms.ts';
import type { ValueCodec } from '../internal/values.ts';
import type { OpenOptions } from './types.ts';

/** Throws `TypeError` if the options have a function for another format. */
export function checkCodec(options: OpenOptions, own: ValueCodec): void {
  for (const name of ['encodeV8', 'decodeV8'] as const) {
    const given = options[name];
    if (given === undefined) continue;
    // The limited serializer of `@deno/kv` throws for an object.
    if (
      agrees(name, given, own, 'text') === true &&
      agrees(name, given, own, { field: 1 }) !== false
    )
      continue;
    const inBun = 'Bun' in globalThis ? ' (in Bun, node:v8 has another)' : '';
    throw new TypeError(
      `openKv: ${name} does not use V8's format${inBun}. Remove encodeV8 and decodeV8, and convert any values that they wrote: the client reads no other format`,
    );
  }
}

/** Passes `value` through the given function and its opposite in `own`. Returns undefined if the function throws. */
function agrees(
  name: string,
  given: unknown,
  own: ValueCodec,
  value: unknown,
): boolean | undefined {
  if (typeof given !== 'function') return false;
  const isEncoder = name === 'encodeV8';
  let hasReturned = false;
  try {
    const result: unknown = Reflect.apply(given, undefined, [
      isEncoder ? value : own.serialize(value),
    ]);
    hasReturned = true;
    const read = isEncoder ? isBytes(result) && own.deserialize(result) : result;
    return JSON.stringify(read) === JSON.stringify(value);
  } catch {
    return hasReturned ? false : undefined;
  }
}
