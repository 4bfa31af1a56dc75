/**
 * The entry's streams to the nodes of other groups. A call gets only a stream that is open, so a node that is down delays
 * none, and leaves no outcome unknown.
 */
import { limits, PeerRefusedError } from '../../api/index.ts';
import { findOldRelease } from '../../api/model/index.ts';
import type { Timer } from '../../base/clock.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';
import { FairShare, type Party } from '../../base/fair-share.ts';
import type { Group } from '../../protos/gen/groups.ts';
import { RelayMessage, type IRelayFrame } from '../../protos/gen/relay.ts';
import { peerMethods, type PeerStream } from '../peer/channel.ts';
import { decodeWire } from '../peer/codec/raft-codec.ts';
import { RemoteAttempt, type AttemptLine } from './attempts.ts';
import { avoidedMs, dialWaitMs, idleMs, redialMs } from './limits.ts';
import { Multiplexer } from './multiplexer.ts';
import type { RelayDeps } from './ports.ts';
import { openSessionPath, Sessions } from './sessions.ts';

type LinesDeps = Pick<RelayDeps, 'clock' | 'dialPeer'> & { readonly onOpen: () => void };

/** What is known of one group. `lines` is by address. */
type Peers = {
  readonly clusterId: string;
  members: Group['members'];
  readonly lines: Map<string, Line>;
  leader: string;
};

export class Lines {
  readonly unsent = new FairShare(limits.arrivingBytesMax);
  readonly #deps: LinesDeps;
  /** By cluster id. */
  readonly #groups = new Map<string, Peers>();
  #sweep: Timer | undefined;

  constructor(deps: LinesDeps) {
    this.#deps = deps;
  }

  /** Returns the best open line, and dials those that may be better. `outage` is set if every node has just failed. */
  pick({ clusterId, members }: Pick<Group, 'clusterId' | 'members'>): {
    readonly line: Line | undefined;
    readonly outage?: string;
  } {
    const peers = this.#groups.get(clusterId) ?? {
      clusterId,
      members,
      lines: new Map<string, Line>(),
      leader: '',
    };
    peers.members = members;
    this.#groups.set(clusterId, peers);
    const leader = peers.leader === '' ? undefined : this.#dial(peers, peers.leader);
    if (leader?.isHealthy === true) return { line: leader };
    const all = members.map(({ peerAddress }) => this.#dial(peers, peerAddress));
    if (leader !== undefined) all.push(leader);
    const [line] = all
      .filter(({ isOpen }) => isOpen)
      .toSorted((a, b) => Number(b.isReady) - Number(a.isReady) || a.avoidedUntil - b.avoidedUntil);
    if (line?.isHealthy === false && all.some(({ isNew }) => isNew)) return { line: undefined };
    if (all.some(({ isAvoided }) => !isAvoided)) return { line };
    return { line, outage: (line ?? all[0])?.problem ?? 'it has no members' };
  }

  close(): void {
    this.#sweep?.cancel();
    for (const { lines } of this.#groups.values())
      for (const line of lines.values()) line.close('this node is stopping');
  }

  #dial(peers: Peers, address: string): Line {
    const line = peers.lines.get(address) ?? new Line(address, peers, this, this.#deps);
    peers.lines.set(address, line);
    line.dial();
    this.#sweep ??= this.#deps.clock.after(idleMs, () => this.#closeIdle());
    return line;
  }

  #closeIdle(): void {
    for (const { clusterId, lines } of this.#groups.values()) {
      for (const [address, line] of lines) if (line.sweep()) lines.delete(address);
      if (lines.size === 0) this.#groups.delete(clusterId);
    }
    this.#sweep =
      this.#groups.size === 0 ? undefined : this.#deps.clock.after(idleMs, () => this.#closeIdle());
  }
}

/** The stream to one node, which is dialed again on demand. */
export class Line implements AttemptLine {
  /** It takes new calls. */
  isOpen = false;
  /** As its node last reported. */
  isReady = true;
  /** The highest cluster version of its node's release. */
  latestVersion = 0;
  readonly sessions: Sessions;
  avoidedUntil = 0;
  problem = '';
  readonly #address: string;
  readonly #peers: Peers;
  readonly #lines: Lines;
  readonly #deps: LinesDeps;
  readonly #calls = new Map<number, RemoteAttempt>();
  #link: { readonly stream: PeerStream; readonly frames: Multiplexer } | undefined;
  #redialAt = -Infinity;
  #newUntil: number;
  #review: Timer | undefined;
  #lastId = 0;
  #wasWanted = false;

