/** A short run of `kvorum chaos` with a few kinds of fault. chaos.long.test.ts runs them all. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { faultKinds } from '../../../verify/chaos/index.ts';
import { expectCorrectRun } from '../../support/cluster/chaos-record.ts';
import { TestProcess } from '../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';
import { share, shareOf } from '../../support/share.ts';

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
  const record = expectCorrectRun(dir);
  expect(record.faults.filter(({ endedEarly }) => !endedEarly)).not.toEqual([]);
  rmSync(folder, { recursive: true });
});
