/** Reads the queued messages of a database for an export. */
import { queueMethods } from '../../api/index.ts';
import type { KvorumClient, QueueCalls } from '../../client/core/index.ts';
import { messagesLeftOut, type Message, type Notes } from './item.ts';
import { Spool } from './spool.ts';

/** Messages are read right after the list has begun, and this many bytes of them may wait for its end. */
export const earlyMessageBytesMax = 16 * 1024 * 1024;
const messageOverheadBytes = 256;
const pageMessagesMax = 1000;
/** How often a queue with held messages is read from its start. */
const attemptsMax = 3;

const releasedLeftOut =
  'if consumers ran during the export, ordered messages whose turn came meanwhile may be left out';

type Queues = {
  readonly kv: Pick<KvorumClient, 'call'>;
  readonly queues: Pick<QueueCalls, 'stats'>;
  readonly reads?: { readonly consistency: 'eventual' };
  /** Leaves out the messages that a restored copy holds back, and is called if there are any. */
  readonly onHeldBack?: () => void;
};

/** `readBytes` is what the step has read from the cluster. Those messages may come in a later step. */
export type MessagePage = { readonly messages: readonly Message[]; readonly readBytes: number };

type Peeked = MessagePage & {
  /** The page may be from a later state than the one before. */
  readonly isLater: boolean;
};

export async function* readMessages(
  database: Queues,
  prefix: Uint8Array,
  notes: Notes,
): AsyncGenerator<MessagePage, void> {
  const { queues, reads } = database;
  const eventual = reads !== undefined;
  const stats = await queues.stats(Infinity, { eventual, storedOnly: true });
  for (const { topic, deadLetters } of stats.filter((queue) => queue.deadLetters > 0)) {
    const queue = topic === '' ? 'the default queue' : `the queue ${topic}`;
    notes.add(
      `dead letters of ${queue} were left out: ${deadLetters}; kvorum backup save includes them`,
    );
  }
  if (prefix.length > 0) {
    if (stats.some((queue) => queue.messages > 0)) notes.add(messagesLeftOut);
    return;
  }
  // The default queue may have stored messages that the statistics do not count.
  const heldCounts = new Map([['', 0], ...stats.map(({ topic, held }) => [topic, held] as const)]);
  for (const [topic, held] of heldCounts)
    yield* held > 0 ? readOneState(database, topic, notes) : peek(database, topic);
}

/**
 * A release moves a held message back to an earlier page, so all pages must be from one view. The node keeps a view only
 * while it is read. So the messages wait in a spool, which a slow target cannot stall, and a lost view can be read anew.
 */
async function* readOneState(
  database: Queues,
  topic: string,
  notes: Notes,
  attempt = 1,
): AsyncGenerator<MessagePage, void> {
  const spool = new Spool<Message>('the ordered messages', earlyMessageBytesMax);
  let isLost = false;
  try {
    for await (const { messages, readBytes, isLater } of peek(database, topic)) {
      isLost = isLater && attempt < attemptsMax;
      if (isLost) break;
      if (isLater) notes.add(releasedLeftOut);
      await spool.add(messages);
      yield { messages: [], readBytes };
    }
    if (!isLost) for await (const messages of spool.read()) yield { messages, readBytes: 0 };
  } finally {
    await spool.close();
  }
  if (isLost) yield* readOneState(database, topic, notes, attempt + 1);
}

async function* peek(
  { kv, reads, onHeldBack }: Queues,
  topic: string,
): AsyncGenerator<Peeked, void> {
  const fixed = { topic, limit: pageMessagesMax, storedOnly: true, eventual: reads !== undefined };
  let view = '';
  for (let after: Uint8Array | undefined; ;) {
    const page = await kv.call(queueMethods.Peek, { after, view, ...fixed });
    const isLater = after !== undefined && (view === '' || view !== page.view);
    const kept = page.messages.filter(({ isHeldBack }) => !onHeldBack || isHeldBack !== true);
    if (kept.length < page.messages.length) onHeldBack?.();
    const messages = kept.map(({ payload, dueMs, retries, orderingKey }): Message => ({
      kind: 'message',
      topic,
      payload,
      dueMs,
      backoffMs: retries?.backoffMs ?? [],
      keysIfUndelivered: retries?.keysIfUndelivered ?? [],
      orderingKey,
    }));
    const readBytes = messages
      .flatMap(({ payload, keysIfUndelivered }) => [payload, ...keysIfUndelivered])
      .reduce((sum, { length }) => sum + length + messageOverheadBytes, 0);
    yield { messages, readBytes, isLater };
    [after, view] = [page.messages.at(-1)?.delivery, page.view];
    if (!page.more || after === undefined) return;
  }
}
