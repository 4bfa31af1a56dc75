/** `npm run bench -- <name> [options]`. docs/reference/performance.md explains the methods and has the results. */
import { runScenario } from './lib/runner.ts';

await runScenario('bench', {
  etcd: ['throughput and latency compared with etcd', () => import('./bench/scenarios/etcd.ts')],
  postgres: [
    "gets, lists, counts, writes and YCSB's mixes, compared with PostgreSQL",
    () => import('./bench/scenarios/postgres.ts'),
  ],
  breadth: [
    "every feature through every interface and runtime, compared with Deno's SQLite",
    () => import('./bench/scenarios/breadth.ts'),
  ],
  footprint: [
    'space on disk and bytes written, compared with PostgreSQL',
    () => import('./bench/scenarios/footprint.ts'),
  ],
  ranks: [
    'ranks among a million players, and their cost to writers',
    () => import('./bench/scenarios/ranks.ts'),
  ],
  json: [
    "the JSON API compared with etcd's JSON gateway",
    () => import('./bench/scenarios/json.ts'),
  ],
  threads: [
    "the main thread's CPU time for a call, with and without client threads",
    () => import('./bench/scenarios/threads.ts'),
  ],
  sync: [
    'time and memory of a repeated import from a distant source',
    () => import('./bench/scenarios/sync.ts'),
  ],
  scale: ['cost of ten times the keys', () => import('./bench/scenarios/scale.ts')],
  size: [
    'an interrupted join, backup and restore, at 1 GB and at 10 GB',
    () => import('./bench/scenarios/size.ts'),
  ],
  cold: [
    'gets and compare-and-sets on data beyond memory, compared with etcd',
    () => import('./bench/scenarios/cold.ts'),
  ],
  memory: [
    'peak memory of nodes under load, against their budget',
    () => import('./bench/scenarios/memory.ts'),
  ],
  failover: [
    'write outage after the leader is killed, compared with etcd',
    () => import('./bench/scenarios/failover.ts'),
  ],
  regions: [
    'reads, writes and outages across three regions, compared with etcd',
    () => import('./bench/scenarios/regions.ts'),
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
  releases: [
    "gets, sets and transactions, compared with a release's own client and nodes",
    () => import('./bench/scenarios/releases.ts'),
  ],
  chat: [
    'latency of commits that share a key, at a steady rate from far away',
    () => import('./bench/scenarios/chat.ts'),
  ],
  'live-lists': [
    'cost to writers of a thousand live lists',
    () => import('./bench/scenarios/live-lists.ts'),
  ],
  backup: [
    'time and memory of backups, and their cost to writers',
    () => import('./bench/scenarios/backup.ts'),
  ],
  profile: ['CPU profile of the busiest node', () => import('./bench/scenarios/profile.ts')],
});
