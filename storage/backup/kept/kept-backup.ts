/**
 * A full backup that a node keeps ready. It acts like an immutable file that can be read from any recent offset, but
 * its bytes are made from one state on demand.
 *
 * The digest at a section's end is durable before the section leaves the node. So a second reading gives the same bytes
 * or fails, even after an upgrade has changed the compression.
 */
import type { Clock } from '../../../base/clock.ts';
import { KvorumError } from '../../../base/errors.ts';
import { CorruptionError, IoError, ViewEndedError, type FrozenRecords } from '../../index.ts';
import { encryptFrom } from '../format/age-payload.ts';
import { skip, type Bytes } from '../format/byte-reader.ts';
import { writeSections, type SectionStart } from '../format/sections.ts';
import { blockBytes } from '../format/write-archive.ts';
import { paced } from '../full-backup.ts';
import { storeProgress } from './kept-files.ts';
import type { KeptFolder, KeptPlan, KeptProgress } from './kept-files.ts';

/** With sections of 4 MiB, a reader can go back by more than two of the largest parts of an upload. */
const startsMax = 128;
/** The two lengths before each record in a block. */
const recordHeadBytes = 6;

export type KeptState = {
  /** False for a view of the running engine, which ends with the process. */
  readonly isFrozen: boolean;
  readonly open: () => Promise<Pick<FrozenRecords, 'read'>>;
  readonly release?: (() => void) | undefined;
};

type Deps = KeptFolder & {
  readonly state: KeptState;
  readonly machine: Parameters<typeof paced>[1];
  readonly clock: Clock;
  readonly sectionBytes: number;
  /** The backup can never be completed. */
  readonly onLost: (error: KvorumError) => void;
};

export class KeptBackup {
  readonly id: string;
  readonly plan: KeptPlan;
  /** The size before compression of what was read so far. */
  doneBytes: number;
  /** The monotonic time at which a reader last got further, or else of the opening. */
  readAt: number;
  readonly #deps: Deps;
  #progress: KeptProgress;
  #records: Pick<FrozenRecords, 'read'> | undefined;
  /** Never rejects. */
  #storing: Promise<unknown> = Promise.resolve();
  #endReason: string | undefined;

  constructor(
    id: string,
    kept: { readonly plan: KeptPlan; readonly progress: KeptProgress },
    deps: Deps,
  ) {
    this.id = id;
    this.plan = kept.plan;
    this.#progress = kept.progress;
    this.#deps = deps;
    this.doneBytes = kept.progress.starts.at(-1)?.bytes ?? 0;
    this.readAt = deps.clock.monotonic();
  }

  /** An estimate of the final `doneBytes`. */
  get totalBytes(): number {
    return Math.max(this.plan.totalBytes, this.doneBytes);
  }

  get advancedAt(): number {
    return this.#progress.advancedAt;
  }

  /** Yields the archive as it is to be stored, from `offset`. `onProgress` also reports work that yields no bytes yet. */
  async *read(offset: number, signal: AbortSignal, onProgress?: () => void): Bytes {
    const { age } = this.plan;
    const onBatch = (): void => {
      this.#requireOpen();
      if (signal.aborted) throw new ViewEndedError('the reader of the backup has left');
      onProgress?.();
    };
    const plain = (from: number): Bytes => this.#readPlain(from, onBatch);
    try {
      yield* age === undefined ? plain(offset) : encryptFrom(age, plain, offset);
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      this.#requireOpen();
      if (!signal.aborted && !(error instanceof IoError)) this.#deps.onLost(error);
      // Damage in a frozen file says nothing about the running engine, which may have replaced that file.
      if (error instanceof CorruptionError && !this.#deps.state.isFrozen) throw error;
      throw new ViewEndedError(error.message, { cause: error });
    }
  }

  /** Frees the memory that only a reader needs. */
  rest(): void {
    this.#records = undefined;
  }

  /** Fails the readers. Resolves once nothing more is written to the folder. */
  async end(reason: string): Promise<void> {
    this.#endReason ??= reason;
    this.#deps.state.release?.();
    await this.#storing;
  }

  #readPlain(offset: number, onBatch: () => void): Bytes {
    const { starts } = this.#progress;
    const start = starts.findLast((each) => each.offset < Math.max(1, offset));
    if (start === undefined || offset > (starts.at(-1)?.offset ?? 0))
      throw new ViewEndedError(`the backup cannot continue at byte ${offset}`);
    return skip(this.#framesFrom(start, onBatch), offset - start.offset);
  }

  async *#framesFrom(start: SectionStart, onBatch: () => void): Bytes {
    const { sectionBytes } = this.#deps;
    const batches = this.#batchesFrom(start, onBatch);
    let { offset } = start;
    for await (const { frames, end } of writeSections(this.plan.header, batches, {
      start,
      sectionBytes,
    })) {
      const storing = this.#storing.then(async () => await this.#confirm(offset, end));
      this.#storing = storing.catch(() => undefined);
      await storing;
      ({ offset } = end);
      yield* frames;
    }
  }

  async *#batchesFrom(from: SectionStart, onBatch: () => void): ReturnType<FrozenRecords['read']> {
    const { state, machine, clock } = this.#deps;
    onBatch();
    this.#records ??= await state.open();
    const selection = { database: this.plan.header.database?.number, batchBytes: blockBytes, from };
    let { bytes } = from;
    for await (const batch of paced(this.#records.read(selection), machine, clock)) {
      onBatch();
      for (const [key, record] of batch) bytes += recordHeadBytes + key.length + record.length;
      // A target that always fails makes its reader repeat the same records.
      if (bytes > this.doneBytes || (bytes === this.doneBytes && batch.length === 0))
        this.readAt = clock.monotonic();
      this.doneBytes = Math.max(this.doneBytes, bytes);
      yield batch;
    }
  }

  /** Compares the section at `offset` with its first reading, or records that reading. */
  async #confirm(offset: number, end: SectionStart): Promise<void> {
    this.#requireOpen();
    const { starts } = this.#progress;
    const known = starts.find((each) => each.offset > offset);
    if (known?.digest === end.digest) return;
    if (known !== undefined)
      throw new ViewEndedError('the backup does not repeat the bytes that it has sent');
    const advancedAt = Math.floor(this.#deps.clock.wall());
    const progress = { starts: [...starts, end].slice(-startsMax), advancedAt };
    if (this.#deps.state.isFrozen) await storeProgress(this.#deps, progress);
    this.#progress = progress;
  }

  #requireOpen(): void {
    if (this.#endReason !== undefined) throw new ViewEndedError(this.#endReason);
  }
}
