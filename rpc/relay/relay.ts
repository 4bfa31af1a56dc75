/**
 * Lets any node serve any database (Z-3). The node that a client calls, the entry, passes the call's bytes and headers to
 * a node of the owning group, whose handler authorizes, counts and audits it like one of its own.
 */
import { owned } from '../../base/byte-arrays.ts';
import { FairShare } from '../../base/fair-share.ts';
import { invariant } from '../../base/invariant.ts';
import type { RequestSink, ServerCall } from '../../net/index.ts';
import type { RelaySession, StreamSink } from '../peer/ports.ts';
import { stalledMax } from './limits.ts';
import { Lines } from './lines.ts';
import { RelayOwner } from './owner.ts';
import type { FindDatabase, RelayDeps, RelayedMethod } from './ports.ts';
import { RoutedCall, type RoutedCallDeps } from './routed-call.ts';

export class Relay {
  readonly routing: RelayDeps['routing'];
  readonly #owner: RelayOwner;
  readonly #shared: RoutedCallDeps;
  #state: 'serving' | 'draining' | 'closed' = 'serving';
  #isWakeDue = false;

  constructor(deps: RelayDeps) {
    this.routing = deps.routing;
    this.#owner = new RelayOwner(deps);
    this.#shared = {
      ...deps,
      lines: new Lines({ ...deps, onOpen: () => this.#wakeSoon() }),
      stalled: new FairShare(stalledMax),
      open: new Set(),
      paused: new Set(),
      isStopping: ({ isLongLived }) =>
        this.#state === 'closed' || (this.#state === 'draining' && isLongLived),
    };
    deps.routing.onChange(() => this.#wakeSoon());
  }

  /** Other nodes can call only the methods that were added. */
  add(method: RelayedMethod): void {
    this.#owner.methods.set(method.path, method);
  }

  isHere(database: number): boolean {
    return this.routing.locate(database).kind === 'here';
  }

  /** Serves a client's call wherever its database is. A method that takes a stream gets its requests through the result. */
  route(path: string, call: ServerCall, find: FindDatabase, request?: Uint8Array): RequestSink {
    const method = this.#owner.methods.get(path);
    invariant(method !== undefined, 'a routed method was added');
    const kept = request && method.isLongLived ? owned(request) : request;
    const bytes = kept && Buffer.from(kept.buffer, kept.byteOffset, kept.length);
    return new RoutedCall(method, call, find, this.#shared).start(bytes);
  }

  /** Serves the stream of another group's node. */
  accept(sink: StreamSink): RelaySession {
    return this.#owner.accept(sink);
  }

  /** Tells the entry nodes whether this node is ready. */
  reportHealth(): void {
    this.#owner.sendStatus();
  }

  /** Ends the long-lived calls of this node's clients. Resolves when other nodes have left, or after `waitMs`. */
  async drain(waitMs: number): Promise<void> {
    if (this.#state === 'serving') this.#state = 'draining';
    for (const call of this.#shared.open) call.onStopping();
    await this.#owner.drain(waitMs);
  }

  /** Fails the calls that wait for another group. Idempotent. */
  close(): void {
    this.#state = 'closed';
    for (const call of this.#shared.open) call.onStopping();
    this.#shared.lines.close();
  }

  /** Not at once, because a change is reported during apply. */
  #wakeSoon(): void {
    const { clock, paused } = this.#shared;
    if (this.#isWakeDue || paused.size === 0) return;
    this.#isWakeDue = true;
    clock.soon(() => {
      this.#isWakeDue = false;
      for (const call of Array.from(paused)) if (paused.has(call)) call.resume();
    });
  }
}
