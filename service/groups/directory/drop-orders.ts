/** A group deletes a database only on an order. If the directory merely lacks a database, the group has it listed again (Z-15). */
import { GroupConflictError } from '../../../api/index.ts';
import type { DatabaseNumber, Term } from '../../../base/brand.ts';
import {
  databaseKey,
  databasesPrefix,
  decodeDatabase,
  dropOrderKey,
  locationRecordOf,
  toStoredRecords,
  type Writes,
} from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import type { GroupLinks } from '../links.ts';

const relistMsMax = 5000;

/** Rejects unless this group may store these records of the first group. The caller then pulls again. */
export async function requireDropOrders(
  context: GroupContext,
  links: GroupLinks,
  term: Term,
  records: Writes,
): Promise<void> {
  const obstacles: string[] = [];
  for (const [key, record] of records) {
    if (!key.startsWith(databasesPrefix)) continue;
    context.requireTerm(term);
    const stored = context.deps.machine.findStored(key);
    if (stored === undefined || stored === record) continue;
    const { number, id, name, isDropped } = decodeDatabase(key, stored);
    const given = record === undefined ? undefined : decodeDatabase(key, record);
    const liveId = given?.isDropped === false && given.load === undefined ? given.id : undefined;
    if (liveId === id && !isDropped) continue;
    const holdsData = !isDropped && context.directory.ownershipOf(number).state !== 'absent';
    const isOrdered = records.get(dropOrderKey(number)) === id;
    if (holdsData && !isOrdered && (await relist(context, links, number, stored)))
      obstacles.push(`the database "${name}" was missing from the directory, and is listed again`);
    else if (liveId !== undefined) {
      // The next database with this number must not find the data.
      if (!isDropped)
        await context.change(term, {
          mirror: { records: toStoredRecords(new Map([[key, undefined]])) },
        });
      obstacles.push(`the dropped database "${name}" must be cleared first`);
    }
  }
  if (obstacles[0] !== undefined) throw new GroupConflictError(obstacles[0]);
}

/** Returns false if the first group has an order to drop the database. */
async function relist(
  context: GroupContext,
  links: GroupLinks,
  database: DatabaseNumber,
  stored: string,
): Promise<boolean> {
  const records = toStoredRecords(
    new Map([
      [databaseKey(database), stored],
      locationRecordOf(context.directory.locationOf(database)),
    ]),
  );
  const { outcome } = await links.call(0, { relist: { records } }, context.deadlineIn(relistMsMax));
  return outcome !== 'dropped';
}
