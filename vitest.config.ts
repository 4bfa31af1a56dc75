/** A file's suffix or folder decides its tier; see docs/internals/testing.md. No test is retried. */
import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';

/** Puts the files that have a `// Runs early:` comment first. */
function earlyFirst(files: TestSpecification[]): TestSpecification[] {
  const early = files.filter(({ moduleId }) =>
    readFileSync(moduleId, 'utf8').includes('// Runs early:'),
  );
  return [...new Set([...early, ...files])];
}

class EarlyFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // oxlint-disable-next-line unicorn/no-array-sort -- Vitest's method, not Array's
    return earlyFirst(await super.sort(files));
  }

  /** Deals the files out in turn. Vitest's hash may give one shard most of the long files. */
  override shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { index = 1, count = 1 } = this.ctx.config.shard ?? {};
    const ordered = earlyFirst(files.toSorted((a, b) => (a.moduleId < b.moduleId ? -1 : 1)));
    return Promise.resolve(ordered.filter((_, at) => at % count === index - 1));
  }
}

const suffixed = (suffix: string): string => `test/**/*.${suffix}.test.ts`;
const processes = ['test/system/**/*.test.ts', suffixed('{browser,realtime}')];
const otherTiers = suffixed('{slow,alone,long}');
const smoke = 'test/system/cluster/smoke.test.ts';
const image = 'test/image/*.test.ts';
const platforms = 'test/platforms/*.test.ts';
const hosts = 'test/hosts/*.test.ts';

/** Most objects of a test die young. */
const execArgv = ['--min-semi-space-size=32', '--max-semi-space-size=32'];

/** Timeouts only end a test that hangs, so they are far longer than a busy machine needs. */
const inProcess = {
  setupFiles: ['test/support/setup.ts'],
  testTimeout: 60_000,
  hookTimeout: 60_000,
  expect: { poll: { timeout: 30_000, interval: 10 } },
  // By default Vitest leaves one core unused.
  maxWorkers: '100%',
  // Imports take longer than most tests, so a worker's files share loaded modules.
  isolate: false,
  execArgv,
};

/** Two files at a time fill two cores; three are slower. The setup compiles Kvorum. */
const withProcesses = {
  ...inProcess,
  globalSetup: ['test/support/cluster/cluster-setup.ts'],
  testTimeout: 180_000,
  hookTimeout: 180_000,
  expect: { poll: { timeout: 30_000, interval: 50 } },
  maxWorkers: 2,
  maxConcurrency: 3,
  sequence: { groupOrder: 1 },
};

const oneAtATime = {
  ...withProcesses,
  execArgv: [],
  isolate: true,
  maxWorkers: 1,
  sequence: { groupOrder: 2 },
};
/** In CI these get only the CPU time that the process tests leave. */
const lowPriority = { ...inProcess, testTimeout: 1_800_000, hookTimeout: 1_800_000 };

const projects = [
  {
    ...inProcess,
    name: 'unit',
    include: ['test/**/*.test.ts'],
    exclude: [...processes, otherTiers, image, platforms, hosts],
  },
  { ...withProcesses, name: 'smoke', include: [smoke] },
  { ...lowPriority, name: 'slow', include: [suffixed('slow')] },
  {
    ...withProcesses,
    name: 'processes',
    include: processes,
    exclude: [smoke, otherTiers],
  },
  { ...oneAtATime, name: 'alone', include: [suffixed('alone')] },
  { ...oneAtATime, name: 'long', include: [suffixed('long')] },
  // The Dockerfile compiles Kvorum itself.
  { ...oneAtATime, name: 'image', include: [image], globalSetup: [] },
  // These need QEMU, which `.ci/run platforms` prepares.
  { ...oneAtATime, name: 'platforms', include: [platforms], testTimeout: 900_000 },
  // These need debootstrap, which `.ci/run hosts` installs.
  {
    ...oneAtATime,
    name: 'hosts',
    include: [hosts],
    testTimeout: 1_200_000,
    hookTimeout: 1_200_000,
  },
];

export default defineConfig({
  test: {
    sequence: { sequencer: EarlyFirst },
    projects: projects.map((test) => ({ test })),
    coverage: {
      include: ['{raft,storage,service}/**/*.ts'],
      reporter: [['text', { skipFull: true, maxCols: 140 }], 'html'],
      reportOnFailure: true,
    },
  },
});
