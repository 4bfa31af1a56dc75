/** Lets entries expire under a watch, and reports each wait. It has its own process, so that the load cannot delay it. */
import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { KvorumError } from '../../../base/errors.ts';
import { openKv } from '../../../client/index.ts';
import type { Span } from './checks.ts';

const keyCount = 4;
const lifeMs = 1000;
/** Above the longest excused span, so that an expiry that never arrives is a violation. */
const waitMsMax = 30_000;

const [database = '', ...endpoints] = process.argv.slice(2);
const kv = await openKv({ endpoints, database });
const keys = Array.from({ length: keyCount }, (_, at) => [at]);
const events = new EventEmitter();
const stopping = new AbortController();
let present: readonly boolean[] = [];

async function watch(): Promise<void> {
  for await (const entries of kv.watch(keys)) {
    present = entries.map(({ versionstamp }) => versionstamp !== null);
    events.emit('state');
  }
  throw new Error('the watch ended');
}

async function waitUntil(isDone: () => boolean): Promise<boolean> {
  const signal = AbortSignal.timeout(waitMsMax);
  while (!isDone() && !signal.aborted)
    await once(events, 'state', { signal }).catch(() => undefined);
  return isDone();
}

async function measure(at: number): Promise<Span> {
  // A watch may skip an entry that comes and goes, so it gets its deadline only after it was seen.
  await kv.set([at], true);
  if (!(await waitUntil(() => present[at] === true)))
    throw new Error(`a write did not reach the watcher within ${waitMsMax} ms`);
  // Equal lives would make the keys fall into step, and measure the same moments.
  const expireAt = Date.now() + lifeMs * (1 + at / keyCount);
  await kv.setExpiry([at], { expireAt });
  // A deadline binds only once it is committed.
  const fromMs = Math.max(expireAt, Date.now());
  await waitUntil(() => present[at] === false);
  return { fromMs, toMs: Date.now() };
}

async function probe(at: number): Promise<void> {
  while (!stopping.signal.aborted) {
    try {
      process.send?.(await measure(at));
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      process.stderr.write(`${new Date().toISOString()} ${String(error)}\n`);
      await sleep(lifeMs);
    }
  }
}

process.once('SIGTERM', () => stopping.abort());
process.once('disconnect', () => process.exit());
await Promise.race([watch(), Promise.all(keys.map((_, at) => probe(at)))]);
process.disconnect();
