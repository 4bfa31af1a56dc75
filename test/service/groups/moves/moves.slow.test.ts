import { describe, expect, test } from 'vitest';
import { encodeDelivery, encodeRecords, keyInSlot } from '../../../../storage/index.ts';
import { aliasOf, chunkKey } from '../../../../storage/kv/blobs/blob-record.ts';
import { wordAt } from '../../../../storage/kv/model/keyspace.ts';
import { isMessageKey } from '../../../../storage/kv/queue/queue-keys.ts';
import { pick, seededRandom } from '../../../support/seeded-random.ts';
import { term } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { creationOf, deleteUsers, key, setUser } from '../../kv/indexed-users.ts';
import { GroupWorld, uuidOf } from '../group-world.ts';

/** Every key space with records of a database, derived ones included, except sessions. */
const spaces = 'bdeinpqrt';

const set = (database, name, byte = 1) =>
  atomic({ database, mutations: [setOf([name], bytesValue(byte))] });
const stampOf = ({ versionstamp }) => Buffer.from(versionstamp).toString('hex');
const stateOf = (group, database) => group.directory.ownershipOf(database).state;

const message = {
  payload: Uint8Array.of(1),
  topic: '',
  backoffMs: [],
  keysIfUndelivered: [],
  deadlineMs: 0,
  delayMs: 0,
};
const timing = { cron: '* * * * *', timeZone: 'UTC', skipIfQueued: false };
const scheduleOf = (name, database) => ({
  ...message,
  ...timing,
  kind: 'setSchedule',
  database,
  name,
});

/** Returns a function that applies one random command of any feature. */
function workloadOf(random, database) {
  const below = (count) => Math.floor(random.next() * count);
  const commit = (...mutations) => atomic({ database, mutations });
  const user = () => ({ email: below(1000), text: 'x'.repeat(pick(random, [1, 3000])) });
  const makers = [
    () => commit(setUser(below(40), user()), setUser(below(40), user())),
    () => commit(setUser(below(40), user(), 1 + below(300))),
    (_, from = below(40)) => commit(deleteUsers(from, from + below(8))),
    () => ({
      ...set(database, 'once'),
      idempotency: { key: Uint8Array.of(below(20)), deadlineMs: 0 },
    }),
    () => ({
      ...commit(),
      enqueues: [{ ...message, deduplication: { key: Uint8Array.of(below(20)), windowMs: 200 } }],
    }),
    () => creationOf(`index${below(2)}`, 'email', false, database),
    () => ({ kind: 'dropIndex', database, name: `index${below(4)}` }),
    () => scheduleOf(`s${below(2)}`, database),
    async (group) => {
      const messages = (await group.driven.storedKeys('q')).filter((each) => isMessageKey(each));
      const reject = messages.slice(0, 1).map((each) => encodeDelivery({ key: each, attempts: 0 }));
      return { kind: 'settleMessages', database, acknowledge: [], reject };
    },
    (group) => {
      const { blob = 0 } = group.apply({ kind: 'beginBlob', database });
      // From version 7, a blob with one chunk goes in the entry that writes its key.
      const chunks = blob % 2 === 0 ? [0, 1] : [0];
      for (const chunk of chunks)
        group.apply({
          kind: 'writeBlob',
          database,
          blob,
          chunk,
          data: new Uint8Array(3000).fill(below(256)),
        });
      return pick(random, [
        commit({ kind: 'setBlob', key: key('file', below(3)), blob, bytes: 3000 * chunks.length }),
        { kind: 'abortBlob', database, blob },
        commit(),
      ]);
    },
  ];
  return async (group) => group.apply(await pick(random, makers)(group));
}

async function sweep(group) {
  group.driven.now = group.world.clock.wall();
  const timers = await group.machine.sweeps.findQueueTimers(group.driven.now, term);
  return [...(await group.driven.findCleanup()), ...(timers?.commands ?? [])];
}

