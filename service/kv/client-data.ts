/**
 * How handlers read and write a database (U-3). Every method takes the call's grant and checks it, so a handler has no
 * check to forget. Methods throw, or reject with, a `KvorumError`.
 */
import { ViewNotFoundError } from '../../api/index.ts';
import type { IndexStatus } from '../../api/model/index.ts';
import type { DatabaseNumber, LogIndex, MonotonicMs } from '../../base/brand.ts';
import type { ClientCommand, CommandResult } from '../../storage/index.ts';
import type { Grant } from '../ports/access.ts';
import type {
  Gateway,
  KvReads,
  PlannedList,
  ReadConsistency,
  RequestContext,
  ViewRead,
} from '../ports/gateway.ts';
import { requireWholeBlobs } from './blob-copies.ts';
import type { Reading } from './holder-read.ts';
import { KeptViews, type LentView } from './kept-views.ts';
import { LocalReads, type WithStaleness } from './local-reads.ts';
import { denyUngranted, NarrowedReads } from './narrowed-reads.ts';
import { readBlobPart, type BlobPart, type BlobPosition } from './read-blob.ts';
import { UserValues } from './user-values.ts';

/** What handlers keep of the gateway: nothing that reads or writes an entry. */
export type HandlerGateway = Omit<Gateway, 'write' | 'state'> & {
  readonly state: Omit<
    KvReads,
    'get' | 'findBlob' | 'findList' | 'readBlobChunk' | 'linksOf' | 'view' | 'viewFor'
  >;
};

export type DataCommand = ClientCommand & { readonly database: DatabaseNumber };
/** The user comes from the grant. */
export type WriteOptions = Omit<RequestContext, 'user'>;
type Served<T> = WithStaleness<T> | Promise<WithStaleness<T>>;

/** What a narrowed token may write besides commits. These commands name no key. */
const keylessKinds: ReadonlySet<DataCommand['kind']> = new Set([
  'openSession',
  'closeSession',
  'beginBlob',
  'writeBlob',
  'abortBlob',
] as const);

const anyState: ReadConsistency = {
  kind: 'eventual',
  maxStalenessMs: undefined,
  atLeast: undefined,
};

/** The requests in which a check failed. */
export class ConflictCounts {
  commits = 0;
  validations = 0;
}

type ClientDataDeps = ConstructorParameters<typeof LocalReads>[0] & {
  readonly requests?: { readonly conflicts: ConflictCounts };
};

export class ClientData {
  readonly conflicts: ConflictCounts;
  readonly #gateway: Gateway;
  readonly #reads: LocalReads;
  readonly #values: UserValues;
  readonly #views: KeptViews;

  constructor(deps: ClientDataDeps) {
    this.conflicts = deps.requests?.conflicts ?? new ConflictCounts();
    this.#views = new KeptViews(deps.gateway.state, deps.clock);
    this.#gateway = deps.gateway;
    this.#reads = new LocalReads(deps);
    this.#values = new UserValues(deps.clock, deps.gateway.state);
  }

