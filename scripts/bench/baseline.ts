/**
 * Compares operation costs with the stored baseline. A cost is the CPU time of all nodes per operation, divided by that
 * of a fixed workload in the same run (calibration.ts). Other processes still add noise, but only upward. Pure.
 */
import { median, table } from '../lib/report.ts';

/** Costs are comparable only on the same kind of machine. */
export type Machine = { readonly cpu: string; readonly cores: number; readonly node: string };

export type Baseline = {
  readonly machine: Machine;
  /** The share of the machine's CPU time that unrelated processes used, 0 to 1. */
  readonly othersRatio: number;
  /** By workload. */
  readonly costs: Readonly<Record<string, number>>;
};

/** A larger increase in cost is a regression. */
const increaseMax = 0.25;
/** Up to this share of the machine, unrelated processes barely affect a cost. */
const othersCalmMax = 0.5;

/** Returns the cheapest round, since noise only adds cost. */
export function costOf(rounds: readonly number[]): number {
  return Math.min(...rounds);
}

/**
 * Returns the tolerated increase in cost (0.25 is 25 %). It grows on a busy machine, where starved nodes run with cold
 * caches and uncompiled code.
 */
function allowedIncrease({ othersRatio }: Baseline): number {
  const starvation = (1 - othersCalmMax) / (1 - Math.min(othersRatio, 0.99));
  return (1 + increaseMax) * Math.max(1, starvation) - 1;
}

/** Returns the workloads that regressed, each with its increase in cost. */
export function findRegressions(baseline: Baseline, now: Baseline): ReadonlyMap<string, number> {
  const allowed = allowedIncrease(now);
  const changes = Object.entries(now.costs).flatMap(([name, cost]) => {
    const before = baseline.costs[name];
    return before === undefined ? [] : [[name, cost / before - 1] as const];
  });
  return new Map(changes.filter(([, change]) => change > allowed));
}

/** Returns each workload's highest cost over several clusters, because fresh clusters differ by a third. */
export function highestCosts([first, ...others]: readonly [Baseline, ...Baseline[]]): Baseline {
  const costs = Object.entries(first.costs).map(
    ([name, cost]) =>
      [name, Math.max(cost, ...others.map((other) => other.costs[name] ?? 0))] as const,
  );
  const othersRatio = Math.max(...[first, ...others].map((each) => each.othersRatio));
  return { machine: first.machine, othersRatio, costs: Object.fromEntries(costs) };
}

export type CheckResult = { readonly passed: boolean; readonly why: string };

/** Returns why the baseline does not hold on `machine`, if so. */
export function findMismatch(baseline: Baseline, machine: Machine): string | undefined {
  const [before, here] = [baseline.machine, machine].map(describeMachine);
  return before === here
    ? undefined
    : `nothing was compared: the baseline is for ${before}, and this is ${here}`;
}

export function checkBaseline(baseline: Baseline, now: Baseline): CheckResult {
  const mismatch = findMismatch(baseline, now.machine);
  if (mismatch !== undefined) return { passed: true, why: mismatch };
  const regressions = [...findRegressions(baseline, now)];
  const bound = `more than ${percent(allowedIncrease(now))}, while others took ${percent(now.othersRatio)} of the CPU time`;
  if (regressions.length === 0) return { passed: true, why: `nothing got slower by ${bound}` };
  const list = regressions.map(([name, change]) => `${name} by ${percent(change)}`).join(', ');
  return { passed: false, why: `slower by ${bound}: ${list}` };
}

/**
 * Checks a workload by rounds in which both builds took turns. Each ratio is the current cost divided by that of the
 * baseline's build. Noise can hit either, so the median counts.
 */
export function checkSideBySide(name: string, ratios: readonly number[]): CheckResult {
  const ratio = median(ratios);
  if (ratio === undefined) return { passed: false, why: `${name}: nothing was measured` };
  return {
    passed: ratio <= 1 + increaseMax,
    why: `${name}: ${ratio.toFixed(2)} times the CPU time`,
  };
}

function describeMachine({ cpu, cores, node }: Machine): string {
  return `${cores} × ${cpu} with Node.js ${node}`;
}

function percent(ratio: number): string {
  return `${Math.round(ratio * 100)} %`;
}

/** Formats a Markdown table. */
export function formatCosts(baseline: Baseline | undefined, { costs }: Baseline): string {
  const rows = Object.entries(costs).map(([name, cost]) => {
    const before = baseline?.costs[name];
    const change = before === undefined ? '' : percent(cost / before - 1);
    return [name, before?.toFixed(2) ?? '', cost.toFixed(2), change];
  });
  return table(['relative CPU time', 'baseline', 'now', 'change'], rows);
}

/** Throws if `text` is malformed. */
export function parseBaseline(text: string): Baseline {
  const value: unknown = JSON.parse(text);
  if (!isBaseline(value))
    throw new Error('the baseline is malformed; store a new one with --write');
  return value;
}

function isBaseline(value: unknown): value is Baseline {
  if (!isRecord(value) || !isRecord(value['machine']) || !isRecord(value['costs'])) return false;
  const { machine, costs, othersRatio } = value;
  return (
    typeof machine['cpu'] === 'string' &&
    typeof machine['cores'] === 'number' &&
    typeof machine['node'] === 'string' &&
    typeof othersRatio === 'number' &&
    Object.values(costs).every((cost) => typeof cost === 'number' && cost > 0)
  );
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
