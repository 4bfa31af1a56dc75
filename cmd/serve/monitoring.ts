/** Connects a running node to its metrics, and to the log of slow requests. */
import type { CertificateExpiry, NodeDetails, NodeWarning } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { collectMetrics, loadPrometheusFormat } from '../../node/metrics/index.ts';
import { DatabaseSampler, QueueSurvey, watchEventLoop } from '../../node/metrics/index.ts';
import type { DatabaseSample, GroupSample } from '../../node/metrics/index.ts';
import type { NodeParts, OpenResources } from '../../node/index.ts';
import type { MetricsRouteDeps } from '../../rpc/index.ts';
import type { CatalogAccess } from '../../service/index.ts';
import { defaultDatabaseName } from '../../storage/index.ts';
import { hashToken } from '../access-token.ts';
import type { NodeConfig } from '../config/config.ts';
import type { UnusableCredentials } from '../config/credential-files.ts';
import type { ConnectionWatch } from './client-connections.ts';
import { droppedLogLines } from './logging.ts';
import { watchMetricsToken } from './node-credentials.ts';
import type { RenewedCredentials } from './node-credentials.ts';
import { logSlowRequests } from './slow-requests.ts';

const rateRefusalsMax = 100;

export type MonitoringDeps = {
  readonly parts: NodeParts;
  readonly access: CatalogAccess;
  readonly warnings: () => readonly NodeWarning[];
  readonly certificates: () => readonly CertificateExpiry[];
  readonly connections: ConnectionWatch;
  readonly unusable: UnusableCredentials;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly opened: OpenResources;
  readonly onRenewed: (renewed: RenewedCredentials) => void;
  readonly onFatal: (error: unknown) => void;
};

export function startMonitoring(config: NodeConfig, deps: MonitoringDeps): MetricsRouteDeps {
  const { parts, access, clock, logger, opened, onFatal } = deps;
  const { node, gateway, requests, streams } = parts;
  const { log, stateMachine } = parts.stores;
  if (config.slowRequestMs > 0) {
    const onSlow = logSlowRequests({
      guard: access,
      catalog: () => stateMachine.catalog,
      nameOfDatabase: (database) => nameOfDatabase(parts, database),
      clock,
      logger,
    });
    requests.watchSlow(config.slowRequestMs, onSlow);
  }
  const eventLoop = watchEventLoop(clock);
  opened.add(eventLoop.stop);
  const survey = new QueueSurvey({ state: stateMachine, clock, onFatal });
  opened.add(async () => await survey.close());
  const databases = new DatabaseSampler({
    catalog: () => stateMachine.catalog,
    sampleOf: (database, isLeader) => sampleDatabase(parts, database, isLeader),
    inUse: () => [...streams.databases, ...parts.gateway.refusedDatabases],
  });
  const tokenHashes = watchMetricsToken(config, deps);
  return {
    authorize: (token) => {
      // Hashes are compared, so the time that it takes says nothing about the token.
      if (tokenHashes().includes(hashToken(token))) return 'granted';
      const credentials = { authorization: `Bearer ${token}`, database: undefined };
      if (access.authenticate(credentials) === undefined) return 'unknown';
      return access.isAdmin(credentials) ? 'granted' : 'denied';
    },
    scrape: async () => {
      const format = loadPrometheusFormat();
      // One node reports the queues, and not one whose state may be old.
      const queues = node.leaderTerm === undefined ? undefined : await survey.latest();
      const status = parts.status();
      const metrics = collectMetrics({
        status,
        requests,
        writesInFlight: gateway.writesInFlight,
        raft: node.meters,
        fsync: log.fsyncLatency,
        logBytes: log.sizeBytes,
        scrub: parts.scrub.progress,
        streams: streams.load,
        queues,
        ...databases.sample(node.leaderTerm !== undefined),
        group:
          status.group !== undefined && status.role === 'leader' ? sampleGroup(parts) : undefined,
        backupWatermarkMs: parts.backup.watermarkMs,
        backupSavedAtMs: parts.audit.backupSavedAtMs,
        warnings: deps.warnings(),
        certificates: deps.certificates(),
        connections: { ...deps.connections.counts, limit: deps.connections.limit },
        eventLoopDelay: eventLoop.delay,
        startedAtMs: performance.timeOrigin,
        heapBytes: process.memoryUsage().heapUsed,
        memoryBudgetBytes: config.wholeBudgetBytes,
        droppedLogLines: droppedLogLines(),
      });
      return await format(metrics);
    },
  };
}

function sampleGroup({ groups }: NodeParts): GroupSample {
  const { directory, locations, unsettled } = groups.context;
  const { ownNumber } = directory;
  const changing = unsettled.flatMap((database) => locations.find(database) ?? []);
  return {
    settledCount:
      locations.countIn(ownNumber) - changing.filter(({ group }) => group === ownNumber).length,
    ownerships: changing.map(({ database }) => directory.ownershipOf(database).state),
    moves: locations.moving.filter(({ group }) => group === ownNumber).length,
  };
}

export function nameOfDatabase({ stores }: NodeParts, database: number): string | undefined {
  return database === 0 ? defaultDatabaseName : stores.stateMachine.catalog.find(database)?.name;
}

/** For a status, which must stay small however many databases there are. */
export function listRateRefusals(parts: NodeParts): NonNullable<NodeDetails['rateRefusals']> {
  return [...new Set(parts.gateway.refusedDatabases)]
    .flatMap((number) => {
      const database = nameOfDatabase(parts, number);
      return database === undefined ? [] : { database, count: parts.gateway.refusedCount(number) };
    })
    .toSorted((left, right) => right.count - left.count)
    .slice(0, rateRefusalsMax);
}

function sampleDatabase(
  parts: NodeParts,
  database: number,
  isLeader: boolean,
): DatabaseSample | undefined {
  const { catalog, usage } = parts.stores.stateMachine;
  const name = nameOfDatabase(parts, database);
  if (name === undefined || !catalog.directory.serves(database)) return undefined;
  const { watches, changeFeeds, consumers } = parts.streams.loadOf(database);
  return {
    name,
    usage: isLeader ? parts.usage.usageOf(database) : undefined,
    quota: usage.quotaOf(database),
    tokens: catalog.countTokens(database),
    rateLimited: parts.gateway.refusedCount(database),
    streams: watches + changeFeeds + consumers,
  };
}
