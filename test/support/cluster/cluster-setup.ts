/** Builds the program once before the process tests, however many Vitest projects need it. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** An environment variable, because projects share the process but not their modules. */
const mark = 'TESTS_HAVE_BUILT';

export function setup(): void {
  const options = { cwd: join(import.meta.dirname, '../../..'), stdio: 'inherit' } as const;
  if (process.env[mark] === undefined) execFileSync('npm', ['run', '--silent', 'build'], options);
  // A build does not include the programs that tests start.
  if (process.env[mark] !== 'all') execFileSync('npx', ['tsc', '-p', 'tsconfig.dev.json'], options);
  process.env[mark] = 'all';
}