test.each([1, 2, 3, 4, 5, 6])(
  'seed %i: every record moves, there and back, under writes and upkeep (Z-9)',
  async (seed) => {
    const random = seededRandom(seed);
    const world = await GroupWorld.open(2, seed % 2 === 0 ? 6 : 7);
    const database = seed % 3 === 0 ? 0 : await world.create('app', 'g1');
    const write = workloadOf(random, database);
    for (const [source, target] of [
      [world.g1, world.g2],
      [world.g2, world.g1],
    ]) {
      for (let count = 0; count < 80; count += 1) await write(source);
      let late = [];
      world.beforeCall = async ({ step, compare }) => {
        if (!step && !compare) return;
        // Upkeep that was found before the seal is applied after it.
        for (const command of late) for (const group of world.all) group.apply(command);
        world.clock.wallOffsetMs += 20;
        if (random.next() < 0.3) await write(source);
        late = random.next() < 0.3 ? await sweep(source) : [];
        expect(await sweep(target)).toEqual([]);
      };
      const { revision } = world.g1.directory.locationOf(database);
      await world.move(database, target.name);
      world.beforeCall = undefined;
      expect(world.ownersOf(database)).toEqual([target.name]);
      // The first attempt succeeded.
      expect(world.g1.directory.locationOf(database).revision).toBe(revision + 2);
      // The timer of a deduplication key that has ended while its message is queued comes back, and ends again.
      const stored = async (group) =>
        [...(await group.records(spaces))].filter(
          ([each]) => each[0] !== 't' || each[13] !== '\u0004',
        );
      expect(await stored(target)).toEqual(await stored(source));
      const mirrored = ({ machine }) => [
        machine.expiringCount,
        machine.blobCount,
        machine.tombstoneCount,
        machine.indexes.all.length,
        machine.sweeps.unfinishedIndexCount,
        machine.usage.countsOf(database).writes,
      ];
      expect(mirrored(target)).toEqual(mirrored(source));
      await world.until(() => stateOf(source, database) === 'absent');
      expect(await source.driven.storedKeys(`${spaces}s`)).toEqual([]);
      expect(mirrored(source)).toEqual([0, 0, 0, 0, 0, 0]);
      await sweep(target);
      await target.driven.cleanUp();
      expect([target.machine.expiringCount, target.machine.tombstoneCount]).toEqual([0, 0]);
      await target.restart();
    }
  },
);

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'seed %i: every record moves in one attempt, although batches are lost and both groups restart (Z-21)',
  async (seed) => {
    const random = seededRandom(seed);
    const world = await GroupWorld.open(2, seed % 2 === 0 ? 6 : 7);
    const { g1, g2 } = world;
    const database = await world.create('app', 'g1');
    const write = workloadOf(random, database);
    const sessions = [];
    const change = async (count) => {
      for (let done = 0; done < count; done += 1) await write(g1);
      g1.apply({ kind: 'closeSession', database, session: sessions.pop() ?? 1 });
      for (const _ of [0, 1])
        sessions.push(g1.apply({ kind: 'openSession', database, ttlMs: 600_000 }).session);
      for (const command of await sweep(g1)) g1.apply(command);
    };
    await change(80);
    let callsLeft = 2;
    world.beforeCall = ({ step, compare, inspect }) => {
      if (!step?.copy && !compare && inspect === undefined) return;
      const isLast = compare?.last.length === 0 && compare.chunks.length === 0;
      if ((callsLeft -= 1) < 0 || isLast) g2.isDown = true;
    };
    await g1.administer({ move: { database, group: 'g2' } });
    const { epoch } = g1.directory.locationOf(database);
    for (let round = 0; round < 6; round += 1) {
      await world.until(() => g2.isDown);
      await change(10);
      if (random.next() < 0.5) await g2.restart();
      await g1.restart();
      [callsLeft, g2.isDown] = [25 * random.next(), false];
    }
    world.beforeCall = undefined;
    await world.until(() => g2.directory.serves(database));
    expect(g2.directory.ownershipOf(database).epoch).toBe(epoch);
    expect(await g2.records('bdeinpqr')).toEqual(await g1.records('bdeinpqr'));
    expect(await g2.driven.storedKeys('s')).toEqual(await g1.driven.storedKeys('s'));
  },
);

