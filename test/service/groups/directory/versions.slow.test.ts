/** Groups of different cluster versions (N-9, Z-18). A fatal error of any node fails these tests. */
import { expect, test } from 'vitest';
import { latestClusterVersion } from '../../../../api/model/index.ts';
import { encodeCommand, toStoredRecords } from '../../../../storage/index.ts';
import { GroupRequest } from '../../../../protos/gen/groups.ts';
import { emptyHold, encodeHold, holdKey } from '../../../../storage/kv/queue/hold-record.ts';
import { encodeRecords } from '../../../../storage/kv/snapshot/snapshot-format.ts';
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
const summaryKey = 'q\0\0\0\0\x02mail';
const ofVersion7 = [holdKey(0), encodeHold(emptyHold)];

/** Each group rises as far as it may. */
async function openFollowing(count) {
  const world = await GroupWorld.open(count, 6);
  world.onCeilingRaised = (group) => raise(group, group.groups.ceiling.version);
  return world;
}

test('a group follows the version of the first group at once, and never passes it', async () => {
  const world = await openFollowing(3);
  await world.pass(2200);
  expect(world.all.map(({ groups }) => groups.ceiling.version)).toEqual([
    latestClusterVersion,
    6,
    6,
  ]);
  world.g3.isDown = true;
  raise(world.g1, 7);
  await world.pass(50);
  expect(versionsOf(world)).toEqual([7, 7, 6]);
  await world.pass(5000);
  world.g3.isDown = false;
  await world.until(() => world.g3.machine.clusterVersion === 7, 2000);
});

test('a joining group waits for the first group, and has its version when it is enlisted', async () => {
  const world = await openFollowing(1);
  raise(world.g1, 7);
  world.g1.isDown = true;
  const g2 = await world.start('g2');
  await g2.restart({ name: 'g2', peerAddresses: ['g1'] });
  await world.pass(3000);
  expect(g2.groups.ceiling.version).toBe(6);
  let enlistedAt;
  world.beforeCall = ({ enlist }) => (enlistedAt ??= enlist && g2.machine.clusterVersion);
  world.g1.isDown = false;
  await world.until(() => g2.directory.identity !== undefined);
  expect(enlistedAt).toBe(7);
});

test('nodes above the first group are not added', async () => {
  const world = await GroupWorld.open(1, 6);
  raise(await world.start('g2'), 7);
  await expect(world.add('g2')).rejects.toMatchObject({ code: 'GROUP_CONFLICT' });
  expect(world.g1.directory.groups.size).toBe(0);
  raise(world.g1, 7);
  await world.add('g2');
});

test('a restored group rises with its reconnection', async () => {
  const world = await openFollowing(2);
  const restores = [await world.g1.backUp(), await world.g2.backUp()];
  for (const restore of restores) await restore();
  raise(world.g1, 7);
  await world.pass(3000);
  expect(versionsOf(world)).toEqual([7, 6]);
  await world.g1.administer({ reconnect: {} });
  expect(versionsOf(world)).toEqual([7, 7]);
  expect(world.g2.directory.identity.publicId).toBe('g1-restored');
});

test('a group that is already above the first group sends it nothing newer', async () => {
  const world = await GroupWorld.open(2, 6);
  raise(world.g2, 7);
  const kinds = [];
  world.beforeCall = ({ kind }) => kinds.push(kind);
  await expect(world.g2.write(loadOf(...ofVersion7))).rejects.toMatchObject({
    code: 'UPGRADE_REQUIRED',
    message: expect.stringContaining('group g1 is at version 6'),
  });
  expect(kinds).not.toContain('write');
  raise(world.g1, 7);
  await world.g2.write(loadOf(...ofVersion7));
});

test('a database with a record of a later version moves only once the target has that version', async () => {
  const world = await GroupWorld.open(2, 6);
  raise(world.g1, 7);
  const steps = [
    { kind: 'begin', name: 'copy' },
    loadOf(...ofVersion7).action,
    { kind: 'publish' },
  ];
  for (const [at, action] of steps.entries()) await world.g1.write({ ...load(action), step: at });
  const { number: database } = world.g1.machine.catalog.findByName('copy');
  let sentCount = 0;
  world.beforeCall = (request) => (sentCount += request.step?.copy ? 1 : 0);
  await world.g1.administer({ move: { database, group: 'g2' } });
  await world.pass(1000);
  expect([world.ownersOf(database), sentCount]).toEqual([['g1'], 0]);
  raise(world.g2, 7);
  await world.whenSettled(database);
  expect(await world.g2.records('q')).toEqual(await world.g1.records('q'));
});

test('a group sends the fields from which release 0.6.0 tells that the group is up to date', async () => {
  const world = await GroupWorld.open(1, 6);
  const sent = {};
  world.afterCall = ({ step: given, takesAnySlot }, { description, pulled, report }) => {
    if (given?.action === 'arrive') sent.arrival = takesAnySlot;
    if (description) sent.description = description.hasHistories;
    if (pulled) sent.pulled = pulled.hasHistories;
    if (report) sent.report = report.restoresLost;
  };
  await world.add((await world.start('g2')).name);
  await world.move(0, 'g2');
  expect(sent).toEqual({ arrival: true, description: true, pulled: true, report: true });
});

test.each([
  ['an unknown command', { write: Uint8Array.of(0xfa, 0x7f, 0) }],
  [
    'a separate maximum',
    commit({ areSeparate: true, mutations: [{ ...setOf(['a'], u64(1n)), kind: 'max' }] }),
  ],
  ['an endless delay', commit({ enqueues: [{ deadlineMs: 0, delayMs: Number.MAX_SAFE_INTEGER }] })],
  ['a malformed load', { write: encodeCommand(loadOf(summaryKey, '2 0 0 0 1 7')) }],
  ['a load with a bad name', { write: encodeCommand(load({ kind: 'begin', name: 'a b' })) }],
  ['a database with a bad id', { create: { id: 'x', name: 'a', group: 'g1' } }],
  ['a malformed batch', step({ copy: stored('bb\0\0\0\0\0\0\0\0', 'x') })],
  ['a batch of an unknown kind', step({ copy: stored('z', '') })],
  ['a malformed account', step({ activate: { account: 'x', sealedMs: 2 ** 50 } })],
  ['a malformed merge', { relist: stored('md\0\0\0\x01', 'x') }],
  ['a swap of one database', { swap: {} }],
  ['a batch of a later version', step({ copy: stored(...ofVersion7) }), 'UPGRADE_REQUIRED'],
])('%s is refused before it is proposed', async (_, given, errorCode = 'INVALID_REQUEST') => {
  const world = await GroupWorld.open(2, 6);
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
