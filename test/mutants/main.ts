/** `npm run mutants -- core|sim|chaos [options]`: shows that the checkers catch known bugs. */
import { spawnSync } from 'node:child_process';
import { fail } from '../../scripts/lib/report.ts';
import { delegateTo, runScenario } from '../../scripts/lib/runner.ts';

const core = delegateTo(() => {
  // oxlint-disable-next-line node/no-process-env -- the child inherits it
  const env = { ...process.env, ALL_MUTANTS: '1' };
  const { status } = spawnSync('npx vitest run test/raft/mutants.slow.test.ts', {
    shell: true,
    env,
    stdio: 'inherit',
  });
  if (status !== 0) fail('a mutant of the Raft core was not caught');
});
const sim = delegateTo(() => import('./sim.ts'));

await runScenario('mutants', {
  core: [
    'check each mutant of the Raft core with its script or the random walk',
    () => Promise.resolve(core),
  ],
  sim: ['search for each mutant with the simulator', () => Promise.resolve(sim)],
  chaos: ['search for some mutants on real clusters', () => import('./chaos.ts')],
});
