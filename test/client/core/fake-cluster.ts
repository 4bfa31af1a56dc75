/** Fake nodes at chosen distances from a real `KvorumClient`, on a manual clock. */
import { asLogIndex } from '../../../base/brand.ts';
import { pause } from '../../../base/clock.ts';
import { deadlineError } from '../../../client/core/call-failures.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import {
  AtomicResponse,
  ChangesResponse,
  GetRequest,
  GetResponse,
  ListRequest,
  ListResponse,
  ProbeRequest,
  ProbeResponse,
  ReadBlobRequest,
  ReadBlobResponse,
  WatchResponse,
} from '../../../protos/gen/kv.ts';
import { logIndexOfVersionstamp, versionstampAt } from '../../../api/model/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { failure } from './scripted-channel.ts';
import type { CallTiming, ClientChannel, NodeState } from '../../../client/core/transport.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

export const stamp = (index: number): Uint8Array => versionstampAt(asLogIndex(index));
export const key = Uint8Array.of(2, 97, 0);

export class FakeNode {
  region = 'default';
  group = 0;
  isReplica = false;
  roundTripMs = 1;
  leaderRoundTripMs: number | null = null;
  holdsReadLease = false;
  isServing = true;
  isReleased = false;
  stalenessMs = 50;
  /** Set on a node that no longer follows the log. */
  stuckAt: number | undefined;
  /** `hung` accepts calls and never responds. */
  state: 'up' | 'down' | 'hung' = 'up';
  /** Fails every call but a probe. */
  error: KvorumCallError | undefined;
}

type Call = { readonly node: string; readonly method: string; readonly atLeast?: number };

export class FakeCluster {
  readonly clock = new ManualClock();
  readonly nodes = new Map<string, FakeNode>();
  /** Other addresses of nodes, such as URLs. */
  readonly aliases = new Map<string, string>();
  readonly calls: Call[] = [];
  readonly channels: FakeChannel[] = [];
  readonly dialed = new Set<string>();
  leader: string | undefined;
  /** The group that owns the database. `leader` is its leader. */
  owner = 0;
  commitIndex = 10;
  membershipIndex = 0;
  /** The commit that wrote the only key; undefined if it is absent. */
  writtenAt: number | undefined = 5;

  /** The first node leads. */
  constructor(nodes: Readonly<Record<string, Partial<FakeNode>>>) {
    for (const [name, fields] of Object.entries(nodes)) this.add(name, fields);
    [this.leader] = this.nodes.keys();
  }

  add(name: string, fields: Partial<FakeNode>): void {
    this.nodes.set(name, Object.assign(new FakeNode(), fields));
    this.membershipIndex += 1;
  }

  remove(name: string): void {
    this.nodes.delete(name);
    this.membershipIndex += 1;
  }

  change(name: string, fields: Partial<FakeNode>): void {
    Object.assign(this.nodes.get(name) ?? {}, fields);
  }

  /** Opens a client as `openKv` does. */
  open(endpoints: readonly string[], monotonic = true): KvorumClient {
    const openChannel = (endpoint: string): ClientChannel => {
      const channel = new FakeChannel(endpoint, this);
      this.channels.push(channel);
      return channel;
    };
    const options = { endpoints, timeoutMs: 10_000, monotonic };
    const client = new KvorumClient(options, { clock: this.clock, openChannel });
    void client.useMembers();
    return client;
  }

  /** Opens a client that has measured every node. */
  async openMeasured(...endpoints: string[]): Promise<KvorumClient> {
    const client = this.open(endpoints);
    await this.run(client.get([], { consistency: 'eventual' }));
    await this.clock.advance(3000);
    this.calls.length = 0;
    return client;
  }

  /** Advances the clock until `work` settles. */
  async run<T>(work: Promise<T>): Promise<T> {
    const progress = { isSettled: false };
    void Promise.allSettled([work]).then(() => (progress.isSettled = true));
    for (let stepMs = 1; !progress.isSettled; stepMs = Math.min(2 * stepMs, 50)) {
      await this.clock.advance(stepMs);
    }
    return await work;
  }

  /** Runs `call` several times, and returns the node of each attempt, sorted. */
  async nodesOf(call: () => Promise<unknown>, count = 1): Promise<readonly string[]> {
    const from = this.calls.length;
    for (let done = 0; done < count; done++) await this.run(call());
    const attempts = this.calls.slice(from).filter(({ method }) => method !== 'Probe');
    return attempts.map(({ node }) => node).toSorted();
  }
}

class FakeChannel implements ClientChannel {
  readonly endpoint: string;
  readonly #cluster: FakeCluster;
  nodeState: NodeState | undefined;
  isClosed = false;
  #hasConnected = false;

  constructor(endpoint: string, cluster: FakeCluster) {
    this.endpoint = endpoint;
    this.#cluster = cluster;
  }

