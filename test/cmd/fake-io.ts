/** An in-memory `CommandIo` that records output, with files, input and signals set by the test. */
import { BrokenPipeError, UsageError } from '../../cmd/common/errors.ts';
import type { CommandIo } from '../../cmd/common/command-io.ts';

export class FakeIo implements CommandIo {
  environment: Readonly<Record<string, string | undefined>> = {};
  stdoutIsTerminal = false;
  stdoutColumns: number | undefined;
  stdinIsTerminal = false;
  /** Contents by path. */
  readonly files = new Map<string, string>();
  stdin = '';
  /** The response to every prompt. */
  typed = '';
  readonly questions: string[] = [];
  stderr = '';
  readonly #printed: Uint8Array[] = [];
  readonly #listeners = new Set<() => void>();
  #readerIsGone = false;

  get stdout(): string {
    return Buffer.from(this.stdoutBytes).toString('utf8');
  }

  get stdoutBytes(): Uint8Array {
    return Buffer.concat(this.#printed);
  }

  /** Simulates a closed stdout. */
  breakPipe(): void {
    this.#readerIsGone = true;
  }

  /** Simulates Ctrl-C. */
  interrupt(): void {
    for (const listener of this.#listeners) listener();
  }

  get interruptListeners(): number {
    return this.#listeners.size;
  }

  async writeOut(text: string | Uint8Array): Promise<void> {
    if (this.#readerIsGone) throw new BrokenPipeError('stdout is closed');
    this.#printed.push(Buffer.from(text));
    await Promise.resolve();
  }

  writeError(text: string): void {
    this.stderr += text;
  }

  async ask(question: string): Promise<string> {
    this.questions.push(question);
    return await Promise.resolve(this.typed);
  }

  /** The commands run, with their input. They exit with `exitCodes` in order, then with 0. */
  readonly commands: string[] = [];
  exitCodes: number[] = [];
  /** If set, supplies the exit code instead, to simulate a slow command. */
  onShell: (() => Promise<number>) | undefined;

  async runShell(command: string, { input }: { readonly input: Uint8Array }): Promise<number> {
    this.commands.push(`${command} < ${Buffer.from(input).toString().trim()}`);
    if (this.onShell !== undefined) return await this.onShell();
    return await Promise.resolve(this.exitCodes.shift() ?? 0);
  }

  /** Hosts at which nothing listens. */
  readonly deadHosts = new Set<string>();

  async canConnect({ host }: { readonly host: string }): Promise<boolean> {
    return await Promise.resolve(!this.deadHosts.has(host));
  }

  onInterrupt(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  async readFile(path: string): Promise<Uint8Array> {
    const content = this.files.get(path);
    if (content === undefined) throw new UsageError(`${path} can't be read: no such file`);
    return await Promise.resolve(Buffer.from(content));
  }

  async *streamStdin(): AsyncGenerator<Uint8Array> {
    yield await this.readStdin();
  }

  async readStdin(): Promise<Uint8Array> {
    return await Promise.resolve(Buffer.from(this.stdin));
  }
}
