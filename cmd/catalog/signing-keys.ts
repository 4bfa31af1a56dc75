/** Actions of the `signing-key` commands. A private key is never sent. */
import { formatShortTime } from '../../base/format.ts';
import { signingAlgorithms } from '../../api/model/index.ts';
import { requireConfirmation } from '../common/confirm.ts';
import type { Context } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';

export type KeyOptions = { readonly id?: string; readonly label: string };
export type CreateOptions = KeyOptions & { readonly algorithm: string };

/** Prints the private JWK in every format, so that the saved output always signs. */
export async function createKey(
  { client, output, onSending }: Context,
  { algorithm: given, id, label }: CreateOptions,
): Promise<ExitCode> {
  const algorithm = valueOf('--algorithm', parseChoice(given, signingAlgorithms));
  const { exportJWK, generateKeyPair } = await import('jose');
  const pair = await generateKeyPair(algorithm, { extractable: true });
  const publicKey = JSON.stringify(await exportJWK(pair.publicKey));
  onSending('signingKeys');
  const { id: kid } = await client.signingKeys.add({ publicKey, id, label });
  const jwk = { ...(await exportJWK(pair.privateKey)), kid, alg: algorithm };
  output.note(`created signing key ${kid}; save its private key now, the cluster does not have it`);
  await output.printResult(JSON.stringify(jwk), jwk);
  return exitCodes.done;
}

export async function addKey(
  { client, output, options, io, onSending }: Context,
  file: string,
  { id, label }: KeyOptions,
): Promise<ExitCode> {
  // The error for a missing file would quote the key.
  if (/^\s*\{|-----BEGIN/.test(file))
    throw new UsageError('give the path of a file, or - with the key on standard input');
  const { readKeyFile } = await import('./key-file.ts');
  const { key, isPrivate } = await (file === '-'
    ? readKeyFile('standard input', { readFile: (_, bytesMax) => io.readStdin(bytesMax) }, id)
    : readKeyFile(file, io, id));
  if (isPrivate) output.note('this is a private key; only its public key is sent');
  onSending('signingKeys');
  const added = await client.signingKeys.add({ publicKey: key.publicKey, id: key.id, label });
  await output.printResult(
    options.format === 'raw'
      ? added.id
      : `signing key ${added.id} verifies ${added.algorithm} tokens`,
    added,
  );
  return exitCodes.done;
}

export async function listKeys({ client, output, options }: Context): Promise<ExitCode> {
  const keys = await client.signingKeys.list();
  if (options.format === 'raw') {
    for (const { id } of keys) await output.printResult(id, id);
    return exitCodes.done;
  }
  const rows = keys.map(({ id, algorithm, createdMs, label }) => [
    id,
    algorithm,
    formatShortTime(createdMs),
    label,
  ]);
  await output.printResult(
    formatTable(['ID', 'ALGORITHM', 'CREATED', 'LABEL'], rows, options),
    keys.map(({ publicKey, ...listed }) => ({ ...listed, key: JSON.parse(publicKey) as unknown })),
  );
  return exitCodes.done;
}

/** A script needs no confirmation, because adding the key again undoes the removal. */
export async function removeKey(
  { client, output, io, onSending }: Context,
  id: string,
  { yes, dryRun }: { readonly yes: boolean; readonly dryRun: boolean },
): Promise<ExitCode> {
  const preview = `remove signing key ${id}, ending all tokens that it has signed`;
  if (dryRun) {
    if (!(await client.signingKeys.list()).some((key) => key.id === id)) throw noSuchKey();
    await output.printResult(`would ${preview}`, { dryRun: true, preview });
    return exitCodes.done;
  }
  if (!yes && io.stdinIsTerminal) await requireConfirmation(io, { preview, effect: 'ends tokens' });
  onSending('signingKeys');
  if (!(await client.signingKeys.remove(id))) throw noSuchKey();
  await output.printResult(`removed ${id}`, { ok: true, id });
  return exitCodes.done;
}

function noSuchKey(): CommandError {
  return new CommandError(
    'the database has no signing key with this id; see kvorum signing-key list',
    {
      exitCode: exitCodes.notFound,
      code: 'SIGNING_KEY_NOT_FOUND',
    },
  );
}
