/**
 * Fills every kind of record, runs each job, and compares the whole store. The expectations do not come from the table:
 * a database's records are those that filling it added, and the exceptions are spelled out here by their prefixes.
 */
import { expect, onTestFinished, test } from 'vitest';
import { encodeKey, type LoadAction } from '../../../../api/model/index.ts';
import { asLogIndex } from '../../../../base/brand.ts';
import type { IMoveStep } from '../../../../protos/gen/groups.ts';
import { DamagedRecordError } from '../../../../storage/errors.ts';
import {
  chunkKeysOf,
  DatabaseRecords,
  detachState,
  digestWrites,
  findLoadProblem,
  isCompared,
  neverHeld,
  readForLoad,
  toStoredRecords,
  writeState,
} from '../../../../storage/index.ts';
import { textOfWord } from '../../../../storage/kv/model/keyspace.ts';
import { decodeRecord } from '../../../../storage/kv/model/record.ts';
import { kindOf, recordKinds } from '../../../../storage/kv/records/kinds.ts';
import { belongsTo } from '../../../../storage/kv/catalog/owners.ts';
import { SizeScan } from '../../../../storage/kv/usage/size-scan.ts';
import { noteLosses } from '../../../../tools/transfer/salvage.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import {
  change,
  copyDirectory,
  fill,
  idOf,
  neighbour,
  openEmpty,
  openGroups,
  salvage,
  storeOf,
  subject,
  sweep,
  unlimited,
  type Store,
} from '../../../support/storage/every-record.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';

const { database } = subject;
const number = textOfWord(database);
const token = `mt${'\x11'.repeat(8)}`;
/** What the subject has before it is filled. */
const catalogKeys = [
  `md${number}`,
  `mh${number}`,
  `mk${number}`,
  `mp${number}`,
  `mslot${number}`,
  `mspace${number}`,
  token,
];

const hasPrefix = (key: string, prefixes: string): boolean =>
  prefixes.split(' ').some((prefix) => key.startsWith(prefix));
const where = (store: Store, keep: (key: string) => boolean): Store =>
  new Map([...store].filter(([key]) => keep(key)));
const only = (store: Store, prefixes: string): Store =>
  where(store, (key) => hasPrefix(key, prefixes));
const except = (store: Store, prefixes: string): Store =>
  where(store, (key) => !hasPrefix(key, prefixes));
const added = (before: Store, after: Store): Store => where(after, (key) => !before.has(key));
const keysOf = (store: Store, ...more: string[]): string[] => [...store.keys(), ...more].toSorted();
const prefixesOf = (keys: Iterable<string>): string[] =>
  Array.from(keys, (key) => kindOf(key)?.prefix ?? key).toSorted();

/** Returns the replicated records, and fails on an unknown key anywhere in the store. */
async function scan(driven: DrivenMachine): Promise<Store> {
  const store = await storeOf(driven);
  expect(keysOf(store).filter((key) => kindOf(key) === undefined)).toEqual([]);
  return except(store, 'j l mapplied w');
}

async function openFilled() {
  const groups = await openGroups();
  const unfilled = await scan(groups.owner);
  await fill(groups.owner, database);
  const filled = await scan(groups.owner);
  return { ...groups, unfilled, filled, own: added(unfilled, filled) };
}

/** Leaves out what belongs to the old cluster: usage, sessions and the unfinished upload. */
function portable(own: Store): Store {
  const upload = keysOf(only(own, 'bt')).join('').slice(-8);
  return where(except(own, 'mu s'), (key) => !(key.startsWith('b') && key.includes(upload)));
}

/** Writes a backup into a new directory, and checks that it has only replicated records, in key order. */
async function restore({ machine }: DrivenMachine, one?: number): Promise<MemoryDirectory> {
  const [records, directory] = [machine.openRecords(), new MemoryDirectory()];
  const keys: string[] = [];
  async function* read() {
    for await (const batch of records.read({ database: one, batchBytes: 200 })) {
      keys.push(...batch.map(([key]) => key));
      yield batch;
    }
  }
  await writeState(directory.engine, { mark: records.mark, clusterVersion: 3 }, read());
  records.close();
  expect(keys).toEqual(keys.filter((key) => !hasPrefix(key, 'j l mapplied w')).toSorted());
  return directory;
}

