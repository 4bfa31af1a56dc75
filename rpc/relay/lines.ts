/**
 * The entry's streams to the nodes of other groups. A call gets only a stream that is open, so a node that is down delays
 * none, and leaves no outcome in doubt.
 */
import { limits } from '../../api/index.ts';
import type { Timer } from '../../base/clock.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { Group } from '../../protos/gen/groups.ts';
import { RelayMessage, type IRelayFrame, type RelayFrame } from '../../protos/gen/relay.ts';
import { peerMethods, type PeerStream } from '../peer/channel.ts';
import { decodeWire } from '../peer/codec/raft-codec.ts';
import { avoidedMs, idleMs, redialMs } from './limits.ts';
import { Multiplexer } from './multiplexer.ts';
import type { RelayDeps } from './ports.ts';

export interface LineCall {
  onFrame(frame: RelayFrame, data: Buffer): void;
  onLost(reason: string): void;
}

type LinesDeps = Pick<RelayDeps, 'clock' | 'dialPeer'> & { readonly onOpen: () => void };

/** What is known of one group. `lines` is by address. */
type Peers = { readonly clusterId: string; readonly lines: Map<string, Line>; leader: string };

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
  pick({ clusterId, members }: Group): {
    readonly line: Line | undefined;
    readonly outage?: string;
  } {
    const peers = this.#groups.get(clusterId) ?? {
      clusterId,
      lines: new Map<string, Line>(),
      leader: '',
    };
    this.#groups.set(clusterId, peers);
    const leader = peers.leader === '' ? undefined : this.#dial(peers, peers.leader);
    if (leader?.isOpen === true && !leader.isAvoided) return { line: leader };
    const all = members.map(({ peerAddress }) => this.#dial(peers, peerAddress));
    if (leader !== undefined) all.push(leader);
    const [line] = all
      .filter(({ isOpen }) => isOpen)
      .toSorted((a, b) => a.avoidedUntil - b.avoidedUntil);
    if (all.some(({ isAvoided }) => !isAvoided)) return { line };
    return { line, outage: (line ?? all[0])?.problem ?? 'it has no members' };
  }

  close(): void {
    this.#sweep?.cancel();
    for (const { lines } of this.#groups.values())
      for (const line of lines.values()) line.close('this node is stopping');
  }

  #dial(peers: Peers, address: string): Line {
    const line = peers.lines.get(address) ?? new Line(address, peers, this.unsent, this.#deps);
    peers.lines.set(address, line);
    line.dial();
    this.#sweep ??= this.#deps.clock.after(idleMs, () => this.#closeIdle());
    return line;
  }

  #closeIdle(): void {
    for (const { clusterId, lines } of this.#groups.values()) {
      for (const [address, line] of lines) if (line.closeIfIdle()) lines.delete(address);
      if (lines.size === 0) this.#groups.delete(clusterId);
    }
    this.#sweep =
      this.#groups.size === 0 ? undefined : this.#deps.clock.after(idleMs, () => this.#closeIdle());
  }
}

/** The stream to one node, which is dialed again on demand. */
export class Line {
  /** It takes new calls. */
  isOpen = false;
  avoidedUntil = 0;
  problem = '';
  readonly #address: string;
  readonly #peers: Peers;
  readonly #unsent: FairShare;
  readonly #deps: LinesDeps;
  readonly #calls = new Map<number, LineCall>();
  #link: { readonly stream: PeerStream; readonly frames: Multiplexer } | undefined;
  #redialAt = -Infinity;
  #lastId = 0;
  #wasWanted = false;

  constructor(address: string, peers: Peers, unsent: FairShare, deps: LinesDeps) {
    this.#address = address;
    this.#peers = peers;
    this.#unsent = unsent;
    this.#deps = deps;
  }

  get isAvoided(): boolean {
    return this.avoidedUntil !== 0 && this.#deps.clock.monotonic() < this.avoidedUntil;
  }

  /** A new connection, or a write that succeeds, ends this early. */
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
      unsent: this.#unsent,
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

  /** Returns the id of the call's frames. */
  add(call: LineCall): number {
    this.#calls.set((this.#lastId += 1), call);
    return this.#lastId;
  }

  /** Returns false if it was removed before. */
  remove(id: number): boolean {
    return this.#calls.delete(id);
  }

  send(database: number, frame: IRelayFrame): void {
    this.#link?.frames.send(database, frame);
  }

  closeIfIdle(): boolean {
    const isIdle = !this.#wasWanted && this.#calls.size === 0;
    this.#wasWanted = false;
    if (isIdle) this.close('idle');
    return isIdle;
  }

  close(reason: string): void {
    this.#link?.frames.close();
    this.#link?.stream.close();
    this.#link = undefined;
    this.isOpen = false;
    this.#redialAt = this.#deps.clock.monotonic() + redialMs;
    this.avoid(reason, Infinity);
    for (const call of this.#calls.values()) call.onLost(reason);
  }

  #receive(bytes: Uint8Array): void {
    try {
      const message = decodeWire(() => RelayMessage.decode(bytes));
      const { leader, isStopping } = message;
      if (leader !== '') this.#peers.leader = leader;
      if (!this.isOpen && !isStopping) {
        this.avoidedUntil = 0;
        this.#deps.onOpen();
      }
      this.isOpen = !isStopping;
      this.#link?.frames.receive(message);
      if (isStopping && this.#calls.size === 0) this.close('its node is stopping');
    } catch (error) {
      ignoreFailure(error);
      this.close(reasonOf(error));
    }
  }
}
