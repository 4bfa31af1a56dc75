/** Both sides of the peer port's calls for the way back from a disaster: Lineage, Supersede and ResetAdmin. */
import { isClusterId } from '../../base/brand.ts';
import type { ClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { PeerProtocolError } from '../../api/index.ts';
import * as wire from '../../protos/gen/raft.ts';
import { peerMethods } from './channel.ts';
import type { CallPeer } from './channel.ts';
import { decodeCopy } from './codec/raft-codec.ts';

const lineageTimeoutMs = 2000;
/** The callee may make Lineage calls of its own. */
const supersedeTimeoutMs = 2 * lineageTimeoutMs;

/** A cluster, and the clusters that it was recovered from. */
export type Lineage = {
  readonly clusterId: ClusterId;
  readonly formerClusterIds: readonly ClusterId[];
};

export type AdminReset = wire.ResetAdminRequest;
export type AdminResetResult = wire.ResetAdminResponse;

/** Each throws `PeerUnreachableError` if a retry may help, and `PeerRefusedError` if not. `address` is the caller's. */
export type RecoveryHandlers = {
  readonly lineage: () => Lineage;
  readonly supersede: (successor: Lineage, address?: string) => Promise<void>;
  readonly resetAdmin: (request: AdminReset, address?: string) => Promise<AdminResetResult>;
};

type Method = (request: Uint8Array, address?: string) => Uint8Array | Promise<Uint8Array>;

/** Returns the handlers as functions over bytes, by method. */
export function recoveryMethods(handlers: RecoveryHandlers): ReadonlyMap<string, Method> {
  const supersede = async (request: Uint8Array, address?: string): Promise<Uint8Array> => {
    await handlers.supersede(decodeLineage(request), address);
    return wire.SupersedeResponse.encode({}).finish();
  };
  const resetAdmin = async (request: Uint8Array, address?: string): Promise<Uint8Array> => {
    const reset = decodeCopy(wire.ResetAdminRequest, request);
    if (!/^[0-9a-f]{64}$/.test(reset.hash)) throw new PeerProtocolError('invalid token hash');
    return wire.ResetAdminResponse.encode(await handlers.resetAdmin(reset, address)).finish();
  };
  return new Map<string, Method>([
    [peerMethods.lineage, () => encodeLineage(handlers.lineage())],
    [peerMethods.supersede, supersede],
    [peerMethods.resetAdmin, resetAdmin],
  ]);
}

/** The calls throw as `CallPeer` does. */
export class RecoveryCalls {
  readonly #callPeer: CallPeer;
  readonly #clock: Clock;

  constructor(callPeer: CallPeer, clock: Clock) {
    this.#callPeer = callPeer;
    this.#clock = clock;
  }

  async lineage(address: string): Promise<Lineage> {
    const bytes = wire.LineageRequest.encode({}).finish();
    const call = { address, method: peerMethods.lineage, bytes, timeoutMs: lineageTimeoutMs };
    return decodeLineage(await this.#callPeer(call, this.#clock));
  }

  async supersede(address: string, successor: Lineage): Promise<void> {
    const bytes = encodeLineage(successor);
    await this.#callPeer(
      { address, method: peerMethods.supersede, bytes, timeoutMs: supersedeTimeoutMs },
      this.#clock,
    );
  }

  async resetAdmin(address: string, request: AdminReset): Promise<AdminResetResult> {
    const bytes = wire.ResetAdminRequest.encode(request).finish();
    // The margin lets the node's own error arrive, which says more than a timeout.
    const timeoutMs = request.timeoutMs + lineageTimeoutMs;
    const reply = await this.#callPeer(
      { address, method: peerMethods.resetAdmin, bytes, timeoutMs },
      this.#clock,
    );
    return decodeCopy(wire.ResetAdminResponse, reply);
  }
}

function encodeLineage(lineage: Lineage): Uint8Array {
  return wire.ClusterLineage.encode(lineage).finish();
}

function decodeLineage(bytes: Uint8Array): Lineage {
  const { clusterId, formerClusterIds } = decodeCopy(wire.ClusterLineage, bytes);
  if (!isClusterId(clusterId) || !formerClusterIds.every((id) => isClusterId(id))) {
    throw new PeerProtocolError('invalid cluster id');
  }
  return { clusterId, formerClusterIds };
}
