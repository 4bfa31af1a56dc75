/**
 * Checks that a leader's matchIndex and nextIndex for each peer are consistent (I-18), and that its in-flight appends
 * fit the window (I-22). It counts the messages sent instead of trusting the leader's count.
 */
import type { CoreStatus, Envelope } from '../../../raft/index.ts';
import type { Findings } from '../world/findings.ts';

type Peer = {
  matchIndex: number;
  /** The last index of each unacknowledged append, ascending. */
  readonly ends: number[];
  isSkippingLog: boolean;
  /** `nextIndex` during the last skip, until the peer has moved on. */
  skippedFrom: number | undefined;
};

export class ProgressChecker {
  /** See `RunStats`. */
  skipCount = 0;
  fallbackCount = 0;
  readonly #messagesMax: number;
  readonly #findings: Findings;
  /** By term (each has one leader), then by peer id. */
  readonly #peers: Map<string, Peer>[] = [];

  constructor(inflightMessagesMax: number, findings: Findings) {
    this.#messagesMax = inflightMessagesMax;
    this.#findings = findings;
  }

  onSent({ to, term, message }: Envelope): void {
    if (message.kind !== 'append' || message.entries.length === 0) return;
    const { ends } = this.#peer(term, to);
    // A leader that resends from an earlier index has abandoned the appends after it.
    while ((ends.at(-1) ?? 0) > message.prev.index) ends.pop();
    ends.push(message.prev.index + message.entries.length);
  }

  /** Call it after each event on node `name`. */
  check(name: string, { term, peers, lastIndex }: CoreStatus): void {
    for (const progress of peers) {
      const { peer, state, matchIndex, nextIndex } = progress;
      const known = this.#peer(term, peer);
      this.#countSkips(known, progress);
      const isSane =
        known.matchIndex <= matchIndex && matchIndex < nextIndex && nextIndex <= lastIndex + 1;
      if (!isSane) {
        this.#findings.report(
          'I-18',
          `${name} has matchIndex ${matchIndex} (previously ${known.matchIndex}) and nextIndex ${nextIndex} for ${peer}; its log ends at ${lastIndex}`,
        );
      }
      known.matchIndex = matchIndex;
      const { ends } = known;
      while (ends.length > 0 && (ends[0] ?? 0) <= matchIndex) ends.shift();
      const isLong = state === 'replicate' && ends.length > this.#messagesMax;
      if (isLong && (ends[this.#messagesMax] ?? Infinity) < nextIndex) {
        this.#findings.report(
          'I-22',
          `${name} has more than ${this.#messagesMax} appends in flight to ${peer}`,
        );
      }
    }
  }

  #countSkips(known: Peer, { state, nextIndex, isSkippingLog }: CoreStatus['peers'][number]): void {
    if (isSkippingLog) {
      if (!known.isSkippingLog) this.skipCount += 1;
      known.skippedFrom = nextIndex;
    } else if (state !== 'probe' || nextIndex !== known.skippedFrom) {
      // The leader probes where it left off, unless the snapshot took the peer further.
      if (state === 'replicate' && known.skippedFrom !== undefined) this.fallbackCount += 1;
      known.skippedFrom = undefined;
    }
    known.isSkippingLog = isSkippingLog === true;
  }

  #peer(term: number, id: string): Peer {
    const peers = (this.#peers[term] ??= new Map());
    const known = peers.get(id);
    if (known !== undefined) return known;
    const peer: Peer = { matchIndex: 0, ends: [], isSkippingLog: false, skippedFrom: undefined };
    peers.set(id, peer);
    return peer;
  }
}
