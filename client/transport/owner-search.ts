/** Finds a node of the group that owns the client's database (Z-3). No call waits for it: any node relays meanwhile. */
import { Backoff } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { ClientChannel } from '../core/transport.ts';
import { probe } from './nearest/probe.ts';
import { freshMsMax } from './nearest/ranking.ts';

/** Between searches. It doubles while they fail, because the addresses may work only inside the cluster's network. */
const pauseMs = { first: 100, max: 5000 };
const probesMax = 16;

type OwnerSearchDeps = {
  readonly clock: Clock;
  readonly locate: (address: string, namedBy: ClientChannel) => string;
  readonly channelTo: (endpoint: string) => ClientChannel;
  readonly onFound: (channel: ClientChannel) => void;
};

export class OwnerSearch {
  readonly #deps: OwnerSearchDeps;
  /** The owner's nodes as last reported. They are tried first, so the client does not depend on another group (Z-2). */
  #owners: readonly string[] = [];
  readonly #backoff = new Backoff(pauseMs);
  /** Infinite during a search. */
  #nextAt = -Infinity;
  #isClosed = false;

  constructor(deps: OwnerSearchDeps) {
    this.#deps = deps;
  }

  /** Starts a search if one is due. `relay` is a node that knows the owner. */
  start(relay?: ClientChannel): void {
    const endpoints = relay === undefined ? this.#owners : [...this.#owners, relay.endpoint];
    if (endpoints.length > 0 && this.#deps.clock.monotonic() >= this.#nextAt)
      void this.#run(endpoints);
  }

  close(): void {
    this.#isClosed = true;
  }

  async #run(endpoints: readonly string[]): Promise<void> {
    this.#nextAt = Infinity;
    const found = await this.#find(endpoints);
    if (found === undefined) this.#backoff.next();
    else this.#backoff.reset();
    this.#nextAt = this.#deps.clock.monotonic() + this.#backoff.ms;
    if (found !== undefined) this.#deps.onFound(found);
  }

  async #find(endpoints: readonly string[]): Promise<ClientChannel | undefined> {
    const { clock, locate, channelTo } = this.#deps;
    const tried = new Set<string>();
    while (tried.size < probesMax && !this.#isClosed) {
      const endpoint = [...this.#owners, ...endpoints].find((each) => !tried.has(each));
      if (endpoint === undefined) break;
      tried.add(endpoint);
      const channel = channelTo(endpoint);
      const result = await probe(channel, 0, clock);
      if (result.kind !== 'report') continue;
      const { isServing, stalenessMs, ownerAddresses } = result.report;
      if (isServing && stalenessMs <= freshMsMax) return channel;
      if (ownerAddresses.length > 0)
        this.#owners = ownerAddresses
          .slice(0, probesMax)
          .map((address) => locate(address, channel));
    }
    return undefined;
  }
}
