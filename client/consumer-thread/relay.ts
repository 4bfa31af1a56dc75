/**
 * One consumer, inside the consumer thread. It offers each message to the program. While that is blocked, the messages
 * that it has not started go to other consumers.
 */
import { claimMsDefault } from '../../api/queue-limits.ts';
import type { Clock } from '../../base/clock.ts';
import type { QueueMessage } from '../core/queue/listen-call.ts';
import { disconnected, type MessageOutcome } from '../core/queue/outcome.ts';
import { QueueHandlers } from '../core/queue/queue-handlers.ts';
import { countDown, type Countdown } from './exit.ts';
import type { Report, Request, Start } from './messages.ts';

/** A program that takes no offer for this share of the lease is blocked. */
const blockedShare = 1 / 6;

type RelayDeps = { readonly clock: Clock; readonly report: (report: Report) => void };

type Offered = { readonly id: string; readonly settle: (outcome: MessageOutcome) => void };

export class Relay {
  readonly handlers: QueueHandlers;
  /** Set once the exiting program waits for this consumer. */
  countdown: Countdown | undefined;
  readonly #deps: RelayDeps;
  readonly #nextOffer: BigInt64Array;
  readonly #blockedMs: number;
  readonly #stopping = new AbortController();
  readonly #unsettled = new Map<bigint, Offered>();
  #offerCount = 0n;
  #awaited: number;
  #want: ((count: number) => void) | undefined;
  #isChecking = false;
  /** An ordered message or a last attempt may be on its way, which an abrupt exit would delay or lose. */
  #mustLeave = false;
  /** Ends the wait for each ping, in order. A blocked program has at most one ping for each call to a node. */
  readonly #pongs: (() => void)[] = [];
  /** Since the last settlement. Each doubles the wait, so that a program whose every turn is slow still gets messages. */
  #withdrawals = 0;

  constructor({ options, awaited, nextOffer }: Omit<Start, 'kind' | 'target'>, deps: RelayDeps) {
    this.#deps = deps;
    this.#nextOffer = nextOffer;
    this.#blockedMs = blockedShare * (options.leaseMs ?? claimMsDefault);
    this.#awaited = awaited ?? 0;
    const onNode = (want: (count: number) => void): void => {
      this.#want = want;
    };
    this.handlers = new QueueHandlers({
      ...options,
      ...(awaited !== undefined && { pull: { count: () => this.#awaited, onNode } }),
      signal: this.#stopping.signal,
      ping: () => this.#ping(),
      handle: (message, delivery) => this.#offer(message, delivery),
    });
  }

  take(request: Request): void {
    if (request.kind === 'stop') this.#stopping.abort();
    else if (request.kind === 'pong') this.#pongs.shift()?.();
    else if (request.kind === 'exit') this.#exit(request);
    else if (request.kind === 'settle') {
      this.#withdrawals = 0;
      this.#settle(request.offer, request.outcome);
    } else if (request.kind === 'want') {
      this.#awaited = request.count === 0 ? 0 : this.#awaited + request.count;
      this.#want?.(request.count);
    } else {
      this.#awaited = request.count;
      this.handlers.setPaused(false);
    }
  }

  /** The handlers die with the process, so their attempts have failed. */
  #exit({ released, countdown }: Request & { kind: 'exit' }): void {
    this.#stopping.abort();
    if (this.handlers.isDone() && !this.#mustLeave) countDown(countdown);
    else this.countdown = countdown;
    const ids = new Set(released);
    const untaken = Atomics.load(this.#nextOffer, 0);
    for (const [offer, { id }] of this.#unsettled)
      this.#settle(offer, offer >= untaken || ids.has(id) ? 'released' : disconnected);
  }

  #ping(): Promise<void> {
    this.#mustLeave = true;
    this.#deps.report({ kind: 'ping' });
    return new Promise((resolve) => {
      this.#pongs.push(resolve);
    });
  }

  #offer({ payload, ...fields }: QueueMessage, delivery: Uint8Array): Promise<MessageOutcome> {
    const offer = this.#offerCount++;
    this.#mustLeave ||= fields.orderingKey !== undefined;
    this.#awaited = Math.max(0, this.#awaited - 1);
    // Copies, because a view is cloned with its whole buffer.
    const message = { ...fields, payload: new Uint8Array(payload) };
    this.#deps.report({ kind: 'offer', offer, message, delivery: new Uint8Array(delivery) });
    if (!this.#isChecking) this.#checkLater(offer);
    return new Promise((settle) => {
      this.#unsettled.set(offer, { id: fields.id, settle });
    });
  }

  /** Withdraws the open offers if the program does not take the `first` of them in time. */
  #checkLater(first: bigint): void {
    this.#isChecking = true;
    this.#deps.clock.after(this.#blockedMs * 2 ** this.#withdrawals, () => {
      const end = this.#offerCount;
      const next = Atomics.compareExchange(this.#nextOffer, 0, first, end);
      this.#isChecking = false;
      if (next !== first && next !== end) this.#checkLater(next);
      if (next !== first) return;
      this.#withdrawals += 1;
      this.handlers.setPaused(true);
      for (let offer = first; offer < end; offer += 1n) this.#settle(offer, 'released');
      this.#deps.report({ kind: 'paused' });
    });
  }

  #settle(offer: bigint, outcome: MessageOutcome): void {
    this.#unsettled.get(offer)?.settle(outcome);
    this.#unsettled.delete(offer);
  }
}
