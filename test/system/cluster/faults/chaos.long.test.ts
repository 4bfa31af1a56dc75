/** Runs `kvorum chaos` with every kind of fault. For a longer run: `npm run chaos -- --minutes 60`. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { faultKinds } from '../../../../verify/chaos/index.ts';
import type { ChaosRecord } from '../../../../verify/chaos/index.ts';
import { TestProcess } from '../../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../../support/free-ports.ts';

test('a cluster passes every check under every kind of fault', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-chaos-'));
  const directory = join(folder, 'run');
  const basePort = await freeBasePort();
  const options = { seed: 1, dir: directory, 'base-port': basePort };
  const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const run = new TestProcess(['chaos', ...words]);
  onTestFinished(async () => await run.kill());
  const { code } = await run.exited;
  expect(run.output).toContain('No violation');
  expect(code).toBe(0);
  const { faults } = JSON.parse(
    readFileSync(join(directory, 'record.json'), 'utf8'),
  ) as ChaosRecord;
  const injected = faults.filter(({ endedEarly }) => endedEarly !== true);
  expect(new Set(injected.map(({ kind }) => kind))).toEqual(new Set(faultKinds));
  expect(readFileSync(join(directory, 'report.html'), 'utf8')).toContain('No violation');
  expect(run.output).toMatch(/[1-9]\d* snapshots were installed/);
  expect(readdirSync(join(directory, 'history'))).toContain('registers-0.jsonl.gz');
  rmSync(folder, { recursive: true });
}, 900_000);
