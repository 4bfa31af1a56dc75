/** A command's streams, terminal and environment. Tests replace them to run commands in-process. */
import type { Address } from '../input/address.ts';
import type { ValueInput } from '../kv/value-syntax.ts';

export interface CommandIo extends ValueInput {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly stdoutIsTerminal: boolean;
  /** The width of the terminal, if stdout is one and reports it. */
  readonly stdoutColumns: number | undefined;
  readonly stdinIsTerminal: boolean;
  /** For input that is too large for `readStdin`. */
  streamStdin(): AsyncIterable<Uint8Array>;
  /** Resolves once the text is written. Rejects with `BrokenPipeError` if the reader has closed the pipe. */
  writeOut(text: string | Uint8Array): Promise<void>;
  /** Never throws, because there is nowhere else to report a failure. */
  writeError(text: string): void;
  /** Prompts for a line; returns '' at the end of input. Requires a terminal, which does not show a secret. */
  ask(question: string, how?: { readonly isSecret?: boolean }): Promise<string>;
  /**
   * Runs `command` in a shell, with `input` on its stdin, `environment` added to its variables, and this process's
   * stdout and stderr. Resolves to its exit code, or 128 if a signal killed it. Ctrl-C in the terminal does not reach
   * the shell, and it does not outlive this process.
   */
  runShell(
    command: string,
    options: {
      readonly input: Uint8Array;
      readonly environment: Readonly<Record<string, string>>;
    },
  ): Promise<number>;
  /** True if a TCP connection to `address` opens soon. Sends nothing. */
  canConnect(address: Address): Promise<boolean>;
  /** Calls `listener` on every Ctrl-C or termination signal. Returns a function that removes the listener. */
  onInterrupt(listener: () => void): () => void;
}
