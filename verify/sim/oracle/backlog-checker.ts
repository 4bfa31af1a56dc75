/**
 * Checks that no node's log runs further ahead of its state than the limits allow (K-12). Such entries take memory, and
 * no compaction can free their space. It counts entries, so it needs appends of one entry each.
 */
import type { CoreConfig, CoreStatus, Envelope } from '../../../raft/index.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';

export class BacklogChecker {
  readonly #config: CoreConfig;
  readonly #findings: Findings;
  /** By host number: the last entry that a start or a spool may have brought, instead of an append. */
  readonly #excusedUpTo: number[] = [];
  /** The longest uncommitted tail so far, which has its own limit (L-6). */
  #uncommittedCount = 0;

  constructor(config: CoreConfig, findings: Findings) {
    this.#config = config;
    this.#findings = findings;
  }

  /** A restart takes the state back to its checkpoint. */
  onStarted(host: Host, lastIndex: number): void {
    this.#excuse(host, lastIndex);
  }

  onReceived(host: Host, { message }: Envelope): void {
    if (message.kind === 'spool') this.#excuse(host, message.after + message.entries.length);
  }

  /** Call it after each event on a node whose state has reached its log. */
  check(host: Host, { term, lastIndex, commitIndex, lastApplied }: CoreStatus): void {
    const { applyLagEntriesMax, inflightMessagesMax } = this.#config;
    this.#uncommittedCount = Math.max(this.#uncommittedCount, lastIndex - commitIndex);
    const count = lastIndex - Math.max(lastApplied, this.#excusedUpTo[host.number] ?? 0);
    // Each leader may add a probe.
    const countMax = applyLagEntriesMax + inflightMessagesMax + this.#uncommittedCount + term;
    this.#findings.require(
      count <= countMax,
      'K-12',
      () => `${host.name} holds ${count} unapplied entries, but the limits allow ${countMax}`,
    );
  }

  #excuse({ number }: Host, index: number): void {
    this.#excusedUpTo[number] = Math.max(this.#excusedUpTo[number] ?? 0, index);
  }
}
