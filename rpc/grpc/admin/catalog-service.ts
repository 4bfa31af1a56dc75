/**
 * The Admin service's database and token calls. Changes are ordinary writes, so any node accepts them; lists are strong
 * reads. The client chooses the ids, which makes retries safe.
 */
import { createHash } from 'node:crypto';
import type { ClusterId, MonotonicMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { assertNever, InvariantError } from '../../../base/invariant.ts';
import type { Random } from '../../../base/random.ts';
import { defaultDatabaseName } from '../../../storage/index.ts';
import type { CatalogReads, ClientCommand } from '../../../storage/index.ts';
import { defaultDatabaseId, formatUuid } from '../../../api/model/index.ts';
import { LocalReads, type Gateway } from '../../../service/index.ts';
import {
  decodeCreateDatabase,
  decodeCreateToken,
  decodeDropDatabase,
  decodeListDatabases,
  decodeListTokens,
  decodeLoadDatabase,
  decodeReplaceDatabase,
  decodeRevokeToken,
  encodeDatabaseCreated,
  encodeDatabaseDropped,
  encodeDatabaseReplaced,
  encodeDatabases,
  encodeStepLoaded,
  encodeTokenCreated,
  encodeTokenRevoked,
  encodeTokens,
} from '../../codec/catalog-codec.ts';
import type { ListedDatabase, Page } from '../../codec/catalog-codec.ts';
import {
  AlreadyExistsError,
  CatalogFullError,
  catalogPageMax,
  DatabaseNotFoundError,
  InvalidRequestError,
  TokenNotFoundError,
} from '../../../api/index.ts';
import type { TokenRequest } from '../../../api/index.ts';

export type CatalogServiceDeps = {
  readonly gateway: Gateway;
  readonly clock: Clock;
  readonly random: Random;
  readonly clusterId: ClusterId;
  readonly catalog: () => CatalogReads;
};

/** All calls reject with a `KvorumError`. */
export class CatalogService {
  readonly #deps: CatalogServiceDeps;
  readonly #reads: LocalReads;
  readonly #defaultId: string;

  constructor(deps: CatalogServiceDeps) {
    this.#deps = deps;
    this.#reads = new LocalReads(deps);
    this.#defaultId = defaultDatabaseId(deps.clusterId, createHash);
  }

  async createDatabase(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const { name, id = randomUuid(this.#deps.random) } = decodeCreateDatabase(request);
    if (id === this.#defaultId) throw new AlreadyExistsError('the id belongs to another database');
    const { outcome, ...stored } = await this.#write(
      { kind: 'createDatabase', id, name },
      deadline,
    );
    switch (outcome) {
      case 'done':
        return encodeDatabaseCreated(id);
      case 'exists':
        throw new AlreadyExistsError(
          stored.id === id
            ? 'the id belongs to another database, or to a dropped one'
            : `the database "${name}" already exists`,
        );
      case 'limit':
        throw new CatalogFullError('the maximum number of databases is reached; drop some first');
      case 'notFound':
        throw new InvariantError('createDatabase returned notFound');
      default:
        return assertNever(outcome);
    }
  }

  async dropDatabase(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const id = decodeDropDatabase(request);
    if (id === this.#defaultId) {
      throw new InvalidRequestError('The default database cannot be dropped.');
    }
    const { outcome } = await this.#write({ kind: 'dropDatabase', id }, deadline);
    if (outcome === 'done') return encodeDatabaseDropped();
    throw new DatabaseNotFoundError(`there is no database with the id ${id}`);
  }

  async replaceDatabase(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const replacement = decodeReplaceDatabase(request);
    const { copyId, keptId, keptName } = replacement;
    if (copyId === this.#defaultId)
      throw new InvalidRequestError('The default database cannot be the copy, which is dropped.');
    if (keptId === this.#defaultId)
      throw new AlreadyExistsError('the id belongs to another database');
    const id = replacement.id === this.#defaultId ? '' : replacement.id;
    const result = await this.#write({ kind: 'replaceDatabase', ...replacement, id }, deadline);
    switch (result.outcome) {
      case 'done':
        return encodeDatabaseReplaced();
      case 'exists':
        throw new AlreadyExistsError(
          `a database with the name "${keptName}" or the id ${keptId} already exists`,
        );
      case 'notFound':
        throw new DatabaseNotFoundError(`there is no database with the id ${result.id}`);
      case 'limit':
        throw new CatalogFullError('the maximum number of databases is reached; drop some first');
      default:
        return assertNever(result.outcome);
    }
  }

  async loadDatabase(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const command = decodeLoadDatabase(request);
    const { id, step, action } = command;
    if (id === this.#defaultId) throw new AlreadyExistsError('the id belongs to another database');
    const { outcome } = await this.#write(command, deadline);
    switch (outcome) {
      case 'done':
        return encodeStepLoaded();
      case 'exists':
        throw new AlreadyExistsError('a database with this name or id already exists');
      case 'notFound':
        throw new DatabaseNotFoundError(
          `no load of ${id} expects step ${step}; a load is dropped after a minute without a step`,
        );
      case 'limit':
        throw action.kind === 'begin'
          ? new CatalogFullError('the maximum number of databases is reached; drop some first')
          : new InvalidRequestError('The chunks of a blob must be loaded in order.');
      default:
        return assertNever(outcome);
    }
  }

  async listDatabases(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const after = decodeListDatabases(request);
    return await this.#read(deadline, (catalog) => {
      const found: ListedDatabase[] = catalog
        .databasesAfter(after, catalogPageMax + 1)
        .map(({ name, id, createdAt }) => ({ name, id, createdMs: createdAt }));
      if (defaultDatabaseName > after) {
        found.push({ name: defaultDatabaseName, id: this.#defaultId, createdMs: 0 });
      }
      return encodeDatabases(pageOf(found.toSorted(byName)));
    });
  }

  async createToken(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    return encodeTokenCreated(await this.ensureToken(decodeCreateToken(request), deadline));
  }

  /**
   * Creates the token unless it exists. Returns the id under which it is stored, which may differ from the request's.
   */
  async ensureToken(request: TokenRequest, deadline: MonotonicMs): Promise<string> {
    const { id, hash, tokenKind, label } = request;
    const database = await this.#numberOf(request.database, deadline);
    const command = { kind: 'createToken', id, hash, tokenKind, database, label } as const;
    const { outcome, ...stored } = await this.#write(command, deadline);
    switch (outcome) {
      case 'done':
        return stored.id;
      case 'exists':
        if (stored.id === '') {
          throw new AlreadyExistsError(
            `the token with the id ${id} was revoked and cannot be recreated; use a new token`,
          );
        }
        throw new AlreadyExistsError(
          stored.id === id
            ? `there is another token with the id ${id}`
            : `the same token exists with the id ${stored.id}, for another database or of another kind; revoke it first`,
        );
      case 'notFound':
        throw noDatabase(request.database ?? '');
      case 'limit':
        throw new CatalogFullError('the maximum number of tokens is reached; revoke some first');
      default:
        return assertNever(outcome);
    }
  }

  async revokeToken(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const id = decodeRevokeToken(request);
    const { outcome } = await this.#write({ kind: 'revokeToken', id }, deadline);
    if (outcome === 'done') return encodeTokenRevoked();
    throw new TokenNotFoundError(`there is no token with the id ${id}; it may have been revoked`);
  }

  /** Revokes the token unless it is already gone. */
  async ensureRevoked(id: string, deadline: MonotonicMs): Promise<void> {
    await this.#write({ kind: 'revokeToken', id }, deadline);
  }

  async adminTokenIds(deadline: MonotonicMs): Promise<readonly string[]> {
    const tokens = await this.#read(deadline, (catalog) => catalog.tokensAfter('', Infinity));
    return tokens.filter(({ tokenKind }) => tokenKind === 'admin').map(({ id }) => id);
  }

  async listTokens(request: Uint8Array, deadline: MonotonicMs): Promise<Uint8Array> {
    const after = decodeListTokens(request);
    return await this.#read(deadline, (catalog) => {
      const nameOf = (database: number): string =>
        database === 0 ? defaultDatabaseName : (catalog.find(database)?.name ?? '');
      return encodeTokens(pageOf(catalog.tokensAfter(after, catalogPageMax + 1)), nameOf);
    });
  }

  async #numberOf(name: string | undefined, deadline: MonotonicMs): Promise<number> {
    if (name === undefined || name === defaultDatabaseName) return 0;
    const found = await this.#read(deadline, (catalog) => catalog.findByName(name));
    if (found === undefined) throw noDatabase(name);
    return found.number;
  }

  async #read<T>(deadline: MonotonicMs, read: (catalog: CatalogReads) => T): Promise<T> {
    const reading = { read: () => read(this.#deps.catalog()) };
    const { result } = await this.#reads.run({ kind: 'strong' }, deadline, reading);
    return result;
  }

  async #write(command: ClientCommand, deadline: MonotonicMs): Promise<CatalogResult> {
    const result = await this.#deps.gateway.write(command, { deadline });
    if (result.kind === 'catalog') return result;
    throw new InvariantError(`a catalog command returned ${result.kind}`);
  }
}

type CatalogResult = {
  readonly outcome: 'done' | 'exists' | 'notFound' | 'limit';
  readonly id: string;
};

function noDatabase(name: string): DatabaseNotFoundError {
  return new DatabaseNotFoundError(`there is no database "${name.slice(0, 64)}"`);
}

function byName(left: ListedDatabase, right: ListedDatabase): number {
  return left.name < right.name ? -1 : 1;
}

/** The caller fetches one item more than a page, to detect further pages. */
function pageOf<Item>(following: readonly Item[]): Page<Item> {
  return { items: following.slice(0, catalogPageMax), hasMore: following.length > catalogPageMax };
}

/** Generates a version 4 UUID. It is not a secret, so it need not be unpredictable. */
function randomUuid(random: Random): string {
  const bytes = Buffer.from(Array.from({ length: 16 }, () => Math.floor(random.next() * 256)));
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return formatUuid(bytes.toString('hex'));
}
