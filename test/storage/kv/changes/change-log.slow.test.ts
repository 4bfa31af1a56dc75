/** Checks the change log of a real state machine against an independent record of the commits. */
import { describe, expect, test } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import type { Random } from '../../../../base/random.ts';
import type { Entry } from '../../../../raft/index.ts';
import type { ChangeReads } from '../../../../storage/kv/changes/change-log.ts';
import type { CommittedChanges } from '../../../../storage/kv/changes/change-range.ts';
import type { Command } from '../../../../storage/kv/model/command.ts';
import { encodeKey, formatVersionstamp, versionstampAt } from '../../../../api/model/index.ts';
import type { Mutation } from '../../../../api/model/index.ts';
import { decodeExpiryKey, expiryKeyOfWire } from '../../../../storage/kv/expiry/expiry-key.ts';
import { textOfBytes, userDataPrefixBytes } from '../../../../storage/kv/model/keyspace.ts';
import { encodeRecord } from '../../../../storage/kv/model/record.ts';
import type { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import type { ExpectedCommit } from '../../../support/cluster/changes-checker.ts';
import {
  expectedOf,
  findFault,
  toCheckedCommits,
} from '../../../support/cluster/changes-checker.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../../support/storage/kv-fixture.ts';
import { metaOf, readAll, receive } from '../../../support/storage/machine-snapshots.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';
import { seededRandom } from '../../../support/seeded-random.ts';

const everything = { start: '', end: '\xff' };
type Range = typeof everything;

function read(changes: ChangeReads, range: Range, since: number) {
  const bytes = {
    start: Buffer.from(range.start, 'latin1'),
    end: Buffer.from(range.end, 'latin1'),
  };
  return changes.read({ slot: 0, ...bytes }, asLogIndex(since));
}

/** Reads all changes after `since`. Returns undefined if that position was trimmed. */
function drain(changes: ChangeReads, range: Range, since: number) {
  const commits: CommittedChanges[] = [];
  for (let at = since; at < changes.newest;) {
    const found = read(changes, range, at);
    if (found.kind === 'compacted') return undefined;
    commits.push(...found.commits);
    at = found.upTo;
  }
  return toCheckedCommits(commits);
}

const keyText = (number: number): string => textOfBytes(encodeKey([number]));

/** A log, and the expected changes of each entry. */
class History {
  readonly entries: Entry[] = [];
  readonly commits: ExpectedCommit[] = [];

  /** Returns random sets and deletes of distinct keys out of 12. Some sets expire. */
  drawCommand(random: Random): Command {
    const mutations = new Map<number, Mutation>();
    const count = 1 + Math.floor(random.next() * 4);
    for (let each = 0; each < count; each += 1) {
      const key = Math.floor(random.next() * 12);
      const size = random.next() < 0.02 ? 50_000 : Math.floor(random.next() * 30);
      const value = { bytes: Buffer.alloc(size, each), encoding: 'bytes' } as const;
      const ms = 1000 + this.entries.length + Math.floor(random.next() * 40);
      mutations.set(
        key,
        random.next() < 0.3
          ? { kind: 'delete', key: encodeKey([key]) }
          : random.next() < 0.3
            ? { kind: 'set', key: encodeKey([key]), value, expiry: { kind: 'at', ms } }
            : { kind: 'set', key: encodeKey([key]), value },
      );
    }
    return atomic({ mutations: [...mutations.values()] });
  }

  add(command: Command): void {
    const index = this.entries.length + 1;
    this.entries.push(entryOf(index, command));
    const stamp = formatVersionstamp(versionstampAt(asLogIndex(index)));
    const changes =
      command.kind === 'expireEntries'
        ? command.indexKeys.map((bytes) => ({
            key: decodeExpiryKey(expiryKeyOfWire(bytes)).dataKey.slice(userDataPrefixBytes),
            left: 'expired',
          }))
        : command.kind === 'atomic'
          ? command.mutations.map((mutation) => ({
              key: textOfBytes(mutation.key),
              left:
                mutation.kind === 'set'
                  ? encodeRecord(mutation.value, stamp, mutation.expiry?.ms)
                  : 'deleted',
            }))
          : [];
    if (changes.length > 0) this.commits.push({ index, changes });
  }

  applyTo(machine: KvStateMachine, upTo = this.entries.length): void {
    machine.apply(this.entries.slice(machine.lastApplied, upTo));
  }
}

/** Runs two nodes on one log, with random crashes. When the second falls behind, it gets a snapshot of the first. */
async function live(seed: number, changeLogBytesMax: number) {
  const random = seededRandom(seed);
  const history = new History();
  const open = async (engineDirectory: MemoryDirectory) => ({
    engineDirectory,
    machine: await openMachine(engineDirectory, immediateClock, { changeLogBytesMax }),
  });
  const nodes = [await open(new MemoryDirectory()), await open(new MemoryDirectory())] as const;
  const faults: string[] = [];
  const counts = { trimmed: 0, reads: 0, installed: 0, expired: 0 };
  const check = (changes: ChangeReads): void => {
    const since = Math.floor(random.next() * (changes.newest + 1));
    const from = Math.floor(random.next() * 12);
    const range =
      random.next() < 0.3
        ? everything
        : { start: keyText(from), end: keyText(from + 1 + Math.floor(random.next() * 6)) };
    const actual = drain(changes, range, since);
    if (actual === undefined) {
      counts.trimmed += 1;
      if (since >= changes.oldest)
        faults.push(`${since} was trimmed, but the oldest index is ${changes.oldest}`);
      return;
    }
    counts.reads += 1;
    const expected = expectedOf(history.commits, range, { since, upTo: changes.newest });
    const fault = findFault(actual, expected);
    if (fault !== undefined) faults.push(`since ${since}: ${fault}`);
  };
  for (let step = 0; step < 400; step += 1) {
    const [first, second] = nodes;
    const node = random.next() < 0.5 ? first : second;
    const dice = random.next();
    if (dice < 0.5) {
      history.add(history.drawCommand(random));
      history.applyTo(first.machine);
      if (random.next() < 0.4) history.applyTo(second.machine);
    } else if (dice < 0.6) {
      const wall = asWallMs(1001 + history.entries.length);
      const expiry = (await first.machine.sweeps.findExpiry(wall, asTerm(1)))?.commands[0];
      if (expiry !== undefined) {
        history.add(expiry);
        history.applyTo(first.machine);
        counts.expired += 1;
      }
    } else if (dice < 0.75) {
      const written = node.machine.checkpoint();
      if (random.next() < 0.5) await written;
      else await new Promise((resolve) => setImmediate(resolve));
    } else if (dice < 0.8) {
      const left = node.engineDirectory.crash();
      await node.machine.close();
      Object.assign(node, await open(left));
      history.applyTo(node.machine);
    } else if (dice < 0.83 && second.machine.lastApplied < first.machine.lastApplied) {
      const source = first.machine.openSnapshot(metaOf(first.machine, `sent-${step}`));
      const sink = await second.machine.receiveSnapshot(source.meta);
      await receive(sink, await readAll(source));
      await sink.install();
      source.close();
      counts.installed += 1;
    }
    check(node.machine.changes);
  }
  for (const { machine } of nodes) await machine.close();
  return { faults, counts };
}

describe('a reader sees exactly the committed changes', () => {
  test.each([1, 2, 3, 4])('with an unbounded window, seed %i', async (seed) => {
    const { faults, counts } = await live(seed, 1e9);
    expect(faults).toEqual([]);
    expect(counts.reads).toBeGreaterThan(200);
    expect(counts.installed * counts.expired).toBeGreaterThan(0);
  });

  test.each([11, 12, 13, 14])('with a window of a few commits, seed %i', async (seed) => {
    const { faults, counts } = await live(seed, 3000);
    expect(faults).toEqual([]);
    expect(counts.reads * counts.trimmed).toBeGreaterThan(0);
  });
});

describe('the checker detects', () => {
  const commits: readonly ExpectedCommit[] = [1, 2, 3, 4].map((index) => ({
    index,
    changes: ['a', 'b'].map((key) => ({ key, left: `${index}` })),
  }));
  const [one, two, three, four] = commits;
  if (!one || !two || !three || !four) throw new Error('expected four commits');
  test.each([
    ['a lost commit at the boundary of a checkpoint', [one, two, four], 'commit 3 is lost'],
    ['a lost commit at the end', [one, two, three], 'commit 4 is lost'],
    ['a duplicate on resume', [one, two, two, three, four], 'commit 2 is delivered twice'],
    ['a duplicate at the end', [...commits, four], 'commit 4 is delivered twice'],
    [
      'a torn transaction',
      [one, two, { ...three, changes: three.changes.slice(1) }, four],
      'commit 3 is torn',
    ],
  ])('%s', (_, actual, fault) => {
    expect(findFault(commits, commits)).toBeUndefined();
    expect(findFault(actual, commits)).toContain(fault);
  });
});

describe('the window', () => {
  const setA = atomic({ mutations: [setOf(['a'], bytesValue(1))] });

  async function opened(
    options: Parameters<typeof openMachine>[2],
    engineDirectory = new MemoryDirectory(),
  ) {
    const machine = await openMachine(engineDirectory, immediateClock, options);
    const apply = (count: number): void => {
      for (let each = 0; each < count; each += 1) {
        machine.apply([entryOf(machine.lastApplied + 1, setA)]);
      }
    };
    return { engineDirectory, machine, apply };
  }

  test('is bounded by age in log time', async () => {
    const { machine, apply } = await opened({ changeLogAgeMsMax: 100 });
    for (let round = 0; round < 40; round += 1) {
      apply(10);
      await machine.checkpoint();
    }
    const { oldest, newest } = machine.changes;
    expect(newest - oldest).toBeGreaterThanOrEqual(100);
    expect(newest - oldest).toBeLessThan(130);
  });

  test('is bounded by size, and trimmed chunks are deleted from the engine', async () => {
    const { engineDirectory, machine, apply } = await opened({ changeLogBytesMax: 100_000 });
    for (let round = 0; round < 40; round += 1) {
      apply(100);
      await machine.checkpoint();
    }
    expect(machine.changes.newest - machine.changes.oldest).toBeGreaterThan(500);
    const { engine } = engineDirectory;
    const iterator = engine.snapshot().iterate({ start: 'w', end: 'x', reverse: false });
    const kept = await iterator.next(1e6);
    const characters = kept.reduce((sum, [, text]) => sum + text.length, 0);
    expect(characters).toBeLessThan(120_000);
  });

  test('is empty while the change log is disabled, and starts when it is enabled', async () => {
    const { engineDirectory, machine, apply } = await opened({ changeLogBytesMax: 0 });
    apply(5);
    expect(machine.changes).toMatchObject({ isEnabled: false, oldest: 5, newest: 5 });
    await machine.close();
    const again = await opened({}, engineDirectory.reopen());
    again.apply(2);
    expect(again.machine.changes).toMatchObject({ isEnabled: true, oldest: 5, newest: 7 });
    expect(drain(again.machine.changes, everything, 5)).toHaveLength(2);
    expect(read(again.machine.changes, everything, 4)).toEqual({ kind: 'compacted' });
    await again.machine.close();
  });

  test('restarts after a period in which the change log was disabled', async () => {
    const first = await opened({});
    first.apply(3);
    await first.machine.close();
    const off = await opened({ changeLogAgeMsMax: 0 }, first.engineDirectory.reopen());
    off.apply(1);
    await off.machine.close();
    const { machine, apply } = await opened({}, off.engineDirectory.reopen());
    apply(1);
    expect(machine.changes.oldest).toBe(4);
    expect(drain(machine.changes, everything, 4)).toHaveLength(1);
  });

  test('has few chunks on a quiet node', async () => {
    const { engineDirectory, machine, apply } = await opened({});
    for (let round = 0; round < 200; round += 1) {
      apply(1);
      await machine.checkpoint();
    }
    const iterator = engineDirectory.engine
      .snapshot()
      .iterate({ start: 'wi', end: 'wj', reverse: false });
    expect((await iterator.next(1000)).length).toBeLessThan(5);
  });
});
