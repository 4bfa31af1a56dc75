/** An in-process single-node cluster that serves queues, with test consumers and a manual clock. */
import { asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { QueueClient } from '../../../client/core/admin/queue-client.ts';
import { StoppingError } from '../../../api/errors.ts';
import { Dispatcher } from '../../../service/queue/dispatcher.ts';
import { QueueHub } from '../../../service/queue/hub.ts';
import type { ListenSession } from '../../../rpc/grpc/queue-listen.ts';
import { QueueService } from '../../../rpc/grpc/queue-service.ts';
import type { Enqueue } from '../../../api/model/index.ts';
import type { QueueListener } from '../../../storage/kv/queue/queue-changes.ts';
import { failure } from '../../client/core/scripted-channel.ts';
import { atomic } from '../storage/kv-fixture.ts';
import { startKvNode } from './kv-node.ts';
import type { KvNode } from './kv-node.ts';
import type { BidiStream, ClientChannel } from '../../../client/core/transport.ts';
import { defaultAccess } from '../../../service/index.ts';

const { ListenRequest, ListenResponse } = wire;

function unexpected(): never {
  throw new Error('unexpected call: this fake only supports listening');
}

/** The part of a node that consumers connect to. */
export type QueueServer = { readonly hub: QueueHub; readonly service: QueueService };

export class QueueNode {
  readonly kv: KvNode;
  readonly dispatcher: Dispatcher;
  readonly hub: QueueHub;
  readonly service: QueueService;
  /** The hubs' listeners, in creation order. */
  readonly #listeners: QueueListener[] = [];

  static async start(elapsedMs = 1000): Promise<QueueNode> {
    const node = new QueueNode(await startKvNode());
    // A new leader starts to dispatch after a grace period.
    node.hub.onEvent();
    await node.kv.clock.advance(elapsedMs);
    return node;
  }

  private constructor(kv: KvNode) {
    this.kv = kv;
    const { clock, machine, raft } = kv;
    machine.queueChanges.listen({
      onChanged: (changes) => {
        for (const listener of this.#listeners) listener.onChanged(changes);
      },
      onReplaced: () => {
        for (const listener of this.#listeners) listener.onReplaced();
      },
    });
    this.dispatcher = new Dispatcher({
      catalog: () => machine.catalog,
      clock,
      state: {
        get appliedIndex() {
          return machine.lastApplied;
        },
        get appliedTerm() {
          return machine.lastAppliedTerm;
        },
        get now() {
          return machine.now;
        },
        openView: () => machine.openView(),
        holds: (delivery) => machine.isDeliveryCurrent(delivery),
        leaseOf: (delivery) => machine.leaseOf(delivery),
        sizeOfRejection: (delivery) => machine.sizeOfRejection(delivery),
        holdOf: (slot) => machine.holdOf(slot),
      },
      leaderTerm: () => {
        const { role, term } = raft.leadership();
        return role === 'leader' ? term : undefined;
      },
      isTransferring: () => raft.isTransferring,
      onUnused: (unused) => this.hub.returnLeases(unused),
      propose: (term, command, settle) => {
        raft.proposeInternal(term, command, ({ kind }) => settle(kind === 'committed'));
      },
      onFailure: (error) => {
        throw error;
      },
    });
    const { hub, service } = this.#createServer({
      dispatcher: this.dispatcher,
      connect: () => undefined,
      leadership: () => raft.leadership(),
    });
    this.hub = hub;
    this.service = service;
  }

  /** Returns a simulated follower that shares this node's applied state. */
  follower(): QueueServer {
    const { raft } = this.kv;
    const server = this.#createServer({
      dispatcher: {
        open: unexpected,
        check: () => undefined,
        onChanged: () => undefined,
        onCatalogChanged: () => undefined,
        stop: () => undefined,
      },
      connect: (_, handlers) => this.dispatcher.open(handlers),
      leadership: () => ({ ...raft.leadership(), role: 'follower' }),
    });
    server.hub.onEvent();
    return server;
  }

  #createServer(
    deps: Pick<ConstructorParameters<typeof QueueHub>[0], 'dispatcher' | 'connect' | 'leadership'>,
  ): QueueServer {
    const { clock, gateway, machine } = this.kv;
    const hub = new QueueHub({
      clock,
      gateway,
      changes: { listen: (listener) => void this.#listeners.push(listener) },
      holds: (delivery) => machine.isDeliveryCurrent(delivery),
      leaseOf: (delivery) => machine.leaseOf(delivery),
      catalog: () => machine.catalog,
      ...deps,
    });
    const service = new QueueService({
      clock,
      gateway,
      hub,
      slots: () => machine.catalog.slots,
      findMessage: (delivery) => machine.findMessage(delivery),
      sizeOfRejection: (delivery) => machine.sizeOfRejection(delivery),
      sizeOfRelease: (delivery) => machine.sizeOfRelease(delivery),
    });
    return { hub, service };
  }

  /** Enqueues one message per text. */
  async enqueue(texts: readonly string[], rest: Partial<Enqueue> = {}): Promise<void> {
    const enqueues = texts.map((text) => ({
      payload: Buffer.from(text),
      deadlineMs: 0,
      delayMs: 0,
      keysIfUndelivered: [],
      backoffMs: [100],
      ...rest,
    }));
    const deadline = asMonotonicMs(this.kv.clock.monotonic() + 1000);
    await this.kv.run(this.kv.gateway.write({ ...atomic({}), enqueues }, { deadline }));
    await this.kv.clock.run();
  }

  async listen(
    subscribe: wire.ISubscribe = {},
    options: {
      readonly checkAccess?: () => void;
      readonly deadlineMs?: number;
      /** Defaults to this node. */
      readonly at?: QueueServer;
    } = {},
  ): Promise<TestConsumer> {
    const { service } = options.at ?? this;
    const consumer = new TestConsumer({ service, kv: this.kv }, options);
    consumer.send({ subscribe });
    await this.kv.clock.advance(10);
    return consumer;
  }

  /** Returns a real client that is connected to `nodes`, or to this node. */
  client(...nodes: readonly QueueServer[]): QueueClient {
    const servers = nodes.length > 0 ? nodes : [this];
    return new QueueClient(
      { endpoints: servers.map((_, at) => `${at}`), timeoutMs: 60_000 },
      {
        admin: { call: async () => await Promise.resolve(unexpected()) },
        clock: this.kv.clock,
        openChannel: (endpoint) => openChannel(endpoint, servers[Number(endpoint)] ?? this),
      },
    );
  }
}

