/** A client that runs the failover workload in a child process, and the records it has printed. */
import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Client } from '../case.ts';
import { startClient } from '../client-process.ts';
import type { Target } from '../client-process.ts';
import { isWatch, operationKinds } from './operation.ts';
import type { OperationKind, OperationRecord } from './operation.ts';

/** How long the client may take to exit after its stdin closes. */
const stopMsMax = 60_000;
const errorCharactersKept = 4000;

export class RunningClient {
  readonly client: Client;
  readonly records: OperationRecord[] = [];
  readonly #child: ChildProcess;
  readonly #exited: Promise<number | null>;
  #exitCode: number | null | undefined;
  #errors = '';

  constructor(client: Client, target: Target) {
    this.client = client;
    this.#child = startClient(client, 'failover', target);
    if (this.#child.stdout === null) throw new Error('the client has no stdout');
    createInterface(this.#child.stdout).on('line', (line) => {
      this.records.push(JSON.parse(line) as OperationRecord);
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#errors = (this.#errors + text).slice(-errorCharactersKept);
    });
    this.#exited = new Promise((resolve, reject) => {
      this.#child.once('error', reject);
      this.#child.once('close', (code) => {
        this.#exitCode = code;
        resolve(code);
      });
    });
  }

  /** The operations that this client runs. Deno rejects enqueue over KV Connect. */
  get kinds(): readonly OperationKind[] {
    return operationKinds.filter((kind) => this.client === 'npm' || kind !== 'enqueue');
  }

  /** Counts the successful operations that began at or after `sinceMs` (wall-clock time). */
  successesSince(sinceMs: number, kind: OperationKind): number {
    return this.records.filter(
      (record) => record.kind === kind && record.beginMs >= sinceMs && record.error === undefined,
    ).length;
  }

  /** Returns the last values delivered by each watch among `kinds`. */
  lastWatched(kinds: readonly OperationKind[]): readonly (readonly (number | null)[])[] {
    return kinds
      .filter(isWatch)
      .map((kind) => this.records.findLast((it) => it.kind === kind && it.values)?.values ?? []);
  }

  /** Throws if the process has exited. */
  requireRunning(): void {
    if (this.#exitCode === undefined) return;
    throw new Error(`${this.client} exited with ${this.#exitCode}: ${this.#errors}`);
  }

  /** Closes stdin and waits for the client to finish its operations. Throws unless it exits with code 0. */
  async stop(): Promise<void> {
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), stopMsMax);
    this.#child.stdin?.end();
    const code = await this.#exited;
    clearTimeout(timer);
    if (code !== 0) throw new Error(`${this.client} exited with ${code}: ${this.#errors}`);
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited;
  }
}
