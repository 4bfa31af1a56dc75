/** Runs the seeds and the mutants that `TEST_SHARE` chooses. The built simulator is faster than the one that Vitest loads. */
// Runs early: it takes minutes, and other files run alongside.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { buildRoot } from '../../../tools/launcher/index.ts';
import { setup as build } from '../../support/cluster/cluster-setup.ts';
import { firstSeed, scaled } from '../../support/share.ts';

beforeAll(build);

async function run(script, options) {
  const args = [join(buildRoot, script), ...options.split(' '), '--workers=1'];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill());
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  if (code !== 0) throw new Error(`${script} exited with ${code}:\n${output}`);
  return output;
}

test('fresh seeds violate no rule', async () => {
  const count = scaled(120);
  // Many short runs find more than a few long ones.
  const options = `--mixed --first-seed ${firstSeed} --seeds ${count} --seconds 6`;
  process.stdout.write(`Repeat: npm run sim -- ${options}\n`);
  expect(await run('scripts/sim.js', options)).toContain(`${count} seeds passed`);
});

test('a share of the mutants is caught', async () => {
  const output = await run('test/mutants/sim.js', '--share');
  process.stdout.write(output);
  expect(output).toMatch(/^([1-9]) of \1 mutants caught/m);
});
