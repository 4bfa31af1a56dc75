/** Runs `kvorum undo` beside other writers, through a leader's death and its own, and compares the history with a model. */
import { deserialize } from 'node:v8';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { decodeKey } from '../../../../api/model/index.ts';
import { SystemClock } from '../../../../base/system.ts';
import { ClusterClient } from '../../../../client/core/index.ts';
import { openKv } from '../../../../client/index.ts';
import { UndoRecords } from '../../../../tools/undo/index.ts';
import { runCommand } from '../../../cmd/run-command.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { startBackup } from '../../../support/cluster/drill-steps.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { UndoModel } from './model.ts';

const orderCount = 120;
const clock = new SystemClock();
let cluster, endpoints;
let databaseCount = 0;

beforeAll(async () => {
  cluster = await TestCluster.start(3);
  endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  await startBackup(await cluster.waitForLeader());
});
afterAll(async () => await cluster.close());
afterEach(() => vi.restoreAllMocks());

/** A blob's size names its content. */
const contentOf = (bytes) => Buffer.alloc(bytes, `blob ${bytes}`);

const unlessRefused = (writing) =>
  writing.catch((error) => {
    if (error.code !== 'UNIQUE_VIOLATION') throw error;
  });

/** Draws the commits of a shop. Orders have a unique email, and commits keep totals outside the prefix. */
function shopOf(kv, random) {
  const below = (count) => Math.floor(random.next() * count);
  let serial = 0;
  const order = (id = below(orderCount)) => ['orders', id];
  const value = () => ({ email: `e${below(2 * orderCount)}`, serial: (serial += 1) });
  const total = () => ['totals', below(12)];
  const commits = [
    () => kv.set(order(), value()),
    () => kv.set(order(), value(), { expireIn: 86_400_000 + below(1000) }),
    () => kv.delete(order()),
    () => kv.delete(order()),
    () => kv.atomic().delete(order()).sum(total(), 1n).commit(),
    () => kv.atomic().delete(order()).set(order(), value()).commit(),
    () => Promise.all([kv.delete(order()), kv.set(order(), value()), kv.delete(order())]),
    () => kv.set(['orders', 'session', below(6)], { serial }, { expireIn: 1 + below(1500) }),
    () => kv.setBlob(order(), contentOf((below(8) === 0 ? 800_000 : 100) + (serial += 1))),
    (id = below(orderCount)) => kv.deleteRange({ start: order(id), end: order(id + below(8)) }),
    (id = below(orderCount)) =>
      kv
        .atomic()
        .deleteRange({ start: order(id), end: order(id + 4) })
        .sum(total(), 1n)
        .commit(),
  ];
  return {
    below,
    fill: async () => {
      for (let id = 0; id < orderCount; id += 1) await unlessRefused(kv.set(order(id), value()));
    },
    write: async (count) => {
      for (let at = 0; at < count; at += 1) await unlessRefused(commits[below(commits.length)]());
    },
    overwrite: (key, isDelete) =>
      key[0] === 'totals' || isDelete
        ? kv.delete(key)
        : kv.set(key, { serial }, key[1] === 'session' ? { expireIn: 1 } : {}),
  };
}

async function follow(client) {
  const commits = [];
  const options = { since: new Uint8Array(10), rangeDeletes: true, untilNow: true };
  for await (const event of client.changes({ prefix: new Uint8Array() }, options)) {
    expect(event.kind).not.toBe('resync');
    commits.push(...(event.commits ?? []));
  }
  return commits;
}