  get #node(): FakeNode {
    const gone = Object.assign(new FakeNode(), { state: 'down' });
    const { nodes, aliases } = this.#cluster;
    return nodes.get(aliases.get(this.endpoint) ?? this.endpoint) ?? gone;
  }

  get isConnected(): boolean {
    return this.#hasConnected && !this.isClosed && this.#node.state !== 'down';
  }

  async connect(): Promise<boolean> {
    this.#hasConnected = true;
    this.#cluster.dialed.add(this.endpoint);
    return await Promise.resolve(this.isConnected);
  }

  async unary(path: string, request: Uint8Array, timing: CallTiming): Promise<Uint8Array> {
    const method = path.split('/').at(-1) ?? '';
    const atLeast = boundOf(method, request);
    const { clock, calls, leader } = this.#cluster;
    const node = this.#node;
    calls.push({ node: this.endpoint, method, ...(atLeast !== undefined && { atLeast }) });
    if (node.state === 'hung') {
      await this.#waitFor(timing, 0);
      throw deadlineError(this.endpoint, true);
    }
    await pause(clock, node.roundTripMs);
    if (method === 'Probe') return this.#probe(request);
    const term = 9 - node.group;
    if (node.group !== this.#cluster.owner) {
      this.nodeState = {
        leader: this.endpoint,
        isLeader: true,
        term,
        isStopping: false,
        isRelaying: true,
      };
    } else if (this.nodeState?.leader !== leader || this.nodeState?.isRelaying) {
      this.nodeState = { leader, isLeader: leader === this.endpoint, term, isStopping: false };
    }
    if (node.error !== undefined) throw node.error;
    if ((atLeast ?? 0) > this.#appliedIndex) {
      await this.#waitFor(timing, 40);
      throw failure('TOO_STALE');
    }
    return this.#respond(method);
  }

  /** A watch or a feed repeats its first message every 5 s. */
  async *stream(path: string, request: Uint8Array, timing: CallTiming): AsyncGenerator<Uint8Array> {
    const response = await this.unary(path, request, timing);
    yield response;
    while (/Watch|Changes/.test(path)) {
      await pause(this.#cluster.clock, 5000);
      if (!this.isConnected) throw failure('GRPC');
      yield response;
    }
  }

  close(): void {
    this.isClosed = true;
  }

  get #appliedIndex(): number {
    return this.#node.stuckAt ?? this.#cluster.commitIndex;
  }

  async #waitFor({ deadline, signal }: CallTiming, earlyMs: number): Promise<void> {
    const { clock } = this.#cluster;
    await new Promise<unknown>((resolve) => {
      signal?.addEventListener('abort', resolve);
      clock.after(Math.max(0, deadline - earlyMs - clock.wall()), () => resolve(undefined));
    });
  }

  #respond(method: string): Uint8Array {
    const cluster = this.#cluster;
    if (method === 'Atomic') {
      cluster.writtenAt = ++cluster.commitIndex;
      const committed = { versionstamp: stamp(cluster.commitIndex) };
      return AtomicResponse.encode({ committed }).finish();
    }
    const { writtenAt } = cluster;
    const at = { readVersionstamp: stamp(this.#appliedIndex), stalenessMs: this.#node.stalenessMs };
    const versionstamp =
      writtenAt === undefined ? null : stamp(Math.min(writtenAt, this.#appliedIndex));
    const entry = { key, versionstamp };
    if (method === 'Get') return GetResponse.encode({ entries: [entry], ...at }).finish();
    if (method === 'List') return ListResponse.encode({ entries: [entry], ...at }).finish();
    if (method === 'Changes') return ChangesResponse.encode({ progress: at }).finish();
    if (method === 'Watch') {
      return WatchResponse.encode({ state: { entries: [{ entry }], ...at } }).finish();
    }
    return ReadBlobResponse.encode(versionstamp ? { head: { versionstamp } } : at).finish();
  }

  #probe(request: Uint8Array): Uint8Array {
    const { nodes, leader, membershipIndex, owner } = this.#cluster;
    const node = this.#node;
    if (node.isReleased) {
      const fields = { retryable: false, outcome: 'not-applied', grpcCode: 12 } as const;
      throw new KvorumCallError('unknown', { ...fields, code: 'GRPC', endpoint: this.endpoint });
    }
    const isKnown = ProbeRequest.decode(request).membershipIndex === membershipIndex;
    const members = [...nodes]
      .filter(([, { group }]) => group === owner)
      .map(([address, { region, isReplica }]) => ({
        address,
        region,
        isReplica,
      }));
    const { group } = node;
    if (group !== owner) {
      const ownerAddresses = members.map(({ address }) => address);
      return ProbeResponse.encode({
        nodeId: this.endpoint,
        group,
        membershipIndex,
        ownerAddresses,
      }).finish();
    }
    const { region, isServing, holdsReadLease, stalenessMs, leaderRoundTripMs } = node;
    return ProbeResponse.encode({
      nodeId: this.endpoint,
      group,
      region,
      isServing,
      isLeader: leader === this.endpoint,
      holdsReadLease,
      appliedIndex: this.#appliedIndex,
      stalenessMs,
      leaderRoundTripMs,
      membershipIndex,
      members: isKnown ? [] : members,
    }).finish();
  }
}

function boundOf(method: string, request: Uint8Array): number | undefined {
  const type = { Get: GetRequest, List: ListRequest, ReadBlob: ReadBlobRequest }[method];
  const bound = type?.decode(request).atLeastVersionstamp;
  return bound?.length ? logIndexOfVersionstamp(bound) : undefined;
}
