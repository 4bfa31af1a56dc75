/**
 * Writes the readable records of a damaged LevelDB into a new LevelDB, oldest first, so that newer records replace older
 * records. LevelDB itself never opens the damaged files (S-20). The copy holds one file and one batch in memory.
 */
import type { Logger } from '../../base/logger.ts';
import type { Disk } from '../disk/disk.ts';
import type { Engine, EngineWrite } from '../engine/engine.ts';
import { rawMarker, ReadMode } from '../engine/raw-values.ts';
import { ValueFiles } from '../engine/value-log/value-files.ts';
import { isPointer, placeOf } from '../engine/value-log/value-index.ts';
import { decodeCheckpointMark, type CheckpointMark } from '../kv/memtable/checkpoint-mark.ts';
import {
  bytesOfText,
  changeLogPrefix,
  isReplicatedKey,
  isUserDataKey,
  metaAppliedKey,
} from '../kv/model/keyspace.ts';
import { areIntact, envelopeLength, hasEnvelope } from '../kv/record-checksum.ts';
import { BatchScan } from './batch-scan.ts';
import { readDamagedFile, type LevelSurvey } from './level-survey.ts';
import type { Losses, LostRange } from './losses.ts';
import { describeTime, type SalvagedLog } from './salvaged-log.ts';
import { scanTable, type FoundRecord } from './table-scan.ts';

const batchBytesMax = 1024 * 1024;
const writeOverheadBytes = 64;

type Deps = {
  readonly disk: Disk;
  readonly logger: Logger;
  readonly signal?: AbortSignal | undefined;
  readonly losses: Losses;
  readonly target: Engine;
  /** Without a MANIFEST: scratch space for the sequence number of each copied key. */
  readonly sequences: Engine | undefined;
};

export class LevelCopy {
  /** Some record has a checksum, so the state has format 5. */
  hasFormat5 = false;
  /** Writes to unknown keys are lost, and later writes were copied. */
  hasHole = false;
  readonly #survey: LevelSurvey;
  readonly #deps: Deps;
  readonly #values: ValueFiles;
  readonly #mode = new ReadMode();
  #mark: { readonly stored: string; readonly sequence: number } | undefined;
  /** The highest sequence numbers of any record, and of a replicated record. */
  #lastSequence = 0;
  #lastDataSequence = 0;

  constructor(path: string, survey: LevelSurvey, deps: Deps) {
    this.#survey = survey;
    this.#deps = deps;
    this.#values = new ValueFiles({ path, toleratesDamage: true }, deps.disk);
  }

