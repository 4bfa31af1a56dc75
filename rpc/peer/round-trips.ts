/**
 * Measures this node's round trips to its peers, over a Probe stream to each. Every ping also tells the peer where this
 * node is, which is how the leader learns the members' regions.
 *
 * A stall at either end only ever lengthens a sample, so the result is the minimum of the recent ones.
 */
import type { MonotonicMs, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { isRegionName } from '../../base/region.ts';
import { PeerProtocolError } from '../../api/index.ts';
import { ProbeRequest } from '../../protos/gen/raft.ts';
import { locationOf } from '../../raft/index.ts';
import type { Location } from '../../raft/index.ts';
import { peerMethods } from './channel.ts';
import type { DialPeer, PeerStream } from './channel.ts';
import { decodeCopy } from './codec/raft-codec.ts';
import { createHandshake, handshakeFromWire } from './handshake.ts';
import type { Handshake, PeerIdentity } from './handshake.ts';

const samplesMax = 10;
/** A peer that takes longer to respond has no round trip meanwhile. */
const responseMsMax = 5000;
/** A refusal lasts until an operator acts, and the peer logs each one. */
const refusedRetryMs = 10_000;

type RoundTripsDeps = {
  readonly clock: Clock;
  readonly dialPeer: DialPeer;
  readonly addressOf: (peer: NodeId) => string | undefined;
};

export class RoundTrips {
  readonly #self: PeerIdentity;
  readonly #ping: Uint8Array;
  readonly #deps: RoundTripsDeps;
  readonly #probes = new Map<NodeId, Probe>();

  constructor(self: PeerIdentity, location: Location, deps: RoundTripsDeps) {
    this.#self = self;
    this.#ping = ProbeRequest.encode({ ping: location }).finish();
    this.#deps = deps;
  }

  /** Takes one more sample of each of `peers`, and forgets all others. */
  measure(peers: readonly NodeId[]): void {
    const { clock, dialPeer, addressOf } = this.#deps;
    for (const [peer, probe] of this.#probes) {
      if (peers.includes(peer) && !probe.isSpent) continue;
      probe.close();
      this.#probes.delete(peer);
    }
    for (const peer of peers) {
      const address = addressOf(peer);
      const probe = this.#probes.get(peer);
      if (probe !== undefined) probe.ping();
      else if (address !== undefined) {
        const handshake = createHandshake(this.#self, peer);
        const messages = { first: ProbeRequest.encode({ handshake }).finish(), ping: this.#ping };
        this.#probes.set(peer, new Probe(address, messages, { clock, dialPeer }));
      }
    }
  }

  /** Returns the round trip in ms; undefined if `peer` is not measured, or is down. */
  of(peer: NodeId): number | undefined {
    return this.#probes.get(peer)?.roundTripMs;
  }
}

/** One stream, with at most one request in flight. */
class Probe {
  readonly #clock: Clock;
  readonly #ping: Uint8Array;
  readonly #stream: PeerStream;
  /** In ms, oldest first. */
  #samples: readonly number[] = [];
  #isAccepted = false;
  /** When the request in flight was sent. */
  #sentAt: MonotonicMs | undefined;
  /** Set once the stream has ended. */
  #retryAt: number | undefined;

  constructor(
    address: string,
    messages: { readonly first: Uint8Array; readonly ping: Uint8Array },
    { clock, dialPeer }: Pick<RoundTripsDeps, 'clock' | 'dialPeer'>,
  ) {
    this.#clock = clock;
    this.#ping = messages.ping;
    const dial = dialPeer(address, peerMethods.probe, clock);
    this.#stream = dial({
      onMessage: () => this.#onResponse(),
      onEnd: ({ kind }) => {
        this.#samples = [];
        this.#retryAt = clock.monotonic() + (kind === 'refused' ? refusedRetryMs : 0);
      },
    });
    this.#send(messages.first);
  }

  get roundTripMs(): number | undefined {
    const isOverdue = this.#clock.monotonic() >= (this.#sentAt ?? Infinity) + responseMsMax;
    return isOverdue || this.#samples.length === 0 ? undefined : Math.min(...this.#samples);
  }

  /** It is time to replace this stream with a new one. */
  get isSpent(): boolean {
    return this.#clock.monotonic() >= (this.#retryAt ?? Infinity);
  }

  ping(): void {
    if (this.#sentAt === undefined && this.#retryAt === undefined) this.#send(this.#ping);
  }

  close(): void {
    this.#stream.close();
  }

  #send(bytes: Uint8Array): void {
    this.#sentAt = this.#clock.monotonic();
    this.#stream.write(bytes, () => undefined);
  }

  #onResponse(): void {
    const sentAt = this.#sentAt;
    if (sentAt === undefined) return;
    this.#sentAt = undefined;
    if (this.#isAccepted) {
      this.#samples = [...this.#samples, this.#clock.monotonic() - sentAt].slice(-samplesMax);
      return;
    }
    // The handshake is no sample, because its time includes connecting.
    this.#isAccepted = true;
    this.ping();
  }
}

type ProbeContent =
  | { readonly kind: 'handshake'; readonly handshake: Handshake }
  | { readonly kind: 'ping'; readonly location: Location };

/** Throws `PeerProtocolError`. */
export function decodeProbe(bytes: Uint8Array): ProbeContent {
  const { handshake, ping } = decodeCopy(ProbeRequest, bytes);
  if (handshake) return { kind: 'handshake', handshake: handshakeFromWire(handshake) };
  if (!ping) throw new PeerProtocolError('the Probe message is empty');
  const location = locationOf({ region: ping.region || undefined, zone: ping.zone || undefined });
  if (!Object.values(location).every(isRegionName)) {
    throw new PeerProtocolError('invalid region or zone');
  }
  return { kind: 'ping', location };
}
