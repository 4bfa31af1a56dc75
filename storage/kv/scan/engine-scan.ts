/** Reads straight from the engine, as at startup. */
import { isCount } from '../../../base/brand.ts';
import type { Engine, EngineIterator, EngineRange } from '../../engine/engine.ts';
import { CorruptionError } from '../../errors.ts';

type Batch = Awaited<ReturnType<EngineIterator['next']>>;

const recordsPerRead = 1000;

/** Calls `visit` for each record whose key starts with `prefix`, in key order. */
export async function forEachRecord(
  engine: Engine,
  prefix: string,
  visit: (key: string, record: string) => void,
): Promise<void> {
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  for await (const pairs of batchesOf(engine, { start: prefix, end }, recordsPerRead))
    for (const [key, record] of pairs) visit(key, record);
}

/** Yields the records of `range` in key order, from one snapshot, which is closed when the loop ends. No batch is empty. */
export async function* batchesOf(
  engine: Pick<Engine, 'snapshot'>,
  range: Omit<EngineRange, 'reverse'>,
  countMax: number,
): AsyncGenerator<Batch, undefined> {
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterate({ ...range, reverse: false });
  try {
    for (;;) {
      const pairs = await iterator.next(countMax);
      if (pairs.length === 0) return;
      yield pairs;
    }
  } finally {
    await iterator.close();
    snapshot.close();
  }
}

export async function firstBatchOf(...read: Parameters<typeof batchesOf>): Promise<Batch> {
  for await (const pairs of batchesOf(...read)) return pairs;
  return [];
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
