/**
 * Starts identity, log and state machine in the production order, and crashes at every disk operation. Every
 * acknowledged write survives, and the state equals a replay of the whole log.
 */
import { describe, expect, test } from 'vitest';
import { asLogIndex } from '../../base/brand.ts';
import { silentLogger } from '../../base/logger.ts';
import type { MemoryEngineContents } from '../../storage/engine/memory-engine.ts';
import { MemoryEngine } from '../../storage/engine/memory-engine.ts';
import { adoptCluster, logDirectory, openIdentity } from '../../storage/identity/identity.ts';
import { encodeCommand } from '../../storage/kv/command-codec.ts';
import { encodeKey } from '../../api/model/index.ts';
import type { KvStateMachine } from '../../storage/kv/state-machine.ts';
import { stateMachineDefaults } from '../../storage/kv/state-machine.ts';
import { openStores } from '../../storage/open-stores.ts';
import type { Wal } from '../../storage/wal/wal.ts';
import { immediateClock } from '../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  directoryOf,
  openMachine,
  setOf,
} from '../support/storage/kv-fixture.ts';
import {
  CLUSTER_ID,
  FrozenClock,
  makeEntry,
  makeFirstEntry,
  makeHardState,
  makeWrite,
} from '../support/wal/log-fixtures.ts';
import { seededRandom } from '../support/seeded-random.ts';
import { SimDisk } from '../../verify/sim/disk/sim-disk.ts';

const DIRECTORY = '/node';
const KEYS = 4;

/** A node's durable storage, and the writes that it acknowledged. */
class Node {
  readonly disk: SimDisk;
  /** A separate disk when applying early, so that the state survives the loss of log entries. */
  readonly #stateDisk: SimDisk;
  readonly contents: MemoryEngineContents = { current: new Map() };
  /** Highest index whose write was acknowledged. */
  acknowledged = 1;
  readonly #appliesEarly: boolean;
  readonly #random;

  constructor(seed: number, options: { readonly appliesEarly: boolean }) {
    this.disk = new SimDisk(seed);
    this.#stateDisk = options.appliesEarly ? new SimDisk(seed) : this.disk;
    this.#appliesEarly = options.appliesEarly;
    this.#random = seededRandom(seed);
  }

  /** Starts as node/ does, and applies the whole log. */
  async start(): Promise<{ readonly log: Wal; readonly machine: KvStateMachine }> {
    const { disk } = this;
    const deps = { disk, clock: immediateClock, random: seededRandom(1) };
    let identity = await openIdentity({ directory: DIRECTORY, name: 'n1' }, deps);
    if (identity.clusterId === undefined) {
      const first = makeFirstEntry();
      const options = { directory: DIRECTORY, identity, clusterId: CLUSTER_ID, first };
      identity = await adoptCluster(options, { disk });
    }
    const { nodeId, incarnation } = identity;
    const { log, stateMachine: machine } = await openStores(
      {
        logDirectory: logDirectory(DIRECTORY),
        clusterId: CLUSTER_ID,
        nodeId,
        incarnation,
        stateMachine: stateMachineDefaults,
        segmentBytes: 1024,
      },
      {
        directory: directoryOf(new MemoryEngine(this.contents), this.#stateDisk),
        disk,
        clock: new FrozenClock(),
        logger: silentLogger,
        onFatal: () => undefined,
      },
    );
    applyUpTo(machine, log, log.lastIndex);
    return { log, machine };
  }

  /** Two starts with a few writes each. */
  async runWorkload(): Promise<void> {
    for (let session = 0; session < 2; session += 1) {
      const { log, machine } = await this.start();
      for (let count = 0; count < 5; count += 1) {
        await this.#write(log, machine);
        if (this.#random.next() < 0.4) await machine.checkpoint();
      }
      await log.close();
      await machine.close();
    }
  }

  async #write(log: Wal, machine: KvStateMachine): Promise<void> {
    const index = log.lastIndex + 1;
    const mutations = [setOf([index % KEYS], bytesValue(index))];
    const entry = makeEntry({ index, command: encodeCommand(atomic({ mutations })) });
    const hardState = makeHardState(1, index);
    const appending = log.append(makeWrite(index, [entry], { hardState }));
    if (this.#appliesEarly) {
      machine.apply([entry]);
      await machine.checkpoint();
      await appending;
    } else {
      await appending;
      machine.apply([entry]);
    }
    this.acknowledged = index;
  }
}

function applyUpTo(machine: KvStateMachine, log: Wal, last: number): void {
  const start = asLogIndex(machine.lastApplied + 1);
  machine.apply(log.entries({ start, end: asLogIndex(last + 1), bytesMax: Infinity }));
}

/** Returns the last byte stored under each key. */
function contentsOf(machine: KvStateMachine): readonly (number | undefined)[] {
  return Array.from({ length: KEYS }, (_, key) => machine.get(0, encodeKey([key]))?.value.bytes[0]);
}

/** Returns what is wrong with a node after a crash, if anything. */
async function findProblem(node: Node): Promise<string | undefined> {
  const { log, machine } = await node.start();
  if (log.lastIndex < node.acknowledged) return `the log ends at ${log.lastIndex}`;
  const replayed = await openMachine(new MemoryEngine(), new FrozenClock());
  applyUpTo(replayed, log, log.lastIndex);
  const found = JSON.stringify(contentsOf(machine));
  const expected = JSON.stringify(contentsOf(replayed));
  return found === expected ? undefined : `${found} instead of ${expected}`;
}

async function sweep(options: {
  readonly seed: number;
  readonly appliesEarly: boolean;
}): Promise<{ readonly problems: readonly string[]; readonly interruptions: number }> {
  const problems: string[] = [];
  for (let n = 1; ; n += 1) {
    const node = new Node(options.seed, options);
    node.disk.crashAtNth(n);
    const isInterrupted = await node.runWorkload().then(
      () => false,
      () => true,
    );
    if (!isInterrupted) return { problems, interruptions: n - 1 };
    node.disk.crash(n % 3 === 0 ? 'process crash' : 'power loss', n);
    const problem = await findProblem(node).catch((error: unknown) => String(error));
    if (problem !== undefined) problems.push(`operation ${n}: ${problem}`);
  }
}

describe('a node that crashes at any disk operation', () => {
  test.each([1, 2, 3])('has a consistent log and state, seed %i', async (seed) => {
    const { problems, interruptions } = await sweep({ seed, appliesEarly: false });
    expect(problems).toEqual([]);
    expect(interruptions).toBeGreaterThan(40);
  });

  test('is rejected if it applied an entry before the entry was durable (P-7)', async () => {
    const { problems } = await sweep({ seed: 1, appliesEarly: true });
    expect(problems.join('\n')).toContain('the log lost entries');
  });
});
