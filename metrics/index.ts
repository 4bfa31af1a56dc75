/** A node's metrics: what they are, how those without a counter are measured, and their text for Prometheus. */
import type { MetricsFormat } from '../base/metrics.ts';

export { watchEventLoop } from './event-loop.ts';
export { collectMetrics } from './node-metrics.ts';
export { QueueSurvey } from './queue-survey.ts';

/** Loading prom-client takes about 100 ms, which a node that nobody scrapes need not spend. */
export async function loadPrometheusFormat(): Promise<MetricsFormat> {
  return (await import('./prometheus.ts')).formatForPrometheus;
}
