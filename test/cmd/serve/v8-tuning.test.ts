import { execFileSync, spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { optimizeUnderLoad, pinGlobals, tuneV8 } from '../../../cmd/serve/v8-tuning.ts';

function flagsFor(version: string, budgetBytes?: number): readonly string[] {
  const flags: string[] = [];
  tuneV8(version, budgetBytes, (flag) => flags.push(flag));
  return flags;
}

test('a flag is set only on V8 versions known to have it', () => {
  const common = [
    '--heap-growing-percent=200',
    '--no-allocation-site-pretenuring',
    '--memory-reducer-gc-count=0',
  ];
  expect(flagsFor('11.3.244.8-node.33')).toEqual(common.slice(0, 2));
  expect(flagsFor('13.6.233.10-node.28')).toEqual(common);
  expect(flagsFor('14.6.202.33-node.19')).toEqual([
    '--external-memory-accounted-in-global-limit',
    ...common,
  ]);
  expect(flagsFor('15.0.1')).toEqual([]);
});

test('with a small memory budget, buffers keep their own limit', () => {
  expect(flagsFor('14.6.202.33', 256 * 2 ** 20).join(' ')).not.toContain('external-memory');
  expect(flagsFor('14.6.202.33', 512 * 2 ** 20).join(' ')).toContain('external-memory');
});

test('the running V8 accepts its flags', () => {
  const ran = spawnSync(process.execPath, [...flagsFor(process.versions.v8), '--eval', '']);
  expect([ran.status, ran.stderr.toString()]).toEqual([0, '']);
});

/** Returns the MiB that short-lived objects add to the old generation, after the same code made long-lived objects. */
function promotedMib(flags: readonly string[]): number {
  const program = `
    const v8 = require('node:v8');
    for (const flag of ${JSON.stringify(flags)}) v8.setFlagsFromString(flag);
    const oldBytes = () => v8.getHeapSpaceStatistics().find((space) => space.space_name === 'old_space').space_used_size;
    const requestOf = (id) => ({ id, sinceMs: id, body: undefined });
    const watches = Array.from({ length: 500_000 }, (_, id) => requestOf(id));
    gc();
    const before = oldBytes();
    const recent = [];
    let promotedBytes = 0;
    for (let id = 0; id < 500_000; id++) {
      recent[id % 2] = requestOf(id);
      if (id % 10_000 === 0) promotedBytes = Math.max(promotedBytes, oldBytes() - before);
    }
    process.stdout.write(JSON.stringify([promotedBytes / 2 ** 20, watches.length]));`;
  const args = ['--expose-gc', '--max-semi-space-size=1', '--no-concurrent-recompilation'];
  return JSON.parse(
    execFileSync(process.execPath, [...args, '--eval', program], { encoding: 'utf8' }),
  )[0];
}

test('short requests stay out of the old generation after many long-lived requests', () => {
  expect(promotedMib([])).toBeGreaterThan(5);
  expect(promotedMib(flagsFor(process.versions.v8))).toBeLessThan(1);
});

test.each([
  ['11.3.244.8', undefined],
  ['13.6.233.10', 105],
  ['14.6.202.33', 105],
  ['15.0.1', undefined],
])(
  'after 100 idle seconds and then load, V8 %s optimizes sooner from second %s',
  (version, due) => {
    const timers: (() => void)[] = [];
    const after = (_: number, callback: () => void) => {
      timers.push(callback);
      return { cancel: () => {} };
    };
    let second = 0;
    let activeMs = 0;
    let setAt;
    optimizeUnderLoad(version, { clock: { after }, activeMs: () => activeMs }, () => {
      setAt = second;
    });
    for (second = 1; second < 200; second += 1) {
      activeMs += second <= 100 ? 50 : 600;
      timers.shift()?.();
    }
    expect([setAt, timers]).toEqual([due, []]);
  },
);

test('globals behind getters become plain properties with the same values', () => {
  const scope = {
    get Buffer() {
      return Buffer;
    },
    get process() {
      return process;
    },
  };
  pinGlobals(scope);
  const found = Object.getOwnPropertyDescriptors(scope);
  expect(found.Buffer.value).toBe(Buffer);
  expect(found.process.value).toBe(process);
});
