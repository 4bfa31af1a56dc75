import { serialize } from 'node:v8';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { limits } from '../../../api/index.ts';
import type { KeyPart, Mutation } from '../../../api/model/index.ts';
import { asTerm } from '../../../base/brand.ts';
import { ViewEndedError } from '../../../storage/errors.ts';
import {
  countCheckOf,
  decodeCommandResult,
  encodeCommand,
  encodeDelivery,
  readMessages,
} from '../../../storage/index.ts';
import type { AtomicCommand, ClientCommand } from '../../../storage/index.ts';
import { uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { creationOf, deleteUsers, key, setUser } from './indexed-users.ts';
import { commitOf, mutation, ResolvingLeader } from './resolving-leader.ts';

type Bounds = readonly [readonly KeyPart[], readonly KeyPart[]];

const users: Bounds = [
  ['users', 0],
  ['users', 5],
];
const room: Bounds = [
  ['room', 1],
  ['room', 2],
];
const emails: Bounds = [
  ['email', 'a'],
  ['email', 'c'],
];
const top: Bounds = [
  ['top', 1000],
  ['top', 2000],
];
const log: Bounds = [
  ['log', ''],
  ['log', 'g'],
];
const mark = mutation('set', ['mark'], 1);
const committed = { kind: 'committed' };
const conflict = { kind: 'conflict', failedChecks: [0] };
const many = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at));
const add = (player: number, amount: number): Mutation =>
  mutation('increment', ['scores', player], amount);

let leader: ResolvingLeader;
beforeEach(async () => {
  leader = await ResolvingLeader.start();
  await leader.write(
    commitOf(
      [],
      setUser(1, { email: 'a', room: 1 }),
      setUser(7, { email: 'x', room: 7 }),
      add(-1, 1500),
      add(-2, 990),
    ),
  );
});

const checking = async (bounds: Bounds): Promise<AtomicCommand> =>
  commitOf([await leader.list(...bounds)], mark);
const logEnd = (): number => leader.node.raft.status().lastIndex;

const timings = {
  'applied before the scan': async (other: ClientCommand, own: AtomicCommand) => {
    await leader.write(other);
    return await leader.write(own);
  },
  'applied during the scan': (other: ClientCommand, own: AtomicCommand) =>
    leader.writeAround(own, () => leader.write(other)),
  'proposed but not appended': async (other: ClientCommand, own: AtomicCommand) => {
    leader.node.raft.propose(encodeCommand(other), () => undefined);
    const result = leader.send(own);
    // The scan ends before the Raft node's next turn.
    await new Promise(setImmediate);
    return await leader.node.run(result);
  },
  'appended but not applied': async (other: ClientCommand, own: AtomicCommand) => {
    leader.stall();
    void leader.send(other);
    await leader.idle();
    return await leader.resume(leader.send(own));
  },
};

