/**
 * Records in a staged engine how much of a snapshot it has received. The marker is never written before the records
 * that it covers. It stays after the install: until the next checkpoint, it proves that the state may be ahead of the
 * log. The value's format is that of sealed-text.ts, with the snapshot header in hex.
 */
import { isCount } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { decodeSealedText, encodeSealedText } from '../../sealed-text.ts';
import { asBuffer, bytesOfText, snapshotMarkerKey, textOfBytes } from '../model/keyspace.ts';
import type { KeyText } from '../model/keyspace.ts';
import { decodeHeader, encodeHeader } from './snapshot-format.ts';
import type { SnapshotHeader, SnapshotTotals } from './snapshot-format.ts';

export type SnapshotMarker = {
  readonly header: SnapshotHeader;
  /** Number of the next chunk. */
  readonly next: number;
  /** The key of the last record received; empty before the first. */
  readonly lastKey: KeyText;
  /** Totals of the records received. */
  readonly totals: SnapshotTotals;
  /**
   * - `receiving`: chunks are missing.
   * - `received`: all chunks are staged, and `totals` is the last chunk's.
   * - `whole`: the engine's contents match `totals`, and it is ready to install.
   */
  readonly stage: 'receiving' | 'received' | 'whole';
};

const title = 'kvorum snapshot-note 1';
const fields = ['header', 'next', 'lastKey', 'records', 'bytes', 'crc32', 'stage'] as const;

export function putSnapshotMarker(marker: SnapshotMarker): EngineWrite {
  const { header, next, lastKey, totals, stage } = marker;
  const value = encodeSealedText(title, [
    [fields[0], asBuffer(encodeHeader(header)).toString('hex')],
    [fields[1], String(next)],
    [fields[2], asBuffer(bytesOfText(lastKey)).toString('hex')],
    [fields[3], String(totals.records)],
    [fields[4], String(totals.bytes)],
    [fields[5], String(totals.crc)],
    [fields[6], stage],
  ]);
  return { kind: 'put', key: snapshotMarkerKey, value: textOfBytes(value) };
}

/** Returns the stored marker, if any. Throws `CorruptionError` if it is damaged. */
export function findSnapshotMarker(engine: Engine): SnapshotMarker | undefined {
  const value = engine.get(snapshotMarkerKey);
  if (value === undefined) return undefined;
  const text = decodeSealedText(bytesOfText(value), title, fields);
  const [headerHex = '', next, lastKey = '', records, bytes, crc, stage] =
    text.kind === 'valid' ? text.values : [];
  const header = decodeHeader(Buffer.from(headerHex, 'hex'));
  const numbers = [next, records, bytes, crc].map(Number);
  const isStage = stage === 'receiving' || stage === 'received' || stage === 'whole';
  if (typeof header === 'string' || !numbers.every(isCount) || !isStage) {
    throw new CorruptionError('the snapshot marker of the state is damaged');
  }
  return {
    header,
    next: Number(next),
    lastKey: Buffer.from(lastKey, 'hex').toString('latin1'),
    totals: { records: Number(records), bytes: Number(bytes), crc: Number(crc) },
    stage,
  };
}
