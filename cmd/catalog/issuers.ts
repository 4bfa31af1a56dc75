/** Actions of the `issuer` commands. */
import {
  validateIssuer,
  type ClaimRules,
  type IndexCondition,
  type IssuerGuard,
} from '../../api/model/index.ts';
import { keyToJson, parseWhere, whereToJson } from '../../api/tagged-json/index.ts';
import { reasonOf } from '../../base/errors.ts';
import { requireConfirmation } from '../common/confirm.ts';
import type { Context } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { decodeStoredKey, formatKey, parsePrefix } from '../kv/key-syntax.ts';
import { encode } from '../kv/kv-context.ts';
import { escapeControls } from '../kv/value-display.ts';

export type SetOptions = {
  readonly audience: readonly string[];
  readonly read?: readonly string[];
  readonly write?: readonly string[];
  readonly require?: readonly string[];
  readonly refuse?: readonly string[];
  readonly allowAnonymous?: boolean;
  readonly allowPending?: boolean;
  readonly trustClaim?: readonly string[];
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
  const [require, refuse] = [
    readRules('--require', options.require),
    readRules('--refuse', options.refuse),
  ];
  const rules = { require: require ?? [], refuse: refuse ?? [] };
  const { audience: audiences, allowAnonymous = false, allowPending = false } = options;
  const guard = { allowAnonymous, allowPending, trustedClaims: options.trustClaim ?? [] };
  // A node of release 0.6.0 would store an unsafe claim.
  const problem = validateIssuer(
    { name, audiences, keysUrl: '', read, write, rules },
    guard.trustedClaims,
  );
  if (problem !== undefined) throw new UsageError(escapeControls(problem));
  const terms = describeTerms({ ...rules, ...guard });
  const { findKeysUrl, readKeySetFile } = await import('./key-file.ts');
  const source =
    options.keys === undefined
      ? { keysUrl: options.keysUrl ?? (await findKeysUrl(name, clock, io.environment)) }
      : { keys: await readKeySetFile(options.keys, io) };
  onSending('issuers');
  const { keyIds } = await client.signingKeys.setIssuer({
    name,
    audiences,
    read,
    write,
    require,
    refuse,
    ...guard,
    ...source,
  });
  await output.printResult(
    `users of ${name} may read ${describePrefixes(read)}, and write ${describePrefixes(write)}${terms && `; ${terms}`}; keys: ${keyIds.join(', ')}`,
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

function readRules(flag: string, texts?: readonly string[]): IndexCondition[] | undefined {
  return texts?.flatMap((text) => {
    try {
      return parseWhere(text);
    } catch (cause) {
      const advice = text.includes('!=') ? '. For "not equal", use --refuse' : '';
      throw new UsageError(escapeControls(`${flag} ${text}: ${reasonOf(cause)}${advice}`), {
        cause,
      });
    }
  });
}

export async function listIssuers({ client, output, options }: Context): Promise<ExitCode> {
  const issuers = await client.signingKeys.listIssuers();
  if (options.format === 'raw') {
    for (const { name } of issuers) await output.printResult(name, name);
    return exitCodes.done;
  }
  const terms = issuers.map((issuer) =>
    [describeTerms(issuer), issuer.guarded ? '' : 'admits anonymous users: repeat issuer set']
      .filter((text) => text !== '')
      .join(', '),
  );
  const hasColumn = terms.some((text) => text !== '');
  const rows = issuers.map(({ name, audiences, read, write, keyIds, keysUrl }, at) => [
    name,
    audiences.join(', '),
    describePrefixes(read),
    describePrefixes(write),
    `${keyIds.length}${keysUrl && ` from ${keysUrl}`}`,
    ...(hasColumn ? [terms[at] || 'none'] : []),
  ]);
  await output.printResult(
    formatTable(
      ['ISSUER', 'AUDIENCES', 'READ', 'WRITE', 'KEYS', ...(hasColumn ? ['RULES'] : [])],
      rows,
      options,
    ),
    issuers.map(
      ({
        name,
        audiences,
        keysUrl,
        keyIds,
        createdMs,
        read,
        write,
        require,
        refuse,
        ...issuer
      }) => ({
        name,
        audiences,
        keysUrl,
        keyIds,
        createdMs,
        read: read.map(toJson),
        write: write.map(toJson),
        ...(require.length > 0 && { require: whereToJson(require) }),
        ...(refuse.length > 0 && { refuse: whereToJson(refuse) }),
        allowAnonymous: issuer.allowAnonymous,
        allowPending: issuer.allowPending,
        trustedClaims: issuer.trustedClaims,
        guarded: issuer.guarded,
      }),
    ),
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

function describeTerms(terms: ClaimRules & IssuerGuard): string {
  const texts = [
    ...(['require', 'refuse'] as const)
      .filter((kind) => terms[kind].length > 0)
      .map((kind) => `${kind} ${JSON.stringify(whereToJson(terms[kind]))}`),
    ...(terms.allowAnonymous ? ['allow anonymous'] : []),
    ...(terms.allowPending ? ['allow pending'] : []),
    ...terms.trustedClaims.map((claim) => `trust ${claim}`),
  ];
  return escapeControls(texts.join(', '));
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
