/** One export or import, which outlasts a request: the page polls its status. */
import { createHash } from 'node:crypto';
import { appendFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import type { Clock } from '../../../../base/clock.ts';
import { briefReasonOf } from '../../../../base/errors.ts';
import {
  encodeItems,
  findStampedPrefixes,
  importItems,
  isBlobPart,
  openFile,
  readIntact,
  Scratch,
  TransferError,
  UnmappedKeysError,
} from '../../../transfer/index.ts';
import type { Database, Format, ImportCounts, SourcePages } from '../../../transfer/index.ts';
import type { FileOptions } from '../../../transfer/format.ts';
import { ApiError, describeFailure, invalidRequest } from '../errors.ts';
import { describeTransferError, inConsoleWords } from '../wording.ts';
import type { IfExists, TransferStatus, Versionstamps } from './types.ts';

/** The upload is kept in the temporary directory, so that all of it is checked before any of it is written. */
const uploadBytesMax = 2 * 1024 ** 3;

const noCounts: ImportCounts = { entries: 0, messages: 0, skipped: 0, expired: 0 };

type ImportChoices = {
  readonly text: FileOptions & { readonly fileName?: string | undefined };
  readonly ifExists: IfExists;
  readonly versionstamps: Versionstamps | undefined;
  readonly restarts: boolean;
  readonly clock: Clock;
};

export class Transfer {
  readonly #notes = new Set<string>();
  readonly #hash = createHash('sha256');
  #progress: Omit<TransferStatus, 'notes'> = { state: 'waiting', ...noCounts };
  #file: Scratch | undefined;
  #uploadedBytes = 0;
  #isAppending = false;
  #isStopped = false;

  get status(): TransferStatus {
    return { ...this.#progress, notes: [...this.#notes].map(inConsoleWords) };
  }

  get hasEnded(): boolean {
    return this.#progress.state === 'done' || this.#progress.state === 'failed';
  }

  get isRunning(): boolean {
    return !this.hasEnded && this.#progress.state !== 'waiting';
  }

  /** A running transfer fails after its current batch. */
  stop(): void {
    this.#isStopped = true;
    if (this.#progress.state === 'waiting')
      this.#end({ state: 'failed', problem: 'it was stopped' });
  }

  async *export(
    database: Database,
    prefix: Uint8Array,
    file: { readonly format: Format; readonly separator?: string | undefined },
  ): AsyncGenerator<Uint8Array> {
    this.#begin('exporting');
    let end: Partial<TransferStatus> = { state: 'failed', problem: 'the download was cancelled' };
    try {
      const pages = this.#counted(readIntact(database, prefix, this.#notes), file.format);
      yield* encodeItems(pages, { ...file, notes: this.#notes });
      end = { state: 'done' };
    } catch (error) {
      end = { state: 'failed', problem: `${explain(error)}; the file is incomplete` };
      throw error;
    } finally {
      this.#end(end);
    }
  }

  async append(offset: number, bytes: Uint8Array): Promise<void> {
    this.#requireWaiting();
    if (offset !== this.#uploadedBytes) {
      throw invalidRequest(`offset: the upload continues at ${this.#uploadedBytes}`);
    }
    if (offset + bytes.length > uploadBytesMax) {
      throw new ApiError(413, 'TOO_LARGE', 'the file has more than 2 GiB; use kvorum import');
    }
    this.#isAppending = true;
    try {
      this.#file ??= new Scratch(tmpdir());
      await appendFile(this.#file.path, bytes);
    } catch (error) {
      const problem = `the console cannot store the upload: ${briefReasonOf(error)}`;
      this.#end({ state: 'failed', problem });
      throw new ApiError(507, 'DISK_FULL', problem);
    } finally {
      this.#isAppending = false;
    }
    this.#hash.update(bytes);
    this.#uploadedBytes += bytes.length;
  }

  startImport(database: Database, options: ImportChoices): void {
    if (this.#file === undefined) throw invalidRequest('the file is empty');
    this.#begin('checking');
    void this.#import(this.#file.path, database, options).then(
      () => this.#end({ state: 'done' }),
      (error: unknown) => {
        const outcome =
          this.#progress.state === 'checking'
            ? 'nothing was imported'
            : 'some entries may have been imported, and an import of the same file can resume after them';
        this.#end({
          state: 'failed',
          problem: `${explain(error)}; ${outcome}`,
          ...(error instanceof UnmappedKeysError && { asksForVersionstamps: true }),
        });
      },
    );
  }

  async #import(
    path: string,
    database: Database,
    { text, versionstamps, ...options }: ImportChoices,
  ): Promise<void> {
    const prefix = new Uint8Array();
    const source = await openFile(path, { ...text, prefix, notes: this.#notes });
    // The content names the source, so that another upload of it finds the progress of this one.
    const name = `console:${this.#hash.digest('hex')}`;
    try {
      await importItems({ ...source, name }, database, {
        ...options,
        prefix,
        isDryRun: false,
        mappedPrefixes: versionstamps === 'map' ? await findStampedPrefixes(source.read()) : [],
        keepsVersionstamps: versionstamps === 'keep',
        notes: this.#notes,
        onProgress: (phase, counts) => {
          this.#requireNotStopped();
          if (phase === 'resuming') {
            this.#notes.add(
              `the first ${counts.entries} entries are from an unfinished import, and were not written again`,
            );
          } else {
            this.#count(phase, counts);
          }
        },
        report: async (counts) => await Promise.resolve(this.#count('importing', counts)),
      });
    } finally {
      source.close();
    }
  }

  #count(state: 'checking' | 'importing', counts: ImportCounts): void {
    const { entries, messages, skipped, expired } = counts;
    const total = state === 'checking' && { total: entries + messages + skipped + expired };
    this.#progress = { ...this.#progress, state, entries, messages, skipped, expired, ...total };
  }

  async *#counted(pages: SourcePages, format: Format): SourcePages {
    for await (const page of pages) {
      this.#requireNotStopped();
      let { entries, messages } = this.#progress;
      for (const item of page) {
        if (item.kind === 'message') messages += format === 'csv' ? 0 : 1;
        else if (item.kind === 'entry' && !isBlobPart(item.key)) entries += 1;
      }
      this.#progress = { ...this.#progress, entries, messages };
      yield page;
    }
  }

  #begin(state: TransferStatus['state']): void {
    this.#requireWaiting();
    this.#progress = { ...this.#progress, state };
  }

  #end(end: Partial<TransferStatus>): void {
    this.#progress = { ...this.#progress, ...end };
    this.#file?.remove();
  }

  #requireWaiting(): void {
    if (this.#progress.state === 'waiting' && !this.#isAppending) return;
    throw invalidRequest('the transfer has already begun; start a new one');
  }

  #requireNotStopped(): void {
    if (this.#isStopped) throw invalidRequest('it was stopped');
  }
}

function explain(error: unknown): string {
  if (error instanceof TransferError) return describeTransferError(error);
  return describeFailure(error, { isWrite: false }).body.error.message;
}
