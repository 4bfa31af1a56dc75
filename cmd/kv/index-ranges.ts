/** Ranges that name an index, and would not do what they seem to (Y-7). */
import { IndexCalls } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import type { PartsRange } from './range-syntax.ts';

/** A node refuses such a deletion only at the commit, which is after a prompt or a dry run has counted its entries. */
export async function requireOutsideIndexes(context: Context, range: PartsRange): Promise<void> {
  const { prefix = [], start = [], end = [] } = range;
  // The end is exclusive, so an index's bare name lies before the index.
  const names = prefix.length > 0 ? [prefix[0]] : [start[0], end.length > 1 ? end[0] : undefined];
  if (!names.some((name) => typeof name === 'string')) return;
  const indexes = await new IndexCalls(context.client).list();
  // A failed index may have released its name, which the node decides.
  const index = indexes.find(({ name, state }) => names.includes(name) && state !== 'failed');
  if (index === undefined) return;
  throw new CommandError(
    `the keys of index "${index.name}" are read-only; delete the entries that it covers, or drop it`,
    { exitCode: exitCodes.otherError, code: 'MUTATION_REJECTED' },
  );
}

/** Returns the page, unless the node says that its range has only one bound in an index. */
export function requireMeantRange<Page extends { readonly warning?: string | undefined }>(
  page: Page,
): Page {
  if (page.warning) throw new UsageError(page.warning);
  return page;
}
