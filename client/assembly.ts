/** Builds the parts of a client, for every way to open one. The defaults of `openKv` are applied here. */
import type { Clock } from '../base/clock.ts';
import type { KvClient } from './core/client.ts';
import { Connection } from './core/connection.ts';
import { CurrentUser } from './core/current-user.ts';
import { isUnlimited, OutageWarning } from './core/outage-warning.ts';
import { SeenCommits } from './core/streams/seen-commits.ts';
import type { TokenSource } from './core/token-source.ts';
import { Calls, type CallsDeps } from './internal/calls.ts';
import type { AccessOptions } from './internal/settings.ts';
import { warnOnce } from './internal/warn-once.ts';

export const timeoutMsDefault = 10_000;

export type Settings = Pick<AccessOptions, 'token' | 'timeoutMs' | 'monotonic'> & {
  /** An embedded database has none, and no outages. */
  readonly endpoints?: readonly string[];
};

/** What differs between Node.js, the web and an embedded database. */
export type Runtime = Omit<CallsDeps, 'client' | 'connection' | 'user' | 'reopen'> & {
  readonly isPage?: boolean;
};

/** What the client of one user gets. Only `tokens` differs between users. */
export type ClientParts = {
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly connection: Connection;
  readonly seen: SeenCommits;
  readonly tokens: TokenSource | undefined;
};

type CallsOptions = {
  /** The client of the present user, if it is open already. */
  readonly first?: KvClient | undefined;
  /** Gets the calls of each user. */
  readonly onCalls?: ((calls: Calls) => void) | undefined;
};

export class Assembly {
  readonly user: CurrentUser;
  readonly #runtime: Runtime;
  readonly #shared: Omit<ClientParts, 'tokens'>;

  constructor(settings: Settings, runtime: Runtime) {
    const { endpoints, token, timeoutMs = timeoutMsDefault, monotonic = true } = settings;
    const { clock, isolatesRequests = false, isPage = false } = runtime;
    // Otherwise a page with only live lists would stay empty without a word.
    const connection = new Connection(clock, ({ message }) => {
      if (isPage) warnOnce(`cannot connect: ${message}`);
    });
    // A page shows the state of its connection instead, as its live lists wait whenever the device is offline.
    if (endpoints && (!isPage || isUnlimited(timeoutMs)))
      connection.warning = new OutageWarning({ endpoints, timeoutMs }, clock);
    this.user = new CurrentUser(token, { clock, connection, isolatesRequests, timeoutMs });
    this.#runtime = runtime;
    this.#shared = { clock, timeoutMs, connection, seen: new SeenCommits(clock, monotonic) };
  }

  /** For the client of the present user. */
  parts(): ClientParts {
    return { ...this.#shared, tokens: this.user.tokens };
  }

  /** Returns the calls of the present user. Each later user gets a client of their own from `openClient` (U-8). */
  calls(
    openClient: (parts: ClientParts) => KvClient,
    { first, onCalls }: CallsOptions = {},
  ): Calls {
    const { timeoutMs, connection } = this.#shared;
    const { user } = this;
    const client = first ?? openClient(this.parts());
    const reopen = (): Calls => this.calls(openClient, { onCalls });
    const calls = new Calls({ timeoutMs }, { ...this.#runtime, client, connection, user, reopen });
    onCalls?.(calls);
    return calls;
  }
}
