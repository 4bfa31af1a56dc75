/** Groups of different cluster versions (N-9, Z-18). A fatal error of any node fails these tests. */
import { expect, test } from 'vitest';
import { encodeKey, latestClusterVersion } from '../../../../api/model/index.ts';
import { encodeCommand, readForLoad, toStoredRecords } from '../../../../storage/index.ts';
import { GroupRequest } from '../../../../protos/gen/groups.ts';
import { encodeRecords } from '../../../../storage/kv/snapshot/snapshot-format.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, setOf, u64 } from '../../../support/storage/kv-fixture.ts';
import { GroupWorld, uuidOf } from '../group-world.ts';

const raise = (group, version) =>
  group.apply({ kind: 'raiseClusterVersion', term: group.driven.term, version });
const versionsOf = (world) => world.all.map(({ machine }) => machine.clusterVersion);
const stored = (key, record) => ({ records: toStoredRecords(new Map([[key, record]])) });
const step = (action) => ({ step: { database: 0, epoch: 1, ...action } });
const commit = (parts) => ({ write: encodeCommand({ ...atomic({}), ...parts }) });
const load = (action) => ({ kind: 'loadDatabase', id: uuidOf('copy'), step: 1, action });
const loadOf = (...record) => load({ kind: 'records', chunk: encodeRecords([record]) });
/** The summary of a queue with a held message. */
const ofVersion4 = ['q\0\0\0\0\x02mail', '2 0 0 0 1'];

/** Each group rises as far as it may. */
async function openFollowing(count) {
  const world = await GroupWorld.open(count, 3);
  world.onCeilingRaised = (group) => raise(group, group.groups.ceiling.version);
  return world;
}

test('a group follows the version of the first group at once, and never passes it', async () => {
  const world = await openFollowing(3);
  await world.pass(2200);
  expect(world.all.map(({ groups }) => groups.ceiling.version)).toEqual([
    latestClusterVersion,
    3,
    3,
  ]);
  world.g3.isDown = true;
  raise(world.g1, 4);
  await world.pass(50);
  expect(versionsOf(world)).toEqual([4, 4, 3]);
  await world.pass(5000);
  world.g3.isDown = false;
  await world.until(() => world.g3.machine.clusterVersion === 4, 2000);
});

test.each([3, 4])('a first group of an earlier release holds the others at %i', async (version) => {
  const world = await openFollowing(2);
  world.beforeCall = (request) => (request.first = undefined);
  world.afterCall = (_, response) => (response.clusterVersion = undefined);
  raise(world.g1, version);
  await world.pass(3000);
  expect(versionsOf(world)).toEqual([version, version]);
  raise(await world.start('g3'), version + 1);
  await expect(world.add('g3')).rejects.toThrow("above the first group's");
  expect(world.g3.directory.identity).toBeUndefined();
});

test('a joining group waits for the first group, and has its version when it is enlisted', async () => {
  const world = await openFollowing(1);
  raise(world.g1, 5);
  world.g1.isDown = true;
  const g2 = await world.start('g2');
  await g2.restart({ name: 'g2', peerAddresses: ['g1'] });
  await world.pass(3000);
  expect(g2.groups.ceiling.version).toBe(3);
  let enlistedAt;
  world.beforeCall = ({ enlist }) => (enlistedAt ??= enlist && g2.machine.clusterVersion);
  world.g1.isDown = false;
  await world.until(() => g2.directory.identity !== undefined);
  expect(enlistedAt).toBe(5);
});

test('nodes above the first group are not added', async () => {
  const world = await GroupWorld.open(1, 4);
  raise(await world.start('g2'), 5);
  await expect(world.add('g2')).rejects.toMatchObject({ code: 'GROUP_CONFLICT' });
  expect(world.g1.directory.groups.size).toBe(0);
  raise(world.g1, 5);
  await world.add('g2');
});

test('a restored group rises with its reconnection, in time for a new public id', async () => {
  const world = await openFollowing(2);
  const restores = [await world.g1.backUp(), await world.g2.backUp()];
  for (const restore of restores) await restore();
  raise(world.g1, 5);
  await world.pass(3000);
  expect(versionsOf(world)).toEqual([5, 3]);
  await world.g1.administer({ reconnect: {} });
  expect(versionsOf(world)).toEqual([5, 5]);
  expect(world.g2.directory.identity.publicId).toBe('g1-restored');
});

