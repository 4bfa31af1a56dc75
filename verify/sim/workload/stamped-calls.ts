/** Scripts and checkers count in log indexes, while nodes count in stamps (N-10). */
import { indexOfVersionstamp } from '../oracle/model/model-key.ts';
import type { StampModel } from '../oracle/model/stamp-model.ts';
import type { Found, Operation, OperationResult } from './operation.ts';

export function inStamps(operation: Operation, stamps: StampModel): Operation {
  if (operation.kind !== 'atomic') {
    const { bounds } = operation;
    if (bounds?.atLeast === undefined) return operation;
    return { ...operation, bounds: { ...bounds, atLeast: stamps.stampAt(bounds.atLeast) } };
  }
  const checks = operation.write.checks.map(({ key, versionstamp }) => ({
    key,
    versionstamp: versionstamp && stamps.versionstampAt(indexOfVersionstamp(versionstamp)),
  }));
  return { ...operation, write: { ...operation.write, checks } };
}

export function inIndexes(result: OperationResult, stamps: StampModel): OperationResult {
  if (result.kind === 'committed') return { ...result, index: stamps.indexAt(result.index) };
  if (result.kind !== 'read') return result;
  const readAt = result.readAt === undefined ? undefined : stamps.indexAt(result.readAt);
  return { ...result, entries: foundInIndexes(result.entries, stamps), readAt };
}

export function foundInIndexes(entries: readonly Found[], stamps: StampModel): readonly Found[] {
  return entries.map((found) =>
    found.index === undefined ? found : { ...found, index: stamps.indexAt(found.index) },
  );
}
