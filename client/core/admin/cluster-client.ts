/** The CLI's gRPC client. Data calls fail over, membership calls follow the leader, and status goes to one node. */
import type { Clock } from '../../../base/clock.ts';
import {
  AdminClient,
  CatalogClient,
  Channel,
  ClusterPin,
  ContinuousBackupClient,
  KvorumClient,
  QueueClient,
  streamBackup,
} from '../index.ts';
import type { DatabaseEntry } from '../index.ts';
import type {
  ChangeRequest,
  NodeStatus,
  PlacementRequest,
  TokenRequest,
} from '../../../api/index.ts';
import type {
  AdminCalls,
  CatalogCalls,
  ClientOptions,
  KvClient,
  ListRequest,
} from '../../../cmd/common/client-port.ts';

/** A node that does not return its status within this time counts as unreachable. */
const statusTimeoutMsMax = 2_000;
/** Lets the first endpoint select the cluster, as in other commands, although `status` queries all in parallel. */
const headStartMs = 500;

/** Each exactly-once write opens a session, which must outlive the election that may lose its response. */
const sessionTtlMs = 60_000;
/** Short, because the user does not need the session to be closed. */
const closeTimeoutMs = 1000;

export class ClusterClient implements KvClient, AdminCalls, CatalogCalls {
  readonly #options: ClientOptions;
  readonly #clock: Clock;
  readonly #pin: ClusterPin;
  readonly #client: KvorumClient;
  readonly #admin: AdminClient;
  readonly #catalog: CatalogClient;
  readonly continuousBackup: ContinuousBackupClient;
  readonly queues: QueueClient;
  readonly blobs: KvClient['blobs'];
  /** Clients for status calls to members that are not among the endpoints. */
  readonly #others = new Map<string, KvorumClient>();
  #headStart: Promise<void> | undefined;

  constructor(options: ClientOptions, { clock }: { readonly clock: Clock }) {
    this.#pin = new ClusterPin(options.endpoints);
    const deps = { clock, pin: this.#pin };
    this.#options = options;
    this.#clock = clock;
    this.#client = new KvorumClient(options, deps);
    this.blobs = this.#client.blobs;
    this.#admin = new AdminClient(options, deps);
    this.#catalog = new CatalogClient(this.#admin);
    this.continuousBackup = new ContinuousBackupClient(
      (endpoint) =>
        new AdminClient(endpoint ? { ...options, endpoints: [endpoint] } : options, deps),
    );
    this.queues = new QueueClient(options, { ...deps, admin: this.#admin });
  }

  async read(...[keys, readOptions]: Parameters<KvClient['read']>): ReturnType<KvClient['read']> {
    return await this.#client.read(keys, readOptions);
  }

  list(request: ListRequest): ReturnType<KvClient['list']> {
    // The timeout is per page, because an export through a slow pipe may take arbitrarily long.
    return this.#client.list(request, { timeoutOf: 'page' });
  }

  watch(...[keys, options]: Parameters<KvClient['watch']>): ReturnType<KvClient['watch']> {
    return this.#client.watch(keys, options);
  }

  changes(...[range, options]: Parameters<KvClient['changes']>): ReturnType<KvClient['changes']> {
    return this.#client.changes(range, options);
  }

  async atomic(
    ...[request, { exactlyOnce }]: Parameters<KvClient['atomic']>
  ): ReturnType<KvClient['atomic']> {
    if (!exactlyOnce) return await this.#client.atomic(request);
    const startedAt = this.#clock.monotonic();
    const session = await this.#client.openSession(sessionTtlMs);
    const spentMs = this.#clock.monotonic() - startedAt;
    try {
      return await session.atomic(request, { timeoutMs: this.#options.timeoutMs - spentMs });
    } finally {
      // A failure here does not affect the write, and the session expires after its TTL.
      await session.close({ timeoutMs: closeTimeoutMs }).catch(() => undefined);
    }
  }

  async status(endpoint: string, { details } = { details: false }): Promise<NodeStatus> {
    const timeoutMs = Math.min(this.#options.timeoutMs, statusTimeoutMsMax);
    const query = async (): Promise<NodeStatus> =>
      await this.#clientOf(endpoint).status(endpoint, { timeoutMs, details });
    if (this.#headStart !== undefined) return await this.#headStart.then(query);
    const first = query();
    this.#headStart = new Promise((resolve) => {
      const timer = this.#clock.after(headStartMs, resolve);
      const onEnd = (): void => {
        timer.cancel();
        resolve();
      };
      first.then(onEnd, onEnd);
    });
    return await first;
  }

  streamBackup(
    ...[endpoint, request]: Parameters<KvClient['streamBackup']>
  ): AsyncIterable<Uint8Array> {
    const channel = new Channel(endpoint, this.#options, { clock: this.#clock, pin: this.#pin });
    return streamBackup(channel, request, this.#clock);
  }

  async members(): ReturnType<AdminCalls['members']> {
    return await this.#admin.members();
  }

  async changeMembership(request: ChangeRequest): ReturnType<AdminCalls['changeMembership']> {
    return await this.#admin.changeMembership(request);
  }

  async transferLeadership(
    target: string | undefined,
  ): ReturnType<AdminCalls['transferLeadership']> {
    return await this.#admin.transferLeadership(target);
  }

  async setPlacement(request: PlacementRequest): ReturnType<AdminCalls['setPlacement']> {
    return await this.#admin.setPlacement(request);
  }

  async scrub(...call: Parameters<AdminCalls['scrub']>): ReturnType<AdminCalls['scrub']> {
    return await this.#admin.scrub(...call);
  }

  async compact(...call: Parameters<AdminCalls['compact']>): ReturnType<AdminCalls['compact']> {
    return await this.#admin.compact(...call);
  }

  async createDatabase(database: Pick<DatabaseEntry, 'name' | 'id'>): Promise<void> {
    await this.#catalog.createDatabase(database);
  }

  async loadDatabase(...step: Parameters<CatalogCalls['loadDatabase']>): Promise<void> {
    await this.#catalog.loadDatabase(...step);
  }

  async replaceDatabase(...args: Parameters<CatalogCalls['replaceDatabase']>): Promise<void> {
    await this.#catalog.replaceDatabase(...args);
  }

  async dropDatabase(id: string): ReturnType<CatalogCalls['dropDatabase']> {
    await this.#catalog.dropDatabase(id);
  }

  async databases(): ReturnType<CatalogCalls['databases']> {
    return await this.#catalog.databases();
  }

  async createToken(token: TokenRequest): Promise<string> {
    return await this.#catalog.createToken(token);
  }

  async revokeToken(id: string): ReturnType<CatalogCalls['revokeToken']> {
    await this.#catalog.revokeToken(id);
  }

  async tokens(): ReturnType<CatalogCalls['tokens']> {
    return await this.#catalog.tokens();
  }

  close(): void {
    this.#client.close();
    this.#admin.close();
    for (const client of this.#others.values()) client.close();
  }

  #clientOf(endpoint: string): KvorumClient {
    if (this.#options.endpoints.includes(endpoint)) return this.#client;
    let other = this.#others.get(endpoint);
    if (other === undefined) {
      const options = { ...this.#options, endpoints: [endpoint] };
      other = new KvorumClient(options, { clock: this.#clock, pin: this.#pin });
      this.#others.set(endpoint, other);
    }
    return other;
  }
}
