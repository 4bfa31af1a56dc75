/** Runs the linearizability checker on scripted client histories, valid and invalid. */
import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { SpaceHistory } from '../verify/chaos/workload/space-history.ts';
import type { Caller } from '../verify/chaos/workload/space-history.ts';
import { decodeHistory } from '../verify/sim/linearizability/history-codec.ts';
import type { Check, Mutation } from '../verify/sim/linearizability/history.ts';
import { stringKey } from './support/cluster/cluster-client.ts';
import type { ClientEntry, ReadResult, WriteResult } from './support/cluster/cluster-client.ts';
import { findViolation } from './support/cluster/cluster-load.ts';
import { unaryStore } from './support/cluster/stores.ts';

const set = (key: string, value: string): Mutation => ({ kind: 'set', key, value });
const add = (key: string): Mutation => ({ kind: 'sum', key, operand: 1 });
const checkAt = (key: string, index: number): Check => ({ key, versionstamp: stamp(index) });

type Step = (history: SpaceHistory) => Promise<unknown>;

/** Returns a caller that gets the same result from every call. */
function scripted(result: ReadResult | WriteResult): Caller {
  const read = async (): Promise<ReadResult> => {
    if (result.kind === 'committed' || result.kind === 'conflict') throw new Error(result.kind);
    return await Promise.resolve(result);
  };
  const atomic = async (): Promise<WriteResult> => {
    if (result.kind === 'read') throw new Error(result.kind);
    return await Promise.resolve(
      result.kind === 'failed' ? { outcome: 'unknown', ...result } : result,
    );
  };
  return { client: 1, store: unaryStore({ get: read, list: read, atomic }) };
}

function stamp(index: number): string {
  return `${index.toString(16).padStart(16, '0')}0000`;
}

/** Builds an entry in wire format, with a text, a counter or no value. */
function entry(key: string, value?: string | number, index = 0): ClientEntry {
  const found = { key: stringKey(key), versionstamp: Buffer.from(stamp(index), 'hex') };
  if (value === undefined) return { key: found.key, versionstamp: Buffer.of(), value: null };
  if (typeof value === 'string') {
    return { ...found, value: { data: Buffer.from(value), encoding: 'VALUE_ENCODING_BYTES' } };
  }
  const data = Buffer.alloc(8);
  data.writeBigUInt64LE(BigInt(value));
  return { ...found, value: { data, encoding: 'VALUE_ENCODING_LE64' } };
}

function write(parts: readonly (Check | Mutation)[], result: WriteResult): Step {
  const checks = parts.filter((one): one is Check => !('kind' in one));
  const mutations = parts.filter((one): one is Mutation => 'kind' in one);
  return async (history) => await history.atomic(scripted(result), { checks, mutations });
}

function committed(index: number, ...parts: readonly (Check | Mutation)[]): Step {
  return write(parts, { kind: 'committed', versionstamp: Buffer.from(stamp(index), 'hex') });
}

function conflict(failedChecks: readonly number[], ...parts: readonly (Check | Mutation)[]): Step {
  return write(parts, { kind: 'conflict', failedChecks });
}

function failed(outcome: 'not-applied' | 'unknown', ...parts: readonly Mutation[]): Step {
  return write(parts, { kind: 'failed', outcome, error: 'planted' });
}

function get(...entries: readonly ClientEntry[]): Step {
  const keys = entries.map(({ key }) => Buffer.from(key).subarray(1, -1).toString());
  return async (history) => await history.get(scripted({ kind: 'read', entries }), keys);
}

/** A list over all keys that returns at most `limit` entries. */
function list(limit: number, ...entries: readonly ClientEntry[]): Step {
  const range = { start: 'a', end: 'z', limit, reverse: false };
  return async (history) => await history.list(scripted({ kind: 'read', entries }), range);
}

/** Runs the steps in sequence, so that no two calls overlap. */
async function record(steps: readonly Step[]): Promise<SpaceHistory> {
  const history = new SpaceHistory(() => performance.now());
  for (const step of steps) await step(history);
  return history;
}

