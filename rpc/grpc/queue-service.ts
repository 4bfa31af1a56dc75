/** The handlers of the Queue service. */
import { asLogIndex, isCount } from '../../base/brand.ts';
import type { DatabaseNumber, MonotonicMs, Slot } from '../../base/brand.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import { invariant } from '../../base/invariant.ts';
import { isPromise } from '../../base/realms.ts';
import type * as wire from '../../protos/gen/queue.ts';
import type {
  Delivery,
  QueueCommand,
  QueuedMessage,
  ReadView,
  Slots,
} from '../../storage/index.ts';
import {
  attemptsOfMessage,
  commitIndexOf,
  decodeDelivery,
  decodeQueuedMessage,
  decodeQueueKey,
  encodeDelivery,
  isHeldBack,
  Miss,
  readAllMessages,
  readDeadLetters,
  readLastDeathMs,
  readHold,
  readMessages,
  readSummaries,
  textOfBytes,
  ViewEndedError,
} from '../../storage/index.ts';
import {
  endOfBatch,
  ClientData,
  removeMessages,
  requireServed,
  stampedIndexOf,
} from '../../service/index.ts';
import type {
  Activity,
  Grant,
  Gateway,
  HandlerGateway,
  ReadConsistency,
  Inspection,
  QueueHub,
  Removal,
  Removed,
  SizeOfRejection,
} from '../../service/index.ts';
import { DeadlineExceededError, OutcomeUnknownError, queueLimits } from '../../api/index.ts';
import {
  decodePurgeCursor,
  encodePurgeCursor,
  hasConsumerAt,
  idBytes,
  statesOf,
  toWireMessage,
  pageOf,
  requireMessageId,
  requireNumber,
  toSettlement,
} from '../codec/queue-codec.ts';
import type { Settlement } from '../codec/queue-codec.ts';
import { toRefusalError } from '../codec/refusals.ts';
import { ListenSession } from './queue-listen.ts';
import { poll, receive } from './queue-poll.ts';
import { requireDeliveries, requireTopic, requireAtMost } from '../codec/enqueue-codec.ts';
import { requireValid } from '../../api/wire/index.ts';
import type { Action, Caller, DuplexCall } from './routes.ts';
import { pageSizeOf } from '../codec/catalog-codec.ts';

export type QueueServiceDeps = {
  readonly clock: Clock;
  readonly gateway: Gateway;
  readonly hub: QueueHub;
  /** The hub and the queues' records know a database only by its slot. */
  readonly slots: () => Slots;
  /** A salvaged node may have no leader, so it lists its queues from its own state. */
  readonly isSalvaged?: boolean | undefined;
  /** Reads this node's applied state; undefined if the delivery is no longer current. */
  readonly findMessage: (delivery: Delivery) => QueuedMessage | undefined;
  readonly sizeOfRejection: SizeOfRejection;
  /** Returns how many characters an acknowledgement writes for the held message that it releases. */
  readonly sizeOfRelease: (delivery: Delivery) => number;
};

/** This many acknowledgements share a log entry without a look at what they release. */
const unmeasuredMax = 64;
/** A settlement of this many messages never waits for the disk, so that the end of its consumer cannot overtake it. */
const promptMax = 128;

type DeadLettersAction = Action<Promise<wire.IChangeDeadLettersResponse>>;

export class QueueService {
  readonly #deps: Omit<QueueServiceDeps, 'gateway'> & { readonly gateway: HandlerGateway };
  readonly #data: ClientData;

  constructor(deps: QueueServiceDeps) {
    this.#deps = deps;
    this.#data = new ClientData(deps);
  }

  listen({ grant: access, deadline: endsAt, ...call }: DuplexCall): ListenSession {
    const { slot, requireSame } = this.#pin(access);
    return new ListenSession(
      { ...call, deadline: endsAt, slot, checkAccess: requireSame },
      {
        ...this.#deps,
        settle: async (settlement, deadline) => await this.#settle(access, settlement, deadline),
      },
    );
  }

