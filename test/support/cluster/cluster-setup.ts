/** Brings `dist/` up to date before the tests that run it. */
import { execSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');
/** The last step of a build writes this file. */
const buildStamp = join(root, 'dist/.npmignore');
const devStamp = join(root, 'dist/test/.built');

function modifiedMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** True if a file at or below `paths` has changed since `stamp` was written. Tests and generated code are no inputs. */
function isStale(stamp: string, paths: readonly string[]): boolean {
  const builtMs = modifiedMs(stamp);
  const hasChanged = (path: string): boolean =>
    statSync(path).isDirectory()
      ? readdirSync(path).some((name) => name !== 'gen' && hasChanged(join(path, name)))
      : !path.endsWith('.test.ts') && modifiedMs(path) > builtMs;
  return paths.some(hasChanged);
}

function sourcePaths(): readonly string[] {
  const config = readFileSync(join(root, 'tsconfig.json'), 'utf8').replaceAll(/^ *\/\/.*/gm, '');
  const folders = JSON.parse(config).include.map((path) => path.split('/')[0]);
  return [...new Set([...folders, ...readdirSync(root).filter((name) => name.endsWith('.json'))])]
    .filter((name) => !['test', 'examples', 'vitest.config.ts'].includes(name))
    .map((name) => join(root, name));
}

export function setup(): void {
  const options = { cwd: root, stdio: 'inherit' } as const;
  // The stamps get this time, so that a file which is saved during a build counts as changed.
  const startedAt = new Date();
  if (isStale(buildStamp, sourcePaths())) {
    // On Windows, only a shell can start npm and npx.
    execSync('npm run --silent build', options);
    utimesSync(buildStamp, startedAt, startedAt);
  }
  // A build does not include the programs that tests start.
  if (!isStale(devStamp, [buildStamp, join(root, 'test')])) return;
  execSync('npx tsc -p tsconfig.dev.json', options);
  writeFileSync(devStamp, '');
  utimesSync(devStamp, startedAt, startedAt);
}
