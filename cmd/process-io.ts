/** `CommandIo` backed by this process's streams, signals and files. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { open, stat } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { isatty } from 'node:tty';
import { briefReasonOf, codeOf } from '../base/errors.ts';
import { askLine } from './ask-line.ts';
import { BrokenPipeError, CommandError, UsageError } from './common/errors.ts';
import type { CommandIo } from './common/command-io.ts';
import { exitCodes } from './exit-codes.ts';
import { isJournal, withPriority } from './journal.ts';
import type { Address } from './input/address.ts';
import { expandHome } from './input/path.ts';
import type { FileInput } from './input/text.ts';

const connectTimeoutMs = 2000;
const isWindows = process.platform === 'win32';

export class ProcessIo implements CommandIo {
  // oxlint-disable-next-line node/no-process-env -- the one place that reads the environment
  readonly environment = process.env;
  readonly stdoutIsTerminal = process.stdout.isTTY;
  readonly stdinIsTerminal = process.stdin.isTTY;
  readonly stderrIsJournal = isJournal(this.environment);
  /** Process ids of the running shells. Each leads its own process group, except on Windows. */
  readonly #shells = new Set<number>();
  #interrupts: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'];

  constructor() {
    // The write callback reports a failure. Without a listener, the event would crash the process.
    process.stdout.on('error', () => undefined);
    process.stderr.on('error', () => undefined);
    // Without a listener, this signal opens Node.js's debugger, which asks for no credential.
    if (!isWindows) process.on('SIGUSR1', () => undefined);
    // The S3 client would warn on stderr that its future releases need a newer Node.js. Ours is pinned.
    this.environment['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  }

  get stdoutColumns(): number | undefined {
    return process.stdout.columns || undefined;
  }

  async writeOut(text: string | Uint8Array): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      process.stdout.write(text, (error) => {
        if (error === undefined || error === null) resolve();
        else reject(isBrokenPipe(error) ? new BrokenPipeError('stdout is closed') : error);
      });
    });
  }

  writeError(text: string): void {
    process.stderr.write(this.stderrIsJournal ? withPriority(text) : text);
  }

  async ask(question: string, { isSecret = false } = {}): Promise<string> {
    return await askLine(question, {
      isSecret,
      input: process.stdin,
      output: process.stderr,
      onInterrupt: interrupt,
    });
  }

  async runShell(
    command: string,
    options: { readonly input: Uint8Array; readonly environment: Readonly<Record<string, string>> },
  ): Promise<number> {
    const child = spawn(command, {
      shell: true,
      stdio: ['pipe', 'inherit', 'inherit'],
      env: { ...this.environment, ...options.environment },
      // Its own process group shields it from Ctrl-C, so that work in progress can finish. On Windows, it would lose the console.
      detached: !isWindows,
    });
    const { pid } = child;
    if (pid !== undefined) this.#track(pid);
    // The command may exit without reading its input.
    child.stdin.on('error', () => undefined);
    child.stdin.end(options.input);
    try {
      return await new Promise((resolve, reject) => {
        child.once('error', reject);
        child.once('close', (code) => resolve(code ?? 128));
      });
    } finally {
      if (pid !== undefined) this.#untrack(pid);
    }
  }

  #track(pid: number): void {
    if (this.#shells.size === 0) process.on('exit', this.#killShells);
    this.#shells.add(pid);
  }

  #untrack(pid: number): void {
    this.#shells.delete(pid);
    if (this.#shells.size === 0) process.off('exit', this.#killShells);
  }

  readonly #killShells = (): void => {
    for (const pid of this.#shells) {
      try {
        if (isWindows) {
          const taskkill = join(this.environment['SystemRoot'] ?? '', 'System32', 'taskkill.exe');
          spawnSync(taskkill, ['/pid', `${pid}`, '/t', '/f'], { stdio: 'ignore' });
        } else process.kill(-pid, 'SIGTERM');
      } catch {
        // The shell has already exited.
      }
    }
  };

  /** For a server: from now on, the signals with which tools ask for a reload do nothing, except the hangup of a terminal. */
  ignoreReloads(): void {
    if (isWindows) return;
    const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
    if (!hasTerminal) this.#interrupts = this.#interrupts.filter((signal) => signal !== 'SIGHUP');
    for (const signal of ['SIGHUP', 'SIGUSR2']) process.on(signal, () => undefined);
  }

  onInterrupt(listener: () => void): () => void {
    const signals = this.#interrupts;
    for (const signal of signals) process.on(signal, listener);
    return () => {
      for (const signal of signals) process.off(signal, listener);
    };
  }

  async canConnect(address: Address): Promise<boolean> {
    const socket = connect(address);
    try {
      await once(socket, 'connect', { signal: AbortSignal.timeout(connectTimeoutMs) });
      return true;
    } catch {
      return false;
    } finally {
      socket.destroy();
    }
  }

  async readFile(path: string, bytesMax: number): Promise<Uint8Array> {
    return await readBoundedFile(path, bytesMax);
  }

  streamStdin(): AsyncIterable<Uint8Array> {
    return process.stdin;
  }

  /** True if a command has read standard input to its end, and found nothing. */
  get wasStdinEmpty(): boolean {
    return !this.stdinIsTerminal && process.stdin.readableEnded && !process.stdin.readableDidRead;
  }

  async readStdin(bytesMax: number): Promise<Uint8Array> {
    return await collect(process.stdin, bytesMax, 'standard input');
  }
}

/** Acts like Ctrl-C. On Windows, a signal that a program sends ends the process without calling a listener. */
export function interrupt(): void {
  if (!process.emit('SIGINT', 'SIGINT')) process.kill(process.pid, 'SIGINT');
}

/** Throws `UsageError` if the file cannot be read, and `CommandError` if it is larger than `bytesMax`. */
async function readBoundedFile(path: string, bytesMax: number): Promise<Uint8Array> {
  try {
    await using file = await open(expandHome(path), 'r');
    const stream = file.createReadStream({ end: bytesMax, autoClose: false });
    return await collect(stream, bytesMax, path);
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw new UsageError(`${path} can't be read: ${briefReasonOf(error)}`, { cause: error });
  }
}

/** Reads a file again. Opening a pipe whose writer has left would block one of the threads that serve the disk. */
export const reloadInput: FileInput = {
  readFile: async (path, bytesMax) => {
    const found = await stat(expandHome(path)).catch(() => undefined);
    if (found?.isFile() === false)
      throw new UsageError(`${path} is not a regular file, so it is read only at the start`);
    return await readBoundedFile(path, bytesMax);
  },
};

async function collect(
  source: AsyncIterable<unknown>,
  bytesMax: number,
  name: string,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of source) {
    if (!(chunk instanceof Uint8Array)) continue;
    size += chunk.length;
    if (size > bytesMax) {
      throw new CommandError(`${name} exceeds the limit of ${bytesMax} bytes`, {
        exitCode: exitCodes.limit,
        code: 'TOO_LARGE',
      });
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function isBrokenPipe(error: Error): boolean {
  return codeOf(error) === 'EPIPE';
}
