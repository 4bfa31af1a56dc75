/** Whole nodes on simulated hosts, with a real bootstrap and a network that passes refusals on. */
import { PeerRefusedError } from '../../../api/index.ts';
import type { AdminChange } from '../../../api/index.ts';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import type { Logger } from '../../../base/logger.ts';
import type { ErrorFacts } from '../../../base/errors.ts';
import {
  DataDirectory,
  giveUpDirectory,
  needsNewIdentity,
  OpenResources,
  startNode,
  defaultSettings,
} from '../../../node/index.ts';
import type { NodeParts, NodeSettings } from '../../../node/index.ts';
import { peerMethods } from '../../../rpc/index.ts';
import type { DialPeer, PeerService, StreamSink } from '../../../rpc/index.ts';
import { SimulatedCrash } from '../../../verify/sim/disk/sim-disk.ts';
import { SimEngine } from '../../../verify/sim/disk/sim-engine.ts';
import { acceptCall, acceptStream, simulatedCall } from '../../../verify/sim/node/streams.ts';
import type { StreamHandlers } from '../../../verify/sim/node/streams.ts';
import { streamOf } from '../../../verify/sim/seeded-random.ts';
import { Host } from '../../../verify/sim/world/host.ts';
import { Scheduler } from '../../../verify/sim/world/scheduler.ts';
import { latestClusterVersion } from '../../../api/model/index.ts';
import type { UnrepairableError } from '../../../storage/index.ts';

const directory = '/node';
const stats = { directoryBytes: () => Promise.resolve(0), memoryBytes: () => 0, cpuUs: () => 0 };
const calls = ['hello', 'adopt', 'join', 'replica', 'fetchRecord'] as const;
const streams = ['exchange', 'forward', 'snapshot', 'probe', 'dispatch'] as const;

export class HealingNode {
  readonly host: Host;
  settings: NodeSettings;
  parts: NodeParts | undefined;
  service: PeerService | undefined;
  /** What the last run has ended with. */
  failure: unknown;
  /** The ends of the streams that the process has accepted. */
  readonly accepted = new Set<() => void>();
  readonly #cluster: HealingCluster;

  constructor(host: Host, settings: NodeSettings, cluster: HealingCluster) {
    this.host = host;
    this.settings = settings;
    this.#cluster = cluster;
    host.onDeath = () => {
      this.parts = undefined;
      this.service = undefined;
      for (const end of this.accepted) end();
    };
  }

  get id(): string | undefined {
    return this.parts?.status().nodeId;
  }

  start(damage?: UnrepairableError): void {
    this.host.boot();
    this.failure = undefined;
    const onFatal = (error: unknown): void => {
      if (error instanceof SimulatedCrash) return;
      this.kill();
      this.failure = error;
      if (this.settings.autoHeal && needsNewIdentity(error) && damage === undefined)
        this.start(error);
    };
    this.#run(damage, onFatal).catch(onFatal);
  }

  kill(): void {
    this.host.kill('killed');
    this.host.loseCache('process crash', 0);
  }

  files(): ReadonlyMap<string, Uint8Array> {
    const { disk } = this.host;
    return new Map(disk.paths().map((path) => [path, Uint8Array.from(disk.contents(path) ?? [])]));
  }

  /** Kills the node, and leaves exactly these files on its disk. */
  replaceDisk(files: ReadonlyMap<string, Uint8Array> = new Map()): void {
    const { disk } = this.host;
    this.kill();
    disk.crash('power loss', 0);
    for (const path of disk.paths()) disk.take(path);
    for (const [path, bytes] of files) disk.place(path, bytes);
  }

  async #run(
    damage: UnrepairableError | undefined,
    onFatal: (error: unknown) => void,
  ): Promise<void> {
    const { settings, host } = this;
    const { clock, disk } = host;
    const dialPeer = this.#cluster.dialerOf(host);
    const callPeer = simulatedCall(dialPeer);
    const logger: Logger = {
      ...silentLogger,
      audit: ({ action }) => void this.#cluster.audited.push(action),
    };
    const random = streamOf(host.bootCount, host.name);
    const { signal } = new AbortController();
    const shared = { clock, disk, random, logger, signal, opened: new OpenResources() };
    if (damage) await giveUpDirectory({ ...settings, directory, damage }, { ...shared, callPeer });
    const openEngine = (path: string) =>
      SimEngine.open({ directory: path, isBarrierOn: true }, disk);
    const dataDir = await DataDirectory.load(
      { directory, name: settings.name },
      { openEngine, isSalvaged: false },
      shared,
    );
    const listen = (service: PeerService): void => void (this.service = service);
    const onReplicaEnded = (reason: string): void => void host.enter(0, () => onFatal(reason));
    const dialer = { dialPeer, callPeer };
    this.parts = await startNode(settings, {
      ...shared,
      dataDir,
      stats,
      dialer,
      listen,
      onFatal,
      onReplicaEnded,
    });
  }
}

export class HealingCluster {
  readonly nodes: HealingNode[] = [];
  /** The actions in all audit logs. */
  readonly audited: unknown[] = [];
  readonly #scheduler = new Scheduler();

