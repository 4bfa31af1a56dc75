/**
 * Detects that this node, started with an empty data directory and without `--join`, has bootstrapped a second cluster
 * at
 * the address of a member of another one. The sign is a peer handshake from that other cluster.
 *
 * Anyone who reaches a clear-text peer port can send such a handshake, so it stops only a provisional node: one that
 * has
 * never had another member and whose directory is new. An established node keeps running and warns.
 */
import type { ClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import type { Membership } from '../../raft/index.ts';
import { BootstrapError } from '../../api/index.ts';
import type { NodeWarning } from '../../api/index.ts';
import { replaceFile } from '../../storage/index.ts';
import type { Disk, Identity } from '../../storage/index.ts';

/** How long a single-member cluster counts as provisional after its data directory was created. */
export const provisionalMs = 15 * 60_000;
/** How long the warning lasts after the last handshake. A rejected member retries every 5 s. */
const warningMs = 15_000;
/** This file stops a restarted node from serving the second cluster again. Its content is only informative. */
const markerName = 'second-cluster';

type Directory = { readonly directory: string; readonly disk: Disk };
type Caller = {
  readonly clusterId: ClusterId;
  readonly from: string;
  readonly peerAddress: string;
};

export type SecondClusterDeps = {
  readonly dataDirectory: Directory & {
    readonly identity: Pick<Identity, 'createdAt' | 'nodeId'>;
    /** A seeded node replaces another cluster on purpose. */
    readonly isSeeded?: boolean;
  };
  readonly clock: Clock;
  readonly membership: () => Membership;
  /** Fetches the identity of the node at a peer address. Rejects with a `KvorumError`. */
  readonly hello: (
    address: string,
  ) => Promise<{ readonly nodeId: string; readonly clusterId: ClusterId | undefined }>;
  readonly onFatal: (error: unknown) => void;
};

/** Rejects with `BootstrapError` if an earlier run marked the directory as a second cluster. */
export async function refuseSecondCluster({ directory, disk }: Directory): Promise<void> {
  if ((await disk.read(`${directory}/${markerName}`)) !== undefined)
    throw secondClusterError(directory);
}

export class SecondClusterWatch {
  readonly #deps: SecondClusterDeps;
  #last: { readonly clusterId: ClusterId; readonly at: number } | undefined;
  /** At most one caller is verified at a time. */
  #isVerifying = false;

  constructor(deps: SecondClusterDeps) {
    this.#deps = deps;
  }

  /** Set while nodes of another cluster keep connecting. */
  get warning(): NodeWarning | undefined {
    const last = this.#last;
    if (last === undefined || this.#deps.clock.monotonic() - last.at > warningMs) return undefined;
    return {
      code: 'SECOND_CLUSTER',
      message:
        `nodes of cluster ${last.clusterId} expect a member at this node's peer address. If this node was ` +
        'that member and lost its data directory, it now serves a second cluster: stop it, and keep the other nodes as they are',
    };
  }

  /** Handles a handshake from a node of another cluster. */
  onCall(caller: Caller): void {
    this.#last = { clusterId: caller.clusterId, at: this.#deps.clock.monotonic() };
    if (this.#isVerifying || !this.#isProvisional) return;
    this.#isVerifying = true;
    this.#verify(caller).then(() => (this.#isVerifying = false), this.#deps.onFatal);
  }

  get #isProvisional(): boolean {
    const { dataDirectory, clock, membership } = this.#deps;
    if (dataDirectory.isSeeded === true) return false;
    const { members, removed } = membership();
    const ageMs = Math.abs(clock.wall() - dataDirectory.identity.createdAt);
    const isAlone = members.size === 1 && members.has(dataDirectory.identity.nodeId);
    return isAlone && (removed?.size ?? 0) === 0 && ageMs < provisionalMs;
  }

  /** Dials the caller's claimed address, and rejects with `BootstrapError` if the caller is really there. */
  async #verify({ clusterId, from, peerAddress }: Caller): Promise<void> {
    const { dataDirectory, hello } = this.#deps;
    const found = await hello(peerAddress).catch(ignoreFailure);
    if (found?.clusterId !== clusterId || found.nodeId !== from || !this.#isProvisional) return;
    const { directory, disk } = dataDirectory;
    const note = `node ${from} of cluster ${clusterId} at ${peerAddress}`;
    await replaceFile(disk, { directory, name: markerName }, Buffer.from(`${note}\n`));
    throw secondClusterError(directory, note);
  }
}

function secondClusterError(
  directory: string,
  caller = 'a node of another cluster',
): BootstrapError {
  return new BootstrapError(
    `this node started with an empty data directory and bootstrapped a second cluster, but ${caller} expects a ` +
      "member at its address. Keep the other nodes as they are. If this node's directory is mounted elsewhere, bring it " +
      `back; if it is lost, remove the member (kvorum cluster remove), move ${directory} aside and start this node with ` +
      `--join; if the other cluster is not needed any more, stop its nodes and delete ${directory}/${markerName}`,
  );
}