  constructor(address: string, peers: Peers, lines: Lines, deps: LinesDeps) {
    this.#address = address;
    this.#peers = peers;
    this.#lines = lines;
    this.#deps = deps;
    this.#newUntil = deps.clock.monotonic() + dialWaitMs;
    this.sessions = new Sessions({
      clock: deps.clock,
      open: (database, outcomes) => {
        const open = { path: openSessionPath, database, user: undefined };
        const call = { open, data: undefined, isWrite: true, mayLeave: () => true };
        return new RemoteAttempt(this, call, outcomes);
      },
    });
  }

  /** Its first connection is being made. */
  get isNew(): boolean {
    return this.#deps.clock.monotonic() < this.#newUntil;
  }

  get isHealthy(): boolean {
    return this.isOpen && this.isReady && !this.isAvoided;
  }

  get isReadyLeader(): boolean {
    return this.isHealthy && this.#peers.leader === this.#address;
  }

  get isAvoided(): boolean {
    return this.avoidedUntil !== 0 && this.#deps.clock.monotonic() < this.avoidedUntil;
  }

  avoid(problem: string, forMs = avoidedMs): void {
    this.problem = problem;
    this.avoidedUntil = this.#deps.clock.monotonic() + forMs;
  }

  dial(): void {
    const { clock, dialPeer } = this.#deps;
    this.#wasWanted = true;
    if (this.#link !== undefined || clock.monotonic() < this.#redialAt) return;
    const frames = new Multiplexer({
      clock,
      unsent: this.#lines.unsent,
      write: (bytes) => stream.write(bytes, () => undefined),
      onFrame: (frame, data) => this.#calls.get(frame.id)?.onFrame(frame, data),
    });
    const dial = dialPeer(this.#address, peerMethods.relay, clock);
    const stream = dial({
      onMessage: (bytes) => this.#receive(bytes),
      onEnd: ({ reason }) => this.close(reason),
    });
    this.#link = { stream, frames };
    stream.write(RelayMessage.encode({ to: this.#peers.clusterId }).finish(), () => undefined);
  }

  add(call: RemoteAttempt): number {
    this.#calls.set((this.#lastId += 1), call);
    return this.#lastId;
  }

  remove(id: number): boolean {
    return this.#calls.delete(id);
  }

  send(party: Party, frame: IRelayFrame): void {
    this.#link?.frames.send(party, frame);
  }

  /** Runs every `idleMs`. Returns true if the line was idle, and is now closed. */
  sweep(): boolean {
    const isIdle = !this.#wasWanted && this.#calls.size === 0;
    this.#wasWanted = false;
    if (isIdle) this.close('idle');
    this.sessions.forgetIdle();
    for (const call of this.#calls.values()) call.reportReading();
    return isIdle;
  }

  close(reason: string): void {
    this.#link?.frames.close();
    this.#link?.stream.close();
    this.#link = undefined;
    this.isOpen = false;
    this.#newUntil = -Infinity;
    this.#review?.cancel();
    this.#review = undefined;
    this.sessions.forgetAll();
    this.#redialAt = this.#deps.clock.monotonic() + redialMs;
    this.avoid(reason, Infinity);
    for (const call of this.#calls.values()) call.onLost(reason);
  }

  /** While the node is not ready, looks for a better one for its calls. Stale data is better than none. */
  #reviewLater(): void {
    if (this.isReady) return;
    this.#review ??= this.#deps.clock.after(redialMs, () => {
      this.#review = undefined;
      this.#reviewLater();
      if (this.isReady || this.#calls.size === 0) return;
      if (this.#lines.pick(this.#peers).line?.isHealthy !== true) return;
      for (const call of this.#calls.values()) call.onUnready();
    });
  }

  #receive(bytes: Uint8Array): void {
    try {
      const message = decodeWire(() => RelayMessage.decode(bytes));
      const problem = findOldRelease('its node', message.latestClusterVersion ?? 0);
      if (problem !== undefined) throw new PeerRefusedError(problem);
      const { leader, isStopping, isReady = false } = message;
      if (leader !== '' && isReady) this.#peers.leader = leader;
      if (!this.isOpen && !isStopping) {
        this.avoidedUntil = 0;
        this.#deps.onOpen();
      }
      this.isOpen = !isStopping;
      this.isReady = isReady;
      this.latestVersion = message.latestClusterVersion ?? 0;
      this.#newUntil = -Infinity;
      this.#reviewLater();
      this.#link?.frames.receive(message);
      if (isStopping && this.#calls.size === 0) this.close('its node is stopping');
    } catch (error) {
      ignoreFailure(error);
      this.close(reasonOf(error));
    }
  }
}