  /** False if the copy may have records of a later checkpoint than its mark. A replay would apply entries twice. */
  get isMarkCurrent(): boolean {
    if (this.#lastDataSequence <= (this.#mark?.sequence ?? 0)) return true;
    const isSuspect = this.hasHole || this.#deps.losses.overlapsPrefix(metaAppliedKey);
    return this.#mark !== undefined && !isSuspect;
  }

  async copyTables(onRead: (bytes: number) => void): Promise<void> {
    const { disk, logger, losses, sequences } = this.#deps;
    const { tables } = this.#survey;
    let previous: string | undefined;
    // A table, and each level above 0, has a key's newest version first.
    const isNewest = ({ key, sequence }: FoundRecord): boolean =>
      previous !== (previous = key) && sequence >= Number(sequences?.get(key) ?? 0);
    for (const [at, { path, level, bounds }] of tables.entries()) {
      if (level === 0 || level !== tables[at - 1]?.level) previous = undefined;
      const onLoss = ([first, last]: LostRange): void => {
        if (first >= changeLogPrefix) return;
        logger.warn({ path, first, last }, 'salvaging: a part of a table is lost');
        losses.add([first, last]);
      };
      const bytes = await readDamagedFile(path, disk);
      await this.#copy(scanTable(bytes, bounds, { isProven: this.#isProven, onLoss }), isNewest);
      onRead(bytes.length);
    }
  }

  /** Stops at a hole if the Raft log has all later writes. */
  async copyLogs(raftLog: SalvagedLog): Promise<void> {
    const { disk, losses } = this.#deps;
    const { logs, manifest, lacksLog } = this.#survey;
    const lastSequence = lacksLog ? 0 : (manifest?.lastSequence ?? this.#lastSequence);
    const scan = new BatchScan(lastSequence, this.#isProven);
    let isPastHole = false;
    for (const path of logs) {
      for (const { kind, records } of scan.read(await readDamagedFile(path, disk))) {
        if (kind === 'hole' && !isPastHole) {
          const mark = this.#findMark();
          if (this.isMarkCurrent && raftLog.hasAllAfter(mark ?? { index: 0, term: 0 })) return;
          losses.notes.add(
            `some writes after ${describeTime(mark?.now)}, to unknown keys; any entry that was written or deleted since then may be missing, old or back`,
          );
          isPastHole = true;
        }
        const before = this.#lastSequence;
        await this.#copy(this.#numbered(records), () => true);
        this.hasHole ||= isPastHole && this.#lastSequence > before;
      }
    }
  }

  *#numbered(records: Iterable<FoundRecord>): Generator<FoundRecord> {
    for (const { key, value } of records) yield { key, value, sequence: this.#lastSequence + 1 };
  }

  #findMark(): CheckpointMark | undefined {
    const stored = this.#mark?.stored;
    if (stored === undefined || (this.hasFormat5 && !areIntact([[metaAppliedKey, stored]])))
      return undefined;
    return decodeCheckpointMark(bytesOfText(stored.slice(this.hasFormat5 ? envelopeLength : 0)));
  }

  readonly #isProven = ({ key, value }: FoundRecord): boolean => {
    if (value === undefined || !isChecked(value)) return false;
    const stored = this.#mode.decode(value);
    return areIntact([[key, isPointer(stored) ? this.#values.read(placeOf(stored)) : stored]]);
  };

  async #copy(
    records: Iterable<FoundRecord>,
    isNewest: (record: FoundRecord) => boolean,
  ): Promise<void> {
    const batch: FoundRecord[] = [];
    let bytes = 0;
    for (const record of records) {
      const { key, value, sequence, isUnproven = false } = record;
      if (!isUnproven) this.#lastSequence = Math.max(this.#lastSequence, sequence);
      // A salvage needs neither the change log nor the value log's own records.
      if (key >= changeLogPrefix) continue;
      // A damaged entry stays if reads will reject the entry. They then name its key, and return no older value.
      if (isUnproven && value !== undefined && !(isUserDataKey(key) && isChecked(value))) continue;
      if (!isNewest(record)) continue;
      batch.push(record);
      bytes += key.length + (value?.length ?? 0) + writeOverheadBytes;
      if (bytes < batchBytesMax) continue;
      await this.#write(batch.splice(0));
      bytes = 0;
    }
    if (batch.length > 0) await this.#write(batch);
  }

  async #write(batch: readonly FoundRecord[]): Promise<void> {
    const { target, sequences, signal } = this.#deps;
    signal?.throwIfAborted();
    await target.write(batch.map((record) => this.#take(record)));
    await sequences?.write(
      batch.map(({ key, sequence }) => ({ kind: 'put', key, value: String(sequence) })),
    );
  }

  #take({ key, value, sequence, isUnproven = false }: FoundRecord): EngineWrite {
    if (isReplicatedKey(key)) this.#lastDataSequence = Math.max(this.#lastDataSequence, sequence);
    if (value === undefined) return { kind: 'delete', key };
    const stored = this.#mode.decode(value);
    if (key === metaAppliedKey) this.#mark = { stored, sequence };
    this.hasFormat5 ||= !isUnproven && isChecked(value);
    return { kind: 'put', key, value: stored, isRaw: value[0] === rawMarker };
  }
}

/** Returns true for a value of format 5, which every read verifies. */
function isChecked(value: Buffer): boolean {
  const start = String.fromCharCode(value[value[0] === rawMarker ? 1 : 0] ?? 0);
  return hasEnvelope(start) || isPointer(start);
}