describe.each(Object.entries(timings))('a write that is %s', (_, race) => {
  test.each<[string, Bounds, Mutation]>([
    ['adds a key', users, setUser(2, {})],
    ['deletes a key', users, { kind: 'delete', key: key('users', 1) }],
    ['deletes a range', users, deleteUsers(1, 2)],
    ['adds a versionstamped key', log, mutation('setVersionstampedKey', ['log'], 1)],
    ['enters an index range', room, setUser(7, { room: 1 })],
    ['enters a unique index', emails, setUser(9, { email: 'b' })],
    [
      'enters with a versionstamped key',
      room,
      mutation('setVersionstampedKey', ['users'], { room: 1 }),
    ],
    ['leaves an index range', room, setUser(1, { room: 3 })],
    ['keeps its index key', room, setUser(1, { room: 1 })],
    [
      'changes an expiry',
      room,
      { kind: 'setExpiry', key: key('users', 1), expiry: { kind: 'in', ms: 0 } },
    ],
    ['deletes a range of indexed entries', room, deleteUsers(0, 2)],
    ['is incremented into the range', top, add(-2, 10)],
    ['is incremented out of the range', top, add(-1, 500)],
  ])('conflicts if it %s', async (_name, bounds, write) => {
    expect(await race(commitOf([], write), await checking(bounds))).toEqual(conflict);
    expect(leader.node.machine.get(0, mark.key)).toBeUndefined();
  });

  test.each<[string, Bounds, Mutation]>([
    ['is at the exclusive end', users, setUser(5, {})],
    ['is elsewhere in the index', room, setUser(7, { room: 2 })],
    ['deletes other indexed entries', room, deleteUsers(2, 9)],
    ['is incremented elsewhere', top, add(-2, 9)],
    ['violates a unique index', room, setUser(2, { room: 1, email: 'x' })],
  ])('does not conflict if it %s', async (_name, bounds, write) => {
    expect(await race(commitOf([], write), await checking(bounds))).toMatchObject(committed);
  });

  test.each<[string, Bounds, boolean, Mutation, object]>([
    ['updates an entry', users, false, setUser(1, {}), committed],
    ['adds an entry', users, false, setUser(2, {}), conflict],
    ['adds an entry', users, true, setUser(0, {}), committed],
    ['deletes an entry', users, true, { kind: 'delete', key: key('users', 1) }, conflict],
    ['deletes an absent key', users, false, { kind: 'delete', key: key('users', 2) }, committed],
    ['deletes a range', users, false, deleteUsers(1, 2), conflict],
    [
      'lets an entry expire',
      users,
      false,
      { ...setUser(1, {}), expiry: { kind: 'in', ms: 0 } } as Mutation,
      conflict,
    ],
    ['keeps its index key', room, false, setUser(1, { room: 1 }), committed],
    ['moves within the range', emails, false, setUser(1, { email: 'b' }), committed],
    ['enters an index range', room, false, setUser(7, { room: 1 }), conflict],
    ['leaves an index range', room, true, setUser(1, { room: 3 }), conflict],
  ])(
    'and %s in %j decides a count, with atLeast: %s',
    async (_name, bounds, atLeast, write, result) => {
      const check = countCheckOf((await leader.list(...bounds)).range, { count: 1, atLeast });
      expect(await race(commitOf([], write), commitOf([check], mark))).toMatchObject(result);
    },
  );

  test('conflicts if it stores an undelivered message in the range', async () => {
    const message = { payload: serialize({ room: 1 }), deadlineMs: 0, delayMs: 0, backoffMs: [] };
    await leader.write({
      ...commitOf([]),
      enqueues: [{ ...message, keysIfUndelivered: [key('users', 9)] }],
    });
    const view = leader.node.machine.openView();
    const { items } = await readMessages(
      view,
      { slot: 0, topic: '' },
      { countMax: 1, bytesMax: Infinity },
    );
    view.close();
    const reject = items.map((item) => encodeDelivery({ key: item.key, attempts: 0 }));
    expect(
      await race(
        { kind: 'settleMessages', database: 0, acknowledge: [], reject },
        await checking(room),
      ),
    ).toEqual(conflict);
  });

  test('conflicts if it replaces the database', async () => {
    await leader.apply(
      { kind: 'createDatabase', id: uuidOf(1), name: 'copy' },
      { ...commitOf([], setUser(2, {})), database: 1 },
    );
    const ids = { id: '', copyId: uuidOf(1), keptId: uuidOf(2) };
    expect(
      await race({ kind: 'replaceDatabase', keptName: 'old', ...ids }, await checking(users)),
    ).toEqual(conflict);
    // The database's slot now differs from its number.
    expect(await race(commitOf([], setUser(3, {})), await checking(users))).toEqual(conflict);
    expect(await leader.write(await checking(users))).toMatchObject(committed);
  });

  test('conflicts as one of separate commits', async () => {
    const batch = {
      ...commitOf([], setUser(8, {}), setUser(9, { room: 1 })),
      areSeparate: true,
    } as const;
    expect(await race(batch, await checking(room))).toEqual(conflict);
  });
});