async function checkOwner(): Promise<void> {
  const { owner, filled, own } = await openFilled();
  const address = owner.machine.catalog.slots.addressOf(database);
  expect(address).toEqual(subject);
  const found = where(filled, (key) => belongsTo(address, key, (other) => filled.get(other)));
  expect(keysOf(found)).toEqual(keysOf(own, ...catalogKeys));
}

async function checkScope(): Promise<void> {
  const { first, owner, filled } = await openFilled();
  expect(await scan(await DrivenMachine.open(await restore(owner)))).toEqual(filled);
  const shared = where(filled, (key) => kindOf(key)?.scope === 'cluster');
  expect(shared).toEqual(except(await scan(first), 'mself mversion'));
}

async function checkMove(): Promise<void> {
  const { first: target, owner, unfilled, own } = await openFilled();
  const before = await scan(target);
  const step = (driven: DrivenMachine, action: IMoveStep): void =>
    change(driven, { step: { database, epoch: 2, ...action } });
  step(owner, { leave: 0 });
  step(target, { arrive: subject.slot });
  step(owner, { seal: true });
  const view = owner.machine.openView();
  const source = new DatabaseRecords(owner.machine.catalog.slots.addressOf(database));
  const { records } = await source.readPage(view, { after: '', ...unlimited });
  view.close();
  expect([...records.keys()]).toEqual(keysOf(except(own, 'bc bt e mu t u')));
  const chunks = [...records].flatMap(([key, record]) => chunkKeysOf(key, record));
  const sent = new Map([...records, ...where(own, (key) => chunks.includes(key))]);
  step(target, { copy: { number: 1, records: toStoredRecords(sent) } });
  const account = owner.machine.usage.recordOf(database);
  step(target, { activate: { digest: digestWrites(neverHeld.digest, sent), account } });

  // The target stores the results in a space of its own.
  const space = textOfWord(target.machine.catalog.slots.results.of(database).space);
  const arrived = new Map(
    [...added(before, await scan(target))].map(([key, record]) => [
      key.replace(space, number),
      record,
    ]),
  );
  const derived = [
    'mblobs',
    'mexpiring',
    'midempotency',
    'mindexes',
    `mh${number}`,
    `mslot${number}`,
    `mspace${number}`,
  ];
  expect(keysOf(arrived)).toEqual(keysOf(own, ...derived));
  expect(except(arrived, 'm s')).toEqual(except(own, 'm s'));
  expect(where(sent, isCompared)).toEqual(except(sent, 's'));
  const moving = recordKinds.filter(({ move }) => move !== 'stay');
  expect(new Set(prefixesOf(arrived.keys()))).toEqual(new Set(moving.map(({ prefix }) => prefix)));

  step(owner, { depart: true });
  step(owner, { discard: true });
  const deletions = new Map(keysOf(records).map((key) => [key, undefined]));
  step(owner, { clear: { records: toStoredRecords(deletions) } });
  step(owner, { clear: {} });
  const changed = `mh${number} mindexes mnext`;
  expect(except(await scan(owner), changed)).toEqual(
    except(unfilled, `${changed} mslot${number} mspace${number}`),
  );
}

async function checkBackupOfOne(): Promise<void> {
  const { owner, filled, own } = await openFilled();
  const restored = await DrivenMachine.open(await restore(owner, database));
  const catalog = only(
    filled,
    `md${number} mindexes mjumps mk${number} mslot${number} mspace${number} ${token} mversion`,
  );
  const counts = Object.entries({ mblobs: '1', mcatalog: '2', mexpiring: '1', midempotency: '1' });
  const quota = [`mu${number}`, expect.stringMatching(/^0 0 0 1000000 /)] as const;
  expect(await scan(restored)).toEqual(new Map([...portable(own), ...catalog, ...counts, quota]));
  const ofDefault = await DrivenMachine.open(await restore(owner, 0));
  expect(await scan(ofDefault)).toEqual(only(filled, 'mindexes mjumps mr mversion'));
}

