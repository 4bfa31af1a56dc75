/** A real `Kv` on a manual clock, whose requests the test answers by hand. */
import { vi } from 'vitest';
import { versionstampAt } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { WriteBatcher } from '../../../client/internal/write-batcher.ts';
import { Kv } from '../../../client/kv.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { ManualClock } from '../../support/manual-clock.ts';

export function openFake({ isolatesRequests = false, clock = new ManualClock() } = {}) {
  const [commits, gets] = [[], []];
  const fence = vi.fn<() => Promise<void>>(() => Promise.resolve());
  const client = {
    movedAt: -Infinity,
    close: () => undefined,
    get: (keys) =>
      new Promise((resolve) => {
        gets.push({ keys, respond: () => resolve(keys.map((key) => ({ key }))) });
      }),
  };
  const sender = (calls) => ({
    writes: isolatesRequests ? undefined : new WriteBatcher(calls, (task) => clock.soon(task)),
    commit: (write, limits, onSent) =>
      new Promise((resolve, fail) => {
        onSent(fence);
        const versionstamp = versionstampAt(asLogIndex(0x11 + commits.length));
        const { areSeparate } = write;
        const respond = (more) =>
          resolve({ kind: 'committed', versionstamp, areSeparate, ...more });
        commits.push({ ...write, limits, respond, fail });
      }),
  });
  const calls = new Calls(
    { timeoutMs: 1000 },
    { ...nativeRuntime, client, clock, sender, isolatesRequests },
  );
  const flush = () => clock.advance(0);
  /** Answers each request until none is left, and returns the lengths of the commits of each round trip. */
  const drain = async () => {
    const rounds = [];
    for (let [done, got] = [0, 0]; ;) {
      await flush();
      const [round, reads] = [commits.slice(done), gets.slice(got)];
      if (round.length + reads.length === 0) return rounds;
      [done, got] = [commits.length, gets.length];
      rounds.push([...round.map(({ mutations }) => mutations.length), ...reads.map(() => 'get')]);
      for (const { respond } of [...round, ...reads]) respond();
    }
  };
  return { kv: new Kv(calls), calls, clock, commits, gets, fence, flush, drain };
}

export const caught = (promise) => promise.catch((error) => error);
export const times = (count, make) => Array.from({ length: count }, (_, at) => make(at));
