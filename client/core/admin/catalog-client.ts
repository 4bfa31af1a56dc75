/** Admin calls for databases and tokens, which any node serves. The caller picks the ids, so retries are safe. */
import { bytesOfHex } from '../../../base/byte-arrays.ts';
import type * as wire from '../../../protos/gen/admin.ts';
import { encodeLoadAction } from '../../../api/model/index.ts';
import type {
  LoadCommand,
  LoadPlace,
  Quota,
  Replacement,
  TokenKind,
  TokenScope,
  Usage,
} from '../../../api/model/index.ts';
import type { TokenRequest } from '../../../api/index.ts';
import {
  adminMethods,
  numberByTokenKind,
  requireCount,
  tokenKindByNumber,
} from '../../../api/index.ts';
import { call, type Sender } from './call.ts';

export type DatabaseEntry = {
  readonly name: string;
  readonly id: string;
  /** Unix time; 0 for the default database. */
  readonly createdMs: number;
  /** Absent in a cluster of one group. */
  readonly group?: string;
  /** The region that its data stays in, if it has one. */
  readonly region?: string;
  /** These two are present if they were asked for and the database's group responded. */
  readonly usage?: Usage;
  readonly quota?: Quota;
  /** Present if it was asked for. */
  readonly tokenCount?: number;
  /** Present with `tokenCount`, unless it is 0. */
  readonly issuerCount?: number;
};

/** The fields are those of the requests in admin.proto, but `limit` may span pages. */
type Listing = { readonly after?: string; readonly limit?: number; readonly search?: string };
type Details = { readonly withUsage?: boolean; readonly withTokenCounts?: boolean };

type NewDatabase = Pick<DatabaseEntry, 'name' | 'id'> & {
  readonly group?: string | undefined;
  readonly region?: string | undefined;
};

export type TokenEntry = {
  readonly id: string;
  readonly kind: TokenKind;
  /** The database name; undefined for admin tokens. */
  readonly database: string | undefined;
  readonly label: string;
  readonly createdMs: number;
  readonly scope?: TokenScope;
};

/** All calls reject with `KvorumCallError`. */
export class CatalogClient {
  readonly #admin: Sender;

  constructor(admin: Sender) {
    this.#admin = admin;
  }