test('versionstamps, sessions and quotas hold in a group with a shorter log (Z-6, Z-8)', async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  const database = await world.create('app', 'g1');
  const other = await world.create('other', 'g2');
  for (let count = 0; count < 200; count += 1) g1.apply(set(0, 'filler'));
  const { session: id } = g1.apply({ kind: 'openSession', database, ttlMs: 60_000 });
  const request = { ...set(database, 'a'), session: { id, seq: 1, ackedUpTo: 0 } };
  const first = g1.apply(request);
  await g2.write({ kind: 'setQuota', database, quota: { writesPerSecond: 7 } });
  await world.move(database, 'g2');
  expect(g1.apply(request)).toEqual({ kind: 'notOwner' });
  const checks = [{ key: key('a'), versionstamp: first.versionstamp }];
  expect(stampOf(g2.apply({ ...set(database, 'a', 2), checks })) > stampOf(first)).toBe(true);
  while (g2.machine.lastApplied <= id)
    g2.apply({ kind: 'openSession', database: other, ttlMs: 60_000 });
  await g2.restart();
  expect(stampOf(g2.apply(request))).toBe(stampOf(first));
  expect(g2.machine.usage.quotaOf(database).writesPerSecond).toBe(7);
});

/** Takes a group down before or after the first call of this step. */
async function interrupt(hook, action, down = 'g3') {
  const world = await GroupWorld.open(3);
  const database = await world.create('app', 'g2');
  world.g2.apply(set(database, 'a'));
  world[hook] = ({ step }) => {
    if (step?.action !== action) return;
    world[down].isDown = true;
    world[hook] = undefined;
  };
  await world.g1.administer({ move: { database, group: 'g3' } });
  await world.until(() => world[down].isDown);
  return { world, database };
}

describe('an interrupted move', () => {
  test.each(['beforeCall', 'afterCall'])(
    'stays sealed until the target responds: %s (Z-5)',
    async (hook) => {
      const { world, database } = await interrupt(hook, 'activate');
      await world.pass(70_000);
      await world.g2.restart();
      await world.pass(1000);
      expect(stateOf(world.g2, database)).toBe('sealed');
      world.g3.isDown = false;
      await world.whenSettled(database);
      expect(world.ownersOf(database)).toEqual(['g3']);
    },
  );

  test('can be cancelled while the target is down, which then deletes its part', async () => {
    const { world, database } = await interrupt('afterCall', 'copy');
    expect(world.g2.apply(set(database, 'b')).kind).toBe('committed');
    await world.move(database, 'g2');
    world.g3.isDown = false;
    await world.until(() => stateOf(world.g3, database) === 'absent');
    expect([world.ownersOf(database), await world.g3.driven.storedKeys(spaces)]).toEqual([
      ['g2'],
      [],
    ]);
  });

  test('is decided by an operator if the target is lost for good', async () => {
    const { world, database } = await interrupt('afterCall', 'activate');
    const lost = world.g3.apply(set(database, 'b'));
    const forced = { move: { database, group: 'g2', force: true } };
    await expect(world.g1.administer(forced)).rejects.toThrow('only a database that no group owns');
    await world.g1.administer({ remove: { name: 'g3', force: true } });
    expect((await world.g1.overview()).ownerless).toEqual(['app']);
    await expect(world.g1.administer({ move: { ...forced.move, group: 'g1' } })).rejects.toThrow(
      'g2 has a complete copy',
    );
    await world.g1.administer(forced);
    await world.until(() => world.g2.directory.serves(database));
    expect(world.g2.machine.get(database, key('a'))).toBeDefined();
    expect(stampOf(world.g2.apply(set(database, 'c'))) > stampOf(lost)).toBe(true);
    world.g3.isDown = false;
    await world.until(() => !world.g3.directory.serves(database));
  });

  test("is decided by the target's log if the source is lost for good", async () => {
    const { world, database } = await interrupt('afterCall', 'activate', 'g2');
    await world.g1.administer({ remove: { name: 'g2', force: true } });
    await world.whenSettled(database);
    expect(world.g1.directory.locationOf(database).group).toBe(2);
  });

  test('leaves nothing behind if the database is dropped', async () => {
    const { world, database } = await interrupt('beforeCall', 'activate');
    await expect(world.g1.write({ kind: 'dropDatabase', id: uuidOf('app') })).rejects.toThrow('g3');
    world.g3.isDown = false;
    await world.until(() =>
      world.all.every(
        ({ machine, directory }) =>
          !machine.catalog.isLive(database) && !directory.isFrozen(database),
      ),
    );
    for (const group of world.all) {
      await group.driven.cleanUp();
      expect([await group.driven.storedKeys(spaces), group.directory.ownerships.size]).toEqual([
        [],
        0,
      ]);
    }
  });
});