test('a group that is already above the first group sends it nothing newer', async () => {
  const world = await GroupWorld.open(2, 3);
  raise(world.g2, 4);
  const kinds = [];
  world.beforeCall = ({ kind }) => kinds.push(kind);
  await expect(world.g2.write(loadOf(...ofVersion4))).rejects.toMatchObject({
    code: 'UPGRADE_REQUIRED',
    message: expect.stringContaining('group g1 is at version 3'),
  });
  expect(kinds).not.toContain('write');
  raise(world.g1, 4);
  await world.g2.write(loadOf(...ofVersion4));
});

test.each([
  ['an unknown command', { write: Uint8Array.of(0xfa, 0x7f, 0) }],
  [
    'a separate maximum',
    commit({ areSeparate: true, mutations: [{ ...setOf(['a'], u64(1n)), kind: 'max' }] }),
  ],
  ['an endless delay', commit({ enqueues: [{ deadlineMs: 0, delayMs: Number.MAX_SAFE_INTEGER }] })],
  ['a malformed load', { write: encodeCommand(loadOf(ofVersion4[0], '2 0 0 0 1 7')) }],
  ['a load with a bad name', { write: encodeCommand(load({ kind: 'begin', name: 'a b' })) }],
  ['a database with a bad id', { create: { id: 'x', name: 'a', group: 'g1' } }],
  ['a malformed batch', step({ copy: stored('bb\0\0\0\0\0\0\0\0', 'x') })],
  ['a batch of an unknown kind', step({ copy: stored('z', '') })],
  ['a malformed account', step({ activate: { account: 'x', sealedMs: 2 ** 50 } })],
  ['a malformed merge', { relist: stored('md\0\0\0\x01', 'x') }],
  ['a swap of one database', { swap: {} }],
  ['a batch of a later version', step({ copy: stored(...ofVersion4) }), 'UPGRADE_REQUIRED'],
  ['a merge before its version', { relist: {} }, 'UPGRADE_REQUIRED'],
])('%s is refused before it is proposed', async (_, given, errorCode = 'INVALID_REQUEST') => {
  const world = await GroupWorld.open(2, 3);
  const { groups, machine, directory } = world.g1;
  const { lastApplied } = machine;
  const request = { ...given, from: 'g2', to: 'g1', version: directory.version, timeoutMs: 1000 };
  const served = groups.serve(GroupRequest.decode(GroupRequest.encode(request).finish()));
  expect(await world.finish(served)).toMatchObject({ errorCode });
  expect(machine.lastApplied).toBe(lastApplied);
});

test.each([undefined, stored('md\0\0\0\x01', 'x'), { backup: Uint8Array.of(0xff) }])(
  'malformed response %# fails only its call',
  async (change) => {
    const world = await GroupWorld.open(2);
    world.afterCall = (_, response) => {
      response.pulled &&= change && { ...response.pulled, ...change };
      response.result = Uint8Array.of(0xff);
    };
    const creation = world.g2.write({ kind: 'createDatabase', id: uuidOf('a'), name: 'a' });
    await expect(creation).rejects.toMatchObject({ code: 'GROUP_UNAVAILABLE' });
    await world.pass(3000);
    world.afterCall = undefined;
    await world.until(() => world.g2.directory.version === world.g1.directory.version);
  },
);

test('a selective index that got into a log of version 3 is refused, as by release 0.3.0', async () => {
  const [source, target] = [await DrivenMachine.open(), await DrivenMachine.open()];
  target.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  const index = { name: 'by', prefix: encodeKey(['u']), fields: ['a'], unique: false, depth: 1 };
  source.apply({ kind: 'createIndex', database: 0, ...index });
  target.apply(load({ kind: 'begin', name: 'copy' }));
  const outcomes = [];
  for await (const { action } of readForLoad(source.machine, 0))
    outcomes.push(target.apply(load(action)).outcome);
  expect(outcomes).toEqual(['limit']);
});