describe('progress', () => {
  test('of the commits that add to one range, the first wins', async () => {
    const check = await leader.list(...room);
    const all = many(20, (id) => leader.send(commitOf([check], setUser(10 + id, { room: 1 }))));
    expect(await leader.node.run(Promise.all(all))).toMatchObject([
      committed,
      ...many(19, () => conflict),
    ]);
  });

  test('a commit that fails a key check does not make its rival fail', async () => {
    const check = await leader.list(...room);
    const loser = leader.send(
      commitOf([check, { key: key('users', 1), versionstamp: undefined }], setUser(2, { room: 1 })),
    );
    expect(await leader.write(commitOf([check], setUser(3, { room: 1 })))).toMatchObject(committed);
    expect(await loser).toEqual({ kind: 'conflict', failedChecks: [1] });
  });

  test('commits on disjoint ranges of an index do not wait for each other', async () => {
    const commits = [];
    for (let id = 10; id < 40; id += 1)
      commits.push(
        commitOf([await leader.list(['room', id], ['room', id + 1])], setUser(id, { room: id })),
      );
    leader.stall();
    const before = logEnd();
    const all = Promise.all(commits.map((each) => leader.send(each)));
    await leader.idle();
    expect(logEnd()).toBe(before + 30);
    expect(await leader.resume(all)).toMatchObject(many(30, () => committed));
  });

  test('a commit waits neither for a failed verdict nor for another database', async () => {
    const stale = await leader.list(...room);
    await leader.write(commitOf([], setUser(1, { room: 1 })));
    const own = await checking(room);
    leader.stall();
    const before = logEnd();
    const write = setUser(2, { room: 1 });
    for (const command of [
      commitOf([stale], write),
      { ...commitOf([], write), database: 9 },
      own,
    ]) {
      void leader.send(command);
      await leader.idle();
    }
    expect(logEnd()).toBe(before + 3);
  });

  test.each([
    ['64 callers increment', () => many(64, (id) => commitOf([], add(id, 1)))],
    [
      'the backlog is too large to examine',
      () =>
        many(8, (id) =>
          commitOf([], ...many(10, (at) => mutation('set', ['big', id, at], 'x'.repeat(60_000)))),
        ),
    ],
  ])('a quiet range commits within a few rounds while %s', async (_, makeWrites) => {
    const own = await checking(top);
    leader.stall();
    const results: unknown[] = [];
    const others = [];
    for (let round = 0; round < 6; round += 1) {
      others.push(...makeWrites().map((each) => leader.send(each)));
      if (round === 0) void leader.send(own).then((result) => results.push(result));
      await leader.idle();
      // The log always has unapplied writes, unless they are held back.
      if (round > 0) leader.node.log.settleNext();
      await leader.idle();
    }
    expect(results).toMatchObject([committed]);
    const stamps = (await leader.resume(Promise.all(others))).map((each) =>
      each.kind === 'committed' ? Buffer.from(each.versionstamp).toString('hex') : '',
    );
    expect(stamps).not.toContain('');
    expect(stamps).toEqual(stamps.toSorted());
  });

  test('a doubt that no round ends becomes a conflict', async () => {
    vi.spyOn(leader.node.raft, 'commandsAhead').mockReturnValue(undefined);
    expect(await leader.write(await checking(room))).toEqual(conflict);
  });

  test('undecided ranges are bounded, and give their room back', async () => {
    const check = await leader.list(...log);
    const command = commitOf(many(limits.undecidedRangesMax / 32, () => check));
    const all = Promise.all(many(32, () => leader.send(command)));
    await expect(leader.send(command)).rejects.toMatchObject({ code: 'OVERLOADED' });
    await leader.node.run(all);
    expect(await leader.write(command)).toMatchObject(committed);
  });
});

