/** An in-memory client that serves fixed entries, records requests and can be made to fail. */
import { vi } from 'vitest';
import type {
  AdminClient,
  ChangesEvent,
  ClientEntry,
  ClusterClient,
  ContinuousBackupClient,
  KeyRange,
  ListSelector,
  QueueClient,
  ReadAt,
  ReadOptions,
  WatchState,
} from '../../client/core/index.ts';
import { once } from 'node:events';
import { asLogIndex } from '../../base/brand.ts';
import type { ChangeResult, ChangeRequest, TokenRequest } from '../../api/admin.ts';
import type { DatabaseEntry, TokenEntry } from '../../client/core/admin/catalog-client.ts';
import type { PlacementRequest } from '../../api/placement.ts';
import { latestClusterVersion, type AtomicResult } from '../../api/model/index.ts';
import { idOf, sampleMembers } from './node-status.ts';
import type { ClusterMembers, NodeStatus } from '../../api/index.ts';

type AtomicRequest = Parameters<ClusterClient['atomic']>[0];

export class FakeClient {
  readonly admin = this;
  readonly catalog = this;
  readonly entries = new Map<string, ClientEntry>();
  /** By database. */
  readonly definitions = new Map<string, { indexes: object[]; schedules: object[] }>();
  readonly writes: AtomicRequest[] = [];
  readonly continuousBackup = {
    probe: vi.fn<ContinuousBackupClient['probe']>(),
    start: vi.fn<ContinuousBackupClient['start']>(),
    findUnshipped: vi.fn<ContinuousBackupClient['findUnshipped']>(),
    stop: vi.fn<ContinuousBackupClient['stop']>(),
  };
  /** How many of `writes` were exactly-once. */
  exactlyOnceWrites = 0;
  readonly lists: ListSelector[] = [];
  readonly statuses = new Map<string, NodeStatus>();
  /** Thrown by every data call. */
  failure: Error | undefined;
  /** Data calls never settle. */
  hangs = false;
  result: Exclude<AtomicResult, { kind: 'rejected' }> = {
    kind: 'committed',
    versionstamp: Buffer.from('00000000000000070000', 'hex'),
  };
  readonly memberChanges: ChangeRequest[] = [];
  readonly transfers: (string | undefined)[] = [];
  view: ClusterMembers = sampleMembers();
  /** Results of successive membership changes. The last one repeats. */
  changeResults: (Partial<ChangeResult> | Error)[] = [{}];
  /** The cursor of a list's last chunk. */
  cursor = '';
  isClosed = false;
  readonly readOptions: ReadOptions[] = [];
  databaseList: DatabaseEntry[] = [];
  tokenList: TokenEntry[] = [];
  readonly tokenRequests: TokenRequest[] = [];
  readAt: ReadAt = { versionstamp: Buffer.from('00000000000000080000', 'hex'), stalenessMs: 60 };

  add(entry: ClientEntry): void {
    this.entries.set(Buffer.from(entry.key).toString('hex'), entry);
  }

  async read(
    keys: readonly Uint8Array[],
    readOptions: ReadOptions,
  ): Promise<{ entries: readonly ClientEntry[]; readAt: ReadAt }> {
    this.readOptions.push(readOptions);
    await this.#hangOrFail();
    const entries = keys.map(
      (key) =>
        this.entries.get(Buffer.from(key).toString('hex')) ?? {
          key,
          value: undefined,
          versionstamp: undefined,
        },
    );
    return { entries, readAt: this.readAt };
  }

  /** Yields all entries, in chunks of two. */
  async *list(request: ListSelector): ReturnType<ClusterClient['list']> {
    this.lists.push(request);
    await this.#hangOrFail();
    const all = [...this.entries.values()];
    for (let at = 0; at < all.length; at += 2) {
      const isLast = at + 2 >= all.length;
      yield {
        entries: all.slice(at, at + 2),
        cursor: isLast ? this.cursor : 'more',
        readAt: this.readAt,
      };
    }
  }

  /** Yields one snapshot, then waits for the abort. */
  async *watch(
    keys: readonly Uint8Array[],
    { signal }: { signal: AbortSignal },
  ): AsyncGenerator<WatchState, void, undefined> {
    const { entries, readAt } = await this.read(keys, { consistency: 'eventual' });
    const { versionstamp } = readAt;
    yield { entries: entries.map((entry) => ({ ...entry, changed: true })), versionstamp };
    if (!signal.aborted) await once(signal, 'abort');
  }

