/**
 * The long-lived parts of a node that follow applied entries: watches, live lists, change feeds, queue consumers and
 * the leader's dispatcher.
 */
import type { Clock } from '../base/clock.ts';
import type { CoreEvent, RaftNode } from '../raft/index.ts';
import type { Applied, CatalogReads, Delivery, KvStateMachine } from '../storage/index.ts';
import { ChangesHub, Dispatcher, ListHub, QueueHub, WatchHub } from '../service/index.ts';
import type { RequestGateway, QueueHubDeps } from '../service/index.ts';
import { QueueService } from '../rpc/index.ts';
import { hasRisen } from './rise.ts';

export type NodeStreamsDeps = {
  readonly clock: Clock;
  readonly gateway: RequestGateway;
  readonly stateMachine: KvStateMachine;
  /** Lazy, because the Raft node is started after these streams are built. */
  readonly node: () => Pick<
    RaftNode<Applied>,
    'leadership' | 'leaderTerm' | 'isTransferring' | 'proposeInternal'
  >;
  readonly activeMs?: (() => number) | undefined;
  readonly isSalvaged?: boolean;
  readonly isEmbedded?: boolean | undefined;
  /** Opens a stream to the dispatcher of another node. */
  readonly connect: QueueHubDeps['connect'];
  /** Called just before a message is delivered to a consumer. */
  readonly onDelivery?: (delivery: Delivery) => void;
  /** The state cannot be read: the node must stop. */
  readonly onFatal: (error: unknown) => void;
};

export class NodeStreams {
  readonly watches: WatchHub;
  readonly lists: ListHub;
  readonly changes: ChangesHub;
  readonly dispatcher: Dispatcher;
  readonly queues: QueueService;
  readonly #queueHub: QueueHub;

  constructor(deps: NodeStreamsDeps) {
    const { clock, gateway, stateMachine, node, connect, onDelivery, activeMs } = deps;
    const { watchedKeys, watchedRanges, watchedPages, queueChanges } = stateMachine;
    const catalog = (): CatalogReads => stateMachine.catalog;
    this.watches = new WatchHub({ clock, gateway, watchedKeys, catalog });
    this.lists = new ListHub({
      clock,
      gateway,
      watchedPages,
      catalog,
      activeMs,
      watches: this.watches,
    });
    this.changes = new ChangesHub({
      clock,
      gateway,
      watchedRanges,
      changes: () => stateMachine.changes,
      catalog,
    });
    this.dispatcher = makeDispatcher(deps, (unused) => this.#queueHub.returnLeases(unused));
    this.#queueHub = new QueueHub({
      clock,
      gateway,
      changes: queueChanges,
      holds: (delivery) => stateMachine.isDeliveryCurrent(delivery),
      leaseOf: (delivery) => stateMachine.leaseOf(delivery),
      dispatcher: this.dispatcher,
      connect,
      leadership: () => node().leadership(),
      catalog,
    });
    this.queues = new QueueService({
      clock,
      gateway,
      hub: this.#queueHub,
      slots: () => catalog().slots,
      isSalvaged: deps.isSalvaged,
      findMessage: (delivery) => {
        onDelivery?.(delivery);
        return stateMachine.findMessage(delivery);
      },
      sizeOfRejection: (delivery) => stateMachine.sizeOfRejection(delivery),
      sizeOfRelease: (delivery) => stateMachine.sizeOfRelease(delivery),
    });
  }

  /** What this node's clients have open. `claims` are the messages that its consumers hold. */
  get load(): Readonly<Record<'watches' | 'changeFeeds' | 'consumers' | 'claims', number>> {
    const { consumers, messages: claims } = this.#queueHub.load;
    const watches = this.watches.load.watches + this.lists.listCount;
    return { watches, changeFeeds: this.changes.readerCount, consumers, claims };
  }

  /** The databases whose clients have anything open on this node, with repeats. */
  get databases(): readonly number[] {
    return [...this.watches.databases, ...this.changes.databases, ...this.#queueHub.databases];
  }

  /** What the clients of one database have open on this node. */
  loadOf(database: number): Readonly<Record<'watches' | 'changeFeeds' | 'consumers', number>> {
    return {
      watches: this.watches.watchCountOf(database),
      changeFeeds: this.changes.readerCountOf(database),
      consumers: this.#queueHub.consumerCountOf(database),
    };
  }

  /** Call after the node has applied entries or installed a snapshot. */
  onApplied(): void {
    this.watches.onApplied();
    this.#queueHub.onApplied();
    this.changes.onApplied();
    this.lists.onApplied();
  }

  /** Call with every event of the Raft node. */
  onEvent({ kind }: CoreEvent): void {
    if (kind === 'diverged') {
      this.watches.onDiverged();
      this.changes.onDiverged();
      this.lists.onDiverged();
    }
    if (kind === 'diverged' || kind === 'leaderChanged' || kind === 'roleChanged') {
      this.#queueHub.onEvent();
    }
  }

  /**
   * Ends the streams of this node's clients, which move to another node. The dispatcher keeps serving other nodes. Safe
   * to call twice.
   */
  stop(): void {
    this.watches.stop();
    this.lists.stop();
    this.#queueHub.stop();
    this.changes.stop();
  }

  /** Like `stop`, and also stops the dispatcher. */
  close(): void {
    this.watches.stop();
    this.changes.stop();
    this.lists.stop();
    this.#queueHub.close();
  }
}

function makeDispatcher(
  deps: NodeStreamsDeps,
  onUnused: (unused: readonly Delivery[]) => void,
): Dispatcher {
  const { clock, stateMachine, node, isEmbedded, onFatal } = deps;
  return new Dispatcher({
    clock,
    isEmbedded,
    state: {
      get appliedIndex() {
        return stateMachine.lastApplied;
      },
      get appliedTerm() {
        return stateMachine.lastAppliedTerm;
      },
      get now() {
        return stateMachine.now;
      },
      openView: () => stateMachine.openView(),
      holds: (delivery) => stateMachine.isDeliveryCurrent(delivery),
      leaseOf: (delivery) => stateMachine.leaseOf(delivery),
      sizeOfRejection: (delivery) => stateMachine.sizeOfRejection(delivery),
      holdOf: (slot) => stateMachine.holdOf(slot),
    },
    catalog: () => stateMachine.catalog,
    leaderTerm: () => (hasRisen(stateMachine) ? node().leaderTerm : undefined),
    isTransferring: () => node().isTransferring,
    onUnused,
    propose: (term, command, settle) => {
      node().proposeInternal(term, command, ({ kind }) => settle(kind === 'committed'));
    },
    onFailure: onFatal,
  });
}
