/** Spawns, controls and stops one process of a local cluster. */
import { spawn } from 'node:child_process';
import type { ChildProcess, Serializable } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { pauseMessage, wakeDescriptor } from './routes.ts';

/** The compiled tree: the one that holds this file, or dist/ when tests run this file from source. */
export const buildRoot = join(
  import.meta.dirname,
  '../..',
  import.meta.url.endsWith('.ts') ? 'dist' : '',
);
export const kvorumProgram = join(buildRoot, 'bundle', 'kvorum.js');

/** Returns the command of the unpacked archive, if this build is in one. */
export function findArchiveLauncher(): string | undefined {
  const path = join(buildRoot, '..', 'bin', 'kvorum');
  return existsSync(path) ? path : undefined;
}

/**
 * Marks the nodes of a local cluster, such as that of `kvorum up`, whose token file does not close the gRPC port. It is
 * no setting, so that no node's configuration turns that protection off.
 */
export const localClusterVariable = 'STARTED_BY_KVORUM';

/** Supervisors talk to their nodes in clear text, even where the environment names a certificate for other nodes. */
const withoutTls = { KVORUM_TLS_CERT: undefined, KVORUM_TLS_KEY: undefined };

export type ProcessExit = {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Why the process could not be spawned. */
  readonly reason?: string;
};

/**
 * A node under a supervisor. Its output is appended to `logPath`, so it never blocks on a pipe. It has an IPC channel and stops when that
 * closes, so it cannot outlive a killed supervisor. It runs in its own session, so Ctrl-C in the terminal reaches only the supervisor.
 */
type Supervised = {
  readonly kind: 'supervised';
  readonly logPath: string;
  readonly onMessage?: (message: Serializable) => void;
};

type ProcessOptions = (
  | Supervised
  /** Passes stdout and stderr to `onOutput`. The exit is reported only after all output. */
  | { readonly kind: 'captured'; readonly cwd: string; readonly onOutput: (text: string) => void }
  /** Passes each line of stderr to `onErrorLine`, and discards stdout. */
  | { readonly kind: 'attached'; readonly onErrorLine?: (line: string) => void }
) & {
  /** Changes to the inherited environment. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  /** Called once, and never before the constructor returns. */
  readonly onExit?: (exit: ProcessExit) => void;
};

/** Returns the command line that runs `kvorum`, or another `program`, on this Node.js. */
export function nodeCommand(
  args: readonly string[],
  options: {
    readonly runtime?: string | undefined;
    readonly program?: string | undefined;
    readonly nodeArgs?: readonly string[] | undefined;
  } = {},
): readonly string[] {
  const { runtime = process.execPath, program = kvorumProgram, nodeArgs = [] } = options;
  return [runtime, ...nodeArgs, program, ...args];
}

export class LocalProcess {
  readonly exited: Promise<ProcessExit>;
  readonly #child: ChildProcess;
  readonly #wake: Writable | undefined;
  #exit: ProcessExit | undefined;

  /** Spawns `command`. Throws if the log cannot be opened; a failed spawn is reported as an exit. */
  constructor(command: readonly string[], options: ProcessOptions) {
    const child = spawnChild(command, options);
    this.#child = child;
    // A spawn that ran out of descriptors has no `stdio`.
    const wake = child.pid === undefined ? undefined : child.stdio[wakeDescriptor];
    // A write fails if the process has exited, which is reported below.
    this.#wake = wake instanceof Writable ? wake.on('error', () => undefined) : undefined;
    this.exited = new Promise((resolve) => {
      const end = (exit: ProcessExit): void => {
        if (this.#exit !== undefined) return;
        this.#exit = exit;
        resolve(exit);
        options.onExit?.(exit);
      };
      const onEnd = (code: number | null, signal: NodeJS.Signals | null): void =>
        end({ code, signal });
      if (options.kind === 'captured') child.once('close', onEnd);
      else child.once('exit', onEnd);
      child.on('error', ({ message }) => {
        // With a pid, a signal or the channel failed, and the exit is still to come.
        if (child.pid === undefined) end({ code: null, signal: null, reason: message });
      });
    });
  }

  /** Undefined if the spawn failed. */
  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Undefined while the process runs. */
  get exit(): ProcessExit | undefined {
    return this.#exit;
  }

  /** Does nothing after the exit. */
  signal(signal: NodeJS.Signals): void {
    if (this.#exit === undefined && this.pid !== undefined) this.#child.kill(signal);
  }

  /** Sends a message over the IPC channel, or drops it if the channel is closed. */
  send(message: Serializable): void {
    if (this.#child.connected) this.#child.send(message, () => undefined);
  }

  /** Freezes a node that was started with `launchWithRoutes`. Windows has no signal for that, nor for a graceful stop. */
  pause(): void {
    this.send(pauseMessage);
  }

  /** Ends one `pause`. */
  resume(): void {
    this.#wake?.write('.');
  }

  /** Closes a supervised node's channel, as the end of its supervisor would. The node stops gracefully, even if it is paused. */
  dismiss(): void {
    this.#wake?.end();
    if (this.#child.connected) this.#child.disconnect();
  }

  /** Sends `signal` and waits for the exit. */
  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<ProcessExit> {
    // A paused process handles SIGTERM only after it resumes.
    if (signal === 'SIGTERM' && process.platform !== 'win32') this.signal('SIGCONT');
    this.signal(signal);
    return await this.exited;
  }
}

function spawnChild(
  [file = '', ...args]: readonly string[],
  options: ProcessOptions,
): ChildProcess {
  // oxlint-disable-next-line node/no-process-env -- the child inherits it
  const env = { ...process.env, [localClusterVariable]: '1', ...options.environment };
  if (options.kind === 'attached') {
    const child = spawn(file, args, { env, stdio: ['ignore', 'ignore', 'pipe'] });
    let partial = '';
    const onText = (text: string): void => {
      const lines = `${partial}${text}`.split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) options.onErrorLine?.(line);
    };
    child.stderr.setEncoding('utf8').on('data', onText);
    child.stderr.on('end', () => onText(partial === '' ? '' : '\n'));
    return child;
  }
  if (options.kind === 'captured') {
    const child = spawn(file, args, { cwd: options.cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    child.stdout.setEncoding('utf8').on('data', options.onOutput);
    child.stderr.setEncoding('utf8').on('data', options.onOutput);
    return child;
  }
  const log = openSync(options.logPath, 'a');
  try {
    const child = spawn(file, args, {
      env: { ...env, ...withoutTls, ...options.environment },
      stdio: ['ignore', log, log, 'ipc', 'pipe'],
      detached: true,
      windowsHide: true,
    });
    // Without a listener, Node.js would queue the messages forever.
    return child.on('message', (message) => options.onMessage?.(message));
  } finally {
    closeSync(log);
  }
}
