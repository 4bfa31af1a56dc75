/**
 * Numbered heartbeat rounds for one term: the single mechanism behind the lease, ReadIndex and CheckQuorum.
 *
 * A round's time is recorded before any of its messages is built. Every append and heartbeat carries the current round,
 * and every response echoes the highest round that its sender has seen in the term. So a quorum that echoes a round
 * followed this leader after that round's time. Only the highest echo counts, so late or duplicate ones are harmless.
 */
import type { MonotonicMs, NodeId } from '../../../base/brand.ts';
import { allVoters, quorumValue } from '../quorum.ts';
import type { VoterSets } from '../quorum.ts';

/** Rounds whose send time is kept. An older round extends nothing. */
const rememberedMax = 1024;

export class Rounds {
  readonly #self: NodeId;
  /** Ring buffer: round r is at r % rememberedMax. */
  readonly #sentAt: MonotonicMs[] = [];
  readonly #acked = new Map<NodeId, number>();
  /** The length of the promise behind each peer's highest echo. */
  readonly #promisedMs = new Map<NodeId, number>();
  #promiseMsMin = Infinity;
  #current = 0;
  /** No message of the current round has been built yet. */
  #isOpen = false;
  #quorumRound = 0;
  #quorumSentAt: MonotonicMs | undefined;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /** The round that every message carries; 0 before the first. */
  get current(): number {
    return this.#current;
  }

  /** The latest round that a quorum has acknowledged. */
  get quorumRound(): number {
    return this.#quorumRound;
  }

  /** When that round was opened; undefined before the first. */
  get quorumSentAt(): MonotonicMs | undefined {
    return this.#quorumSentAt;
  }

  /** The shortest promise behind the other voters' echoes (Q-13). */
  get promiseMsMin(): number {
    return this.#promiseMsMin;
  }

  /** Returns when `round` was opened, if that is still known. */
  sentAt(round: number): MonotonicMs | undefined {
    return this.#isRemembered(round) ? this.#sentAt[round % rememberedMax] : undefined;
  }

  /** Returns a round none of whose messages has been built, so any acknowledgement of it comes after `now`. */
  open(now: MonotonicMs, sets: VoterSets): number {
    if (!this.#isOpen) {
      this.#current += 1;
      this.#isOpen = true;
      this.#sentAt[this.#current % rememberedMax] = now;
      this.recompute(sets);
    }
    return this.#current;
  }

  /** Marks the current round as sent. */
  close(): void {
    this.#isOpen = false;
  }

  /** Ignores an echo of a round that was never opened. */
  onEcho(peer: NodeId, round: number, sets: VoterSets, promiseMs = Infinity): void {
    if (round > this.#current || round <= (this.#acked.get(peer) ?? 0)) return;
    this.#acked.set(peer, round);
    this.#promisedMs.set(peer, promiseMs);
    this.recompute(sets);
  }

  /** Must also be called after a membership change. */
  recompute(sets: VoterSets): void {
    const round = quorumValue(sets, (voter) =>
      voter === this.#self ? this.#current : (this.#acked.get(voter) ?? 0),
    );
    this.#promiseMsMin = Infinity;
    for (const voter of allVoters(sets))
      this.#promiseMsMin = Math.min(this.#promiseMsMin, this.#promisedMs.get(voter) ?? Infinity);
    const isBehind = round < this.#quorumRound;
    this.#quorumRound = round;
    if (this.#isRemembered(round)) this.#quorumSentAt = this.#sentAt[round % rememberedMax];
    // The old voters' acknowledgements prove nothing about the new quorum.
    else if (isBehind) this.#quorumSentAt = undefined;
  }

  #isRemembered(round: number): boolean {
    return round > 0 && round <= this.#current && round > this.#current - rememberedMax;
  }
}
