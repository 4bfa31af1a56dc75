/** Drives the JSON API as docs/guide/json.md says: idempotency keys, retries on any node, and an EventSource. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { EventSourceParserStream } from 'eventsource-parser/stream';
import { leaseMs, outageMsMax, timeoutMs } from './protocol.ts';
import { Trace } from './trace.ts';
import type { Driver, Key, Token } from './workload.ts';

const retryMs = 500;
/** A large call stays at a frozen node, and needs the slow link after the thaw. */
const attemptMs = { small: 8000, large: outageMsMax + timeoutMs };
const retriedStatuses = new Set([408, 502, 503, 504]);

const query = (name: string, keys: readonly Key[]): string =>
  keys.map((key) => `${name}=${encodeURIComponent(JSON.stringify(key))}`).join('&');
const valuesOf = (entries: { value: unknown }[]): unknown[] => entries.map(({ value }) => value);
const hasExpired = (message: string): boolean => message.includes('expired');

export function jsonDriver(urls: readonly string[], token: Token): Driver {
  const newToken = async () => (typeof token === 'string' ? token : await token());
  let failures = 0;
  async function call(path: string, body?: object, limitMs = attemptMs.small) {
    const id = randomUUID();
    const request = body && { method: 'POST', body: JSON.stringify(body) };
    for (const deadline = Date.now() + timeoutMs; ; await sleep(retryMs)) {
      const turn = failures;
      const url = `${urls[turn % urls.length]}/v2/json/${path}`;
      const { status, text } = await fetch(url, {
        ...request,
        headers: { authorization: `Bearer ${await newToken()}`, 'idempotency-key': id },
        signal: AbortSignal.timeout(limitMs),
      })
        .then(async (response) => ({ status: response.status, text: await response.text() }))
        .catch((error: unknown) => ({ status: 504, text: String(error) }));
      if (status === 200) return JSON.parse(text);
      if (
        !(retriedStatuses.has(status) || (status === 401 && hasExpired(text))) ||
        Date.now() > deadline
      )
        throw new Error(`${status} ${text}`);
      failures = turn + 1;
    }
  }
  /** An EventSource cannot change its token, so an expiry takes a new EventSource, which may begin with an older state. */
  async function* listen(path: string) {
    const trace = new Trace(
      `${urls[0]} ${typeof token === 'string' ? 'backend' : 'user'} ${path.slice(0, 40)}`,
    );
    for (let position = ''; ;) {
      const openedAt = position;
      for await (const item of eventSource(
        `${urls[0]}/v2/json/${path}&access_token=${await newToken()}`,
        trace.note,
      )) {
        if (item.event === 'failure' && hasExpired(item.data.error.message)) break;
        if (item.id < openedAt) continue;
        position = item.id;
        if (item.event === 'message') trace.onDelivery();
        yield item;
      }
    }
  }

  return {
    indexOf: (error) => /"index":"(\w+)"/.exec(String(error))?.[1],
    async sum(key) {
      await call('atomic', { mutations: [{ type: 'increment', key }] });
    },
    async getMany(keys) {
      const limitMs = keys.length > 1 ? attemptMs.large : attemptMs.small;
      return valuesOf((await call(`entries?${query('key', keys)}`, undefined, limitMs)).entries);
    },
    async setMany(keys, values) {
      const mutations = keys.map((key, at) => ({ type: 'set', key, value: values[at] }));
      await call('atomic', { mutations }, attemptMs.large);
    },
    async drawTicket(prefix, id) {
      for (;;) {
        const { entries } = await call(`list?${query('prefix', [prefix])}&reverse=true&limit=1`);
        const lastKey = entries[0]?.key;
        const number = Number(entries[0]?.value ?? 0) + 1;
        const rangeChecks = [{ prefix, reverse: true, lastKey, entries }];
        const mutations = [{ type: 'set', key: [...prefix, number, id], value: number }];
        try {
          await call('atomic', { rangeChecks, mutations });
          return number;
        } catch (error) {
          if (!String(error).includes('CHECK_FAILED')) throw error;
        }
      }
    },
    async *watch(keys) {
      for await (const { event, data } of listen(`watch?${query('key', keys)}`))
        if (event === 'message') yield valuesOf(data.entries);
    },
    async *watchList(prefix, limit) {
      const path = `watch-list?${query('prefix', [prefix])}&reverse=true&limit=${limit}`;
      for await (const { event, data } of listen(path))
        if (event === 'message') yield valuesOf(data.entries);
    },
    async *feed(prefix) {
      for (;;) {
        for await (const { event, data } of listen(`changes?${query('prefix', [prefix])}`)) {
          if (event === 'message') yield* valuesOf(data.changes).map(Number);
          if (event === 'failure' && data.error.code === 'RESYNC') break;
        }
        yield 'resync';
      }
    },
    async enqueue(value, options) {
      await call('atomic', { enqueues: [{ value, ...options }] });
    },
    async receive(topic) {
      let messages: { delivery: string; attempt: number }[] = [];
      while (messages.length === 0)
        ({ messages } = await call(`receive?topic=${topic}`, {}, attemptMs.large));
      const deliveries = messages.map(({ delivery }) => delivery);
      // A failed renewal shows as a lost claim.
      const renew = () => void call('extend', { deliveries }).catch(() => undefined);
      const timer = setInterval(renew, leaseMs / 6);
      const acknowledge = async () => {
        await call('atomic', { acknowledge: deliveries }).finally(() => clearInterval(timer));
        return true;
      };
      const peekState = async () => (await call(`messages?topic=${topic}`)).messages[0]?.state;
      return { attempt: messages[0]?.attempt ?? 0, peekState, acknowledge };
    },
  };
}

/** Like a browser's EventSource, it has one URL and no timeout, reconnects after any end, and gives up at any status but 200. */
async function* eventSource(url: string, note: (step: string) => void) {
  let lastId = '';
  let delayMs = 1000;
  const onRetry = (ms: number) => void (delayMs = ms);
  for (; ; await sleep(delayMs)) {
    const headers = { accept: 'text/event-stream', ...(lastId && { 'last-event-id': lastId }) };
    note(`request after "${lastId}"`);
    const response = await fetch(url, { headers }).catch((error: Error) =>
      note(String(error.cause)),
    );
    if (response === undefined) continue;
    note(`status ${response.status}`);
    if (response.status !== 200 || response.body === null) {
      const text = await response.text();
      // A node's last response as it stops or closes an idle connection. The guide's page opens the stream again.
      if ([408, 503].includes(response.status) && text === '') continue;
      throw new Error(`the EventSource closed: ${response.status} ${text}`);
    }
    const events = response.body
      .pipeThrough(new TextDecoderStream())
      .pipeThrough(new EventSourceParserStream({ onRetry }));
    try {
      for await (const { id, event = 'message', data } of events) {
        lastId = id ?? lastId;
        note(event === 'failure' ? data : `${event} ${lastId}`);
        yield { id: lastId, event, data: JSON.parse(data) };
      }
    } catch (error) {
      // `fetch` reports a broken connection as a TypeError.
      if (!(error instanceof TypeError)) throw error;
    }
    note('end');
  }
}
