/**
 * The hosts, their network, and the life cycle of their nodes: bootstrap, start, crash, restart. Faults and recovery
 * decide what happens; this class carries it out, traces it and notifies observers.
 */
import type { PlacementChange } from '../../api/index.ts';
import type { NodeId } from '../../base/brand.ts';
import { KvorumError, reasonOf } from '../../base/errors.ts';
import { InvariantError } from '../../base/invariant.ts';
import { silentLogger } from '../../base/logger.ts';
import type { LogFields, Logger } from '../../base/logger.ts';
import type { Admission } from '../../node/index.ts';
import type { Entry } from '../../raft/index.ts';
import { latestClusterVersion, oldestClusterVersion } from '../../api/model/index.ts';
import { IoError } from '../../storage/index.ts';
import { SimulatedCrash } from './disk/sim-disk.ts';
import type { Crash } from './disk/sim-disk.ts';
import { writeBootstrapState } from './bootstrap.ts';
import { peerAddressOf } from './node/addresses.ts';
import { NodeProcess } from './node/node-process.ts';
import type { NodeProcessOptions, Tally } from './node/node-process.ts';
import type { PeerPort } from './node/peer-port.ts';
import { noProbe } from './node/probe.ts';
import type { NodeProbe } from './node/probe.ts';
import { MembershipView } from './membership-view.ts';
import { PlacementOperator } from './placement-operator.ts';
import { streamOf } from './seeded-random.ts';
import { longestFactor, Timeouts } from './timeouts.ts';
import { BackupStore } from './world/backup-store.ts';
import { regionOfHost } from './world/geography.ts';
import type { Geography } from './world/geography.ts';
import { Host } from './world/host.ts';
import { noFaults, Network } from './world/network.ts';
import type { Scheduler } from './world/scheduler.ts';
import type { Trace } from './world/trace.ts';
import type { Findings } from './world/findings.ts';

/** Delay before a process that exited by itself is restarted. */
const ordinaryRestartMs = 200;
/** An operator request counts as abandoned after this long. A response, if there is one, arrives within 5 s. */
const operatorTimeoutMs = 6000;
/** Time limit of the bootstrap. */
const bootstrapMs = 60_000;
/**
 * A node restored from an old disk image advertises this port, which identifies it in handshakes. Routing ignores
 * ports.
 */
const oldImagePort = ':4599';

export type ClusterOptions = {
  readonly seed: number;
  /** Rate of each host's monotonic clock, initial members first. */
  readonly clockRates: readonly number[];
  readonly initialCount: number;
  readonly node: NodeProcessOptions;
  /** The time from which nodes accept the latest cluster version. */
  readonly upgradeAtMs: number;
  readonly geography?: Geography | undefined;
  /** The Raft group of each initial host, if there are several. */
  readonly groupOfHost?: readonly number[];
};

export type ClusterDeps = {
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly findings: Findings;
  readonly probe: NodeProbe;
};

export class Cluster {
  readonly scheduler: Scheduler;
  /** All hosts, including spare ones that have not joined. */
  readonly allHosts: readonly Host[];
  readonly network: Network;
  readonly backupStore: BackupStore;
  /** Of the first group. Every view knows the hosts of all nodes. */
  readonly view = new MembershipView();
  /** Only in a run with regions. */
  readonly geography: Geography | undefined;
  /** The hosts that each Raft group has or had; empty in a run with one group. */
  readonly groups: readonly Host[][];
  readonly placement: PlacementOperator;
  readonly timeouts: Timeouts;
  /** One for each process that has started. */
  readonly tallies: Tally[] = [];
  /** The highest cluster version of each host whose node does not accept the latest one. */
  readonly heldBack = new Map<Host, number>();
  readonly #hosts: Host[];
  readonly #views: readonly MembershipView[];
  readonly #options: ClusterOptions;
  readonly #deps: ClusterDeps;
  readonly #processes = new Map<number, NodeProcess>();
  readonly #ports = new Map<number, PeerPort>();
  readonly #namesakes = new Map<Host, Host>();
  /** Hosts whose disk a fault has damaged: their nodes may refuse to start. */
  readonly #damaged = new Set<number>();
  /** Those of them that count as intact again if their nodes start before the faults end. */
  readonly #repairing = new Set<number>();
  /** Hosts with an injected disk error, until their next crash. */
  readonly #failing = new Set<number>();
  /** Hosts whose disk was wiped: their nodes must not take part again. */
  readonly #wiped = new Set<number>();
  /** Hosts that are shut down permanently. */
  readonly #retired = new Set<number>();
  /** Hosts that run from an old disk image, with the node once it has started. Peers can reach it; clients cannot. */
  readonly #restored = new Map<number, NodeProcess | undefined>();
  readonly #initialAdmission: Admission;
  /** For the hosts that were added after the bootstrap, and those of groups. */
  readonly #joins = new Map<number, Admission>();
  readonly #deathWatchers = new Map<number, Set<() => void>>();
  #touched: Host | undefined;
  /** Called after every event on a node that considers itself leader, starting with the event in which it wins. */
  readonly onLeading = new Set<(leader: Host, term: number) => void>();
  /** Operator requests without a response yet. */
  #requestCount = 0;
  crashCount = 0;