async function checkRestore(): Promise<void> {
  const { owner, filled } = await openFilled();
  const directory = await restore(owner);
  await detachState(directory.engine, {
    indexAfter: (last) => asLogIndex(last + 1000),
    stopsBackup: true,
  });
  const restored = await scan(await DrivenMachine.open(directory));
  expect(keysOf(restored)).toEqual(keysOf(except(filled, 'mbackup s'), 'mbackuprestored'));
  const changed = keysOf(where(filled, (key) => restored.get(key) !== filled.get(key)));
  expect(prefixesOf(changed)).toEqual(['mbackup', 'mjumps', 'mnext', 'mself', 's', 's', 's']);
  expect(changed.filter((key) => kindOf(key)?.restore === 'keep')).toEqual([]);
}

async function checkLoad(): Promise<void> {
  const [{ owner, own }, target] = [await openFilled(), await openEmpty()];
  target.apply({ kind: 'raiseClusterVersion', term, version: 5 });
  // So the copy gets the subject's slot, and its keys can be compared.
  target.apply({ kind: 'createDatabase', id: idOf(7), name: 'other' });
  const before = await scan(target);
  const actions: LoadAction[] = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(owner.machine, database, {
    floor: 5000,
    withResults: true,
  }))
    actions.push(action);
  actions.push({ kind: 'publish' });
  for (const [step, action] of actions.entries()) {
    expect(findLoadProblem(action)).toBeUndefined();
    expect(target.apply({ kind: 'loadDatabase', id: idOf(8), step, action })).toMatchObject({
      outcome: 'done',
    });
  }
  const after = await scan(target);
  const loaded = where(after, (key) => after.get(key) !== before.get(key));
  const visible = where(except(portable(own), 'c r'), (key) => !key.includes('hidden'));
  const derived = [
    'mblobs',
    'mcatalog',
    'md',
    'mexpiring',
    'midempotency',
    'mindexes',
    'mslot',
    'mspace',
  ];
  // Versionstamps and ids are new, and some keys hold them.
  expect(prefixesOf(loaded.keys())).toEqual(prefixesOf(keysOf(visible, ...derived)));
  expect(keysOf(only(loaded, 'bo d'))).toEqual(keysOf(only(visible, 'bo d')));
  expect(only(loaded, 'q t')).toEqual(only(visible, 'q t'));
  const loading = recordKinds.filter(({ load }) => load !== 'omit');
  expect(new Set(prefixesOf(loaded.keys()))).toEqual(new Set(loading.map(({ prefix }) => prefix)));
}

async function checkDrop(): Promise<void> {
  const [{ first, owner }, neverFilled] = [await openFilled(), await openGroups()];
  first.apply({ kind: 'dropDatabase', id: idOf(database) });
  await copyDirectory({ first, owner });
  await sweep(owner);
  await sweep(neverFilled.owner);
  const left = await scan(owner);
  const expected = except(await scan(neverFilled.owner), catalogKeys.join(' '));
  expect(keysOf(left)).toEqual(keysOf(expected, `mcleared${number}`));
  expect(except(left, 'm')).toEqual(except(expected, 'm'));
}

async function checkSize(): Promise<void> {
  const { owner, own } = await openFilled();
  // Two blobs of 5 bytes, with 64 more for each.
  let bytes = 2 * (5 + 64);
  for (const [key, record] of except(own, 'b e i mu n r s t u'))
    bytes +=
      key.length - 5 + (key.startsWith('d') ? decodeRecord(record).value.bytes : record).length;
  const sums = new SizeScan(owner.machine.catalog.slots.of(database));
  const sizeView = owner.machine.openSizeView();
  while (!(await sums.step(sizeView)));
  sizeView.view.close();
  expect([sums.entries, sums.bytes]).toEqual([3, bytes]);
}

