import { expect, test } from 'vitest';
import { encodeKey, versionstampAt, type Mutation } from '../../../../api/model/index.ts';
import type { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import { WatchedKeys } from '../../../../storage/kv/changes/watched-keys.ts';
import { asLogIndex } from '../../../../base/brand.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../../support/storage/kv-fixture.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';
import { textOfBytes } from '../../../../storage/kv/model/keyspace.ts';

const one = bytesValue(1);
const a = encodeKey(['a']);

async function setUp() {
  const machine = await openMachine(new MemoryDirectory(), immediateClock);
  const notified: string[] = [];
  let marks = 0;
  machine.watchedKeys.onMarked(() => marks++);
  const watch = (name: string, keys: readonly Uint8Array[], database = 0) =>
    machine.watchedKeys.watch(database, keys, () => notified.push(name));
  const write = (mutations: readonly Mutation[], more = {}): void => {
    apply(machine, mutations, more);
  };
  /** Returns the watchers notified since the last call. */
  const heard = (): readonly string[] => {
    machine.watchedKeys.takeMarks();
    return notified.splice(0);
  };
  return { machine, watch, write, heard, marks: () => marks };
}

function apply(machine: KvStateMachine, mutations: readonly Mutation[], more = {}): void {
  machine.apply([entryOf(machine.lastApplied + 1, atomic({ mutations, ...more }))]);
}

test('a watcher is notified of sets, sums and deletes, even of an absent key', async () => {
  const { watch, write, heard } = await setUp();
  watch('a', [a]);
  expect(heard()).toEqual([]);
  write([setOf(['a'], one)]);
  expect(heard()).toEqual(['a']);
  write([{ kind: 'delete', key: a }]);
  expect(heard()).toEqual(['a']);
  write([{ kind: 'delete', key: a }]);
  expect(heard()).toEqual(['a']);
  const value = { bytes: Buffer.alloc(8, 1), encoding: 'le64' } as const;
  write([{ kind: 'max', key: a, value }]);
  expect(heard()).toEqual(['a']);
});

test('a failed check, another key, a longer key and another database notify no watcher', async () => {
  const { watch, write, heard, marks } = await setUp();
  watch('a', [a]);
  write([setOf(['a'], one)], { checks: [{ key: a, versionstamp: versionstampAt(asLogIndex(9)) }] });
  write([setOf(['b'], one), setOf(['a', 1], one)]);
  write([setOf(['a'], one)], { database: 1 });
  expect([heard(), marks()]).toEqual([[], 0]);
});

test('a versionstamped key notifies only watchers of the full key', async () => {
  const { machine, watch, write, heard } = await setUp();
  const stampText = '00000000000000010000';
  watch('plain', [a]);
  watch('real', [encodeKey(['a', stampText])]);
  write([{ kind: 'setVersionstampedKey', key: a, value: one }]);
  expect(machine.get(0, encodeKey(['a', stampText]))).toBeDefined();
  expect(heard()).toEqual(['real']);
});

test('many writes leave one mark, and no watcher is called during apply', async () => {
  const { watch, write, heard, marks } = await setUp();
  watch('both', [a, encodeKey(['b']), a]);
  for (let count = 0; count < 100; count++) write([setOf(['a'], one)]);
  expect(marks()).toBe(1);
  write([setOf(['b'], one)]);
  expect(heard()).toEqual(['both', 'both']);
  write([setOf(['b'], one)]);
  expect([marks(), heard()]).toEqual([2, ['both']]);
});

test('a closed watch is not notified and leaks nothing', async () => {
  const { machine, watch, write, heard } = await setUp();
  const first = watch('first', [a, encodeKey(['b'])]);
  watch('second', [a]);
  write([setOf(['a'], one)]);
  first.close();
  first.close();
  expect([heard(), machine.watchedKeys.size]).toEqual([['second'], 1]);
});

test('replacing the state notifies every watcher', () => {
  const watched = new WatchedKeys();
  const notified: string[] = [];
  watched.watch(0, [a], () => notified.push('a'));
  watched.watch(0, [encodeKey(['b'])], () => notified.push('b'));
  watched.onReplaced();
  watched.takeMarks();
  expect(notified).toEqual(['a', 'b']);
});

test('marking costs one lookup per written key, and none without watchers', () => {
  const watched = new WatchedKeys();
  let reads = 0;
  const counted = new Proxy([`d\0\0\0\0${textOfBytes(a)}`], {
    get: (target, name): unknown => {
      if (name === '0') reads++;
      return Reflect.get(target, name);
    },
  });
  watched.onApplied(counted);
  expect(reads).toBe(0);
  watched.watch(0, [a], () => undefined);
  watched.onApplied(counted);
  expect(reads).toBe(1);
});
