/** Tests `kvorum up --groups` with real nodes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';

test('a cluster gains a group at a later start, and keeps it with its database', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-up-groups-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const base = await freeBasePort();
  /** Runs one command against a new `up`, and returns the output of both. */
  const runWith = async (flag: string, command: string): Promise<string> => {
    const up = new TestProcess([
      'up',
      `--dir=${directory}`,
      `--base-port=${base}`,
      '--no-console',
      flag,
    ]);
    try {
      await waitFor('the first screen', () => up.output.includes('try this') || undefined, 55_000);
      const call = new TestProcess([...command.split(' '), `--endpoint=127.0.0.1:${base + 1}`]);
      expect({ ...(await call.exited), output: call.output }).toMatchObject({ code: 0 });
      return up.output + call.output;
    } finally {
      up.signal('SIGTERM');
      await up.exited;
    }
  };
  expect(await runWith('--nodes=1', 'kv set name "Ada-1815"')).not.toContain('GROUP');
  expect(await runWith('--groups=2', 'db move default --to g2')).toMatch(/g2 +n2 \(leader\) +yes/);
  expect(await runWith('--nodes=1', 'kv get name')).toMatch(/2 nodes up.*Ada-1815/s);
});