test.each([
  ['before the seal', 'leaving', 'the copy differs'],
  ['after the seal', 'sealed', 'aborted'],
])('a batch that loses a record %s fails the attempt', async (_, state, problem) => {
  const world = await GroupWorld.open();
  world.g1.apply(set(0, 'a'));
  world.beforeCall = ({ step }) => {
    if (!step?.copy) world.g1.apply(set(0, 'b'));
    else if (stateOf(world.g1, 0) === state) step.copy.records.pop();
    else world.g1.apply(set(0, 'c'));
    if (state === 'leaving') step?.copy?.records.splice(0);
  };
  // The digest in a response would show the loss earlier.
  world.afterCall = ({ step }, response) => step?.copy && (response.received = undefined);
  await world.g1.administer({ move: { database: 0, group: 'g2' } });
  await world.pass(3000);
  expect((await world.g1.overview()).moves[0].problem).toContain(problem);
  expect(world.ownersOf(0)).toEqual(['g1']);
});

test('writes that outrun the copy wait, so the move ends', async () => {
  const world = await GroupWorld.open();
  let [written, heldCount] = [0, 0];
  world.beforeCall = ({ step }) => {
    if (!step || written > 20_000) return;
    world.clock.jump(10);
    if (world.g1.groups.holdsWrites(0)) heldCount += 1;
    else for (let count = 0; count < 12; count += 1) world.g1.apply(set(0, (written += 1)));
  };
  await world.move(0, 'g2');
  expect(heldCount).toBeGreaterThan(0);
  expect(written).toBeLessThan(20_000);
});

test('a move to a group that is short of space says so, and is cancelled in the end', async () => {
  const world = await GroupWorld.open();
  world.g2.isDiskTight = true;
  await world.g1.administer({ move: { database: 0, group: 'g2' } });
  await world.pass(6000);
  expect((await world.g2.overview()).moves).toMatchObject([
    { problem: 'group g2 is short of disk space' },
  ]);
  world.clock.jump(600_000);
  await world.whenSettled(0);
  expect(world.ownersOf(0)).toEqual(['g1']);
});

test('a database is replaced in its own group, and both halves can move on', async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  const [database, copy] = [await world.create('app', 'g1'), await world.create('copy', 'g1')];
  g1.apply(set(database, 'a', 1));
  g1.apply(set(copy, 'a', 2));
  await world.move(database, 'g2');
  const replace = {
    kind: 'replaceDatabase',
    id: uuidOf('app'),
    copyId: uuidOf('copy'),
    keptId: uuidOf('old'),
    keptName: 'old',
  };
  await expect(g1.write(replace)).rejects.toThrow('move "copy" to g2');
  await world.move(copy, 'g2');
  for (const group of [g1, g2]) expect((await group.write(replace)).outcome).toBe('done');
  const kept = g1.machine.catalog.findByName('old').number;
  for (const each of [kept, database]) await world.move(each, 'g1');
  await world.pass(3000);
  for (const group of world.all) await group.driven.cleanUp();
  expect([database, kept].map((each) => g1.machine.get(each, key('a')).value.bytes[0])).toEqual([
    2, 1,
  ]);
  expect(await g2.driven.storedKeys(spaces)).toEqual([]);
});

