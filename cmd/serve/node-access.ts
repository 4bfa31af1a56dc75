/** Builds a node's access control from its configuration, and collects the node's warnings. */
import type { Random } from '../../base/random.ts';
import { memorySizes } from '../../base/memory-budget.ts';
import { CatalogAccess, IssuerKeys } from '../../service/index.ts';
import { CallAudit, CatalogService, fetchKeySet, makeDroppedBodyHandler } from '../../rpc/index.ts';
import type { NodeWarning } from '../../api/index.ts';
import type { CatalogReads } from '../../storage/index.ts';
import { findOutdatedAddresses } from './address-warning.ts';
import type { NodeConfig } from '../config/config.ts';
import {
  findCrowding,
  findDamage,
  findFailedIndexes,
  findLogTimeAhead,
  findOpenPorts,
  findStaleKeys,
  findUnguardedIssuers,
  findUnusable,
  logWarnings,
} from './node-warnings.ts';
import { startNodeTokens, type NodeTokens, type NodeTokensDeps } from './node-tokens.ts';
import { isBeyondLoopback } from '../input/address.ts';
import { asClusterId } from '../../base/brand.ts';

/** How long after its start a node that knows no leader expects to hear from one. Peers redial within 1.5 s. */
const leaderExpectedMs = 2000;

export type NodeAccessDeps = NodeTokensDeps & {
  readonly random: Random;
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  /** Further sources of warnings. */
  readonly watches: readonly { readonly warning: NodeWarning | undefined }[];
};

export type NodeAccess = {
  readonly access: CatalogAccess;
  readonly catalog: CatalogService;
  readonly warnings: () => readonly NodeWarning[];
  readonly tokenFiles: NodeTokens['report'];
  readonly audit: CallAudit;
  readonly onBodyDropped: ReturnType<typeof makeDroppedBodyHandler>;
};

export function startAccess(config: NodeConfig, deps: NodeAccessDeps): NodeAccess {
  const { parts, clock, random, logger, opened, unusable, watches, environment, onFatal } = deps;
  const { clusterId, gateway } = parts;
  const reads = (): CatalogReads => parts.stores.stateMachine.catalog;
  const catalog = new CatalogService({
    findKeysProblem: async (issuer): Promise<string | undefined> =>
      await issuerKeys.findProblem(issuer),
    gateway,
    clock,
    random,
    environment,
    get clusterId() {
      return asClusterId(parts.groups.routing.publicClusterId);
    },
    groups: parts.groups.catalog,
    catalog: reads,
    beforeRevoking: async (id, deadline) => await tokens.beforeRevoking(id, deadline),
    usage: {
      usageOf: (database) => {
        const known = parts.usage.usageOf(database, { withResults: true });
        const unreported = parts.gateway.reads.unreported.get(database) ?? 0;
        return { ...known, reads: known.reads + unreported };
      },
      quotaOf: (database) => parts.stores.stateMachine.usage.quotaOf(database),
      awaitsFirstSize: (database) =>
        parts.stores.stateMachine.usage.trackedSizeOf(database)?.measuredAt === 0,
      refresh: async (databases, waitMs) => await parts.usage.refresh(databases, waitMs),
    },
  });
  const tokens: NodeTokens = startNodeTokens(config, catalog, deps);
  const issuerKeys = new IssuerKeys({
    catalog: reads,
    clock,
    logger,
    fetchKeys: async (url) => await fetchKeySet(url, clock, environment),
    write: async (command, deadline) => await parts.groups.catalog.write(command, deadline),
    isInCharge: () => parts.node.leaderTerm !== undefined && reads().directory.isAuthority,
    onFatal,
  });
  opened.add(() => issuerKeys.stop());
  const leaderExpectedUntil = clock.monotonic() + leaderExpectedMs;
  const access = new CatalogAccess({
    clusterId,
    catalog: reads,
    groups: parts.groups.routing,
    hasState: parts.hasState,
    ageMs: () => gateway.ageMs(),
    hasLease: () => gateway.tryLeaseRead() !== undefined,
    expectsLeader: () =>
      gateway.leaderAddress !== undefined || clock.monotonic() < leaderExpectedUntil,
    isAlwaysClosed: requiresToken(config),
    localCluster: config.isLocalCluster && { isOwnToken: (hash) => tokens.files.holds(hash) },
    tokenCacheBytes: memorySizes(config.memoryBudgetBytes).tokenCacheBytes,
    isCreating: (hash) => tokens.files.isCreating(hash),
    refreshKeys: async (issuer) => await issuerKeys.refreshForToken(issuer),
    tokenTime: parts.tokenTime,
    gateway,
    clock,
  });
  if (!access.isClosed) {
    logger.info(
      {},
      'the gRPC port admits callers on this machine without a token, until an admin token exists',
    );
  }
  const { nodeId } = parts.status();
  const warnings = (): readonly NodeWarning[] => {
    const open = findOpenPorts(config, {
      peerClearText: config.peerAcceptsClearText,
      clientClearText: config.tls === undefined,
    });
    const listed = parts.node.status().membership.members.get(nodeId);
    return [
      ...[...watches, { warning: tokens.warning() }].flatMap(({ warning }) => warning ?? []),
      ...open,
      ...findUnusable(unusable),
      ...findDamage(parts),
      ...findCrowding(parts.refusesLargestDatabase()),
      ...findFailedIndexes(parts.stores.stateMachine.indexes.failedCount),
      ...findStaleKeys(issuerKeys.failures),
      ...findUnguardedIssuers(reads().allIssuers()),
      ...findLogTimeAhead(gateway.state.now - parts.tokenTime()),
      ...findOutdatedAddresses(config, listed),
    ];
  };
  opened.add(logWarnings(warnings, { clock, logger }));
  return {
    access,
    catalog,
    warnings,
    tokenFiles: tokens.report,
    audit: new CallAudit({ log: parts.audit, access, catalog: reads }),
    onBodyDropped: makeDroppedBodyHandler(access),
  };
}

/** A proxy or a tunnel may forward a port on loopback, so an operator who sets a token must get no open port beside it. */
export function requiresToken(config: NodeConfig): boolean {
  const { grpc, tokenFile, adminTokenFile, metricsTokenFile, isLocalCluster } = config;
  if (isBeyondLoopback(grpc) || adminTokenFile !== undefined) return true;
  return isLocalCluster !== true && (tokenFile ?? metricsTokenFile) !== undefined;
}
