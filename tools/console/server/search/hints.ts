/** Guesses why a search has no matches. An import of a table stores every cell as text, which surprises most filters. */
import type { KvorumClient } from '../../../../client/core/index.ts';
import { decode, readField, valuesAt } from '../data/fields.ts';
import { partsOf } from '../data/keys.ts';
import { conditionOf, numeral } from './conditions.ts';
import type { Filter, Hint } from './types.ts';

const sampleEntriesMax = 200;
const comparisons: readonly Filter['op'][] = ['eq', 'lt', 'le', 'gt', 'ge'];

/** `key` is without the prefix. */
type Sample = { readonly key: Uint8Array; readonly value: unknown };

/** Reads entries of its own, because an index leaves out those of another type. */
export async function findHints(
  kv: KvorumClient,
  prefix: Uint8Array,
  filters: readonly Filter[],
): Promise<readonly Hint[]> {
  const samples = await readSamples(kv, prefix);
  return filters.flatMap((filter) => {
    const { holds } = conditionOf(filter);
    if (samples.length === 0 || samples.some(({ key, value }) => holds(key, value))) return [];
    const { field } = filter;
    const values = samples.flatMap(({ key, value }) =>
      field === '' ? partsOf(key).slice(0, 1) : valuesAt(value, readField(field)),
    );
    const kind = kindOf(filter, values);
    return kind === undefined ? [] : [{ field, kind }];
  });
}

/** Reads only one page, whose size the node bounds. */
async function readSamples(kv: KvorumClient, prefix: Uint8Array): Promise<readonly Sample[]> {
  for await (const { entries } of kv.list({ prefix, limit: sampleEntriesMax })) {
    return entries.map(({ key, value }) => ({
      key: key.subarray(prefix.length),
      value: value && decode(value),
    }));
  }
  return [];
}

function kindOf({ op, value }: Filter, values: readonly unknown[]): Hint['kind'] | undefined {
  if (values.every((each) => each === undefined)) return 'absent';
  const texts = values.filter((each) => typeof each === 'string').map((text) => text.trim());
  if (op === 'unset' || (op === 'eq' && value === 'null'))
    return values.includes('') ? 'emptyText' : undefined;
  if (comparisons.includes(op) && numeral.test(value)) {
    const numerals = texts
      .map((text) => text.replace(',', '.'))
      .filter((text) => numeral.test(text));
    // An equal text would have matched, so only another spelling of the number is a cause.
    if (numerals.some((text) => op !== 'eq' || Number(text) === Number(value)))
      return 'numbersAsText';
  }
  const wanted = value.toLowerCase();
  const isAlike = (text: string): boolean =>
    op === 'starts' ? text.startsWith(wanted) : op === 'eq' && text === wanted;
  return texts.some((text) => isAlike(text.toLowerCase())) ? 'otherSpelling' : undefined;
}
