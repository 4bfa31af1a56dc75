/** The `MetricsFormat` of Prometheus, and the only user of prom-client. */
import { latencyBoundsMs } from '../base/metrics.ts';
import type { Histogram, Labels, MetricsFormat } from '../base/metrics.ts';

type Series = { readonly metricName: string; readonly labels: Labels; readonly value: number };

const bounds = [...latencyBoundsMs.map((ms) => String(ms / 1000)), '+Inf'];

export const formatForPrometheus: MetricsFormat = async (metrics) => {
  // Imported at the first scrape, so that a node starts without it.
  const { AggregatorRegistry } = await import('prom-client');
  const counted = metrics.map(({ name, help, type, samples }) => ({
    name,
    help,
    type,
    aggregator: 'first',
    values: samples.flatMap(({ labels, value }) =>
      typeof value === 'number' ? [{ labels, value }] : seriesOf(name, labels, value),
    ),
  }));
  // This is prom-client's way in for values that were counted elsewhere. Its own `observe` hashes labels on each call.
  const registry = AggregatorRegistry.aggregate([counted]);
  return { contentType: registry.contentType, text: await registry.metrics() };
};

function seriesOf(name: string, labels: Labels, { counts, sumMs }: Histogram): Series[] {
  let count = 0;
  const buckets = bounds.map((le, bucket) => {
    count += counts[bucket] ?? 0;
    return { metricName: `${name}_bucket`, labels: { ...labels, le }, value: count };
  });
  return [
    ...buckets,
    { metricName: `${name}_sum`, labels, value: sumMs / 1000 },
    { metricName: `${name}_count`, labels, value: count },
  ];
}