  async poll(
    request: wire.PollRequest,
    deadline: MonotonicMs,
    access: Grant,
    caller?: Caller,
  ): Promise<wire.IPollResponse> {
    const { slot, requireSame } = this.#pin(access);
    const response = await poll(request, { slot, deadline, caller, requireSame }, this.#deps);
    requireSame();
    return response;
  }

  async receive(
    request: wire.ReceiveRequest,
    deadline: MonotonicMs,
    access: Grant,
    caller?: Caller,
  ): Promise<wire.IPollResponse> {
    const { slot, requireSame } = this.#pin(access);
    const response = await receive(request, { slot, deadline, caller, requireSame }, this.#deps);
    requireSame();
    return response;
  }

  /** `requireSame` throws once the grant has ended, or with a retryable error once the data has moved or was replaced. */
  #pin(access: Grant): { readonly slot: Slot; readonly requireSame: () => void } {
    const database = this.#data.openQueues(access);
    const { gateway, slots } = this.#deps;
    const since = slots().replacedAt(database);
    const requireSame = (): void => {
      access.recheck();
      requireServed(gateway.state, database);
      if (slots().replacedAt(database) !== since)
        throw new ViewEndedError('the data of the database was replaced; try again');
    };
    return { slot: slots().of(database), requireSame };
  }

  async settle(
    request: wire.SettleRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.ISettleResponse> {
    const settlement = toSettlement(request.settle ?? {});
    const settled = await this.#settle(access, settlement, deadline);
    return { settled };
  }

  async extend(
    request: wire.ExtendRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IExtendResponse> {
    const deliveries = requireDeliveries('deliveries', request.extend?.deliveries ?? []);
    const { slot, requireSame } = this.#pin(access);
    const { gateway, hub } = this.#deps;
    // A deposed leader would renew a lease whose end the next leader has already set.
    if (!hub.areUnordered(slot, deliveries)) await gateway.readBarrier({ deadline });
    const failed = await hub.extend(slot, deliveries, deadline);
    requireSame();
    return { failed };
  }

  async peek(
    request: wire.PeekRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IPeekResponse> {
    const { clock, gateway } = this.#deps;
    const { after } = request;
    if (after.length > 0) requireDeliveries('after', [after]);
    const topic = requireTopic(request.topic);
    const limit = pageOf(request.limit);
    const found = await this.#readPage(request, deadline, access, async (view, slot) => {
      const last = after.length === 0 ? undefined : decodeDelivery(slot, after);
      const page = { countMax: limit, bytesMax: queueLimits.queuePageBytesMax };
      const from = last !== undefined && { from: `${last.key}\0` };
      return {
        slot,
        hold: await readHold(view, slot),
        ...(await readAllMessages(view, { slot, topic }, { ...page, ...from })),
      };
    });
    const messages = found.items.map(({ key, record }) => {
      const delivery = { key, attempts: attemptsOfMessage(record) };
      const bytes = encodeDelivery(delivery);
      const message = decodeQueuedMessage(record);
      const retries = {
        backoffMs: message.backoffMs.slice(message.attempts),
        keysIfUndelivered: message.keysIfUndelivered,
      };
      return Object.assign(toWireMessage({ ...delivery, bytes }, message), {
        retries,
        delivery: bytes,
        ...(isHeldBack(key, found.hold) && { isHeldBack: true }),
      });
    });
    const { hasMore: more, view } = found;
    if (request.storedOnly) return { messages, more, view };
    const deliveries = messages.map(({ delivery }) => delivery);
    const activity = await this.#inspect(found.slot, { topics: [topic], deliveries }, deadline);
    const nowMs = Math.max(clock.wall(), gateway.state.now);
    const states = statesOf(found.items, activity, nowMs, found.hold);
    for (const [position, message] of messages.entries()) message.state = states[position];
    return { messages, more, view, hasConsumer: hasConsumerAt(0, activity) };
  }

  /** A view's name has the slot too: after a replacement, the view shows other data than the database has. */
  async #readPage<Page extends { readonly hasMore: boolean }>(
    { view: name, eventual }: wire.PeekRequest,
    deadline: MonotonicMs,
    access: Grant,
    read: (view: Pick<ReadView, 'scanStored'>, slot: Slot) => Promise<Page>,
  ): Promise<Page & { readonly view?: string }> {
    if (name === undefined) return await this.read(access, deadline, read, !eventual);
    const slotNow = (): Slot => this.#deps.slots().of(access.database);
    const [, keptSlot, index] = /^(\d{1,10}) (\d{1,16})$/.exec(name) ?? [];
    const slot = slotNow();
    const isKept = Number(keptSlot) === slot && isCount(Number(index));
    const wanted = isKept ? asLogIndex(Number(index)) : undefined;
    const consistency = this.consistencyOf(!eventual);
    const { view, appliedIndex } = await this.#data.readAllInView(
      access,
      consistency,
      deadline,
      wanted,
    );
    try {
      if (slotNow() !== slot)
        throw new ViewEndedError('the data of the database was replaced; try again');
      const page = await read(view, slot);
      if (!page.hasMore) this.#data.releaseViews(access, [appliedIndex]);
      return { view: `${slot} ${appliedIndex}`, ...page };
    } finally {
      view.close();
    }
  }

