/** A client in a child process that executes one command at a time. Disposing it kills the process. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Client } from '../case.ts';
import { startClient } from '../client-process.ts';
import type { Target } from '../client-process.ts';
import type { Command, Reply } from './command.ts';

export class InteractiveClient implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string, undefined>;
  readonly #exited: Promise<unknown>;
  #errors = '';

  constructor(client: Client, target: Target) {
    this.#child = startClient(client, 'dialogue', target);
    this.#exited = once(this.#child, 'close');
    if (this.#child.stdout === null) throw new Error('the client has no stdout');
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#errors += text;
    });
  }

  /** The client's stderr so far. Deno logs its retries there. */
  get errors(): string {
    return this.#errors;
  }

  /** Sends a command and returns the reply. Throws if the process exits first. */
  async send(command: Command): Promise<Reply> {
    this.#child.stdin?.write(`${JSON.stringify(command)}\n`);
    const line = await this.#lines.next();
    if (line.done === true) throw new Error(`the client exited: ${this.#errors}`);
    return JSON.parse(line.value) as Reply;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited;
  }
}
