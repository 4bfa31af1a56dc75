/** Runs third-party programs, which a developer's machine may lack. */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';

const msMax = 60_000;

/** Returns whether to skip tests because the Debian `packages` are missing. Throws in CI, which installs them. */
export function isMissing(packages: string, command: string, args: readonly string[]): boolean {
  const isThere = spawnSync(command, args).status === 0;
  if (!isThere && process.env['CI'] !== undefined) throw new Error(`install ${packages}`);
  return !isThere;
}

export type Output = { readonly stdout: Buffer; readonly stderr: string };

/** Runs a tool with `input` on stdin. If it fails, the error contains its output. */
export async function run(
  command: string,
  args: readonly string[],
  options: {
    readonly input?: Uint8Array | string;
    readonly environment?: Readonly<Record<string, string>>;
  } = {},
): Promise<Output> {
  const running = promisify(execFile)(command, args, {
    encoding: 'buffer',
    // Inherits only PATH, so that settings such as a proxy do not apply.
    env: { PATH: process.env['PATH'], ...options.environment },
    maxBuffer: 64 * 1024 * 1024,
    timeout: msMax,
  });
  // Ignores EPIPE: a tool that exits without reading its input reports its own error.
  running.child.stdin?.on('error', () => undefined).end(options.input);
  const { stdout, stderr } = await running;
  return { stdout, stderr: stderr.toString() };
}
