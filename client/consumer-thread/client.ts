import { consumerTokens } from '../core/queue/listen.ts';
import type { ListenOptions } from '../core/queue/queue-handlers.ts';
import type { Sender } from '../internal/sender.ts';
import { KvorumClient } from '../transport/client.ts';
import type { KvorumClientDeps, KvorumClientOptions } from '../transport/client.ts';
import type { ClusterPin } from '../transport/cluster-pin.ts';
import { reaches, type Target } from './target.ts';
import { ConsumerThread, warnOfNoThread } from './thread.ts';

type Options = KvorumClientOptions & Pick<ListenOptions, 'leaseMs'>;
type Deps = KvorumClientDeps & { readonly pin: ClusterPin };

/** One for each client whose consumers wait for the thread. */
const starting = new Set<Promise<unknown>>();

/**
 * Programs expect a message soon after `enqueue` resolves, even if they have only just begun to listen. So it resolves
 * after the thread has started, unless it has a time limit of its own.
 */
export function awaitingConsumers(sender: Sender): Sender {
  return {
    ...sender,
    commit(write, deadline, send) {
      const outcome = sender.commit(write, deadline, send);
      const waits = starting.size > 0 && deadline.isDefault && (write.enqueues?.length ?? 0) > 0;
      return waits ? Promise.allSettled([outcome, ...starting]).then(() => outcome) : outcome;
    },
  };
}

/** The client of `openKv`, whose consumers use the consumer thread. */
export class ThreadedClient extends KvorumClient {
  readonly #options: Options;
  readonly #deps: Deps;
  #usesThread: Promise<boolean> | undefined;

  constructor(options: Options, deps: Deps) {
    super(options, deps);
    this.#options = options;
    this.#deps = deps;
  }

  override async listen(given: ListenOptions): Promise<void> {
    const { endpoints, token, database, tls, leaseMs } = this.#options;
    const options = { ...(leaseMs !== undefined && { leaseMs }), ...given };
    // An embedded node has none. It needs no thread, because it is blocked together with the handler.
    const { cluster } = this.#deps.pin;
    if (cluster === undefined) return await super.listen(options);
    // Other properties of `tls` are unused, and may not be cloneable.
    const trust = tls && { ...(tls.ca !== undefined && { ca: tls.ca }) };
    const target = { endpoints, token, database, tls: trust, cluster };
    const check = (this.#usesThread ??= this.#canUseThread(target));
    starting.add(check);
    const usesThread = await check.finally(() => starting.delete(check));
    const thread = usesThread ? await ConsumerThread.get() : undefined;
    const nextToken = this.tokens && consumerTokens(this.tokens, options.signal);
    const client = {
      nextToken,
      followMembers: this.router.followMembers.bind(this.router),
      onOutage: this.#deps.connection?.warning?.onConsumer,
    };
    return await (thread?.listen(target, options, client) ?? super.listen(options));
  }

  /** The thread does not see what the program has changed in `node:dns`, `node:tls` or Deno's permissions. */
  async #canUseThread(target: Target): Promise<boolean> {
    const thread = await ConsumerThread.get();
    if (thread === undefined) return false;
    if (await thread.reaches(target)) return true;
    // An outage affects both threads, but may end between their attempts.
    if (!(await reaches(target, this.#deps.clock)) || (await thread.reaches(target))) return true;
    warnOfNoThread("only the program's own thread can connect to the cluster");
    return false;
  }
}
