/**
 * Writes through a session of the real client, which numbers writes and retries them on other nodes while their outcome
 * is unknown. Clients may share a writer, so a session can have concurrent writes. Occasionally it closes or abandons
 * its session and opens a new one.
 */
import type { Random } from '../../../base/random.ts';
import { KvorumCallError, KvorumClient } from '../../../client/core/index.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import { indexOfVersionstamp } from '../oracle/model/model-key.ts';
import { pick, rotated } from '../seeded-random.ts';
import type { Findings } from '../world/findings.ts';
import { clientChannel, clientClock } from './client-channel.ts';
import type { OperationResult } from './operation.ts';

export type SessionWriterOptions = {
  /** Idle time after which the session expires. */
  readonly ttlMs: number;
  /** Fraction of the writes that are sent again much later. */
  readonly repeatShare: number;
};

export type SessionWriterDeps = {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly findings: Findings;
};

/** Timeouts of a write including its retries: shorter and longer than one attempt may take. */
const timeoutsMs = [700, 3000, 8000];
/** Probability that the session is closed before a write, and also that it is abandoned. */
const leavingShare = 0.02;

type Session = Awaited<ReturnType<KvorumClient['openSession']>>;

export class SessionWriter {
  readonly #options: SessionWriterOptions;
  readonly #deps: SessionWriterDeps;
  readonly #client: KvorumClient;
  readonly #sent = new WeakSet<Uint8Array>();
  #session: Session | undefined;
  retryCount = 0;

  constructor(options: SessionWriterOptions, deps: SessionWriterDeps) {
    this.#options = options;
    this.#deps = deps;
    const { cluster, random } = deps;
    const clock = clientClock(cluster.scheduler);
    const { repeatShare } = options;
    const onSent = (request: Uint8Array): void => {
      if (this.#sent.has(request)) this.retryCount += 1;
      this.#sent.add(request);
    };
    const byName = new Map(rotated(random, cluster.hosts).map((host) => [host.name, host]));
    this.#client = new KvorumClient(
      { endpoints: [...byName.keys()], timeoutMs: pick(random, timeoutsMs) },
      {
        clock,
        openChannel: (endpoint) => {
          const host = byName.get(endpoint);
          if (host === undefined) throw new Error(`unknown endpoint ${endpoint}`);
          return clientChannel(host, { cluster, random, clock, repeatShare, onSent });
        },
      },
    );
  }

  /** Resolves when the outcome is known or the write times out. A call error becomes a result, not a rejection. */
  async write(write: AtomicWrite): Promise<OperationResult> {
    const { random } = this.#deps;
    let session: Session | undefined;
    try {
      const draw = random.next();
      if (draw < leavingShare) this.#session = undefined;
      else if (draw < 2 * leavingShare) await this.#close();
      session = await this.#open();
    } catch (error) {
      if (!(error instanceof KvorumCallError)) throw error;
      // The write was not sent.
      return { kind: 'notApplied' };
    }
    try {
      const outcome = await session.atomic(write, { timeoutMs: pick(random, timeoutsMs) });
      return outcome.kind === 'committed'
        ? {
            kind: 'committed',
            index: indexOfVersionstamp(outcome.versionstamp),
            refusals: outcome.refusals,
          }
        : outcome;
    } catch (error) {
      if (!(error instanceof KvorumCallError)) throw error;
      return this.#resultOf(error, session);
    }
  }

  async #open(): Promise<Session> {
    this.#session ??= await this.#client.openSession(this.#options.ttlMs);
    return this.#session;
  }

  /** Concurrent writes of clients that share the session are then rejected. */
  async #close(): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    await session?.close({});
  }

  #resultOf({ code, outcome, message }: KvorumCallError, session: Session): OperationResult {
    if (code === 'SESSION_EXPIRED' && this.#session === session) this.#session = undefined;
    // The client numbers writes itself and acknowledges only completed ones, so these errors must not occur.
    this.#deps.findings.require(
      code !== 'SESSION_STALE' && code !== 'SESSION_MISUSE',
      'I-20',
      () => `a session rejects its own write: ${message}`,
    );
    return { kind: outcome === 'not-applied' ? 'notApplied' : 'unknown' };
  }
}
