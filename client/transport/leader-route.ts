/**
 * Tracks the leader from the nodes' reports, so that writes and strong reads can skip forwarding. It is only a hint:
 * every node accepts every request, so no call waits for the leader to be found or connected. With several groups,
 * it is the leader of the one that owns the client's database.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { locateMember } from '../../net/index.ts';
import type { ClientChannel, NodeState } from '../core/transport.ts';
import { OwnerSearch } from './owner-search.ts';

/** How long an unreachable leader is not redialed. Its address may work only inside its own network. */
const unreachableMs = 5000;
const connectMsMax = 2000;
/**
 * How long requests keep going to a former leader, which forwards them. The jitter stops all clients from switching at
 * once, while the new leader works off its backlog. It ends well before a leader that is shutting down stops serving
 * (raft/shutdown-transfer.ts).
 */
const switchDelayMs = { min: 40, max: 160 };
/** Channels to leaders that are not configured endpoints. The least recently chosen is evicted. */
const advertisedMax = 16;

export type LeaderRouteDeps = {
  readonly clock: Clock;
  readonly endpoints: readonly ClientChannel[];
  readonly openChannel: (endpoint: string) => ClientChannel;
};

export class LeaderRoute {
  readonly #deps: LeaderRouteDeps;
  readonly #advertised = new Map<string, ClientChannel>();
  readonly #unreachableUntilMs = new Map<string, number>();
  readonly #owner: OwnerSearch;
  #lastState: NodeState | undefined;
  #leader: ClientChannel | undefined;
  /** Set while requests still go to the former leader. */
  #switchTimer: Timer | undefined;
  #isClosed = false;

  constructor(deps: LeaderRouteDeps) {
    this.#deps = deps;
    this.#owner = new OwnerSearch({
      clock: deps.clock,
      locate: (address, namedBy) => this.#locate(address, namedBy),
      channelTo: (endpoint) => this.#channelTo(endpoint),
      // Like a former leader, it forwards requests, and its first response names the leader.
      onFound: (channel) => {
        if (this.#leader === undefined) this.#restartAt(channel);
      },
    });
  }

  /** The connected leader, or the former leader until its successor is connected; undefined if unknown. */
  get leader(): ClientChannel | undefined {
    // The address may be dead by now, and no call should wait to find that out.
    if (this.#leader?.isConnected === false) this.forget(this.#leader);
    return this.#leader;
  }

  /** Call this after each attempt on `channel`. */
  learn(channel: ClientChannel): void {
    const { nodeState } = channel;
    if (nodeState === undefined || nodeState === this.#lastState || this.#isClosed) return;
    if (nodeState.isRelaying === true) {
      if ((this.#leader ?? channel) !== channel) return;
      this.#restartAt(undefined);
      this.#owner.start(channel);
      return;
    }
    if (this.#lastState !== undefined && nodeState.term < this.#lastState.term) return;
    // A node that knows no leader may just be partitioned.
    if (nodeState.leader === undefined && channel !== this.#leader) return;
    this.#lastState = nodeState;
    this.#switchTimer?.cancel();
    if (nodeState.isLeader || nodeState.leader === undefined) {
      this.#leader = nodeState.isLeader && !nodeState.isStopping ? channel : undefined;
      return;
    }
    const endpoint = this.#locate(nodeState.leader, channel);
    if (this.#leader?.endpoint === endpoint) return;
    if (channel === this.#leader && !nodeState.isStopping) {
      this.#switchTimer = this.#deps.clock.after(this.#jitteredDelayMs(), () =>
        this.#switchTo(endpoint),
      );
      return;
    }
    this.#leader = undefined;
    this.#switchTo(endpoint);
  }

  /** Call this when `channel` has failed. */
  forget(channel: ClientChannel): void {
    if (this.#leader === channel) this.#restartAt(undefined);
    if (this.#leader === undefined) this.#owner.start();
  }

  /** Forgets the term too, because those of different groups cannot be compared. */
  #restartAt(channel: ClientChannel | undefined): void {
    this.#leader = channel;
    this.#lastState = undefined;
    this.#switchTimer?.cancel();
  }

  close(): void {
    this.#isClosed = true;
    this.#owner.close();
    this.#switchTimer?.cancel();
    for (const channel of this.#advertised.values()) channel.close();
  }

  /** Uses the clock's sub-millisecond fraction, which is random enough across clients. */
  #jitteredDelayMs(): number {
    return (
      switchDelayMs.min +
      (this.#deps.clock.monotonic() % 1) * (switchDelayMs.max - switchDelayMs.min)
    );
  }

  /** Connects in the background. Until then, requests keep their current route. */
  #switchTo(endpoint: string): void {
    const { clock } = this.#deps;
    if (clock.monotonic() < (this.#unreachableUntilMs.get(endpoint) ?? 0)) return;
    const channel = this.#channelTo(endpoint);
    const lastState = this.#lastState;
    void channel.connect(clock.wall() + connectMsMax).then((isConnected) => {
      if (!isConnected) this.#unreachableUntilMs.set(endpoint, clock.monotonic() + unreachableMs);
      else if (this.#lastState === lastState && !this.#isClosed) this.#leader = channel;
    });
  }

  #locate(address: string, { endpoint: namedBy }: ClientChannel): string {
    const endpoints = this.#deps.endpoints.map(({ endpoint }) => endpoint);
    return locateMember(address, { namedBy, endpoints });
  }

  #channelTo(endpoint: string): ClientChannel {
    const { endpoints, openChannel } = this.#deps;
    const known =
      endpoints.find((channel) => channel.endpoint === endpoint) ?? this.#advertised.get(endpoint);
    if (known !== undefined) {
      if (this.#advertised.delete(endpoint)) this.#advertised.set(endpoint, known);
      return known;
    }
    const [oldest] = this.#advertised.keys();
    if (oldest !== undefined && this.#advertised.size >= advertisedMax) {
      this.#advertised.get(oldest)?.close();
      this.#advertised.delete(oldest);
      this.#unreachableUntilMs.delete(oldest);
    }
    const channel = openChannel(endpoint);
    this.#advertised.set(endpoint, channel);
    return channel;
  }
}
