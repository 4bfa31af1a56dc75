/** The metrics of each database. Each has series only for the databases with its highest values, which bounds the labels. */
import { counter, gauge } from './node-sample.ts';
import type { DatabaseSample, Definition, Labelled, NodeSample } from './node-sample.ts';

export const namedMax = 100;

export const databaseValues = {
  entries: ({ usage }) => usage?.size?.entries,
  bytes: ({ usage }) => usage?.size?.bytes,
  quotaRatio: ({ usage, quota }) =>
    usage?.size && quota.bytes > 0 ? usage.size.bytes / quota.bytes : undefined,
  tokens: ({ tokens }) => tokens,
  reads: ({ usage }) => usage?.reads,
  writes: ({ usage }) => usage?.writes,
  messages: ({ usage }) => usage?.messages,
  rateLimited: ({ rateLimited }) => rateLimited,
  streams: ({ streams }) => streams,
} satisfies Record<string, (database: DatabaseSample) => number | undefined>;

function highest(name: keyof typeof databaseValues): (sample: NodeSample) => Labelled {
  return ({ databases }) =>
    databases
      .flatMap((database) => {
        const value = databaseValues[name](database);
        return value === undefined ? [] : [[{ database: database.name }, value] as const];
      })
      .toSorted(([, left], [, right]) => right - left)
      .slice(0, namedMax);
}

export const databaseMetrics: readonly Definition[] = [
  gauge(
    'kvorum_databases',
    `Databases that this node's group serves. The metrics of a database cover the ${namedMax} with the highest values.`,
    ({ databases, databaseCount = databases.length }) => databaseCount,
  ),
  gauge('kvorum_database_entries', 'Entries, as last measured. Leader only.', highest('entries')),
  gauge(
    'kvorum_database_size_bytes',
    'What the database stores, as last measured. Leader only.',
    highest('bytes'),
  ),
  gauge(
    'kvorum_database_quota_ratio',
    "The size's share of its limit, if there is one. Leader only.",
    highest('quotaRatio'),
  ),
  gauge(
    'kvorum_database_tokens',
    'Stored tokens, with the expired tokens that are not yet removed.',
    highest('tokens'),
  ),
  counter(
    'kvorum_database_reads_total',
    'Keys looked up and entries listed, on all nodes. Leader only.',
    highest('reads'),
  ),
  counter(
    'kvorum_database_writes_total',
    'Mutations that were committed. Leader only.',
    highest('writes'),
  ),
  counter(
    'kvorum_database_messages_total',
    'Messages that were enqueued. Leader only.',
    highest('messages'),
  ),
  counter(
    'kvorum_database_rate_limited_total',
    'Requests that this node refused for a limit on rate.',
    highest('rateLimited'),
  ),
  gauge(
    'kvorum_database_streams',
    'Watches, change feeds and consumers on this node.',
    highest('streams'),
  ),
];
