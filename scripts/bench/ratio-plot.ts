/** Plots the ratios to etcd as bars, which extend to the right where Kvorum is better. Pure. */
import type { Verdict } from './comparison.ts';
import { colours, drawPicture, drawTick } from './picture.ts';

const width = 720;
const left = 270;
const right = 50;
const top = 60;
const rowHeight = 18;
const barHeight = 12;

const workloads = {
  put: 'put',
  'put-4k': 'put of 4 KiB',
  'put-60k': 'put of 60 KB',
  get: 'strong get',
  'get-eventual': 'eventual get',
  'get-uncached': 'uncached get',
  list: 'list of 100',
  'list-uncached': 'uncached list of 100',
  mixed: '4 gets to a put',
  atomic: 'check and 2 puts',
  'ycsb-a': 'YCSB A',
  'ycsb-b': 'YCSB B',
  'ycsb-e': 'YCSB E',
  'ycsb-f': 'YCSB F',
  watch: 'watch of a key',
  'prefix-watch': 'watch of a prefix',
  restart: 'restart of a follower',
  'first-second': "a follower's first second",
  'catch-up': 'catch-up from a snapshot',
  'catch-up-default': 'catch-up, log not compacted',
  cas: 'compare-and-set',
  'first-put': "put in a cluster's first 3 s",
  'cold-put': 'put on cold nodes',
  'cold-cas': 'compare-and-set on cold nodes',
  enqueue: 'enqueue',
  dequeue: 'dequeue',
} as const satisfies Record<Verdict['ratio']['workload'], string>;
const ways = { kvorum: '', connect: ', KV Connect', client: ', client library' } as const;
const metrics = {
  perSecond: '',
  p50Us: ', latency',
  p99Us: ', p99',
  memoryMiB: ', memory',
} as const;

/** A bar. Higher is better. */
export type PlotRow = {
  readonly label: string;
  readonly seen: number;
};

/** Inverts the ratios of latency and memory. */
export function rowsOf(verdicts: readonly Verdict[]): readonly PlotRow[] {
  return verdicts.map(({ ratio: { workload, concurrency, of, metric }, seen }) => {
    const isOneEvent = /^(?:restart|catch-up)/.test(workload);
    return {
      label:
        workloads[workload] + (isOneEvent ? '' : `, ${concurrency}${ways[of]}${metrics[metric]}`),
      seen: metric === 'perSecond' ? seen : 1 / seen,
    };
  });
}

/** The axis is logarithmic: twice as good is as far from the line as half as good. */
export function plotRatios(rows: readonly PlotRow[]): string {
  const marks = rows.map(({ seen }) => seen).filter(Number.isFinite);
  const first = Math.min(-1, Math.floor(Math.log2(Math.min(1, ...marks))));
  const last = Math.max(2, Math.ceil(Math.log2(Math.max(1, ...marks))));
  const xOf = (value: number): number =>
    left + ((Math.log2(value) - first) / (last - first)) * (width - left - right);
  const bottom = top + rows.length * rowHeight;
  const grid = Array.from({ length: last - first + 1 }, (_, at) => 2 ** (first + at)).flatMap(
    (value) => drawTick(xOf(value).toFixed(1), `${value}×`, { top, bottom }),
  );
  const equal = xOf(1).toFixed(1);
  const bars = rows.flatMap(({ label, seen }, row) => {
    const middle = top + row * rowHeight + rowHeight / 2;
    const text = `<text x="10" y="${middle + 4}">${label}</text>`;
    // No operation completed.
    if (!Number.isFinite(seen)) return [text, `<text x="${equal}" y="${middle + 4}">failed</text>`];
    const [start, end] = [xOf(Math.min(1, seen)), xOf(Math.max(1, seen))];
    const colour = seen >= 1 ? colours.kvorum : colours.etcd;
    return [
      text,
      `<rect x="${start.toFixed(1)}" y="${middle - barHeight / 2}" width="${(end - start).toFixed(1)}" height="${barHeight}" fill="${colour}"/>`,
      `<text x="${width - 10}" y="${middle + 4}" text-anchor="end">${seen.toFixed(seen < 2 ? 2 : 1)}</text>`,
    ];
  });
  const line = `<line x1="${equal}" y1="${top - 6}" x2="${equal}" y2="${bottom}" stroke="black" stroke-width="1.5"/>`;
  const title = 'Kvorum beside etcd: how many times as good';
  const note = 'the black line is etcd; the number is that of callers or watches';
  return drawPicture({ width, height: bottom + 30, title, note }, [...grid, ...bars, line]);
}
