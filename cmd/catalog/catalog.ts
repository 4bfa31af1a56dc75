/** Actions of the `db` and `token` commands. A token is printed only once, when it is created. */
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { generateToken, findTokenProblem, hashToken, readTokenFile } from '../access-token.ts';
import { requireConfirmation } from '../common/confirm.ts';
import {
  adviceAfterReplacement,
  chooseKeptName,
  requireDatabase,
} from '../common/database-names.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';

export async function createDatabase(context: Context, name: string): Promise<ExitCode> {
  const { client, output, randomBytes, onSending } = context;
  const id = uuidFrom(randomBytes(16));
  onSending('catalog');
  await client.catalog.createDatabase({ name, id });
  await output.printResult(`created ${name} (${id})`, { ok: true, name, id });
  return exitCodes.done;
}

export async function listDatabases({ client, output, options }: Context): Promise<ExitCode> {
  const databases = await client.catalog.databases();
  if (options.format === 'raw') {
    for (const { name } of databases) await output.printResult(name, name);
    return exitCodes.done;
  }
  const rows = databases.map(({ name, id, createdMs }) => [name, id, formatTime(createdMs)]);
  await output.printResult(
    formatTable(['NAME', 'ID', 'CREATED'], rows, options),
    databases.map((database) => ({ ...database, createdMs: database.createdMs || null })),
  );
  return exitCodes.done;
}

export async function dropDatabase(
  context: Context,
  name: string,
  { yes, dryRun }: { readonly yes: boolean; readonly dryRun: boolean },
): Promise<ExitCode> {
  const { client, output, io, onSending } = context;
  const database = requireDatabase(await client.catalog.databases(), name);
  const tokens = await client.catalog.tokens();
  const tokenCount = tokens.filter((token) => token.database === name).length;
  const preview = `permanently drop database ${name} (${database.id}) with all its data and ${tokenCount} ${tokenCount === 1 ? 'token' : 'tokens'}`;
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  if (!yes) await requireConfirmation(io, { preview, effect: 'permanently deletes data' });
  onSending('catalog');
  await client.catalog.dropDatabase(database.id);
  await output.printResult(`dropped ${name}; its data is being removed`, {
    ok: true,
    name,
    id: database.id,
  });
  return exitCodes.done;
}

export type ReplaceOptions = {
  readonly with: string;
  readonly keepAs?: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
};

/** Asks for confirmation only if the copy has tokens: all else can be undone. */
export async function replaceDatabase(
  context: Context,
  name: string,
  raw: ReplaceOptions,
): Promise<ExitCode> {
  const { client, output, io, randomBytes, onSending } = context;
  if (raw.with === name) throw new UsageError('--with: a database cannot replace itself');
  if (raw.with === 'default')
    throw new UsageError('--with: the copy is dropped, and the default database cannot be');
  const databases = await client.catalog.databases();
  const { id } = requireDatabase(databases, name);
  const copy = requireDatabase(databases, raw.with);
  const keptName = chooseKeptName(databases, name, raw.keepAs);
  const hasTokens = (await client.catalog.tokens()).some(({ database }) => database === copy.name);
  const preview = `move the data of ${name} to ${keptName}, move that of ${copy.name} to ${name}, and drop ${copy.name}${hasTokens ? ' with its tokens' : ''}`;
  if (raw.dryRun === true) {
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  if (hasTokens && raw.yes !== true)
    await requireConfirmation(io, { preview, effect: `revokes the tokens of ${copy.name}` });
  const keptId = uuidFrom(randomBytes(16));
  onSending('catalog');
  await client.catalog.replaceDatabase({ id, copyId: copy.id, keptId, keptName });
  await output.printResult(`replaced ${name} with ${copy.name}; its old data is in ${keptName}`, {
    ok: true,
    name,
    id,
    keptName,
    keptId,
  });
  output.note(adviceAfterReplacement(name, keptName));
  return exitCodes.done;
}

export type CreateTokenOptions = {
  readonly database: string | undefined;
  readonly isReadOnly: boolean;
  readonly isAdmin: boolean;
  readonly label: string;
  /** File with the token to create. If undefined, a random token is generated. */
  readonly tokenFile: string | undefined;
};

export async function createToken(
  context: Context,
  request: CreateTokenOptions,
): Promise<ExitCode> {
  const { client, output, io, randomBytes, options, onSending } = context;
  const { isAdmin, isReadOnly, label, database, tokenFile } = request;
  if (isAdmin && (isReadOnly || database !== undefined)) {
    throw new UsageError(
      '--admin cannot be combined with --read-only or --db: an admin token has full access',
    );
  }
  const given = tokenFile === undefined ? undefined : await readTokenFile(tokenFile, io);
  const problem = given === undefined ? undefined : findTokenProblem(given);
  if (problem !== undefined) throw new UsageError(`${tokenFile ?? ''}: ${problem}`);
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
  });
  const scope = { admin: 'admin', full: 'read-write', readOnly: 'read-only' }[tokenKind];
  const details = {
    id,
    kind: kindNames[tokenKind],
    database: isAdmin ? null : (database ?? 'default'),
  };
  if (given !== undefined) {
    // The user already has the token, so it is not printed.
    await output.printResult(
      options.format === 'raw' ? id : `token ${id} grants ${scope} access`,
      details,
    );
    return exitCodes.done;
  }
  if (options.format === 'table') {
    output.note(`token ${id} grants ${scope} access; save it now, it will not be shown again:`);
  }
  await output.printResult(token, { ...details, token });
  return exitCodes.done;
}

