/** The handlers of the Indexes service. */
import { IndexConflictError, IndexNotFoundError, InvalidRequestError } from '../../api/index.ts';
import {
  encodeKey,
  isSameIndex,
  isSelective,
  selectionOf,
  validateIndex,
  validateIndexName,
} from '../../api/model/index.ts';
import type { IndexDefinition, IndexStatus } from '../../api/model/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import type { DatabaseNumber, MonotonicMs } from '../../base/brand.ts';
import { pause, type Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import { indexRefusals } from '../../base/pinned-messages.ts';
import { withFacts } from '../../base/errors.ts';
import type * as wire from '../../protos/gen/index.ts';
import { ClientData, type Gateway, type Grant } from '../../service/index.ts';
import type { IndexCommand, ReadView, VerifiedPage } from '../../storage/index.ts';
import { encodeKeyPath } from '../codec/json-codec.ts';
import { toRefusalError } from '../codec/refusals.ts';
import type { QueueService } from './queue-service.ts';
import type { Action } from './routes.ts';

/** Short, so that a client can show progress, and does not take the node for hung. */
const waitMsMax = 500;
const firstPollMs = 8;
/** gRPC sends an error's message in a header. */
const pathCharactersMax = 128;
/** See `with_selection` in index.proto. */
const selectionNote = '[has depth or where: upgrade this client]';
const leadingNote = '[has leading parts: upgrade this client]';

type Deps = {
  readonly clock: Clock;
  readonly gateway: Gateway;
  readonly queues: Pick<QueueService, 'read' | 'consistencyOf'>;
};

export class IndexService {
  readonly #deps: Omit<Deps, 'gateway'>;
  readonly #data: ClientData;
  readonly #state: Pick<Gateway['state'], 'indexProgress'>;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#data = new ClientData(deps);
    this.#state = deps.gateway.state;
  }

  createIndex(request: wire.CreateIndexRequest): Action<Promise<wire.ICreateIndexResponse>> {
    const definition = readDefinition(request);
    const { name, prefix, fields, unique, depth, leadingParts, where } = definition;
    // The audit log has no values.
    const selection = {
      ...(depth !== undefined && { depth }),
      ...(leadingParts !== undefined && { leadingParts }),
      ...(where && { where: where.map(({ field }) => field) }),
    };
    return {
      describe: (database) => ({
        database,
        name,
        on: pathOf(prefix),
        fields,
        unique,
        ...selection,
      }),
      run: async (deadline, access) => {
        const { database } = access;
        const old = await this.#deps.queues.read(access, deadline, async (view) => {
          const found = view.indexesOf(database).find((each) => each.name === name);
          if (found === undefined) await requireUnusedName(view, database, name);
          return found;
        });
        // Every instance declares its indexes at its start, which must work on a full disk too.
        const existed =
          (old !== undefined && old.state !== 'failed' && isSameIndex(old, definition)) ||
          (await this.#write(access, { kind: 'createIndex', database, ...definition }, deadline));
        return { created: !existed };
      },
    };
  }

  dropIndex({ name }: wire.DropIndexRequest): Action<Promise<wire.IDropIndexResponse>> {
    refuse(validateIndexName(name));
    return {
      describe: (database) => ({ database, name }),
      run: async (deadline, access) => ({
        existed: await this.#write(
          access,
          { kind: 'dropIndex', database: access.database, name },
          deadline,
        ),
      }),
    };
  }

  async listIndexes(
    { name, wait, withProgress, eventual, ...understood }: wire.ListIndexesRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IListIndexesResponse> {
    const describe = async (index: IndexStatus): Promise<wire.IIndex> => {
      const listed = toWireIndex(index, understood);
      // The estimate may reveal the size of the whole database.
      if (withProgress !== true || index.state !== 'building' || access.prefixes !== undefined)
        return listed;
      const { progress, remainingMs } = await this.#state
        .indexProgress()
        .ofBuild(access.database, index.name);
      return { permille: permilleOf(progress), remainingMs, ...listed };
    };
    if (name === undefined) {
      requireValid(!wait, 'To wait for an index, give its name.');
      const consistency = this.#deps.queues.consistencyOf(!eventual);
      const all = await this.#data.listIndexes(access, consistency, deadline);
      return {
        indexes: await Promise.all(
          all.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(describe),
        ),
      };
    }
    refuse(validateIndexName(name));
    const { clock } = this.#deps;
    const startedAt = clock.monotonic();
    const endsAt = startedAt + Math.min(waitMsMax, (deadline - startedAt) / 2);
    for (let pollMs = firstPollMs; ; pollMs *= 2) {
      const index = (
        await this.#data.listIndexes(access, this.#deps.queues.consistencyOf(true), deadline)
      ).find((each) => each.name === name);
      if (index === undefined) throw new IndexNotFoundError(`there is no index "${name}"`);
      if (wait && index.failure !== undefined) {
        const { reason, keys } = index.failure;
        const message = `${indexRefusals.failed(name, 'the')}: ${reason} (${keys.map(pathOf).join(', ')}); fix that, and create it again`;
        throw withFacts(new IndexConflictError(message), { index: name });
      }
      if (!wait || index.state === 'ready' || clock.monotonic() + pollMs > endsAt)
        return { indexes: [await describe(index)] };
      await pause(clock, pollMs);
    }
  }

  async verifyIndex(
    { name, cursor }: wire.VerifyIndexRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IVerifyIndexResponse> {
    refuse(validateIndexName(name));
    const { clock } = this.#deps;
    const endsAt = clock.monotonic() + Math.min(waitMsMax, (deadline - clock.monotonic()) / 2);
    const isLate = (): boolean => clock.monotonic() > endsAt;
    const page = await this.#deps.queues.read(access, deadline, (view) =>
      view.verifyIndex({ database: access.database, name, cursor, isLate }),
    );
    const progress =
      page.cursor &&
      (await this.#state.indexProgress().ofVerification(access.database, name, page.cursor));
    return {
      permille: permilleOf(progress),
      checked: page.entryCount,
      problems: page.faults.map(describeFault),
      cursor: page.cursor,
    };
  }

  /** Returns whether the index existed. */
  async #write(access: Grant, command: IndexCommand, deadline: MonotonicMs): Promise<boolean> {
    const result = await this.#data.write(access, command, { deadline });
    if (result.kind === 'rejected') throw toRefusalError(result);
    invariant(result.kind === 'indexChanged', 'an index command returned another kind of result');
    return result.existed;
  }
}

