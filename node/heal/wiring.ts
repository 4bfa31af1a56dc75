/** The regular checks of a running member: whether it was removed and, with `auto-heal`, what there is to heal. */
import { repeat } from '../../base/loop.ts';
import { BootstrapError } from '../../api/index.ts';
import { MemberHealer } from '../../service/index.ts';
import {
  CorruptionError,
  IoError,
  otherVoters,
  pruneSetAside,
  storeNote,
  UnrepairableError,
} from '../../storage/index.ts';
import type { CoreParts, NodePorts, NodeSettings } from '../ports.ts';
import type { Standing } from './standing.ts';

const checkMs = 250;
const pruneMs = 10_000;
/** The pause of a check after a file operation has failed. */
const retryMs = 60_000;

const unusable = {
  rolledBack: 'was set back to an older copy',
  ahead: 'is ahead of the voters, which were set back to older copies',
  replaced: 'belongs to a member that was replaced while the directory was away',
} as const;

type Parts = CoreParts & {
  readonly standing: Standing;
  readonly streams: { readonly stop: () => void };
};

type Check = () => Promise<void> | void;

/** Returns the leader's part, if the node heals. */
export function startHealing(
  settings: NodeSettings,
  ports: NodePorts,
  parts: Parts,
): MemberHealer | undefined {
  const { clock } = ports;
  const { self, node, standing } = parts;
  const { clusterId, nodeId } = self;
  if (ports.listen === undefined || !parts.runs('healing')) return undefined;
  startCheck(async () => await standing.askIfInDoubt({ clusterId, nodeId }, node), ports);
  startCheck(stopIfRemoved(ports, parts), ports);
  if (settings.exitsIfRemoved) startCheck(failIfRemoved(ports, parts), ports);
  if (!settings.autoHeal) return undefined;
  const healer = new MemberHealer(settings, { ...parts, node: parts.heldNode, clock });
  healer.onAnnounced(nodeId, settings.peerAddress);
  startCheck(async () => await healer.replaceDead(), ports);
  startCheck(async () => await healer.recordMoves(), ports);
  for (const checkOf of [failIfUnusable, noteVoters, pruneCopies])
    startCheck(checkOf(ports, parts), ports);
  return healer;
}

/** Each check has its own timer, so that a hung disk or a slow peer delays no other. */
function startCheck(check: Check, ports: NodePorts): void {
  const step = async (): Promise<number> => {
    try {
      await check();
      return checkMs;
    } catch (error) {
      if (!(error instanceof IoError)) throw error;
      ports.logger.warn({ err: error }, 'could not update the data directory; trying again later');
      return retryMs;
    }
  };
  const loop = repeat(ports, step);
  // A hung check must not delay the close either.
  ports.opened.add(() => void loop.stop());
}

/** The process keeps running: a supervisor would restart it without end, and its status says what has happened. */
function stopIfRemoved(ports: NodePorts, { node, standing, streams }: Parts): Check {
  const { directory, plainDisk, identity } = ports.dataDir;
  let isNoted = false;
  return async () => {
    const { membership, isMembershipCommitted } = node.status();
    if (isMembershipCommitted && membership.removed?.has(identity.nodeId) === true)
      standing.onRemoved();
    if (isNoted || !standing.isRemoved) return;
    ports.logger.warn({}, 'this node was removed from the cluster, and serves nothing');
    streams.stop();
    ports.onHealthChange?.();
    await storeNote({ directory, name: 'removed' }, [identity.nodeId], plainDisk);
    isNoted = true;
  };
}

function failIfRemoved({ dataDir }: NodePorts, { standing }: Parts): Check {
  return () => {
    if (standing.verdict !== 'removed') return;
    throw new BootstrapError(
      `${dataDir.directory} belongs to a member that was removed from the cluster. To add the node again, empty the ` +
        "directory and start it with --join. On Kubernetes, delete the pod's volume claim, and then the pod",
    );
  };
}

/** Ends the run with the error for which the caller rebuilds the state, or gives up the directory. */
function failIfUnusable({ dataDir, onFatal }: NodePorts, { node, standing, audit }: Parts): Check {
  let hasFailed = false;
  return () => {
    const { verdict, isRemoved } = standing;
    if (hasFailed || (isRemoved && verdict !== 'replaced')) return;
    const { role, leader, divergence } = node.status();
    if (verdict !== undefined && verdict !== 'removed') {
      hasFailed = true;
      onFatal(new UnrepairableError(`${dataDir.directory} ${unusable[verdict]}.`));
    } else if (divergence.fence !== undefined && role === 'follower' && leader !== undefined) {
      hasFailed = true;
      const { index } = divergence.fence;
      audit.record(
        { action: 'node.rebuild', actor: { kind: 'node' }, arguments: { index } },
        { outcome: 'done' },
      );
      onFatal(new CorruptionError(`the state differs from the quorum's at entry ${index}`));
    }
  };
}

function noteVoters({ dataDir }: NodePorts, { node }: Parts): Check {
  const { directory, plainDisk, identity } = dataDir;
  let noted: string | undefined;
  return async () => {
    const voters = otherVoters(node.status().membership, identity.nodeId);
    if (voters.join() === noted) return;
    await storeNote({ directory, name: 'voters' }, voters, plainDisk);
    noted = voters.join();
  };
}

/** It does not wait until the node has caught up, which may need the space. */
function pruneCopies({ dataDir, clock, stats }: NodePorts, { self, node, audit }: Parts): Check {
  const { directory, plainDisk: disk } = dataDir;
  const { clusterId } = self;
  // Only the newest copy is measured, and a copy never changes.
  let measured: { readonly path: string; readonly bytes: number } | undefined;
  const directoryBytes = async (path: string): Promise<number> => {
    if (measured?.path !== path) measured = { path, bytes: await stats.directoryBytes(path) };
    return measured.bytes;
  };
  let dueAt = 0;
  return async () => {
    if (clock.monotonic() < dueAt || node.status().leader === undefined) return;
    dueAt = clock.monotonic() + pruneMs;
    const paths = await pruneSetAside({ directory, clusterId }, { disk, clock, directoryBytes });
    for (const path of paths) {
      audit.record(
        { action: 'node.deleteSetAside', actor: { kind: 'node' }, arguments: { path } },
        { outcome: 'done' },
      );
    }
  };
}
