/** The real gateway, KV service and state machine of a lease holder, over a log and a lease that the test controls. */
import { asLogIndex, asMonotonicMs, asNodeId, asTerm, asWallMs } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import {
  decodeGetResponse,
  decodeListResponse,
  encodeGetRequest,
  encodeListRequest,
} from '../../../client/core/index.ts';
import type { ClientEntry } from '../../../client/core/index.ts';
import type { Entry, ReadTicket } from '../../../raft/index.ts';
import { KvService } from '../../../rpc/grpc/kv-service.ts';
import { bytesOfMessage } from '../../../rpc/grpc/stream-writer.ts';
import { RequestMeter } from '../../../rpc/request-meter.ts';
import { RequestGateway } from '../../../service/kv/gateway.ts';
import type { GatewayNode } from '../../../service/kv/gateway.ts';
import { readsOf } from '../../../service/kv/state-reads.ts';
import type { Command, KvStateMachine } from '../../../storage/index.ts';
import type { Mutation } from '../../../api/model/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { DrivenMachine, term } from '../../support/storage/driven-machine.ts';
import { atomic, entryOf } from '../../support/storage/kv-fixture.ts';
import { overBytes } from '../../support/rpc/over-bytes.ts';
import type { OverBytes } from '../../support/rpc/over-bytes.ts';
import { defaultAccess } from '../../../service/index.ts';

export const deadline = asMonotonicMs(10_000);

export class LeaseHolder {
  readonly clock = new ManualClock();
  readonly requests = new RequestMeter(this.clock);
  readonly machine: KvStateMachine;
  readonly gateway: RequestGateway;
  readonly service: OverBytes<KvService>;
  /** The entries after the applied index. */
  readonly unapplied: Entry[] = [];
  /** The index of each wait under the lease. */
  readonly waits: number[] = [];
  /** The timestamp of the next entry. */
  now = 1_000_000;
  hasLease = true;
  isApplyBlocked = false;
  /** The result of the check after a read. */
  isConfirmed = true;
  /** What a wait under the lease leads to. */
  onWait: 'apply' | 'loseLease' | 'hang' | 'throw' = 'apply';

  static async open(): Promise<LeaseHolder> {
    return new LeaseHolder((await DrivenMachine.open()).machine);
  }

  constructor(machine: KvStateMachine) {
    const { clock, requests } = this;
    this.machine = machine;
    this.gateway = new RequestGateway(
      { nodeId: asNodeId('00000000000000a1'), incarnation: 1 },
      {
        clock,
        logger: silentLogger,
        state: readsOf(machine),
        status: unexpected,
        forward: unexpected,
        grpcAddressOf: () => undefined,
        nameOf: (id) => id,
        isRemoved: () => false,
      },
    );
    this.gateway.attach(this.#node());
    const deps = { gateway: this.gateway, clock, requests };
    this.service = overBytes(new KvService(deps));
  }

  /** Appends an entry without applying it, and returns its index. */
  append(command: Command, change: Partial<Entry> = {}): number {
    const index = this.#logEnd + 1;
    this.unapplied.push({ ...entryOf(index, command), stampedAt: asWallMs(this.now), ...change });
    return index;
  }

  propose(...mutations: readonly Mutation[]): number {
    return this.append(atomic({ mutations }));
  }

  commit(...mutations: readonly Mutation[]): void {
    this.applyUpTo(this.propose(...mutations));
  }

  applyUpTo(index: number): void {
    this.machine.apply(this.unapplied.splice(0, Math.max(0, index - this.machine.lastApplied)));
  }

  async get(
    keys: readonly Uint8Array[],
    database = 0,
  ): Promise<ReturnType<typeof decodeGetResponse>> {
    const request = encodeGetRequest(keys, { withExpiry: true });
    const access = { ...defaultAccess, database, isReadOnly: true };
    return decodeGetResponse(await this.service.get(request, deadline, access));
  }

  async list(
    selector: Parameters<typeof encodeListRequest>[0],
    database = 0,
  ): Promise<readonly ClientEntry[]> {
    const access = { ...defaultAccess, database, isReadOnly: true };
    const entries = [];
    for await (const message of this.service.list(encodeListRequest(selector), deadline, access)) {
      entries.push(...decodeListResponse(bytesOfMessage(message)).entries);
    }
    return entries;
  }

  get #logEnd(): number {
    return this.machine.lastApplied + this.unapplied.length;
  }

  #ticket(kind: ReadTicket['kind']): ReadTicket {
    return { kind, term, readIndex: asLogIndex(this.#logEnd), leaseId: 1 };
  }

  #node(): GatewayNode {
    return {
      commandsAhead: unexpected,
      proposeIn: unexpected,
      tryReadTicket: () => undefined,
      tryHolderTicket: () => (this.hasLease ? this.#ticket('readLease') : undefined),
      unappliedEntries: (after, upTo) =>
        this.unapplied.filter(({ index }) => index > after && index <= upTo),
      whenAppliedUnder: (ticket, settle) => {
        this.waits.push(ticket.readIndex);
        if (this.onWait === 'throw') throw new WouldWait();
        if (this.onWait === 'apply') this.applyUpTo(ticket.readIndex);
        if (this.onWait !== 'hang') settle(this.onWait === 'apply' ? ticket : undefined);
      },
      requestRead: (settle) => {
        if (this.onWait === 'hang') return;
        if (!this.isApplyBlocked || settle.mayReadBeforeApply !== true)
          this.applyUpTo(this.#logEnd);
        settle(this.#ticket('readIndex'));
      },
      holds: ({ kind }) => kind === 'readIndex' || this.isConfirmed,
      ageMs: () => undefined,
      isDiverged: false,
      lacksState: false,
      fullDisks: [],
      leadership: () => ({ role: 'follower', term: asTerm(1), leader: undefined }),
    };
  }
}

export class WouldWait extends Error {}

function unexpected(): never {
  throw new Error('unexpected call');
}
