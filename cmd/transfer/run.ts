/** What `import` and `export` share: options, the connection, progress, and the report of a result or failure. */
import type { Clock } from '../../base/clock.ts';
import { countOf } from '../../base/format.ts';
import { ProgressMeter } from '../../base/progress-meter.ts';
import { encodeKey } from '../../api/model/index.ts';
import { openDatabase, TransferError } from '../../tools/transfer/index.ts';
import type { Database, Source } from '../../tools/transfer/index.ts';
import { describeShare } from '../backup/describe.ts';
import { ProgressLine } from '../common/progress-line.ts';
import { requireTlsForCa } from '../common/unused-options.ts';
import { readTlsTrust } from '../config/tls-files.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { findClientToken } from '../common/client-token.ts';
import type { CommandIo } from '../common/command-io.ts';
import { CommandError, InterruptedError } from '../common/errors.ts';
import { readGlobalOptions, type GlobalOptions } from '../common/global-options.ts';
import { parsePrefix } from '../kv/key-syntax.ts';
import { readFileOptions, type FileOptions } from './file-options.ts';
import type { RawTransfer } from './options.ts';

const exitCodeOf: Readonly<Record<TransferError['code'], ExitCode>> = {
  DIFFERENT: exitCodes.checkFailed,
  ENTRY_REFUSED: exitCodes.checkFailed,
  INVALID_SOURCE: exitCodes.usage,
  INVALID_TARGET: exitCodes.otherError,
  KEY_EXISTS: exitCodes.checkFailed,
  SOURCE_CHANGED: exitCodes.checkFailed,
  SOURCE_REFUSED: exitCodes.notAllowed,
  SOURCE_UNREACHABLE: exitCodes.unavailable,
  SUPERSEDED: exitCodes.checkFailed,
  TARGET_CHANGED: exitCodes.checkFailed,
};

export type TransferDeps = { readonly io: CommandIo; readonly clock: Clock };

export class TransferRun {
  readonly options: GlobalOptions;
  readonly file: FileOptions;
  readonly prefix: Uint8Array;
  readonly isDryRun: boolean;
  readonly notes = new Set<string>();
  readonly #deps: TransferDeps;
  readonly #beganAt: number;
  readonly #line: ProgressLine;
  #measured: { readonly phase: string; readonly meter: ProgressMeter } | undefined;

  constructor(raw: RawTransfer, deps: TransferDeps) {
    this.options = readGlobalOptions(raw, deps.io);
    this.file = readFileOptions(raw);
    this.prefix = encodeKey(parsePrefix(raw.prefix ?? ''));
    this.isDryRun = raw.dryRun === true;
    this.#deps = deps;
    this.#beganAt = deps.clock.monotonic();
    this.#line = new ProgressLine({ ...deps, options: this.options });
  }

  get elapsedMs(): number {
    return this.#deps.clock.monotonic() - this.#beganAt;
  }

  /** Like `run`, with the cluster's database. */
  async connect(name: string, action: (database: Database) => Promise<void>): Promise<void> {
    const { io, clock } = this.#deps;
    const { endpoints, timeoutMs, database: db, tokenFile, caFile } = this.options;
    const token = await findClientToken(tokenFile, io);
    const tls = await readTlsTrust(caFile, io);
    requireTlsForCa(this.options, token, io);
    const database = openDatabase({ endpoints, timeoutMs, database: db, token, tls }, { clock });
    try {
      await this.run(name, async () => await action(database));
    } finally {
      database.close();
    }
  }

  /** Runs `action` until it ends or is interrupted. `name` is that of the source or target. */
  async run(name: string, action: () => Promise<void>): Promise<void> {
    const { io } = this.#deps;
    const { promise: interrupted, reject } = Promise.withResolvers<never>();
    const endInterrupts = io.onInterrupt(() => reject(new InterruptedError()));
    try {
      await Promise.race([action(), interrupted]);
    } catch (error) {
      if (!(error instanceof TransferError)) throw error;
      const { code, message } = error;
      throw new CommandError(`${name}: ${message}`, { code, exitCode: exitCodeOf[code] });
    } finally {
      endInterrupts();
      this.#line.clear();
    }
  }

  /** With a `source` that knows its size, also shows the share that is done and the time left. */
  showProgress(phase: string, counts: Counts, source?: Source): void {
    this.#line.show(
      () => `${phase}: ${describeCounts(counts)}${this.#describeShare(phase, source)}`,
    );
  }

  #describeShare(phase: string, source: Source | undefined): string {
    if (source?.position === undefined) return '';
    const { done, total } = source.position();
    if (this.#measured?.phase !== phase)
      this.#measured = { phase, meter: new ProgressMeter(this.#deps.clock) };
    const { meter } = this.#measured;
    meter.record(done);
    return `, ${describeShare(done, total, meter.remainingMs(total))}`;
  }

  note(text: string): void {
    this.#line.clear();
    if (!this.options.quiet) this.#deps.io.writeError(`${text}\n`);
  }

  /** Without `json`, standard output is taken by the data. Notes are printed despite `--quiet`: they tell of losses. */
  async report(text: string, json?: object): Promise<void> {
    const { io } = this.#deps;
    this.#line.clear();
    for (const note of this.notes) io.writeError(`note: ${note}\n`);
    if (json === undefined) return this.note(text);
    const isJson = this.options.format === 'json' || this.options.format === 'ndjson';
    const result = { ok: true, dryRun: this.isDryRun, ...json, notes: [...this.notes] };
    await io.writeOut(`${isJson ? JSON.stringify(result) : text}\n`);
  }
}

type Counts = { readonly entries: number; readonly messages: number };

export function describeCounts({ entries, messages }: Counts): string {
  const text = countOf(entries, 'entry');
  return messages === 0 ? text : `${text} and ${countOf(messages, 'message')}`;
}