  constructor(options: ClusterOptions, deps: ClusterDeps) {
    this.#options = options;
    this.#deps = deps;
    this.scheduler = deps.scheduler;
    const { seed, geography } = options;
    this.geography = geography;
    this.timeouts = new Timeouts(options.node.core);
    // A holder that is cut off may run no turn before its read lease ends.
    const noticeMs = geography && longestFactor * this.timeouts.plannedMs;
    this.allHosts = options.clockRates.map(
      (clockRate, position) =>
        new Host({ number: position + 1, seed, clockRate, noticeMs }, deps.scheduler),
    );
    this.placement = new PlacementOperator({
      scheduler: deps.scheduler,
      view: this.view,
      send: (change) => this.#requestPlacement(change),
    });
    this.#hosts = this.allHosts.slice(0, options.initialCount);
    this.#initialAdmission = bootstrapOf(this.#hosts);
    this.groups = [...new Set(options.groupOfHost)].map((group) =>
      this.#hosts.filter((_, at) => options.groupOfHost?.[at] === group),
    );
    this.#views = [this.view, ...this.groups.slice(1).map(() => new MembershipView())];
    this.network = new Network(seed, {
      scheduler: deps.scheduler,
      hosts: this.allHosts,
      geography,
    });
    this.backupStore = new BackupStore(deps.scheduler, streamOf(options.seed, 'backup store'));
    for (const host of this.allHosts) {
      host.onDeath = (reason) => this.#onDeath(host, reason);
      host.onRun = () => {
        this.#touched = host;
      };
    }
  }

  get segmentBytes(): number {
    return this.#options.node.segmentBytes;
  }

  /** Hosts that are or were in use. */
  get hosts(): readonly Host[] {
    return this.#hosts;
  }

  /** Starts a node on a spare host and lets it join. Returns undefined if there is no spare host. */
  addHost(
    options: {
      readonly staysLearner: boolean;
      readonly replaces: string | undefined;
    },
    group = 0,
  ): Host | undefined {
    return this.#join({ kind: 'join', members: this.#peerAddressesOf(group), ...options }, group);
  }

  /** Like `addHost`, for a read replica. Its host retires with its process, because each start is a new member. */
  addReplica(): Host | undefined {
    return this.#join({ kind: 'replica', members: this.#peerAddressesOf(0) });
  }

