import { expect, test } from 'vitest';
import { memorySizes, sizesWithoutBudget } from '../../../base/memory-budget.ts';
import { chooseBudget, divideMemory } from '../../../cmd/serve/choose-budget.ts';

const mib = 1024 * 1024;
const bytes = (count) => count && count * mib;

// Sizes are in MiB.
test.each([
  { machine: 4096, levels: [] },
  { machine: 1900, levels: [] },
  { machine: 960, whole: 512 },
  { machine: 472, whole: 354 },
  { machine: 220, whole: 256, levels: ['info', 'warn'] },
  { limit: 2048, whole: 2048 },
  { limit: 128, whole: 256, levels: ['info', 'warn'] },
  { setting: 300, limit: 512, whole: 300 },
  { setting: 600, limit: 512, whole: 600, levels: ['info', 'warn'] },
  { setting: 8192, whole: 8192, levels: ['info', 'warn'] },
  { limit: 1024, threads: 2, whole: 1024, parts: 768 },
  { machine: 1900, threads: 4, whole: 1024, parts: 512 },
  { setting: 300, threads: 2, whole: 300, parts: 256, levels: ['info', 'warn'] },
])('%j', ({ setting, limit, machine = 4096, threads, whole, parts = whole, levels = ['info'] }) => {
  const logged: string[] = [];
  const budget = chooseBudget(
    { memoryBudgetBytes: bytes(setting), clientThreads: threads },
    { limitBytes: bytes(limit), machineBytes: bytes(machine) },
    { info: () => logged.push('info'), warn: () => logged.push('warn') },
  );
  expect(budget).toEqual({ wholeBudgetBytes: bytes(whole), memoryBudgetBytes: bytes(parts) });
  expect(logged).toEqual(levels);
});

test("a machine's memory raises no size", () => {
  for (let machine = 128; machine < 20_000; machine += 37) {
    const budget = divideMemory({ limitBytes: undefined, machineBytes: bytes(machine) }, {});
    for (const [part, size] of Object.entries(memorySizes(budget)))
      expect(size, `${part} at ${machine}`).toBeLessThanOrEqual(sizesWithoutBudget[part]);
  }
});

test.each([
  [undefined, 16_000, undefined],
  [undefined, 1200, 300],
  [3000, 16_000, 1000],
])('three nodes divide a limit of %s or a machine of %s', (limit, machine, each) => {
  const host = { limitBytes: bytes(limit), machineBytes: bytes(machine) };
  expect(divideMemory(host, { nodes: 3 })).toBe(bytes(each));
});
