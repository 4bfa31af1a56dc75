/** Refuses a replacement that would take an index or a schedule away. Programs that keep running do not declare them again. */
import { InvalidRequestError } from '../../api/index.ts';
import { isSameIndex } from '../../api/model/index.ts';
import type { DatabaseNumber } from '../../base/brand.ts';
import { encodeSchedule, readHold, readSchedules } from '../../storage/index.ts';
import type { GroupContext } from './context.ts';

/** gRPC sends an error's message in a header. */
const namedMax = 5;

/** Call after a read barrier. A database that this group does not serve is lost, moving or already replaced, and passes. */
export async function requireKeptDefinitions(
  { deps: { machine }, directory }: GroupContext,
  { database, copy }: Readonly<Record<'database' | 'copy', DatabaseNumber>>,
): Promise<void> {
  if (!directory.serves(database) || !directory.serves(copy)) return;
  const { slots } = machine.catalog;
  const view = machine.openView();
  try {
    const built = view.indexesOf(copy).filter(({ state }) => state === 'ready');
    const indexes = view
      .indexesOf(database)
      .filter((index) => index.state !== 'failed' && !built.some((own) => isSameIndex(own, index)));
    const present = await readSchedules(view, slots.of(copy));
    const hold = await readHold(view, slots.of(database));
    const schedules = (await readSchedules(view, slots.of(database))).filter((schedule) => {
      if (hold?.schedules.includes(schedule.name) === true) return false;
      const own = present.find(({ name }) => name === schedule.name);
      return own === undefined || encodeSchedule(own, 0) !== encodeSchedule(schedule, 0);
    });
    const lacking = [
      ...indexes.map(({ name }) => `the index ${JSON.stringify(name)}`),
      ...schedules.map(({ name }) => `the schedule ${JSON.stringify(name)}`),
    ];
    if (lacking.length === 0) return;
    const more = lacking.length > namedMax ? ` and ${lacking.length - namedMax} more` : '';
    throw new InvalidRequestError(
      `Nothing was replaced, because the copy lacks ${lacking.slice(0, namedMax).join(', ')}${more} as the database defines them. Create them in the copy first, as "kvorum db replace" does.`,
    );
  } finally {
    view.close();
  }
}
