/** Reads the places and keys that `backup` commands are given. */
import { once } from 'node:events';
import { hardwareKeysProblem, hasOnlyHardwareKeys } from '../../api/index.ts';
import {
  BackupError,
  findDirectoryRisks,
  isIdentity,
  isRecipient,
  isSharedByRoot,
  openLocation,
  requireReplaceable,
} from '../../storage/backup/index.ts';
import type { Bytes, Location, Store } from '../../storage/backup/index.ts';
import { expandHome } from '../input/path.ts';
import { readTextFile } from '../input/text.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';

/** Opens a file, a directory, an s3:// URL, or `-` for standard input. The caller closes the store. */
export async function openSource(text: string, io: CommandIo): Promise<Location> {
  if (text !== '-') return await openLocation(expandHome(text), io.environment);
  if (io.stdinIsTerminal) throw new UsageError('"-" reads a backup from a pipe, not a terminal');
  return { kind: 'archive', store: standardStreams('standard input', io), name: text };
}

/** Like `openSource`, with `-` for standard output. Warns of a risky target. */
export async function openTarget(
  text: string,
  io: CommandIo,
  encrypts: boolean,
): Promise<Location> {
  if (text !== '-') {
    const path = expandHome(text);
    await requireReplaceable(path, encrypts);
    const warnings = [...(await findDirectoryRisks(path))];
    if (!encrypts && /\.(?:age|enc|gpg)$/i.test(text))
      warnings.push(`${text} is not encrypted, despite its name; pass --encrypt-to`);
    if (process.geteuid?.() === 0 && (await isSharedByRoot(path)))
      warnings.push(
        `only root can use the folders that this save creates in ${text}; if nodes back up there, save as their user`,
      );
    for (const warning of warnings) io.writeError(`warning: ${warning}\n`);
    return await openLocation(path, io.environment);
  }
  if (io.stdoutIsTerminal) throw new UsageError('"-" writes a backup to a pipe, not a terminal');
  return { kind: 'archive', store: standardStreams('standard output', io), name: text };
}

function standardStreams(name: string, io: CommandIo): Store {
  const refuse = (): never => {
    throw new UsageError(`${name} is not a repository`);
  };
  const put = async (_: string, content: Bytes, signal?: AbortSignal): Promise<void> => {
    for await (const chunk of content) {
      // A closed pipe is a failure here: the reader does not have the backup.
      const written = io.writeOut(chunk).catch((error: unknown) => {
        throw new BackupError('IO', `${name} did not take the whole backup`, error);
      });
      await untilAborted(written, signal);
    }
  };
  const get = (): Bytes => io.streamStdin();
  return { locate: () => name, put, get, list: refuse, delete: refuse, close: () => undefined };
}

/** Stops waiting for work that cannot be cancelled, such as a read from a pipe. */
export async function untilAborted<Result>(
  work: Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  if (signal === undefined) return await work;
  const settled = new AbortController();
  const aborted = signal.aborted
    ? Promise.resolve()
    : once(signal, 'abort', { signal: settled.signal });
  await Promise.race([work, aborted]).finally(() => settled.abort());
  signal.throwIfAborted();
  return await work;
}

export type EncryptionOptions = {
  readonly encryptTo?: readonly string[];
  /** False with `--no-encrypt`. */
  readonly encrypt?: boolean;
};

/** Returns the public keys: none with `--no-encrypt`, and undefined if the user has not chosen. */
export async function readEncryption(
  { encryptTo, encrypt = true }: EncryptionOptions,
  io: CommandIo,
): Promise<readonly string[] | undefined> {
  if (!encrypt && encryptTo !== undefined)
    throw new UsageError('--encrypt-to and --no-encrypt exclude each other');
  return encrypt ? encryptTo && (await readRecipients(encryptTo, io)) : [];
}

/** Reads `--encrypt-to`: public keys, or files of them. A key file stands for the public key in its comment. */
async function readRecipients(
  values: readonly string[],
  io: CommandIo,
): Promise<readonly string[]> {
  const recipients = new Set<string>();
  for (const value of values) {
    if (/^AGE-SECRET-KEY-/i.test(value))
      throw new UsageError('--encrypt-to: that is a private key; pass the public key, age1…');
    const isKey = /^age1[a-z0-9]{20,}$/.test(value) || value.startsWith('ssh-');
    const text = isKey ? value : await readTextFile(value, io);
    const keys = linesOf(text.replaceAll(/^# public key: |^AGE-SECRET-KEY-.*/gm, ''));
    if (keys.length === 0) throw new UsageError(`--encrypt-to: ${value} holds no public key`);
    for (const key of keys) {
      if (!(await isRecipient(key))) {
        const what = isKey ? `"${value}" is` : `${value} has a line that is`;
        throw new UsageError(`--encrypt-to: ${what} not a valid public age key (age1…)`);
      }
      recipients.add(key);
    }
  }
  if (hasOnlyHardwareKeys([...recipients]))
    throw new UsageError(
      `--encrypt-to: ${hardwareKeysProblem}; add a key from kvorum backup keygen`,
    );
  return [...recipients];
}

/** Reads `--identity`: files of private keys. An error never quotes a key. */
export async function readIdentities(
  paths: readonly string[],
  io: CommandIo,
): Promise<readonly string[]> {
  const identities: string[] = [];
  for (const path of paths) {
    if (/^(?:AGE-SECRET-KEY-|age1[a-z0-9]{20,}$)/.test(path))
      throw new UsageError('--identity: pass the file that holds the private key, not a key');
    const keys = linesOf(await readTextFile(path, io));
    const areValid = await Promise.all(keys.map(async (key) => await isIdentity(key)));
    if (keys.length === 0 || areValid.includes(false))
      throw new UsageError(`--identity: ${path} is not a file of private keys (AGE-SECRET-KEY-1…)`);
    identities.push(...keys);
  }
  return identities;
}

function linesOf(text: string): readonly string[] {
  const lines = text.split('\n').map((line) => line.trim());
  return lines.filter((line) => line !== '' && !line.startsWith('#'));
}
