/** The watch hub over a real state machine, checked against an independent model of the log. */
import type { Random } from '../../../base/random.ts';
import { describe, expect, test, vi } from 'vitest';
import {
  DivergedError,
  OverloadedError,
  TooStaleError,
  UnauthenticatedError,
} from '../../../api/errors.ts';
import { watchedKeyBytesMax, watchedKeysMax, watchesMax } from '../../../api/limits.ts';
import type { ClientReads } from '../../../service/ports/gateway.ts';
import { readsOf } from '../../../service/kv/state-reads.ts';
import { WatchHub } from '../../../service/watch/watch-hub.ts';
import type { WatchedState, WatchParams } from '../../../service/index.ts';
import { KvModel } from '../../../verify/sim/oracle/model/kv-model.ts';
import {
  indexOfVersionstamp,
  modelValue,
  textOf,
} from '../../../verify/sim/oracle/model/model-key.ts';
import { WatchChecker } from '../../../verify/sim/oracle/watch-checker.ts';
import { Findings } from '../../../verify/sim/world/findings.ts';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import { Slots } from '../../../storage/kv/catalog/slots.ts';
import { WatchedKeys } from '../../../storage/index.ts';
import type { CatalogCommand } from '../../../storage/kv/model/catalog-command.ts';
import { bytesOfText } from '../../../storage/kv/model/keyspace.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../support/storage/kv-fixture.ts';
import { applyUpTo, metaOf, readAll, receive } from '../../support/storage/machine-snapshots.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { pullStates } from '../../support/rpc/watch-states.ts';

const a = encodeKey(['a']);
const one = bytesValue(1);
/** Long enough for all pending work to finish. */
const someMs = 20;

async function setUp() {
  const clock = new ManualClock();
  const machine = await openMachine(new MemoryDirectory(), clock);
  const { watchedKeys } = machine;
  const gateway = {
    state: readsOf(machine),
    isDiverged: false,
    lacksState: false,
    reads: {
      add: vi.fn<ClientReads['add']>(),
      addAdmitted: () => undefined,
      admit: () => undefined,
      streamDelayMs: () => 0,
    },
  };
  const hub = new WatchHub({ clock, gateway, watchedKeys, catalog: () => machine.catalog });
  const write = (mutations: readonly Mutation[]): void => {
    machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations }))]);
  };
  const open = (keys: readonly Uint8Array[], access: Pick<WatchParams, 'checkAccess'> = {}) => {
    const end = new AbortController();
    return { end, states: pullStates(hub, { database: 0, keys, ...access }, end.signal) };
  };
  /** Returns the value of `requests`, or 'nothing' if it is unsettled after all pending work. */
  const settled = async <T>(requests: Promise<T>): Promise<T | 'nothing'> => {
    const timeout = clock.advance(someMs).then(() => 'nothing' as const);
    return await Promise.race([requests, timeout]);
  };
  return { clock, machine, gateway, hub, write, open, settled };
}

function indexes(state: IteratorResult<WatchedState, void> | 'nothing') {
  if (state === 'nothing' || state.done === true) return state;
  const { appliedIndex, entries } = state.value;
  return [
    appliedIndex,
    ...entries.map((entry) => entry && indexOfVersionstamp(entry.versionstamp)),
  ];
}

test('a watch gets the current state immediately, even if empty, and again after each write to its keys', async () => {
  const { write, open, settled } = await setUp();
  const { states } = open([a, encodeKey(['b'])]);
  expect(indexes(await settled(states.next()))).toEqual([0, undefined, undefined]);
  const next = states.next();
  expect(await settled(next)).toBe('nothing');
  write([setOf(['c'], one)]);
  expect(await settled(next)).toBe('nothing');
  write([setOf(['a'], one), setOf(['b'], one)]);
  expect(indexes(await settled(next))).toEqual([2, 2, 2]);
});

// The entry at index N has the log time 1000 + N.
const expiring = (name: string, at: number) => ({
  ...setOf([name], one),
  expiry: { kind: 'at', ms: at },
});

async function setUpExpiry() {
  const { hub, write, ...rest } = await setUp();
  const apply = (...mutations: Mutation[]) => {
    write(mutations);
    hub.onApplied();
  };
  return { ...rest, apply, tick: () => apply(setOf(['other'], one)) };
}

