/** The Admin messages about databases and tokens. Decoders throw `InvalidRequestError`. */
import type * as wire from '../../protos/gen/admin.ts';
import { decodeLoadAction, findLoadProblem, isUuid } from '../../storage/index.ts';
import type { LoadCommand, Replacement } from '../../api/model/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import { tokenKindByNumber, tokenLabelCharactersMax } from '../../api/index.ts';
import type { TokenRequest } from '../../api/index.ts';

const hashBytes = 32;

export function decodeReplaceDatabase(request: wire.ReplaceDatabaseRequest): Replacement {
  const { databaseId: id, copyId, keptId, keptName } = request;
  const ids = new Set([id, copyId, keptId].map((each) => requireUuid(each)));
  requireValid(ids.size === 3, 'The three databases of a replacement must differ.');
  requireDatabaseName(keptName);
  return { id, copyId, keptId, keptName };
}

export function decodeLoadDatabase(request: wire.LoadDatabaseRequest): LoadCommand {
  const { step } = request;
  const action = decodeLoadAction(request);
  requireValid(action !== undefined, 'The step of the load has no action.');
  requireValid((step === 0) === (action.kind === 'begin'), 'Step 0, and no other, begins a load.');
  if (action.kind === 'begin') requireDatabaseName(action.name);
  const problem = findLoadProblem(action);
  requireValid(problem === undefined, () => `Step ${step} of the load is invalid: ${problem}.`);
  return { kind: 'loadDatabase', id: requireUuid(request.databaseId), step, action };
}

export function decodeCreateToken(request: wire.CreateTokenRequest): TokenRequest {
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

export function requireDatabaseName(name: string): void {
  requireValid(
    /^[a-z0-9._-]{1,64}$/.test(name),
    'The name of a database must be 1 to 64 characters of a-z, 0-9, ".", "_" and "-".',
  );
}

export function requireUuid(id: string): string {
  requireValid(isUuid(id), 'The id of a database must be a UUID in lower case.');
  return id;
}

export function requireTokenId(id: string): string {
  requireValid(/^[0-9a-f]{16}$/.test(id), 'The id of a token must be 16 hex digits in lower case.');
  return id;
}
