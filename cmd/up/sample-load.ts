/**
 * A small load that shows how faults affect clients. Writers use sessions, so a write whose response is lost is retried
 * and applied once. The entries have a TTL in case the load cannot delete them.
 */
import { pause } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Clock } from '../../base/clock.ts';
import type { AtomicWrite } from '../../client/core/index.ts';
import { encodeKey } from '../../api/model/index.ts';
import { LoadStats } from './load-stats.ts';
import type { CallKind } from './load-stats.ts';

/** Each entry has one writer and one reader. */
const entryCount = 4;
/** Pause between a client's calls, to keep the load light. */
const callPauseMs = 5;
const failurePauseMs = 100;
const callTimeoutMs = 10_000;
const entryTtlMs = 60_000;
const sessionTtlMs = 60_000;
/** How long pending calls may delay `stop`. */
const endMsMax = 500;

type Options = { readonly timeoutMs: number; readonly signal?: AbortSignal };
type Session = { atomic(write: AtomicWrite, options: Options): Promise<unknown> };

/** The client methods that the load uses. */
export interface LoadClient {
  openSession(ttlMs: number, options: Options): Promise<Session>;
  read(keys: readonly Uint8Array[], options: Options): Promise<unknown>;
  atomic(write: AtomicWrite, options: Options): Promise<unknown>;
  close(): void;
}

export class SampleLoad {
  readonly stats: LoadStats;
  readonly #client: LoadClient;
  readonly #clock: Clock;
  readonly #ending = new AbortController();
  readonly #clients: readonly Promise<void>[];
  #isStopped = false;

  /** Starts the load, which takes ownership of `client`. */
  constructor(deps: { readonly client: LoadClient; readonly clock: Clock }) {
    this.#client = deps.client;
    this.#clock = deps.clock;
    this.stats = new LoadStats(deps.clock);
    this.#clients = keys.flatMap((key) => [this.#write(key), this.#read(key)]);
  }

  /** Waits for pending calls and deletes the entries. Call it once. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const timer = this.#clock.after(endMsMax, () => this.#ending.abort());
    await Promise.all(this.#clients);
    timer.cancel();
    const mutations = keys.map((key) => ({ kind: 'delete', key }) as const);
    // If this fails, the entries expire.
    await succeeds(this.#client.atomic({ checks: [], mutations }, { timeoutMs: endMsMax }));
    this.#client.close();
  }

  async #write(key: Uint8Array): Promise<void> {
    let session: Session | undefined;
    let count = 0;
    await this.#repeat('write', async (options) => {
      const current = session ?? (await this.#client.openSession(sessionTtlMs, options));
      // After a failure the next write opens a new session, since this one may have expired.
      session = undefined;
      count += 1;
      const value = { bytes: Buffer.from(String(count)), encoding: 'bytes' } as const;
      const expiry = { kind: 'in', ms: entryTtlMs } as const;
      await current.atomic(
        { checks: [], mutations: [{ kind: 'set', key, value, expiry }] },
        options,
      );
      session = current;
    });
  }

  async #read(key: Uint8Array): Promise<void> {
    await this.#repeat('read', async (options) => {
      await this.#client.read([key], options);
    });
  }

  async #repeat(kind: CallKind, call: (options: Options) => Promise<void>): Promise<void> {
    const options = { timeoutMs: callTimeoutMs, signal: this.#ending.signal };
    while (!this.#isStopped) {
      const end = this.stats.begin(kind);
      const succeeded = await succeeds(call(options));
      end(succeeded);
      await pause(this.#clock, succeeded ? callPauseMs : failurePauseMs);
    }
  }
}

/** Returns false on a `KvorumError`. */
async function succeeds(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (error instanceof KvorumError) return false;
    throw error;
  }
}

const keys: readonly Uint8Array[] = Array.from({ length: entryCount }, (_, entry) =>
  encodeKey(['kvorum up', 'load', entry]),
);