  async stats(
    request: wire.StatsRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IStatsResponse> {
    const after = request.after === undefined ? undefined : requireTopic(request.after);
    const only = request.topic === undefined ? undefined : requireTopic(request.topic);
    const page = {
      countMax: pageSizeOf(request.limit, queueLimits.queuePageMax),
      bytesMax: queueLimits.queuePageBytesMax,
    };
    const found = await this.read(
      access,
      deadline,
      async (view, slot) => {
        const summaries = await readSummaries(view, { slot, after, only }, page);
        const hold = await readHold(view, slot);
        const stats: (wire.IQueueStats & { topic: string })[] = [];
        for (const { topic, summary } of summaries.items) {
          const { messages, deadLetters, held, account } = summary;
          const one = { countMax: 1, bytesMax: 1 };
          const [first] = (await readMessages(view, { slot, topic }, one)).items;
          stats.push({
            topic,
            messages,
            deadLetters,
            held,
            deadLetterBytes: account?.bytes,
            droppedDeadLetters: account?.dropped,
            lastDroppedMs: account?.droppedAt,
            ...(request.withFailures &&
              deadLetters > 0 && {
                lastDeadLetterMs: await readLastDeathMs(view, { slot, topic }),
              }),
            ...(first !== undefined && { firstDueMs: decodeQueueKey(first.key).deadlineMs }),
            ...(first !== undefined && isHeldBack(first.key, hold) && { isHeldBack: true }),
          });
        }
        return { more: summaries.hasMore, queues: stats, slot, hold };
      },
      !request.eventual,
    );
    const { queues, more, hold } = found;
    const response = { queues, more, ...(hold && { hasHold: true }) };
    if (request.storedOnly || queues.length === 0) return response;
    const topics = queues.map(({ topic }) => topic);
    const activity = await this.#inspect(found.slot, { topics, deliveries: [] }, deadline);
    for (const [position, queue] of queues.entries())
      queue.hasConsumer = hasConsumerAt(position, activity);
    return response;
  }

  release(): Action<Promise<wire.IReleaseResponse>> {
    return {
      describe: (database) => ({ database }),
      run: async (deadline, access) => {
        // Below cluster version 7 there is no hold, and the command must stay out of the log.
        if ((await this.read(access, deadline, readHold)) === undefined) return { released: false };
        const command = { kind: 'releaseQueues', database: access.database } as const;
        const result = await this.#write(access, command, deadline);
        if (result.kind === 'rejected') throw toRefusalError(result);
        invariant(result.kind === 'catalog', 'releaseQueues returned another kind of result');
        return { released: result.outcome === 'done' };
      },
    };
  }

  async #inspect(
    slot: Slot,
    inspection: Inspection,
    deadline: MonotonicMs,
  ): Promise<Activity | undefined> {
    const { hub, isSalvaged = false } = this.#deps;
    return isSalvaged ? undefined : await hub.inspect(slot, inspection, deadline);
  }