export function openChannel(endpoint: string, { service }: QueueServer): ClientChannel {
  return {
    endpoint,
    isConnected: true,
    connect: async () => await Promise.resolve(true),
    unary: unexpected,
    stream: unexpected,
    openBidi: (_path, signal): BidiStream => {
      const call = { grant: defaultAccess, signal };
      const session = service.listen(call);
      return {
        messages: messagesOf(session),
        send: (message) => void session.take(message),
      };
    },
    close: () => undefined,
  };
}

/** Yields the session's messages, and converts `StoppingError` to the error that a client would get. */
async function* messagesOf(session: ListenSession): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* session.messages();
  } catch (error) {
    throw error instanceof StoppingError ? failure('STOPPING') : error;
  }
}

export class TestConsumer {
  readonly messages: wire.IMessage[] = [];
  readonly settled: wire.ISettled[] = [];
  readonly lapsed: string[] = [];
  keepAlives = 0;
  pings = 0;
  /** See `ServerCall.isLost`. */
  isLost = false;
  /** How the stream ended; undefined while it is open. */
  end: { readonly error?: unknown } | undefined;
  readonly #session: ListenSession;
  readonly #gone = new AbortController();

  constructor(
    { service, kv }: Pick<QueueNode, 'service' | 'kv'>,
    {
      checkAccess = () => undefined,
      deadlineMs,
    }: { checkAccess?: () => void; deadlineMs?: number },
  ) {
    const { signal } = this.#gone;
    const deadline =
      deadlineMs === undefined ? undefined : asMonotonicMs(kv.clock.monotonic() + deadlineMs);
    this.#session = service.listen({
      grant: { ...defaultAccess, recheck: checkAccess },
      deadline,
      signal,
      isLost: () => this.isLost,
    });
    void this.#read();
  }

  /** The payloads as text. */
  get texts(): readonly string[] {
    return this.messages.map(({ payload }) => Buffer.from(payload ?? []).toString());
  }

  send(request: wire.IListenRequest): void {
    void this.#session.take(ListenRequest.encode(request).finish());
  }

  acknowledge(...positions: readonly number[]): void {
    this.send({ settle: { acknowledge: this.deliveries(positions) } });
  }

  reject(...positions: readonly number[]): void {
    this.send({ settle: { reject: this.deliveries(positions) } });
  }

  deliveries(positions: readonly number[]): Uint8Array[] {
    return positions.map((at) => this.messages[at]?.delivery ?? new Uint8Array());
  }

  finish(): void {
    this.#session.finish();
  }

  /** Simulates a client that disconnects. */
  abort(): void {
    this.#gone.abort();
  }

  async #read(): Promise<void> {
    try {
      for await (const bytes of this.#session.messages()) {
        const { delivered, settled, lapsed, keepAlive, ping } = ListenResponse.decode(bytes);
        this.messages.push(...(delivered?.messages ?? []));
        if (settled) this.settled.push(settled);
        if (ping) this.pings += 1;
        if (keepAlive) this.keepAlives += 1;
        const deliveries = lapsed?.deliveries ?? [];
        this.lapsed.push(...deliveries.map((one) => Buffer.from(one).toString('hex')));
      }
      this.end = {};
    } catch (error) {
      this.end = { error };
    }
  }
}
