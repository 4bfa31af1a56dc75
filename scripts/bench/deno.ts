/** Runs programs that print their measurements as JSON, under Deno or Node.js. */
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';

/** Returns the path of the Deno that is a development dependency. */
function findDeno(): string {
  const installer: unknown = createRequire(import.meta.url)('deno/install_api.cjs');
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the package has no types
  return (installer as { runInstall(): string }).runInstall();
}

type Environment = Readonly<Record<string, string>>;

export async function runProgram<T>(command: readonly string[], env: Environment): Promise<T> {
  const [file = '', ...args] = command;
  const { stdout } = await promisify(execFile)(file, args, { env, maxBuffer: 256 * 1024 * 1024 });
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the caller knows its program
  return JSON.parse(stdout) as T;
}

export const denoEnv = { DENO_NO_UPDATE_CHECK: '1' };

export function denoCommand(): readonly string[] {
  return [findDeno(), 'run', '-A', '--unstable-kv', '--no-lock'];
}

export async function runDeno<T>(args: readonly string[], env: Environment): Promise<T> {
  return await runProgram<T>([...denoCommand(), ...args], { ...denoEnv, ...env });
}
