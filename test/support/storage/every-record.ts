/** A store with every kind of record, which commands have written. Nothing here reads the table of kinds. */
import { serialize } from 'node:v8';
import { expect } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { asLogIndex, asWallMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/groups.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import {
  callerOf,
  directoryPrefixes,
  encodeDelivery,
  readMessages,
  readPage,
  toStoredRecords,
} from '../../../storage/index.ts';
import { CheckedEngine } from '../../../storage/kv/checked-engine.ts';
import type { Command } from '../../../storage/kv/model/command.ts';
import { immediateClock } from '../immediate-clock.ts';
import { DrivenMachine, term } from './driven-machine.ts';
import { atomic, openMachine, setOf } from './kv-fixture.ts';
import { MemoryDirectory } from './memory-directory.ts';

/** The neighbour's slot is the subject's number, so a job that confuses the two takes the wrong records. */
export const subject = { database: 1, slot: 2, space: 1 };
export const neighbour = { database: 3, slot: 1 };

export const unlimited = { countMax: 10_000, bytesMax: Infinity };

export type Store = ReadonlyMap<string, string>;
export type Groups = { readonly first: DrivenMachine; readonly owner: DrivenMachine };

export const idOf = (database: number): string => `00000000-0000-4000-8000-00000000000${database}`;

export function tokenOf(digit: number, database: number): Command & { kind: 'createToken' } {
  const [id, hash] = [String(digit).repeat(16), String(digit).repeat(64)];
  return { kind: 'createToken', id, hash, tokenKind: 'full', database, label: '' };
}

export function signingKeyOf(
  number: number,
  database: number,
): Command & { kind: 'addSigningKey' } {
  const key = { id: `key${number}`, algorithm: 'ES256', publicKey: `{"x":"${number}"}` } as const;
  const requestId = String(number).padStart(16, '0');
  return {
    kind: 'addSigningKey',
    database,
    requestId,
    ...key,
    label: '',
    secret: `secret${number}`,
  };
}

export async function openEmpty(): Promise<DrivenMachine> {
  const driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  return driven;
}

/** Two groups. The second owns the neighbour, which is filled, and the subject, which is still empty. */
export async function openGroups(): Promise<Groups> {
  const [first, owner] = [await openEmpty(), await openEmpty()];
  owner.apply(tokenOf(9, 0));
  owner.apply({ kind: 'revokeToken', id: tokenOf(9, 0).id });
  const setting = { target: '/backups', everyMs: 60_000, keepMs: 60_000, recipients: [] };
  owner.apply({ kind: 'setBackup', setting });
  owner.machine.storeMismatch({ index: asLogIndex(1), hash: 'a', quorumHash: 'b' });
  const groups = [0, 1].map((number) => ({ number, revision: 1, name: `g${number + 1}` }));
  change(first, { enlist: { number: 0, groups } });
  change(owner, { enlist: { number: 1, groups } });
  for (const database of [1, 2, 3]) {
    change(first, { create: { id: idOf(database), name: `db${database}`, group: 1 } });
    first.apply(tokenOf(database, database));
  }
  // Only now, so that the databases above have counted numbers.
  for (const driven of [first, owner])
    driven.apply({ kind: 'raiseClusterVersion', term, version: 4 });
  for (const database of [1, 2, 3]) first.apply(signingKeyOf(database, database));
  change(first, { create: { id: idOf(4), name: 'dropped', group: 1 } });
  first.apply({ kind: 'dropDatabase', id: idOf(4) });
  await first.cleanUp();
  await copyDirectory({ first, owner });
  change(owner, { swap: { database: 1, copy: 2, kept: 3 } });
  change(owner, { step: { database: 1, epoch: 1, leave: 0 } });
  change(owner, { step: { database: 1, epoch: 1, stay: true } });
  // A group counts its ids only until its first jump.
  owner.apply({ kind: 'openSession', database: neighbour.database, ttlMs: 10_000 });
  first.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  const reading = { clockMs: owner.now, random: 1 };
  owner.apply({ kind: 'raiseClusterVersion', term, version: 6, reading });
  await fill(owner, neighbour.database);
  return { first, owner };
}

export function change(driven: DrivenMachine, given: wire.IGroupChange): void {
  const bytes = wire.GroupChange.encode(given).finish();
  const result = driven.apply({ kind: 'changeGroups', term, change: bytes });
  expect(result).toMatchObject({ outcome: 'done' });
}

export async function copyDirectory({ first, owner }: Groups): Promise<void> {
  const view = first.machine.openView();
  const { records } = await readPage(view, directoryPrefixes, { after: '', ...unlimited });
  view.close();
  const { version } = first.machine.catalog.directory;
  change(owner, { mirror: { records: toStoredRecords(records), version } });
}

/** Uses every feature that stores something for a database. */
export async function fill(driven: DrivenMachine, database: number): Promise<void> {
  const commit = (parts: object): void =>
    expect(driven.apply({ ...atomic({ database }), ...parts })?.kind).toBe('committed');
  const value = { bytes: serialize({ name: 'Ada' }), encoding: 'v8' } as const;
  driven.apply({ kind: 'setQuota', database, quota: { bytes: 1_000_000 } });
  const index = { name: 'by_name', prefix: encodeKey(['users']), fields: ['name'], unique: false };
  const where = [{ field: 'deletedAt', equals: new Uint8Array() }];
  driven.apply({ kind: 'createIndex', database, ...index, depth: 1, where });
  while (driven.machine.sweeps.unfinishedIndexCount > 0)
    for (const step of (await driven.machine.sweeps.findIndexing(term))?.commands ?? [])
      driven.apply(step);
  commit({
    mutations: [
      setOf(['users', 1], value),
      setOf(['hidden'], value),
      { ...setOf(['brief'], value), expiry: { kind: 'in', ms: 10_000 } },
      { kind: 'setBlob', key: encodeKey(['blob']), blob: upload(driven, database), bytes: 5 },
    ],
    idempotency: { key: Buffer.from('once'), deadlineMs: 0, caller: callerOf('ada') },
  });
  commit({ mutations: [{ kind: 'deleteRange', key: encodeKey(['h']), end: encodeKey(['i']) }] });
  upload(driven, database);
  driven.apply({ kind: 'openSession', database, ttlMs: 10_000 });

  const content = { payload: Buffer.from('hi'), backoffMs: [], topic: 'mail' };
  const message = { deadlineMs: 0, delayMs: 0, keysIfUndelivered: [], ...content };
  const deduplication = { key: Buffer.from('once'), windowMs: 5000 };
  commit({ enqueues: [message, { ...message, deduplication }, { ...message, topic: '' }] });
  const ordered = { ...message, orderingKey: 'ada' };
  commit({ enqueues: [ordered, ordered, { ...ordered, topic: '' }, { ...ordered, topic: '' }] });
  const view = driven.machine.openView();
  const { items } = await readMessages(view, { slot: database, topic: 'mail' }, unlimited);
  view.close();
  const reject = [encodeDelivery({ key: items[0]?.key ?? '', attempts: 0 })];
  driven.apply({ kind: 'settleMessages', database, acknowledge: [], reject });
  const timing = { cron: '0 0 * * *', timeZone: 'UTC', skipIfQueued: false };
  driven.apply({ kind: 'setSchedule', database, name: 'daily', ...timing, ...content });
  driven.apply({ kind: 'setImportRecord', database, id: 'all', record: Buffer.from('source') });
}

function upload(driven: DrivenMachine, database: number): number {
  const begun = driven.apply({ kind: 'beginBlob', database });
  const blob = begun?.kind === 'blob' ? begun.blob : 0;
  driven.apply({ kind: 'writeBlob', database, blob, chunk: 0, data: Buffer.from('chunk') });
  return blob;
}

/** Lets every deadline pass, except those of queues, and does the leader's cleanup. Returns its commands. */
export async function sweep(driven: DrivenMachine): Promise<readonly Command[]> {
  const applied: Command[] = [];
  for (;;) {
    driven.now += 2 * 86_400_000;
    const sessions = driven.machine.sweeps.findSessionSweep(asWallMs(driven.now), term);
    const commands = [...(await driven.findCleanup()), ...(sessions?.commands ?? [])];
    if (commands.length === 0) return applied;
    for (const command of commands) driven.apply(command);
    applied.push(...commands);
  }
}

/** Returns the whole engine after a checkpoint, without checksums. */
export async function storeOf({ machine, directory }: DrivenMachine): Promise<Store> {
  await machine.checkpoint();
  const snapshot = new CheckedEngine(directory.engine, 'mapplied').snapshot();
  const iterator = snapshot.iterate({ start: '', end: '\u0100', reverse: false });
  const store = new Map<string, string>();
  for (let page = await iterator.next(1000); page.length > 0; page = await iterator.next(1000))
    for (const [key, record] of page) store.set(key, record);
  await iterator.close();
  snapshot.close();
  return store;
}

/** Opens a copy of the store for a salvage, in which the record under `damaged` fails its checksum. */
export async function salvage(store: Store, damaged: string): Promise<DrivenMachine> {
  const contents = { current: new Map<string, string>() };
  const engine = new MemoryEngine(contents);
  const checked = new CheckedEngine(engine, 'mapplied');
  checked.advanceTo('checked');
  await checked.write([...store].map(([key, value]) => ({ kind: 'put', key, value })));
  await engine.write([{ kind: 'put', key: damaged, value: `${engine.get(damaged)}!` }]);
  const directory = new MemoryDirectory(contents);
  const machine = await openMachine(directory, immediateClock, { toleratesDamage: true });
  return new DrivenMachine(machine, directory);
}
