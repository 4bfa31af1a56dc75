/**
 * Verifies at startup that no checkpoint is missing (D-5). LevelDB silently skips damaged parts of its own log, so the
 * applied index alone proves nothing. Each checkpoint therefore writes `first index -> last index` in its batch, and
 * the retained records must form an unbroken chain up to the applied index.
 *
 * The chain cannot show a gap among the first 64 checkpoints once 64 more follow; engine/level-files.ts finds that in
 * LevelDB's log.
 */
import type { LogIndex } from '../../../base/brand.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { CorruptionError } from '../../errors.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  asBuffer,
  bytesOfText,
  journalEnd,
  journalPrefix,
  textOfBytes,
} from '../model/keyspace.ts';
import { firstBatchOf } from '../scan/engine-scan.ts';

const recordsMax = 64;

export class ApplyJournal {
  /** The first log index of each retained checkpoint, oldest first. */
  readonly #firsts: LogIndex[];

  private constructor(firsts: LogIndex[]) {
    this.#firsts = firsts;
  }

  /** Reads and verifies the chain up to `applied` (0 for an empty engine). Throws `CorruptionError` on a gap. */
  static async open(engine: Engine, applied: LogIndex): Promise<ApplyJournal> {
    const records = await readRecords(engine);
    const firsts: LogIndex[] = [];
    let expected: number | undefined;
    for (const { first, last } of records) {
      if ((expected !== undefined && first !== expected) || last < first) {
        throw broken(
          `expected a checkpoint from entry ${String(expected)}, found one from ${first} to ${last}`,
        );
      }
      expected = last + 1;
      firsts.push(first);
    }
    const last = expected === undefined ? 0 : expected - 1;
    if (last !== applied) throw broken(`it ends at entry ${last}, but ${applied} are applied`);
    const oldest = firsts[0];
    if (oldest !== undefined && oldest !== 1 && firsts.length < recordsMax) {
      throw broken(`it begins at entry ${oldest} with ${firsts.length} checkpoints on record`);
    }
    return new ApplyJournal(firsts);
  }

  /** Replaces a broken journal in salvage mode. */
  static empty(): ApplyJournal {
    return new ApplyJournal([]);
  }

  /** Returns the journal writes for a checkpoint's batch. Must be called once per checkpoint, in order. */
  record(range: { readonly first: LogIndex; readonly last: LogIndex }): readonly EngineWrite[] {
    this.#firsts.push(range.first);
    const put = {
      kind: 'put',
      key: journalKey(range.first),
      value: textOfBytes(encodeIndex(range.last)),
    } as const;
    const oldest = this.#firsts.length > recordsMax ? this.#firsts.shift() : undefined;
    return oldest === undefined ? [put] : [put, { kind: 'delete', key: journalKey(oldest) }];
  }
}

/** Returns the journal of an installed snapshot: one checkpoint from 1 to `last`. */
export function journalOfSnapshot(last: LogIndex): EngineWrite {
  return { kind: 'put', key: journalKey(asLogIndex(1)), value: textOfBytes(encodeIndex(last)) };
}

async function readRecords(
  engine: Engine,
): Promise<readonly { readonly first: LogIndex; readonly last: LogIndex }[]> {
  // Read one extra: a leftover record shows that the checkpoint that deleted it was lost.
  const pairs = await firstBatchOf(
    engine,
    { start: journalPrefix, end: journalEnd },
    recordsMax + 1,
  );
  if (pairs.length > recordsMax) throw broken('a deleted record is still present');
  return pairs.map(([key, value]) => ({
    first: decodeIndex(bytesOfText(key.slice(journalPrefix.length))),
    last: decodeIndex(bytesOfText(value)),
  }));
}

function journalKey(first: LogIndex): KeyText {
  return journalPrefix + textOfBytes(encodeIndex(first));
}

function encodeIndex(index: LogIndex): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(index));
  return bytes;
}

function decodeIndex(bytes: Uint8Array): LogIndex {
  const index = bytes.length === 8 ? Number(asBuffer(bytes).readBigUInt64BE()) : -1;
  if (!Number.isSafeInteger(index) || index < 0) throw broken('a record is malformed');
  return asLogIndex(index);
}

function broken(detail: string): CorruptionError {
  return new CorruptionError(
    `the state machine lost a checkpoint: its apply journal is broken: ${detail}`,
  );
}