describe('an entry with a deadline', () => {
  test('leaves each watch when log time reaches the deadline, before the leader deletes the entry', async () => {
    const { apply, tick, open, settled } = await setUpExpiry();
    const [b, c] = [encodeKey(['b']), encodeKey(['c'])];
    apply(expiring('a', 1004), expiring('b', 1003), expiring('c', 1005));
    const [first, second] = [open([a, b]).states, open([c]).states];
    expect(indexes(await settled(first.next()))).toEqual([1, 1, 1]);
    expect(indexes(await settled(second.next()))).toEqual([1, 1]);
    const [next, last] = [first.next(), second.next()];
    tick();
    expect(await settled(next)).toBe('nothing');
    tick();
    expect(indexes(await settled(next))).toEqual([3, 1, undefined]);
    tick();
    expect(indexes(await settled(first.next()))).toEqual([4, undefined, undefined]);
    expect(await settled(last)).toBe('nothing');
    tick();
    expect(indexes(await settled(last))).toEqual([5, undefined]);
    expect(await settled(first.next())).toBe('nothing');
  });

  test('does not wake a watch at a deadline that a write has cleared', async () => {
    const { apply, tick, open, settled } = await setUpExpiry();
    apply(expiring('a', 1003));
    const { states } = open([a]);
    await settled(states.next());
    apply(setOf(['a'], one));
    expect(indexes(await settled(states.next()))).toEqual([2, 2]);
    tick();
    expect(await settled(states.next())).toBe('nothing');
  });
});

test('a slow reader gets only the latest state', async () => {
  const { write, open, settled } = await setUp();
  const { states } = open([a, a]);
  await settled(states.next());
  for (let count = 0; count < 1000; count++) write([setOf(['a'], one)]);
  expect(indexes(await settled(states.next()))).toEqual([1000, 1000, 1000]);
  expect(await settled(states.next())).toBe('nothing');
});

test('a delete of an absent key counts as a write', async () => {
  const { write, open, settled } = await setUp();
  const { states } = open([a]);
  await settled(states.next());
  write([{ kind: 'delete', key: a }]);
  expect(indexes(await settled(states.next()))).toEqual([1, undefined]);
});

test('writes between the mark and the read are delivered as one state', async () => {
  const { write, open, settled } = await setUp();
  const { states } = open([a]);
  await settled(states.next());
  const next = states.next();
  write([setOf(['a'], one)]);
  write([setOf(['a'], one)]);
  expect(indexes(await settled(next))).toEqual([2, 2]);
  write([setOf(['a'], one)]);
  expect(indexes(await settled(states.next()))).toEqual([3, 3]);
});

test('installing a snapshot counts as a write to every key', async () => {
  const sender = await openMachine(new MemoryDirectory(), new ManualClock());
  applyUpTo(sender, 20, 5);
  const { machine, open, settled } = await setUp();
  const { states } = open([encodeKey([0]), encodeKey([9])]);
  expect(indexes(await settled(states.next()))).toEqual([0, undefined, undefined]);
  const next = states.next();
  const meta = metaOf(sender);
  const source = sender.openSnapshot(meta);
  const sink = await machine.receiveSnapshot(meta);
  await receive(sink, await readAll(source));
  source.close();
  expect(await settled(next)).toBe('nothing');
  await sink.install();
  expect(indexes(await settled(next))).toEqual([20, 20, undefined]);
});

test('a node that has diverged ends its watches and opens none', async () => {
  const { gateway, hub, open, settled } = await setUp();
  const { states } = open([a]);
  await settled(states.next());
  const next = settled(states.next().catch((error: unknown) => error));
  hub.onDiverged();
  gateway.isDiverged = true;
  hub.onDiverged();
  expect(await next).toBeInstanceOf(DivergedError);
  await expect(settled(open([a]).states.next())).rejects.toThrow(DivergedError);
  expect(hub.load).toEqual({ watches: 0, keys: 0 });
});

test("another node's divergence does not affect watches", async () => {
  const { hub, open, settled } = await setUp();
  const { states } = open([a]);
  await settled(states.next());
  const next = states.next();
  hub.onDiverged();
  expect(await settled(next)).toBe('nothing');
});

test('a node that has lost its state serves no watch', async () => {
  const { gateway, open, settled } = await setUp();
  gateway.lacksState = true;
  await expect(settled(open([a]).states.next())).rejects.toThrow(TooStaleError);
});

