/** The parts of `startNode` that concern being a read replica, and snapshots from members that do not lead. */
import { asMonotonicMs } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import { within } from '../../base/waits.ts';
import {
  fetchSnapshot,
  reportReplica,
  SnapshotSharing,
  withStreamTimeouts,
} from '../../rpc/index.ts';
import type { FetchOutcome, FetchRequest, LocalCluster } from '../../rpc/index.ts';
import { membershipCodec } from '../start/bootstrap.ts';
import type { Standing } from '../heal/standing.ts';
import type { CoreParts, NodePorts, NodeSettings } from '../ports.ts';
import { SnapshotIntake } from '../snapshot-intake.ts';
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
  {
    self,
    node,
    hello,
    standing,
    intake,
  }: CoreParts & { readonly standing: Standing; readonly intake: SnapshotIntake },
): Replica | undefined {
  if (admission.kind !== 'replica') return undefined;
  const { clock, random, logger, opened, onFatal } = ports;
  const { callPeer } = ports.dialer;
  const sources = new SnapshotSources({
    self: { nodeId: self.nodeId, region, zone },
    node: intake,
    hello,
    fetch: fetcherOf(ports, { self, node }),
    mayResume: () => intake.mayResume,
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

export function startSnapshotIntake(ports: NodePorts, parts: CoreParts): SnapshotIntake {
  const { clock, logger, opened, onFatal } = ports;
  const intake = new SnapshotIntake({
    node: parts.node,
    staged: () => parts.stores.stateMachine.incoming.staged,
    fetch: fetcherOf(ports, parts),
    clock,
    logger,
    onFatal,
  });
  opened.add(() => intake.stop());
  return intake;
}

function fetcherOf(
  { dialer, clock }: NodePorts,
  { self, node }: Pick<CoreParts, 'self' | 'node'>,
): (request: FetchRequest) => Promise<FetchOutcome> {
  const dialPeer = withStreamTimeouts(dialer.dialPeer, self.electionTimeoutMs, clock);
  const offerSnapshot: Replica['offerSnapshot'] = async (offer) =>
    await node.offerFetchedSnapshot(offer);
  return async (request) =>
    await fetchSnapshot(request, { self, clock, dialPeer, membershipCodec, offerSnapshot });
}

export function startSnapshotSharing(
  { clock, logger, opened, onFatal }: NodePorts,
  { node, gateway, runs, stores: { stateMachine } }: CoreParts,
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
        await within(clock, applyWaitMs, written);
      }
    },
    open: (minIndex, resumer) =>
      runs('copies_for_peers') ? node.shareSnapshot(minIndex, resumer) : undefined,
    onFatal,
  });
  opened.add(() => sharing.stop());
  return sharing;
}
