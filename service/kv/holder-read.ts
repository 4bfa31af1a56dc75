/**
 * One attempt at a strong read on the holder of a read lease (G-6). Every committed entry is in its log (G-4). So if no
 * unapplied entry there touches the read, the applied state gives the same result as the state at the commit index.
 * Any node reads in this way while apply waits for storage, with the entries up to its read index.
 */
import type { Party } from '../../base/fair-share.ts';
import type { LogIndex } from '../../base/brand.ts';
import { AnswerTooLargeError, IndexNotReadyError } from '../../api/index.ts';
import { Miss } from '../../storage/index.ts';
import type { HolderPermit, KeyReads, KvReads } from '../ports/gateway.ts';
import { RecordedReads } from './recorded-reads.ts';

/** One attempt to read. `read` is synchronous, and may run again (D-10); `discard` releases a result that must not be returned. */
export type Reading<T> = {
  readonly read: (state: KeyReads) => T;
  readonly discard?: ((result: T) => void) | undefined;
  /** `read` depends only on what it looks up in `state`, so it need not wait for writes to other keys. */
  readonly isKeyed?: true;
  /** The reads that it counts as; at least 1. */
  readonly count?: number | undefined;
} & (Party | NoParty);

/** Only a client's read has a party. Its database's owner serves it, counts it and holds it to the limit on rate. */
type NoParty = { readonly database?: undefined; readonly user?: undefined };

/** A result that is valid if the lease still holds, or the index to apply before the next attempt. */
export type Attempt<T> = { readonly result: T } | { readonly waitFor: LogIndex };

/** Synchronous, unless it has to scan a view to learn what a list depends on. */
export function attemptHolderRead<T>(
  holder: HolderPermit,
  state: KvReads,
  reading: Reading<T>,
): Miss | Attempt<T> | Promise<Attempt<T>> {
  const { logEnd } = holder;
  if (state.appliedIndex >= logEnd) {
    const result = state.attempt(() => reading.read(state), reading.discard);
    return result instanceof Miss ? result : { result };
  }
  const unapplied = holder.findUnapplied();
  if (unapplied === undefined) return { waitFor: logEnd };
  const recorded = new RecordedReads(state);
  let result: T | Miss;
  try {
    result = state.attempt(() => reading.read(recorded), reading.discard);
  } catch (error) {
    // The values may have shrunk since, or the build may have ended.
    if (error instanceof AnswerTooLargeError || error instanceof IndexNotReadyError)
      return { waitFor: logEnd };
    throw error;
  }
  if (result instanceof Miss) return result;
  const conclude = (waitFor: LogIndex | undefined): Attempt<T> => {
    if (waitFor === undefined) return { result };
    reading.discard?.(result);
    return { waitFor };
  };
  if (!recorded.hasFootprint) return conclude(logEnd);
  const touching = unapplied.findLastTouching(recorded.widestFootprint());
  if (touching === undefined || !recorded.hasViews) return conclude(touching);
  return recorded.probeFootprint().then(
    (footprint) => conclude(unapplied.findLastTouching(footprint)),
    (error: unknown) => {
      reading.discard?.(result);
      throw error;
    },
  );
}
