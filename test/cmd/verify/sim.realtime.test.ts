import { expect, test } from 'vitest';
import type { RawSimOptions } from '../../../cmd/verify/sim-options.ts';
import { runSim } from '../../../cmd/verify/sim.ts';
import { FakeIo } from '../fake-io.ts';

const defaults: RawSimOptions = { seed: '1', seconds: '1', faults: 'all' };

test('a run without a violation prints one line and exits with 0', async () => {
  const io = new FakeIo();
  expect(await runSim({ ...defaults, seed: '3' }, { io })).toBe(0);
  expect(io.stdout).toMatch(/^seed 3: no violation found\. .*\d+ operations checked\n$/);
});

test('a trace shows every event before the result', async () => {
  const io = new FakeIo();
  await runSim({ ...defaults, faults: 'none', trace: true }, { io });
  expect(io.stdout.split('\n').length).toBeGreaterThan(20);
  expect(io.stdout).toMatch(/seed 1: no violation found\..*\n$/);
});

test('with --regions, holders of read leases serve reads', async () => {
  const io = new FakeIo();
  expect(await runSim({ ...defaults, seconds: '3', faults: 'none', regions: true }, { io })).toBe(
    0,
  );
  expect(io.stdout).toMatch(/ [1-9]\d* holder reads at once and [1-9]\d* after a wait/);
});

test('all invalid options are reported together', async () => {
  const raw = { seed: 'x', seconds: '-1', faults: 'rain', skip: 'all' };
  await expect(runSim(raw, { io: new FakeIo() })).rejects.toThrow(
    /--seed: "x".*; --seconds: "-1".*; --faults: .*rain.*; --skip: /,
  );
});
