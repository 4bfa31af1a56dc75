/** The metrics of each database. Each has series only for the databases with its highest values, which bounds the labels. */
import { counter, gauge } from './node-sample.ts';
import type { DatabaseSample, Definition, Labelled, NodeSample } from './node-sample.ts';

const namedMax = 100;

function highest(
  read: (database: DatabaseSample) => number | undefined,
): (sample: NodeSample) => Labelled {
  return ({ databases }) =>
    databases
      .flatMap((database) => {
        const value = read(database);
        return value === undefined ? [] : [[{ database: database.name }, value] as const];
      })
      .toSorted(([, left], [, right]) => right - left)
      .slice(0, namedMax);
}

export const databaseMetrics: readonly Definition[] = [
  gauge(
    'kvorum_databases',
    `Databases that this node's group serves. The metrics of a database cover the ${namedMax} with the highest values.`,
    ({ databases }) => databases.length,
  ),
  gauge(
    'kvorum_database_entries',
    'Entries, as last measured. Leader only.',
    highest(({ usage }) => usage?.size?.entries),
  ),
  gauge(
    'kvorum_database_size_bytes',
    'What the database stores, as last measured. Leader only.',
    highest(({ usage }) => usage?.size?.bytes),
  ),
  gauge(
    'kvorum_database_quota_ratio',
    "The size's share of its limit, if there is one. Leader only.",
    highest(({ usage, quota }) =>
      usage?.size && quota.bytes > 0 ? usage.size.bytes / quota.bytes : undefined,
    ),
  ),
  gauge(
    'kvorum_database_tokens',
    'Stored tokens, with the expired tokens that are not yet removed.',
    highest(({ tokens }) => tokens),
  ),
  counter(
    'kvorum_database_reads_total',
    'Keys looked up and entries listed, on all nodes. Leader only.',
    highest(({ usage }) => usage?.reads),
  ),
  counter(
    'kvorum_database_writes_total',
    'Mutations that were committed. Leader only.',
    highest(({ usage }) => usage?.writes),
  ),
  counter(
    'kvorum_database_messages_total',
    'Messages that were enqueued. Leader only.',
    highest(({ usage }) => usage?.messages),
  ),
  counter(
    'kvorum_database_rate_limited_total',
    'Requests that this node refused for a limit on rate.',
    highest(({ rateLimited }) => rateLimited),
  ),
  gauge(
    'kvorum_database_streams',
    'Watches, change feeds and consumers on this node.',
    highest(({ streams }) => streams),
  ),
];