export async function listTokens({ client, output, options }: Context): Promise<ExitCode> {
  const tokens = await client.catalog.tokens();
  if (options.format === 'raw') {
    for (const { id } of tokens) await output.printResult(id, id);
    return exitCodes.done;
  }
  const rows = tokens.map(({ id, kind, database, label, createdMs }) => [
    id,
    kindNames[kind],
    database ?? '–',
    formatTime(createdMs),
    label,
  ]);
  await output.printResult(
    formatTable(['ID', 'KIND', 'DATABASE', 'CREATED', 'LABEL'], rows, options),
    tokens.map((token) => ({
      ...token,
      kind: kindNames[token.kind],
      database: token.database ?? null,
    })),
  );
  return exitCodes.done;
}

/** Asks for confirmation before revoking the last admin token, because the gRPC port is then open. */
export async function revokeToken(
  { client, output, io, onSending }: Context,
  id: string,
  { yes, dryRun }: { readonly yes: boolean; readonly dryRun: boolean },
): Promise<ExitCode> {
  if (!/^[0-9a-f]{16}$/.test(id)) {
    // The argument may be the token itself, so the error must not quote it.
    throw new UsageError('a token id is 16 hex digits; see kvorum token list');
  }
  const tokens = await client.catalog.tokens();
  const token = tokens.find((candidate) => candidate.id === id);
  if (token === undefined) {
    throw new CommandError(`no token has the id ${id}; see kvorum token list`, {
      exitCode: exitCodes.notFound,
      code: 'TOKEN_NOT_FOUND',
    });
  }
  const isLast =
    token.kind === 'admin' && tokens.filter(({ kind }) => kind === 'admin').length === 1;
  const preview = isLast
    ? `revoke the last admin token ${id}, giving full access to anyone who can reach the gRPC port`
    : `revoke token ${id}`;
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  if (isLast && !yes) {
    await requireConfirmation(io, { preview, effect: 'turns off authentication on the gRPC port' });
  }
  onSending('catalog');
  await client.catalog.revokeToken(id);
  await output.printResult(`revoked ${id}`, { ok: true, id });
  return exitCodes.done;
}

const kindNames = { admin: 'admin', full: 'full', readOnly: 'read-only' } as const;

function formatTime(ms: number): string {
  return ms === 0 ? '–' : new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}

/** Formats 16 random bytes as a version 4 UUID (RFC 9562). */
function uuidFrom(bytes: Uint8Array): string {
  const own = Buffer.from(bytes);
  own[6] = ((own[6] ?? 0) & 0x0f) | 0x40;
  own[8] = ((own[8] ?? 0) & 0x3f) | 0x80;
  return own.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}
