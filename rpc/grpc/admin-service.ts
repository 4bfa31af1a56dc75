/** The Admin service's status and membership calls. Only `status` works on a node that is not the leader. */
import type { MonotonicMs } from '../../base/brand.ts';
import { kvorum } from '../../protos/gen/admin.js';
import {
  decodeChangeRequest,
  decodeMembersRequest,
  decodeTransferRequest,
  encodeChangeResponse,
  encodeMembersResponse,
  encodeStatus,
  encodeTransferResponse,
} from '../codec/admin-codec.ts';
import type { AdminPort, CompactionPort, Gateway, NodeWarning } from '../../api/index.ts';
import { countFields, decodeMessage } from '../codec/wire.ts';
import { NotLeaderError } from '../../api/index.ts';

const { CompactRequest, CompactResponse, StatusRequest } = kvorum.admin.v1;

/** Allows for fields that later versions may add. */
const fieldsMax = 64;

export class AdminService {
  readonly #gateway: Gateway;
  readonly #admin: AdminPort | undefined;
  readonly #warnings: (() => readonly NodeWarning[]) | undefined;

  constructor(deps: {
    readonly gateway: Gateway;
    readonly admin?: AdminPort;
    readonly warnings?: () => readonly NodeWarning[];
  }) {
    this.#warnings = deps.warnings;
    this.#gateway = deps.gateway;
    this.#admin = deps.admin;
  }

  status(request: Uint8Array): Uint8Array {
    countFields(request, {
      shape: {},
      fieldsMax,
      message: 'The status request has too many fields.',
    });
    decodeMessage(request, (source) => StatusRequest.decode(source));
    return encodeStatus({ ...this.#gateway.status(), warnings: this.#warnings?.() ?? [] });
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

  #requireAdmin(): AdminPort {
    if (this.#admin === undefined)
      throw new NotLeaderError('this node does not accept membership requests');
    return this.#admin;
  }
}
