/** Reads straight from the engine, to load state at startup. */
import { isCount } from '../../../base/brand.ts';
import type { Engine } from '../../engine/engine.ts';
import { CorruptionError } from '../../errors.ts';

const recordsPerRead = 1000;

/** Calls `visit` for each record whose key starts with `prefix`, in key order. */
export async function forEachRecord(
  engine: Engine,
  prefix: string,
  visit: (key: string, record: string) => void,
): Promise<void> {
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterate({ start: prefix, end, reverse: false });
  try {
    for (;;) {
      const pairs = await iterator.next(recordsPerRead);
      if (pairs.length === 0) return;
      for (const [key, record] of pairs) visit(key, record);
    }
  } finally {
    await iterator.close();
    snapshot.close();
  }
}

/** Reads a count, which is absent if 0. Throws `CorruptionError` if it is malformed. */
export function readCount(engine: Engine, key: string, what: string): number {
  const text = engine.get(key);
  if (text === undefined) return 0;
  const count = Number(text);
  if (!/^[1-9]\d*$/.test(text) || !isCount(count))
    throw new CorruptionError(`the number of ${what} is malformed`);
  return count;
}