  /**
   * Restarts a node with an empty disk. The checkers follow one node id on each host, so it runs on a spare host, which
   * takes over the name and the addresses. Returns undefined if there is none.
   */
  replaceDisk(host: Host): Host | undefined {
    const successor = this.allHosts[this.#hosts.length];
    if (successor === undefined) return undefined;
    const namesake = this.namesakeOf(host);
    this.retire(host);
    this.#namesakes.set(successor, namesake);
    this.network.moveAddress(namesake.number, successor.number);
    const isInitial = ({ number }: Host): boolean => number <= this.#options.initialCount;
    return isInitial(namesake) && this.healthyMembers.some(isInitial)
      ? this.#join(this.#initialAdmission)
      : this.addHost({ staysLearner: false, replaces: undefined });
  }

  /** Returns the host whose name and addresses the node on `host` has. */
  namesakeOf(host: Host): Host {
    return this.#namesakes.get(host) ?? host;
  }

  hasSuccessor(host: Host): boolean {
    return this.network.resolve(this.namesakeOf(host).number) !== host.number;
  }

  /** True if the nodes run with `autoHeal`. */
  get heals(): boolean {
    return this.#options.node.replaceDeadAfterMs !== undefined;
  }

  get hasSlowApply(): boolean {
    return this.#options.node.hasSlowApply === true;
  }

  get hasLogRot(): boolean {
    return this.#options.node.hasLogRot === true;
  }

  isReplica({ number }: Host): boolean {
    return this.#joins.get(number)?.kind === 'replica';
  }

  /** The replicas that are running, whether or not they have joined. */
  get replicas(): readonly Host[] {
    return this.#hosts.filter((host) => host.isAlive && this.isReplica(host));
  }

  /** The hosts whose nodes hold a read lease. */
  get holders(): readonly Host[] {
    return this.#hosts.filter(({ number }) => this.#processes.get(number)?.status().holdsReadLease);
  }

  regionOf({ number }: Host): string | undefined {
    return this.geography && regionOfHost(this.geography, number);
  }

  groupOf(host: Host): number {
    return Math.max(
      0,
      this.groups.findIndex((hosts) => hosts.includes(host)),
    );
  }

  hostsOf(group: number): readonly Host[] {
    return this.groups[group] ?? this.#hosts;
  }

  viewOf(group: number): MembershipView {
    return this.#views[group] ?? this.view;
  }

  #register(nodeId: NodeId, { number }: Host): void {
    for (const view of this.#views) view.register(nodeId, number);
  }

  #peerAddressesOf(group: number): readonly string[] {
    return this.hostsOf(group).map(({ number }) => peerAddressOf(number));
  }

  #join(admission: Admission, group = 0): Host | undefined {
    const host = this.allHosts[this.#hosts.length];
    if (host === undefined) return undefined;
    // A new node has not seen a later incarnation of a restored node, so it could not reject it.
    this.#retireRestored();
    this.#joins.set(host.number, admission);
    this.#hosts.push(host);
    this.groups[group]?.push(host);
    this.start(host);
    return host;
  }

  /** Hosts that are neither damaged nor retired, including removed members. */
  get working(): readonly Host[] {
    return this.#hosts.filter((host) => this.mayStart(host));
  }

  /** The `working` hosts that have not been removed from the membership. */
  get healthyMembers(): readonly Host[] {
    return this.working.filter((host) => !this.viewOf(this.groupOf(host)).isRemoved(host.number));
  }

  /** Returns the host whose process has run since the last call, if any. */
  takeTouched(): Host | undefined {
    const touched = this.#touched;
    this.#touched = undefined;
    return touched;
  }

  /** Calls the `onLeading` listeners if the node on `host` is a leader. */
  notifyLeading(host: Host): void {
    if (this.onLeading.size === 0 || !host.isAlive) return;
    const state = this.processOn(host.number)?.leadership();
    if (state?.role === 'leader') for (const listener of this.onLeading) listener(host, state.term);
  }

  /** Writes the bootstrap state to the initial hosts of a group and returns their first log entry. */
  async bootstrap(group = 0): Promise<Entry> {
    const hosts = this.hostsOf(group);
    const { scheduler } = this;
    const run = async (isDone: () => boolean): Promise<void> =>
      await scheduler.run(scheduler.now + bootstrapMs, () => undefined, isDone);
    const { first, membership, nodeIds } = await writeBootstrapState(
      hosts,
      {
        seed: this.#options.seed,
        run,
      },
      group,
    );
    for (const [host, nodeId] of nodeIds) this.#register(nodeId, host);
    this.viewOf(group).follow(first.index, membership);
    if (this.groups.length > 0)
      for (const { number } of hosts) this.#joins.set(number, bootstrapOf(hosts));
    for (const host of hosts) host.kill('bootstrap complete');
    this.crashCount = 0;
    return first;
  }

  processOn(number: number): NodeProcess | undefined {
    return this.#processes.get(number);
  }

