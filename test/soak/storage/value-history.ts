/**
 * The state machine with its value log and change log, on a simulated disk that loses power at any operation. Writes,
 * checkpoints, trims and collections overlap, and the seed decides them all.
 */
import { crc32 } from 'node:zlib';
import type { Mutation } from '../../../api/model/index.ts';
import { asTerm } from '../../../base/brand.ts';
import type { Random } from '../../../base/random.ts';
import type { Entry } from '../../../raft/index.ts';
import type { ValueLogEngine } from '../../../storage/engine/value-log/value-log-engine.ts';
import type { Command, KvStateMachine } from '../../../storage/index.ts';
import { textOfBytes } from '../../../storage/kv/model/keyspace.ts';
import { SimDisk, SimulatedCrash } from '../../../verify/sim/disk/sim-disk.ts';
import { between, chance, pick, streamOf } from '../../../verify/sim/seeded-random.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { atomic, directoryOf, openMachine } from '../../support/storage/kv-fixture.ts';
import { checkedEntryOf, openSimValueLog, readFeed } from '../../support/storage/large-values.ts';
import type { FedChange, ValueLogFault } from '../../support/storage/large-values.ts';
import { keyOf, Violation } from './model.ts';

const keys = [0, 1, 2, 3, 4, 5].map(keyOf);
const historyBytes = 200_000;
/** The history is trimmed by chunks, and its size includes their records. */
const promisedBytes = 0.75 * historyBytes - 65_536;
const fileBytes = 30_000;
/** The cluster version that the entry at an index raises. */
const versions = new Map([
  [2, 2],
  [8, 3],
]);
/** No timer fires, so only the soak starts a checkpoint. */
const clock = {
  monotonic: () => 0,
  wall: () => immediateClock.wall(),
  soon: (callback: () => void) => queueMicrotask(callback),
  after: () => ({ cancel: () => undefined }),
};

type Node = { readonly machine: KvStateMachine; readonly engine: ValueLogEngine };

/** Returns the number of value files that were collected. Rejects with `Violation` at the first wrong result. */
export async function runValueHistory(
  seed: number,
  crashCount: number,
  fault: ValueLogFault = {},
): Promise<number> {
  const disk = new SimDisk(seed);
  const random = streamOf(seed, 'value history');
  const history = new History(random);
  const open = async (): Promise<Node> => {
    const engine = await openSimValueLog(disk, fileBytes, fault);
    const machine = await openMachine(directoryOf(engine, disk), clock, {
      changeLogBytesMax: historyBytes,
      cacheBytesMax: 0,
    });
    history.replay(machine);
    return { machine, engine };
  };
  for (let life = 0; life < crashCount; life += 1) {
    disk.crashAtNth(Math.floor(between(random, 1, 120)));
    try {
      for (const node = await open(); ;) await history.step(node);
    } catch (error) {
      if (!(error instanceof SimulatedCrash)) throw error;
    }
    disk.crash(chance(random, 0.8) ? 'power loss' : 'process crash', 1000 * seed + life);
  }
  await history.verifySpace(await open(), disk);
  return history.collectedCount;
}

class History {
  collectedCount = 0;
  readonly #random: Random;
  readonly #log: Entry[] = [];
  readonly #changes: FedChange[] = [];
  #durableIndex = 0;
  #hash: string | undefined;

  constructor(random: Random) {
    this.#random = random;
  }

  replay(machine: KvStateMachine): void {
    if (machine.lastApplied < this.#durableIndex) throw new Violation('a checkpoint was lost');
    this.#verify(machine);
    machine.apply(this.#log.slice(machine.lastApplied));
    if (this.#log.length > 0 && machine.hashAt(machine.lastApplied) !== this.#hash)
      throw new Violation('the replay gave another state hash');
  }

  async step({ machine, engine }: Node): Promise<void> {
    const random = this.#random;
    do this.#write(machine);
    while (chance(random, 0.5));
    const files = [...engine.fileLengths.keys()];
    const collects = files.length > 0 && chance(random, 0.5);
    const work = Promise.allSettled([
      collects && engine.collect(pick(random, files)),
      machine.checkpoint(),
    ]);
    if (chance(random, 0.5)) this.#write(machine);
    if (chance(random, 0.3)) this.#verify(machine);
    for (const outcome of await work) if (outcome.status === 'rejected') throw outcome.reason;
    if (collects) this.collectedCount += 1;
    this.#durableIndex = machine.durableIndex;
    if (chance(random, 0.8)) return;
    await machine.trimHistory();
    // A trim reports its failure only here.
    await machine.checkpoint();
  }

  /** Without garbage, the value files hold no more than the history and the live values. */
  async verifySpace({ machine, engine }: Node, disk: SimDisk): Promise<void> {
    await machine.checkpoint();
    await machine.trimHistory();
    for (const file of Array.from(engine.fileLengths.keys())) await engine.collect(file);
    this.#verify(machine);
    const files = disk.paths().filter((path) => path.endsWith('.values'));
    const bytes = sizeOf(files.map((path) => disk.contents(path)));
    const liveBytes = sizeOf(keys.map((key) => machine.get(0, key)?.value.bytes));
    if (bytes > historyBytes + liveBytes)
      throw new Violation(`the value files keep ${bytes} bytes`);
  }

  #write(machine: KvStateMachine): void {
    const index = this.#log.length + 1;
    const entry = checkedEntryOf(index, this.#commandAt(index));
    this.#log.push(entry);
    machine.apply([entry]);
    this.#hash = machine.hashAt(entry.index);
  }

  #commandAt(index: number): Command {
    const random = this.#random;
    const version = versions.get(index);
    if (version !== undefined) return { kind: 'raiseClusterVersion', term: asTerm(1), version };
    const first = pick(random, keys);
    const mutations = keys
      .filter((key) => key === first || chance(random, 0.15))
      .map((key): Mutation => {
        const length = pick(random, [0, 30, 2047, 2048, 3000, 5000, 9000]);
        const bytes = length === 0 ? undefined : Buffer.alloc(length, `é${random.next()}`);
        this.#changes.push({ index, key: textOfBytes(key), bytes });
        return bytes === undefined
          ? { kind: 'delete', key }
          : { kind: 'set', key, value: { bytes, encoding: 'bytes' } };
      });
    return chance(random, 0.5)
      ? { ...atomic({ mutations }), areSeparate: true }
      : atomic({ mutations });
  }

  #verify(machine: KvStateMachine): void {
    const { oldest } = machine.changes;
    const applied = this.#changes.filter(({ index }) => index <= machine.lastApplied);
    const expected = applied.filter(({ index }) => index > oldest);
    if (readFeed(machine.changes)?.map(describe).join() !== expected.map(describe).join())
      throw new Violation(`the feed after entry ${oldest} differs from the log`);
    if (oldest > 0 && sizeOf(expected.map(({ bytes }) => bytes)) < promisedBytes)
      throw new Violation(`the history after entry ${oldest} is too short`);
    for (const key of keys) {
      const text = textOfBytes(key);
      const last = applied.findLast((change) => change.key === text);
      if (crc32(machine.get(0, key)?.value.bytes ?? '') !== crc32(last?.bytes ?? ''))
        throw new Violation(`a get does not return the value of entry ${last?.index}`);
    }
  }
}

function describe({ index, key, bytes }: FedChange): string {
  return `${index} ${key} ${crc32(bytes ?? '')}`;
}

function sizeOf(all: readonly (Uint8Array | undefined)[]): number {
  return all.reduce((sum, bytes) => sum + (bytes?.length ?? 0), 0);
}
