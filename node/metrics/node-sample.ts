/** What a scrape reads from a node, and the helpers that define a metric over it. */
import type { CertificateExpiry, NodeStatus, NodeWarning } from '../../api/index.ts';
import type { Quota, Usage } from '../../api/model/index.ts';
import type { Histogram, Labels, Metric } from '../../base/metrics.ts';
import type { RaftMeters } from '../../raft/index.ts';
import type { RequestMeter } from '../../rpc/index.ts';
import type { SurveyedQueues } from './queue-survey.ts';

export type DatabaseSample = {
  readonly name: string;
  /** Undefined unless the node leads, so that a sum over the nodes counts it once. */
  readonly usage: Usage | undefined;
  readonly quota: Quota;
  readonly tokens: number;
  readonly rateLimited: number;
  readonly streams: number;
};

export type GroupSample = {
  /** The databases that the group owns, and that are at rest. */
  readonly settledCount: number;
  /** The state in which the group holds each other database. */
  readonly ownerships: readonly string[];
  readonly moves: number;
};

export type NodeSample = {
  readonly status: NodeStatus;
  readonly requests: RequestMeter;
  readonly writesInFlight: number;
  readonly raft: RaftMeters;
  readonly fsync: Histogram;
  readonly logBytes: number;
  readonly scrub: { readonly completedAtMs: number; readonly repairedCount: number };
  readonly streams: Readonly<Record<'watches' | 'changeFeeds' | 'consumers' | 'claims', number>>;
  /** Undefined unless the node leads. */
  readonly queues: SurveyedQueues | undefined;
  readonly databases: readonly DatabaseSample[];
  /** Present if `databases` has only those with the highest values. */
  readonly databaseCount?: number;
  /** Undefined unless the node leads one of several groups. */
  readonly group: GroupSample | undefined;
  /** See `ContinuousBackup.watermarkMs`. */
  readonly backupWatermarkMs?: number | undefined;
  /** When this node last streamed a whole backup to a client. */
  readonly backupSavedAtMs: number | undefined;
  readonly warnings: readonly NodeWarning[];
  readonly certificates: readonly CertificateExpiry[];
  readonly connections: Readonly<Record<'open' | 'limit' | 'refusals', number>>;
  readonly eventLoopDelay: Histogram;
  /** Of the process, in Unix ms. */
  readonly startedAtMs: number;
  readonly heapBytes: number;
  readonly memoryBudgetBytes?: number | undefined;
  readonly droppedLogLines: number;
};

/** A boolean is exposed as 0 or 1. An unknown value has no series. */
type Value = number | boolean | Histogram | undefined;
export type Labelled = readonly (readonly [Labels, Value])[];

export type Definition = (sample: NodeSample) => Metric;

function define(type: Metric['type']) {
  return (name: string, help: string, read: (sample: NodeSample) => Value | Labelled): Definition =>
    (sample) => {
      const found = read(sample);
      const labelled: Labelled = isLabelled(found) ? found : [[{}, found]];
      const samples = labelled.flatMap(([labels, value]) =>
        value === undefined
          ? []
          : [{ labels, value: typeof value === 'boolean' ? Number(value) : value }],
      );
      return { name, help, type, samples };
    };
}

function isLabelled(found: Value | Labelled): found is Labelled {
  return Array.isArray(found);
}

export const counter = define('counter');
export const gauge = define('gauge');
export const histogram = define('histogram');

export function seconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / 1000;
}
