import { formatBytes } from '../../base/format.ts';
import type { BackupContext } from './context.ts';

const redrawMs = 200;
const lineMs = 10_000;

/** Counts bytes, and shows the count on stderr: in one line on a terminal, and elsewhere in a line every 10 s. */
export class Progress {
  bytes = 0;
  readonly #verb: string;
  readonly #context: Pick<BackupContext, 'io' | 'clock' | 'options'>;
  #shownAt: number;
  #isDrawn = false;

  constructor(verb: string, context: Pick<BackupContext, 'io' | 'clock' | 'options'>) {
    this.#verb = verb;
    this.#context = context;
    this.#shownAt = context.clock.monotonic();
  }

  readonly add = (bytes: number): void => {
    const { io, clock, options } = this.#context;
    this.bytes += bytes;
    const now = clock.monotonic();
    if (options.quiet || now - this.#shownAt < (io.stdoutIsTerminal ? redrawMs : lineMs)) return;
    this.#shownAt = now;
    this.#isDrawn = io.stdoutIsTerminal;
    const text = `${this.#verb}: ${formatBytes(this.bytes)}`;
    io.writeError(this.#isDrawn ? `\r${text}\u001B[K` : `${text}\n`);
  };

  /** Erases the line, so that other text can follow. */
  clear(): void {
    if (this.#isDrawn) this.#context.io.writeError('\r\u001B[K');
    this.#isDrawn = false;
  }
}