test.each<[string, readonly Step[]]>([
  ['an acknowledged write is lost', [committed(1, set('a', 'v1')), get(entry('a'))]],
  [
    'a strong read is stale',
    [
      committed(1, set('a', 'v1')),
      committed(2, set('a', 'v2')),
      get(entry('a', 'v2', 2)),
      get(entry('a', 'v1', 1)),
    ],
  ],
  ['a sum is applied twice', [committed(1, add('a')), get(entry('a', 2, 1))]],
  [
    'a sum with an unknown outcome is applied twice',
    [failed('unknown', add('a')), get(entry('a', 1, 1)), get(entry('a', 2, 2))],
  ],
  [
    'half of a write is seen',
    [committed(1, set('a', 'v1'), set('b', 'v2')), get(entry('a', 'v1', 1), entry('b'))],
  ],
  [
    'one get returns two keys from different states',
    [
      committed(1, set('a', 'v1')),
      committed(2, set('a', 'v2'), set('b', 'v3')),
      get(entry('a', 'v1', 1), entry('b', 'v3', 2)),
    ],
  ],
  [
    'a list misses an entry before its limit',
    [
      committed(1, set('a', 'v1')),
      committed(2, set('b', 'v2')),
      committed(3, set('c', 'v3')),
      list(2, entry('a', 'v1', 1), entry('c', 'v3', 3)),
    ],
  ],
  [
    'two writes replace the same versions',
    [
      committed(1, set('a', 'v1'), set('b', 'v2')),
      committed(2, checkAt('a', 1), checkAt('b', 1), set('a', 'v3'), set('b', 'v4')),
      committed(3, checkAt('a', 1), checkAt('b', 1), set('a', 'v5'), set('b', 'v6')),
    ],
  ],
  [
    'a conflict reports the wrong check',
    [
      committed(1, set('a', 'v1')),
      committed(2, set('b', 'v2')),
      conflict([1], checkAt('a', 0), checkAt('b', 2), set('a', 'v3')),
    ],
  ],
  [
    'a write reported as not applied is seen',
    [failed('not-applied', set('a', 'v1')), get(entry('a', 'v1', 1))],
  ],
  [
    'a write with an unknown outcome is applied twice',
    [
      failed('unknown', set('a', 'v1')),
      get(entry('a', 'v1', 1)),
      committed(2, set('a', 'v2')),
      get(entry('a', 'v1', 3)),
    ],
  ],
  ['a value appears that no client wrote', [get(entry('a', 'ghost', 1))]],
])('%s: the checker rejects the history and saves it', async (_, steps) => {
  const history = await record(steps);
  const text = findViolation(history.operations) ?? '';
  expect(text).toMatch(/^not linearizable: /);
  const path = /npm run soak -- check-history (?<path>.*)\n$/.exec(text)?.groups?.['path'] ?? '';
  const kept = decodeHistory(readFileSync(path, 'utf8'));
  rmSync(dirname(path), { recursive: true });
  expect(kept).toEqual(history.operations);
  expect(kept).toHaveLength(steps.length);
});

test('a history that a single copy could have produced passes', async () => {
  const history = await record([
    get(entry('a'), entry('b')),
    committed(1, { key: 'a' }, set('a', 'v1'), add('b')),
    failed('unknown', set('a', 'v2'), add('b')),
    failed('not-applied', set('a', 'v3')),
    get(entry('a', 'v1', 1), entry('b', 1, 1)),
    list(9, entry('a', 'v2', 2), entry('b', 2, 2)),
    conflict([0], checkAt('a', 1), checkAt('b', 2), set('a', 'v4')),
    committed(5, checkAt('a', 2), checkAt('b', 2), { kind: 'delete', key: 'a' }),
    list(1, entry('b', 2, 2)),
    get(entry('a'), entry('b', 2, 2)),
  ]);
  expect(findViolation(history.operations)).toBeUndefined();
});

test('a failed read is left out of the history', async () => {
  const history = new SpaceHistory(() => performance.now());
  const caller = scripted({ kind: 'failed', error: 'planted' });
  expect(await history.get(caller, ['a'])).toBeUndefined();
  expect(await history.list(caller, { start: 'a', end: 'b', reverse: false })).toBeUndefined();
  expect(history.operations).toEqual([]);
});
