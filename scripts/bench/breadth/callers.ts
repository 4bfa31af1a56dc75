/** The processes that run the workloads. */
import { spawn } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { bunEnv, findBun } from '../../../test/support/runtimes.ts';
import { denoCommand, denoEnv } from '../deno.ts';
import type { Run, Setup } from './caller-main.ts';
import type { Runtime } from './interfaces.ts';

const commands: Readonly<Record<Runtime, () => readonly string[]>> = {
  node: () => [process.execPath],
  deno: denoCommand,
  bun: () => [findBun(), '--no-install'],
};

export class Caller {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;
  readonly #exited: Promise<unknown>;
  readonly #label: string;

  constructor(runtime: Runtime, setup: Setup) {
    const [file = '', ...flags] = commands[runtime]();
    const args = [...flags, join(import.meta.dirname, 'caller-main.js'), JSON.stringify(setup)];
    const env = { ...denoEnv, ...bunEnv, DENO_KV_ACCESS_TOKEN: setup.token };
    this.#child = spawn(file, args, { env, stdio: ['pipe', 'pipe', 'inherit'] });
    this.#exited = once(this.#child, 'exit');
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    this.#label = `${setup.name} in ${runtime}`;
  }

  /** Returns the calls per second. */
  async run(run: Run): Promise<number> {
    this.#child.stdin.write(`${JSON.stringify(run)}\n`);
    const line = await this.#lines.next();
    if (line.done === true) throw new Error(`${this.#label} has failed in ${run.workload}`);
    return Number(line.value);
  }

  async close(): Promise<void> {
    this.#child.stdin.end();
    await this.#exited;
  }
}
