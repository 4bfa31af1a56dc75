/** Compares the queued messages: those of an ordering key as a sequence, and the others by their number. */
import { hash } from 'node:crypto';
import type { DatabaseSync, SQLOutputValue, StatementSync } from 'node:sqlite';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Database } from '../database.ts';
import { shorten, type Message } from '../item.ts';
import { clockSlackMs } from './expiries.ts';
import type { Findings } from './findings.ts';
import { canonicalOf } from './values.ts';

/** A row's `sign` is 1 for the source and -1 for the database, so that equal messages add up to 0. */
const schema = `create table messages (
  sign integer, is_tick integer, topic text, ordering_key text, content text, due real, retries text
)`;

/** An import gives an overdue message the time of the import, so all past times are alike. */
const timing = 'max(due, :now), retries';

/** An imported schedule ticks at once. Only as many of its ticks stay as the source has messages for. */
const deleteTicks = `
  delete from messages where rowid in (
    select id from (
      select rowid as id, is_tick,
        sum(is_tick) over (equal order by rowid) as number,
        sum(iif(is_tick, 0, sign)) over equal as lacking
      from messages window equal as (partition by topic, ordering_key, content)
    ) where is_tick and number > lacking
  )`;

const countUnordered = `
  select topic, sum(missing - min(missing, extra)) as missingMessages,
    sum(extra - min(missing, extra)) as extraMessages, sum(min(missing, extra)) as movedMessages
  from (
    select topic, sum(max(total, 0)) as missing, sum(max(-total, 0)) as extra
    from (
      select topic, content, sum(sign) as total from messages where ordering_key is null
      group by topic, content, ${timing} having total != 0
    ) group by topic, content
  ) group by topic`;

const findSequences = `
  select distinct topic, ordering_key from (
    select *, row_number() over (partition by sign, topic, ordering_key order by rowid) as position
    from messages where ordering_key is not null
  ) group by topic, ordering_key, position, content, ${timing} having sum(sign) != 0`;

export class Messages {
  /** Of the source. */
  count = 0;
  readonly #scratch: DatabaseSync;
  readonly #insert: StatementSync;

  constructor(scratch: DatabaseSync) {
    scratch.exec(schema);
    this.#scratch = scratch;
    this.#insert = scratch.prepare('insert into messages values (?, ?, ?, ?, ?, ?, ?)');
  }

  /** Takes the source's messages in their order. */
  add(message: Message): void {
    this.count += 1;
    this.#store(message, 1, false);
  }

  async compare({ queues }: Database, nowMs: number, findings: Findings): Promise<void> {
    const stats = await queues.stats();
    const deadLetters = stats.reduce((sum, queue) => sum + queue.deadLetters, 0);
    if (deadLetters > 0) findings.notCompared.add(`the database's dead letters: ${deadLetters}`);
    let hasTicks = false;
    // The default queue may have stored messages that the statistics do not count.
    for (const topic of new Set(['', ...stats.map((queue) => queue.topic)])) {
      for await (const page of queues.pages(topic)) {
        for (const { payload, orderingKey, dueMs, retries, tickMs } of page) {
          const { backoffMs = [], keysIfUndelivered = [] } = retries ?? {};
          const message = { topic, payload, orderingKey, dueMs, backoffMs, keysIfUndelivered };
          this.#store(message, -1, tickMs !== undefined);
          hasTicks ||= tickMs !== undefined;
        }
      }
    }
    const scratch = this.#scratch;
    const ticks = hasTicks ? scratch.prepare(deleteTicks).run().changes : 0;
    if (ticks > 0) findings.notCompared.add(`the messages from the database's schedules: ${ticks}`);
    const times = { now: nowMs + clockSlackMs };
    for (const row of scratch.prepare(countUnordered).iterate(times))
      for (const kind of ['missingMessages', 'extraMessages', 'movedMessages'] as const)
        if (row[kind] !== 0) findings.add(kind, () => `${Number(row[kind])} in ${queueOf(row)}`);
    for (const row of scratch.prepare(findSequences).iterate(times)) {
      const name = shorten(String(row['ordering_key']));
      findings.add('sequence', () => `the ordering key ${name} in ${queueOf(row)}`);
    }
  }

  #store(message: Omit<Message, 'kind'>, sign: 1 | -1, isTick: boolean): void {
    const { topic, payload, orderingKey, dueMs, backoffMs, keysIfUndelivered } = message;
    const value = hash('sha256', canonicalOf({ encoding: 'v8', bytes: payload }));
    const content = hash('sha256', [value, ...keysIfUndelivered.map(hexOf)].join(), 'base64');
    const sequence = orderingKey === undefined ? null : JSON.stringify(orderingKey);
    this.#insert.run(sign, Number(isTick), topic, sequence, content, dueMs, backoffMs.join());
  }
}

function queueOf({ topic }: Readonly<Record<string, SQLOutputValue>>): string {
  return topic === '' ? 'the default queue' : `the queue ${shorten(String(topic))}`;
}
