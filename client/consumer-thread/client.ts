import type { ListenOptions } from '../core/queue/queue-handlers.ts';
import { KvorumClient } from '../transport/client.ts';
import type { KvorumClientDeps, KvorumClientOptions } from '../transport/client.ts';
import type { ClusterPin } from '../transport/cluster-pin.ts';
import { reaches, type Target } from './target.ts';
import { ConsumerThread, warnOfNoThread } from './thread.ts';

type Options = KvorumClientOptions & Pick<ListenOptions, 'leaseMs'>;
type Deps = KvorumClientDeps & { readonly pin: ClusterPin };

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
    const thread = cluster && (await ConsumerThread.get());
    if (!cluster || !thread) return await super.listen(options);
    // Other properties of `tls` are unused, and may not be cloneable.
    const trust = tls && { ...(tls.ca !== undefined && { ca: tls.ca }) };
    const target = { endpoints, token, database, tls: trust, cluster };
    this.#usesThread ??= this.#isUsable(thread, target);
    return await ((await this.#usesThread)
      ? thread.listen(target, options)
      : super.listen(options));
  }

  /** The thread does not see what the program has changed in `node:dns`, `node:tls` or Deno's permissions. */
  async #isUsable(thread: ConsumerThread, target: Target): Promise<boolean> {
    if (await thread.reaches(target)) return true;
    // An outage affects both threads, but may end between their attempts.
    if (!(await reaches(target, this.#deps.clock)) || (await thread.reaches(target))) return true;
    warnOfNoThread("only the program's own thread can connect to the cluster");
    return false;
  }
}
