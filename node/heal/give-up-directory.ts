/**
 * What a node with `auto-heal` does between two runs if its directory is too damaged to open, or is out of date. It
 * waits until the cluster works without it, and then sets its files aside (M-13). Until then they stay in place, where
 * `kvorum cluster recover` may need them.
 */
import { addressPattern, AuditLog, unlessFailed } from '../../service/index.ts';
import { asNodeId } from '../../base/brand.ts';
import type { ClusterId, NodeId } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { logLines } from '../../base/pinned-messages.ts';
import { fetchRecord, GrpcBootstrapPeers } from '../../rpc/index.ts';
import type { CallPeer } from '../../rpc/index.ts';
import {
  findOwner,
  isSalvaging,
  maySetAside,
  readNote,
  setAside,
  setAsideMax,
  UnknownFormatError,
  UnrepairableError,
} from '../../storage/index.ts';
import type { Disk } from '../../storage/index.ts';
import { membershipCodec } from '../start/bootstrap.ts';
import type { NodeSettings } from '../ports.ts';
import { askLeader, configuredPeers } from './ask-leader.ts';

const retryMs = 1000;
const reportMs = 60_000;
const noMember = asNodeId('0'.repeat(16));

type Options = Pick<NodeSettings, 'name' | 'peerAddress' | 'admission' | 'electionTimeoutMs'> & {
  readonly directory: string;
  readonly damage: UnrepairableError;
};

type Deps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly callPeer: CallPeer;
  readonly signal: AbortSignal;
};

type Owner = { readonly clusterId: ClusterId; readonly nodeId: NodeId };

/** A new identity does not help against files of a newer build. */
export function needsNewIdentity(error: unknown): error is UnrepairableError {
  return error instanceof UnrepairableError && !(error instanceof UnknownFormatError);
}

/**
 * Resolves when the files are set aside, or `signal` aborts. The node must be closed, and the caller hold the lock.
 * Rejects with `UnrepairableError`, leaving the files in place, if this needs an operator.
 */
export async function giveUpDirectory(options: Options, deps: Deps): Promise<void> {
  const { directory, damage } = options;
  const { disk, clock, logger, signal } = deps;
  const refuse = (why: string): UnrepairableError =>
    new UnrepairableError(`${damage.message} The node does not heal itself, because ${why}.`);
  if (await isSalvaging(directory, disk)) throw damage;
  if (!(await maySetAside(directory, deps)))
    throw refuse(`it has done so ${setAsideMax} times already (see ${directory}/set-aside)`);
  const noted = (await readNote({ directory, name: 'voters' }, disk)) ?? [];
  const peers = [
    ...new Set([...noted.filter((each) => addressPattern.test(each)), ...configuredPeers(options)]),
  ];
  if (peers.length === 0) throw refuse('it knows of no other voter');
  const owner = await findOwner(directory, disk);
  // Only the leader knows whether a removed node has a successor to replace, and it needs the node's id.
  if (owner === undefined && (await readNote({ directory, name: 'removed' }, disk)) !== undefined)
    throw refuse('it was removed from its cluster');
  // By then, a leader that needs this node for its quorum has stepped down.
  const askAt = clock.monotonic() + 3 * options.electionTimeoutMs;
  for (let turn = 0, reportAt = 0; ; turn++) {
    if (clock.monotonic() >= reportAt) {
      logger.error(
        {
          err: damage,
          waitsFor: 'a quorum of the other voters, before it gives up its unusable directory',
        },
        logLines.directoryKept,
      );
      reportAt = clock.monotonic() + reportMs;
    }
    await pause(clock, retryMs);
    if (signal.aborted) return;
    disk.requireInPlace?.();
    if (clock.monotonic() < askAt) continue;
    const verdict = await ask(peers[turn % peers.length] ?? '', { ...options, owner }, deps);
    if (verdict === 'removed') throw refuse('it was removed from its cluster');
    if (verdict === 'dispensable') break;
  }
  const reason = damage.message;
  const path = await setAside(directory, { clusterId: owner?.clusterId, reason }, deps);
  new AuditLog({ logger, clock, events: { add: () => undefined } }).record(
    {
      action: 'node.setAside',
      actor: { kind: 'node' },
      arguments: { nodeId: owner?.nodeId, path },
    },
    { outcome: 'done' },
  );
}

async function ask(
  address: string,
  { name, peerAddress, owner }: Options & { readonly owner: Owner | undefined },
  deps: Deps,
): Promise<'dispensable' | 'removed' | undefined> {
  if (owner === undefined) {
    // Any response comes from a leader. Files of an unknown owner are never deleted.
    const peers = new GrpcBootstrapPeers(name, { ...deps, membershipCodec });
    const { clusterId } = (await unlessFailed(peers.hello(address))) ?? {};
    const standing = clusterId && (await askLeader(address, { clusterId, nodeId: noMember }, deps));
    return standing === undefined ? undefined : 'dispensable';
  }
  const standing = await askLeader(address, { ...owner, name, peerAddress }, deps);
  if (standing === undefined) return undefined;
  if (standing.kind === 'removed') return 'removed';
  // Members give a former member no record.
  if (standing.kind === 'replaced') return 'dispensable';
  const copy = await fetchRecord({ address, ...owner, key: '' }, deps);
  return copy?.isHealthy === true ? 'dispensable' : undefined;
}