  /** Reads keys and lists. Synchronous where possible. */
  read<T>(
    grant: Grant,
    consistency: ReadConsistency,
    deadline: MonotonicMs,
    { read, discard, count }: Pick<Reading<T>, 'read' | 'discard' | 'count'>,
  ): Served<T> {
    const { database, prefixes, user } = grant;
    return this.#reads.run(consistency, deadline, {
      read:
        prefixes === undefined
          ? read
          : (state) => read(new NarrowedReads(state, database, prefixes)),
      discard,
      isKeyed: true,
      database,
      user,
      count,
    });
  }

  /** Returns a kept view, in which the caller reads only `keys` or `list`. */
  async readView(
    grant: Grant,
    { appliedIndex }: ViewRead,
    deadline: MonotonicMs,
    { keys = [], list }: { readonly keys?: readonly Uint8Array[]; readonly list?: PlannedList },
  ): Promise<WithStaleness<LentView>> {
    const { database, prefixes, user } = grant;
    const isNew = appliedIndex === undefined;
    // Not `isKeyed`: later reads may be of any key, so a new view must have every acknowledged write.
    const { result } = await this.#reads.run(isNew ? { kind: 'strong' } : anyState, deadline, {
      read: () => {
        prefixes?.requireKeys(keys);
        if (list !== undefined) prefixes?.requireList(list);
        return this.#views.lend(grant, appliedIndex);
      },
      discard: ({ view }) => view.close(),
      database,
      user,
      count: keys.length,
    });
    return { result, stalenessMs: isNew ? 0 : undefined };
  }

  releaseViews(grant: Grant, appliedIndexes: readonly LogIndex[]): void {
    for (const appliedIndex of appliedIndexes) this.#views.release(grant, appliedIndex);
  }

  /** Reads what has no key, such as queues. A narrowed token is denied. */
  readAll<T>(
    { database, prefixes }: Grant,
    consistency: ReadConsistency,
    deadline: MonotonicMs,
    { read, discard }: Pick<Reading<T>, 'discard'> & { readonly read: (state: KvReads) => T },
  ): Served<T> {
    if (prefixes !== undefined) denyUngranted();
    return this.#reads.run(consistency, deadline, {
      database,
      user: undefined,
      read: () => read(this.#gateway.state),
      discard,
    });
  }

  /** Like `readView`, for what has no key. Returns a new view if the node does not have the one at `wanted`. */
  async readAllInView(
    grant: Grant,
    consistency: ReadConsistency,
    deadline: MonotonicMs,
    wanted: LogIndex | undefined,
  ): Promise<LentView<'scanStored'>> {
    try {
      const how = wanted === undefined ? consistency : anyState;
      const { result } = await this.readAll(grant, how, deadline, {
        read: () => this.#views.lend(grant, wanted),
        discard: ({ view }) => view.close(),
      });
      return result;
    } catch (error) {
      if (!(error instanceof ViewNotFoundError)) throw error;
      return await this.readAllInView(grant, consistency, deadline, undefined);
    }
  }

  /** A position names no key, so a narrowed token must have got the blob's sealed id from `read`. */
  readBlobPart(
    { database, prefixes }: Grant,
    consistency: ReadConsistency,
    deadline: MonotonicMs,
    position: BlobPosition,
  ): Served<BlobPart> {
    const { blob } = position;
    const opened = { ...position, blob: prefixes?.cursorIds.open(blob) ?? blob };
    return this.#reads.run(consistency, deadline, {
      database,
      user: prefixes?.user,
      read: () => {
        const { data, next } = readBlobPart(this.#gateway.state, database, opened);
        return { data, next: next && { ...next, blob } };
      },
    });
  }

  /** Returns the indexes that the caller may read (Y-10). */
  async listIndexes(
    { database, prefixes }: Grant,
    consistency: ReadConsistency,
    deadline: MonotonicMs,
  ): Promise<readonly IndexStatus[]> {
    const { result: all } = await this.#reads.run(consistency, deadline, {
      database,
      user: prefixes?.user,
      read: () => {
        const view = this.#gateway.state.view(undefined);
        try {
          return view.indexesOf(database);
        } finally {
          view.close();
        }
      },
    });
    if (prefixes === undefined) return all;
    return all.flatMap((index) => {
      if (!prefixes.readsPartOf(index)) return [];
      // The count includes the entries of others.
      const shown = prefixes.covers(index.prefix) ? index : { ...index, scanned: 0 };
      const { failure } = index;
      if (failure === undefined) return [shown];
      // A build also fails on an entry under the index's name.
      const keys = failure.keys.filter((key) => prefixes.covers(key));
      return [{ ...shown, failure: { ...failure, keys } }];
    });
  }

  /** Returns the database whose messages the caller may take from the hub. */
  openQueues({ database, isReadOnly, prefixes }: Grant): number {
    return isReadOnly || prefixes !== undefined ? denyUngranted() : database;
  }

  /** See `Gateway.write`. */
  write(
    { database, isReadOnly, prefixes }: Grant,
    command: DataCommand,
    { deadline, holdMs, priority }: WriteOptions,
  ): Promise<CommandResult> {
    if (isReadOnly || command.database !== database) denyUngranted();
    if (command.kind === 'atomic') {
      // First, so that a refusal tells nothing of another user's blob.
      prefixes?.requireCommit(command);
      requireWholeBlobs(command, (key) => this.#gateway.state.get(database, key)?.value);
    }
    if (prefixes === undefined)
      return this.#write(command, { deadline, holdMs, user: undefined, priority });
    if (command.kind !== 'atomic' && !keylessKinds.has(command.kind)) denyUngranted();
    if (command.kind !== 'closeSession') prefixes.requireWriter();
    const checked =
      command.kind === 'atomic' ? this.#values.require(command, prefixes.user) : command;
    const narrowed = priority && {
      ...priority,
      unprotected: prefixes.unwritableOf(command.kind === 'atomic' ? command.checks : []),
    };
    return this.#write(checked, { deadline, holdMs, user: prefixes.user, priority: narrowed });
  }

  #write(command: ClientCommand, context: RequestContext): Promise<CommandResult> {
    const written = this.#gateway.write(command, context);
    if (command.kind !== 'atomic' || command.checks.length === 0) return written;
    return written.then((result) => {
      if (result.kind === 'conflict' && result.failedChecks.length > 0) this.conflicts.commits += 1;
      return result;
    });
  }
}
