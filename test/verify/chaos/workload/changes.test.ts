/** The change feed workload passes on a correct feed and detects the bugs of faulty ones. */
import { EventEmitter, once } from 'node:events';
import { expect, test } from 'vitest';
import type { Kv, KvChange, KvKey } from '../../../../client/index.ts';
import { waitFor } from '../../../../tools/launcher/index.ts';
import { ChangesWorkload } from '../../../../verify/chaos/workload/changes.ts';

type Changes = KvChange<unknown>[];
/** `shift` moves the start of a resumed feed by that many commits. */
type Bug = {
  /** The feed replaces the commits at these positions by a resync. */
  readonly resyncs?: readonly number[];
  readonly shift?: number;
  readonly deliver?: (changes: Changes) => Changes;
};

const stampOf = (index: number): string => `${index.toString(16)}0000`;
const inRange = (changes: Changes): Changes => changes.slice(0, -1);

function kvWith({ resyncs = [], shift = 0, deliver = inRange }: Bug): Kv {
  const log: Changes[] = [];
  const events = new EventEmitter();
  const atomic = () => {
    // The workload adds its mutations in descending key order.
    const added: Changes = [];
    const operation = {
      set: (key: KvKey, value: unknown) => {
        added.unshift({ kind: 'set', key, value });
        return operation;
      },
      delete: (key: KvKey) => added.unshift({ kind: 'deleted', key }),
      commit: () => {
        events.emit('commit', log.push(added));
        return { ok: true, versionstamp: stampOf(log.length) };
      },
    };
    return operation;
  };
  async function* changes(_: unknown, { since, signal }: { since: string; signal: AbortSignal }) {
    const index = Number.parseInt(since.slice(0, -4), 16);
    for (let at = index === 0 ? 0 : index + shift; ; at += 1) {
      while (at >= log.length) await once(events, 'commit', { signal });
      if (resyncs.includes(at))
        yield { kind: 'resync', reason: 'replaced', versionstamp: stampOf(at + 1) };
      else yield { kind: 'commit', versionstamp: stampOf(at + 1), changes: deliver(log[at] ?? []) };
    }
  }
  return { atomic, changes } as unknown as Kv;
}

test.each<[string, Bug, RegExp]>([
  ['is correct', {}, /once and in order; \d+ feeds resumed/],
  ['resumes too late', { shift: 1 }, /^a feed resumed at \w+ never received/],
  ['resumes too early', { shift: -1 }, /^a feed resumed at \w+ received write/],
  ['tears commits', { deliver: (all) => inRange(all).slice(0, 3) }, /partial or wrong/],
  [
    'ignores the range',
    { deliver: (all) => (all.length > 3 ? all : inRange(all)) },
    /partial or wrong/,
  ],
])('checks a feed that %s', async (name, bug, verdict) => {
  const observer = { now: () => 0, onCall: () => undefined };
  const load = new ChangesWorkload(
    { kvs: [kvWith(bug)], since: '0', seed: 1, pauseMs: 0 },
    observer,
  );
  await waitFor('resumed feeds', () => load.resumedFeeds >= 20 || undefined);
  await load.stop();
  const { passed, text } = await load.check();
  expect(text).toMatch(verdict);
  expect(passed).toBe(name === 'is correct');
});

test.each([
  [0, false],
  [1, false],
  [2, true],
])('decides on two resyncs after %i moves', async (moves, passed) => {
  const load = new ChangesWorkload(
    {
      kvs: [kvWith({ resyncs: [0, 1] })],
      since: '0',
      seed: 1,
      pauseMs: 0,
      countMoves: () => moves,
    },
    { now: () => 0, onCall: () => undefined },
  );
  await load.stop();
  const text = expect.stringContaining(passed ? '2 announced gaps' : 'had to resync: replaced');
  expect(await load.check()).toMatchObject({ passed, text });
});
