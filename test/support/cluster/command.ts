/** Runs the compiled `kvorum` command. The process inherits no environment variable. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { program } from './cluster-process.ts';

/** Rejects if the command fails. The error has `code`, `stdout` and `stderr`. */
export async function runKvorum(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const running = promisify(execFile)(process.execPath, [program, ...args], { env });
  running.child.stdin?.end();
  return await running;
}

/** Also resolves if the command fails. After a signal, `code` is null. */
export async function tryKvorum(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const { code = 0, stdout, stderr } = await runKvorum(args, env).catch((error) => error);
  return { code, stdout, stderr };
}