describe("a watch's access", () => {
  const revoke: CatalogCommand = { kind: 'revokeToken', id: tokenIdOf(1) };
  const create: CatalogCommand = {
    kind: 'createToken',
    id: tokenIdOf(1),
    hash: hashOf('a token'),
    tokenKind: 'full',
    database: 0,
    label: '',
  };

  /** Sets up one token, and an access check that requires it. */
  async function setUpToken() {
    const world = await setUp();
    const { machine, hub } = world;
    const change = (command: CatalogCommand): void => {
      machine.apply([entryOf(machine.lastApplied + 1, command)]);
      hub.onApplied();
    };
    change(create);
    const requests = { count: 0 };
    const checkAccess = (): void => {
      requests.count += 1;
      if (machine.catalog.tokensAfter('', 1).length === 0)
        throw new UnauthenticatedError('revoked');
    };
    return { ...world, change, requests, checkAccess };
  }

  test('is checked at the start and after catalog changes of its database, not on each write', async () => {
    const { hub, write, change, requests, checkAccess, open, settled } = await setUpToken();
    const { states } = open([a], { checkAccess });
    expect(indexes(await settled(states.next()))).toEqual([1, undefined]);
    write([setOf(['a'], one)]);
    hub.onApplied();
    expect(indexes(await settled(states.next()))).toEqual([2, 2]);
    const next = states.next();
    expect([await settled(next), requests.count]).toEqual(['nothing', 1]);
    change({ kind: 'createDatabase', id: uuidOf(1), name: 'shop' });
    expect([await settled(next), requests.count]).toEqual(['nothing', 1]);
    change({ ...create, id: tokenIdOf(2), hash: hashOf('another token') });
    // The watch continues, and gets no message.
    expect([await settled(next), requests.count]).toEqual(['nothing', 2]);
    write([setOf(['a'], one)]);
    expect(indexes(await settled(next))).toEqual([5, 5]);
  });

  test('ends an idle watch immediately when it is revoked', async () => {
    const { hub, change, checkAccess, open, settled } = await setUpToken();
    const { states } = open([a], { checkAccess });
    await settled(states.next());
    const next = settled(states.next().catch((error: unknown) => error));
    change(revoke);
    expect(await next).toBeInstanceOf(UnauthenticatedError);
    expect(hub.load).toEqual({ watches: 0, keys: 0 });
  });

  test('withholds even earlier writes from a busy reader when it is revoked', async () => {
    const { write, change, checkAccess, open, settled } = await setUpToken();
    for (const isWritten of [false, true]) {
      change(create);
      const { states } = open([a], { checkAccess });
      await settled(states.next());
      if (isWritten) write([setOf(['a'], one)]);
      change(revoke);
      await expect(settled(states.next())).rejects.toThrow(UnauthenticatedError);
    }
  });

  test('is checked before the first state', async () => {
    const { change, checkAccess, open, settled } = await setUpToken();
    change(revoke);
    await expect(settled(open([a], { checkAccess }).states.next())).rejects.toThrow(
      UnauthenticatedError,
    );
  });

  test('is rechecked when a snapshot installs another catalog of the same version', async () => {
    const { gateway, clock, settled } = await setUp();
    let catalog = { version: 1, slots: new Slots() };
    const watchedKeys = new WatchedKeys();
    const hub = new WatchHub({ clock, gateway, watchedKeys, catalog: () => catalog });
    let requests = 0;
    const { signal } = new AbortController();
    const checkAccess = (): void => void (requests += 1);
    const states = pullStates(hub, { database: 0, keys: [a], checkAccess }, signal);
    await settled(states.next());
    void states.next();
    hub.onApplied();
    await settled(new Promise(() => undefined));
    expect(requests).toBe(1);
    catalog = { version: 1, slots: new Slots() };
    hub.onApplied();
    await settled(new Promise(() => undefined));
    expect(requests).toBe(2);
  });

  test('is rechecked over several turns when there are many watches', async () => {
    const { clock, change, checkAccess, open, settled } = await setUpToken();
    for (let count = 0; count < 2400; count++) {
      const { states } = open([a], { checkAccess });
      await settled(states.next());
      states.next().catch(() => undefined);
    }
    // Lets every watch's gap pass.
    await clock.advance(100);
    let turns = 0;
    const soon = clock.soon.bind(clock);
    clock.soon = (callback) => {
      turns += 1;
      soon(callback);
    };
    change(revoke);
    await settled(new Promise(() => undefined));
    expect(turns).toBe(10);
  });
});

