/** The parts of `startNode` that concern read replicas: being one, and sending snapshots to them. */
import { asMonotonicMs } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import {
  fetchSnapshot,
  reportReplica,
  SnapshotSharing,
  withStreamTimeouts,
} from '../../rpc/index.ts';
import type { LocalCluster } from '../../rpc/index.ts';
import { membershipCodec } from '../bootstrap.ts';
import type { Standing } from '../heal/standing.ts';
import type { CoreParts, NodePorts, NodeSettings } from '../ports.ts';
import { ReplicaLifecycle } from './lifecycle.ts';
import { SnapshotSources } from './snapshot-sources.ts';

/** How long a member waits for the entries that a replica's snapshot must include. */
const applyWaitMs = 1000;

export type Replica = {
  readonly lifecycle: ReplicaLifecycle;
  readonly offerSnapshot: LocalCluster['offerSnapshot'];
};

/**
 * Returns undefined unless the node is a replica. Call it after the Raft node has started and before the client ports
 * open: the replica then leaves after its clients' calls have ended, which need the leader's entries, and before Raft
 * stops.
 */
export function startReplica(
  { admission, region, zone }: NodeSettings,
  ports: NodePorts,
  { self, node, hello, standing }: CoreParts & { readonly standing: Standing },
): Replica | undefined {
  if (admission.kind !== 'replica') return undefined;
  const { clock, random, logger, opened, onFatal } = ports;
  const { callPeer } = ports.dialer;
  const dialPeer = withStreamTimeouts(ports.dialer.dialPeer, self.electionTimeoutMs, clock);
  const offerSnapshot: Replica['offerSnapshot'] = async (offer) =>
    await node.offerFetchedSnapshot(offer);
  const sources = new SnapshotSources({
    self: { nodeId: self.nodeId, region, zone },
    node,
    hello,
    fetch: async (request) =>
      await fetchSnapshot(request, { self, clock, dialPeer, membershipCodec, offerSnapshot }),
    clock,
    random,
    logger,
    onFatal,
  });
  const lifecycle = new ReplicaLifecycle({
    self,
    joinAddresses: admission.members,
    node,
    report: async (call) => await reportReplica(call, { clock, callPeer }),
    clock,
    logger,
    isAheadOf: async (leader) => await standing.isAheadOf(leader),
    onCurrent: () => sources.onCaughtUp(),
    onEnded: (reason) => ports.onReplicaEnded?.(reason),
    onFatal,
  });
  opened.add(async () => {
    sources.stop();
    await lifecycle.leave();
  });
  return { lifecycle, offerSnapshot: async (offer) => await sources.onOffer(offer) };
}

export function startSnapshotSharing(
  { dataDir, clock, logger, opened, onFatal }: NodePorts,
  { node, gateway, stores: { stateMachine } }: CoreParts,
): SnapshotSharing {
  const sharing = new SnapshotSharing({
    clock,
    logger,
    membershipCodec,
    awaitApplied: async (index) => {
      if (node.lacksState) return;
      const deadline = asMonotonicMs(clock.monotonic() + applyWaitMs);
      await gateway.whenApplied(index, { deadline }).catch((error: unknown) => {
        if (!(error instanceof KvorumError)) throw error;
      });
      // The files lack the entry while an earlier checkpoint is written. The state machine reports its own failure.
      if ((stateMachine.findFiles()?.index ?? index) < index) {
        const written = stateMachine.checkpoint().catch(() => undefined);
        await Promise.race([written, pause(clock, applyWaitMs)]);
      }
    },
    // A salvaged state may have lost records.
    open: (minIndex) => (dataDir.isSalvaged ? undefined : node.shareSnapshot(minIndex)),
    onFatal,
  });
  opened.add(() => sharing.stop());
  return sharing;
}
