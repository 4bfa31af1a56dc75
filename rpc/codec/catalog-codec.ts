/** The Admin messages about databases and tokens. Decoders throw `InvalidRequestError`. */
import * as wire from '../../protos/gen/admin.ts';
import { decodeLoadAction, findLoadProblem, isUuid, type Token } from '../../storage/index.ts';
import type { LoadCommand, Replacement } from '../../api/model/index.ts';
import { decodeAdminMessage } from './admin-codec.ts';
import { decodeMessage, requireValid } from '../../api/wire/index.ts';
import { numberByTokenKind, tokenKindByNumber, tokenLabelCharactersMax } from '../../api/index.ts';
import type { TokenRequest } from '../../api/index.ts';

const hashBytes = 32;

/** `id` is undefined if the node must generate one. */
export function decodeCreateDatabase(bytes: Uint8Array): {
  readonly name: string;
  readonly id: string | undefined;
} {
  const { name, databaseId } = decodeAdminMessage(bytes, (source) =>
    wire.CreateDatabaseRequest.decode(source),
  );
  requireDatabaseName(name);
  return { name, id: databaseId === '' ? undefined : requireUuid(databaseId) };
}

export function encodeDatabaseCreated(databaseId: string): Uint8Array {
  return wire.CreateDatabaseResponse.encode({ databaseId }).finish();
}

/** Returns the database id. */
export function decodeDropDatabase(bytes: Uint8Array): string {
  const request = decodeAdminMessage(bytes, (source) => wire.DropDatabaseRequest.decode(source));
  return requireUuid(request.databaseId);
}

export function encodeDatabaseDropped(): Uint8Array {
  return wire.DropDatabaseResponse.encode({}).finish();
}

export function decodeReplaceDatabase(bytes: Uint8Array): Replacement {
  const {
    databaseId: id,
    copyId,
    keptId,
    keptName,
  } = decodeAdminMessage(bytes, (source) => wire.ReplaceDatabaseRequest.decode(source));
  const ids = new Set([id, copyId, keptId].map((each) => requireUuid(each)));
  requireValid(ids.size === 3, 'The three databases of a replacement must differ.');
  requireDatabaseName(keptName);
  return { id, copyId, keptId, keptName };
}

export function encodeDatabaseReplaced(): Uint8Array {
  return wire.ReplaceDatabaseResponse.encode({}).finish();
}

export function decodeLoadDatabase(bytes: Uint8Array): LoadCommand {
  const request = decodeMessage(bytes, (source) => wire.LoadDatabaseRequest.decode(source));
  const { step } = request;
  const action = decodeLoadAction(request);
  requireValid(action !== undefined, 'The step of the load has no action.');
  requireValid((step === 0) === (action.kind === 'begin'), 'Step 0, and no other, begins a load.');
  if (action.kind === 'begin') requireDatabaseName(action.name);
  const problem = findLoadProblem(action);
  requireValid(problem === undefined, () => `Step ${step} of the load is invalid: ${problem}.`);
  return { kind: 'loadDatabase', id: requireUuid(request.databaseId), step, action };
}

export function encodeStepLoaded(): Uint8Array {
  return wire.LoadDatabaseResponse.encode({}).finish();
}

/** Returns the name after which the list starts. */
export function decodeListDatabases(bytes: Uint8Array): string {
  return decodeAdminMessage(bytes, (source) => wire.ListDatabasesRequest.decode(source)).after;
}

export type ListedDatabase = {
  readonly name: string;
  readonly id: string;
  readonly createdMs: number;
};

export function encodeDatabases(page: Page<ListedDatabase>): Uint8Array {
  return wire.ListDatabasesResponse.encode({
    databases: page.items.map(({ name, id, createdMs }) => ({ name, databaseId: id, createdMs })),
    more: page.hasMore,
  }).finish();
}

export function decodeCreateToken(bytes: Uint8Array): TokenRequest {
  const request = decodeAdminMessage(bytes, (source) => wire.CreateTokenRequest.decode(source));
  const { sha256, database, label } = request;
  const tokenKind = tokenKindByNumber[request.kind];
  requireValid(tokenKind !== undefined, `The token kind ${request.kind} is unknown.`);
  requireValid(sha256.length === hashBytes, 'The field sha256 must have 32 bytes.');
  requireValid(tokenKind !== 'admin' || database === '', 'An admin token cannot have a database.');
  requireValid(
    label.length <= tokenLabelCharactersMax && !/\p{Cc}/u.test(label),
    `A label must have at most ${tokenLabelCharactersMax} characters, and no control characters.`,
  );
  return {
    id: requireTokenId(request.tokenId),
    hash: Buffer.from(sha256).toString('hex'),
    tokenKind,
    database: database === '' ? undefined : database,
    label,
  };
}

export function encodeTokenCreated(tokenId: string): Uint8Array {
  return wire.CreateTokenResponse.encode({ tokenId }).finish();
}

/** Returns the token id. */
export function decodeRevokeToken(bytes: Uint8Array): string {
  return requireTokenId(
    decodeAdminMessage(bytes, (source) => wire.RevokeTokenRequest.decode(source)).tokenId,
  );
}

export function encodeTokenRevoked(): Uint8Array {
  return wire.RevokeTokenResponse.encode({}).finish();
}

/** Returns the id after which the list starts. */
export function decodeListTokens(bytes: Uint8Array): string {
  return decodeAdminMessage(bytes, (source) => wire.ListTokensRequest.decode(source)).after;
}

/** Never includes a token's hash. */
export function encodeTokens(page: Page<Token>, nameOf: (database: number) => string): Uint8Array {
  return wire.ListTokensResponse.encode({
    tokens: page.items.map(({ id, tokenKind, database, label, createdAt }) => ({
      tokenId: id,
      kind: numberByTokenKind[tokenKind],
      database: tokenKind === 'admin' ? '' : nameOf(database),
      label,
      createdMs: createdAt,
    })),
    more: page.hasMore,
  }).finish();
}

export type Page<Item> = { readonly items: readonly Item[]; readonly hasMore: boolean };

function requireDatabaseName(name: string): void {
  requireValid(
    /^[a-z0-9._-]{1,64}$/.test(name),
    'The name of a database must be 1 to 64 characters of a-z, 0-9, ".", "_" and "-".',
  );
}

function requireUuid(id: string): string {
  requireValid(isUuid(id), 'The id of a database must be a UUID in lower case.');
  return id;
}

function requireTokenId(id: string): string {
  requireValid(/^[0-9a-f]{16}$/.test(id), 'The id of a token must be 16 hex digits in lower case.');
  return id;
}