test('a watch ends without an error, and is freed, when it is aborted or the node stops', async () => {
  const { hub, machine, open, settled } = await setUp();
  const [first, second, third] = [open([a]), open([a, a]), open([])];
  for (const { states } of [first, second, third]) await settled(states.next());
  expect(hub.load).toEqual({ watches: 3, keys: 3 });
  const waiting = first.states.next();
  first.end.abort();
  // This watch has no pending request.
  second.end.abort();
  expect(await settled(waiting)).toEqual({ done: true, value: undefined });
  expect([hub.load.watches, machine.watchedKeys.size]).toEqual([1, 0]);
  const last = third.states.next();
  hub.stop();
  hub.stop();
  expect(await settled(last)).toMatchObject({ done: true });
  expect(await settled(open([a]).states.next())).toMatchObject({ done: true });
  expect(hub.load).toEqual({ watches: 0, keys: 0 });
});

test('exceeding the limit of keys, bytes or watches fails with a remedy', async () => {
  const { hub, open, settled } = await setUp();
  const refusalOf = async (keys: readonly Uint8Array[]): Promise<unknown> =>
    await settled(
      open(keys)
        .states.next()
        .catch((error: unknown) => error),
    );
  const many = open(Array.from({ length: watchedKeysMax }, () => a));
  await settled(many.states.next());
  const refusal = await refusalOf([a]);
  expect(refusal).toBeInstanceOf(OverloadedError);
  expect(String(refusal)).toContain('watch on another node');
  many.end.abort();
  expect(indexes(await settled(open([a]).states.next()))).toEqual([0, undefined]);
  const long = Array.from({ length: watchedKeyBytesMax / 2048 + 1 }, () => Buffer.alloc(2048));
  expect(await refusalOf(long)).toBeInstanceOf(OverloadedError);
  expect(hub.load).toEqual({ watches: 1, keys: 1 });
  for (let count = 1; count < watchesMax; count++) void open([]).states.next();
  expect(hub.load.watches).toBe(watchesMax);
  expect(await refusalOf([])).toBeInstanceOf(OverloadedError);
});

test('a fast reader gets one state per turn with writes', async () => {
  const { clock, write, open } = await setUp();
  const { states } = open([a]);
  const seen: unknown[] = [];
  const read = async (): Promise<void> => {
    for await (const { appliedIndex } of states) seen.push([appliedIndex, clock.monotonic()]);
  };
  void read();
  await clock.run();
  for (let turn = 0; turn < 3; turn++) {
    for (let count = 0; count < 10; count++) write([setOf(['a'], one)]);
    await clock.advance(1);
  }
  await clock.advance(100);
  const start = 1000;
  expect(seen).toEqual([
    [0, start],
    [10, start],
    [20, start + 1],
    [30, start + 2],
  ]);
});

test('a watch with a gap gets at most one state per gap, and gets it immediately when idle', async () => {
  const { clock, hub, write } = await setUp();
  const params = { database: 0, keys: [a], gapMs: 20 };
  const seen: unknown[] = [];
  const read = async (): Promise<void> => {
    for await (const { appliedIndex } of pullStates(hub, params, new AbortController().signal)) {
      seen.push([appliedIndex, clock.monotonic()]);
    }
  };
  void read();
  await clock.run();
  await clock.advance(100);
  for (let count = 1; count <= 50; count++) {
    write([setOf(['a'], one)]);
    await clock.advance(1);
  }
  await clock.advance(100);
  const start = 1000;
  expect(seen).toEqual([
    [0, start],
    [1, start + 100],
    [20, start + 120],
    [40, start + 140],
    [50, start + 160],
  ]);
});

test('watches of the same keys share one read, and others do not', async () => {
  const { gateway, write, open, settled } = await setUp();
  const read = gateway.state.get.bind(gateway.state);
  let reads = 0;
  gateway.state.get = (...key) => {
    reads += 1;
    return read(...key);
  };
  const same = Array.from({ length: 10 }, () => open([Buffer.from(a)]));
  const watches = [...same, open([a, a]), open([encodeKey(['b'])])];
  for (const { states } of watches) await settled(states.next());
  reads = 0;
  const requests = watches.map(async ({ states }) => await states.next());
  write([setOf(['a'], one), setOf(['b'], one)]);
  const received = await settled(Promise.all(requests));
  expect(reads).toBe(4);
  const values = received === 'nothing' ? [] : received.map(indexes);
  expect(values).toEqual([...same.map(() => [1, 1]), [1, 1, 1], [1, 1]]);
});

