/** Reads the indexed fields of a value as key parts (Y-2, Y-3). */
import type { IndexDefinition, Value } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';

export type FieldsOutcome =
  /** The encoded field values of each key that the entry has in the index. They are distinct, and there may be none. */
  | { readonly kind: 'parts'; readonly parts: readonly KeyText[] }
  /** `reason` is a clause such as "the value is damaged". It does not name the index. */
  | { readonly kind: 'refused'; readonly reason: string };

/**
 * Returns an outcome for each of the valid `definitions`, which does not depend on the others. It parses the value
 * once. The caller checks the length of the whole index key.
 */
export function readFields(
  _value: Value,
  definitions: readonly Pick<IndexDefinition, 'fields'>[],
): readonly FieldsOutcome[] {
  return definitions.map(() => ({ kind: 'refused', reason: 'fields cannot be read yet' }));
}
