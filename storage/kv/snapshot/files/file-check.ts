/**
 * Verifies received files in one pass (S-16): LevelDB's checksums, the order of keys, and every record's own checksum,
 * which also shows damage that a compaction has copied. A large value is verified through its pointer, and so with its key.
 *
 * Tables also hold dead records. Some of them cannot be verified: pointers into collected files, and records from before
 * the migration. These *suspects* must prove to be dead once the engine is open.
 */
import type { Clock } from '../../../../base/clock.ts';
import { nextTurn } from '../../../../base/waits.ts';
import { BlockingBudget } from '../../../engine/blocking-budget.ts';
import { fetchesAtOnceMax } from '../../../engine/engine.ts';
import type { LinkedFile } from '../../../engine/engine.ts';
import { rawMarker } from '../../../engine/raw-values.ts';
import type { StagedFiles, StagedProgress } from '../../../engine/staged-files.ts';
import { isValueFile } from '../../../engine/value-log/value-files.ts';
import { isIntactRecord, isPointer, placeOf } from '../../../engine/value-log/value-index.ts';
import { CorruptionError } from '../../../errors.ts';
import { asBuffer, changeLogPrefix, keysEnd } from '../../model/keyspace.ts';
import { hasEnvelope } from '../../record-checksum.ts';
import { visitLog, visitTable } from './level-records.ts';
import type { StoredRecord } from './level-records.ts';
import { isIntactRaw, isIntactUtf8 } from './stored-envelopes.ts';
import { Suspects } from './suspects.ts';

const mib = 1024 * 1024;
const bytesPerTurn = mib;
/** Far above any record. */
const valueBytesMax = 16 * mib;

/** Its methods throw `CorruptionError`, and must not overlap. */
export class FileCheck {
  readonly suspects: Suspects;
  readonly #files: readonly LinkedFile[];
  readonly #staged: StagedFiles;
  readonly #clock: Clock;
  /** Names by file number. */
  readonly #valueFiles = new Map<number, string>();
  #checkedCount: number;
  #steps: Generator<number, void> | undefined;
  readonly #budget: BlockingBudget;
  /** Checks of large values that must be read off the main thread. */
  readonly #fetches: (() => Promise<void>)[] = [];

  constructor(
    files: readonly LinkedFile[],
    staged: StagedFiles,
    clock: Clock,
    from: StagedProgress,
  ) {
    this.#files = files;
    this.#staged = staged;
    this.#clock = clock;
    this.#budget = new BlockingBudget(clock);
    this.#checkedCount = from.checked;
    this.suspects = new Suspects(staged, from.suspectsStart, from.suspectsEnd);
    for (const { name } of files)
      if (isValueFile(name)) this.#valueFiles.set(Number.parseInt(name, 10), name);
  }

  /** Makes the suspects durable, and returns where a later process can continue. */
  async save(): Promise<Omit<StagedProgress, 'next'>> {
    const { suspects } = this;
    await suspects.sync();
    return {
      checked: this.#checkedCount,
      suspectsStart: suspects.start,
      suspectsEnd: suspects.end,
    };
  }

  /** Verifies about `bytes` more of the first `fileCount` files. */
  async advance(fileCount: number, bytes: number): Promise<void> {
    for (let done = 0, turnEnd = 0; done < bytes;) {
      const file = this.#files[this.#checkedCount];
      if (file === undefined || this.#checkedCount >= fileCount) return;
      if (done >= turnEnd) {
        await this.suspects.spill();
        await nextTurn(this.#clock);
        turnEnd = done + bytesPerTurn;
      }
      this.#steps ??= this.#checkFile(file);
      const step = this.#steps.next();
      if (step.done === true || this.#fetches.length >= fetchesAtOnceMax)
        await Promise.all(this.#fetches.splice(0).map((fetch) => fetch()));
      if (step.done === true) {
        this.#steps = undefined;
        this.#checkedCount += 1;
      } else done += step.value;
    }
  }

  /** Yields the number of bytes that each step has read. */
  *#checkFile({ name, sizeBytes }: LinkedFile): Generator<number, void> {
    if (!/\.(?:ldb|log)$/.test(name)) return;
    const file = this.#staged.reader(name);
    const others: (readonly [key: string, value: Buffer])[] = [];
    const visit = (record: StoredRecord): void => {
      if (isIntactUtf8(record)) return;
      const { key, value } = record.decode();
      if (value !== undefined) others.push([key, value]);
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
    return key >= keysEnd ? 0 : this.#checkLargeValue(key, stored);
  }

  /** The value files of a large state have left the page cache when the tables arrive. */
  #checkLargeValue(key: string, stored: string): number {
    const place = isPointer(stored) ? placeOf(stored) : undefined;
    const name = place && this.#valueFiles.get(place.file);
    if (place === undefined || name === undefined || place.length > valueBytesMax) {
      this.suspects.add(key, stored);
      return 0;
    }
    const { position, length } = place;
    const check = (value: Uint8Array): void => {
      if (!isIntactRaw(key, asBuffer(value))) this.suspects.add(key, stored);
    };
    if (this.#budget.mayBlock()) {
      const startedAt = this.#clock.monotonic();
      const value = this.#staged.reader(name).readSync(position, length);
      this.#budget.charge(startedAt, length);
      check(value);
    } else this.#fetches.push(async () => check(await this.#staged.fetch(name, position, length)));
    return length;
  }
}
