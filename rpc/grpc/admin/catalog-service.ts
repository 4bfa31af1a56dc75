/**
 * The Admin service's database and token calls. Changes are ordinary writes, so any node accepts them; lists are strong
 * reads. The client chooses the ids, which makes retries safe.
 */
import { createHash, randomBytes } from 'node:crypto';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import type { ClusterId, DatabaseNumber, MonotonicMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { assertNever, InvariantError, invariant } from '../../../base/invariant.ts';
import type { Random } from '../../../base/random.ts';
import {
  defaultDatabaseName,
  isUuid,
  portLock,
  type CatalogResult,
  type CommandResult,
} from '../../../storage/index.ts';
import type { CatalogReads, ClientCommand, Token } from '../../../storage/index.ts';
import { defaultDatabaseId, formatUuid, tokenLimits } from '../../../api/model/index.ts';
import type { LoadPlace, Quota, Usage } from '../../../api/model/index.ts';
import {
  LocalReads,
  type Gateway,
  type ClusterCatalog,
  type IssuerKeys,
} from '../../../service/index.ts';
import {
  decodeCreateToken,
  decodeLoadDatabase,
  decodeQuota,
  decodeReplaceDatabase,
  encodeUsage,
  pageSizeOf,
  requireDatabaseName,
  requireTokenId,
  requireUuid,
} from '../../codec/catalog-codec.ts';
import {
  AlreadyExistsError,
  CatalogFullError,
  catalogPageMax,
  DatabaseNotFoundError,
  InvalidRequestError,
  TokenNotFoundError,
  numberByTokenKind,
  groupNameRule,
  isGroupName,
  matchesDatabase,
  matchesToken,
} from '../../../api/index.ts';
import type { TokenRequest } from '../../../api/index.ts';
import { requireValid } from '../../../api/wire/index.ts';
import type * as wire from '../../../protos/gen/admin.ts';
import type { Action } from '../routes.ts';
import { discoverKeysUrl, fetchKeySet } from '../../http/provider-documents.ts';
import { IssuerService } from './issuer-service.ts';
import { SigningKeyService, type KeyServiceDeps } from './signing-key-service.ts';
import { isRegionName, regionNameRule } from '../../../base/region.ts';

export type CatalogServiceDeps = {
  readonly gateway: Gateway;
  readonly clock: Clock;
  readonly random: Random;
  /** For the simulator. Secrets are not drawn from `random`, which is predictable. */
  readonly secretHex?: (byteCount: number) => string;
  /** Read at every use: it changes when the cluster becomes a group. */
  readonly clusterId: ClusterId;
  /** Absent: the cluster cannot have groups. */
  readonly groups?: ClusterCatalog;
  readonly catalog: () => CatalogReads;
  /** Absent: listings have no usage. */
  readonly usage?: DatabaseUsage;
  /** Runs before a caller's revocation, which fails if this rejects. */
  readonly beforeRevoking?: (id: string, deadline: MonotonicMs) => Promise<void>;
  /** Absent: listings report no failed fetch of an issuer's keys. */
  readonly findKeysProblem?: IssuerKeys['findProblem'];
  /** Names the proxy for key sets. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
};

/** What this node knows of each database, by its number. */
type DatabaseUsage = {
  usageOf(database: DatabaseNumber): Usage;
  quotaOf(database: DatabaseNumber): Quota;
  /** True if it has a limit on size, which the leader has yet to measure. */
  awaitsFirstSize(database: DatabaseNumber): boolean;
  /** Resolves when the sizes that have changed are measured, or after `waitMs`. */
  refresh(databases: readonly number[], waitMs: number): Promise<void>;
};

/** The longest that a call waits for a measurement. A listing then has the previous size. */
const measureMsMax = 2000;
/** After this many databases, a page ends before the first without a size, so that the next page waits again. */
const measuredPageMin = 100;
/** The tokens that one call searches, which takes a few milliseconds. */
const searchedMax = 10_000;
/** Longer than any name or label. */
const searchCharactersMax = 256;

/** All calls reject with a `KvorumError`. */
export class CatalogService {
  readonly signingKeys: SigningKeyService;
  readonly issuers: IssuerService;
  readonly #deps: CatalogServiceDeps;
  readonly #reads: LocalReads;

  constructor(deps: CatalogServiceDeps) {
    this.#deps = deps;
    this.#reads = new LocalReads(deps);
    const keyDeps: KeyServiceDeps = {
      reads: this.#reads,
      catalog: () => deps.catalog(),
      write: async (command, deadline) => await this.#write(command, deadline),
      secretHex: deps.secretHex ?? ((byteCount) => randomBytes(byteCount).toString('hex')),
    };
    this.signingKeys = new SigningKeyService(keyDeps);
    this.issuers = new IssuerService({
      ...keyDeps,
      findKeysProblem: deps.findKeysProblem,
      fetchKeys: async (url) => await fetchKeySet(url, deps.clock, deps.environment),
      discoverKeysUrl: async (name) => await discoverKeysUrl(name, deps.clock, deps.environment),
    });
  }

  get #defaultId(): string {
    return defaultDatabaseId(this.#deps.clusterId, createHash);
  }

  createDatabase(
    request: wire.CreateDatabaseRequest,
  ): Action<Promise<wire.ICreateDatabaseResponse>> {
    requireValid(
      request.region === '' && request.group === '',
      'A region or group needs the method CreatePlacedDatabase.',
    );
    return this.createPlacedDatabase(request);
  }

  createPlacedDatabase({
    name,
    databaseId,
    region,
    group,
  }: wire.CreateDatabaseRequest): Action<Promise<wire.ICreateDatabaseResponse>> {
    requireDatabaseName(name);
    requirePlace({ group, region });
    const given = databaseId === '' ? undefined : requireUuid(databaseId);
    return {
      describe: () => ({ name, id: given, ...(region && { region }), ...(group && { group }) }),
      run: async (deadline) => {
        const id = given ?? randomUuid(this.#deps.random);
        this.#requireNotDefault(id);
        const placed =
          region || group
            ? await this.#deps.groups?.create({ id, name, region, group }, deadline)
            : undefined;
        const stored =
          placed === undefined
            ? await this.#write({ kind: 'createDatabase', id, name }, deadline)
            : catalogResultOf(placed);
        if (stored.outcome === 'done') return { databaseId: id };
        if (stored.outcome === 'limit') throw tooManyDatabases();
        invariant(stored.outcome === 'exists', 'createDatabase returned notFound');
        throw new AlreadyExistsError(
          stored.id === id
            ? 'the id belongs to another database, or to a dropped one'
            : `the database "${name}" already exists`,
        );
      },
    };
  }

  dropDatabase(request: wire.DropDatabaseRequest): Action<Promise<wire.IDropDatabaseResponse>> {
    const id = requireUuid(request.databaseId);
    return {
      describe: () => ({ name: this.nameOf(id), id }),
      run: async (deadline) => {
        requireValid(id !== this.#defaultId, 'The default database cannot be dropped.');
        const { outcome } = await this.#write({ kind: 'dropDatabase', id }, deadline);
        if (outcome === 'done') return {};
        throw new DatabaseNotFoundError(`there is no database with the id ${id}`);
      },
    };
  }

  replaceDatabase(
    request: wire.ReplaceDatabaseRequest,
  ): Action<Promise<wire.IReplaceDatabaseResponse>> {
    const replacement = decodeReplaceDatabase(request);
    const { copyId, keptId, keptName } = replacement;
    const id = replacement.id === this.#defaultId ? '' : replacement.id;
    const name = id === '' ? defaultDatabaseName : this.nameOf(id);
    return {
      describe: () => ({ name, copyName: this.nameOf(copyId), ...replacement }),
      run: async (deadline) => {
        if (copyId === this.#defaultId)
          throw new InvalidRequestError(
            'The default database cannot be the copy, which is dropped.',
          );
        this.#requireNotDefault(keptId);
        const stored = await this.#write({ kind: 'replaceDatabase', ...replacement, id }, deadline);
        if (stored.outcome === 'done') return {};
        if (stored.outcome === 'limit') throw tooManyDatabases();
        if (stored.outcome === 'notFound')
          throw new DatabaseNotFoundError(`there is no database with the id ${stored.id}`);
        throw new AlreadyExistsError(
          `a database with the name "${keptName}" or the id ${keptId} already exists`,
        );
      },
    };
  }

  loadDatabase(request: wire.LoadDatabaseRequest): Action<Promise<wire.ILoadDatabaseResponse>> {
    requireValid(
      request.region === '' && request.group === '',
      'A region or group needs the method LoadPlacedDatabase.',
    );
    return this.loadPlacedDatabase(request);
  }

  loadPlacedDatabase(
    request: wire.LoadDatabaseRequest,
  ): Action<Promise<wire.ILoadDatabaseResponse>> {
    const { databaseId: id, step, begin, publish, group, region } = request;
    requirePlace(request);
    requireValid(group !== '' || region === '', 'A load with a region needs a group.');
    // The records of a data step are validated only for an authorized caller.
    const early = begin || publish ? decodeLoadDatabase(request) : undefined;
    return {
      describe: () => ({
        step: early?.action.kind ?? 'data',
        id: isUuid(id) ? id : undefined,
        name: early?.action.kind === 'begin' ? early.action.name : undefined,
      }),
      isRoutine: early === undefined,
      run: async (deadline) => {
        const command = early ?? decodeLoadDatabase(request);
        this.#requireNotDefault(id);
        const placed =
          group === ''
            ? undefined
            : await this.#deps.groups?.load(command, { group, region }, deadline);
        const { outcome } = placed ? catalogResultOf(placed) : await this.#write(command, deadline);
        if (outcome === 'done') return {};
        if (outcome === 'exists')
          throw new AlreadyExistsError('a database with this name or id already exists');
        if (outcome === 'notFound') {
          throw new DatabaseNotFoundError(
            `no load of ${id} expects step ${step}; a load is dropped after a minute without a step`,
          );
        }
        if (begin || publish) throw tooManyDatabases();
        if (command.action.kind === 'records')
          throw new InvalidRequestError('Indexes must be loaded in step 1, and must not conflict.');
        if (command.action.kind === 'blobs')
          throw new InvalidRequestError(
            'A blob must be loaded once, after the entry with its header.',
          );
        throw new InvalidRequestError('The chunks of a blob must be loaded in order.');
      },
    };
  }

  setQuota(request: wire.SetQuotaRequest): Action<Promise<wire.ISetQuotaResponse>> {
    const id = requireUuid(request.databaseId);
    const quota = decodeQuota(request);
    const isDefault = id === this.#defaultId;
    return {
      describe: () => ({ name: this.nameOf(id), id, ...quota }),
      run: async (deadline) => {
        const database = isDefault
          ? 0
          : await this.#read(deadline, (catalog) => catalog.findById(id)?.number);
        if (database !== undefined) {
          const { outcome } = await this.#write({ kind: 'setQuota', database, quota }, deadline);
          if (outcome === 'done') return await this.#whenEnforced(database, deadline);
        }
        throw new DatabaseNotFoundError(`there is no database with the id ${id}`);
      },
    };
  }

  /** A new limit on size holds only once the leader has measured the database. The command is applied, so this never fails. */
  async #whenEnforced(
    database: DatabaseNumber,
    deadline: MonotonicMs,
  ): Promise<wire.ISetQuotaResponse> {
    const { gateway, clock, usage } = this.#deps;
    const until = { deadline: asMonotonicMs(clock.monotonic() + this.#measureMs(deadline)) };
    while (usage?.awaitsFirstSize(database) === true && clock.monotonic() < until.deadline) {
      const next = asLogIndex(gateway.state.appliedIndex + 1);
      if (!(await gateway.whenApplied(next, until).catch(() => false))) break;
    }
    return {};
  }

  #measureMs(deadline: MonotonicMs): number {
    return Math.min(measureMsMax, (deadline - this.#deps.clock.monotonic()) / 2);
  }

  async listDatabases(
    { after, withUsage, withTokenCounts, limit, search = '' }: wire.ListDatabasesRequest,
    deadline: MonotonicMs,
  ): Promise<wire.IListDatabasesResponse> {
    const { groups } = this.#deps;
    const own = { number: 0, name: defaultDatabaseName, id: this.#defaultId, createdAt: 0 };
    requireSearch(search);
    const countMax = pageSizeOf(limit, catalogPageMax);
    const found = await this.#read(deadline, (catalog) =>
      catalog.databasesAfter(after, search === '' ? countMax + 1 : Infinity),
    );
    const all = (own.name > after ? [...found, own] : found)
      .filter(({ name, id, number }) =>
        matchesDatabase({ name, id, group: groups?.placeOf(number).group }, search),
      )
      .toSorted((left, right) => (left.name < right.name ? -1 : 1));
    const page = all.slice(0, countMax);
    const usage = withUsage ? this.#deps.usage : undefined;
    const [numbers, waitMs] = [page.map(({ number }) => number), this.#measureMs(deadline)];
    const [measured = []] = await Promise.all([
      usage && groups?.measureElsewhere(numbers, waitMs),
      usage?.refresh(numbers, waitMs),
    ]);
    const usageOf = (database: DatabaseNumber): Pick<wire.IDatabase, 'usage' | 'quota'> => {
      if (usage !== undefined && this.#deps.catalog().directory.serves(database))
        return { usage: encodeUsage(usage.usageOf(database)), quota: usage.quotaOf(database) };
      const remote = measured.find((each) => each.database === database);
      return { usage: remote && encodeUsage(remote), quota: remote?.quota };
    };
    const databases = page.map(({ number, name, id, createdAt }) => ({
      name,
      databaseId: id,
      createdMs: createdAt,
      tokenCount:
        withTokenCounts === true
          ? this.#deps.catalog().countListedTokens(number, this.#now)
          : undefined,
      issuerCount: withTokenCounts === true ? this.#deps.catalog().issuersOf(number).length : 0,
      ...usageOf(number),
      ...groups?.placeOf(number),
    }));
    const unmeasuredAt = databases.findIndex(
      (each) => each.usage && each.usage.measuredMs === undefined,
    );
    if (unmeasuredAt >= measuredPageMin) databases.length = unmeasuredAt;
    return { databases, more: all.length > databases.length };
  }

  createToken(request: wire.CreateTokenRequest): Action<Promise<wire.ICreateTokenResponse>> {
    requireValid(
      request.prefixes.length === 0 && request.expiresMs === 0,
      'Prefixes and an expiry need the method CreateScopedToken.',
    );
    return this.createScopedToken(request);
  }

  createScopedToken(request: wire.CreateTokenRequest): Action<Promise<wire.ICreateTokenResponse>> {
    const token = decodeCreateToken(request);
    const { id, tokenKind: kind, database = defaultDatabaseName, label, scope } = token;
    return {
      describe: () => ({
        id,
        kind,
        database: kind === 'admin' ? undefined : database,
        label,
        ...(scope && { prefixCount: scope.prefixes.length, expiresMs: scope.expiresMs }),
      }),
      run: async (deadline) => ({ tokenId: await this.ensureToken(token, deadline) }),
    };
  }

  /**
   * Creates the token unless it exists. Returns the id under which it is stored, which may differ from the request's.
   */
  async ensureToken(request: TokenRequest, deadline: MonotonicMs): Promise<string> {
    const { id, hash, tokenKind, label, scope } = request;
    const database = await this.#numberOf(request.database, deadline);
    const command = { kind: 'createToken', id, hash, tokenKind, database, label } as const;
    // A secret, so it is not drawn from the injected `Random`.
    const salt = scope?.prefixes.length ? { salt: randomBytes(16).toString('hex') } : undefined;
    const scoped = scope === undefined ? command : { ...command, scope, ...salt };
    const { outcome, ...stored } = await this.#write(scoped, deadline);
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
            : `the same token exists with the id ${stored.id}, for another database, or of another kind or scope; revoke it first`,
        );
      case 'notFound':
        requireValid(
          stored.id !== id,
          "The token's expiry is in the past by the cluster's clock. If `kvorum doctor` reports LOG_TIME_AHEAD, choose a later expiry.",
        );
        throw noDatabase(request.database ?? '');
      case 'limit':
        throw tooManyTokens(request);
      default:
        return assertNever(outcome);
    }
  }

  revokeToken(request: wire.RevokeTokenRequest): Action<Promise<wire.IRevokeTokenResponse>> {
    const id = requireTokenId(request.tokenId);
    return {
      describe: () => ({ id }),
      run: async (deadline) => {
        requireValid(id !== portLock.id, 'This id keeps the gRPC port closed, and opens nothing.');
        await this.#deps.beforeRevoking?.(id, deadline);
        const { outcome } = await this.#write({ kind: 'revokeToken', id }, deadline);
        this.#deps.groups?.requireRevokedEverywhere();
        if (outcome === 'done') return {};
        throw new TokenNotFoundError(
          `there is no token with the id ${id}; it may have been revoked`,
        );
      },
    };
  }

  /** Revokes the token unless it is already gone. */
  async ensureRevoked(id: string, deadline: MonotonicMs): Promise<void> {
    await this.#write({ kind: 'revokeToken', id }, deadline);
  }

  async adminTokenIds(deadline: MonotonicMs): Promise<readonly string[]> {
    const tokens = await this.#read(deadline, (catalog) =>
      catalog.tokensAfter('', Infinity, 0, 'admins'),
    );
    return tokens.map(({ id }) => id);
  }

  /** Never includes a token's hash. */
  async listTokens(
    { after, limit, database: only, search = '' }: wire.ListTokensRequest,
    deadline: MonotonicMs,
  ): Promise<wire.IListTokensResponse> {
    requireSearch(search);
    const countMax = pageSizeOf(limit, catalogPageMax);
    return await this.#read(deadline, (catalog) => {
      const nameOf = ({ tokenKind, database }: Token): string => {
        if (tokenKind === 'admin') return '';
        return database === 0 ? defaultDatabaseName : (catalog.find(database)?.name ?? '');
      };
      const number = only === defaultDatabaseName ? 0 : catalog.findByName(only ?? '')?.number;
      const owner = only === '' ? 'admins' : number;
      if (only !== undefined && owner === undefined) return {};
      const read = catalog.tokensAfter(
        after,
        search === '' ? countMax + 1 : searchedMax,
        this.#now,
        owner,
      );
      const found = read.filter((token) =>
        matchesToken({ id: token.id, label: token.label, database: nameOf(token) }, search),
      );
      const tokens = found.slice(0, countMax).map((token) => ({
        tokenId: token.id,
        kind: numberByTokenKind[token.tokenKind],
        database: nameOf(token),
        label: token.label,
        createdMs: token.createdAt,
        ...token.scope,
      }));
      if (found.length > countMax) return { tokens, more: true };
      const searchedTo = read[searchedMax - 1]?.id;
      return { tokens, more: searchedTo !== undefined, searchedTo };
    });
  }

  get #now(): number {
    return Math.max(this.#deps.clock.wall(), this.#deps.gateway.state.now);
  }

  #requireNotDefault(id: string): void {
    if (id === this.#defaultId) throw new AlreadyExistsError('the id belongs to another database');
  }

  nameOf(id: string): string | undefined {
    return id === this.#defaultId ? defaultDatabaseName : this.#deps.catalog().findById(id)?.name;
  }

  /** The caller has passed a read barrier. */
  requireNumber(id: string): number {
    const number = id === this.#defaultId ? 0 : this.#deps.catalog().findById(id)?.number;
    if (number === undefined)
      throw new DatabaseNotFoundError(`there is no database with the id ${id}`);
    return number;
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
    const { groups, gateway } = this.#deps;
    return catalogResultOf(
      await (groups?.write(command, deadline) ??
        gateway.write(command, { deadline, user: undefined })),
    );
  }
}

function requireSearch(search: string): void {
  requireValid(
    search.length <= searchCharactersMax,
    `A search may have up to ${searchCharactersMax} characters.`,
  );
}

function requirePlace({ group, region }: LoadPlace): void {
  requireValid(
    region === '' || isRegionName(region),
    `The name of a region must be ${regionNameRule}, in lower case.`,
  );
  requireValid(group === '' || isGroupName(group), `The name of a group must be ${groupNameRule}.`);
}

function catalogResultOf(result: CommandResult): CatalogResult {
  if (result.kind === 'catalog') return result;
  throw new InvariantError(`a catalog command returned ${result.kind}`);
}

function noDatabase(name: string): DatabaseNotFoundError {
  return new DatabaseNotFoundError(`there is no database "${name.slice(0, 64)}"`);
}

function tooManyTokens({
  tokenKind,
  database = defaultDatabaseName,
}: TokenRequest): CatalogFullError {
  if (tokenKind === 'admin')
    return new CatalogFullError(
      'the maximum number of admin tokens is reached; revoke some, or run "kvorum token reset-admin"',
    );
  const { tokensMax, tokensPooledMax } = tokenLimits;
  return new CatalogFullError(
    `the maximum number of tokens is reached for the database "${database}": it may store ${tokensMax}, and all databases share ${tokensPooledMax}; revoke some of its tokens, and give users signed tokens, which are not stored (see "kvorum signing-key")`,
  );
}

function tooManyDatabases(): CatalogFullError {
  return new CatalogFullError('the maximum number of databases is reached; drop some first');
}

/** Generates a version 4 UUID. It is not a secret, so it need not be unpredictable. */
function randomUuid(random: Random): string {
  const bytes = Buffer.from(Array.from({ length: 16 }, () => Math.floor(random.next() * 256)));
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return formatUuid(bytes.toString('hex'));
}
