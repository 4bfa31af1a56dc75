/** A short run of `kvorum chaos` with a few kinds of fault. chaos.long.test.ts runs them all. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { faultKinds } from '../../../verify/chaos/index.ts';
import type { ChaosRecord } from '../../../verify/chaos/index.ts';
import { TestProcess } from '../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';
import { share, shareOf } from '../../support/share.ts';

/** These checks have deadlines of a few seconds, so they need an idle machine. */
const timed = new Set([
  'availability',
  'the client hides faults',
  'health reports',
  'faults',
  'nodes in bounds',
  'runner in bounds',
]);
const faults = shareOf(faultKinds, 4).join(',');

test(`a cluster stays correct under ${faults}, and recovers`, { timeout: 600_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-chaos-'));
  const dir = join(folder, 'run');
  const options = {
    seed: share ?? 0,
    minutes: 0.5,
    faults,
    dir,
    'base-port': await freeBasePort(),
  };
  const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const run = new TestProcess(['chaos', ...words]);
  onTestFinished(async () => await run.kill());
  onTestFailed(() => void process.stderr.write(run.output));
  expect((await run.exited).code).toBeOneOf([0, 10]);
  const record = JSON.parse(readFileSync(join(dir, 'record.json'), 'utf8')) as ChaosRecord;
  expect(record.faults.filter(({ endedEarly }) => !endedEarly)).not.toEqual([]);
  const bounds = record.checks.find(({ name }) => name === 'nodes in bounds')?.text ?? '';
  const [, peak, limit] = /memory (\d+) MiB \(limit (\d+)/.exec(bounds) ?? [];
  expect(Number(peak)).toBeLessThanOrEqual(Number(limit));
  expect(record.checks.map(({ name }) => name)).toContain('linearizability');
  expect(record.checks.filter(({ name, passed }) => !passed && !timed.has(name))).toEqual([]);
  rmSync(folder, { recursive: true });
});
