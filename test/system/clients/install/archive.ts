/** Builds the archive from the existing build, with the Node.js in `PATH` that conda or nodejs.org provided. */
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { root } from '../client-process.ts';

const run = promisify(execFile);
// oxlint-disable-next-line node/no-process-env -- TEST_ARCHIVE names a finished archive to test instead.
const { PATH = '', TEST_ARCHIVE } = process.env;

export const archiveScript = join(root, 'scripts/archive.mjs');

/** CI puts the runtime that is shipped first. */
export function findRuntime(): string {
  const prefix = PATH.split(delimiter)
    .filter((folder) => existsSync(join(folder, 'node')))
    .map((folder) => join(folder, '..'))
    .find((folder) => ['conda-meta', 'LICENSE'].some((name) => existsSync(join(folder, name))));
  if (prefix === undefined)
    throw new Error('add the bin folder of a Node.js from conda-forge or nodejs.org to PATH');
  return prefix;
}

/** Returns the archive's path. Its checksum is beside it. */
export async function buildArchive(destination: string): Promise<string> {
  if (TEST_ARCHIVE === undefined) {
    const args = [archiveScript, '--node', findRuntime(), '--out', destination];
    return (await run(process.execPath, args)).stdout.trim();
  }
  const path = join(destination, basename(TEST_ARCHIVE));
  for (const suffix of ['', '.sha256']) copyFileSync(TEST_ARCHIVE + suffix, path + suffix);
  return path;
}

/** Returns the folder that has bin/kvorum. */
export async function unpackArchive(destination: string): Promise<string> {
  const archive = await buildArchive(destination);
  await run('tar', ['-xzf', archive, '-C', destination]);
  return archive.replace(/\.tar\.gz$/, '');
}
