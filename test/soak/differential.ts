/** Runs the differential tester, a Deno program with its own options, from source. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { buildRoot } from '../../tools/launcher/index.ts';
import { delegateTo } from '../../scripts/lib/runner.ts';

const main = join(buildRoot, '../test/system/clients/differential/differential-main.ts');
const denoArgs = ['run', '-A', '--unstable-kv', '--no-remote', '--no-config', main];

export const { command } = delegateTo(() => {
  const args = [...denoArgs, ...process.argv.slice(2)];
  const { status, error } = spawnSync('deno', args, { stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
});
