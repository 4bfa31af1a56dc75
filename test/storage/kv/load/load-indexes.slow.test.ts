/** Indexes in every state, through each way of copying a state. */
import { join } from 'node:path';
import { serialize } from 'node:v8';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { encodeKey, type KeyPart, type LoadAction } from '../../../../api/model/index.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import {
  encodeRecords,
  findLoadProblem,
  readForLoad,
  shiftDeadlines,
  writeState,
} from '../../../../storage/index.ts';
import { toDefinition } from '../../../../storage/kv/load/load-indexes.ts';
import { textOfBytes, userDataPrefix } from '../../../../storage/kv/model/keyspace.ts';
import { encodeRecord } from '../../../../storage/kv/model/record.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { openMachine, setOf } from '../../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../../support/storage/level-directory.ts';
import { metaOf, readAll, receive } from '../../../support/storage/machine-snapshots.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';
import { damageRecord } from '../../../support/storage/record-damage.ts';
import { temporaryDirectory } from '../../backup/samples.ts';

const id = '11111111-1111-4111-8111-111111111111';
const states = { by_email: 'ready', by_size: 'ready', by_team: 'failed', by_tag: 'building' };
const valueOf = (value: unknown) => ({ encoding: 'v8', bytes: serialize(value) }) as const;
const user = (key: KeyPart, value: unknown) => setOf(['users', key], valueOf(value));

async function open() {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  return driven;
}

function create(driven: DrivenMachine, name: string, field: string, unique = false) {
  driven.apply({
    kind: 'createIndex',
    database: 0,
    name,
    prefix: encodeKey(['users']),
    fields: [field],
    unique,
  });
}

async function build(driven: DrivenMachine, stepsMax = Infinity) {
  for (let step = 0; step < stepsMax; step += 1) {
    const work = await driven.machine.sweeps.findIndexing(term);
    if (work === undefined) return;
    for (const command of work.commands) driven.apply(command);
  }
}

/** An expired and a hidden entry are still stored, and others have taken their unique values. */
async function openSource() {
  const source = await open();
  create(source, 'by_email', 'email', true);
  create(source, 'by_size', 'bytes');
  create(source, 'dropped', 'email');
  source.commit(
    ...Array.from({ length: 300 }, (_, n) => user(n, { email: `é${n}`, team: 1, tags: [n % 3] })),
  );
  create(source, 'by_team', 'team', true);
  await build(source);
  const key = encodeKey(['users', 'expired']);
  source.commit({
    kind: 'set',
    key,
    value: valueOf({ email: 'freed' }),
    expiry: { kind: 'in', ms: 5 },
  });
  source.commit({
    kind: 'deleteRange',
    key: encodeKey(['users', 0]),
    end: encodeKey(['users', 1]),
  });
  source.now += 10;
  source.commit(
    user('heir', { email: 'freed' }),
    user('large', { email: 'é0', text: 'x'.repeat(60_000) }),
  );
  const blob = source.upload([Buffer.from('first'), Buffer.from('second')]);
  source.commit({ kind: 'setBlob', key: encodeKey(['users', 'blob']), blob, bytes: 11 });
  create(source, 'by_tag', 'tags[]');
  await build(source, 2);
  source.apply({ kind: 'dropIndex', database: 0, name: 'dropped' });
  expect(source.machine.indexes.findByName(0, 'by_tag')?.scanned).toBeGreaterThan(0);
  return source;
}

function statesOf({ machine }: Pick<DrivenMachine, 'machine'>, slot: number) {
  return Object.fromEntries(machine.indexes.of(slot).map(({ name, state }) => [name, state]));
}

/** Returns the number of index entries. */
async function verify({ machine }: DrivenMachine, database: number, name: string) {
  const view = machine.openView();
  let count = 0;
  for (let cursor: Uint8Array | undefined = new Uint8Array(); cursor !== undefined;) {
    const page = await view.verifyIndex({ database, name, cursor });
    expect(page.faults).toEqual([]);
    count += page.indexEntryCount;
    cursor = page.cursor;
  }
  view.close();
  return count;
}

async function expectCopy(copy: DrivenMachine, database = 0) {
  copy.now += 10;
  expect(statesOf(copy, database)).toEqual(states);
  expect(copy.machine.indexes.findByName(database, 'by_team')?.failure?.keys).toHaveLength(2);
  expect(await verify(copy, database, 'by_email')).toBe(301);
  expect(await verify(copy, database, 'by_size')).toBe(1);
  await build(copy);
  await copy.cleanUp();
  expect(await verify(copy, database, 'by_tag')).toBe(299);
  expect(await verify(copy, database, 'by_email')).toBe(301);
  expect(await copy.storedKeys('n')).toHaveLength(4);
}

async function saveOne(
  source: DrivenMachine,
  { engine }: DrivenMachine['directory'],
  database = 0,
) {
  const records = source.machine.openRecords();
  await writeState(
    engine,
    { mark: records.mark, clusterVersion: 3 },
    records.read({ database, batchBytes: 65_536 }),
  );
  records.close();
}

/** The leader works between the steps. */
async function load(actions: readonly LoadAction[]) {
  const target = await open();
  const all = [{ kind: 'begin', name: 'copy' }, ...actions, { kind: 'publish' }] as const;
  const outcomes = new Set<unknown>();
  for (const [step, action] of all.entries()) {
    expect(findLoadProblem(action)).toBeUndefined();
    await build(target);
    const result = target.apply({ kind: 'loadDatabase', id, step, action });
    outcomes.add(result?.kind === 'catalog' && result.outcome);
  }
  return { target, outcomes: [...outcomes] };
}

async function actionsOf({ machine }: DrivenMachine) {
  const actions: LoadAction[] = [];
  for await (const { action } of readForLoad(machine, 0)) actions.push(action);
  return actions;
}

