/**
 * Persists that this state has diverged from the quorum's (H-2), so that the node still refuses to serve it after a
 * restart. The marker lives in the engine, so installing a snapshot or rebuilding the state clears it. The value's
 * format is that of sealed-text.ts.
 */
import { asLogIndex, isCount } from '../../base/brand.ts';
import type { HashMismatch } from '../../raft/index.ts';
import type { Engine, EngineWrite } from '../engine/engine.ts';
import { CorruptionError } from '../errors.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { bytesOfText, mismatchMarkerKey, textOfBytes } from './model/keyspace.ts';

const title = 'kvorum fence-note 1';
const fields = ['index', 'hash', 'quorumHash'] as const;

export function putMismatch({ index, hash, quorumHash }: HashMismatch): EngineWrite {
  const value = encodeSealedText(title, [
    [fields[0], String(index)],
    [fields[1], hash],
    [fields[2], quorumHash],
  ]);
  return { kind: 'put', key: mismatchMarkerKey, value: textOfBytes(value) };
}

/** Returns the stored mismatch, if any. Throws `CorruptionError` if it is damaged. */
export function findMismatch(engine: Engine): HashMismatch | undefined {
  const value = engine.get(mismatchMarkerKey);
  if (value === undefined) return undefined;
  const text = decodeSealedText(bytesOfText(value), title, fields);
  const [index, hash, quorumHash] = text.kind === 'valid' ? text.values : [];
  if (!isCount(Number(index)) || hash === undefined || quorumHash === undefined) {
    throw new CorruptionError('the divergence marker of the state is damaged');
  }
  return { index: asLogIndex(Number(index)), hash, quorumHash };
}
