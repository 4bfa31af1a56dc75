import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { program, waitFor } from './cluster-process.ts';

/** A command whose three standard streams are one terminal, provided by util-linux's `script`. */
export class TerminalProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly exitCode: Promise<number | null>;
  output = '';
  #pressedAt = 0;

  constructor(
    args: readonly string[],
    environment: Readonly<Record<string, string>> = {},
    cwd?: string,
  ) {
    const command = [process.execPath, program, ...args].map((word) => `'${word}'`).join(' ');
    this.#child = spawn('script', ['-q', '-f', '-e', '-c', command, '/dev/null'], {
      cwd,
      env: { ...environment, PATH: '/usr/bin:/bin', TERM: 'xterm' },
    });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text.replaceAll('\r', '');
      });
    }
    this.exitCode = new Promise((resolve, reject) => {
      this.#child.once('error', reject);
      this.#child.once('close', resolve);
    });
  }

  press(keys: string): void {
    this.#pressedAt = this.output.length;
    this.#child.stdin.write(keys);
  }

  /** Waits for `text` in the output since the last key press. */
  async sees(text: string | RegExp): Promise<void> {
    await waitFor(`${String(text)} in\n${this.output}`, () => {
      const shown = this.output.slice(this.#pressedAt);
      return (typeof text === 'string' ? shown.includes(text) : text.test(shown)) || undefined;
    });
  }
}