  /** The host of the leader with the highest term, if any node considers itself leader. */
  get leader(): Host | undefined {
    let newest: { readonly host: Host; readonly term: number } | undefined;
    for (const host of this.hosts) {
      const process = host.isAlive ? this.#processes.get(host.number) : undefined;
      const { role, term } = process?.leadership() ?? { role: 'follower', term: 0 };
      if (role === 'leader' && term > (newest?.term ?? 0)) newest = { host, term };
    }
    return newest?.host;
  }

  /** True if all healthy members are running and agree on a committed membership, and no change is pending. */
  get isSettled(): boolean {
    return this.#views.every((_, group) => this.isGroupSettled(group));
  }

  isGroupSettled(group: number): boolean {
    const view = this.viewOf(group);
    if (view.membership.votersOld !== undefined || view.candidates.length > 0) return false;
    if (this.#requestCount > 0) return false;
    const members = this.healthyMembers.filter((host) => this.groupOf(host) === group);
    return members.every(({ number, isAlive }) => {
      const status = isAlive ? this.#processes.get(number)?.status() : undefined;
      return status?.isMembershipCommitted === true && status.membershipIndex === view.index;
    });
  }

  /** True if a majority of the voters remains without this host and those that are already lost. */
  canLose(host: Host): boolean {
    const group = this.groupOf(host);
    if (!this.isGroupSettled(group)) return false;
    const voters = this.#hosts.filter(({ number }) => this.viewOf(group).isVoter(number));
    const lost = voters.filter((voter) => voter === host || !this.mayStart(voter));
    return lost.length * 2 < voters.length;
  }

  /** Returns the members whose hosts are damaged or shut down permanently. */
  lostMembers(group = 0): readonly Host[] {
    const view = this.viewOf(group);
    return this.#hosts.filter((host) => view.isMember(host.number) && !this.mayStart(host));
  }

  /** Runs an operator request, which counts as pending until it settles or times out. */
  request(send: () => Promise<void>): void {
    this.#requestCount += 1;
    let isDone = false;
    const end = (): void => {
      if (!isDone) this.#requestCount -= 1;
      isDone = true;
    };
    this.scheduler.after(operatorTimeoutMs, end);
    send()
      .catch((error: unknown) => {
        if (!(error instanceof KvorumError)) throw error;
        this.trace(undefined, () => `operator request failed: ${error.message}`);
      })
      .finally(end);
  }

  /** Calls `onDeath` once if the process on `host` dies. Returns a function that unsubscribes. */
  watchDeath(host: Host, onDeath: () => void): () => void {
    const watchers = this.#deathWatchers.getOrInsert(host.number, new Set()).add(onDeath);
    return () => watchers.delete(onDeath);
  }

  /** Starts the node, unless a process is running on the host. */
  start(host: Host): void {
    if (host.isAlive) return;
    host.boot();
    const { bootCount } = host;
    this.trace(host, () => `starts, boot ${bootCount}`);
    const isCurrent = (): boolean => host.isAlive && host.bootCount === bootCount;
    const onFatal = (error: unknown): void => {
      if (isCurrent()) this.#onFatal(host, error);
    };
    const isRestored = this.#restored.has(host.number);
    const namesake = this.namesakeOf(host);
    const deps = {
      host,
      namesake,
      ports: this.#ports,
      network: this.network,
      backupStore: this.backupStore,
      random: streamOf(this.#options.seed, `core ${host.number} ${bootCount}`),
      logger: this.#loggerOf(host),
      probe: isRestored ? noProbe : this.#deps.probe,
      scheduler: this.scheduler,
      findings: this.#deps.findings,
      region: this.regionOf(host),
      numberOf: (nodeId: NodeId) => this.view.numberOf(nodeId),
      peer: (number: number) => this.#processes.get(number) ?? this.#restored.get(number),
      admission: this.#joins.get(host.number) ?? this.#initialAdmission,
      onIdentity: (nodeId: NodeId) => this.#register(nodeId, host),
      maxClusterVersion: () =>
        this.#deps.scheduler.now < this.#options.upgradeAtMs
          ? oldestClusterVersion
          : (this.heldBack.get(host) ?? latestClusterVersion),
      peerAddress: isRestored ? namesake.name + oldImagePort : peerAddressOf(namesake.number),
      onAdmitted: (address: string) =>
        this.#deps.findings.require(
          !address.endsWith(oldImagePort),
          'I-19',
          () => `${host.name} admits ${address}, whose disk was rolled back`,
        ),
      // Otherwise a repair could hide a write that was not durable.
      onRepair: (part: string) =>
        this.#deps.findings.require(
          this.isDamaged(host),
          'repair',
          () => `${host.name} tries to repair its ${part}, which no fault has damaged`,
        ),
      onReplicaEnded: () => void host.enter(0, () => this.stop(host)),
      onFatal,
    };
    const options = { ...this.#options.node, core: this.timeouts.configOf(host) };
    NodeProcess.start(options, deps).then((process) => {
      if (!isCurrent()) return;
      (isRestored ? this.#restored : this.#processes).set(host.number, process);
      if (this.#repairing.delete(host.number)) this.#damaged.delete(host.number);
      this.tallies.push(process.tally);
      this.#deps.findings.require(
        !this.#wiped.has(host.number),
        'I-19',
        () => `${host.name} takes part although its disk was wiped`,
      );
    }, onFatal);
  }

  /** Kills the process and does not restart it. `crash` and `seed` decide which unsynced writes survive. */
  crash(host: Host, crash: Crash, seed: number): void {
    host.kill(crash);
    host.loseCache(crash, seed);
    this.#failing.delete(host.number);
  }

  /** Undoes all reversible faults (links, pauses, disks, short timeouts) and restarts the nodes that are down. */
  heal(): void {
    this.#repairing.clear();
    this.network.rates = noFaults;
    this.network.healAll();
    this.#retireRestored();
    for (const host of this.allHosts) host.endSlowness();
    for (const host of this.hosts) {
      const { plannedMs } = this.timeouts;
      if (this.timeouts.of(host) < plannedMs) {
        this.crash(host, 'process crash', 0);
        this.timeouts.set(host, plannedMs);
      }
      this.healHost(host);
    }
  }

  healHost(host: Host): void {
    host.resume();
    host.disk.clearFaults();
    if (host.diskSlowness === Infinity) this.crash(host, 'process crash', 0);
    host.diskSlowness = 1;
    if (this.mayStart(host)) this.start(host);
  }

  /**
   * Deletes all files except those under the `kept` prefixes and restarts the node, which must detect the loss and
   * stop.
   */
  wipe(host: Host, kept: readonly string[]): void {
    host.kill('disk wiped');
    host.loseCache('process crash', 0);
    for (const path of host.disk.paths()) {
      if (!kept.some((prefix) => path.startsWith(prefix))) host.disk.take(path);
    }
    this.#wiped.add(host.number);
    this.noteDamage(host);
    this.start(host);
  }

  /**
   * Replaces the disk's contents with `image` (files by path) and starts the node one last time. It has forgotten its
   * votes and acknowledgements, so no peer may admit it; its other behaviour is not checked.
   */
  restore(host: Host, image: ReadonlyMap<string, Uint8Array>): void {
    this.retire(host);
    host.disk.putImage(image);
    this.noteDamage(host);
    this.#wiped.delete(host.number);
    this.#restored.set(host.number, undefined);
    this.start(host);
  }

  /** True if Raft messages use streams with a handshake, as between real nodes. */
  get hasHandshakes(): boolean {
    return this.#options.node.raftTransport === 'streams';
  }

  /** Shuts the host down permanently. */
  retire(host: Host): void {
    this.#retired.add(host.number);
    host.kill('shut down permanently');
    host.loseCache('process crash', 0);
  }

  /** Starts a node from what is on the disk of a retired host, or of the next spare one. */
  commission(host: Host): void {
    if (!this.#hosts.includes(host)) this.#hosts.push(host);
    this.#retired.delete(host.number);
    this.start(host);
  }

  mayStart(host: Host): boolean {
    return !this.isDamaged(host) && !this.#retired.has(host.number);
  }

  /** Shuts the node down gracefully, as on SIGTERM, and restarts it later unless it is a replica. */
  stop(host: Host): void {
    const process = this.#processes.get(host.number);
    if (process === undefined || !host.isAlive) return;
    if (this.isReplica(host)) this.#retired.add(host.number);
    const { bootCount } = host;
    process.close().then(
      () => {
        if (!host.isAlive || host.bootCount !== bootCount) return;
        host.kill('graceful shutdown');
        this.#startLater(host);
      },
      (error: unknown) => {
        if (host.isAlive && host.bootCount === bootCount) this.#onFatal(host, error);
      },
    );
  }

  /**
   * Sets every wall clock to `ms` after the latest one, in place of a costly wait for log time. They must agree, or the
   * leader would hold log time back (N-2).
   */
  skipWallTime(ms: number): void {
    this.trace(undefined, () => `all wall clocks skip ${ms} ms`);
    const target = Math.max(...this.allHosts.map(({ clock }) => clock.wall())) + ms;
    for (const host of this.allHosts) host.wallOffsetMs += target - host.clock.wall();
  }

  /** From now on the node is allowed to refuse to start. */
  noteDamage(host: Host): void {
    this.#damaged.add(host.number);
    this.#repairing.delete(host.number);
  }

  /** Like `noteDamage`, until the node has repaired its log. */
  noteLogDamage(host: Host): void {
    this.noteDamage(host);
    this.#repairing.add(host.number);
    host.hadLogDamage = true;
  }

  restartAfterLogDamage(host: Host): void {
    if (!this.#retired.has(host.number)) this.start(host);
  }

  isDamaged(host: Host): boolean {
    return this.#damaged.has(host.number);
  }

  /** Until its next crash the node is allowed to stop on an I/O error. */
  noteFailingDisk(host: Host): void {
    this.#failing.add(host.number);
  }

  trace(host: Host | undefined, text: () => string): void {
    this.#deps.trace.add(this.scheduler.now, host?.name ?? '', text);
  }

  #requestPlacement(change: PlacementChange): void {
    const { leader } = this;
    const process = leader && this.processOn(leader.number);
    if (leader === undefined || process === undefined) return;
    leader.enter(0, () => {
      if (process.isClosing) return;
      this.request(async () => await process.changeCluster(change, operatorTimeoutMs));
    });
  }

  #onFatal(host: Host, error: unknown): void {
    const reason = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const isExpected =
      error instanceof SimulatedCrash ||
      (error instanceof IoError && (host.disk.isFull || this.#failing.has(host.number))) ||
      this.#damaged.has(host.number);
    if (!isExpected || error instanceof InvariantError) {
      this.#deps.findings.report('unexpected exit', `${host.name} exits: ${reason}`);
    }
    host.kill(reason);
    host.loseCache('process crash', 0);
    this.#failing.delete(host.number);
    this.#startLater(host);
  }

  #retireRestored(): void {
    for (const host of this.#hosts) if (this.#restored.has(host.number)) this.retire(host);
  }

  #startLater(host: Host): void {
    this.scheduler.after(ordinaryRestartMs, () => {
      if (this.mayStart(host)) this.start(host);
    });
  }

  #onDeath(host: Host, reason: string): void {
    this.crashCount += 1;
    if (this.isReplica(host)) this.#retired.add(host.number);
    this.#processes.delete(host.number);
    this.#ports.delete(host.number);
    this.#restored.delete(host.number);
    this.trace(host, () => `dies: ${reason}`);
    this.network.onDeath(host.number);
    this.#deps.probe.onDied(host);
    const watchers = [...(this.#deathWatchers.get(host.number) ?? [])];
    this.#deathWatchers.delete(host.number);
    for (const onDeath of watchers) onDeath();
  }

  #loggerOf(host: Host): Logger {
    const line = (fields: LogFields, message: string): void =>
      this.trace(host, () => `${message} ${formatFields(fields)}`);
    const logger: Logger = {
      ...silentLogger,
      error: line,
      warn: line,
      info: line,
      child: () => logger,
    };
    return logger;
  }
}

function bootstrapOf(hosts: readonly Host[]): Admission {
  const members = hosts.map(({ name, number }) => [name, peerAddressOf(number)] as const);
  return { kind: 'bootstrap', initialCluster: new Map(members) };
}

function formatFields(fields: LogFields): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${reasonOf(value)}`)
    .join(' ');
}
