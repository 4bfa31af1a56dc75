import { beforeEach, expect, test } from 'vitest';
import { limits } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { key, setUser } from './indexed-users.ts';
import { commitOf, mutation, ResolvingLeader } from './resolving-leader.ts';

let leader: ResolvingLeader;
let settled: string[];
beforeEach(async () => {
  leader = await ResolvingLeader.start();
  settled = [];
});

const stale = (name) => ({ key: key(name), versionstamp: new Uint8Array(10) });
const on = (name) => commitOf([stale(name)], mutation('set', [name], 1));
const priorityOf = (id, more = {}) => ({ id, ageMs: 0, keepMs: 1000, unprotected: [], ...more });

async function send(name, command, { leftMs = 10_000, ...times } = {}) {
  const { gateway, clock } = leader.node;
  const deadline = asMonotonicMs(clock.monotonic() + leftMs);
  const note = () => settled.push(name);
  gateway.write(command, { deadline, ...times }).then(note, note);
  for (let round = 0; round < 4; round += 1) await leader.idle();
}

async function advance(ms) {
  await leader.node.clock.advance(ms);
  await leader.idle();
}

test('priority holds back only rivals with checks, until its holder has committed', async () => {
  await send('claim', on('a'), { priority: priorityOf(1) });
  await send('rival', on('a'));
  await send('plain', commitOf([], mutation('set', ['a'], 1)));
  await send('elsewhere', on('b'));
  await send('reader', commitOf([stale('a')], mutation('set', ['b'], 1)));
  await send('resent claim', on('a'), { priority: priorityOf(1) });
  await send('use', on('a'), { priority: priorityOf(1, { keepMs: 0 }) });
  expect(settled).toEqual([
    'claim',
    'plain',
    'elsewhere',
    'reader',
    'resent claim',
    'use',
    'rival',
  ]);
});

test('the oldest transaction gets priority next', async () => {
  await send('first', on('a'), { priority: priorityOf(1) });
  await send('young', on('a'), { priority: priorityOf(2, { ageMs: 10 }) });
  await send('old', on('a'), { priority: priorityOf(3, { ageMs: 500 }) });
  await send('use', on('a'), { priority: priorityOf(1, { keepMs: 0 }) });
  expect(settled).toEqual(['first', 'use', 'old']);
});

test('a commit that asks for priority and succeeds keeps none', async () => {
  const absent = { key: key('a'), versionstamp: undefined };
  await send('claim', commitOf([absent], mutation('set', ['a'], 1)), { priority: priorityOf(1) });
  await send('rival', on('a'));
  expect(settled).toEqual(['claim', 'rival']);
});

test.each([
  ['the priority', 300, 10_000, 300],
  ['the limit', 60_000, 10_000, limits.turnMsMax],
  ['half of a short deadline', 1000, 400, 200],
])('beside a dead holder, a rival waits for %s', async (_, keepMs, leftMs, waitMs) => {
  await send('claim', on('a'), { priority: priorityOf(1, { keepMs }) });
  await send('rival', on('a'), { leftMs });
  await advance(waitMs - 1);
  expect(settled).toEqual(['claim']);
  await advance(1);
  expect(settled).toEqual(['claim', 'rival']);
});

test("a user's priority holds up neither the backend nor unprotected keys", async () => {
  const claim = commitOf([stale('a'), stale('b')], mutation('set', ['a'], 1));
  await send('claim', claim, { user: 'ada', priority: priorityOf(1, { unprotected: [1] }) });
  await send('backend', on('a'));
  await send('unprotected', on('b'), { user: 'bob' });
  await send('same id', on('a'), { user: 'bob', priority: priorityOf(1, { keepMs: 0 }) });
  expect(settled).toEqual(['claim', 'backend', 'unprotected']);
});

test('priority on a range of an index lets writes elsewhere in the index pass', async () => {
  const [one, two] = [
    await leader.list(['room', 1], ['room', 2]),
    await leader.list(['room', 2], ['room', 3]),
  ];
  await send('claim', commitOf([one, stale('a')], setUser(1, { room: 1 })), {
    priority: priorityOf(1),
  });
  await send('enters', commitOf([stale('b')], setUser(2, { room: 1 })));
  await send('has listed', commitOf([one], setUser(3, { room: 9 })));
  await send('elsewhere', commitOf([two], setUser(4, { room: 2 })));
  expect(settled).toEqual(['claim', 'elsewhere']);
});

test("a peer's question for the end of the log leaves no commit waiting", async () => {
  await send('claim', on('a'), { priority: priorityOf(1) });
  await send('second', on('a'), { priority: priorityOf(2, { ageMs: 5 }) });
  await send('rival', on('a'));
  await leader.node.run(leader.node.gateway.logEnd());
  await send('later', on('a'));
  expect(settled.toSorted()).toEqual(['claim', 'later', 'rival', 'second']);
});
