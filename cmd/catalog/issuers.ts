/** Actions of the `issuer` commands. */
import { keyToJson } from '../../api/tagged-json/index.ts';
import { requireConfirmation } from '../common/confirm.ts';
import type { Context } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { decodeStoredKey, formatKey, parsePrefix } from '../kv/key-syntax.ts';
import { encode } from '../kv/kv-context.ts';

export type SetOptions = {
  readonly audience: readonly string[];
  readonly read?: readonly string[];
  readonly write?: readonly string[];
  readonly keysUrl?: string;
  readonly keys?: string;
};

export async function setIssuer(
  context: Context,
  name: string,
  options: SetOptions,
): Promise<ExitCode> {
  const { client, output, io, clock, onSending } = context;
  if (options.keys !== undefined && options.keysUrl !== undefined)
    throw new UsageError('give --keys or --keys-url, not both');
  const [read, write] = [
    readPrefixes('--read', options.read),
    readPrefixes('--write', options.write),
  ];
  const { findKeysUrl, readKeySetFile } = await import('./key-file.ts');
  const source =
    options.keys === undefined
      ? { keysUrl: options.keysUrl ?? (await findKeysUrl(name, clock, io.environment)) }
      : { keys: await readKeySetFile(options.keys, io) };
  onSending('issuers');
  const { keyIds } = await client.signingKeys.setIssuer({
    name,
    audiences: options.audience,
    read,
    write,
    ...source,
  });
  await output.printResult(
    `users of ${name} may read ${describePrefixes(read)}, and write ${describePrefixes(write)}; keys: ${keyIds.join(', ')}`,
    { ok: true, name, keyIds },
  );
  return exitCodes.done;
}

/** A shell turns an unquoted `users/$sub` into `users/`, which would open every user's data to every other. */
function readPrefixes(flag: string, texts: readonly string[] = []): Uint8Array[] {
  return texts.map((text) => {
    const path = text.trim();
    const hasGap = /^\/|\/\/|^$/.test(path) || (path.endsWith('/') && !path.includes('$'));
    if (hasGap && !path.startsWith('['))
      throw new UsageError(
        `${flag} ${text}: the shell may have removed a claim. Write a claim in single quotes, as in 'users/$sub', with %2F for a slash in its name. Write a prefix for all users without a final slash`,
      );
    return encode(parsePrefix(text));
  });
}

export async function listIssuers({ client, output, options }: Context): Promise<ExitCode> {
  const issuers = await client.signingKeys.listIssuers();
  if (options.format === 'raw') {
    for (const { name } of issuers) await output.printResult(name, name);
    return exitCodes.done;
  }
  const rows = issuers.map(({ name, audiences, read, write, keyIds, keysUrl }) => [
    name,
    audiences.join(', '),
    describePrefixes(read),
    describePrefixes(write),
    `${keyIds.length}${keysUrl && ` from ${keysUrl}`}`,
  ]);
  await output.printResult(
    formatTable(['ISSUER', 'AUDIENCES', 'READ', 'WRITE', 'KEYS'], rows, options),
    issuers.map(({ read, write, ...others }) => ({
      ...others,
      read: read.map(toJson),
      write: write.map(toJson),
    })),
  );
  return exitCodes.done;
}

/** A script needs no confirmation, because setting the issuer again undoes the removal. */
export async function removeIssuer(
  { client, output, io, onSending }: Context,
  name: string,
  { yes, dryRun }: { readonly yes: boolean; readonly dryRun: boolean },
): Promise<ExitCode> {
  const preview = `remove issuer ${name}, ending all its tokens`;
  if (dryRun) {
    if (!(await client.signingKeys.listIssuers()).some((each) => each.name === name))
      throw noSuchIssuer();
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  if (!yes && io.stdinIsTerminal) await requireConfirmation(io, { preview, effect: 'ends tokens' });
  onSending('issuers');
  if (!(await client.signingKeys.removeIssuer(name))) throw noSuchIssuer();
  await output.printResult(`removed ${name}`, { ok: true, name });
  return exitCodes.done;
}

function describePrefixes(prefixes: readonly Uint8Array[]): string {
  const paths = prefixes.map((prefix) => `${formatKey(decodeStoredKey(prefix))}/`);
  return paths.join(', ').replaceAll('%24', '$') || 'nothing';
}

function toJson(prefix: Uint8Array): unknown {
  return keyToJson(decodeStoredKey(prefix));
}

function noSuchIssuer(): CommandError {
  return new CommandError('the database does not trust this issuer; see kvorum issuer list', {
    exitCode: exitCodes.notFound,
    code: 'ISSUER_NOT_FOUND',
  });
}
