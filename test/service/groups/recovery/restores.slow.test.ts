/** A restore loads into the group that will serve the data (Z-19), and no empty database stands in for a lost one (Z-20). */
import { describe, expect, test } from 'vitest';
import { encodeKey, loadIdleMs } from '../../../../api/model/index.ts';
import { copyDirectory } from '../../../../service/groups/directory/directory-copy.ts';
import { planRestore } from '../../../../service/index.ts';
import { readForLoad } from '../../../../storage/index.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { GroupWorld, uuidOf } from '../group-world.ts';

const mib = 1024 * 1024;
const key = encodeKey(['a']);
const set = (database) => ({
  kind: 'atomic',
  database,
  checks: [],
  mutations: [{ kind: 'set', key, value: { bytes: Uint8Array.of(1), encoding: 'bytes' } }],
});
const numberOf = (world, name) => world.g1.machine.catalog.findByName(name)?.number;

/** Sends all steps but the last, and returns a function that sends that step. */
async function stage(world, group, region = '') {
  const source = await DrivenMachine.open();
  source.apply(set(0));
  const actions = [{ kind: 'begin', name: 'copy' }];
  for await (const { action } of readForLoad(source.machine, 0)) actions.push(action);
  const send = async (step, action) => {
    const command = { kind: 'loadDatabase', id: uuidOf('copy'), step, action };
    const sent = world.g1.groups.catalog.load(command, { group, region }, world.deadline);
    return (await world.finish(sent)).outcome;
  };
  for (const [step, action] of actions.entries()) expect(await send(step, action)).toBe('done');
  return () => send(actions.length, { kind: 'publish' });
}

async function plan(world, needs) {
  const survey = await world.finish(world.g1.groups.catalog.surveyForRestore(world.deadline));
  return planRestore(survey, { group: '', region: '', bytes: 0, replaces: true, ...needs });
}

async function expectNothingLeft({ g2 }) {
  await g2.driven.cleanUp();
  expect([g2.machine.catalog.staged.size, g2.directory.ownerships.size]).toEqual([0, 0]);
  expect(await g2.driven.storedKeys('d')).toEqual([]);
}

describe('a load', () => {
  test('costs the first group one entry, and outlasts a restart and a full copy of the directory', async () => {
    const world = await GroupWorld.open(3);
    const { g1, g2 } = world;
    await world.pass(2000);
    const before = g1.machine.lastApplied;
    const publish = await stage(world, 'g2', 'default');
    await g2.restart();
    const { context, links } = g2.groups;
    await world.finish(copyDirectory(context, links, context.term, { isFull: true }));
    expect(await publish()).toBe('done');
    expect(g1.machine.lastApplied).toBe(before + 1);
    expect(await publish()).toBe('done');
    const copy = numberOf(world, 'copy');
    expect([world.ownersOf(copy), g1.directory.locationOf(copy).region]).toEqual([
      ['g2'],
      'default',
    ]);
    await world.move(copy, 'g3');
    expect(world.g3.machine.get(copy, key)).toBeDefined();
  });

  test.each([false, true])('is dropped when idle (complete: %s)', async (isComplete) => {
    const world = await GroupWorld.open();
    const publish = await stage(world, 'g2');
    await world.g1.administer({ create: { id: uuidOf('rival'), name: 'copy', group: 'g1' } });
    expect(isComplete && (await publish())).toBe(isComplete && 'exists');
    world.clock.jump(loadIdleMs);
    await world.pass(3000);
    await expectNothingLeft(world);
    expect(await publish()).toBe('notFound');
  });

  test('is dropped at once by its sender', async () => {
    const world = await GroupWorld.open();
    await stage(world, 'g2');
    expect(world.g2.machine.catalog.staged.size).toBe(1);
    await world.finish(world.g1.groups.catalog.abortLoad(uuidOf('copy'), 'g2', world.deadline));
    await expectNothingLeft(world);
  });

  test('is kept while the group cannot learn that it was listed', async () => {
    const world = await GroupWorld.open();
    const publish = await stage(world, 'g2');
    world.g2.isDeaf = true;
    await expect(publish()).rejects.toMatchObject({ outcome: 'unknown' });
    world.clock.jump(2 * loadIdleMs);
    await world.pass(15_000);
    world.g2.isDeaf = false;
    await world.pass(3000);
    expect(world.g2.machine.catalog.findByName('copy')).toBeDefined();
    expect(world.g2.machine.get(numberOf(world, 'copy'), key)).toBeDefined();
  });

  test.each([
    ['g2', 'before'],
    ['g2', 'within'],
    ['g1', 'before'],
    ['g1', 'within'],
  ])('is not served if %s is set back to %s it', async (name, when) => {
    const world = await GroupWorld.open();
    const before = await world[name].copy();
    const publish = await stage(world, name);
    const within = await world[name].copy();
    await publish();
    const group = await { before, within }[when]({ isRestored: true });
    await world.pass(11_000);
    await world.g1.administer({ reconnect: {} });
    await world.pass(3000);
    expect((await world.g1.overview()).ownerless).toEqual(['copy']);
    expect(await group.driven.storedKeys('d')).toEqual([]);
  });
});

