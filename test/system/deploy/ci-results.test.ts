/** How .ci/run keeps the results of its jobs, with jobs that only exit. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const script = join(import.meta.dirname, '../../../.ci/results.sh');
const commit = 'git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -am a';
const isPassed = 'has_passed "exit 0" && echo yes || echo no';

function openCheckout() {
  const cwd = mkdtempSync(join(tmpdir(), 'kvorum-results-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const bash = (text) => execFileSync('bash', ['-euc', text], { cwd, encoding: 'utf8' });
  writeFileSync(join(cwd, '.gitignore'), '.tmp\n');
  bash(`git init -q && git add . && ${commit}`);
  const jobs = 'job_exit() { return "$1"; }; job_flaky() { [ -e .tmp/healed ]; }';
  const run = (text) => bash(`source ${script}; TEST_SHARE=1; ${jobs}; open_results; ${text}`);
  return { cwd, bash, run };
}

test('a later run keeps the other results, and names an earlier failure', () => {
  const { cwd, run } = openCheckout();
  run('run_jobs "exit 0" "exit 1" flaky; touch .tmp/healed');
  run('run_jobs flaky');
  expect(run('summarize').replaceAll(/ +\d+ s +/g, ' ')).toBe(
    'passed exit 0\nFAILED exit 1\npassed flaky (earlier failures: 1)\n',
  );
  expect(readdirSync(join(cwd, run('echo -n "$logs"')))).toContain('flaky.earlier.log');
});

test('a pass counts only for its commit, without changes, and until the job is interrupted', () => {
  const { bash, run } = openCheckout();
  run('run_jobs "exit 0"');
  expect(run(isPassed)).toBe('yes\n');
  bash('touch new');
  expect(run(isPassed)).toBe('no\n');
  bash('rm new');
  expect(run(isPassed)).toBe('yes\n');
  run('job_exit() { exit; }; run_jobs "exit 0"');
  expect(run(isPassed)).toBe('no\n');
  run('run_jobs "exit 0"');
  bash(commit);
  expect(run(isPassed)).toBe('no\n');
});
