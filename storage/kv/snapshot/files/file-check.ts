/**
 * Verifies received files in one pass (S-16): LevelDB's checksums, the order of keys, and every record's own checksum,
 * which also shows damage that a compaction has copied. A large value is verified through its pointer, and so with its key.
 *
 * Tables also hold dead records. Some of them cannot be verified: pointers into collected files, and records from before
 * the migration. These *suspects* must prove to be dead once the engine is open.
 */
import { crc32 } from 'node:zlib';
import type { Clock } from '../../../../base/clock.ts';
import type { Engine, LinkedFile } from '../../../engine/engine.ts';
import { rawMarker } from '../../../engine/raw-values.ts';
import type { StagedFiles } from '../../../engine/staged-files.ts';
import { isValueFile } from '../../../engine/value-log/value-files.ts';
import { isIntactRecord, isPointer, placeOf } from '../../../engine/value-log/value-index.ts';
import { hostOf } from '../../../engine/value-log/value-log-engine.ts';
import { CorruptionError, SnapshotRejectedError } from '../../../errors.ts';
import { asBuffer, changeLogPrefix, keysEnd } from '../../model/keyspace.ts';
import { hasEnvelope } from '../../record-checksum.ts';
import { visitLog, visitTable } from './level-records.ts';
import type { StoredRecord } from './level-records.ts';
import { isIntactRaw, isIntactUtf8 } from './stored-envelopes.ts';

const mib = 1024 * 1024;
const bytesPerTurn = mib;
const lookupsPerTurn = 500;
/** About a million. */
const suspectBytesMax = 64 * mib;
const suspectOverheadBytes = 32;
/** Far above any record. */
const valueBytesMax = 16 * mib;

/** Its methods throw `CorruptionError`, and must not overlap. */
export class FileCheck {
  readonly #files: readonly LinkedFile[];
  readonly #staged: StagedFiles;
  readonly #clock: Clock;
  /** Names by file number. */
  readonly #valueFiles = new Map<number, string>();
  #checkedCount = 0;
  #steps: Generator<number, void> | undefined;
  #suspects = { keys: [] as string[], crcs: [] as number[], bytes: 0 };

  constructor(files: readonly LinkedFile[], staged: StagedFiles, clock: Clock) {
    this.#files = files;
    this.#staged = staged;
    this.#clock = clock;
  }

  /** Verifies about `bytes` more of the first `fileCount` files. */
  async advance(fileCount: number, bytes: number): Promise<void> {
    for (let done = 0, turnEnd = 0; done < bytes;) {
      const file = this.#files[this.#checkedCount];
      if (file === undefined || this.#checkedCount >= fileCount) return;
      if (done >= turnEnd) {
        await this.#pause();
        turnEnd = done + bytesPerTurn;
      }
      this.#steps ??= this.#checkFile(file);
      const step = this.#steps.next();
      if (step.done === true) {
        this.#steps = undefined;
        this.#checkedCount += 1;
      } else done += step.value;
    }
  }

  async requireSuspectsDead(engine: Engine): Promise<void> {
    const host = hostOf(engine);
    const { keys, crcs } = this.#suspects;
    this.#suspects = { keys: [], crcs: [], bytes: 0 };
    for (const [at, key] of keys.entries()) {
      if (at % lookupsPerTurn === 0) await this.#pause();
      const stored = host.get(key);
      if (stored !== undefined && crc32(stored) === crcs[at])
        throw new CorruptionError('a live record or its value does not match its checksum');
    }
  }

  /** Yields the number of bytes that each step has read. */
  *#checkFile({ name, sizeBytes }: LinkedFile): Generator<number, void> {
    if (isValueFile(name)) this.#valueFiles.set(Number.parseInt(name, 10), name);
    if (!/\.(?:ldb|log)$/.test(name)) return;
    const file = this.#staged.reader(name);
    const others: (readonly [key: string, value: Buffer])[] = [];
    const visit = (record: StoredRecord): void => {
      if (isIntactUtf8(record)) return;
      const { key, keyStart, keyEnd, value, valueStart, valueEnd } = record;
      others.push([slice(key, keyStart, keyEnd).toString(), slice(value, valueStart, valueEnd)]);
    };
    const steps = name.endsWith('.ldb')
      ? visitTable(file, sizeBytes, visit)
      : visitLog(file, visit);
    for (const bytes of steps) {
      for (const [key, value] of others.splice(0)) yield this.#checkOther(key, value);
      yield bytes;
    }
  }

  /** Checks anything but an intact small record. Returns the number of bytes that it has read. */
  #checkOther(key: string, value: Buffer): number {
    // The receiver drops the change log, whose aliases have the checksums of other keys.
    if (key.startsWith(changeLogPrefix)) return 0;
    if (value[0] === rawMarker && isIntactRaw(key, value.subarray(1))) return 0;
    const stored = value.toString();
    const isDamaged =
      key >= keysEnd
        ? !isIntactRecord([key, stored])
        : value[0] === rawMarker || hasEnvelope(stored);
    if (isDamaged) throw new CorruptionError('a record does not match its checksum');
    if (key >= keysEnd) return 0;
    const large = isPointer(stored) ? this.#readValue(stored) : undefined;
    if (large === undefined || !isIntactRaw(key, large)) this.#suspect(key, stored);
    return large?.length ?? 0;
  }

  #readValue(pointer: string): Buffer | undefined {
    const place = placeOf(pointer);
    const name = place && this.#valueFiles.get(place.file);
    if (place === undefined || name === undefined || place.length > valueBytesMax) return undefined;
    return asBuffer(this.#staged.reader(name).readSync(place.position, place.length));
  }

  #suspect(key: string, stored: string): void {
    const suspects = this.#suspects;
    suspects.keys.push(key);
    suspects.crcs.push(crc32(stored));
    suspects.bytes += key.length + suspectOverheadBytes;
    if (suspects.bytes > suspectBytesMax)
      throw new SnapshotRejectedError('the files have too many records that cannot be verified');
  }

  async #pause(): Promise<void> {
    await new Promise<void>((resolve) => this.#clock.soon(resolve));
  }
}

function slice({ buffer, byteOffset }: DataView, start: number, end: number): Buffer {
  return Buffer.from(buffer, byteOffset + start, end - start);
}