test("the owning group refuses a replacement that would drop the database's index", async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  const [database, copy] = [await world.create('app', 'g2'), await world.create('copy', 'g2')];
  const ids = { id: uuidOf('app'), copyId: uuidOf('copy'), keptId: uuidOf('old') };
  const replace = { kind: 'replaceDatabase', ...ids, keptName: 'old' };
  g2.apply(creationOf('by_email', 'email', true, database));
  await expect(g1.write(replace)).rejects.toThrow('lacks the index "by_email"');
  expect(g1.machine.catalog.findByName('old')).toBeUndefined();
  g2.apply(creationOf('by_email', 'email', true, copy));
  await g2.driven.cleanUp();
  for (const group of [g1, g2]) expect((await group.write(replace)).outcome).toBe('done');
});

test("a copy's hold moves with the copy, and ends with a swap in another group", async () => {
  const world = await GroupWorld.open(2, 7);
  const { g1, g2 } = world;
  const database = await world.create('app', 'g2');
  const chunk = encodeRecords([['q\0\0\0\0\x12', '42']]);
  const actions = [
    { kind: 'begin', name: 'copy' },
    { kind: 'records', chunk },
    { kind: 'publish' },
  ];
  for (const [step, action] of actions.entries())
    await g1.write({ kind: 'loadDatabase', id: uuidOf('copy'), step, action });
  const holdOf = (number) => g2.machine.holdOf(g2.machine.catalog.slots.of(number));
  const copy = g1.machine.catalog.findByName('copy').number;
  await world.move(copy, 'g2');
  expect(holdOf(copy)).toEqual({ stamp: 42, schedules: [] });
  const ids = { id: uuidOf('app'), copyId: uuidOf('copy'), keptId: uuidOf('old') };
  await g1.write({ kind: 'replaceDatabase', ...ids, keptName: 'old' });
  expect(await g2.driven.storedKeys('q')).toEqual([]);
  expect(holdOf(database)).toBeUndefined();
});

test.each([1, 2, 3])(
  'seed %i: a database whose slot the target uses arrives as if it had been written there',
  async (seed) => {
    const world = await GroupWorld.open();
    const { g1 } = world;
    const database = await world.create('app', 'g2');
    const copy = await world.create('copy', 'g2');
    // A replacement needs the database's indexes and schedules in the copy.
    for (const each of [0, 1]) {
      world.g2.apply(creationOf(`index${each}`, 'email', false, copy));
      world.g2.apply(scheduleOf(`s${each}`, copy));
    }
    await world.g2.driven.cleanUp();
    const write = workloadOf(seededRandom(seed), database);
    for (let count = 0; count < 80; count += 1) await write(world.g2);
    const putBack = await world.g2.copy();
    const ids = { id: uuidOf('app'), copyId: uuidOf('copy'), keptId: uuidOf('old') };
    await g1.write({ kind: 'replaceDatabase', keptName: 'old', ...ids });
    const kept = g1.machine.catalog.findByName('old').number;
    await world.move(kept, 'g1');
    await putBack();
    await world.move(database, 'g1');
    const slots = [database, kept].map((each) => g1.machine.catalog.slots.of(each));
    expect([world.ownersOf(database), new Set(slots).size]).toEqual([['g1'], 2]);

    // Upkeep follows the keys inside indexes and deleted ranges, and both databases began with the same data.
    // Only the schedules of the replaced data are paused.
    await g1.restart();
    await g1.driven.cleanUp();
    const stored = [...(await g1.records('dnpqr'))];
    const [moved, original] = slots.map((slot) =>
      stored.flatMap(([each, record]) =>
        wordAt(each, 1) === slot ? [[each[0] + each.slice(5), record.replace(/ paused$/, '')]] : [],
      ),
    );
    expect(moved).toEqual(original);
    const { machine } = g1;
    const blobsOf = (number) =>
      [0, 1, 2].flatMap((file) => {
        const found = machine.findBlob(number, key('file', file));
        return found ? [machine.readBlobChunk(number, found.blob, 0)] : [];
      });
    expect(blobsOf(kept)).not.toEqual([]);
    expect(blobsOf(database)).toEqual(blobsOf(kept));
  },
);

test.each([
  [3, 2 ** 30],
  [2 ** 30, 3],
])('the alias of a blob follows it from slot %i to slot %i', (from, to) => {
  expect(keyInSlot(chunkKey(aliasOf(from, 77), 1), { from, to })).toBe(
    chunkKey(aliasOf(to, 77), 1),
  );
});

