/** Sums over HTTP, which only their idempotency keys keep from being applied twice. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { openKv } from '../../../client/web.ts';
import { commit } from './client-store.ts';
import type { Adder } from './counter.ts';
import { retryPauseMs } from './pacing.ts';

/** Longer than a fault, because each unknown outcome could hide one sum that was applied twice. */
const timeoutMs = 30_000;
/** Short, so that a retry often races with an attempt that a slow node still holds. */
const attemptMs = 1000;

/** Opens the small client anew for each sum, as a serverless function does. */
export function webAdder(endpoints: readonly string[], token: string): Adder {
  return async (key) => {
    const kv = await openKv({ endpoints, token, timeoutMs });
    return await commit(kv.atomic().sum([key], 1n));
  };
}

/** Resends after any failure, to the next node. */
export function jsonAdder(urls: readonly string[], token: string): Adder {
  return async (key) => {
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      'idempotency-key': randomUUID(),
    };
    const body = JSON.stringify({ mutations: [{ type: 'sum', key, value: { $u64: '1' } }] });
    const deadline = performance.now() + timeoutMs;
    for (let attempt = 0; performance.now() < deadline; attempt += 1) {
      const request = { method: 'POST', headers, body, signal: AbortSignal.timeout(attemptMs) };
      try {
        const response = await fetch(`${urls[attempt % urls.length]}/v2/json/atomic`, request);
        await response.arrayBuffer();
        if (response.ok) return { kind: 'committed' };
      } catch {
        // It may have been applied.
      }
      await pause(retryPauseMs);
    }
    return { kind: 'unknown' };
  };
}
