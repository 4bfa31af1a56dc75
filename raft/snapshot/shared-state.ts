/** A snapshot that any member may send to a replica (S-13). */
import type { NodeId, Term } from '../../base/brand.ts';
import { defineError } from '../../base/errors.ts';
import type { SnapshotOutcome, SnapshotSource } from '../ports.ts';

/** `term` is the member's current one, so every entry of the snapshot was committed in it or before. */
export type SharedState = {
  readonly term: Term;
  readonly source: SnapshotSource;
  /** For a `Resumer`. The caller calls it instead of closing the source. */
  readonly end?: (outcome: SnapshotOutcome['kind']) => void;
};

/** A peer that resumes after a break (S-5). `id` names the snapshot that it has begun, or is empty. */
export type Resumer = { readonly peer: NodeId; readonly id: string };

class SenderFencedError extends defineError('SenderFencedError', 'DIVERGED') {
  override readonly retryable = true;
}

/** Fails every read once the node knows that it has diverged, which may have happened before the view was opened (H-2). */
export function untilDiverged(
  source: SnapshotSource,
  node: { readonly isDiverged: boolean },
): SnapshotSource {
  return withReader(source, async (number) => {
    const chunk = await source.read(number);
    if (node.isDiverged) throw new SenderFencedError("the sender's state has diverged");
    return chunk;
  });
}

export function withReader(
  source: SnapshotSource,
  read: SnapshotSource['read'],
  onVerifying: SnapshotSource['onVerifying'] = source.onVerifying,
): SnapshotSource {
  return {
    meta: source.meta,
    read,
    onVerifying,
    get hasEnded() {
      return source.hasEnded;
    },
    lastApplied: source.lastApplied,
    onRejected: (reason) => source.onRejected?.(reason),
    close: () => source.close(),
  };
}
