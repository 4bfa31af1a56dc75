/** Saves every group of a cluster, one after another, until each database is whole in its owner's backup. */
import { reasonOf } from '../../../base/errors.ts';
import { longCountOf } from '../../../base/format.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import { findUnsaved } from '../../../storage/backup/index.ts';
import type { ArchiveHeader, GroupHeader } from '../../../storage/backup/index.ts';
import { CommandError } from '../../common/errors.ts';
import { exitCodes } from '../../exit-codes.ts';

/** How often a group is saved at most. */
const roundsMax = 4;

export async function saveGroups<Saved extends { readonly header: ArchiveHeader }>(
  names: readonly string[],
  save: (group: string) => Promise<Saved>,
): Promise<readonly Saved[]> {
  const saved = new Map<string, Saved>();
  const incomplete = (reason: string): CommandError =>
    new CommandError(
      `the backup is incomplete: ${reason}. Saved: ${[...saved.keys()].join(', ') || 'nothing'}`,
      { code: 'UNAVAILABLE', exitCode: exitCodes.unavailable },
    );
  let databases: ReadonlySet<number> | undefined;
  for (let [round, due] = [1, names]; ; round += 1) {
    const failures: string[] = [];
    for (const name of due) {
      try {
        saved.set(name, await save(name));
      } catch (error) {
        // One group's outage must not cost the others their backups.
        if (!(error instanceof KvorumCallError || error instanceof CommandError)) throw error;
        failures.push(`group ${name} failed (${reasonOf(error)})`);
      }
    }
    if (failures.length > 0) throw incomplete(failures.join('; '));
    const headers = [...saved.values()].flatMap(
      ({ header }): GroupHeader | [] => (header.kind === 'full' && header.group) || [],
    );
    // Those that are created during the save do not prolong it.
    databases ??= new Set(headers[0]?.residences.map(([database = 0]) => database));
    const unsaved = findUnsaved(headers, databases);
    if (unsaved.length === 0) return [...saved.values()];
    const numbers = new Set(unsaved.flatMap((location) => location.slice(1)));
    const [newest] = headers.toSorted((a, b) => b.version - a.version);
    due = newest?.names.filter((name, number) => name !== '' && numbers.has(number)) ?? [];
    if (round === roundsMax)
      throw incomplete(
        `${longCountOf(unsaved.length, 'database')} kept moving or had no owner; see kvorum group list`,
      );
  }
}