  async listDeadLetters(
    request: wire.ListDeadLettersRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IListDeadLettersResponse> {
    const topic = requireTopic(request.topic);
    const limit = pageOf(request.limit);
    const after = requireNumber(request.after);
    const page = { countMax: limit, bytesMax: queueLimits.queuePageBytesMax };
    const found = await this.read(
      access,
      deadline,
      async (view, slot) => await readDeadLetters(view, { queue: { slot, topic }, after }, page),
    );
    const deadLetters = found.items.map(({ number, diedAt, id, message, error }) => ({
      number,
      id: idBytes(id),
      tickMs: message.tickMs,
      attempts: message.attempts,
      payload: message.payload,
      diedMs: diedAt,
      orderingKey: message.orderingKey,
      error,
    }));
    return { deadLetters, more: found.hasMore };
  }

  cancel(request: wire.CancelRequest): Action<Promise<wire.ICancelResponse>> {
    const topic = requireTopic(request.topic);
    const id = requireMessageId(request.id);
    const suffix = textOfBytes(id);
    return {
      describe: (database) => ({ database, topic, id: hexOf(id) }),
      run: async (deadline, access) => {
        const { count, next } = await this.#remove(access, deadline, {
          topic,
          from: '',
          triesHeadsEarly: true,
          matches: (key) => key.endsWith(suffix),
          shouldStop: (removed) => removed > 0 || this.#deps.clock.monotonic() >= deadline,
        });
        if (count === 0 && next !== undefined) throw new DeadlineExceededError('not-applied');
        return { cancelled: count > 0 };
      },
    };
  }

  purge(request: wire.PurgeRequest): Action<Promise<wire.IPurgeResponse>> {
    const { clock, gateway, slots } = this.#deps;
    const topic = requireTopic(request.topic);
    const resumed = decodePurgeCursor(request.cursor);
    return {
      describe: (database) => ({ database, topic }),
      run: async (deadline, access) => {
        const { database } = access;
        const until = (clock.monotonic() + deadline) / 2;
        await gateway.readBarrier({ deadline });
        const { state } = gateway;
        requireServed(state, database);
        const slot = slots().of(database);
        const start = resumed ?? {
          slot,
          index: stampedIndexOf(state, database),
          time: state.now,
          from: '',
        };
        requireValid(
          start.slot === slot,
          'The data of the database was replaced during the purge.',
        );
        // The index alone does not decide: a restored message may have one from another cluster's log.
        const isLater = (key: string, index = commitIndexOf(key)): boolean =>
          index > start.index &&
          index <= stampedIndexOf(state, database) &&
          decodeQueueKey(key).deadlineMs >= start.time;
        const { count, next } = await this.#remove(access, deadline, {
          topic,
          from: start.from,
          matches: (key) => !isLater(key),
          shouldStop: () => clock.monotonic() >= until,
        });
        return next === undefined
          ? { count }
          : { count, cursor: encodePurgeCursor({ ...start, from: next }) };
      },
    };
  }

  async #remove(access: Grant, deadline: MonotonicMs, removal: Removal): Promise<Removed> {
    const { requireSame } = this.#pin(access);
    let isUnchanged = true;
    return await removeMessages(removal, {
      read: (isStrong, read) =>
        runStep(isUnchanged, async () => {
          const page = await this.read(access, deadline, read, isStrong);
          requireSame();
          return page;
        }),
      acknowledge: (acknowledge) =>
        runStep(isUnchanged, async () => {
          const settlement = { acknowledge, reject: [], errors: [] };
          const { failedAcknowledge } = await this.#settle(access, settlement, deadline, true);
          isUnchanged &&= failedAcknowledge.length === acknowledge.length;
          return failedAcknowledge;
        }),
    });
  }

  retryDeadLetters(request: wire.ChangeDeadLettersRequest): DeadLettersAction {
    return this.#changeDeadLetters(request, true);
  }

  purgeDeadLetters(request: wire.ChangeDeadLettersRequest): DeadLettersAction {
    return this.#changeDeadLetters(request, false);
  }

  /** Uses one log entry for each page. */
  #changeDeadLetters(request: wire.ChangeDeadLettersRequest, isRetry: boolean): DeadLettersAction {
    requireAtMost(request.numbers.length, queueLimits.queuePageMax, 'dead letters');
    const topic = requireTopic(request.topic);
    const requested = request.numbers.map(requireNumber);
    requireAtMost(request.ids.length, queueLimits.queuePageMax, 'ids');
    const ids = new Set(request.ids.map((id) => hexOf(requireMessageId(id))));
    const run: DeadLettersAction['run'] = async (deadline, access) => {
      const { database } = access;
      let left = requested.toSorted((one, other) => one - other);
      let count = 0;
      while (left.length > 0) {
        const first = left[0] ?? 0;
        const isFirst = left.length === requested.length;
        const result = await runStep(isFirst, async () => {
          const { items, hasMore } = await this.#pageOfDeadLetters(access, topic, first, deadline);
          const last = hasMore ? (items.at(-1)?.number ?? Infinity) : Infinity;
          const named = new Set(
            items.filter(({ id }) => ids.has(hexOf(idBytes(id)))).map(({ number }) => number),
          );
          const numbers = left.filter((number) =>
            ids.size === 0 ? number <= last : named.has(number),
          );
          left = left.filter((number) => number > last);
          const command = { kind: 'changeDeadLetters', database, topic, numbers, isRetry } as const;
          return await this.#write(access, command, deadline);
        });
        invariant(
          result.kind === 'deadLettersChanged',
          'changeDeadLetters returned another kind of result',
        );
        count += result.count;
      }
      return { count };
    };
    return { describe: (database) => ({ database, topic, count: requested.length }), run };
  }

  /** Reads the page that starts at `first`. The page bounds the work of one log entry. */
  async #pageOfDeadLetters(
    access: Grant,
    topic: string,
    first: number,
    deadline: MonotonicMs,
  ): ReturnType<typeof readDeadLetters> {
    const page = { countMax: queueLimits.queuePageMax, bytesMax: queueLimits.queuePageBytesMax };
    const after = Math.max(0, first - 1);
    return await this.read(
      access,
      deadline,
      async (view, slot) => await readDeadLetters(view, { queue: { slot, topic }, after }, page),
    );
  }

  /** Uses one log entry, or several if it would write too much. */
  async #settle(
    access: Grant,
    { acknowledge, reject, errors }: Settlement,
    deadline: MonotonicMs,
    cancels = false,
  ): Promise<wire.Settled> {
    const { database } = access;
    const { sizeOfRejection } = this.#deps;
    const rejected = reject.map((bytes) => decodeDelivery(this.#deps.slots().of(database), bytes));
    const failedAcknowledge: number[] = [];
    const failedReject: number[] = [];
    let start = 0;
    let acknowledged = 0;
    do {
      const [firstAcknowledged, firstRejected] = [acknowledged, start];
      const measure = (): readonly [number, number] => {
        const last = this.#endOfAcknowledgements(database, acknowledge, firstAcknowledged);
        // The rejections follow all acknowledgements, as they do within an entry.
        if (last < acknowledge.length) return [last, firstRejected];
        return [
          last,
          endOfBatch(
            rejected,
            firstRejected,
            sizeOfRejection,
            errors.length > 0 ? queueLimits.errorBytesMax : 0,
          ),
        ];
      };
      const ends =
        acknowledge.length + reject.length <= promptMax
          ? measure()
          : this.#readFetched(database, measure);
      const [acknowledgedEnd, end] = isPromise(ends)
        ? await runStep(start + acknowledged === 0, () => ends)
        : ends;
      const batch = {
        acknowledge: acknowledge.slice(acknowledged, acknowledgedEnd),
        reject: reject.slice(start, end),
        errors: errors.slice(start, end),
        ...(cancels && { cancels }),
      };
      const command = { kind: 'settleMessages', database, ...batch } as const;
      const result = await runStep(
        start + acknowledged === 0,
        async () => await this.#write(access, command, deadline),
      );
      invariant(
        result.kind === 'messagesSettled',
        'settleMessages returned another kind of result',
      );
      for (const position of result.failedAcknowledge)
        failedAcknowledge.push(acknowledged + position);
      for (const position of result.failedReject) failedReject.push(start + position);
      start = end;
      acknowledged = acknowledgedEnd;
    } while (start < reject.length || acknowledged < acknowledge.length);
    return { failedAcknowledge, failedReject };
  }

  #readFetched<T>(database: DatabaseNumber, read: () => T): T | Promise<T> {
    const result = this.#deps.gateway.state.attempt(read);
    return result instanceof Miss
      ? result.retry({ database, user: undefined }, () => this.#readFetched(database, read))
      : result;
  }

  #endOfAcknowledgements(
    database: DatabaseNumber,
    all: readonly Uint8Array[],
    start: number,
  ): number {
    const first = start + unmeasuredMax;
    if (first >= all.length) return all.length;
    const slot = this.#deps.slots().of(database);
    const rest = all.slice(first).map((bytes) => decodeDelivery(slot, bytes));
    return first + endOfBatch(rest, 0, this.#deps.sizeOfRelease);
  }

  async #write(
    access: Grant,
    command: QueueCommand,
    deadline: MonotonicMs,
  ): ReturnType<Gateway['write']> {
    return await this.#data.write(access, command, { deadline });
  }

  consistencyOf(isStrong: boolean): ReadConsistency {
    return isStrong && this.#deps.isSalvaged !== true
      ? { kind: 'strong' }
      : { kind: 'eventual', maxStalenessMs: undefined, atLeast: undefined };
  }

  /** Reads from a view. */
  async read<T>(
    access: Grant,
    deadline: MonotonicMs,
    read: (view: ReadView, slot: Slot) => Promise<T>,
    isStrong = true,
  ): Promise<T> {
    const { result } = await this.#data.readAll(access, this.consistencyOf(isStrong), deadline, {
      read: (state) => ({
        view: state.view(undefined),
        slot: this.#deps.slots().of(access.database),
      }),
      discard: ({ view }) => view.close(),
    });
    const { view, slot } = result;
    try {
      return await read(view, slot);
    } finally {
      view.close();
    }
  }
}

/** Runs one step of a request. After the first step has been written, any failure makes the outcome unknown. */
async function runStep<T>(isFirst: boolean, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (isFirst || !(error instanceof KvorumError)) throw error;
    const message = `the request was partly applied, then failed: ${error.message}`;
    throw new OutcomeUnknownError(message, { cause: error });
  }
}
