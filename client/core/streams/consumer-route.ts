/**
 * Chooses the node for each attempt of a queue consumer: the endpoints in turn, and after all have failed, a member of
 * their cluster. Members are dialed in the background, so one that cannot be reached from here delays nothing.
 */
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import type { FailedAttempt, OutageFailure } from '../outage-warning.ts';
import type { ClientChannel } from '../transport.ts';

const connectMsMax = 2000;
/** Between the rounds of dials, because the addresses may work only inside the cluster's network. */
const dialPauseMs = 1000;

export type ConsumerRouteDeps = {
  readonly endpoints: readonly string[];
  /** Returns the addresses of the cluster's other members. */
  readonly members?: (() => readonly string[]) | undefined;
  /** Called with each failed attempt, and without one when a node serves the consumer again. */
  readonly onOutage?: ((attempt?: FailedAttempt) => void) | undefined;
  readonly clock: Clock;
  readonly openChannel: (endpoint: string) => ClientChannel;
};

export class ConsumerRoute {
  readonly #deps: ConsumerRouteDeps;
  readonly #endpoints: readonly ClientChannel[];
  /** The member that failed last comes last. */
  readonly #members = new Map<string, ClientChannel>();
  #position = 0;
  #member: ClientChannel | undefined;
  /** Since the consumer was last served or tried a member. */
  #endpointFailures = 0;
  #isServed = false;
  #failedAt: number;
  #dialAt = -Infinity;

  constructor(deps: ConsumerRouteDeps) {
    this.#deps = deps;
    this.#endpoints = deps.endpoints.map((endpoint) => deps.openChannel(endpoint));
    this.#failedAt = deps.clock.monotonic();
  }

  /** Returns the same node until `moveOn` is called. */
  current(): ClientChannel {
    if (this.#endpointFailures >= this.#endpoints.length)
      this.#member ??= [...this.#members.values()].find(({ isConnected }) => isConnected);
    const channel = this.#member ?? this.#endpoints[this.#position];
    invariant(channel !== undefined, 'a client needs at least one endpoint');
    return channel;
  }

  onServed(): void {
    if (this.#isServed) return;
    this.#isServed = true;
    this.#deps.onOutage?.();
  }

  moveOn({ code, message, endpoint }: OutageFailure): void {
    const now = this.#deps.clock.monotonic();
    const tookMs = this.#isServed ? 0 : now - this.#failedAt;
    this.#deps.onOutage?.({ failure: { code, message, endpoint }, tookMs });
    const member = this.#member;
    if (member === undefined) this.#position = (this.#position + 1) % this.#endpoints.length;
    else if (this.#members.delete(member.endpoint)) this.#members.set(member.endpoint, member);
    // A node that has served may have ended the stream only because the leader changed.
    this.#endpointFailures = this.#isServed || member ? 0 : this.#endpointFailures + 1;
    this.#member = undefined;
    this.#isServed = false;
    this.#failedAt = now;
    if (this.#endpointFailures >= this.#endpoints.length && now >= this.#dialAt) this.#dial();
  }

  close(): void {
    for (const channel of [...this.#endpoints, ...this.#members.values()]) channel.close();
  }

  #dial(): void {
    const { clock, members, openChannel } = this.#deps;
    const addresses = members?.() ?? [];
    this.#dialAt = clock.monotonic() + dialPauseMs;
    for (const [address, channel] of this.#members) {
      if (addresses.includes(address)) continue;
      this.#members.delete(address);
      channel.close();
    }
    for (const address of addresses) {
      const channel = this.#members.get(address) ?? openChannel(address);
      this.#members.set(address, channel);
      // An address may be malformed.
      channel.connect(clock.wall() + connectMsMax).catch(() => false);
    }
  }
}
