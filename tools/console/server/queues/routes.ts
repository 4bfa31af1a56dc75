/** The routes of the Queues page. Looking at a message does not deliver it. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import { isOrderingKey, orderingKeyRule, queueLimits } from '../../../../api/index.ts';
import { messageIdPattern, type QueueCalls } from '../../../../client/core/index.ts';
import { JsonError, messageFromJson, parseJson } from '../../../../api/tagged-json/index.ts';
import type { Backend } from '../backend.ts';
import type { ValueNode } from '../data/types.ts';
import { describeValue } from '../data/value-tree.ts';
import { invalidRequest } from '../errors.ts';
import { readBody, readQuery } from '../input.ts';
import { searchText } from '../paging.ts';
import { listQueues } from './counts.ts';
import type { Changed, Messages, Queues } from './types.ts';

const messagesMax = 50;
const valueBounds = { characters: 10_000, depth: 20 };

const topicPattern = /^[\w.:/-]{0,128}$/;
const topic = v.pipe(
  v.string(),
  v.trim(),
  v.regex(topicPattern, 'may have up to 128 letters, digits and _ . : / -'),
);
const wholeNumber = v.pipe(v.number(), v.safeInteger(), v.minValue(0, 'must not be negative'));
const topicQuery = v.object({ topic: v.optional(topic, '') });
const listQuery = v.object({ after: v.optional(topic), search: v.optional(searchText, '') });
const sendBody = v.object({
  topic,
  text: v.string(),
  delayMs: v.pipe(wholeNumber, v.maxValue(queueLimits.delayMsMax, 'must be at most 30 days')),
  orderingKey: v.optional(v.custom<string>(isOrderingKey, `must be ${orderingKeyRule}`)),
});
const messageId = v.pipe(v.string(), v.regex(messageIdPattern, 'must have 24 hex digits'));
const deleteBody = v.union([
  v.strictObject({ topic, id: messageId }),
  v.strictObject({ topic, all: v.literal(true) }),
]);
const changeBody = v.object({
  change: v.picklist(['retry', 'purge']),
  topic,
  numbers: v.pipe(v.array(wholeNumber), v.maxLength(messagesMax)),
  ids: v.optional(v.pipe(v.array(messageId), v.maxLength(messagesMax))),
});

export function queueRoutes(backend: Backend): Hono {
  const queuesOf = (c: Context): QueueCalls => backend.database(c.req.query('db')).queues;
  return new Hono()
    .get('/', async (c) => {
      const place = readQuery(c, listQuery);
      // No name begins with such a text, and a node would refuse it.
      if (!topicPattern.test(place.search)) return c.json<Queues>({ queues: [], hasMore: false });
      return c.json(await listQueues(queuesOf(c), backend.clock, place));
    })
    .get('/messages', async (c) =>
      c.json(await listMessages(queuesOf(c), readQuery(c, topicQuery).topic)),
    )
    .post('/messages', async (c) => {
      const { text, ...message } = await readBody(c, sendBody);
      const deduplicationKey = new Uint8Array();
      await queuesOf(c).send({ ...message, payload: readPayload(text), deduplicationKey });
      return c.json({});
    })
    .post('/delete', async (c) => {
      const body = await readBody(c, deleteBody);
      const queues = queuesOf(c);
      const count = await ('id' in body
        ? queues.cancel(body.topic, body.id)
        : queues.purge(body.topic));
      return c.json<Changed>({ count: Number(count) });
    })
    .post('/dead-letters', async (c) => {
      const body = await readBody(c, changeBody);
      const count = await queuesOf(c).changeDeadLetters(
        body.change,
        body.topic,
        body.numbers,
        body.ids,
      );
      return c.json<Changed>({ count });
    });
}

async function listMessages(client: QueueCalls, name: string): Promise<Messages> {
  const [waiting, dead] = await Promise.all([
    client.peek(name, messagesMax),
    client.deadLetters(name, messagesMax),
  ]);
  return {
    hasConsumer: waiting[0] ? waiting[0].hasConsumer : await client.hasConsumer(name),
    waiting: waiting.map(({ id, attempt, dueMs, state, tickMs, orderingKey, payload }) => ({
      id,
      attempt,
      dueMs,
      state,
      orderingKey,
      tickMs,
      value: describePayload(payload),
    })),
    deadLetters: dead.map(
      ({ number, id, attempts, diedMs, tickMs, orderingKey, error, payload }) => ({
        number,
        id,
        attempts,
        diedMs,
        orderingKey,
        tickMs,
        error,
        value: describePayload(payload),
      }),
    ),
  };
}

export function describePayload(bytes: Uint8Array): ValueNode {
  return describeValue({ encoding: 'v8', bytes }, valueBounds).root;
}

export function readPayload(text: string): Uint8Array {
  try {
    return messageFromJson(parseJson(text));
  } catch (error) {
    throw error instanceof JsonError ? invalidRequest(error.message, error.position) : error;
  }
}