const stepOf = (...records: (readonly [string, string])[]) =>
  ({ kind: 'records', chunk: encodeRecords(records) }) as const;
const entryOf = (key: KeyPart[], value: unknown) =>
  [
    userDataPrefix(0) + textOfBytes(encodeKey(key)),
    encodeRecord(valueOf(value), '0'.repeat(20)),
  ] as const;

async function readyIndex() {
  const source = await open();
  create(source, 'by_email', 'email', true);
  await build(source);
  const [index] = source.machine.indexes.all;
  if (index === undefined) throw new Error('no index');
  return index;
}

test('a snapshot carries them', async () => {
  const { machine } = await openSource();
  const copy = await DrivenMachine.open(await openLevelDirectory(temporaryDirectory()));
  onTestFinished(async () => await copy.machine.close());
  const sink = await copy.machine.receiveSnapshot(metaOf(machine));
  await receive(sink, await readAll(machine.openSnapshot(metaOf(machine))));
  await sink.install();
  expect(copy.machine.lastApplied).toBe(machine.lastApplied);
  await expectCopy(copy);
});

test('a backup of one database carries them, and cleared deadlines revive no former owner', async () => {
  const [source, directory, other] = [
    await openSource(),
    new MemoryDirectory(),
    new MemoryDirectory(),
  ];
  await saveOne(source, directory);
  await shiftDeadlines(directory.engine, {
    now: source.now,
    byMs: Infinity,
    signal: new AbortController().signal,
  });
  await expectCopy(await DrivenMachine.open(directory));
  source.apply({ kind: 'createDatabase', id, name: 'other' });
  await saveOne(source, other, 1);
  expect(await (await DrivenMachine.open(other)).storedKeys('np')).toEqual([]);
});

test('a load carries them, and nothing remains of a dropped copy', async () => {
  const { target } = await load(await actionsOf(await openSource()));
  await target.restart();
  await expectCopy(target, 1);
  target.apply({ kind: 'dropDatabase', id });
  await target.cleanUp();
  await build(target);
  expect(await target.storedKeys('dnp')).toEqual([]);
});

test('an index stays ready if a page has too many pointers for one step', async () => {
  const source = await open();
  create(source, 'by_element', '[]');
  await build(source);
  for (let n = 0; n < 10; n += 1)
    source.commit(
      user(
        `${n}`.repeat(1900),
        Array.from({ length: 256 }, (_, at) => at),
      ),
    );
  const actions = await actionsOf(source);
  expect(actions).toHaveLength(3);
  expect(statesOf((await load(actions)).target, 1)).toEqual({ by_element: 'ready' });
});

test('definitions must be valid, first, alone and free of conflicts, and pointers are refused', async () => {
  const index = await readyIndex();
  const [definition, entry] = [toDefinition(index), entryOf(['users', 1], { email: 1 })];
  for (const action of [
    stepOf(definition, entry),
    stepOf([definition[0], 'x']),
    stepOf(toDefinition({ ...index, fields: [] })),
    stepOf(
      toDefinition({
        ...index,
        state: 'failed',
        failure: { reason: 'x', keys: [Uint8Array.of(255)] },
      }),
    ),
    stepOf([`${index.pointers.start}x`, 'x']),
  ])
    expect(findLoadProblem(action)).toBeDefined();
  for (const actions of [
    [stepOf(entry), stepOf(definition)],
    [stepOf(definition, toDefinition({ ...index, unique: false }))],
  ])
    expect((await load(actions)).outcomes).toEqual(['done', 'limit', 'notFound']);
});

test('whatever entries are loaded, the index agrees with them or has failed', async () => {
  const definitions = stepOf(toDefinition(await readyIndex()));
  const key = fc.tuple(fc.constantFrom('users', 'users', 'users', 'by_email'), fc.nat(3));
  const step = fc.oneof(
    fc
      .array(fc.tuple(key, fc.nat(4)), { minLength: 1, maxLength: 2 })
      .map((all) => stepOf(...all.map(([parts, email]) => entryOf(parts, { email })))),
    key.map(
      (parts) =>
        ({
          kind: 'blobChunk',
          key: encodeKey(parts),
          number: 0,
          data: Buffer.of(1),
          expiresAt: 0,
        }) as const,
    ),
  );
  const seen = new Set<unknown>();
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 4 }), async (steps) => {
      const { target, outcomes } = await load([definitions, ...steps]);
      fc.pre(outcomes.length === 1);
      await build(target);
      const state = statesOf(target, 1)['by_email'];
      seen.add(state);
      const count = state === 'ready' ? await verify(target, 1, 'by_email') : 0;
      expect(await target.storedKeys('p')).toHaveLength(count);
    }),
    { seed: 1, numRuns: 100 },
  );
  expect(seen).toEqual(new Set(['ready', 'failed']));
});

test('the scrub finds a damaged pointer, and a salvage keeps the intact definitions', async () => {
  const path = temporaryDirectory();
  const level = join(path, '0000000000000001');
  const directory = await openLevelDirectory(path);
  await saveOne(await openSource(), directory);
  await directory.close();
  await damageRecord(level, 'p');
  const damaged = await openMachine(await openLevelDirectory(path), immediateClock);
  await expect(async () => {
    for await (const _ of damaged.checkRecords(65_536));
  }).rejects.toThrow(CorruptionError);
  await damaged.close();
  for (const prefix of ['mindexes', 'n']) await damageRecord(level, prefix);
  const machine = await openMachine(await openLevelDirectory(path, true), immediateClock, {
    toleratesDamage: true,
  });
  expect(statesOf({ machine }, 0)).toEqual({ ...states, by_email: undefined });
  await machine.close();
});
