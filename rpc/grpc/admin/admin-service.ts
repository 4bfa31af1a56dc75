/** The Admin service's status and membership calls. Only `status` works on a node that is not the leader. */
import type { MonotonicMs } from '../../../base/brand.ts';
import type * as wire from '../../../protos/gen/admin.ts';
import {
  decodeChangeRequest,
  decodePlacementRequest,
  optionalName,
} from '../../codec/admin-codec.ts';
import type { AdminPort, Gateway, Grant } from '../../../service/index.ts';
import { encodeMembersResponse, encodeStatus, NotLeaderError } from '../../../api/index.ts';
import type { NodeDetails, NodeMeasurements, NodeWarning } from '../../../api/index.ts';
import type { CallHead } from '../../../net/index.ts';
import type { Action, Caller } from '../routes.ts';

export type AdminServiceDeps = {
  readonly gateway: Gateway;
  /** Absent: Status is served, but membership calls fail. */
  readonly admin?: AdminPort;
  /** Added to the node's status. */
  readonly warnings?: () => readonly NodeWarning[];
  /** What this caller may know of the node's recent past. Absent: the status has no details. */
  readonly history?: (head: CallHead) => Omit<NodeDetails, keyof NodeMeasurements>;
  readonly measurements?: () => NodeMeasurements;
};

export class AdminService {
  readonly #deps: AdminServiceDeps;

  constructor(deps: AdminServiceDeps) {
    this.#deps = deps;
  }

  status(
    { details }: wire.StatusRequest,
    _deadline: MonotonicMs,
    _access: Grant,
    caller?: Caller,
  ): Uint8Array {
    const { gateway, warnings, history, measurements } = this.#deps;
    const status = { ...gateway.status(), warnings: warnings?.() ?? [] };
    if (!details || history === undefined || caller === undefined) return encodeStatus(status);
    const measured = measurements?.() ?? { totals: undefined, certificates: [] };
    return encodeStatus({ ...status, details: { ...history(caller.head), ...measured } });
  }

  members(): Uint8Array {
    return encodeMembersResponse(this.#requireAdmin().members());
  }

  changeMembership(
    request: wire.ChangeMembershipRequest,
  ): Action<Promise<wire.IChangeMembershipResponse>> {
    const asked = decodeChangeRequest(request);
    return {
      describe: () => ({ ...asked.change, force: asked.force }),
      versionOf: ({ membershipIndex }) => membershipIndex,
      run: (deadline) => this.#requireAdmin().change(asked, { deadline }),
    };
  }

  transferLeadership(
    request: wire.TransferLeadershipRequest,
  ): Action<Promise<wire.ITransferLeadershipResponse>> {
    const target = optionalName(request.target);
    return {
      describe: () => ({ target }),
      run: async (deadline) => ({
        leaderId: await this.#requireAdmin().transfer(target, { deadline }),
      }),
    };
  }

  setPlacement(request: wire.SetPlacementRequest): Action<Promise<wire.ISetPlacementResponse>> {
    const asked = decodePlacementRequest(request);
    const { leaderRegions, readLeaseRegions } = asked.change;
    return {
      describe: () => ({ leaderRegions, readLeaseRegions, force: asked.force }),
      run: async (deadline) => {
        const { membershipIndex } = await this.#requireAdmin().change(asked, { deadline });
        return { membershipIndex, placement: this.#deps.gateway.status().membership?.placement };
      },
    };
  }

  #requireAdmin(): AdminPort {
    const { admin } = this.#deps;
    if (admin === undefined)
      throw new NotLeaderError('this node does not accept membership requests');
    return admin;
  }
}

/** Returns the handler that starts a background job of this node, or polls its progress. */
export function jobHandler<Progress extends { readonly isRunning: boolean }>(job: {
  request(): void;
  readonly progress: Progress;
}): (request: { readonly start: boolean }) => Action<Progress & { readonly running: boolean }> {
  return ({ start }) => ({
    describe: () => ({ start }),
    isRoutine: !start,
    run: () => {
      if (start) job.request();
      const { progress } = job;
      return { ...progress, running: progress.isRunning };
    },
  });
}
