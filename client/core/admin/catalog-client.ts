/** Admin calls for databases and tokens, which any node serves. The caller picks the ids, so retries are safe. */
import * as wire from '../../../protos/gen/admin.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import { encodeLoadAction } from '../../../api/model/index.ts';
import type { LoadCommand, Replacement, TokenKind } from '../../../api/model/index.ts';
import type { AdminClient } from './admin-client.ts';
import { KvorumCallError } from '../errors.ts';
import { explainOlderNode } from '../older-nodes.ts';
import type { TokenRequest } from '../../../api/index.ts';
import { requireCount } from '../../../api/index.ts';

const wireKinds = wire.TokenKind;
const numberByKind = {
  admin: wireKinds.TOKEN_KIND_ADMIN,
  full: wireKinds.TOKEN_KIND_FULL,
  readOnly: wireKinds.TOKEN_KIND_READ_ONLY,
} as const satisfies Record<TokenKind, number>;
const kindByNumber: Readonly<Record<number, TokenKind>> = {
  [wireKinds.TOKEN_KIND_ADMIN]: 'admin',
  [wireKinds.TOKEN_KIND_FULL]: 'full',
  [wireKinds.TOKEN_KIND_READ_ONLY]: 'readOnly',
};

export type DatabaseEntry = {
  readonly name: string;
  readonly id: string;
  /** Unix time; 0 for the default database. */
  readonly createdMs: number;
};

export type TokenEntry = {
  readonly id: string;
  readonly kind: TokenKind;
  /** The database name; undefined for admin tokens. */
  readonly database: string | undefined;
  readonly label: string;
  readonly createdMs: number;
};

/** All calls reject with `KvorumCallError`. */
export class CatalogClient {
  readonly #admin: Pick<AdminClient, 'call'>;

  constructor(admin: Pick<AdminClient, 'call'>) {
    this.#admin = admin;
  }

  /** `id` is a random UUID. */
  async createDatabase({ name, id }: Pick<DatabaseEntry, 'name' | 'id'>): Promise<void> {
    const request = wire.CreateDatabaseRequest.encode({ name, databaseId: id }).finish();
    await this.#callIdempotent('CreateDatabase', request);
  }

  /** Resolves once the name is free and the database rejects writes. */
  async dropDatabase(id: string): Promise<void> {
    const request = wire.DropDatabaseRequest.encode({ databaseId: id }).finish();
    await this.#remove('DropDatabase', request, 'DATABASE_NOT_FOUND');
  }

  /** Sends one step of a restore into a new database. */
  async loadDatabase({ id, step, action }: Omit<LoadCommand, 'kind'>): Promise<void> {
    const request = { databaseId: id, step, ...encodeLoadAction(action) };
    try {
      await this.#callIdempotent('LoadDatabase', wire.LoadDatabaseRequest.encode(request).finish());
    } catch (error) {
      throw explainUnimplemented(error, 'restore a database');
    }
  }

  /** Gives a database the data of a copy. `keptId` is a random UUID. */
  async replaceDatabase({ id, ...others }: Replacement): Promise<void> {
    const request = wire.ReplaceDatabaseRequest.encode({ databaseId: id, ...others }).finish();
    const failures: KvorumCallError[] = [];
    try {
      await this.#callIdempotent('ReplaceDatabase', request, (error) => {
        failures.push(error);
      });
    } catch (error) {
      // A later refusal does not disprove an earlier attempt.
      const unknown = failures.find(({ outcome }) => outcome === 'unknown');
      throw unknown ?? explainUnimplemented(error, 'replace a database');
    }
  }

  /** Lists all databases, including the default one, by name. */
  async databases(): Promise<readonly DatabaseEntry[]> {
    const all: DatabaseEntry[] = [];
    for (;;) {
      const request = wire.ListDatabasesRequest.encode({ after: all.at(-1)?.name ?? '' }).finish();
      const response = await this.#callIdempotent('ListDatabases', request);
      const { databases, more } = wire.ListDatabasesResponse.decode(response);
      for (const { name, databaseId, createdMs } of databases) {
        all.push({
          name: name ?? '',
          id: databaseId ?? '',
          createdMs: requireCount(createdMs ?? 0),
        });
      }
      if (!more || databases.length === 0) return all;
    }
  }

  /** Returns the token's id, which differs from `id` if the same token already exists. */
  async createToken({ id, hash, tokenKind, database, label }: TokenRequest): Promise<string> {
    const request = wire.CreateTokenRequest.encode({
      tokenId: id,
      sha256: Buffer.from(hash, 'hex'),
      kind: numberByKind[tokenKind],
      database: database ?? '',
      label,
    }).finish();
    return wire.CreateTokenResponse.decode(await this.#callIdempotent('CreateToken', request))
      .tokenId;
  }

  async revokeToken(id: string): Promise<void> {
    const request = wire.RevokeTokenRequest.encode({ tokenId: id }).finish();
    await this.#remove('RevokeToken', request, 'TOKEN_NOT_FOUND');
  }

  /** Lists all tokens by id. */
  async tokens(): Promise<readonly TokenEntry[]> {
    const all: TokenEntry[] = [];
    for (;;) {
      const request = wire.ListTokensRequest.encode({ after: all.at(-1)?.id ?? '' }).finish();
      const response = await this.#callIdempotent('ListTokens', request);
      const { tokens, more } = wire.ListTokensResponse.decode(response);
      for (const token of tokens) {
        const kind = kindByNumber[token.kind ?? 0];
        if (kind === undefined) throw new Error(`an unknown kind of token: ${token.kind}`);
        all.push({
          id: token.tokenId ?? '',
          kind,
          database: kind === 'admin' ? undefined : (token.database ?? ''),
          label: token.label ?? '',
          createdMs: requireCount(token.createdMs ?? 0),
        });
      }
      if (!more || tokens.length === 0) return all;
    }
  }

  /** Treats `notFound` as success if an earlier attempt with an unknown outcome may have done the removal. */
  async #remove(method: string, request: Uint8Array, notFound: string): Promise<void> {
    const failures: KvorumCallError[] = [];
    try {
      await this.#callIdempotent(method, request, (error) => {
        failures.push(error);
      });
    } catch (error) {
      const mayBeDone = failures.some(({ outcome }) => outcome === 'unknown');
      if (!(error instanceof KvorumCallError && error.code === notFound && mayBeDone)) throw error;
    }
  }

  async #callIdempotent(
    method: string,
    request: Uint8Array,
    onFailure?: (error: KvorumCallError) => void,
  ): Promise<Uint8Array> {
    return await this.#admin.call(`/kvorum.admin.v1.Admin/${method}`, request, (error) => {
      onFailure?.(error);
      return error.retryable || error.code === 'OUTCOME_UNKNOWN';
    });
  }
}

function explainUnimplemented(error: unknown, what: string): unknown {
  const isUnknown = error instanceof KvorumCallError && error.grpcCode === grpcCodes.UNIMPLEMENTED;
  return isUnknown ? explainOlderNode(error, what) : error;
}