test('a watch outlives another of the same keys, and is distinct from one of their concatenation', async () => {
  const { hub, write, open, settled } = await setUp();
  const b = encodeKey(['b']);
  const [first, second, joined] = [open([a, b]), open([a, b]), open([Buffer.concat([a, b])])];
  for (const { states } of [first, second, joined]) await settled(states.next());
  first.end.abort();
  await settled(first.states.next());
  expect(hub.load).toEqual({ watches: 2, keys: 3 });
  write([setOf(['b'], one)]);
  expect(indexes(await settled(second.states.next()))).toEqual([1, undefined, 1]);
  expect(await settled(joined.states.next())).toBe('nothing');
});

test('many due watches are served over several turns', async () => {
  const { write, open, settled, machine } = await setUp();
  const watches = Array.from({ length: 2000 }, () => open([a]));
  for (const { states } of watches) void states.next();
  await settled(new Promise(() => undefined));
  const seen: number[] = [];
  const requests = watches.map(async ({ states }) => {
    const state = await states.next();
    if (state.done !== true) seen.push(state.value.appliedIndex);
    // A write is applied between two turns.
    if (seen.length === 1) write([setOf(['a'], one)]);
  });
  write([setOf(['a'], one)]);
  await settled(Promise.all(requests));
  const perTurn = 128;
  expect(seen.filter((index) => index === 1)).toHaveLength(perTurn);
  expect(seen.filter((index) => index === machine.lastApplied)).toHaveLength(2000 - perTurn);
});

test('one turn sends large states to few watches, which bounds the bytes that it produces', async () => {
  const { clock, write, open, settled } = await setUp();
  const keys = Array.from({ length: 10 }, (_, number) => encodeKey([number]));
  for (const [number] of keys.entries()) {
    write([setOf([number], { bytes: Buffer.alloc(65_536), encoding: 'bytes' })]);
  }
  const watches = Array.from({ length: 100 }, () => open(keys));
  const received: number[] = [0];
  const soon = clock.soon.bind(clock);
  clock.soon = (callback) => {
    soon(() => {
      received.push(0);
      callback();
    });
  };
  const requests = watches.map(async ({ states }) => {
    await states.next();
    received.push((received.pop() ?? 0) + 1);
  });
  await settled(Promise.all(requests));
  expect(received.reduce((sum, count) => sum + count, 0)).toBe(100);
  expect(Math.max(...received) * 10 * 65_536).toBeLessThan(8 * 2 ** 20);
});

/** Injects a bug into the hub, or into its write notifications. */
type Fault = (world: Awaited<ReturnType<typeof setUp>>, random: Random) => void;

/** Runs random writes against readers of different speeds. Returns the checker's first finding. */
async function checkRun(seed: number, fault?: Fault): Promise<string | undefined> {
  const world = await setUp();
  const { clock, machine, open } = world;
  const random = seededRandom(seed);
  const draw = (bound: number): number => Math.floor(random.next() * bound);
  fault?.(world, random);
  const findings = new Findings(() => 0);
  const model = new KvModel();
  const readers = Array.from({ length: 4 }, (_, number) => {
    const keys = Array.from({ length: 1 + draw(3) }, () => encodeKey([draw(4)]));
    const { states } = open(keys);
    const checker = new WatchChecker(
      { name: `watch ${number}`, keys: keys.map(textOf) },
      { model, findings },
    );
    let versions: string | undefined;
    let isBusy = false;
    const readOn = async (): Promise<void> => {
      isBusy = true;
      const { value: state } = await states.next();
      isBusy = false;
      if (!state) return;
      const entries = state.entries.map((entry) => ({
        value: entry && modelValue(entry.value),
        index: entry && indexOfVersionstamp(entry.versionstamp),
      }));
      // A write that changes no versionstamp may or may not be delivered.
      const now = entries.map(({ index }) => index).join();
      if (now !== versions) checker.onState({ index: state.appliedIndex, entries });
      versions = now;
    };
    return { checker, speed: random.next(), isIdle: () => !isBusy, readOn };
  });
  for (let step = 0; step < 150; step++) {
    const entries = Array.from({ length: draw(4) }, (_, position) => {
      const index = machine.lastApplied + 1 + position;
      const mutations = Array.from({ length: 1 + draw(2) }, (): Mutation => {
        const key = [draw(6)];
        if (draw(2) === 0) return { kind: 'delete', key: encodeKey(key) };
        return setOf(key, bytesValue(draw(256)));
      });
      const command = atomic({ mutations });
      model.apply(index, command);
      return entryOf(index, command);
    });
    if (entries.length > 0) machine.apply(entries);
    for (const { speed, isIdle, readOn } of readers) {
      if (isIdle() && random.next() < speed) void readOn();
    }
    if (draw(3) === 0) await clock.advance(draw(60));
  }
  for (let rounds = 0; rounds < 3; rounds++) {
    for (const { isIdle, readOn } of readers) if (isIdle()) void readOn();
    await clock.advance(someMs);
  }
  for (const { checker } of readers) checker.checkEnd();
  return findings.first?.message;
}

