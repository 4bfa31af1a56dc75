/** Keeps a pass from deleting most of the database, as it would if its source had gone blank or were misread (F-5). */
import { isBlobPart } from '../blobs.ts';
import { TransferError } from '../errors.ts';
import type { Keyed } from '../import/writes.ts';
import type { Entry, Pages } from '../item.ts';
import { Spool } from '../spool.ts';

/** Beyond this size, the differences wait in a temporary file. */
const spoolBytesMax = 16 * 1024 * 1024;

type Share = { readonly lost: number; readonly of: number };
type Step = { readonly units: readonly Keyed[] } | { readonly extra: readonly Entry[] };

/** Holds the differences back until the whole source is read. Keeps their order, in which a deletion may free a unique value. */
export class SpooledDifferences {
  /** A blob counts as one entry. */
  extraCount = 0;
  readonly #steps = new Spool<Step>('the differences', spoolBytesMax);

  async addExtra(extra: readonly Entry[]): Promise<void> {
    this.extraCount += extra.filter(({ key }) => !isBlobPart(key)).length;
    await this.#steps.add([{ extra }]);
  }

  /** Reads all `pages`, and calls `check`. Only then yields the pages, and passes the extra entries to `onExtra`. */
  async *release(
    pages: Pages<Keyed>,
    check: () => void,
    onExtra: (entries: readonly Entry[]) => Promise<void>,
  ): Pages<Keyed> {
    try {
      for await (const units of pages) if (units.length > 0) await this.#steps.add([{ units }]);
      check();
      for await (const steps of this.#steps.read())
        for (const step of steps)
          if ('units' in step) yield step.units;
          else await onExtra(step.extra);
    } finally {
      await this.#steps.close();
    }
  }
}

/** Throws if more than half of the entries would go, or of the entries and the messages together. */
export function requireMostKept(entries: Share, messages: Share, isSourceEmpty: boolean): void {
  const losesEntries = 2 * entries.lost > entries.of;
  if (!losesEntries && 2 * (entries.lost + messages.lost) <= entries.of + messages.of) return;
  const losses = [
    entries.lost > 0 && `${entries.lost} of ${entries.of} entries`,
    messages.lost > 0 && `${messages.lost} of ${messages.of} queued messages`,
  ].filter((loss) => loss !== false);
  throw new TransferError(
    'SOURCE_CHANGED',
    `nothing was imported or deleted, because ${isSourceEmpty ? 'the source is empty, and ' : ''}the pass would delete ${losses.join(' and ')}`,
    'check that the source is complete; if it is, add --allow-mass-delete',
  );
}
