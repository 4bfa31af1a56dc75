/** Actions of the `db` commands that create, replace and drop databases. */
import { ignoreFailure } from '../../base/errors.ts';
import { countOf } from '../../base/format.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { requireConfirmation } from '../common/confirm.ts';
import {
  adviceAfterReplacement,
  chooseKeptName,
  requireDatabase,
} from '../common/database-names.ts';
import { UsageError } from '../common/errors.ts';
import { noteHold } from '../common/held-jobs.ts';
import { previewKept, replaceKeeping } from '../common/kept-definitions.ts';
import { followMove, warnOfTarget } from '../group/moves.ts';

export async function createDatabase(
  context: Context,
  name: string,
  place: Readonly<Record<'region' | 'group', string | undefined>>,
): Promise<ExitCode> {
  const { client, output, randomBytes, onSending } = context;
  const id = uuidFrom(randomBytes(16));
  onSending('catalog');
  await client.catalog.createDatabase({ name, id, ...place });
  if (place.group !== undefined) {
    const overview = await client.groups.list().catch(ignoreFailure);
    if (overview !== undefined) warnOfTarget(context, overview, place.group);
  }
  await output.printResult(`created ${name} (${id})`, { ok: true, name, id, ...place });
  return exitCodes.done;
}

export async function dropDatabase(
  context: Context,
  name: string,
  { yes, dryRun }: { readonly yes: boolean; readonly dryRun: boolean },
): Promise<ExitCode> {
  const { client, output, io, onSending } = context;
  const databases = await client.catalog.databasesFrom(name, { withTokenCounts: true });
  if (databases[0]?.name !== name) await noteSilentGroups(context);
  const database = requireDatabase(databases, name);
  const { tokenCount = 0 } = database;
  const preview = `permanently drop database ${name} (${database.id}) with all its data and ${countOf(tokenCount, 'token')}`;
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

/** Otherwise "does not exist" would seem to confirm an earlier drop (Z-12). */
async function noteSilentGroups({ client, output }: Context): Promise<void> {
  if ((await client.catalog.databases({ limit: 1 }))[0]?.group === undefined) return;
  for (const { name, problem } of (await client.groups.list()).groups)
    if (problem !== '')
      output.note(`group ${name} does not respond, and may not have applied an earlier drop`);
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
  const { id, group } = requireDatabase(databases, name);
  const copy = requireDatabase(databases, raw.with);
  const keptName = chooseKeptName(databases, name, raw.keepAs);
  const hasTokens = (await client.catalog.tokens({ database: copy.name, limit: 1 })).length > 0;
  const isApart = group !== undefined && copy.group !== group;
  const preview = `${isApart ? `move ${copy.name} to group ${group}, ` : ''}move the data of ${name} to ${keptName}, move that of ${copy.name} to ${name}, and drop ${copy.name}${hasTokens ? ' with its tokens' : ''}`;
  if (raw.dryRun === true) {
    const kept = await previewKept(context, name, copy.name);
    await output.printResult(`would ${preview}`, { dryRun: true, preview, ...kept });
    return exitCodes.done;
  }
  if (hasTokens && raw.yes !== true)
    await requireConfirmation(io, { preview, effect: `revokes the tokens of ${copy.name}` });
  if (isApart) {
    output.note(
      `moving ${copy.name} to ${group} first; if you interrupt that, ${name} is not replaced`,
    );
    onSending('groups');
    await client.groups.move(copy.id, group);
    await followMove(context, copy, group);
  }
  const keptId = uuidFrom(randomBytes(16));
  const kept = await replaceKeeping(context, { name, copy: copy.name }, async () => {
    onSending('catalog');
    await client.catalog.replaceDatabase({ id, copyId: copy.id, keptId, keptName });
  });
  await output.printResult(`replaced ${name} with ${copy.name}; its old data is in ${keptName}`, {
    ok: true,
    name,
    id,
    keptName,
    keptId,
    ...kept,
  });
  await noteHold(context, name);
  output.note(adviceAfterReplacement(name, keptName));
  return exitCodes.done;
}

/** Formats 16 random bytes as a version 4 UUID (RFC 9562). */
export function uuidFrom(bytes: Uint8Array): string {
  const own = Buffer.from(bytes);
  own[6] = ((own[6] ?? 0) & 0x0f) | 0x40;
  own[8] = ((own[8] ?? 0) & 0x3f) | 0x80;
  return own.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}
