import { expect, test } from 'vitest';
import { checkHealth } from '../../../../verify/chaos/checks/health.ts';
import type { HealthSample } from '../../../../verify/chaos/record.ts';

const healthy: HealthSample = { at: 1000, node: 'n1', memoryMiB: 100, eventLoopDelayMs: 20 };

test('detects a node that uses too much memory or stalls', () => {
  expect(checkHealth([healthy], []).passed).toBe(true);
  expect(checkHealth([healthy, { ...healthy, memoryMiB: 2000 }], []).passed).toBe(false);
  expect(checkHealth([healthy, { ...healthy, eventLoopDelayMs: 5000 }], []).passed).toBe(false);
  expect(checkHealth([], []).passed).toBe(false);
});

test('ignores the event-loop delay of a paused node', () => {
  const late = { ...healthy, at: 5200, eventLoopDelayMs: 5000 };
  const pause = { kind: 'pause', from: 200, to: 5000, text: '', nodes: ['n1'] };
  expect(checkHealth([late], [pause]).passed).toBe(true);
  expect(checkHealth([late], [{ ...pause, kind: 'move', isPause: true }]).passed).toBe(true);
  expect(checkHealth([late], [{ ...pause, nodes: ['n2'] }]).passed).toBe(false);
});