  /** The events that `changes` yields before it waits for the abort. */
  changeEvents: readonly ChangesEvent[] = [];
  readonly changeRequests: unknown[] = [];

  async *changes(
    range: KeyRange,
    { signal, since, sinceMs }: { signal: AbortSignal; since?: Uint8Array; sinceMs?: number },
  ): AsyncGenerator<ChangesEvent, void, undefined> {
    this.changeRequests.push({ ...range, since, sinceMs });
    yield* this.changeEvents;
    if (!signal.aborted) await once(signal, 'abort');
  }

  async atomic(
    request: AtomicRequest,
    { exactlyOnce }: { exactlyOnce: boolean },
  ): ReturnType<ClusterClient['atomic']> {
    this.writes.push(request);
    if (exactlyOnce) this.exactlyOnceWrites += 1;
    await this.#hangOrFail();
    return this.result;
  }

  /** What `blobs.upload` received. */
  uploaded = '';
  /** What `blobs.read` yields; an error is thrown in its turn. No parts means that the key is absent. */
  blobParts: readonly (string | Error)[] = [];

  readonly blobs: Pick<ClusterClient['blobs'], 'upload' | 'read'> = {
    upload: async (source, commit) => {
      for await (const data of source) this.uploaded += Buffer.from(data).toString();
      return await commit({ blob: 1, bytes: this.uploaded.length });
    },
    read: () => this.#readBlob(),
  };

