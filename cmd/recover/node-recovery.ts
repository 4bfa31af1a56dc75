/** Connects a running node to the stopping of a recovered cluster's old members, and to `kvorum token reset-admin`. */
import { PeerUnreachableError } from '../../api/index.ts';
import type { NodeWarning } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { DataDirectory, NodeParts, OpenResources } from '../../node/index.ts';
import { RecoveryCalls } from '../../rpc/index.ts';
import type { CatalogService, PeerDialer, RecoveryHandlers } from '../../rpc/index.ts';
import { readRecoveryRecord } from '../../storage/index.ts';
import type { RecoveryRecord } from '../../storage/index.ts';
import { auditRecovery } from './audited-recovery.ts';
import { OldMembers } from './old-members.ts';
import { resetAdmin } from './reset-admin-handler.ts';
import { supersedeHandler } from './supersede.ts';

type Deps = {
  readonly dataDir: DataDirectory;
  /** True if the peer port admits only holders of a peer credential. */
  readonly trustsCallers: boolean;
  readonly dialer: PeerDialer;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly opened: OpenResources;
  readonly onFatal: (error: unknown) => void;
};

export class NodeRecovery {
  readonly #record: RecoveryRecord | undefined;
  readonly #deps: Deps;
  #handlers: RecoveryHandlers | undefined;
  #oldMembers: OldMembers | undefined;

  /** For the peer port, which opens before the node has started. */
  readonly handlers: RecoveryHandlers = {
    lineage: () => this.#started().lineage(),
    supersede: async (...call) => await this.#started().supersede(...call),
    resetAdmin: async (...call) => await this.#started().resetAdmin(...call),
  };

  static async open(deps: Deps): Promise<NodeRecovery> {
    return new NodeRecovery(
      await readRecoveryRecord(deps.dataDir.directory, deps.dataDir.disk),
      deps,
    );
  }

  private constructor(record: RecoveryRecord | undefined, deps: Deps) {
    this.#record = record;
    this.#deps = deps;
  }

  /** True if a recovery made this node's data directory. Its settings may then still name the old members. */
  get isRecovered(): boolean {
    return this.#record !== undefined;
  }

  get warning(): NodeWarning | undefined {
    return this.#oldMembers?.warning;
  }

  /** Handles a handshake from another cluster. Returns false unless this cluster was recovered from that one. */
  onCall(caller: Parameters<OldMembers['onCall']>[0]): boolean {
    this.#oldMembers?.onCall(caller);
    return this.#record?.formerClusterIds.includes(caller.clusterId) === true;
  }

  start({ clusterId, node, hello, audit }: NodeParts, catalog: CatalogService): void {
    const { dataDir, dialer, clock, opened } = this.#deps;
    const deps = {
      ...this.#deps,
      calls: new RecoveryCalls(dialer.callPeer, clock),
      memberAddresses: () =>
        Array.from(node.status().membership.members.values(), ({ peerAddress }) => peerAddress),
    };
    this.#handlers = auditRecovery(audit, {
      lineage: () => ({ clusterId, formerClusterIds: this.#record?.formerClusterIds ?? [] }),
      supersede: supersedeHandler({ ...deps, clusterId }),
      resetAdmin: async (request) =>
        await resetAdmin(request, { ...deps, directory: dataDir.directory, catalog }),
    });
    this.#oldMembers = this.#record && new OldMembers(clusterId, this.#record, { ...deps, hello });
    opened.add(() => this.#oldMembers?.stop());
  }

  #started(): RecoveryHandlers {
    if (this.#handlers === undefined)
      throw new PeerUnreachableError('this node has not started yet');
    return this.#handlers;
  }
}
