/** What the commands of the catalog read and return. */
import { noWrites, type Effects } from '../effects.ts';
import type { CatalogResult } from '../model/catalog-command.ts';
import type { KeyText } from '../model/keyspace.ts';

/** State that apply needs besides the in-memory catalog. */
export type Stored = {
  readonly clusterVersion: number;
  readonly find: (key: KeyText) => unknown;
};

export function effectsOf(
  outcome: CatalogResult['outcome'],
  id: string,
  writes: Effects['writes'] = noWrites,
): Effects {
  return { result: { kind: 'catalog', outcome, id }, writes };
}
