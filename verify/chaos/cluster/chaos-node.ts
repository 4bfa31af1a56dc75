/**
 * One machine of a chaos run. Its node is the unmodified program, which can be killed, paused, and given disk and clock
 * faults.
 */
import { appendFileSync, closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { LocalProcess, nodeCommand } from '../../../tools/launcher/index.ts';
import type { ProcessExit } from '../../../tools/launcher/index.ts';
import { noFaults, powerOff, setupVariable } from './conditions.ts';
import type { Conditions, HarnessSetup, HealthReport } from './conditions.ts';
import { findBug } from './find-bug.ts';
import { logLines } from '../../../base/pinned-messages.ts';

/** Delay before a node that exited on its own is restarted, as by a service manager. */
const restartMs = 500;
/** On overloaded cores a start takes 5 s. */
const startMsMax = 20_000;
/** Covers two slow starts. After it a node counts toward a majority even without its snapshot, so that a stuck install is noticed. */
const installMsMax = 2 * startMsMax;
/** Logged by storage/kv/state-machine.ts. */
export const installedMessage = `"${logLines.snapshotInstalled}"`;
/** A process that has not handled `powerOff` by then is killed, and keeps its unsynced writes. */
const powerOffMsMax = 2000;
/** The exit code of a node that found corruption (cmd/exit-codes.ts). */
const corruptionCode = 9;

/** An exit that the run did not request, or that differs from the requested one. */
type UnexpectedExit = {
  readonly how: string;
  /** The node found corruption, which a restart does not repair. */
  readonly isDamaged: boolean;
  readonly bug: string | undefined;
};

export type ChaosNodeOptions = {
  /** The machine's name. */
  readonly name: string;
  /** Holds the logs of the machine's nodes. */
  readonly directory: string;
  readonly redirects: HarnessSetup['redirects'];
  /** Options for Node.js itself. */
  readonly nodeArgs?: readonly string[];
  readonly onHealth: (health: HealthReport & { readonly node: string }) => void;
  readonly onUnexpectedExit: (node: string, ended: UnexpectedExit) => void;
};

export class ChaosNode {
  readonly name: string;
  readonly #options: ChaosNodeOptions;
  #program: { readonly name: string; readonly args: readonly string[] } | undefined;
  #conditions = noFaults;
  #child: LocalProcess | undefined;
  /** Every disk error that was injected into the current process. */
  #diskErrors = new Set<Conditions['diskError']>();
  #endCount = 0;
  /** False while the node should stay down. */
  #shouldRun = false;
  /** The signal that the run sent to end the process. */
  #sentSignal: 'SIGKILL' | 'SIGTERM' | undefined;
  #restart: NodeJS.Timeout | undefined;
  #isPaused = false;
  #startedAtMs = 0;
  #hasServed = false;
  #awaitedInstall: { readonly readLog: () => string; readonly deadline: number } | undefined;

  constructor(options: ChaosNodeOptions) {
    this.name = options.name;
    this.#options = options;
  }

  /** The name of the current node, which changes when the disk is replaced. */
  get nodeName(): string {
    return this.#program?.name ?? this.name;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /** How many processes have exited on this machine. */
  get endCount(): number {
    return this.#endCount;
  }

  /** Returns a function that reads what the node has logged since this call. Requires `begin`. */
  logFromNow(): () => string {
    const path = this.#logPath;
    const start = statSync(path).size;
    return () => {
      const file = openSync(path, 'r');
      const bytes = Buffer.alloc(fstatSync(file).size - start);
      readSync(file, bytes, 0, bytes.length, start);
      closeSync(file);
      return bytes.toString();
    };
  }

  appendToLog(line: string): void {
    appendFileSync(this.#logPath, `${line}\n`);
  }

  get dataDirectory(): string {
    return join(this.#options.directory, this.nodeName);
  }

  get #logPath(): string {
    return join(this.#options.directory, `${this.nodeName}.log`);
  }

  /** Whether the faults let the node write to its log, however slowly. */
  get canWrite(): boolean {
    return this.isRunning && !this.#isPaused && !this.#conditions.isDiskHung;
  }

  /**
   * Whether the node counts toward a majority: it can write, is not stopping or awaiting a snapshot, and has served or had
   * time to start.
   */
  get isActive(): boolean {
    if (!this.canWrite || this.#sentSignal !== undefined) return false;
    if (this.#isAwaitingSnapshot) return false;
    return this.#hasServed || performance.now() - this.#startedAtMs > startMsMax;
  }

  /** Declares that the node needs a snapshot. It cannot acknowledge entries until it has installed one, so it is no part of a majority. */
  expectSnapshot(): void {
    const deadline = performance.now() + installMsMax;
    this.#awaitedInstall = { readLog: this.logFromNow(), deadline };
  }

  /** Ends the wait for a snapshot: a node can be killed between installing one and logging that. */
  onCaughtUp(): void {
    this.#awaitedInstall = undefined;
  }

  get #isAwaitingSnapshot(): boolean {
    const install = this.#awaitedInstall;
    if (install === undefined || performance.now() > install.deadline) return false;
    return !install.readLog().includes(installedMessage);
  }

  /** Records that the node has responded to a request. */
  onResponse(): void {
    this.#hasServed = this.isRunning;
  }

  /** Starts the node `name` with these arguments of `kvorum`. The machine's previous node must have exited. */
  begin(name: string, args: readonly string[]): void {
    this.#program = { name, args };
    this.start();
  }

  start(): void {
    this.#shouldRun = true;
    if (this.#child !== undefined || this.#program === undefined) return;
    const { redirects, onHealth } = this.#options;
    // Creates the log, so that `logFromNow` finds it.
    appendFileSync(this.#logPath, '');
    const readLog = this.logFromNow();
    const setup: HarnessSetup = { redirects, conditions: this.#conditions };
    const nodeArgs = [
      ...(this.#options.nodeArgs ?? []),
      '--import',
      pathToFileURL(join(import.meta.dirname, 'harness.js')).href,
    ];
    this.#child = new LocalProcess(nodeCommand(this.#program.args, { nodeArgs }), {
      kind: 'supervised',
      logPath: this.#logPath,
      environment: { [setupVariable]: JSON.stringify(setup) },
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- sent by harness.ts
      onMessage: (message) => onHealth({ node: this.name, ...(message as HealthReport) }),
      onExit: (exit) => this.#onExit(exit, readLog()),
    });
    this.#diskErrors = new Set([this.#conditions.diskError]);
    this.#sentSignal = undefined;
    this.#startedAtMs = performance.now();
    this.#hasServed = false;
    this.#isPaused = false;
  }

  #onExit({ code, signal }: ProcessExit, log: string): void {
    this.#child = undefined;
    this.#endCount += 1;
    const bug = findBug(log, {
      code,
      signal,
      sentSignal: this.#sentSignal,
      diskErrors: this.#diskErrors,
    });
    const isDamaged = code === corruptionCode;
    if (this.#shouldRun || isDamaged || bug !== undefined) {
      const how = `${this.name} ended with ${signal ?? code}${bug === undefined ? '' : `: ${bug}`}`;
      this.#options.onUnexpectedExit(this.name, { how, isDamaged, bug });
    }
    if (!this.#shouldRun) return;
    this.#restart = setTimeout(() => this.#shouldRun && this.start(), restartMs);
  }

  /** Sets the disk and clock faults. They survive restarts. */
  set conditions(conditions: Partial<Conditions>) {
    this.#conditions = { ...this.#conditions, ...conditions };
    this.#diskErrors.add(this.#conditions.diskError);
    // A node that is exiting gets them at its next start.
    this.#child?.send(this.#conditions);
  }

  /** Freezes the process until `resume`. Its connections stay open and its clocks keep running. */
  pause(): void {
    this.#isPaused = true;
    this.#child?.signal('SIGSTOP');
  }

  resume(): void {
    this.#isPaused = false;
    this.#child?.signal('SIGCONT');
  }

  /** Crashes the node and waits for the exit. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** Like `kill`, but also discards unsynced writes. */
  async cutPower(): Promise<void> {
    await this.#end(powerOff);
  }

  /** Stops the node gracefully. */
  async stop(): Promise<void> {
    await this.#end('SIGTERM');
  }

  async #end(how: 'SIGKILL' | 'SIGTERM' | typeof powerOff): Promise<void> {
    this.#shouldRun = false;
    clearTimeout(this.#restart);
    const child = this.#child;
    if (child === undefined) return;
    this.#sentSignal = how === powerOff ? 'SIGKILL' : how;
    child.signal('SIGCONT');
    if (how === powerOff) {
      child.send(powerOff);
      setTimeout(() => child.signal('SIGKILL'), powerOffMsMax).unref();
    } else child.signal(how);
    await child.exited;
  }
}