  /** `id` is a random UUID. */
  async createDatabase({ name, id, group, region }: NewDatabase): Promise<void> {
    const method =
      group || region ? adminMethods.CreatePlacedDatabase : adminMethods.CreateDatabase;
    await call(this.#admin, method, { name, databaseId: id, group, region });
  }

  /** Resolves once the name is free and the database rejects writes. */
  async dropDatabase(id: string): Promise<void> {
    await call(this.#admin, adminMethods.DropDatabase, { databaseId: id }, 'DATABASE_NOT_FOUND');
  }

  /** Chooses the group for a restore. */
  async planRestore(needs: wire.IPlanRestoreRequest): Promise<wire.PlanRestoreResponse> {
    return await call(this.#admin, adminMethods.PlanRestore, needs);
  }

  /** Sends one step of a restore into a new database, by default in the first group. */
  async loadDatabase(
    { id, step, action }: Omit<LoadCommand, 'kind'>,
    place?: LoadPlace,
  ): Promise<void> {
    const request = { databaseId: id, step, ...encodeLoadAction(action), ...place };
    const method = place ? adminMethods.LoadPlacedDatabase : adminMethods.LoadDatabase;
    await call(this.#admin, method, request);
  }

  async abortLoad(id: string, { group }: LoadPlace): Promise<void> {
    await call(this.#admin, adminMethods.AbortLoad, { databaseId: id, group });
  }

  /** Gives a database the data of a copy. `keptId` is a random UUID. */
  async replaceDatabase({ id, ...rest }: Replacement): Promise<void> {
    const request = { databaseId: id, ...rest };
    await call(this.#admin, adminMethods.ReplaceDatabase, request);
  }

  /** Keeps the limits that `quota` omits. */
  async setQuota(id: string, quota: Partial<Quota>): Promise<void> {
    const request = { databaseId: id, quota };
    await call(this.#admin, adminMethods.SetQuota, request);
  }

  /** Lists the databases, including the default one, by name. Their usage can take a few seconds. */
  async databases(listing: Listing & Details = {}): Promise<readonly DatabaseEntry[]> {
    return await listPages(listing, async (after) => {
      const page = await call(this.#admin, adminMethods.ListDatabases, { ...listing, after });
      const items = page.databases.map(toDatabase);
      return { items, next: page.more ? page.databases.at(-1)?.name : undefined };
    });
  }

  /** Lists only the first database whose name is at least `name`. */
  async databasesFrom(name: string, details: Details = {}): Promise<readonly DatabaseEntry[]> {
    // No name has a character above "~".
    const after = `${name.slice(0, -1)}${String.fromCharCode(name.charCodeAt(name.length - 1) - 1)}~`;
    return await this.databases({ after, limit: 1, ...details });
  }

  /** Returns the token's id, which differs from `id` if the same token already exists. */
  async createToken(token: TokenRequest): Promise<string> {
    const { id, hash, tokenKind, database = '', label, scope } = token;
    const kind = numberByTokenKind[tokenKind];
    const request = { tokenId: id, sha256: bytesOfHex(hash), kind, database, label, ...scope };
    const method = scope === undefined ? adminMethods.CreateToken : adminMethods.CreateScopedToken;
    return (await call(this.#admin, method, request)).tokenId;
  }

  async revokeToken(id: string): Promise<void> {
    await call(this.#admin, adminMethods.RevokeToken, { tokenId: id }, 'TOKEN_NOT_FOUND');
  }

  /** Lists the tokens by id. An empty `database` selects the admin tokens. */
  async tokens(
    listing: Listing & { readonly database?: string | undefined } = {},
  ): Promise<readonly TokenEntry[]> {
    return await listPages(listing, async (after) => {
      const page = await call(this.#admin, adminMethods.ListTokens, { ...listing, after });
      return {
        items: page.tokens.map(toToken),
        next: page.more ? (page.searchedTo ?? page.tokens.at(-1)?.tokenId) : undefined,
      };
    });
  }

  /** Reads only the token at `id`. */
  async findToken(id: string): Promise<TokenEntry | undefined> {
    const number = BigInt(`0x${id}`);
    const after = number === 0n ? '' : (number - 1n).toString(16).padStart(id.length, '0');
    const [first] = (await call(this.#admin, adminMethods.ListTokens, { after, limit: 1 })).tokens;
    return first?.tokenId === id ? toToken(first) : undefined;
  }
}

/** A page of a search may be empty although more follow. */
async function listPages<Item>(
  { after = '', limit = Infinity }: Listing,
  read: (
    after: string,
  ) => Promise<{ readonly items: readonly Item[]; readonly next: string | undefined }>,
): Promise<readonly Item[]> {
  const all: Item[] = [];
  for (let next: string | undefined = after; next !== undefined && all.length < limit;) {
    const page = await read(next);
    all.push(...page.items);
    ({ next } = page);
  }
  return all.slice(0, limit);
}

function toDatabase(listed: wire.Database): DatabaseEntry {
  const { name, databaseId, createdMs, usage, quota, group, region, tokenCount, issuerCount } =
    listed;
  const database = {
    name,
    id: databaseId,
    createdMs: requireCount(createdMs),
    ...(group !== '' && { group }),
    ...(region !== '' && { region }),
    ...(tokenCount !== undefined && { tokenCount }),
    ...(issuerCount > 0 && { issuerCount }),
  };
  if (usage === undefined) return database;
  const { reads, writes, messages, entries, measuredMs, resultBytes, userResultBytes } = usage;
  const size =
    measuredMs === 0
      ? undefined
      : {
          entries,
          bytes: usage.bytes,
          measuredMs,
          ...(usage.isEstimate === true && { isEstimate: true }),
        };
  const { bytes = 0, readsPerSecond = 0, writesPerSecond = 0 } = quota ?? {};
  return {
    ...database,
    usage: {
      reads,
      writes,
      messages,
      size,
      ...(resultBytes > 0 && { resultBytes }),
      ...(userResultBytes > 0 && { userResultBytes }),
    },
    quota: { bytes, readsPerSecond, writesPerSecond },
  };
}

function toToken({ tokenId, label, createdMs, ...token }: wire.Token): TokenEntry {
  const kind = tokenKindByNumber[token.kind];
  if (kind === undefined) throw new Error(`an unknown kind of token: ${token.kind}`);
  const database = kind === 'admin' ? undefined : token.database;
  const { prefixes, expiresMs } = token;
  const isScoped = prefixes.length > 0 || expiresMs > 0;
  return {
    id: tokenId,
    kind,
    database,
    label,
    createdMs: requireCount(createdMs),
    ...(isScoped && { scope: { prefixes, expiresMs } }),
  };
}
