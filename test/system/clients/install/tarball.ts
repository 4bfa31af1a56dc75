/** Helpers that run npm and pack the package. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { root } from '../client-process.ts';

export async function npm(cwd: string, ...args: readonly string[]): Promise<string> {
  // With --prefer-offline, a cached list of versions may lack what a newer package depends on.
  const flags = ['--no-audit', '--no-fund'];
  const { stdout } = await promisify(execFile)('npm', [...args, ...flags], { cwd });
  return stdout.trim();
}

/** Packs the existing build, without rebuilding it under other running tests. Returns the tarball's path. */
export async function packBuild(destination: string): Promise<string> {
  const name = await npm(
    root,
    'pack',
    '--silent',
    '--ignore-scripts',
    '--pack-destination',
    destination,
  );
  return join(destination, name);
}
