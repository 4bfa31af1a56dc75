import type { Engine } from './engine.ts';
import { levelOf, ValueLogEngine } from './value-log/value-log-engine.ts';

/**
 * Returns the size of an engine's files from its own records, if the engine has more than `countMin` files. The size
 * leaves out LevelDB's logs, and collected value files that a view still reads.
 */
export function measureLargeEngine(
  engine: Engine,
  countMin: number,
): { readonly directory: string; readonly bytes: number } | undefined {
  const tables = levelOf(engine)?.tableSet;
  if (tables === undefined || !(engine instanceof ValueLogEngine)) return undefined;
  if (tables.byNumber.size + engine.fileLengths.size <= countMin) return undefined;
  return { directory: tables.directory, bytes: tables.diskBytes + engine.valueBytes };
}
