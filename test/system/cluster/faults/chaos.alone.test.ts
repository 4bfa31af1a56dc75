/** A short run of `kvorum chaos` with all its checks. `TEST_SHARE` chooses a few kinds of fault; chaos.long.test.ts runs them all. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { parseFaultKinds } from '../../../../verify/chaos/index.ts';
import { TestProcess } from '../../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../../support/free-ports.ts';
import { share, shareOf } from '../../../support/share.ts';

const seed = Number(share ?? 0);
/** One database leaves two cores enough time for six nodes. */
const groups = ' --groups --databases 1';
/** Regions take six nodes and their proxies. On two cores, the runner itself is then short of CPU. */
const modes = ['', ' --backup', groups, ...(availableParallelism() >= 4 ? [' --regions'] : [])];
// The share's low digits choose the faults, and every fault should meet every mode. Groups get the faults in moves.
const chosen = modes[Math.floor(seed / 1000) % modes.length];
// oxlint-disable-next-line node/no-process-env -- set by .ci/run
const commands = (process.env.CHAOS_MODES === 'all' ? modes : [chosen]).map((mode) => {
  const kinds =
    mode === groups
      ? parseFaultKinds('moves', { hasGroups: true })
      : parseFaultKinds('all', { hasRegions: mode === ' --regions' });
  return `chaos --seed ${seed} --minutes 0.5 --faults ${shareOf(kinds, 4).join(',')}${mode}`;
});

test.each(commands)('kvorum %s passes every check', { timeout: 600_000 }, async (command) => {
  process.stdout.write(`Repeat: npx kvorum ${command}\n`);
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-chaos-'));
  const dir = join(folder, 'run');
  const place = [`--dir=${dir}`, `--base-port=${await freeBasePort(6)}`];
  const run = new TestProcess([...command.split(' '), ...place]);
  onTestFinished(async () => await run.kill());
  onTestFailed(() => void process.stderr.write(run.output));
  const { code } = await run.exited;
  expect(code, `the output ends with:\n${run.output.slice(-2000)}`).toBe(0);
  const record = JSON.parse(readFileSync(join(dir, 'record.json'), 'utf8'));
  expect(record.checks.filter(({ passed }) => passed).map(({ name }) => name)).toEqual(
    expect.arrayContaining(['linearizability', 'availability', 'health reports']),
  );
  expect(record.faults.filter(({ endedEarly }) => !endedEarly)).not.toEqual([]);
  rmSync(folder, { recursive: true });
});
