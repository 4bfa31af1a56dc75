/** The Admin service's status and membership calls. Only `status` works on a node that is not the leader. */
import type { MonotonicMs } from '../../../base/brand.ts';
import {
  CompactRequest,
  CompactResponse,
  ScrubRequest,
  ScrubResponse,
  StatusRequest,
} from '../../../protos/gen/admin.ts';
import {
  decodeChangeRequest,
  decodeMembersRequest,
  decodePlacementRequest,
  decodeTransferRequest,
  encodeChangeResponse,
  encodePlacementResponse,
  encodeTransferResponse,
} from '../../codec/admin-codec.ts';
import type { AdminPort, CompactionPort, Gateway, ScrubPort } from '../../../service/index.ts';
import { encodeMembersResponse, encodeStatus, NotLeaderError } from '../../../api/index.ts';
import type { NodeDetails, NodeMeasurements, NodeWarning } from '../../../api/index.ts';
import type { CallHead } from '../../../net/index.ts';
import { countFields, decodeMessage } from '../../../api/wire/index.ts';

/** Allows for fields that later versions may add. */
const fieldsMax = 64;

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

  status(request: Uint8Array, head: CallHead): Uint8Array {
    countFields(request, {
      shape: {},
      fieldsMax,
      message: 'The status request has too many fields.',
    });
    const { details } = decodeMessage(request, (source) => StatusRequest.decode(source));
    const { gateway, warnings, history, measurements } = this.#deps;
    const status = { ...gateway.status(), warnings: warnings?.() ?? [] };
    if (!details || history === undefined) return encodeStatus(status);
    const measured = measurements?.() ?? { totals: undefined, certificates: [] };
    return encodeStatus({ ...status, details: { ...history(head), ...measured } });
  }

  members(request: Uint8Array): Uint8Array {
    decodeMembersRequest(request);
    return encodeMembersResponse(this.#requireAdmin().members());
  }

  async changeMembership(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const change = decodeChangeRequest(request);
    return encodeChangeResponse(await this.#requireAdmin().change(change, { deadline }));
  }

  async transferLeadership(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const target = decodeTransferRequest(request);
    return encodeTransferResponse(await this.#requireAdmin().transfer(target, { deadline }));
  }

  async setPlacement(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const change = decodePlacementRequest(request);
    const { membershipIndex } = await this.#requireAdmin().change(change, { deadline });
    const { membership } = this.#deps.gateway.status();
    return encodePlacementResponse(membershipIndex, membership?.placement);
  }

  compact(request: Uint8Array, compaction: CompactionPort): Uint8Array {
    countFields(request, {
      shape: {},
      fieldsMax,
      message: 'The compact request has too many fields.',
    });
    if (decodeMessage(request, (source) => CompactRequest.decode(source)).start)
      compaction.request();
    const { isRunning: running, ...result } = compaction.progress;
    return CompactResponse.encode({ running, ...result }).finish();
  }

  scrub(request: Uint8Array, scrub: ScrubPort): Uint8Array {
    countFields(request, {
      shape: {},
      fieldsMax,
      message: 'The scrub request has too many fields.',
    });
    if (decodeMessage(request, (source) => ScrubRequest.decode(source)).start) scrub.request();
    const { isRunning: running, lostKeys, ...counts } = scrub.progress;
    return ScrubResponse.encode({ running, lostKeys: [...lostKeys], ...counts }).finish();
  }

  #requireAdmin(): AdminPort {
    const { admin } = this.#deps;
    if (admin === undefined)
      throw new NotLeaderError('this node does not accept membership requests');
    return admin;
  }
}
