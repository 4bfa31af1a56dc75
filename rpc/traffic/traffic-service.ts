/** `Admin.SampleTraffic`. A sample lasts as long as its call, so nothing stays on when the caller vanishes. */
import { OverloadedError, trafficPrefixPartsMax, trafficSampleMsMax } from '../../api/index.ts';
import { countKeyParts } from '../../api/model/index.ts';
import { requireValid, requireWithin } from '../../api/wire/index.ts';
import type { DatabaseNumber, MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type * as wire from '../../protos/gen/admin.ts';
import type { CallGuard, Gateway, Grant } from '../../service/index.ts';
import type { Caller } from '../grpc/routes.ts';
import type { MeteredCall, RequestMeter } from '../request-meter.ts';
import { databaseOf, touchesOf } from './touches.ts';
import { TrafficTable } from './traffic-table.ts';

/** Of one database, and likewise of all databases. Each sample adds work to each call that it covers. */
const samplesOfOneMax = 4;
/** Bounds the memory. A sample of all databases is exempt, so that tenants cannot keep the operator out. */
const samplesMax = 16;

export type TrafficServiceDeps = {
  readonly clock: Clock;
  readonly gateway: Gateway;
  readonly guard: CallGuard;
  readonly requests: RequestMeter;
  readonly nameOfDatabase: (database: DatabaseNumber) => string | undefined;
};

/** Without `database`, a sample covers all databases. */
type Sample = { readonly database: DatabaseNumber | undefined; readonly table: TrafficTable };

export class TrafficService {
  readonly #deps: TrafficServiceDeps;
  #samples: readonly Sample[] = [];

  constructor(deps: TrafficServiceDeps) {
    this.#deps = deps;
  }

  async sampleTraffic(
    { durationMs, prefix }: wire.SampleTrafficRequest,
    _deadline: MonotonicMs,
    grant: Grant,
    caller?: Caller,
  ): Promise<wire.ISampleTrafficResponse> {
    const { clock, gateway, nameOfDatabase } = this.#deps;
    requireWithin(
      durationMs <= trafficSampleMsMax,
      `A sample lasts at most ${trafficSampleMsMax} ms.`,
    );
    requireValid(
      prefix.length <= trafficPrefixPartsMax &&
        prefix.every((part) => part.length === 0 || countKeyParts(part) === 1),
      `The prefix must be a list of at most ${trafficPrefixPartsMax} encoded key parts.`,
    );
    const database = this.#seesAll(grant, caller) ? undefined : grant.database;
    const table = new TrafficTable(prefix);
    const startedAt = clock.monotonic();
    if (durationMs > 0) await this.#run({ database, table }, durationMs, caller);
    const { nodeId, members } = gateway.status();
    return {
      nodeId,
      grpcAddress: members.find(({ id }) => id === nodeId)?.grpcAddress,
      nodes: this.#nodesOf(database, members),
      durationMs: Math.round(clock.monotonic() - startedAt),
      rows: table.rows.map((row) => ({
        database: nameOfDatabase(row.database) ?? '(dropped)',
        operation: row.operation,
        scope: row.scope,
        part: Buffer.from(row.part, 'latin1'),
        millicalls: Math.round(1000 * row.calls),
        entries: row.entries,
        // A refused commit may claim a blob of any size.
        bytes: Math.min(row.bytes, Number.MAX_SAFE_INTEGER),
        timeUs: Math.round(1000 * row.timeMs),
      })),
    };
  }

  #seesAll({ isAdmin }: Grant, caller: Caller | undefined): boolean {
    if (caller === undefined || caller.head.database !== undefined) return false;
    return isAdmin === true || this.#deps.guard.mayAdminister?.(caller.head) === true;
  }

  async #run(sample: Sample, durationMs: number, caller: Caller | undefined): Promise<void> {
    const { clock, requests } = this.#deps;
    const alike = this.#samples.filter(({ database }) => database === sample.database);
    const isFull = sample.database !== undefined && this.#samples.length >= samplesMax;
    if (isFull || alike.length >= samplesOfOneMax)
      throw new OverloadedError('too many samples of traffic are running on this node');
    // `onCancelled` does not fire for an earlier cancellation.
    if (caller?.isCancelled === true) return;
    this.#samples = [...this.#samples, sample];
    requests.watchCalls(this.#onCall);
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = clock.after(durationMs, resolve);
    if (caller !== undefined) caller.onCancelled = resolve;
    await promise;
    timer.cancel();
    this.#samples = this.#samples.filter((each) => each !== sample);
    if (this.#samples.length === 0) requests.watchCalls(undefined);
  }

  readonly #onCall = (call: MeteredCall): void => {
    const { guard, gateway } = this.#deps;
    const database = databaseOf(call, guard);
    // A call that follows its database to another group is counted there.
    if (
      database === undefined ||
      call.code === 'DATABASE_MOVING' ||
      !gateway.state.serves(database)
    )
      return;
    const samples = this.#samples.filter((each) => (each.database ?? database) === database);
    if (samples.length === 0) return;
    const touches = touchesOf(call);
    for (const { table } of samples) table.add(database, call, touches);
  };

  /** A database's token learns no more addresses than `Probe` gives. */
  #nodesOf(
    database: DatabaseNumber | undefined,
    own: readonly wire.ServingNode[],
  ): wire.ServingNode[] {
    const { directory } = this.#deps.gateway.state;
    const isHere = database === undefined || directory.serves(database);
    const owner = isHere ? undefined : directory.locationOf(database).group;
    // The directory of a detached group may describe the cluster that the group was restored from.
    const others = [...directory.groups.values()].filter(
      ({ number, isRemoved }) =>
        !directory.isIsolated &&
        !isRemoved &&
        number !== directory.ownNumber &&
        (database === undefined || number === owner),
    );
    return [
      ...(isHere || others.length === 0 ? own : []),
      ...others.flatMap(({ members }) => members),
    ].map(({ name, grpcAddress }) => ({ name, grpcAddress }));
  }
}
