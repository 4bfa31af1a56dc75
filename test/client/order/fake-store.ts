/** A real `Kv` on a manual clock, whose requests the test answers by hand. */
import { vi } from 'vitest';
import { versionstampAt } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { Calls } from '../../../client/internal/calls.ts';
import { Deadline } from '../../../client/internal/deadline.ts';
import { Writer } from '../../../client/internal/writer.ts';
import { WriteBatcher } from '../../../client/internal/write-batcher.ts';
import { Kv } from '../../../client/kv.ts';
import { nativeRuntime } from '../../../client/native/runtime.ts';
import { ManualClock } from '../../support/manual-clock.ts';

/** With `isUnchained`, a proxy has refused commits that name predecessors. A commit's name is its position in `commits`. */
export function openFake({
  isolatesRequests = false,
  isUnchained = false,
  clock = new ManualClock(),
} = {}) {
  const [commits, gets] = [[], []];
  const barrier = vi.fn<() => Promise<string>>(() => Promise.resolve('stored'));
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
    commit: (write, { limits }, send) =>
      send(
        { session: 1, seq: commits.length },
        barrier,
        () =>
          new Promise((resolve, fail) => {
            const versionstamp = versionstampAt(asLogIndex(0x11 + commits.length));
            const respond = (more) => resolve({ kind: 'committed', versionstamp, ...more });
            const after = write.after?.().map(({ seq }) => seq) ?? [];
            commits.push({ ...write, after, limits, respond, fail });
          }),
      ),
  });
  const calls = new Calls(
    { timeoutMs: 1000 },
    { ...nativeRuntime, client, clock, sender, isolatesRequests },
  );
  if (isUnchained) calls.order.onChainUnsupported();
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
  return { kv: new Kv(calls), calls, clock, commits, gets, barrier, flush, drain };
}

export const caught = (promise) => promise.catch((error) => error);
export const times = (count, make) => Array.from({ length: count }, (_, at) => make(at));

/** Without `isDefault`, the timeout is the call's own. */
export function deadlineIn(clock, timeoutMs, { isDefault = false, signal } = {}) {
  const options = isDefault ? { signal } : { timeoutMs, signal };
  return new Deadline({ clock, client: { movedAt: -Infinity } }, timeoutMs, options);
}

/** Returns a `Writer` whose commits take the options of `deadlineIn`. */
export function openWriter(client, clock) {
  const writer = new Writer(client, clock);
  const commit = (write, options, onSent) =>
    writer.commit(write, deadlineIn(clock, options.timeoutMs, options), (_, __, request) => {
      onSent?.();
      return request();
    });
  return { commit, close: () => writer.close() };
}

export const refusal = (code) =>
  new KvorumCallError(code, {
    code,
    outcome: 'not-applied',
    retryable: false,
    grpcCode: 9,
    endpoint: '',
  });
