/** Connects a node's token files to its cluster: creates their tokens, revokes replaced ones, and locks the gRPC port. */
import type { NodeWarning } from '../../api/index.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { DataDirectory, NodeParts, OpenResources } from '../../node/index.ts';
import { fetchTokenFiles } from '../../rpc/index.ts';
import type { CatalogService, PeerDialer, TokenFilesReport } from '../../rpc/index.ts';
import { storeFileTokens } from '../../storage/index.ts';
import type { CatalogReads, FileTokenHashes } from '../../storage/index.ts';
import type { NodeConfig } from '../config/config.ts';
import type { UnusableCredentials } from '../config/credential-files.ts';
import { reloadInput } from '../process-io.ts';
import { FileTokens } from './file-tokens.ts';
import { PortLock } from './port-lock.ts';
import { ReplacedTokens } from './replaced-tokens.ts';
import { surveyTokenFiles } from './token-survey.ts';

export type NodeTokensDeps = {
  readonly parts: NodeParts;
  readonly dataDir: DataDirectory;
  /** From the data directory. */
  readonly storedTokens: FileTokenHashes;
  readonly dialer: PeerDialer;
  readonly unusable: UnusableCredentials;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly opened: OpenResources;
  readonly onFatal: (error: unknown) => void;
};

export type NodeTokens = {
  readonly files: FileTokens;
  readonly report: () => TokenFilesReport;
  readonly warning: () => NodeWarning | undefined;
  readonly beforeRevoking: (id: string, deadline: MonotonicMs) => Promise<void>;
};

const actor = { kind: 'node' } as const;
const done = { outcome: 'done' } as const;

export function startNodeTokens(
  config: NodeConfig,
  service: CatalogService,
  deps: NodeTokensDeps,
): NodeTokens {
  const { parts, dataDir, dialer, clock, opened } = deps;
  const catalog = (): CatalogReads => parts.stores.stateMachine.catalog;
  const isInCharge = (): boolean =>
    parts.node.leaderTerm !== undefined && catalog().directory.isAuthority && !parts.isSalvaged;
  const lock =
    config.isLocalCluster === true
      ? undefined
      : new PortLock({
          ...deps,
          catalog,
          isInCharge,
          catchUp: async (deadline) => await parts.gateway.readBarrier({ deadline }),
          ensure: async (token, deadline) => await service.ensureToken(token, deadline),
        });
  opened.add(() => lock?.stop());
  const files = new FileTokens(config, {
    ...deps,
    input: reloadInput,
    ensure: async (request, deadline) => {
      const { tokenKind: kind, label, hash } = request;
      await lock?.ensure(deadline);
      const isNew = catalog().findToken(hash) === undefined;
      const id = await service.ensureToken(request, deadline);
      if (isNew)
        parts.audit.record({ action: 'token.load', actor, arguments: { id, kind, label } }, done);
      return id;
    },
  });
  opened.add(() => files.stop());
  const report = (): TokenFilesReport => ({
    clusterId: parts.clusterId,
    nodeId: dataDir.identity.nodeId,
    tokenIds: [...replaced.heldIds],
    members: Array.from(
      parts.node.status().membership.members,
      ([nodeId, { name, peerAddress }]) => ({ nodeId, name, peerAddress }),
    ),
  });
  const replaced: ReplacedTokens = new ReplacedTokens({
    ...deps,
    files,
    catalog,
    isInCharge,
    // A salvaged node gets another admin token only for the export.
    stored: parts.isSalvaged ? { admin: [], full: [] } : deps.storedTokens,
    store: async (hashes) =>
      await storeFileTokens({ directory: dataDir.directory, disk: dataDir.plainDisk }, hashes),
    survey: async () => {
      const { groups, ownNumber, isIsolated } = catalog().directory;
      return await surveyTokenFiles({
        own: report(),
        otherGroups: [...groups.values()]
          .filter(({ number, isRemoved }) => number !== ownNumber && !isRemoved)
          // A detached or fenced group calls no other.
          .map((group) => (isIsolated ? { ...group, members: [] } : group)),
        fetch: async (address) => await fetchTokenFiles(address, { ...dialer, clock }),
      });
    },
    revoke: async (id, deadline) => {
      await service.ensureRevoked(id, deadline);
      parts.audit.record({ action: 'token.revoke', actor, arguments: { id } }, done);
    },
  });
  opened.add(async () => await replaced.stop());
  return {
    files,
    report,
    warning: () => replaced.warning,
    beforeRevoking: async (id, deadline) => await lock?.beforeRevoking(id, deadline),
  };
}
