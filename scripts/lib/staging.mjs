import { mkdtempDisposableSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** Runs a command's work with a temporary folder, and prints a failure without its stack. */
export async function withStaging(work) {
  using staging = mkdtempDisposableSync(join(tmpdir(), 'kvorum-staging-'));
  try {
    await work(staging.path);
  } catch (error) {
    console.error(`error: ${error.message}`);
    process.exitCode = 1;
  }
}

/** Resolves a path that the user typed. Shells of Windows leave `~` as it is. */
export function typedPath(path) {
  return resolve(path.replace(/^~(?=$|[\\/])/, () => homedir()));
}
