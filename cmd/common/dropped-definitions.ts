/** Names the indexes and schedules that a replacement takes away. Programs that keep running do not declare them again. */
import { identityOfIndex, type IndexDefinition } from '../../api/model/index.ts';
import { IndexCalls, KvorumCallError } from '../../client/core/index.ts';
import type { Context } from './context.ts';

type Schedule = Readonly<Record<'name' | 'cron' | 'timeZone' | 'topic', string>> & {
  readonly payload: Uint8Array;
  readonly skipIfQueued: boolean;
  readonly orderingKey?: string | undefined;
};

export type Definitions = {
  readonly indexes: readonly (IndexDefinition & { readonly state: string })[];
  readonly schedules: readonly Schedule[];
};

/** Fields of the JSON output. Each is absent if it would be empty. */
type Dropped = Partial<Record<'droppedIndexes' | 'droppedSchedules', readonly string[]>>;

/** Warns of the definitions of the database `name` that the copy lacks, or has in another form. */
export async function warnOfDropped(
  context: Context,
  name: string,
  copy: Definitions | string,
): Promise<Dropped> {
  const before = await readDefinitions(context, name);
  const after = typeof copy === 'string' ? await readDefinitions(context, copy) : copy;
  if (before === undefined || after === undefined) return {};
  const working = ({ indexes }: Definitions): Definitions['indexes'] =>
    indexes.filter(({ state }) => state !== 'failed');
  const indexes = findMissing(working(before), working(after), identityOfIndex);
  const schedules = findMissing(before.schedules, after.schedules, (each) => [
    each.cron,
    each.timeZone,
    each.topic,
    [...each.payload],
    each.skipIfQueued,
    each.orderingKey ?? '',
  ]);
  for (const [kind, names] of Object.entries({ indexes, schedules })) {
    if (names.length === 0) continue;
    context.io.writeError(
      `warning: the replacement drops ${kind} of ${name} that the new data lacks or defines differently: ${names.map((each) => JSON.stringify(each)).join(', ')}. Create them again afterwards\n`,
    );
  }
  return {
    ...(indexes.length > 0 && { droppedIndexes: indexes }),
    ...(schedules.length > 0 && { droppedSchedules: schedules }),
  };
}

/** A database that cannot be read, as at its rate limit, must still be replaceable. */
async function readDefinitions(
  { client, io }: Context,
  database: string,
): Promise<Definitions | undefined> {
  const own = client.forDatabase(database);
  try {
    return { indexes: await new IndexCalls(own).list(), schedules: await own.queues.schedules() };
  } catch (error) {
    if (!(error instanceof KvorumCallError)) throw error;
    io.writeError(
      `warning: the replacement may drop indexes and schedules; those of ${database} cannot be listed: ${error.message}\n`,
    );
    return undefined;
  }
}

function findMissing<Item extends { readonly name: string }>(
  before: readonly Item[],
  after: readonly Item[],
  fieldsOf: (item: Item) => unknown,
): readonly string[] {
  const textOf = (item: Item): string => JSON.stringify([item.name, fieldsOf(item)]);
  const kept = new Set(after.map(textOf));
  return before.filter((item) => !kept.has(textOf(item))).map(({ name }) => name);
}
