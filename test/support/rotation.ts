/**
 * The expensive suites. CI runs those whose inputs differ from the commit `TEST_BASE`, and one more that `TEST_SHARE`
 * chooses. Without `TEST_BASE` all of them run.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { share } from './share.ts';

const build = ['package.json', 'package-lock.json', 'tsconfig*.json', 'bin', 'scripts/*.mjs'];

/** `tests` are globs, and `inputs` are pathspecs of git. A suite's tests are inputs too. */
export const suites = {
  install: {
    tests: [
      'test/clients/install/install.test.ts',
      'test/clients/install/deploy.test.ts',
      'test/clients/install/archive.test.ts',
    ],
    inputs: [
      ...build,
      'test/clients/install',
      'docs/operations/deploy.md',
      'deploy/systemd',
      'cmd/init',
    ],
  },
  deployment: {
    tests: ['test/deploy/*.test.ts'],
    inputs: [
      ...build,
      'test/deploy',
      'test/clients/install',
      'deploy',
      '.dockerignore',
      'cmd/init',
      'cmd/config',
      'cmd/serve',
    ],
  },
  releases: {
    tests: ['test/cluster/upgrade.test.ts', 'test/cluster/upgrade-groups.test.ts'],
    inputs: [
      'test/support/cluster',
      'scripts/archive.mjs',
      // These have cases that need a release.
      'test/clients/indexes.test.ts',
      'test/cluster/groups-client.test.ts',
      'test/cluster/relay.test.ts',
      'test/cluster/starting.test.ts',
      'test/cluster/security/peer-security.test.ts',
      'package-lock.json',
      'protos',
      'api',
      'raft',
      'service/groups',
      'storage',
      'rpc',
      'node',
    ],
  },
  console: {
    tests: ['test/**/*.browser.test.ts'],
    inputs: [
      'package-lock.json',
      'scripts/build-console.mjs',
      'tools/console',
      'tools/doctor',
      'test/tools/console',
    ],
  },
  frameworks: {
    tests: ['test/frameworks/*.test.ts'],
    inputs: [
      ...build,
      'client',
      'api/values',
      'base/real-time.ts',
      'base/realms.ts',
      'base/system.ts',
      'node/memory-time.ts',
      'node/memory.ts',
      'README.md',
      'docs/guide',
      'test/clients/web',
      'test/frameworks',
    ],
  },
};

type Suite = keyof typeof suites;
type Run = { readonly root: string; readonly base: string | undefined; readonly share: number };

const thisRun: Run = {
  root: join(import.meta.dirname, '../..'),
  // oxlint-disable-next-line node/no-process-env -- set by .ci/run
  base: process.env['TEST_BASE'],
  share: Number(share ?? 0),
};

export function isDue(suite: Suite, run: Run = thisRun): boolean {
  const names = Object.keys(suites);
  if (!run.base || names[run.share % names.length] === suite) return true;
  const { tests, inputs } = suites[suite];
  // If git cannot compare, as in a shallow clone, the suite runs.
  const args = ['diff', '--quiet', run.base, '--', ...tests, ...inputs];
  return spawnSync('git', args, { cwd: run.root }).status !== 0;
}

export function omittedSuites(): readonly Suite[] {
  return (Object.keys(suites) as Suite[]).filter((suite) => !isDue(suite));
}
