/** The routes that consume and manage queues. */
import { messageStateOf, messageStates, queueLimits, queueMethods } from '../../../api/index.ts';
import type * as wire from '../../../protos/gen/queue.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route, type Route } from '../route.ts';
import { topic } from './writes.ts';

const limit = input.optional(input.integer(1, queueLimits.queuePageMax));
const deliveries = input.list(input.delivery);
const positions = output.list(output.integer);
const hasConsumer = output.nullable(output.flag);
const messageFields = {
  id: output.hex,
  value: output.message,
  delivery: output.hex,
  attempt: output.integer,
  dueMs: output.time,
  tickMs: output.optional(output.time),
  orderingKey: output.optional(output.text),
};
const messages = output.list(
  output.mapped(output.object(messageFields), (message: wire.Message) => ({
    value: message.payload,
    ...message,
  })),
);
const peeked = output.list(
  output.mapped(
    output.object({
      ...messageFields,
      state: output.mapped(output.oneOf(messageStates), messageStateOf),
    }),
    (message: wire.Message) => ({ value: message.payload, ...message }),
  ),
);
const deadLetter = output.mapped(
  output.object({
    number: output.integer,
    id: output.hex,
    value: output.message,
    attempts: output.integer,
    error: output.text,
    diedMs: output.time,
    tickMs: output.optional(output.time),
    orderingKey: output.optional(output.text),
  }),
  (letter: wire.DeadLetter) => ({ value: letter.payload, ...letter }),
);

export const queueRoutes = {
  receive: route({
    verb: 'POST',
    path: 'receive',
    summary: 'Leases due messages. By default it waits 1 s for one, and leases it for 30 s.',
    method: queueMethods.Receive,
    query: {
      topic,
      limit,
      leaseMs: input.optional(input.milliseconds(queueLimits.claimMsMin, queueLimits.claimMsMax)),
      waitMs: input.optional(input.milliseconds(0, queueLimits.receiveWaitMsMax)),
    },
    rest: 'topic',
    waitMsMax: queueLimits.receiveWaitMsMax,
    request: ({ waitMs, ...query }) => ({
      waitMs: waitMs === undefined ? undefined : Math.max(waitMs, queueLimits.receiveWaitMsMin),
      ...query,
    }),
    output: output.object({ messages }),
    result: (response) => response,
  }),
  settle: route({
    verb: 'POST',
    path: 'settle',
    summary:
      'Acknowledges or rejects deliveries, with an error for each rejection. Returns the positions of outdated ones.',
    method: queueMethods.Settle,
    query: {},
    body: input.object({
      acknowledge: input.optional(deliveries),
      reject: input.optional(deliveries),
      errors: input.optional(input.list(input.text)),
    }),
    request: (_, settle) => ({ settle }),
    output: output.object({ failedAcknowledge: positions, failedReject: positions }),
    result: ({ settled }) => settled ?? { failedAcknowledge: [], failedReject: [] },
  }),
  extend: route({
    verb: 'POST',
    path: 'extend',
    summary: 'Restarts the leases of deliveries. Returns the positions of those that have ended.',
    method: queueMethods.Extend,
    query: {},
    body: input.object({ deliveries }),
    request: (_, extend) => ({ extend }),
    output: output.object({ failed: positions }),
    result: (response) => response,
  }),
  listQueues: route({
    verb: 'GET',
    path: 'queues',
    summary: 'Counts the messages and dead letters of each queue.',
    method: queueMethods.Stats,
    query: { topic, after: topic },
    rest: 'topic',
    request: (query) => query,
    output: output.object({
      queues: output.list(
        output.object({
          topic: output.text,
          messages: output.integer,
          deadLetters: output.integer,
          held: output.integer,
          firstDueMs: output.optional(output.time),
          hasConsumer,
        }),
      ),
      more: output.flag,
    }),
    result: (response) => response,
  }),
  peek: route({
    verb: 'GET',
    path: 'messages',
    summary:
      'Lists messages and their states, without leasing them. The next page is after the last delivery.',
    method: queueMethods.Peek,
    query: { topic, limit, after: input.optional(input.delivery) },
    rest: 'topic',
    request: (query) => query,
    output: output.object({ messages: peeked, more: output.flag, hasConsumer }),
    result: (response) => response,
  }),
  cancel: route({
    verb: 'DELETE',
    path: 'messages',
    summary: 'Deletes one message.',
    method: queueMethods.Cancel,
    query: { id: input.messageId, topic },
    rest: 'topic',
    request: (query) => query,
    output: output.object({ cancelled: output.flag }),
    result: (response) => response,
  }),
  purge: route({
    verb: 'POST',
    path: 'purge',
    summary: 'Deletes the messages of a queue. Pass the cursor until it is null.',
    method: queueMethods.Purge,
    query: { topic, cursor: input.optional(input.hexCursor) },
    rest: 'topic',
    request: (query) => query,
    output: output.object({ count: output.integer, cursor: output.nullable(output.hex) }),
    result: ({ count, cursor }) => ({ count, cursor: cursor.length === 0 ? undefined : cursor }),
  }),
  listDeadLetters: route({
    verb: 'GET',
    path: 'dead-letters',
    summary:
      'Lists the messages whose attempts all failed. The next page is after the last number.',
    method: queueMethods.ListDeadLetters,
    query: { topic, limit, after: input.optional(input.integer(0)) },
    rest: 'topic',
    request: (query) => query,
    output: output.object({ deadLetters: output.list(deadLetter), more: output.flag }),
    result: (response) => response,
  }),
  retryDeadLetters: changeDeadLetters('RetryDeadLetters', {
    verb: 'POST',
    path: 'retry',
    summary: 'Moves dead letters back into their queue.',
  }),
  purgeDeadLetters: changeDeadLetters('PurgeDeadLetters', {
    verb: 'DELETE',
    path: 'dead-letters',
    summary: 'Deletes dead letters.',
  }),
};

function changeDeadLetters(
  name: 'RetryDeadLetters' | 'PurgeDeadLetters',
  where: Pick<Route, 'verb' | 'path' | 'summary'>,
): Route {
  return route({
    ...where,
    method: queueMethods[name],
    query: {
      numbers: input.list(input.integer(1)),
      ids: input.optional(input.list(input.messageId)),
      topic,
    },
    rest: 'topic',
    request: (query) => query,
    output: output.object({ count: output.integer }),
    result: (response) => response,
  });
}