/** Returns what the model finds wrong. `changeWrite` may alter each commit of the undo. */
async function runScenario(
  seed,
  { only, partial, killsLeader, changeWrite = (same) => same } = {},
) {
  const database = `shop${(databaseCount += 1)}`;
  const target = ['--endpoint', endpoints.join(','), '--db', database];
  await runCommand(['db', 'create', database, '--endpoint', endpoints.join(',')]);
  const client = new ClusterClient({ endpoints, database, timeoutMs: 60_000 }, { clock });
  using _ = { [Symbol.dispose]: () => client.close() };
  await using kv = await openKv({ endpoints, database, timeoutMs: 60_000 });
  await kv.createIndex('by_email', { on: ['orders'], fields: ['email'], unique: true });
  const shop = shopOf(kv, seededRandom(seed));
  const nextTime = async () => {
    const time = (await follow(client)).at(-1).timeMs + 1;
    await expect.poll(Date.now).toBeGreaterThan(time + 2);
    return time;
  };
  await shop.fill();
  await shop.write(60);
  const fromMs = await nextTime();
  await shop.write(120);
  const toMs = await nextTime();
  await shop.write(10);

  const undos = new Set();
  let writing = Promise.resolve();
  /** `before` runs before each commit of the undo. From commit `killAt` on, the command gets no response. */
  const undo = async ({ before = () => undefined, killAt = Infinity } = {}) => {
    let count = 0;
    const openClient = (options) => {
      const own = new ClusterClient(options, { clock });
      const send = own.atomicOnce.bind(own);
      own.atomicOnce = async (write, ...rest) => {
        const number = (count += 1);
        await (writing = writing.then(() => before(write, number)));
        if (number > killAt + 1) throw new Error('killed');
        const outcome = await send(await changeWrite(write, client), ...rest);
        if (outcome.kind === 'committed')
          undos.add(Buffer.from(outcome.versionstamp).toString('hex'));
        if (number >= killAt) throw new Error('killed');
        return outcome;
      };
      return own;
    };
    const span = ['--from', new Date(fromMs).toISOString(), '--to', new Date(toMs).toISOString()];
    const flags = [...(only ? ['--only', only] : []), ...(partial ? ['--partial'] : [])];
    const args = ['undo', '--prefix', 'orders/', ...span, ...flags, ...target, '--json', '--yes'];
    return await runCommand(args, { openClient });
  };
  const disturb = async ({ mutations }, number) => {
    if (number % 7 === 0) await shop.write(1);
    if (number % 4 !== 0) return;
    const { key } = mutations[shop.below(mutations.length)];
    await shop.overwrite(decodeKey(key).parts, number % 12 !== 0);
  };

  expect((await undo({ before: disturb, killAt: 12 })).stderr).toContain('killed');
  const leader = await cluster.waitForLeader();
  const second = await undo({
    before: async (write, number) => {
      if (killsLeader && number === 5) await leader.kill();
      else await disturb(write, number);
    },
  });
  expect(second).toMatchObject({ code: 4 });
  if (killsLeader) {
    leader.start();
    await cluster.waitForCatchUp(leader);
  }
  // A unique index may accept a commit once an earlier one is undone, or once a writer has freed the email.
  let last;
  for (let known = -1; known < undos.size; last = await undo()) known = undos.size;

  const model = new UndoModel(await follow(client), undos, { fromMs, toMs, only, partial });
  if (model.problems.length > 0) return model.problems;
  if (model.forgotten.length > 0) return model.forgotten.map((key) => `not undone: ${key}`);
  expect(model.undoneCount).toBeGreaterThan(20);
  const { left } = JSON.parse(last.stdout);
  expect(Object.values(left).reduce((sum, { count }) => sum + count, 0)).toBe(model.leftCount);
  for (const [text, entry] of model.entries) {
    const key = decodeKey(Buffer.from(text, 'hex')).parts;
    const bytes = entry?.value.encoding === 'v8' ? deserialize(entry.value.bytes).bytes : undefined;
    if (bytes !== undefined && !contentOf(bytes).equals((await kv.getBlob(key)).value))
      return [`not the earlier blob: ${key.join('/')}`];
  }
  return [];
}

test.each([
  [1, {}],
  [2, { killsLeader: true }],
  [3, { only: 'deletes' }],
  [4, { partial: true, killsLeader: true }],
])('seed %i with %j agrees with the model', async (seed, options) => {
  expect(await runScenario(seed, options)).toEqual([]);
});

const records = UndoRecords.prototype;
const spy = (name, replace) => () => {
  const original = records[name];
  vi.spyOn(records, name).mockImplementation(function (...args) {
    return replace(original.bind(this), args, this);
  });
};
/** The check that a program would use, which is blind to a delete of an absent key. */
const withPlainChecks = async ({ mutations }, client) => {
  const checks = mutations.slice(0, 100).map(({ key }) => ({ key, versionstamp: undefined }));
  const entries = await client.get(checks.map(({ key }) => key));
  const isAbsent = entries.every(({ versionstamp }) => versionstamp === undefined);
  return isAbsent ? { checks, mutations } : undefined;
};

test.each([
  ['a later write was lost', "the backup's later writes are ignored", spy('addOther', () => {})],
  ['a later write was lost', "the feed's later writes are ignored", spy('touch', () => {})],
  [
    'a later delete came back',
    'an absent key gets a plain check',
    () => ({
      changeWrite: async (write, client) => (await withPlainChecks(write, client)) ?? write,
    }),
  ],
  [
    'undone in part',
    'the keys of a commit are not tied',
    spy('addSelected', (add, [write, ...rest]) => add({ ...write, isTied: false }, ...rest)),
  ],
  [
    'not undone',
    'the work of the killed command counts as later writes',
    spy('addUndoing', (_, [stamp, key], own) =>
      own.addOther(stamp, { start: key, end: Buffer.concat([key, Buffer.of(0)]) }),
    ),
  ],
  [
    'not the earlier entry',
    'expiries are dropped',
    spy('addSelected', (add, [write, before, blob]) =>
      add(write, before && { value: before.value }, blob),
    ),
  ],
])('the model reports "%s" if %s', async (problem, _, mutate) => {
  const problems = await runScenario(1, mutate());
  expect(problems).toContainEqual(expect.stringContaining(problem));
});
