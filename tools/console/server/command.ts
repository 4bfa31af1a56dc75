/** Runs `kvorum` in a process of its own, because a restore or an undo would keep the console's thread busy for minutes. */
import { spawn } from 'node:child_process';
import * as v from 'valibot';
import { interruptMessage } from '../../../base/pinned-messages.ts';
import { nodeCommand } from '../../launcher/index.ts';

const outputCharactersMax = 16 * 1024 * 1024;

/** What the console was started with, and the command needs too. */
export type BackupSettings = {
  /** Replaces the target of continuous backup. */
  readonly source?: string | undefined;
  readonly identityFiles?: readonly string[] | undefined;
  readonly caFile?: string | undefined;
  /** Has the `AWS_*` settings. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
};

type Connection = { readonly endpoints: readonly string[]; readonly token?: string | undefined };

export type CommandResult = { readonly json: unknown } | CommandFailure;

/** `isRefused`: the command says that it changed nothing. The other fields are those of its JSON error. */
export type CommandFailure = { readonly message: string; readonly isRefused: boolean } & Partial<
  Readonly<Record<'code' | 'reason' | 'time', string>>
>;

/** A command that reads backups. */
export type CommandCall = {
  readonly command: readonly string[];
  /** An option with a value has the form `--name=value`, so that no value can become an option. */
  readonly options: readonly string[];
  readonly operands?: readonly string[];
  /** The exit codes, besides 0, with which the command may print a result. */
  readonly resultCodes?: readonly number[];
};

/** Never rejects. */
export type RunCommand = (call: CommandCall, signal: AbortSignal) => Promise<CommandResult>;

const failure = v.object({
  error: v.object({
    message: v.string(),
    outcome: v.optional(v.string()),
    code: v.exactOptional(v.string()),
    reason: v.exactOptional(v.string()),
    time: v.exactOptional(v.string()),
  }),
});

export function commandRunner(
  { endpoints, token }: Connection,
  { identityFiles = [], caFile, environment }: BackupSettings,
): RunCommand {
  const env = {
    ...environment,
    // The token is the console's own, whatever the environment names.
    KVORUM_TOKEN_FILE: undefined,
    DENO_KV_ACCESS_TOKEN: token,
    KVORUM_TLS_CA: caFile,
  };
  const common = [
    '--output=json',
    '--quiet',
    `--endpoint=${endpoints.join(',')}`,
    ...identityFiles.map((path) => `--identity=${path}`),
  ];
  return async ({ command, options, operands = [], resultCodes = [] }, signal) => {
    const [node = '', ...args] = nodeCommand([
      ...command,
      ...common,
      ...options,
      '--',
      ...operands,
    ]);
    const child = spawn(node, args, { env, stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
    const printed = { stdout: '', stderr: '' };
    return await new Promise((resolve) => {
      const fail = ({ message }: Error): void => {
        signal.removeEventListener('abort', onAbort);
        resolve(explain(message, printed.stdout + printed.stderr));
      };
      const interrupt = (reason: string): void => {
        // On Windows, a signal would leave the command no time to clean up.
        if (child.connected) child.send(interruptMessage, () => undefined);
        fail(new Error(reason));
      };
      const onAbort = (): void => interrupt('the command was cancelled');
      for (const name of ['stdout', 'stderr'] as const) {
        child[name]?.setEncoding('utf8').on('data', (text: string) => {
          if (printed[name].length > outputCharactersMax) return;
          printed[name] += text;
          if (printed[name].length > outputCharactersMax) interrupt('the command printed too much');
        });
      }
      child.on('error', fail).once('close', (code, killedBy) => {
        const json = lastJsonOf(printed.stdout);
        const hasResult = code !== null && resultCodes.includes(code) && json !== undefined;
        if (code === 0 || hasResult) resolve({ json });
        fail(new Error(`the command ended with ${code ?? killedBy}: ${printed.stderr}`));
      });
      if (signal.aborted) onAbort();
      else signal.addEventListener('abort', onAbort);
    });
  };
}

function explain(reason: string, output: string): CommandResult {
  const parsed = v.safeParse(failure, lastJsonOf(output));
  if (!parsed.success) return { message: reason, isRefused: false };
  const { outcome, ...error } = parsed.output.error;
  return { ...error, isRefused: outcome !== 'unknown' };
}

/** Warnings may precede it. */
function lastJsonOf(output: string): unknown {
  try {
    return JSON.parse(output.slice(output.search(/^\{/m)));
  } catch {
    return undefined;
  }
}
