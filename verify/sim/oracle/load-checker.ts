/** Applies the steps that load a database to the models, and checks their results. */
import { decodeChunk, decodeRecord, firstSlot, userDataPrefix } from '../../../storage/index.ts';
import type { LoadCommand } from '../../../api/model/index.ts';
import type { Findings } from '../world/findings.ts';
import type { CatalogModel } from './model/catalog-model.ts';
import type { KvModel } from './model/kv-model.ts';
import { modelKey, modelValue } from './model/model-key.ts';

export function checkLoadStep(
  command: LoadCommand,
  seen: {
    readonly at: Parameters<CatalogModel['load']>[1];
    readonly where: string;
    readonly result: string;
  },
  deps: { readonly catalog: CatalogModel; readonly model: KvModel; readonly findings: Findings },
): void {
  const { at, where, result } = seen;
  const { outcome, into } = deps.catalog.load(command, at);
  deps.findings.require(
    result === `catalog ${outcome} ${command.id}`,
    'load',
    () => `entry ${at.index} returns ${result} on ${where}, but ${outcome} in the model`,
  );
  if (into === undefined || command.action.kind !== 'records') return;
  const chunk = decodeChunk(command.action.chunk);
  if (typeof chunk === 'string' || chunk.kind !== 'records') return;
  for (const [stored, record] of chunk.records) {
    if (!stored.startsWith(userDataPrefix(firstSlot))) continue;
    const { value, expiresAt } = decodeRecord(record);
    const key = modelKey(into.database, stored.slice(userDataPrefix(firstSlot).length));
    deps.model.load(at.index, key, { value: modelValue(value), expiresAt, loadedAt: into.beganAt });
  }
}
