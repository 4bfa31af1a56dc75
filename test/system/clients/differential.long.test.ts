/**
 * The differential test: Deno's SQLite databases agree with each other and with a cluster of three real nodes, and
 * every mutant is detected.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { runDeno } from './client-process.ts';
import { runStreams } from './differential/streams.ts';

const program = 'test/system/clients/differential/differential-main.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kvorum-differential-'));
});
afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

async function differential(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runDeno(program, args);
  expect(stderr).toBe('');
  return `${stdout}exit ${exitCode}`;
}

describe('two SQLite databases', () => {
  test('agree when both are in memory', async () => {
    const output = await differential('--seed', '1', '--steps', '5000');
    expect(output).toBe('seed 1: 5000 steps, no difference\nexit 0');
  });

  test('agree when one is in a file', async () => {
    const right = join(folder, 'kv.sqlite3');
    const output = await differential('--seed', '2', '--steps', '200', '--right', right);
    expect(output).toBe('seed 2: 200 steps, no difference\nexit 0');
  });
});

test('a cluster agrees with in-memory SQLite over 5000 steps in four streams', async () => {
  await using cluster = await startKvCluster(slowElections);
  const streams = await runStreams(cluster, { streams: 4, steps: 1250, firstSeed: 11 });
  expect(streams.map(({ exitCode, output }) => ({ exitCode, output }))).toEqual(
    [11, 12, 13, 14].map((seed) => {
      return { exitCode: 0, output: `seed ${seed}: 1250 steps, no difference` };
    }),
  );
}, 600_000);

describe('a mutant is reported with its seed and the command that reproduces it', () => {
  test.each([
    'lost read',
    'swapped results',
    'unlimited list',
    'inclusive end',
    'forgotten checks',
    'rounded sum',
    'lost sign of zero',
    'stale stamp',
  ])('%s', async (mutant) => {
    const output = await differential('--seed', '3', '--steps', '2000', '--mutant', mutant);
    expect(output).toContain('seed 3, step ');
    expect(output).toContain('reproduce: npm run soak -- differential --seed 3 --steps 2000');
    expect(output).toMatch(/\nshrunk to [1-9] steps:\n/);
    expect(output).not.toContain('no difference any more');
    expect(output).toContain('exit 10');
  });
});

test.each(['remote error', 'no rollback'])('%s is tolerated', async (difference) => {
  const output = await differential('--seed', '4', '--steps', '2000', '--mutant', difference);
  expect(output).toBe('seed 4: 2000 steps, no difference\nexit 0');
});

test('an unknown mutant is rejected', async () => {
  const output = await differential('--mutant', 'nothing of the kind');
  expect(output).toContain('usage: ');
  expect(output).toContain('exit 2');
});
