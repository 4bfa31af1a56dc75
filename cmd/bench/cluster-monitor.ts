/** Samples the leadership, CPU time and memory of a cluster's nodes during a benchmark. */
import { adminMethods } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import * as wire from '../../protos/gen/admin.ts';
import { ClusterPin } from '../../client/core/index.ts';
import {
  ConnectError,
  HandshakeError,
  LoadClient,
  locateMember,
  PeerProtocolError,
} from '../../net/index.ts';
import type { Field, TlsTrust } from '../../net/index.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';

const { Role, StatusRequest, StatusResponse } = wire;
const statusPath = adminMethods.Status.path;

export type NodeSample = {
  readonly name: string;
  /** The endpoint that was queried. */
  readonly grpcAddress: string;
  readonly isLeader: boolean;
  readonly knowsLeader?: boolean;
  /** Undefined for a node without one. */
  readonly region?: string | undefined;
  readonly holdsReadLease?: boolean;
  /** User plus system time since the process started. */
  readonly cpuUs: number;
  readonly memoryBytes: number;
};

export type MonitorDeps = {
  readonly clock: Clock;
  /** Defaults to a new pin. */
  readonly pin?: ClusterPin;
  /** Request headers, such as the authorization. */
  readonly fields?: readonly Field[];
  readonly tls?: TlsTrust;
};

type Member = {
  readonly endpoint: string;
  readonly client: LoadClient;
  readonly status: wire.StatusResponse;
};

export class ClusterMonitor {
  readonly #members: readonly Member[];

  /**
   * Connects to the endpoints and to the advertised addresses of all other members. The first endpoint that responds
   * selects the cluster. Throws `ConnectError` if none responds.
   */
  static async open(endpoints: readonly string[], deps: MonitorDeps): Promise<ClusterMonitor> {
    const pinned = { pin: new ClusterPin(endpoints), ...deps };
    const members = new Map<string, Member>();
    let handshakeError: HandshakeError | undefined;
    const add = async (endpoint: string): Promise<void> => {
      const member = await tryConnect(endpoint, pinned);
      if (member instanceof HandshakeError) handshakeError = member;
      if (member instanceof ConnectError) return;
      if (members.has(member.status.nodeId)) member.client.close();
      else members.set(member.status.nodeId, member);
    };
    try {
      const rest = [...endpoints];
      while (members.size === 0 && rest.length > 0) await add(rest.shift() ?? '');
      const [first] = members.values();
      if (first === undefined) {
        throw handshakeError ?? new ConnectError(`no node responded at ${endpoints.join(', ')}`);
      }
      await settleAll(rest.map(add));
      const advertised = first.status.members
        .filter(({ id, grpcAddress }) => grpcAddress && !members.has(id))
        .map(({ grpcAddress }) => locateMember(grpcAddress, { namedBy: first.endpoint, endpoints }))
        .filter((endpoint) => !endpoints.includes(endpoint));
      await settleAll(advertised.map(add));
    } catch (error) {
      for (const { client } of members.values()) client.close();
      throw error;
    }
    return new ClusterMonitor(
      [...members.values()].toSorted((a, b) => (a.endpoint < b.endpoint ? -1 : 1)),
    );
  }

  private constructor(members: readonly Member[]) {
    this.#members = members;
  }

  /** The regions in the membership, whether or not a node of theirs responds. */
  get regions(): readonly string[] {
    const members = this.#members.flatMap(({ status }) => status.members);
    return [...new Set(members.flatMap(({ region }) => region || []))];
  }

  /** Samples every member that responds, in endpoint order. */
  async sample(): Promise<readonly NodeSample[]> {
    const samples = await Promise.all(
      this.#members.map(async ({ endpoint, client }) => {
        const status = await fetchStatus(client);
        if (status === undefined) return [];
        return [
          {
            name: status.name,
            grpcAddress: endpoint,
            isLeader: status.role === Role.ROLE_LEADER,
            knowsLeader: status.leaderId !== '',
            region: status.region === '' ? undefined : status.region,
            holdsReadLease: status.holdsReadLease,
            cpuUs: status.cpuUs,
            memoryBytes: status.memoryBytes,
          },
        ];
      }),
    );
    return samples.flat();
  }

  close(): void {
    for (const { client } of this.#members) client.close();
  }
}

/** Sums the CPU time used between two samples by the nodes that are in both and did not restart. */
export function cpuUsBetween(before: readonly NodeSample[], after: readonly NodeSample[]): number {
  return after.reduce((sum, node) => {
    const earlier = before.find(({ grpcAddress }) => grpcAddress === node.grpcAddress);
    if (earlier === undefined || earlier.cpuUs > node.cpuUs) return sum;
    return sum + node.cpuUs - earlier.cpuUs;
  }, 0);
}

/** Like `Promise.all`, but waits for every promise to settle before it rejects. */
async function settleAll(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}

async function tryConnect(endpoint: string, deps: MonitorDeps): Promise<Member | ConnectError> {
  let client: LoadClient | undefined;
  try {
    const { fields = [], tls } = deps;
    client = await LoadClient.open(
      { endpoints: [endpoint], connectionsPerEndpoint: 1, fields, tls },
      deps,
    );
    const status = await fetchStatus(client);
    if (status === undefined) throw new ConnectError(`${endpoint} returned no status`);
    return { endpoint, client, status };
  } catch (error) {
    client?.close();
    if (error instanceof ConnectError) return error;
    // An advertised address may lead to any kind of server.
    if (error instanceof PeerProtocolError) return new ConnectError(error.message);
    throw error;
  }
}

/** gRPC's PERMISSION_DENIED and UNAUTHENTICATED. */
const authErrorCodes = [7, 16];

/** Returns undefined if the call fails. Throws `CommandError` if the node rejects the caller's credentials. */
async function fetchStatus(client: LoadClient): Promise<wire.StatusResponse | undefined> {
  const result = await client.unary(statusPath, StatusRequest.encode({}).finish());
  if (result.kind === 'ok') return StatusResponse.decode(result.message);
  const { end } = result;
  if (end.kind === 'responded' && authErrorCodes.includes(end.code)) {
    const { notAllowed: exitCode } = exitCodes;
    throw new CommandError(end.message, { exitCode, code: 'UNAUTHENTICATED' });
  }
  return undefined;
}
