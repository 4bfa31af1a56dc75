/** Replays logs on a slow disk: apply makes no direct lookup, and reaches the state that it reaches on a fast disk. */
import { serialize } from 'node:v8';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import type { Entry } from '../../../../raft/index.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import { DatabaseRecords, toStoredRecords } from '../../../../storage/index.ts';
import { replayEntries } from '../../../../storage/kv/prefetch/replay.ts';
import { sampleOf } from '../../../../storage/kv/prefetch/sample.ts';
import { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import {
  change,
  copyDirectory,
  fill,
  idOf,
  openGroups,
  subject,
  sweep,
  unlimited,
} from '../../../support/storage/every-record.ts';
import {
  atomic,
  directoryOf,
  entryOf,
  openMachine,
  setOf,
  u64,
} from '../../../support/storage/kv-fixture.ts';

class SlowEngine extends MemoryEngine {
  /** The direct lookups until the engine notices that they are slow. */
  allowed = 0;
  counts = { direct: 0, fetched: 0, atOnce: 0 };
  /** A fetch has read its value before it waits for this. */
  delay = async (_key: string): Promise<void> => await Promise.resolve();
  #fetching = 0;

  override get(key: string): string | undefined {
    this.counts.direct += 1;
    return super.get(key);
  }

  override mayBlock(): boolean {
    return this.counts.direct < this.allowed;
  }

  override async fetch(key: string): Promise<string | undefined> {
    this.counts.fetched += 1;
    this.counts.atOnce = Math.max(this.counts.atOnce, ++this.#fetching);
    const value = super.get(key);
    await this.delay(key);
    this.#fetching -= 1;
    return value;
  }
}

afterEach(() => void vi.restoreAllMocks());

async function openSlow() {
  const engine = new SlowEngine();
  const machine = await openMachine(engine, immediateClock, { cacheBytesMax: 0 });
  const forget = async (): Promise<void> => {
    await machine.checkpoint();
    engine.counts = { direct: 0, fetched: 0, atOnce: 0 };
  };
  return { engine, machine, forget };
}

/** Returns a function that gives the entries which a machine has applied since this call. */
function recordLogs(): (driven: DrivenMachine) => readonly Entry[] {
  const { mock } = vi.spyOn(KvStateMachine.prototype, 'apply');
  return ({ machine }) =>
    mock.calls.flatMap(([entries], at) => (mock.contexts[at] === machine ? entries : []));
}

const hashOf = (machine: KvStateMachine) => machine.hashAt(machine.lastApplied);
const times = <Item>(length: number, itemOf: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => itemOf(at));
const keyOf = (at: number) => encodeKey(['docs', at]);
const documentOf = (email: unknown, body = '') =>
  ({ bytes: serialize({ email, body }), encoding: 'v8' }) as const;
const sumOf = (at: number) => ({ kind: 'sum', key: keyOf(at), value: u64(1n) }) as const;
const index = {
  kind: 'createIndex',
  database: 0,
  name: 'by_email',
  prefix: encodeKey(['docs']),
  fields: ['email'],
  unique: true,
} as const;

it.each([1, 7])(
  'fetches every kind of record, with a checkpoint after %i entries',
  async (step) => {
    const logOf = recordLogs();
    const groups = await openGroups();
    await fill(groups.owner, subject.database);
    groups.first.apply({ kind: 'dropDatabase', id: idOf(subject.database) });
    await copyDirectory(groups);
    await sweep(groups.owner);
    for (const driven of [groups.first, groups.owner]) {
      const log = logOf(driven);
      const { engine, machine, forget } = await openSlow();
      for (let at = 0; at < log.length; at += step) {
        await forget();
        await replayEntries(machine, log.slice(at, at + step));
        expect(engine.counts.direct, `entry ${at + 1}`).toBe(0);
      }
      expect(hashOf(machine)).toBe(hashOf(driven.machine));
    }
  },
);

it('fetches what the removal of a database that has moved away looks up', async () => {
  const logOf = recordLogs();
  const { owner } = await openGroups();
  const { database } = subject;
  await fill(owner, database);
  const step = (action: object) => change(owner, { step: { database, epoch: 2, ...action } });
  step({ leave: 0 });
  step({ seal: true });
  const view = owner.machine.openView();
  const source = new DatabaseRecords(owner.machine.catalog.slots.addressOf(database));
  const { records } = await source.readPage(view, { after: '', ...unlimited });
  view.close();
  step({ depart: true });
  step({ discard: true });
  const { engine, machine, forget } = await openSlow();
  machine.apply(logOf(owner));
  await forget();
  const deletions = new Map(records.keys().map((key) => [key, undefined]));
  step({ clear: { records: toStoredRecords(deletions) } });
  await replayEntries(machine, logOf(owner).slice(machine.lastApplied));
  expect([engine.counts.direct, hashOf(machine)]).toEqual([0, hashOf(owner.machine)]);
});

const emailsOf = (at: number) => times(50, (each) => `${at} ${each}`);
const indexed = async (driven: DrivenMachine, fields = ['email']): Promise<void> => {
  driven.apply({ ...index, fields });
  await driven.cleanUp();
};

describe('an entry with many keys', () => {
  const count = 200;
  const sets = times(count, (at) => setOf(['docs', at], documentOf(at)));
  const deletes = times(count, (at) => ({ kind: 'delete', key: keyOf(at) }) as const);
  const separately = (driven: DrivenMachine) => () =>
    driven.apply({ ...atomic({ mutations: sets }), areSeparate: true });
  /** Each prepares a state, and returns the work that meets the slow disk. */
  const cases: Record<string, (driven: DrivenMachine) => Promise<() => unknown> | (() => unknown)> =
    {
      checks: (driven) => () =>
        driven.apply(
          atomic({ checks: deletes.map(({ key }) => ({ key, versionstamp: undefined })) }),
        ),
      sums: (driven) => () => driven.commit(...times(count, (at) => sumOf(count + at))),
      'an index build': (driven) => async () => await indexed(driven),
      async 'deletes under an index'(driven) {
        await indexed(driven);
        return () => driven.commit(...deletes);
      },
      async 'separate sets of taken unique values'(driven) {
        await indexed(driven);
        const mutations = times(count, (at) => setOf(['docs', count + at], documentOf(at)));
        return () => driven.apply({ ...atomic({ mutations }), areSeparate: true, isPartial: true });
      },
      async 'unique elements'(driven) {
        await indexed(driven, ['email[]']);
        return () =>
          driven.commit(...times(4, (at) => setOf(['docs', at], documentOf(emailsOf(at)))));
      },
      'sets under a quota'(driven) {
        driven.apply({ kind: 'setQuota', database: 0, quota: { bytes: 1e6 } });
        return () => driven.commit(...sets);
      },
      'separate sets under a quota'(driven) {
        driven.apply({ kind: 'setQuota', database: 0, quota: { bytes: 1e6 } });
        return separately(driven);
      },
      'separate sets beside a key that expires'(driven) {
        driven.commit({ ...setOf(['brief'], u64(1n)), expiry: { kind: 'in', ms: 1e6 } });
        return separately(driven);
      },
      'separate sets that replace blobs'(driven) {
        for (const { key } of deletes)
          driven.commit({ kind: 'setBlob', key, blob: driven.upload([]), bytes: 0 });
        return separately(driven);
      },
      'a sweep of expired keys'(driven) {
        driven.commit(
          ...times(count, (at) => ({
            ...setOf(['docs', at], u64(1n)),
            expiry: { kind: 'in', ms: 1 } as const,
          })),
        );
        return async () => await sweep(driven);
      },
      async 'the reclaim of an indexed range'(driven) {
        await indexed(driven);
        driven.commit({ kind: 'deleteRange', key: keyOf(0), end: keyOf(count) });
        return async () => await driven.cleanUp();
      },
    };

  it.each(Object.entries(cases))(
    'notices that the disk has become slow: %s',
    async (_, prepare) => {
      const logOf = recordLogs();
      const driven = await DrivenMachine.openOld();
      driven.apply({ kind: 'raiseClusterVersion', term, version: 5 });
      driven.commit(...sets);
      const work = await prepare(driven);
      const { engine, machine, forget } = await openSlow();
      machine.apply(logOf(driven));
      await forget();
      await work();
      engine.allowed = 3;
      await replayEntries(machine, logOf(driven).slice(machine.lastApplied));
      expect(engine.counts).toMatchObject({ direct: 3, atOnce: 64 });
      expect(hashOf(machine)).toBe(hashOf(driven.machine));
    },
  );

  it('looks up nothing for separate sets that nothing depends on, so they need no sample', async () => {
    const { engine, machine, forget } = await openSlow();
    await forget();
    const command = { ...atomic({ mutations: sets }), areSeparate: true };
    expect(sampleOf(command, machine.state.executor)).toBeUndefined();
    machine.apply([entryOf(1, command)]);
    expect([engine.counts.direct, machine.get(0, keyOf(0)) !== undefined]).toEqual([0, true]);
  });
});

const sums = (...keys: number[]): Entry[] =>
  keys.map((key, at) => entryOf(at + 1, atomic({ mutations: [sumOf(key)] })));

it.each([
  { allowed: 0, counts: { direct: 0, fetched: 50, atOnce: 50 } },
  { allowed: Infinity, counts: { direct: 50, fetched: 0, atOnce: 0 } },
])('looks up the key of each small entry once: $counts', async ({ allowed, counts }) => {
  const { engine, machine, forget } = await openSlow();
  await forget();
  engine.allowed = allowed;
  await replayEntries(machine, sums(...times(50, (at) => at)));
  expect(engine.counts).toEqual(counts);
});

it.each(['held', 'in flight'])(
  'drops a record that is %s when a checkpoint replaces it (K-10)',
  async (when) => {
    const { engine, machine } = await openSlow();
    const waiting: (() => void)[] = [];
    engine.delay = async () => {
      if (waiting.length < 3) await new Promise<void>((resolve) => void waiting.push(resolve));
    };
    const replayed = replayEntries(machine, sums(1, 2, 1));
    if (when === 'held') waiting[2]?.();
    waiting[0]?.();
    while (machine.lastApplied === 0) await Promise.resolve();
    await machine.checkpoint();
    for (const resolve of waiting) resolve();
    await replayed;
    expect([...(machine.get(0, keyOf(1))?.value.bytes ?? [])]).toEqual([...u64(2n).bytes]);
  },
);

it('leaves a failed fetch to a direct lookup', async () => {
  const { engine, machine } = await openSlow();
  machine.apply(sums(1));
  await machine.checkpoint();
  engine.delay = async () => await Promise.reject(new Error('the engine was reopened'));
  await replayEntries(machine, sums(1, 1).slice(1));
  expect([...(machine.get(0, keyOf(1))?.value.bytes ?? [])]).toEqual([...u64(2n).bytes]);
});

it('keeps only the records that fit, and fetches the others into the page cache', async () => {
  const { engine, machine, forget } = await openSlow();
  const driven = new DrivenMachine(machine, directoryOf(engine));
  driven.apply({ kind: 'raiseClusterVersion', term, version: 5 });
  driven.commit(...times(150, (at) => setOf(['docs', at], documentOf(at, 'x'.repeat(60_000)))));
  await forget();
  const get = vi.spyOn(engine, 'get');
  const checks = times(150, (at) => ({ key: keyOf(at), versionstamp: undefined }));
  await replayEntries(machine, [entryOf(3, atomic({ checks }))]);
  expect(engine.counts.fetched).toBe(150);
  expect(150 - new Set(get.mock.calls.flat()).size).toBe(Math.floor(2 ** 20 / 60_000));
});
