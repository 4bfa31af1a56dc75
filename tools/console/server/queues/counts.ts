/** The table of queues. Nodes keep no count of due messages, since time alone changes it, so the console reads them. */
import type { Clock } from '../../../../base/clock.ts';
import type { QueueCalls } from '../../../../client/core/index.ts';
import type { Queue, Queues } from './types.ts';
import { pageRows } from '../paging.ts';

/** Each refresh reads one page of at most this many queues, which share `countedMessagesMax`. */
const countedQueuesMax = 20;
const countedMessagesMax = 2000;

/** `search` is the start of a name, because a database may have any number of queues. */
export async function listQueues(
  client: QueueCalls,
  clock: Clock,
  { after, search }: { readonly after?: string | undefined; readonly search: string },
): Promise<Queues> {
  const isAtSearch = after === undefined && search !== '';
  const [named, following] = await Promise.all([
    isAtSearch ? client.statsPage({ topic: search }) : [],
    client.statsPage({ after: isAtSearch ? search : after, limit: pageRows + 1 }),
  ]);
  const all = [
    ...named.filter(({ topic }) => topic === search),
    ...following.filter(({ topic }) => topic.startsWith(search)),
  ];
  const listed = all.slice(0, pageRows);
  const nowMs = clock.wall();
  const counted = listed
    .filter(
      ({ firstDueMs = Infinity, messages, held }) => firstDueMs <= nowMs && messages - held > 1,
    )
    .slice(0, countedQueuesMax);
  const share = Math.floor(countedMessagesMax / counted.length);
  const queues = listed.map(async (stats): Promise<Queue> => {
    const { topic, messages, held, deadLetters, firstDueMs = null, hasConsumer = null } = stats;
    const unheld = messages - held;
    const times = counted.includes(stats)
      ? await readDueTimes(client, topic, Math.min(unheld, share))
      : [firstDueMs ?? Infinity];
    const firstDelayed = times.findIndex((dueMs) => dueMs > nowMs);
    const due = firstDelayed === -1 ? times.length : firstDelayed;
    const isExact = firstDelayed !== -1 || due === unheld;
    return {
      topic,
      messages,
      due,
      delayed: unheld - due,
      isExact,
      held,
      deadLetters,
      firstDueMs,
      hasConsumer,
    };
  });
  return { queues: await Promise.all(queues), hasMore: all.length > pageRows };
}

/** Reads only one page, whose size the node bounds. */
async function readDueTimes(
  client: QueueCalls,
  topic: string,
  limit: number,
): Promise<readonly number[]> {
  for await (const page of client.pages(topic, limit)) return page.map(({ dueMs }) => dueMs);
  return [];
}
