/** An in-process single-node cluster: real Raft, gateway and state machine over an in-memory log, clock and disk. */
import { oldestClusterVersion } from '../../../api/model/index.ts';
import { asWallMs } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import {
  bootstrapEntry,
  defaultCompactionConfig,
  defaultCoreConfig,
  RaftNode,
} from '../../../raft/index.ts';
import type { Membership } from '../../../raft/index.ts';
import { RequestGateway } from '../../../service/kv/gateway.ts';
import { readsOf } from '../../../service/kv/state-reads.ts';
import { encodeCommand } from '../../../storage/index.ts';
import type { Applied } from '../../../storage/index.ts';
import type { KvStateMachine } from '../../../storage/kv/state-machine.ts';
import { openMachine } from '../storage/kv-fixture.ts';
import { alone, checksum } from '../raft/lone-node.ts';
import { ManualClock } from '../manual-clock.ts';
import { MemoryDirectory } from '../storage/memory-directory.ts';
import { MemoryLogStore } from '../raft/memory-log-store.ts';

export type KvNode = {
  readonly clock: ManualClock;
  readonly gateway: RequestGateway;
  readonly raft: RaftNode<Applied>;
  readonly machine: KvStateMachine;
  readonly log: MemoryLogStore;
  readonly directory: MemoryDirectory;
  readonly fatal: readonly unknown[];
  /** Runs event loop turns, without advancing the clock, until `promise` settles. */
  readonly run: <T>(promise: T | Promise<T>) => Promise<T>;
};

/** Starts the node, and unless `leads` is false, lets it become leader and rise to `version`. */
export async function startKvNode({
  leads = true,
  version = oldestClusterVersion,
} = {}): Promise<KvNode> {
  const clock = new ManualClock();
  const members = new Map([[alone, { name: 'n1', peerAddress: 'h:1', grpcAddress: 'g:1' }]]);
  const membership: Membership = { voters: [alone], learners: [], members };
  const log = new MemoryLogStore(
    bootstrapEntry({ membership, stampedAt: asWallMs(1), checksum }),
    membership,
  );
  const directory = new MemoryDirectory();
  const machine = await openMachine(directory, clock);
  const fatal: unknown[] = [];
  const gateway = new RequestGateway(
    { nodeId: alone, incarnation: 1 },
    {
      clock,
      logger: silentLogger,
      state: readsOf(machine),
      status: () => {
        throw new Error('unexpected call');
      },
      grpcAddressOf: () => undefined,
      nameOf: (id) => id,
      isRemoved: () => false,
      forward: async () =>
        await Promise.reject(new Error('a single node has no leader to forward to')),
    },
  );
  const node = RaftNode.start<Applied>(
    {
      nodeId: alone,
      incarnation: 1,
      config: defaultCoreConfig,
      compaction: defaultCompactionConfig,
    },
    {
      log,
      stateMachine: machine,
      transport: { send: () => undefined },
      snapshots: { send: async () => await Promise.resolve({ kind: 'installed' }) },
      clock,
      random: { next: () => 0 },
      checksum,
      logger: silentLogger,
      onFatal: (error) => fatal.push(error),
      onApplied: (entries, applied) => {
        gateway.onApplied(entries, applied);
      },
      onSnapshotInstalled: () => undefined,
      onEvent: (event) => {
        gateway.onEvent(event);
      },
    },
  );
  gateway.attach(node);
  if (leads) await clock.advance(2000);
  const run = async <T>(promise: T | Promise<T>): Promise<T> => {
    const settled = { isDone: false };
    const result = (async () => {
      try {
        return await promise;
      } finally {
        settled.isDone = true;
      }
    })();
    // Avoids an unhandled rejection before the await below.
    result.catch(() => undefined);
    for (let turn = 0; turn < 1000 && !settled.isDone; turn += 1) await clock.run();
    if (!settled.isDone) throw new Error('the promise does not settle unless time passes');
    return await result;
  };
  const started = { clock, gateway, raft: node, machine, log, directory, fatal, run };
  if (leads) await raiseVersion(started, version);
  return started;
}

/** Raises the leader's cluster version. */
export async function raiseVersion(
  { raft, run, machine }: KvNode,
  version = oldestClusterVersion,
): Promise<void> {
  if (machine.clusterVersion >= version) return;
  const { term } = raft.status();
  const command = encodeCommand({ kind: 'raiseClusterVersion', term, version });
  await run(new Promise((resolve) => raft.proposeInternal(term, command, resolve)));
}
