/** The client of the command line, the console and transfers. Its parts connect on demand, all to the same cluster. */
import { kvMethods } from '../../../api/index.ts';
import type { GroupsOverview, NodeStatus } from '../../../api/index.ts';
import type { Clock } from '../../../base/clock.ts';
import { within } from '../../../base/waits.ts';
import { Channel } from '../../transport/channel.ts';
import { KvorumClient, type KvorumClientOptions } from '../../transport/client.ts';
import { ClusterPin } from '../../transport/cluster-pin.ts';
import type { AtomicOutcome, AtomicWrite } from '../codec/kv-codec.ts';
import type { CallOptions } from '../router.ts';
import { streamBackup, type BackupRequest } from '../streams/backup-stream.ts';
import { AdminClient } from './admin-client.ts';
import { CatalogClient } from './catalog-client.ts';
import { ContinuousBackupClient } from './continuous-backup-client.ts';
import { GroupClient } from './group-client.ts';
import { QueueClient } from './queue-client.ts';
import { SigningKeyClient } from './signing-key-client.ts';

/** A node that does not return its status within this time counts as unreachable. */
const statusTimeoutMsMax = 2_000;
/** Lets the first endpoint select the cluster, as in other commands, although `status` queries all in parallel. */
const headStartMs = 500;

/** Each exactly-once write opens a session, which must outlive the election that may lose its response. */
const sessionTtlMs = 60_000;
/** Short, because the user does not need the session to be closed. */
const closeTimeoutMs = 1000;

type Deps = { readonly clock: Clock; readonly pin?: ClusterPin };
type StatusOptions = Parameters<KvorumClient['status']>[1];

export class ClusterClient extends KvorumClient {
  readonly admin: AdminClient;
  readonly catalog: CatalogClient;
  readonly continuousBackup: ContinuousBackupClient;
  readonly groups: GroupClient;
  readonly queues: QueueClient;
  readonly signingKeys: SigningKeyClient = new SigningKeyClient(this);
  readonly #options: KvorumClientOptions;
  readonly #deps: Required<Deps>;
  /** For the status of members that are not among the endpoints. Never pruned, because a cluster has few addresses. */
  readonly #others = new Map<string, KvorumClient>();
  readonly #narrowed: ClusterClient[] = [];
  #headStart: Promise<unknown> | undefined;

  constructor(options: KvorumClientOptions, { clock, pin }: Deps) {
    const deps = { clock, pin: pin ?? new ClusterPin(options.endpoints) };
    super(options, deps);
    this.#options = options;
    this.#deps = deps;
    this.admin = new AdminClient(options, deps);
    this.catalog = new CatalogClient(this.admin);
    this.continuousBackup = new ContinuousBackupClient(
      (endpoint) =>
        new AdminClient(endpoint ? { ...options, endpoints: [endpoint] } : options, deps),
    );
    this.groups = new GroupClient(this.admin, clock);
    this.queues = new QueueClient(options, { ...deps, admin: this.admin });
  }

  /** With `exactlyOnce`, retries in a session until the outcome is known; the write is applied at most once. */
  override async atomic(
    write: AtomicWrite,
    options: CallOptions & { readonly exactlyOnce?: boolean } = {},
  ): Promise<AtomicOutcome> {
    if (options.exactlyOnce !== true) return await super.atomic(write, options);
    const { clock } = this.#deps;
    const deadline = clock.monotonic() + (options.timeoutMs ?? this.#options.timeoutMs);
    const session = await this.openSession(sessionTtlMs, options);
    try {
      return await session.atomic(write, { ...options, timeoutMs: deadline - clock.monotonic() });
    } finally {
      // A failure here does not affect the write, and the session expires after its TTL.
      await session.close({ timeoutMs: closeTimeoutMs }).catch(() => undefined);
    }
  }

  /** Like `statusNow`, with a short default timeout and a head start for the first call. */
  override async status(endpoint: string, options?: StatusOptions): Promise<NodeStatus> {
    const timeoutMs = Math.min(this.#options.timeoutMs, statusTimeoutMsMax);
    const query = (): Promise<NodeStatus> => this.statusNow(endpoint, { timeoutMs, ...options });
    if (this.#headStart !== undefined) return await this.#headStart.then(query);
    const first = query();
    this.#headStart = within(this.#deps.clock, headStartMs, Promise.allSettled([first]));
    return await first;
  }

  /** Asks the one node at `endpoint`, which need not be a configured one. */
  async statusNow(endpoint: string, options: StatusOptions): Promise<NodeStatus> {
    if (this.#options.endpoints.includes(endpoint)) return await super.status(endpoint, options);
    const other =
      this.#others.get(endpoint) ??
      new KvorumClient({ ...this.#options, endpoints: [endpoint] }, this.#deps);
    this.#others.set(endpoint, other);
    return await other.status(endpoint, options);
  }

  /** Asks the one node at `endpoint` for its HTTP port. */
  async httpPort(endpoint: string, timeoutMs: number): Promise<number> {
    const options = { ...this.#options, endpoints: [endpoint], timeoutMs };
    const node = new KvorumClient(options, this.#deps);
    return (await node.call(kvMethods.Identify, {}).finally(() => node.close())).httpPort;
  }

  /** Like `groups.list`, but asks the nodes of one group. */
  async listGroupsAt({
    endpoints,
  }: Pick<KvorumClientOptions, 'endpoints'>): Promise<GroupsOverview> {
    const admin = new AdminClient({ ...this.#options, endpoints }, this.#deps);
    try {
      return await new GroupClient(admin, this.#deps.clock).list();
    } finally {
      admin.close();
    }
  }

  /** Returns a client of the same cluster at other endpoints, such as those of one group. It closes with this one. */
  at(endpoints: readonly string[]): ClusterClient {
    return this.#with({ endpoints });
  }

  /** Like `at`, for another database. */
  forDatabase(database: string): ClusterClient {
    return this.#with({ database });
  }

  #with(change: Partial<KvorumClientOptions>): ClusterClient {
    const client = new ClusterClient({ ...this.#options, ...change }, this.#deps);
    this.#narrowed.push(client);
    return client;
  }

  /** Yields a full backup from the node at `endpoint`, without failover. */
  streamBackup(endpoint: string, request: BackupRequest): AsyncIterable<Uint8Array> {
    const channel = new Channel(endpoint, this.#options, this.#deps);
    return streamBackup(channel, request, this.#deps.clock);
  }

  override close(): void {
    super.close();
    this.admin.close();
    for (const client of [...this.#others.values(), ...this.#narrowed]) client.close();
  }
}
