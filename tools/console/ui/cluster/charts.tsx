import 'uplot/dist/uPlot.min.css';
import { useEffect, useRef, useState } from 'react';
import type { ReactNode } from 'react';
import type UPlot from 'uplot';
import { useSearchParams } from 'wouter';
import type { Sample } from '../../server/cluster/types.ts';
import { formatClock, formatCompact, formatDuration } from '../components/index.ts';
import { onThemeChange } from '../frame/theme.tsx';
import { createPlot, plotHeight } from './plot.ts';
import { useWidth } from './use-width.ts';

type Series = { label: string; field: keyof Sample; color: string };

const reads = { label: 'Reads', color: '--accent' };
const writes = { label: 'Writes', color: '--second-series' };
const rate: Series[] = [
  { ...reads, field: 'readsPerSecond' },
  { ...writes, field: 'writesPerSecond' },
];
const latency: Record<'p50' | 'p99', Series[]> = {
  p50: [
    { ...reads, field: 'readP50Ms' },
    { ...writes, field: 'writeP50Ms' },
  ],
  p99: [
    { ...reads, field: 'readP99Ms' },
    { ...writes, field: 'writeP99Ms' },
  ],
};
const errors: Series[] = [
  { label: 'Failed requests', field: 'errorsPerSecond', color: '--danger' },
];

function formatRate(perSecond: number): string {
  return formatCompact(Number(perSecond.toFixed(perSecond < 10 ? 1 : 0)));
}

export function Charts({ samples }: { samples: readonly Sample[] }): ReactNode {
  const [search, setSearch] = useSearchParams();
  const percentile = search.get('latency') === 'p50' ? 'p50' : 'p99';
  const choose = (name: string): void =>
    setSearch({ ...Object.fromEntries(search), latency: name }, { replace: true });
  return (
    <div className="charts">
      <Chart
        title="Requests per second"
        empty="No requests"
        series={rate}
        format={formatRate}
        samples={samples}
      />
      <Chart
        title="Latency"
        empty="No requests"
        series={latency[percentile]}
        format={formatDuration}
        samples={samples}
      >
        <fieldset className="percentiles" aria-label="Percentile">
          {Object.keys(latency).map((name) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === percentile}
              onClick={() => choose(name)}
            >
              {name}
            </button>
          ))}
        </fieldset>
      </Chart>
      <Chart
        title="Errors per second"
        empty="No errors"
        series={errors}
        format={formatRate}
        samples={samples}
      />
    </div>
  );
}

type ChartProps = {
  title: string;
  /** Shown while every value is zero or missing. */
  empty: string;
  series: readonly Series[];
  format: (value: number) => string;
  samples: readonly Sample[];
  children?: ReactNode;
};

/** The legend has the values under the pointer, or else the latest. Screen readers also get each line's range. */
function Chart({ title, empty, series, format, samples, children }: ChartProps): ReactNode {
  const [cursor, setCursor] = useState<number>();
  const shown = samples.at(cursor ?? -1);
  const values = series.flatMap(({ field }) => samples.flatMap((sample) => sample[field] ?? []));
  return (
    <section className="card chart" aria-label={title}>
      <div className="chart-title">
        <h2>{title}</h2>
        {cursor !== undefined && shown && <span className="muted">{formatClock(shown.atMs)}</span>}
        {children}
      </div>
      <dl className="legend">
        {series.map(({ label, field, color }) => {
          const value = shown?.[field] ?? null;
          return (
            <div key={label} data-color={color}>
              <dt>{label}</dt>
              <dd>
                {value === null ? '–' : format(value)}
                <span className="visually-hidden">{describeRange(samples, field, format)}</span>
              </dd>
            </div>
          );
        })}
      </dl>
      <Plot series={series} format={format} samples={samples} onCursor={setCursor} />
      {values.every((value) => value === 0) && (
        <p className="chart-empty">{samples.some(isMeasured) ? empty : 'Nothing measured'}</p>
      )}
    </section>
  );
}

/** A rate needs two readings of a node. */
function isMeasured({ readsPerSecond }: Sample): boolean {
  return readsPerSecond !== null;
}

function describeRange(
  samples: readonly Sample[],
  field: keyof Sample,
  format: ChartProps['format'],
): string {
  const values = samples.flatMap((sample) => sample[field] ?? []);
  if (values.length === 0) return ' nothing measured';
  const range = `from ${format(Math.min(...values))} to ${format(Math.max(...values))}`;
  return ` now, ${range} since ${formatClock(samples[0]?.atMs ?? 0)}`;
}

type PlotProps = Omit<ChartProps, 'title' | 'empty'> & {
  onCursor: (index: number | undefined) => void;
};

function Plot({ series, format, samples, onCursor }: PlotProps): ReactNode {
  const ref = useRef<HTMLDivElement>(null);
  const width = useWidth(ref);
  const [plot, setPlot] = useState<UPlot>();
  useEffect(() => {
    if (ref.current === null) return undefined;
    const created = createPlot(ref.current, {
      colors: series.map(({ color }) => color),
      format,
      onCursor,
    });
    const stopRedrawing = onThemeChange(() => created.redraw());
    setPlot(created);
    return () => {
      stopRedrawing();
      created.destroy();
    };
  }, [series, format, onCursor]);
  useEffect(() => {
    if (width > 0) plot?.setSize({ width, height: plotHeight });
  }, [plot, width]);
  useEffect(() => {
    const lines = series.map(({ field }) => samples.map((sample) => sample[field]));
    plot?.setData([samples.map(({ atMs }) => atMs / 1000), ...lines]);
  }, [plot, series, samples]);
  return <div ref={ref} className="plot" aria-hidden="true" />;
}
