/** What a read of a database checks and reports. Call these in the turn of the read, so that they see its state. */
import { asLogIndex, type DatabaseNumber, type LogIndex } from '../../base/brand.ts';
import { DatabaseMovingError } from '../../api/index.ts';
import type { KeyReads, KvReads } from '../ports/gateway.ts';

/** Throws `DatabaseMovingError` unless this group owns the database (Z-1). */
export function requireServed(state: Pick<KvReads, 'serves'>, database: DatabaseNumber): void {
  if (!state.serves(database)) throw new DatabaseMovingError();
}

/** Returns the applied index as the database's versionstamps carry it (Z-6). Clients see no other. */
export function stampedIndexOf(
  state: Pick<KeyReads, 'appliedIndex' | 'offsetOf'>,
  database: DatabaseNumber,
): LogIndex {
  return asLogIndex(state.appliedIndex + state.offsetOf(database));
}
