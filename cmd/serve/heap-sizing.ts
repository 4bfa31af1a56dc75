/**
 * Keeps V8's heap near the sizes of the memory budget. V8 reads its maximum sizes only at start-up, before the settings
 * are known, and aborts at the old generation's. It reads its growth factors at each collection, so these are steered
 * instead: a heap that needs more is collected more often, and still grows.
 */
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { memorySizes } from '../../base/memory-budget.ts';
import { heapGrowingPercent } from './v8-tuning.ts';

/** With less, a heap above its size would spend most of its time in collections. */
const growingPercentMin = 30;
/** Later versions may lack the flags, and would print an error. */
const v8MajorMax = 14;

/** Runs until the process exits. `nodeOptions` are the options of Node.js, whose heap flags take precedence. */
export function sizeHeap(budgetBytes: number, nodeOptions: string): void {
  if (Number.parseInt(process.versions.v8, 10) > v8MajorMax) return;
  const { youngHeapBytes, oldHeapBytes } = memorySizes(budgetBytes);
  const setYoung = /semi.space/.test(nodeOptions) ? undefined : setter('semi-space-growth-factor');
  const setOld = /heap.growing/.test(nodeOptions) ? undefined : setter('heap-growing-percent');
  const steer = (wasFull: boolean): void => {
    let oldBytes = 0;
    for (const space of getHeapSpaceStatistics()) {
      if (space.space_name === 'new_space') {
        const bothBytes = 2 * (space.space_used_size + space.space_available_size);
        setYoung?.(2 * bothBytes <= youngHeapBytes ? 2 : 1);
      } else oldBytes += space.space_used_size;
    }
    if (!wasFull) return;
    const percent = 10 * Math.floor(10 * (oldHeapBytes / oldBytes - 1));
    setOld?.(Math.min(heapGrowingPercent, Math.max(growingPercentMin, percent)));
  };
  steer(true);
  new PerformanceObserver((list) => steer(list.getEntries().some(isFullCollection))).observe({
    entryTypes: ['gc'],
  });
}

function isFullCollection(entry: object): boolean {
  const detail = 'detail' in entry ? entry.detail : undefined;
  const kind = detail instanceof Object && 'kind' in detail ? detail.kind : undefined;
  return kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}

function setter(flag: string): (value: number) => void {
  let current: number | undefined;
  return (value) => {
    if (value !== current) setFlagsFromString(`--${flag}=${value}`);
    current = value;
  };
}
