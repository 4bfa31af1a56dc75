/** Ranges that name an index, and would not do what they seem to (Y-7). */
import type { KeyPart } from '../../api/model/index.ts';
import { IndexCalls } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import type { PartsRange } from './range-syntax.ts';

/** A node refuses only at the commit, and takes a single bound inside an index for the rest of the database. */
export async function requireOutsideIndexes(context: Context, range: PartsRange): Promise<void> {
  const { prefix, start, end } = range;
  const name = prefix?.[0] ?? (start?.[0] === end?.[0] ? start?.[0] : rootOfSingleBound(range));
  if (typeof name !== 'string' || !(await isIndex(context, name))) return;
  throw new CommandError(
    `the keys of index "${name}" are read-only; delete the entries that it covers, or drop it`,
    { exitCode: exitCodes.otherError, code: 'MUTATION_REJECTED' },
  );
}

export async function warnOfSkippedIndex(context: Context, range: PartsRange): Promise<void> {
  const { prefix = [], start, end = [] } = range;
  if (prefix.length > 0 || start?.[0] === end[0]) return;
  // The end is exclusive, so an index's bare name lies before the index.
  for (const name of [start?.[0], end.length > 1 ? end[0] : undefined]) {
    if (typeof name !== 'string' || !(await isIndex(context, name))) continue;
    context.output.note(
      `warning: this range reaches beyond index "${name}", so it has only stored entries; to read the index, give ${name}/ as the prefix too`,
    );
    return;
  }
}

/** Returns the first part of the range's only bound, if further parts follow. */
function rootOfSingleBound({ prefix = [], start, end }: PartsRange): KeyPart | undefined {
  if (prefix.length > 0 || (start !== undefined && end !== undefined)) return undefined;
  const bound = start ?? end ?? [];
  return bound.length > 1 ? bound[0] : undefined;
}

/** A failed index may have released its name, which the node decides. */
async function isIndex({ client }: Context, name: string): Promise<boolean> {
  const indexes = await new IndexCalls(client).listIfSupported();
  return indexes.some((index) => index.name === name && index.state !== 'failed');
}
