/** The SigningKeys service (U-2). The group that owns the database authorizes a change, and the first group commits it. */
import {
  AlreadyExistsError,
  CatalogFullError,
  DatabaseNotFoundError,
  PermissionDeniedError,
} from '../../../api/index.ts';
import { signingKeysMax, type PublicSigningKey } from '../../../api/model/index.ts';
import { requireValid } from '../../../api/wire/index.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import type * as wire from '../../../protos/gen/signing.ts';
import type { Grant, LocalReads } from '../../../service/index.ts';
import type {
  CatalogReads,
  CatalogResult,
  ClientCommand,
  SigningKey,
} from '../../../storage/index.ts';
import { requireLabel } from '../../codec/catalog-codec.ts';
import { readPublicKey, requireKeyId } from '../../codec/signing-key-codec.ts';
import type { Action } from '../routes.ts';

export type KeyServiceDeps = {
  readonly reads: LocalReads;
  readonly catalog: () => CatalogReads;
  readonly write: (command: ClientCommand, deadline: MonotonicMs) => Promise<CatalogResult>;
  readonly secretHex: (byteCount: number) => string;
};

export class SigningKeyService {
  readonly #deps: KeyServiceDeps;

  constructor(deps: KeyServiceDeps) {
    this.#deps = deps;
  }

  addSigningKey(request: wire.AddSigningKeyRequest): Action<Promise<wire.IAddSigningKeyResponse>> {
    const { label } = request;
    requireLabel(label);
    const requestId = requestIdOf(request, this.#deps);
    return {
      describe: (database) => ({ database, label }),
      describeResult: ({ id, algorithm }) => ({ id, algorithm }),
      run: async (deadline, grant) => {
        const before = await this.#read(grant, deadline);
        // Only an authorized caller reaches the parser of keys.
        const key = readPublicKey(request.publicKey, request.id || undefined);
        const { id, algorithm } = key;
        const { database } = grant;
        const secret = this.#deps.secretHex(16);
        const result = await this.#deps.write(
          { kind: 'addSigningKey', database, requestId, ...key, label, secret },
          deadline,
        );
        if (result.outcome === 'done') return { id, algorithm };
        throw refusalOf(result, key, before);
      },
    };
  }

  async listSigningKeys(
    _: unknown,
    deadline: MonotonicMs,
    grant: Grant,
  ): Promise<wire.IListSigningKeysResponse> {
    const keys = await this.#read(grant, deadline);
    return {
      keys: keys.map(({ id, algorithm, publicKey, label, createdAt }) => ({
        id,
        algorithm,
        publicKey,
        label,
        createdMs: createdAt,
      })),
    };
  }

  removeSigningKey(
    request: wire.RemoveSigningKeyRequest,
  ): Action<Promise<wire.IRemoveSigningKeyResponse>> {
    const id = requireKeyId(request.id);
    const requestId = requestIdOf(request, this.#deps);
    return {
      describe: (database) => ({ database, id }),
      run: async (deadline, grant) => {
        await this.#read(grant, deadline);
        const { database } = grant;
        const { outcome } = await this.#deps.write(
          { kind: 'removeSigningKey', database, requestId, id },
          deadline,
        );
        if (outcome === 'exists')
          throw new AlreadyExistsError(
            `a signing key "${id}" was added after this request was first applied; remove it with a new request`,
          );
        return { existed: outcome === 'done' };
      },
    };
  }

  async #read(grant: Grant, deadline: MonotonicMs): Promise<readonly SigningKey[]> {
    await authorizeKeyCall(grant, deadline, this.#deps);
    return this.#deps.catalog().signingKeysOf(grant.database);
  }
}

/** Authorizes after a strong read, so that a revoked token cannot add a key through a node that lags. */
export async function authorizeKeyCall(
  grant: Grant,
  deadline: MonotonicMs,
  { reads }: KeyServiceDeps,
): Promise<void> {
  if (grant.expiresMs !== undefined)
    throw new PermissionDeniedError(
      'a token with an expiry cannot manage signing keys or issuers, because they would outlast the token',
    );
  await reads.run({ kind: 'strong' }, deadline, {
    database: grant.database,
    user: undefined,
    read: () => undefined,
  });
  grant.recheck();
}

export function requestIdOf(
  { requestId }: { readonly requestId: string },
  { secretHex }: KeyServiceDeps,
): string {
  requireValid(
    /^(?:[0-9a-f]{16})?$/.test(requestId),
    'The request id must be 16 lowercase hex digits.',
  );
  return requestId || secretHex(8);
}

function refusalOf(
  result: CatalogResult,
  { id }: PublicSigningKey,
  known: readonly SigningKey[],
): Error {
  if (result.outcome === 'notFound') return new DatabaseNotFoundError('the database was dropped');
  if (result.outcome === 'limit')
    return new CatalogFullError(
      `a database can have at most ${signingKeysMax} signing keys; remove one first`,
    );
  if (result.id === '')
    return new AlreadyExistsError(
      `the signing key "${id}" was removed after this request was first applied; add it with a new request`,
    );
  const rival = known.find(({ requestId }) => requestId === result.id);
  if (rival === undefined)
    return new AlreadyExistsError('the database already has this key or this id');
  return new AlreadyExistsError(
    rival.id === id
      ? `another signing key has the id "${id}"; choose another id, or remove that key first`
      : `the database already has this key, with the id "${rival.id}"`,
  );
}
