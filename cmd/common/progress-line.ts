import type { Context } from './context.ts';

const redrawMs = 200;
const lineMs = 10_000;

/** Shows progress on stderr: in one line on a terminal, and elsewhere in a line every 10 s. */
export class ProgressLine {
  readonly #context: Pick<Context, 'io' | 'clock' | 'options'>;
  #shownAt: number;
  #isDrawn = false;

  constructor(context: Pick<Context, 'io' | 'clock' | 'options'>) {
    this.#context = context;
    this.#shownAt = context.clock.monotonic();
  }

  /** A function is called only if the line is due. */
  show(line: string | (() => string)): void {
    const { io, clock, options } = this.#context;
    const now = clock.monotonic();
    if (options.quiet || now - this.#shownAt < (io.stdoutIsTerminal ? redrawMs : lineMs)) return;
    this.#shownAt = now;
    const text = typeof line === 'string' ? line : line();
    this.#isDrawn = io.stdoutIsTerminal;
    io.writeError(this.#isDrawn ? `\r${text}\u001B[K` : `${text}\n`);
  }

  /** Erases the line, so that other text can follow. */
  clear(): void {
    if (this.#isDrawn) this.#context.io.writeError('\r\u001B[K');
    this.#isDrawn = false;
  }
}
