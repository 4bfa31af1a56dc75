/** Formats the results of the regions benchmark, and judges them by its targets. Pure. */
import { roundTripBetween } from '../../../tools/launcher/index.ts';
import { percentile, sum, table } from '../../lib/report.ts';
import type { Target } from '../../lib/report.ts';
import type { Samples } from './mixed-load.ts';
import {
  electionTimeoutMs,
  farRegion,
  leaderRegion,
  leaseMs,
  regions,
  requiredWriteMs,
} from './topology.ts';

const readRatioMin = 30;
const localShareMin = 0.95;
const writeRatioMax = 1.2;
const electionTimeoutsMax = 3;
/** A read counts as local within a tenth of the shortest round trip to another region. Slow local reads count against. */
const localMsMax =
  Math.min(...regions.map((to) => roundTripBetween(farRegion, to) || Infinity)) / 10;

/** One application's samples. */
export type Run = Samples & {
  readonly program: 'Deno' | 'our client' | 'etcd';
  readonly region: string;
  readonly hasLeases: boolean;
};

export type Outage = {
  /** The longest time between two acknowledgements. */
  readonly pauseMs: number;
  readonly acknowledged: number;
  /** Acknowledged writes that a strong read does not find afterwards. */
  readonly lost: number;
};

export type Results = {
  readonly runs: readonly Run[];
  /** The share of strong reads that the far region's node served without waiting, by its own counters. */
  readonly servedAtOnce: number;
  readonly regionLosses: readonly Outage[];
  readonly holderLosses: readonly Outage[];
};

/** `times` is sorted. */
export function longestGap(times: readonly number[]): number {
  return Math.max(0, ...times.slice(1).map((time, at) => time - (times[at] ?? time)));
}

const medianOf = (values: readonly number[]): number => percentile(values, 0.5);
const ms = (value: number): string => value.toFixed(value < 10 ? 2 : 0);
const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
const leasesOf = (run: Run): string => {
  if (run.program === 'etcd') return '–';
  return run.hasLeases ? 'on' : 'off';
};

function localShareOf({ readMs }: Run): number {
  return readMs.filter((tookMs) => tookMs <= localMsMax).length / readMs.length;
}

function writeRatioOf({ writeMs, region, hasLeases }: Run): number {
  return medianOf(writeMs) / requiredWriteMs(region, hasLeases);
}

const outageRow = (name: string, outages: readonly Outage[]): readonly (string | number)[] => [
  name,
  outages.map(({ pauseMs }) => Math.round(pauseMs)).join(', '),
  sum(outages.map(({ acknowledged }) => acknowledged)),
  sum(outages.map(({ lost }) => lost)),
];

/** Formats the measurements as Markdown tables. */
export function formatResults({ runs, regionLosses, holderLosses }: Results): string {
  const reads = table(
    [
      `strong reads in ${farRegion}`,
      'read leases',
      'reads',
      'median ms',
      'p99 ms',
      `within ${localMsMax} ms`,
    ],
    runs
      .filter(({ region }) => region === farRegion)
      .map((run) => [
        run.program,
        leasesOf(run),
        run.readMs.length,
        ms(medianOf(run.readMs)),
        ms(percentile(run.readMs, 0.99)),
        percent(localShareOf(run)),
      ]),
  );
  const writes = table(
    ['writes', 'from', 'read leases', 'required ms', 'median ms', 'ratio', 'p99 ms'],
    runs.map((run) => [
      run.program,
      run.region,
      leasesOf(run),
      requiredWriteMs(run.region, run.hasLeases),
      ms(medianOf(run.writeMs)),
      writeRatioOf(run).toFixed(2),
      ms(percentile(run.writeMs, 0.99)),
    ]),
  );
  const outages = table(
    ['killed', 'pause of each trial, ms', 'acknowledged writes', 'lost'],
    [
      outageRow(`the leader's region, ${leaderRegion}`, regionLosses),
      outageRow(`the lease holder in ${farRegion}`, holderLosses),
    ],
  );
  return [reads, writes, outages].join('\n\n');
}

/** A figure that was not measured is NaN, and so misses its target. */
export function judge(results: Results): readonly Target[] {
  const { runs, servedAtOnce, regionLosses, holderLosses } = results;
  const ours = runs.filter(({ program }) => program !== 'etcd');
  const writeRatio = worstOf(ours.map(writeRatioOf));
  const timeouts = worstOf(regionLosses.map(({ pauseMs }) => pauseMs)) / electionTimeoutMs;
  const leases = worstOf(holderLosses.map(({ pauseMs }) => pauseMs)) / leaseMs;
  const lost = sum([...regionLosses, ...holderLosses].map((outage) => outage.lost));
  const errors = ours.flatMap((run) => run.errors);
  return [
    ...judgeReads('Deno', runs),
    ...judgeReads('our client', runs),
    {
      text: `the node in ${farRegion} counts ${percent(servedAtOnce)} of its strong reads as served at once (target ≥ ${100 * localShareMin} %)`,
      isMet: servedAtOnce >= localShareMin,
    },
    {
      text: `writes take up to ${writeRatio.toFixed(2)} times what the distances require (target ≤ ${writeRatioMax})`,
      isMet: writeRatio <= writeRatioMax,
    },
    {
      text: `without the leader's region, writes pause for up to ${timeouts.toFixed(2)} election timeouts of ${electionTimeoutMs} ms (target ≤ ${electionTimeoutsMax})`,
      isMet: timeouts <= electionTimeoutsMax,
    },
    {
      text: `without a lease holder, writes pause for up to ${leases.toFixed(2)} leases of ${leaseMs} ms (target ≤ 1)`,
      isMet: leases <= 1,
    },
    { text: `${lost} acknowledged writes are lost (target 0)`, isMet: lost === 0 },
    {
      text: `${errors.length} calls fail without a fault (target 0)${errors.length > 0 ? `, such as ${errors[0]}` : ''}`,
      isMet: errors.length === 0,
    },
  ];
}

function judgeReads(program: Run['program'], runs: readonly Run[]): readonly Target[] {
  const own = runs.filter((run) => run.program === program && run.region === farRegion);
  const [on, off] = [true, false].map((wanted) => own.find((run) => run.hasLeases === wanted));
  const ratio = medianOf(off?.readMs ?? []) / medianOf(on?.readMs ?? []);
  const share = on === undefined ? Number.NaN : localShareOf(on);
  return [
    {
      text: `${program}: strong reads in ${farRegion} are ${ratio.toFixed(1)} times faster with read leases (target ≥ ${readRatioMin})`,
      isMet: ratio >= readRatioMin,
    },
    {
      text: `${program}: ${percent(share)} of them do not wait for another region (target ≥ ${100 * localShareMin} %)`,
      isMet: share >= localShareMin,
    },
  ];
}

function worstOf(values: readonly number[]): number {
  return values.length === 0 ? Number.NaN : Math.max(...values);
}