describe('the verdict', () => {
  test.each([users, room].map((bounds) => ({ bounds })))(
    'ends with the earliest expiry in $bounds',
    async ({ bounds }) => {
      await leader.write(commitOf([], setUser(2, { room: 1 }, 100)));
      const own = await checking(bounds);
      await leader.node.clock.advance(99);
      expect(await leader.write(own)).toMatchObject(committed);
      // Only the commit's own entry moves log time to the expiry.
      await leader.node.clock.advance(1);
      expect(await leader.write(own)).toEqual(conflict);
      expect(await leader.write(await checking(bounds))).toMatchObject(committed);
    },
  );

  test.each(['session', 'idempotency'])(
    'yields to a result that is stored for its %s',
    async (kind) => {
      const opened = await leader.write({ kind: 'openSession', ttlMs: 60_000 });
      const id = opened.kind === 'sessionOpened' ? opened.session : 0;
      const identity =
        kind === 'session'
          ? { session: { id, seq: 1, ackedUpTo: 0 } }
          : { idempotency: { key: key('once'), deadlineMs: 0 } };
      const own = { ...commitOf([await leader.list(...users)], setUser(2, {})), ...identity };
      const [first, racing] = await leader.node.run(
        Promise.all([leader.send(own), leader.send(own)]),
      );
      expect(first).toMatchObject(committed);
      for (const repeat of [racing, await leader.write(own)])
        expect(repeat).toMatchObject(committed);
      const other = await leader.write({ ...own, checks: [await leader.list(...users)] });
      expect(other.kind).toBe(kind === 'session' ? 'sessionRefused' : 'keyReused');
    },
  );

  test("of a forwarded commit is the leader's own", async () => {
    const { gateway, raft, run } = leader.node;
    const check = await leader.list(...users);
    const bytes = encodeCommand(
      commitOf([{ ...check, range: { ...check.range, passesUntil: 2 ** 50 } }], setUser(2, {})),
    );
    for (const expected of [committed, conflict]) {
      const outcome = await run(gateway.proposeForwarded(raft.status().term, bytes));
      expect(outcome.kind === 'result' && decodeCommandResult(outcome.bytes)).toMatchObject(
        expected,
      );
    }
  });

  test.each(['a new term', "a peer's question for the end of the log", 'a stop'])(
    'is never proposed after %s',
    async (event) => {
      const { gateway, raft, run } = leader.node;
      const leadership = raft.leadership();
      const before = logEnd();
      const outcome = gateway.proposeForwarded(
        leadership.term,
        encodeCommand(await checking(users)),
      );
      if (event === 'a new term')
        vi.spyOn(raft, 'leadership').mockReturnValue({
          ...leadership,
          term: asTerm(leadership.term + 2),
        });
      else if (event === 'a stop') gateway.stop();
      else await run(gateway.logEnd());
      expect(await run(outcome)).toMatchObject({ kind: 'refused', code: 'NOT_LEADER' });
      await leader.idle();
      expect(logEnd()).toBe(before);
    },
  );

  test('is not given if the view ends', async () => {
    const own = await checking(users);
    vi.spyOn(leader.node.gateway.state, 'view').mockImplementation(() => {
      throw new ViewEndedError('ended');
    });
    await expect(leader.write(own)).rejects.toMatchObject({ code: 'OVERLOADED' });
  });

  test('fails if the index is dropped, created or still building', async () => {
    const dropped = await checking(room);
    leader.stall();
    void leader.send({ kind: 'dropIndex', database: 0, name: 'room' });
    expect(await leader.resume(leader.send(dropped))).toEqual(conflict);
    const own = await checking(room);
    expect(
      await leader.writeAround(own, () => leader.apply(creationOf('room', 'room', false))),
    ).toEqual(conflict);
    expect(await leader.write(own)).toEqual(conflict);
  });

  test('survives a repeated declaration of the index', async () => {
    expect(
      await leader.writeAround(await checking(room), () =>
        leader.apply(creationOf('room', 'room', false)),
      ),
    ).toMatchObject(committed);
  });

  test('leaves the entries out of the log', async () => {
    await leader.write(commitOf([], ...many(1000, (id) => setUser(id, { room: 1 }))));
    const own = await checking(room);
    expect(await leader.write(own)).toMatchObject(committed);
    expect(
      leader.node.log.writes.flatMap(({ entries }) => entries).at(-1)?.command.length,
    ).toBeLessThan(150);
  });
});

test.each([
  ['unique', key('email', 'b')],
  ['plain', key('room', 2, 2)],
])('a check of a key in a %s index fails after every change', async (_, checked) => {
  const user = { email: 'b', room: 2 };
  for (const writes of [
    [setUser(2, user)],
    [setUser(2, user)],
    [deleteUsers(2, 3)],
    [setUser(2, user)],
    [setUser(2, {}), setUser(3, user)],
  ]) {
    const check = { key: checked, versionstamp: leader.node.machine.get(0, checked)?.versionstamp };
    expect(await leader.write(commitOf([check], ...writes))).toMatchObject(committed);
    expect(await leader.write(commitOf([check]))).toEqual(conflict);
  }
});
