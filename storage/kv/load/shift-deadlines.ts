/** Changes the deadlines in a restored state that no state machine has open. Values and versionstamps stay. */
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { CheckedEngine } from '../checked-engine.ts';
import { Expiries } from '../expiry/expiries.ts';
import { decodeExpiryKey, isOfIdempotencyRecord } from '../expiry/expiry-key.ts';
import { expiryEnd, expiryPrefix, metaAppliedKey, metaExpiringKey } from '../model/keyspace.ts';
import type { KeyText } from '../model/keyspace.ts';
import { decodeRecord, encodeRecord, inRawForm, recordVersionstamp } from '../model/record.ts';
import type { RecordText } from '../model/record.ts';
import { batchesOf, readCount } from '../scan/engine-scan.ts';

/** At most 32 MiB of values. */
const batchKeysMax = 500;
/** The last moment that a `Date` can hold. */
const deadlineMax = 8.64e15;

type Shift = {
  /** The state's log time. An entry that had expired by then stays so: another may have taken its unique values. */
  readonly now: number;
  /** A positive integer, or `Infinity` to clear the deadlines. */
  readonly byMs: number;
  readonly signal: AbortSignal;
};

export async function shiftDeadlines(stored: Engine, { now, byMs, signal }: Shift): Promise<void> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  const count = readCount(engine, metaExpiringKey, 'entries that expire');
  const expiries = new Expiries({ find: (key) => engine.get(key), count });
  for await (const batch of batchesOf(
    engine,
    { start: expiryPrefix, end: expiryEnd },
    batchKeysMax,
  )) {
    signal.throwIfAborted();
    const records = new Map<KeyText, RecordText>();
    for (const [indexKey] of batch) {
      if (isOfIdempotencyRecord(indexKey)) continue;
      const { dataKey, expiresAt } = decodeExpiryKey(indexKey);
      const deadline = byMs === Infinity ? undefined : Math.min(expiresAt + byMs, deadlineMax);
      const record = engine.get(dataKey);
      if (record === undefined || expiresAt <= now || deadline === expiresAt) continue;
      const changed = encodeRecord(
        decodeRecord(record).value,
        recordVersionstamp(record),
        deadline,
      );
      records.set(dataKey, engine.format === 'plain' ? changed : inRawForm(dataKey, changed));
    }
    if (records.size === 0) continue;
    await engine.write(
      [...expiries.track(records)].map(([key, value]): EngineWrite =>
        value === undefined ? { kind: 'delete', key } : { kind: 'put', key, value },
      ),
    );
  }
  signal.throwIfAborted();
}