test('a group that has lost the copy of a forced move serves no empty database', async () => {
  const world = await GroupWorld.open(3);
  const database = await world.create('app', 'g1');
  const restore = await world.g2.backUp();
  for (const group of ['g2', 'g3']) await world.move(database, group);
  world.g3.isDown = true;
  await world.g1.administer({ remove: { name: 'g3', force: true } });
  await world.g1.administer({ move: { database, group: 'g2', force: true } });
  await world.until(() => world.g2.directory.serves(database));
  await restore();
  await world.g1.administer({ reconnect: {} });
  await world.pass(3000);
  expect((await world.g1.overview()).ownerless).toEqual(['app']);
});

test('a load without a plan ends before the disk is full', async () => {
  const world = await GroupWorld.open();
  world.g1.isDiskTight = true;
  await expect(stage(world, 'g1')).rejects.toThrow('g1 is short of disk space');
});

test.each([
  ['g1', false],
  ['g2', false],
  ['g2', true],
  ['g1', true],
])('a lost database returns in %s with its data (forced first: %s)', async (group, isForced) => {
  const world = await GroupWorld.open(3);
  const database = await world.create('app', 'g3');
  const lost = world.g3.apply(set(database)).versionstamp;
  world.g3.isDown = true;
  await expect(plan(world, { database })).rejects.toThrow('group remove g3 --force');
  await world.g1.administer({ remove: { name: 'g3', force: true } });
  if (isForced) await world.g1.administer({ move: { database, group, force: true } });
  await (
    await stage(world, group)
  )();
  await world.pass(6000);
  const owner = world[group];
  expect(owner.apply(set(database)).kind).toBe('notOwner');
  expect(await world.g1.overview()).toMatchObject({
    ownerless: ['app'],
    awaitingRestore: isForced ? ['app'] : [],
  });
  const ids = { id: uuidOf('app'), copyId: uuidOf('copy'), keptId: uuidOf('old') };
  const replace = { kind: 'replaceDatabase', ...ids, keptName: 'old' };
  for (const each of [world.g2, world.g1]) expect((await each.write(replace)).outcome).toBe('done');
  await world.pass(6000);
  expect(owner.machine.get(database, key)).toBeDefined();
  expect(Buffer.compare(owner.apply(set(database)).versionstamp, lost)).toBe(1);
  expect((await world.g1.overview()).ownerless).toEqual([]);
});

describe('the plan', () => {
  test.each([
    ['g1', /^g2$/],
    ['g2', /g2 is short of disk space/],
  ])('with a small disk in %s', async (small, expected) => {
    const world = await GroupWorld.open();
    const database = await world.create('app', 'g2');
    world[small].freeBytes = 128 * mib;
    const planned = plan(world, { database, bytes: 60 * mib });
    expect(await planned.then(({ group }) => group, String)).toMatch(expected);
  });

  test('puts a copy beside its original if it fits, and leaves its region only by force', async () => {
    const world = await GroupWorld.open();
    const needs = { database: await world.create('app', 'g2'), replaces: false, bytes: mib };
    expect(await plan(world, needs)).toMatchObject({ group: 'g2' });
    await expect(plan(world, { ...needs, region: 'eu' })).rejects.toThrow('region eu');
    expect(await plan(world, { ...needs, region: 'eu', force: true })).toMatchObject({
      region: '',
    });
    world.g2.freeBytes = mib;
    expect(await plan(world, needs)).toMatchObject({ group: 'g1' });
  });
});