  static async start(count: number, settings: Partial<NodeSettings> = {}): Promise<HealingCluster> {
    const cluster = new HealingCluster();
    const names = Array.from({ length: count }, (_, at) => `n${at + 1}`);
    const initialCluster = new Map(names.map((name) => [name, `${name}:4514`]));
    for (const name of names)
      cluster.add({ name, admission: { kind: 'bootstrap', initialCluster }, ...settings });
    await cluster.untilVoters(names.join(' '));
    return cluster;
  }

  /** Starts a node, which by default joins through n1. */
  add(
    given: Partial<NodeSettings> = {},
    role: { staysLearner?: boolean; replaces?: string } = {},
  ): HealingNode {
    const host = new Host(
      { number: this.nodes.length + 1, seed: 1, clockRate: 1 },
      this.#scheduler,
    );
    const settings: NodeSettings = {
      name: host.name,
      version: 'test',
      peerAddress: `${host.name}:4514`,
      grpcAddress: `${host.name}:4513`,
      admission: {
        kind: 'join',
        members: ['n1:4514'],
        staysLearner: false,
        replaces: undefined,
        ...role,
      },
      ...defaultSettings,
      electionTimeoutMs: 1000,
      heartbeatMs: 100,
      compactAfterEntries: 1000,
      changeLogBytesMax: 0,
      changeLogAgeMsMax: 0,
      maxClusterVersion: latestClusterVersion,
      limits: { wal: { segmentBytes: 16 * 1024 } },
      autoHeal: true,
      replaceDeadAfterMs: 10_000,
      ...given,
    };
    const node = new HealingNode(host, settings, this);
    this.nodes.push(node);
    node.start();
    return node;
  }

  node(number: number): HealingNode {
    const node = this.nodes[number - 1];
    if (node === undefined) throw new Error(`there is no node ${number}`);
    return node;
  }

  get leader(): NodeParts | undefined {
    return this.nodes.find(({ parts }) => parts?.node.leaderTerm !== undefined)?.parts;
  }

  async run(ms: number): Promise<void> {
    await this.#scheduler.run(
      this.#scheduler.now + ms,
      () => undefined,
      () => false,
    );
  }

  async until(isDone: () => boolean): Promise<void> {
    for (let step = 0; step < 600 && !isDone(); step++) await this.run(100);
    if (isDone()) return;
    const failures = this.nodes.map(({ failure }) => String(failure));
    throw new Error(`timed out: ${JSON.stringify([failures, this.leader?.status().members])}`);
  }

  /** Waits until exactly these nodes vote, and all of them run. */
  async untilVoters(names: string): Promise<void> {
    await this.until(() => {
      const { membership, isMembershipCommitted } = this.leader?.node.status() ?? {};
      const voters = membership?.voters.map(
        (id) => this.nodes.find((node) => node.id === id)?.settings.name ?? '?',
      );
      return (
        isMembershipCommitted === true &&
        !membership?.votersOld &&
        voters?.toSorted().join(' ') === names
      );
    });
    await this.run(500);
  }

  async change(change: AdminChange): Promise<void> {
    await this.run(2000);
    await this.until(() => this.leader !== undefined);
    const request = { change, basedOn: asLogIndex(0), force: false };
    await Promise.all([
      this.leader?.admin.change(request, { deadline: asMonotonicMs(1e9) }),
      this.run(1000),
    ]);
  }

  dialerOf(from: Host): DialPeer {
    return (address, method) => (handlers) => {
      const to = this.nodes.find(
        ({ settings, service }) => service && settings.peerAddress === address,
      );
      const { bootCount } = from;
      let isOpen = true;
      const back = (run: () => void): void =>
        void from.enter(1, () => isOpen && from.bootCount === bootCount && run());
      const close = (): void => {
        isOpen = false;
        if (to?.accepted.delete(end) === true) to.host.enter(1, () => server?.onEnd());
      };
      const end = (error?: Error & ErrorFacts): void =>
        back(() => {
          close();
          handlers.onEnd({
            kind: error instanceof PeerRefusedError ? 'refused' : 'lost',
            // No decision may need the peer's words.
            reason: 'closed',
            refusal: error?.reason,
          });
        });
      const write = (bytes: Uint8Array): void => back(() => handlers.onMessage(bytes));
      const server = to?.service && accept(to.service, method, { write, end });
      if (server === undefined) end();
      else to?.accepted.add(end);
      return {
        write: (bytes, onWritten) => {
          to?.host.enter(1, () => server?.onMessage(bytes));
          back(onWritten);
        },
        close,
      };
    };
  }
}

function accept(
  service: PeerService,
  method: string,
  sink: StreamSink,
): StreamHandlers | undefined {
  const side = { write: sink.write, close: () => undefined };
  const call = calls.find((name) => peerMethods[name] === method);
  if (call) return acceptCall(side, async (bytes) => await service[call](bytes), rethrow);
  const stream = streams.find((name) => peerMethods[name] === method);
  return stream && acceptStream(side, () => service[stream](sink), rethrow);
}

function rethrow(error: unknown): void {
  if (!(error instanceof SimulatedCrash)) throw error;
}
