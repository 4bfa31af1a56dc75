/**
 * The links of a run: one proxy per pair of nodes, and from the clients to each node, so that every direction can have
 * its own faults. The proxies run in proxies-main.ts.
 */
import { join } from 'node:path';
import {
  buildRoot,
  LocalProcess,
  nodeCommand,
  noLinkFaults,
} from '../../../tools/launcher/index.ts';
import type { LinkFaults } from '../../../tools/launcher/index.ts';

/** The name that all clients share as a party. */
export const clientsParty = 'clients';

type Parties = { readonly from: string; readonly to: string };

export type ProxyRequest = Parties &
  (
    | { readonly kind: 'open'; readonly target: number; readonly seed: number }
    | { readonly kind: 'faults'; readonly faults: LinkFaults }
    | { readonly kind: 'reset' }
  );

/** `endedAt` is by the wall clock, which the processes share. */
export type ProxyStall = {
  readonly kind: 'stall';
  readonly stallMs: number;
  readonly endedAt: number;
};
export type ProxyEvent = ProxyStall | { readonly kind: 'opened'; readonly port: number };

type NetworkOptions = {
  readonly seed: number;
  /** Gets the log of the proxies. */
  readonly directory: string;
  readonly onStall: (stall: ProxyStall) => void;
  /** The proxies exited before `close`. */
  readonly onFailure: (how: string) => void;
};

/** `distanceMs` is the delay without faults. */
type Direction = Parties & { distanceMs: number; faults: LinkFaults };

export class Network {
  readonly #seed: number;
  readonly #proxies: LocalProcess;
  readonly #directions = new Map<string, Direction>();
  #onOpened: ((port: number) => void) | undefined;
  #isClosed = false;

  constructor({ seed, directory, onStall, onFailure }: NetworkOptions) {
    this.#seed = seed;
    const program = join(buildRoot, 'bundle', 'proxies-main.mjs');
    const logPath = join(directory, 'proxies.log');
    this.#proxies = new LocalProcess(nodeCommand([], { program }), {
      kind: 'supervised',
      logPath,
      onMessage: (message) => {
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- sent by proxies-main.ts
        const event = message as ProxyEvent;
        if (event.kind === 'stall') onStall(event);
        else this.#onOpened?.(event.port);
      },
      onExit: ({ code, signal }) => {
        if (!this.#isClosed)
          onFailure(`the runner's proxies ended with ${signal ?? code}; see ${logPath}`);
      },
    });
  }

  /** Opens a link from `from` to a port of `to`, and returns the port to dial. Calls must not overlap. */
  async open(from: string, to: string, target: number): Promise<number> {
    const { promise: opened, resolve } = Promise.withResolvers<number>();
    this.#onOpened = resolve;
    this.#send({ kind: 'open', from, to, target, seed: this.#seed });
    const port = await Promise.race([opened, this.#proxies.exited]);
    if (typeof port !== 'number') throw new Error('cannot open a link: the proxies have exited');
    return port;
  }

  /** Gives the direction from `from` to `to` a lasting delay, to which faults add. */
  setDistance(from: string, to: string, delayMs: number): void {
    this.#direction(from, to).distanceMs = delayMs;
    this.setFaults(from, to, {});
  }

  /** Sets the faults of the direction from `from` to `to`, on all their links. */
  setFaults(from: string, to: string, faults: Partial<LinkFaults>): void {
    const direction = this.#direction(from, to);
    direction.faults = { ...direction.faults, ...faults };
    const delayMs = direction.distanceMs + direction.faults.delayMs;
    this.#send({ kind: 'faults', from, to, faults: { ...direction.faults, delayMs } });
  }

  /** Whether neither direction is blocked. */
  isOpen(one: string, other: string): boolean {
    return (
      !this.#direction(one, other).faults.isBlocked && !this.#direction(other, one).faults.isBlocked
    );
  }

  /** Removes all faults. Blocked bytes are delivered. */
  heal(): void {
    for (const { from, to } of this.#directions.values()) this.setFaults(from, to, noLinkFaults);
  }

  /** Resets every connection between two parties. */
  reset(from: string, to: string): void {
    this.#send({ kind: 'reset', from, to });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#proxies.stop('SIGKILL');
  }

  #send(request: ProxyRequest): void {
    this.#proxies.send(request);
  }

  #direction(from: string, to: string): Direction {
    const name = `${from} ${to}`;
    const direction = this.#directions.get(name) ?? {
      from,
      to,
      distanceMs: 0,
      faults: noLinkFaults,
    };
    this.#directions.set(name, direction);
    return direction;
  }
}