test.each([1, 2, 3, 4, 5, 6])(
  'every state is correct under random writes and readers, seed %i',
  async (seed) => {
    expect(await checkRun(seed)).toBeUndefined();
  },
);

test.each<[string, Fault, string]>([
  [
    'occasionally lost marks',
    ({ machine }, random) => {
      const { watchedKeys } = machine;
      const take = watchedKeys.takeMarks.bind(watchedKeys);
      let count = 0;
      watchedKeys.takeMarks = () => {
        count++;
        if (count > 20 && random.next() < 0.5)
          Reflect.set(watchedKeys, 'onApplied', () => undefined);
        take();
      };
    },
    'in its last message',
  ],
  [
    'deletes that do not count as writes',
    ({ machine }) => {
      const { watchedKeys } = machine;
      const onApplied = watchedKeys.onApplied.bind(watchedKeys);
      watchedKeys.onApplied = (keys) => {
        onApplied(keys.filter((key) => machine.get(0, bytesOfText(key.slice(5))) !== undefined));
      };
    },
    'in its last message',
  ],
  [
    'keys that are read from two states',
    ({ gateway }) => {
      const get = gateway.state.get.bind(gateway.state);
      const old = new Map<string, ReturnType<typeof get>>();
      let count = 0;
      gateway.state.get = (database, key) => {
        count++;
        const name = key.join();
        if (!old.has(name)) old.set(name, get(database, key));
        return count % 3 === 0 ? old.get(name) : get(database, key);
      };
    },
    'at index',
  ],
  [
    'an index that does not match the state',
    ({ gateway, machine }) => {
      let index = machine.lastApplied;
      const { state } = gateway;
      Object.defineProperty(gateway, 'state', {
        value: {
          ...state,
          get appliedIndex() {
            const before = index;
            index = machine.lastApplied;
            return before;
          },
        },
      });
    },
    ' receives ',
  ],
])('the checker detects %s', async (_, fault, reason) => {
  const found = await Promise.all(
    [1, 2, 3, 4, 5, 6].map(async (seed) => await checkRun(seed, fault)),
  );
  expect(found.filter((sentence) => sentence?.includes(reason))).not.toEqual([]);
});

test('only one hub may consume the marks', () => {
  const watchedKeys = new WatchedKeys();
  watchedKeys.onMarked(() => undefined);
  expect(() => watchedKeys.onMarked(() => undefined)).toThrow('already registered');
});

test.each([
  ['watches', watchesMax, [a]],
  ['keys', watchedKeysMax / 1000, Array.from({ length: 1000 }, () => a)],
  [
    'key bytes',
    watchedKeyBytesMax / 2 ** 20,
    Array.from({ length: 512 }, () => Buffer.alloc(2048)),
  ],
])('a database that has all the %s it may leaves room for another', async (_, count, keys) => {
  const { hub } = await setUp();
  const receiver = { onNext: () => undefined, onEnd: () => undefined };
  const watch = (database: number) => hub.watch({ database, keys }, receiver);
  const held = Array.from({ length: count }, () => watch(0));
  expect(() => watch(0)).toThrow('this database is at its share');
  watch(1);
  expect([hub.watchCountOf(0), hub.watchCountOf(1)]).toEqual([count, 1]);
  for (const source of held) source.close();
  expect(hub.load).toEqual({ watches: 1, keys: keys.length });
});

test('each watch counts a read for each key, even if they share the read', async () => {
  const { open, settled, gateway } = await setUp();
  await settled(Promise.all([open([a, a]).states.next(), open([a, a]).states.next()]));
  const charges = gateway.reads.add.mock.calls.map(([{ database, user }, count]) => [
    database,
    count,
    user,
  ]);
  expect(charges).toEqual([
    [0, 2, undefined],
    [0, 2, undefined],
  ]);
});
