/**
 * The links of a run: one proxy per pair of nodes, and from the clients to each node, so that every direction can have
 * its own faults.
 */
import { Link, LinkState, noLinkFaults } from '../../launcher/index.ts';
import type { LinkFaults } from '../../launcher/index.ts';
import { streamOf } from '../../sim/index.ts';

/** The name that all clients share as a party. */
export const clientsParty = 'clients';

export class Network {
  readonly #seed: number;
  readonly #states = new Map<string, LinkState>();
  /** The delay of a direction without faults. */
  readonly #distancesMs = new Map<LinkState, number>();
  readonly #links: { readonly parties: readonly [string, string]; readonly link: Link }[] = [];

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** Opens a link from `from` to a port of `to`, and returns the port to dial. */
  async open(from: string, to: string, target: number): Promise<number> {
    const link = await Link.open({
      target,
      forward: this.#state(from, to),
      back: this.#state(to, from),
      random: streamOf(this.#seed, `link ${from} ${to} ${this.#links.length}`),
    });
    this.#links.push({ parties: [from, to], link });
    return link.port;
  }

  /** Gives the direction from `from` to `to` a lasting delay, to which faults add. */
  setDistance(from: string, to: string, delayMs: number): void {
    this.#distancesMs.set(this.#state(from, to), delayMs);
    this.setFaults(from, to, { delayMs: 0 });
  }

  /** Sets the faults of the direction from `from` to `to`, on all their links. */
  setFaults(from: string, to: string, faults: Partial<LinkFaults>): void {
    this.#apply(this.#state(from, to), faults);
  }

  /** Whether neither direction is blocked. */
  isOpen(one: string, other: string): boolean {
    return !this.#state(one, other).faults.isBlocked && !this.#state(other, one).faults.isBlocked;
  }

  /** Removes all faults. Blocked bytes are delivered. */
  heal(): void {
    for (const state of this.#states.values()) this.#apply(state, noLinkFaults);
  }

  /** Resets every connection between two parties. */
  reset(one: string, other: string): void {
    for (const { parties, link } of this.#links) {
      if (parties.includes(one) && parties.includes(other)) link.reset();
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#links.map(async ({ link }) => await link.close()));
  }

  #apply(state: LinkState, faults: Partial<LinkFaults>): void {
    const distanceMs = this.#distancesMs.get(state) ?? 0;
    const delayMs =
      faults.delayMs === undefined ? state.faults.delayMs : distanceMs + faults.delayMs;
    state.faults = { ...state.faults, ...faults, delayMs };
  }

  #state(from: string, to: string): LinkState {
    const name = `${from} ${to}`;
    const state = this.#states.get(name) ?? new LinkState();
    this.#states.set(name, state);
    return state;
  }
}
