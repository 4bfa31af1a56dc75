/** Actions of the `token` commands. A token is printed only once, when it is created. */
import { formatShortTime } from '../../base/format.ts';
import type { TokenScope } from '../../api/model/index.ts';
import { tokenLinesOf } from '../../base/token-lines.ts';
import { keyToJson } from '../../api/tagged-json/index.ts';
import { generateToken, findTokenProblem, hashToken } from '../access-token.ts';
import type { Context } from '../common/context.ts';
import { requireDatabase } from '../common/database-names.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { readTextFile } from '../input/text.ts';
import { parseExpiry, type RawExpiry } from '../kv/expiry-syntax.ts';
import { decodeStoredKey, formatKey, parsePrefix } from '../kv/key-syntax.ts';
import { encode } from '../kv/kv-context.ts';
import { hasGroups } from '../group/group-option.ts';

export type CreateTokenOptions = {
  readonly database: string | undefined;
  readonly isReadOnly: boolean;
  readonly isAdmin: boolean;
  readonly label: string;
  readonly prefixes: readonly string[];
  readonly expiry: RawExpiry;
  /** File with the token to create. If undefined, a random token is generated. */
  readonly fromFile: string | undefined;
};

export async function createToken(
  context: Context,
  request: CreateTokenOptions,
): Promise<ExitCode> {
  const { client, output, io, randomBytes, options, clock, onSending } = context;
  const { isAdmin, isReadOnly, label, database, fromFile } = request;
  const scope = parseScope(request, clock.wall());
  if (isAdmin && scope !== undefined)
    throw new UsageError('--admin cannot be combined with --prefix or an expiry');
  if (isAdmin && (isReadOnly || database !== undefined)) {
    throw new UsageError(
      '--admin cannot be combined with --read-only or --db: an admin token has full access',
    );
  }
  const given = fromFile === undefined ? undefined : await readChosenToken(fromFile, io);
  const token = given ?? generateToken(randomBytes);
  const newId = Buffer.from(randomBytes(8)).toString('hex');
  const tokenKind = isAdmin ? 'admin' : isReadOnly ? 'readOnly' : 'full';
  onSending('catalog');
  const id = await client.catalog.createToken({
    id: newId,
    hash: hashToken(token),
    tokenKind,
    database,
    label,
    ...(scope && { scope }),
  });
  const access =
    `${{ admin: 'admin', full: 'read-write', readOnly: 'read-only' }[tokenKind]} access` +
    (pathsOf(scope) && ` to ${pathsOf(scope)}`) +
    (scope?.expiresMs ? ` until ${formatShortTime(scope.expiresMs)}` : '');
  const details = {
    id,
    kind: kindNames[tokenKind],
    database: isAdmin ? null : (database ?? 'default'),
    ...scopeToJson(scope),
  };
  if (given !== undefined) {
    // The user already has the token, so it is not printed.
    await output.printResult(
      options.format === 'raw' ? id : `token ${id} grants ${access}`,
      details,
    );
    return exitCodes.done;
  }
  if (options.format === 'table') {
    output.note(`token ${id} grants ${access}; save it now, it will not be shown again:`);
  }
  await output.printResult(token, { ...details, token });
  return exitCodes.done;
}

async function readChosenToken(path: string, io: Context['io']): Promise<string> {
  const [token = '', ...others] = tokenLinesOf(await readTextFile(path, io));
  const problem = others.length > 0 ? 'must contain only one token' : findTokenProblem(token);
  if (problem !== undefined) throw new UsageError(`${path}: ${problem}`);
  return token;
}

export async function listTokens({ client, output, options }: Context): Promise<ExitCode> {
  const { database: only } = options;
  if (only !== undefined) requireDatabase(await client.catalog.databasesFrom(only), only);
  const tokens = await client.catalog.tokens({ database: only });
  if (options.format === 'raw') {
    for (const { id } of tokens) await output.printResult(id, id);
    return exitCodes.done;
  }
  const hasScopes = tokens.some(({ scope }) => scope !== undefined);
  const scopeHeader = hasScopes ? ['EXPIRES', 'PREFIXES'] : [];
  const rows = tokens.map(({ id, kind, database, label, createdMs, scope }) => [
    id,
    kindNames[kind],
    database ?? '–',
    formatShortTime(createdMs),
    ...(hasScopes ? [formatShortTime(scope?.expiresMs ?? 0), pathsOf(scope) || '–'] : []),
    label,
  ]);
  await output.printResult(
    formatTable(['ID', 'KIND', 'DATABASE', 'CREATED', ...scopeHeader, 'LABEL'], rows, options),
    tokens.map(({ scope, ...token }) => ({
      ...token,
      kind: kindNames[token.kind],
      database: token.database ?? null,
      ...scopeToJson(scope),
    })),
  );
  return exitCodes.done;
}

export async function revokeToken(
  { client, output, options, onSending }: Context,
  id: string,
  { dryRun }: { readonly dryRun: boolean },
): Promise<ExitCode> {
  if (!/^[0-9a-f]{16}$/.test(id)) {
    // The argument may be the token itself, so the error must not quote it.
    throw new UsageError('a token id is 16 hex digits; see kvorum token list');
  }
  const token = await client.catalog.findToken(id);
  // A group may still lack an earlier revocation. The cluster says "not found" only once none does (Z-12).
  if (token === undefined && (dryRun || !(await hasGroups({ client, options })))) {
    throw new CommandError(`no token has the id ${id}; see kvorum token list`, {
      exitCode: exitCodes.notFound,
      code: 'TOKEN_NOT_FOUND',
    });
  }
  const preview = `revoke token ${id}`;
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  onSending('catalog');
  await client.catalog.revokeToken(id);
  await output.printResult(`revoked ${id}`, { ok: true, id });
  return exitCodes.done;
}

const kindNames = { admin: 'admin', full: 'full', readOnly: 'read-only' } as const;

function parseScope(request: CreateTokenOptions, nowMs: number): TokenScope | undefined {
  const prefixes = request.prefixes.map((text) => encode(parsePrefix(text)));
  // An unset variable of the shell must not widen the token.
  if (prefixes.some(({ length }) => length === 0))
    throw new UsageError('--prefix: is empty; omit it for a token of the whole database');
  const expiry = parseExpiry(request.expiry, '--', nowMs);
  if (expiry === undefined) return prefixes.length === 0 ? undefined : { prefixes, expiresMs: 0 };
  if (expiry.ms === 0) throw new UsageError('--expire-in: must be more than 0');
  return { prefixes, expiresMs: expiry.kind === 'at' ? expiry.ms : Math.ceil(nowMs + expiry.ms) };
}

function pathsOf(scope: TokenScope | undefined): string {
  return scope?.prefixes.map((prefix) => `${formatKey(decodeStoredKey(prefix))}/`).join(',') ?? '';
}

/** Empty without a scope, so that the output for other tokens stays as it was released. */
function scopeToJson(scope: TokenScope | undefined): object {
  if (scope === undefined) return {};
  const prefixes = scope.prefixes.map((prefix) => keyToJson(decodeStoredKey(prefix)));
  return { prefixes, expiresMs: scope.expiresMs || null };
}