test('a replacement that is repeated after all three databases have moved swaps their data', async () => {
  const world = await GroupWorld.open();
  const [database, copy, kept] = [
    await world.create('app', 'g1'),
    await world.create('copy', 'g1'),
    await world.create('old', 'g1'),
  ];
  world.g1.apply(set(copy, 'a'));
  for (const each of [database, copy, kept]) await world.move(each, 'g2');
  await world.g1.write({
    kind: 'replaceDatabase',
    id: uuidOf('app'),
    copyId: uuidOf('copy'),
    keptId: uuidOf('old'),
    keptName: 'old',
  });
  expect(world.g2.machine.get(database, key('a'))).toBeDefined();
});

test('a copy that was swapped in takes no writes, and is not swapped in again', async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  const [database, copy] = [await world.create('app', 'g2'), await world.create('copy', 'g2')];
  g2.apply(set(copy, 'a'));
  const replace = (keptName) =>
    g1.write({
      kind: 'replaceDatabase',
      id: uuidOf('app'),
      copyId: uuidOf('copy'),
      keptId: uuidOf(keptName),
      keptName,
    });
  world.afterCall = ({ swap }) => (g2.isDown ||= swap !== undefined);
  await expect(replace('old')).rejects.toMatchObject({ outcome: 'unknown' });
  Object.assign(world, { afterCall: undefined }).g2.isDown = false;
  await expect(replace('older')).rejects.toThrow('an earlier replacement');
  expect(g2.apply(set(copy, 'b'))).toEqual({ kind: 'notOwner' });
  expect(g2.machine.get(database, key('a'))).toBeDefined();
});

test('a restored source does not take back what its slow target has activated', async () => {
  const { world, database } = await interrupt('afterCall', 'copy', 'g2');
  const { g1, g2, g3 } = world;
  const restore = await g2.backUp();
  g2.isDown = false;
  world.afterCall = ({ step }) => (g2.isDown ||= step?.action === 'activate');
  await world.until(() => g3.directory.serves(database));
  g3.apply(set(database, 'later'));
  await restore();
  Object.assign(world, { afterCall: undefined }).g2.isDown = false;
  let missedCount = 0;
  world.beforeCall = ({ step }) =>
    (g3.isDown = step?.action === 'abort' && (missedCount += 1) < 12);
  await g1.administer({ reconnect: {} });
  expect(world.ownersOf(database)).toEqual(['g3']);
  await world.whenSettled(database);
  expect(g3.machine.get(database, key('later'))).toBeDefined();
});

test.each([
  ['g1', 'g2'],
  ['g2', 'g1'],
])(
  'the source keeps its copy until the backups of %s and %s have the move (Z-11)',
  async (...names) => {
    const world = await GroupWorld.open();
    await world.g1.write({
      kind: 'setBackup',
      setting: { target: '/backups', everyMs: 1000, keepMs: 1000, recipients: [] },
    });
    await world.move(0, 'g2');
    for (const group of names.map((name) => world[name])) {
      await world.pass(3000);
      expect(stateOf(world.g1, 0)).toBe('departed');
      const shipped = { index: group.machine.lastApplied, timeMs: 1 };
      const progress = {
        clusterId: group.clusterId,
        shipped,
        full: shipped,
        segmentStart: 1,
        fullTakenAtMs: 1,
        gaps: [],
      };
      group.apply({ kind: 'recordBackup', term, setAt: group.machine.backup.setAt, progress });
    }
    await world.until(() => stateOf(world.g1, 0) === 'absent');
  },
);

test.each(['g2', 'g3'])('a move waits while %s is being salvaged (S-19)', async (name) => {
  const world = await GroupWorld.open(3);
  const database = await world.create('app', 'g2');
  await world.until(() => world.g2.directory.serves(database));
  world[name].groups.context.deps.isSalvaged = true;
  await world.g1.administer({ move: { database, group: 'g3' } });
  await world.pass(10_000);
  expect([world.ownersOf(database), stateOf(world.g3, database)]).toEqual([['g2'], 'absent']);
  await world[name].restart();
  await world.whenSettled(database);
  expect(world.ownersOf(database)).toEqual(['g3']);
});