/** Damages one record of each kind. The node then replays its log, and must have every entry that was intact. */
async function checkSalvage(prefixes = ''): Promise<void> {
  const { owner } = await openGroups();
  const store = await storeOf(owner);
  const log = [
    { kind: 'beginBlob', database: neighbour.database } as const,
    ...(await sweep(owner)),
  ];
  const essential = 'mapplied mcatalog md mh mp mself mslot mt mversion';
  const read = ({ machine }: DrivenMachine, lost: string) => ({
    entry: hasPrefix(lost, 'd') || machine.get(neighbour.database, encodeKey(['users', 1])),
    blob: hasPrefix(lost, 'bo') || machine.findBlob(neighbour.database, encodeKey(['blob']))?.bytes,
    indexes: hasPrefix(lost, 'n') || machine.indexes.of(neighbour.slot).length,
    served: [0, 1, 2, 3].map((each) => machine.catalog.directory.serves(each)),
    groups: machine.catalog.directory.groups.size,
    retired: keysOf(only(store, 'mr')).map((key) => machine.findStored(key) !== undefined),
  });
  const victims = new Map(keysOf(only(store, prefixes)).map((key) => [kindOf(key), key]));
  for (const key of victims.values()) {
    const outcome = await salvage(store, key).then(
      (salvaged) => {
        salvaged.now = owner.now;
        for (const command of log) salvaged.apply(command);
        return read(salvaged, key);
      },
      (error: unknown) => (error instanceof DamagedRecordError ? 'stopped' : error),
    );
    expect([key, outcome]).toEqual([key, hasPrefix(key, essential) ? 'stopped' : read(owner, key)]);
  }
}

async function checkExport(): Promise<void> {
  const store = await storeOf((await openGroups()).owner);
  const noted = where(store, (key) => {
    const notes = new Set<string>();
    const losses = { notes: [], ranges: [], slots: [{ database: 'shop', slot: neighbour.slot }] };
    noteLosses({ lostKeys: [Buffer.from(key, 'latin1')], losses }, undefined, notes);
    // A blob's owner is not exported, but its loss has a note too.
    return [...notes].some((note) => /^lost to damage in database shop: (?!any blobs)/.test(note));
  });
  expect(noted).toEqual(except(store, 'b c e i j l m p s t u w'));
}

/** One for each column. */
const checks = {
  owner: checkOwner,
  scope: checkScope,
  move: checkMove,
  backupOfOne: checkBackupOfOne,
  restore: checkRestore,
  load: checkLoad,
  drop: checkDrop,
  size: checkSize,
  salvage: checkSalvage,
  export: checkExport,
} satisfies Record<Exclude<keyof (typeof recordKinds)[number], 'name' | 'prefix'>, unknown>;

test('the rows are in key order, with distinct names, and no prefix begins another', () => {
  const prefixes = recordKinds.map(({ prefix }) => prefix);
  expect(prefixes).toEqual(prefixes.toSorted());
  expect(prefixes.map((prefix) => kindOf(prefix))).toEqual(recordKinds);
  expect(new Set(recordKinds.map(({ name }) => name)).size).toBe(recordKinds.length);
});

test('the store has every kind and no other, and the database has every kind that a database can own', async () => {
  const { owner, own } = await openFilled();
  expect(new Set(keysOf(await storeOf(owner)).map(kindOf))).toEqual(new Set(recordKinds));
  const owned = recordKinds.filter((kind) => kind.owner !== 'none');
  expect(new Set(keysOf(own, ...catalogKeys).map(kindOf))).toEqual(new Set(owned));
});

test.each(Object.entries(checks))(
  '%s: no record is missing, left over or unknown',
  async (_, check) => {
    await expect(check()).resolves.toBeUndefined();
  },
);

test.each([
  ['i', 'owner', 'slot'],
  ['mnext', 'scope', 'node'],
  ['p', 'move', 'stay'],
  ['t', 'backupOfOne', 'omit'],
  ['s', 'restore', 'keep'],
  ['q', 'load', 'omit'],
  ['q', 'drop', 'sweep'],
  ['p', 'size', 'free'],
  ['midempotency', 'salvage', 'skip'],
  ['r', 'export', 'omit'],
] as const)('a wrong row is caught: %s with %s: %s', async (prefix, column, wrong) => {
  const row = kindOf(prefix) ?? {};
  const right = { ...row };
  onTestFinished(() => void Object.assign(row, right));
  Object.assign(row, { [column]: wrong });
  await expect(checks[column](prefix)).rejects.toThrow(/^expected |count of expiring records/);
});
