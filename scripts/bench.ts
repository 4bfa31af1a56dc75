/** `npm run bench -- <name> [options]`. docs/reference/performance.md explains the methods and has the results. */
import { runScenario } from './lib/runner.ts';

await runScenario('bench', {
  all: [
    'etcd, embedded and scale, and the plot of the README',
    () => import('./bench/scenarios/all.ts'),
  ],
  etcd: ['throughput and latency compared with etcd', () => import('./bench/scenarios/etcd.ts')],
  json: [
    "the JSON API compared with etcd's JSON gateway",
    () => import('./bench/scenarios/json.ts'),
  ],
  embedded: [
    "the embedded database compared with Deno's SQLite",
    () => import('./bench/scenarios/embedded.ts'),
  ],
  scale: ['cost of ten times the keys', () => import('./bench/scenarios/scale.ts')],
  memory: [
    'peak memory of nodes under load, against their budget',
    () => import('./bench/scenarios/memory.ts'),
  ],
  failover: [
    'write outage after the leader is killed, compared with etcd',
    () => import('./bench/scenarios/failover.ts'),
  ],
  gray: ['writes on slow disks, compared with etcd', () => import('./bench/scenarios/gray.ts')],
  regions: [
    'reads, writes and outages across three regions, compared with etcd',
    () => import('./bench/scenarios/regions.ts'),
  ],
  replay: [
    'a restore of many small segments from a distant store',
    () => import('./bench/scenarios/replay.ts'),
  ],
  snapshot: [
    'cost of reading and installing a snapshot',
    () => import('./bench/scenarios/snapshot.ts'),
  ],
  install: ['cost to writers of a node that joins', () => import('./bench/scenarios/install.ts')],
  'long-link': [
    'replication, forwarding and snapshots over a long round trip, against none',
    () => import('./bench/scenarios/long-link.ts'),
  ],
  'distant-move': [
    'a move over a long round trip, against none',
    () => import('./bench/scenarios/distant-move.ts'),
  ],
  'delete-range': [
    'latency of deleting a prefix, and its cost to other clients',
    () => import('./bench/scenarios/delete-range.ts'),
  ],
  tenants: [
    'what a flooded database and a quiet one cost each other',
    () => import('./bench/scenarios/tenants.ts'),
  ],
  users: [
    "memory for many users' signed tokens, and gets against those with a stored token",
    () => import('./bench/scenarios/users.ts'),
  ],
  groups: [
    'writes of three groups against one, and the cost of relaying',
    () => import('./bench/scenarios/groups.ts'),
  ],
  balance: [
    'the load of each group after one is added',
    () => import('./bench/scenarios/balance.ts'),
  ],
  move: [
    'time to move a database, and its cost to each kind of client',
    () => import('./bench/scenarios/move.ts'),
  ],
  indexes: [
    'builds, gets and updates of indexes, against keys kept by hand',
    () => import('./bench/scenarios/indexes.ts'),
  ],
  transactions: [
    'transactions against checks by hand, under contention, and on a busy index',
    () => import('./bench/scenarios/transactions.ts'),
  ],
  'live-lists': [
    'cost to writers of a thousand live lists',
    () => import('./bench/scenarios/live-lists.ts'),
  ],
  churn: [
    'CPU of a read while keys, index keys and messages come and go, against before',
    () => import('./bench/scenarios/churn.ts'),
  ],
  import: [
    'rate and memory of an import, compared with single puts',
    () => import('./bench/scenarios/import.ts'),
  ],
  console: [
    "time of the console's Data page on a million keys, against a thousand",
    () => import('./bench/scenarios/console.ts'),
  ],
  space: [
    'disk space after a mass deletion, and the cost to writers',
    () => import('./bench/scenarios/space.ts'),
  ],
  backup: [
    'time and memory of backups, and their cost to writers',
    () => import('./bench/scenarios/backup.ts'),
  ],
  'cold-start': [
    'CPU to import a client and do a first get, compared with @deno/kv',
    () => import('./bench/scenarios/cold-start.ts'),
  ],
  profile: ['CPU profile of the busiest node', () => import('./bench/scenarios/profile.ts')],
});
