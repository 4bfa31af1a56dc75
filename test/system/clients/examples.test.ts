/** Runs each program in examples/ in Deno, on SQLite and on a three-node cluster, and type-checks it with Deno. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { checkDeno, root, runDeno } from './client-process.ts';

const expected: Readonly<Record<string, readonly string[]>> = {
  'counters.ts': [
    'views: 300n',
    'since the second day: Map(2) { "2026-03-02" => 100n, "2026-03-03" => 100n }',
  ],
  'feature-flags.ts': [
    'named users: true true',
    'about a quarter of the others: true',
    'switched off: false',
  ],
  'leaderboard.ts': ['grace 300', 'edsger 250.5', 'ada 250'],
  'live-config.ts': [
    'at first: { log_level: "info", workers: 4 }',
    'changed: { log_level: "debug", workers: 8 }',
  ],
  'rate-limiting.ts': [
    'admitted of 12 at once: 5',
    'another caller: true',
    'in the next window: true',
  ],
  'secondary-index.ts': [
    'added: true',
    'the same address: false',
    'another: true',
    'found: Ada',
    'moved: true',
    'to a taken address: false',
    'by the old address: null',
    'by the new one: Ada',
  ],
  'sessions.ts': [
    'signed in: ada',
    'after signing out: null',
    'sessions ended: 1',
    'the other one: null',
  ],
};

let cluster: TestCluster | undefined;
beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
});
afterAll(async () => {
  await cluster?.close();
});

/** Runs an example. `environment` selects the database, as it would for a user. */
async function run(file: string, environment: Readonly<Record<string, string>>): Promise<unknown> {
  const output = await runDeno(`examples/${file}`, [], { environment });
  return { ...output, stdout: output.stdout.trimEnd().split('\n') };
}

test.each(Object.entries(expected))(
  '%s prints the expected output on SQLite',
  async (file, lines) => {
    const output = await run(file, { DENO_KV_DEFAULT_PATH: ':memory:' });
    expect(output).toEqual({ exitCode: 0, stderr: '', stdout: lines });
  },
);

test.each(Object.entries(expected))('%s prints the same on a cluster', async (file, lines) => {
  const follower = await cluster?.waitForFollower();
  const output = await run(file, {
    DENO_KV_DEFAULT_PATH: follower?.httpUrl ?? '',
    DENO_KV_ACCESS_TOKEN: clusterToken,
  });
  expect(output).toEqual({ exitCode: 0, stderr: '', stdout: lines });
});

test('every example passes deno check', async () => {
  const { exitCode, stderr } = await checkDeno(
    Object.keys(expected).map((file) => `examples/${file}`),
  );
  expect(exitCode === 0 ? '' : stderr).toBe('');
});

test('every example is run here and listed in the README', () => {
  const folder = join(root, 'examples');
  const files = readdirSync(folder).filter((file) => file.endsWith('.ts'));
  expect(files.toSorted()).toEqual(Object.keys(expected).toSorted());
  const readme = readFileSync(join(folder, 'README.md'), 'utf8');
  expect(files.filter((file) => !readme.includes(`(./${file})`))).toEqual([]);
});
