/** The Admin messages about databases and tokens. Decoders throw `InvalidRequestError`. */
import type * as wire from '../../protos/gen/admin.ts';
import { decodeLoadAction, findLoadProblem, isUuid } from '../../storage/index.ts';
import { decodeKey } from '../../api/model/index.ts';
import type { LoadCommand, Quota, Replacement, TokenScope, Usage } from '../../api/model/index.ts';
import { requireValid, requireWithin } from '../../api/wire/index.ts';
import { limits, tokenKindByNumber, tokenLabelCharactersMax } from '../../api/index.ts';
import type { TokenRequest } from '../../api/index.ts';

const hashBytes = 32;
/** A later expiry is a mistake, most likely in the unit. */
const expiresMsMax = Date.UTC(10_000, 0);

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
  requireLabel(label);
  const scope = decodeScope(request);
  requireValid(
    tokenKind !== 'admin' || scope === undefined,
    'An admin token cannot have prefixes or an expiry.',
  );
  return {
    id: requireTokenId(request.tokenId),
    hash: Buffer.from(sha256).toString('hex'),
    tokenKind,
    database: database === '' ? undefined : database,
    label,
    ...(scope && { scope }),
  };
}

function decodeScope({ prefixes, expiresMs }: wire.CreateTokenRequest): TokenScope | undefined {
  if (prefixes.length === 0 && expiresMs === 0) return undefined;
  const { tokenPrefixesMax, tokenPrefixBytesMax } = limits;
  requireWithin(
    prefixes.length <= tokenPrefixesMax &&
      prefixes.reduce((bytes, { length }) => bytes + length, 0) <= tokenPrefixBytesMax,
    `A token may have ${tokenPrefixesMax} prefixes, of ${tokenPrefixBytesMax} encoded bytes in all.`,
  );
  requireValid(
    prefixes.every((prefix) => prefix.length > 0 && decodeKey(prefix).kind === 'key'),
    'A prefix of a token must be an encoded key of at least one part.',
  );
  requireValid(expiresMs < expiresMsMax, 'The expiry of a token must be in ms since 1970.');
  return { prefixes, expiresMs };
}

/** Returns only the limits that the request sets. */
export function decodeQuota({ quota }: wire.SetQuotaRequest): Partial<Quota> {
  const decoded: { -readonly [Name in keyof Quota]?: number } = {};
  for (const name of ['bytes', 'readsPerSecond', 'writesPerSecond'] as const) {
    const limit = quota?.[name];
    if (limit === undefined) continue;
    requireValid(Number.isSafeInteger(limit), 'A limit must be below 2^53.');
    decoded[name] = limit;
  }
  requireValid(Object.keys(decoded).length > 0, 'The quota sets no limit; 0 removes one.');
  return decoded;
}

export function encodeUsage({ size, ...counts }: Usage): wire.IUsage {
  return { ...counts, ...(size && { ...size, measuredMs: Math.floor(size.measuredMs) }) };
}

export function pageSizeOf(limit: number | undefined, countMax: number): number {
  return limit === undefined || limit === 0 ? countMax : Math.min(limit, countMax);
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

export function requireLabel(label: string): void {
  requireValid(
    label.length <= tokenLabelCharactersMax && !/\p{Cc}/u.test(label),
    `A label must have at most ${tokenLabelCharactersMax} characters, and no control characters.`,
  );
}