function readDefinition({ selection, ...request }: wire.CreateIndexRequest): IndexDefinition {
  requireValid(
    selection === undefined || request.prefix.length === 0,
    'With a selection, give the prefix only there.',
  );
  const { leading } = selection ?? {};
  requireValid(
    leading === undefined || selection?.prefix.length === 0,
    'With leading parts, give the prefix only there.',
  );
  requireValid(
    !request.fields.includes(leadingNote),
    'This definition was listed without its leading parts; upgrade the client to copy the index.',
  );
  requireValid(
    !request.fields.includes(selectionNote),
    'This definition was listed without its depth and where; upgrade the client to copy the index.',
  );
  const given = {
    ...request,
    ...selection,
    ...(leading && { prefix: leading.prefix, leadingParts: leading.parts }),
  };
  refuse(validateIndex(given));
  return { ...request, prefix: given.prefix, ...selectionOf(given) };
}

/** Y-7. Apply cannot iterate, so an entry that is written after this read fails the build instead. */
async function requireUnusedName(
  view: ReadView,
  database: DatabaseNumber,
  name: string,
): Promise<void> {
  const start = encodeKey([name]);
  const end = Uint8Array.of(...start, 0xff);
  const scan = view.scan({ database, start, end, reverse: false, headsOnly: true });
  try {
    if ((await scan.next({ countMax: 1, bytesMax: 1 })).length === 0) return;
  } finally {
    await scan.close();
  }
  const message = `${indexRefusals.cannotCreate(name)}: entries are stored under that name; delete them, or choose another name`;
  throw withFacts(new IndexConflictError(message), { index: name });
}

function permilleOf(share: number | undefined): number | undefined {
  return share && Math.floor(1000 * share);
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new InvalidRequestError(problem);
}

function toWireIndex(
  { failure, ...status }: IndexStatus,
  {
    withSelection,
    withLeadingParts,
  }: Pick<wire.ListIndexesRequest, 'withSelection' | 'withLeadingParts'>,
): wire.IIndex {
  const [note, isUnderstood] =
    status.leadingParts === undefined
      ? [selectionNote, withSelection || !isSelective(status)]
      : [leadingNote, withLeadingParts === true];
  return {
    failure: failure?.reason,
    failedKeys: failure?.keys,
    ...status,
    fields: isUnderstood ? status.fields : [note, ...status.fields],
  };
}

function describeFault({ kind, key, primaryKey }: VerifiedPage['faults'][number]): string {
  const [indexKey, entry] = [pathOf(key), pathOf(primaryKey)];
  return {
    missing: `${indexKey} is missing for ${entry}`,
    stale: `${indexKey} points to ${entry}, which does not have those values`,
    duplicate: `${entry} shares ${indexKey} with another entry`,
    unreadable: `the value of ${entry} cannot be indexed`,
  }[kind];
}

function pathOf(key: Uint8Array): string {
  const characters = Array.from(encodeKeyPath(key));
  if (characters.length > pathCharactersMax) characters.splice(pathCharactersMax, Infinity, '…');
  return characters.join('');
}
