/** Checks the leader's verdicts on untouched keys against the model's history. */
import type { AtomicCommand } from '../../../storage/index.ts';
import type { Findings } from '../world/findings.ts';
import type { KvModel } from './model/kv-model.ts';
import { modelKey, textOf } from './model/model-key.ts';

/** Call it for a command that was committed at `index`. */
export function checkUntouched(
  { database, checks, mutations }: AtomicCommand,
  index: number,
  { model, findings }: { readonly model: KvModel; readonly findings: Findings },
): void {
  for (const since of checks.flatMap(({ range }) => range?.untouchedSince ?? [])) {
    const after = model.stamps.indexOf(since);
    for (const { key } of mutations) {
      const start = modelKey(database, textOf(key));
      const touching = model.changes
        .between({ after, upTo: index - 1 }, { start, end: `${start}\0` })
        .find(({ ranges, changes }) => ranges.length > 0 || changes.get(start)?.kind !== 'expired');
      findings.require(
        touching === undefined,
        'A-23',
        () =>
          `entry ${index} finds a key untouched since entry ${after}, but entry ${touching?.index} wrote it`,
      );
    }
  }
}