  async *#readBlob(): ReturnType<ClusterClient['blobs']['read']> {
    await this.#hangOrFail();
    const versionstamp = Buffer.from('00000000000000030000', 'hex');
    const head = { versionstamp, bytes: this.blobParts.join('').length, expireAtMs: null };
    for (const [position, part] of this.blobParts.entries()) {
      if (part instanceof Error) throw part;
      yield { ...(position === 0 && { head }), data: Buffer.from(part) };
    }
  }

  readonly sent: Parameters<QueueClient['send']>[0][] = [];
  isDuplicate = false;
  arriving: Parameters<Parameters<QueueClient['listen']>[0]['handle']>[0][] = [];
  /** Whether each message was acknowledged, by message id. */
  readonly handled = new Map<string, boolean>();
  letters: Awaited<ReturnType<QueueClient['deadLetters']>> = [];
  readonly letterChanges: Parameters<QueueClient['changeDeadLetters']>[] = [];

  readonly queues: QueueClient = {
    send: async (message) => {
      this.sent.push(message);
      await this.#hangOrFail();
      const versionstamp = Buffer.from('00000000000000070000', 'hex');
      return { versionstamp, isDuplicate: this.isDuplicate };
    },
    peek: async (_, limit) =>
      await Promise.resolve(
        this.arriving
          .slice(0, limit)
          .map((message) => ({ state: 'running', hasConsumer: true, ...message })),
      ),
    hasConsumer: async () => await Promise.resolve(null),
    stats: async () =>
      await Promise.resolve([
        {
          topic: '',
          messages: 2,
          deadLetters: 0,
          firstDueMs: 1_700_000_000_000,
          hasConsumer: false,
        },
        { topic: 'mail', messages: 0, deadLetters: 1, firstDueMs: undefined },
      ]),
    deadLetters: async () => await Promise.resolve(this.letters),
    changeDeadLetters: async (...change) => {
      this.letterChanges.push(change);
      return await Promise.resolve(change[2].length);
    },
    listen: async ({ handle }) => {
      for (const message of this.arriving) {
        this.handled.set(message.id, (await handle(message, new Uint8Array())) === 'done');
      }
    },
  };

  /** Thrown by `status` if set. */
  statusFailure: Error | undefined;

  async status(endpoint: string): Promise<NodeStatus> {
    if (this.statusFailure !== undefined) throw this.statusFailure;
    const status = this.statuses.get(endpoint);
    if (status === undefined) throw new Error(`no connection to ${endpoint}`);
    return await Promise.resolve(status);
  }

  async members(): Promise<ClusterMembers> {
    await this.#hangOrFail();
    return this.view;
  }

  async changeMembership(request: ChangeRequest): Promise<ChangeResult> {
    this.memberChanges.push(request);
    await this.#hangOrFail();
    const next = this.changeResults.length > 1 ? this.changeResults.shift() : this.changeResults[0];
    if (next instanceof Error) throw next;
    return { membershipIndex: asLogIndex(9), nodeId: idOf('n3'), waitsFor: undefined, ...next };
  }

  readonly placements: PlacementRequest[] = [];

  async setPlacement(request: PlacementRequest): ReturnType<AdminClient['setPlacement']> {
    this.placements.push(request);
    await this.#hangOrFail();
    const { leaderRegions = [], readLeaseRegions = [] } = {
      ...this.view.membership.placement,
      ...request,
    };
    return { membershipIndex: asLogIndex(9), placement: { leaderRegions, readLeaseRegions } };
  }

  async transferLeadership(target: string | undefined): Promise<NodeStatus['nodeId']> {
    this.transfers.push(target);
    await this.#hangOrFail();
    return idOf(target ?? 'n2');
  }

  async scrub(): ReturnType<AdminClient['scrub']> {
    await this.#hangOrFail();
    return {
      isRunning: false,
      completedAtMs: 1,
      checkedBytes: 2048,
      damagedCount: 0,
      repairedCount: 0,
      lostKeys: [],
    };
  }

  async compact(): ReturnType<AdminClient['compact']> {
    await this.#hangOrFail();
    return { isRunning: false, beforeBytes: 2048, afterBytes: 1024, lacksSpace: false };
  }

  async createDatabase({ name, id }: Pick<DatabaseEntry, 'name' | 'id'>): Promise<void> {
    await this.#hangOrFail();
    this.databaseList.push({ name, id, createdMs: 1_700_000_000_000 });
  }

  async planRestore(): ReturnType<ClusterClient['catalog']['planRestore']> {
    await this.#hangOrFail();
    const [{ clusterVersion = latestClusterVersion } = {}] = this.statuses.values();
    return { group: 'g1', region: '', isDirect: true, isLost: false, clusterVersion };
  }

  async loadDatabase(): Promise<void> {
    await this.#hangOrFail();
  }

  /** Lists the indexes of the default database. */
  call() {
    return this.forDatabase('default').call();
  }

  forDatabase(name: string) {
    const { indexes = [], schedules = [] } = this.definitions.get(name) ?? {};
    return {
      call: () => Promise.resolve({ indexes }),
      queues: { schedules: () => Promise.resolve(schedules), stats: () => Promise.resolve([]) },
    };
  }

  async replaceDatabase(): Promise<void> {
    await this.#hangOrFail();
  }

  async dropDatabase(id: string): Promise<void> {
    await this.#hangOrFail();
    this.databaseList = this.databaseList.filter((database) => database.id !== id);
  }

  async databases(): Promise<readonly DatabaseEntry[]> {
    await this.#hangOrFail();
    return this.databaseList;
  }

  async databasesFrom(
    name: string,
    { withTokenCounts = false } = {},
  ): Promise<readonly DatabaseEntry[]> {
    const found = (await this.databases()).find((each) => each.name === name);
    const tokenCount = this.tokenList.filter(({ database }) => database === name).length;
    return found === undefined ? [] : [{ ...found, ...(withTokenCounts && { tokenCount }) }];
  }

  async createToken(request: TokenRequest): Promise<string> {
    await this.#hangOrFail();
    this.tokenRequests.push(request);
    const { id, tokenKind: kind, label, database } = request;
    const name = kind === 'admin' ? undefined : (database ?? 'default');
    this.tokenList.push({ id, kind, database: name, label, createdMs: 1_700_000_000_000 });
    return id;
  }

  async revokeToken(id: string): Promise<void> {
    await this.#hangOrFail();
    this.tokenList = this.tokenList.filter((token) => token.id !== id);
  }

  async tokens({ database: only }: { database?: string | undefined } = {}): Promise<
    readonly TokenEntry[]
  > {
    await this.#hangOrFail();
    return this.tokenList.filter(({ database = '' }) => database === (only ?? database));
  }

  async findToken(id: string) {
    return (await this.tokens()).find((token) => token.id === id);
  }

  /** Tests of backups replace it. */
  streamBackup: ClusterClient['streamBackup'] = () => {
    throw new Error('the test did not expect a backup');
  };

  close(): void {
    this.isClosed = true;
  }

  async #hangOrFail(): Promise<void> {
    if (this.hangs) await new Promise<void>(() => undefined);
    if (this.failure !== undefined) throw this.failure;
  }
}
