/** A short run of the soak test: single nodes are killed, restarted and paused at random under load. */
import { expect, onTestFailed, test } from 'vitest';
import { runCrashLoop } from '../../../support/cluster/chaos-presets.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';

const seed = 20_261_124;
const rounds = 20;

test(`${rounds} rounds lose no acknowledged write and serve no stale strong read (seed ${seed})`, async () => {
  await using cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`repeat: npm run soak -- crash-loop --rounds ${rounds} --seed ${seed}\n`);
  });
  const result = await runCrashLoop(cluster, { rounds, seed });
  expect(result.passed ? undefined : result.text).toBeUndefined();
  expect(result.writes).toBeGreaterThan(rounds * 10);
  expect(result.reads).toBeGreaterThan(rounds * 10);
});
