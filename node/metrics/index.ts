/** A node's metrics: what they are, how those without a counter are measured, and their text for Prometheus. */
export { DatabaseSampler } from './database-sampler.ts';
export { watchEventLoop } from './event-loop.ts';
export { collectMetrics } from './node-metrics.ts';
export { loadPrometheusFormat } from './prometheus.ts';
export { QueueSurvey } from './queue-survey.ts';
export type { DatabaseSample, GroupSample } from './node-sample.ts';
