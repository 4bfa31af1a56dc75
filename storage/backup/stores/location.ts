/** Turns a path or an s3:// URL into a store. */
import { realpath, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { BackupError } from '../errors.ts';
import { ByteReader } from '../format/byte-reader.ts';
import { ageMagic } from '../format/encryption.ts';
import { magic } from '../format/frames.ts';
import { DirectoryStore } from './directory-store.ts';
import { explain, ignoreMissing } from './files.ts';
import type { Environment } from './s3-config.ts';
import type { Store } from './store.ts';

/** Includes the type of an age file's first recipient. */
const headBytes = 64;

/** A repository, or one archive. The caller closes the store. */
export type Location =
  | { readonly kind: 'repository'; readonly store: Store }
  | { readonly kind: 'archive'; readonly store: Store; readonly name: string };

/** Opens a directory or an S3 prefix, which need not exist yet. Sends nothing. */
export async function openStore(text: string, environment: Environment): Promise<Store> {
  if (!isUrl(text)) return new DirectoryStore(text);
  const [, bucket, key = ''] = /^s3:\/\/([\w.-]+)(?:\/+(.*?)\/*)?$/is.exec(text) ?? [];
  if (bucket === undefined)
    throw new BackupError('INVALID_ARGUMENT', `"${text}" is neither a path nor s3://BUCKET/PREFIX`);
  const { S3Store } = await import('./s3-store.ts');
  return await S3Store.open({ bucket, prefix: key === '' ? '' : `${key}/` }, environment);
}

/**
 * A path is a repository if it is a directory or ends with a slash. A URL is one unless it ends like the name of an
 * archive.
 */
export async function openLocation(text: string, environment: Environment): Promise<Location> {
  if (text === '') throw new BackupError('INVALID_ARGUMENT', 'the path of the backup is empty');
  if (isUrl(text)) {
    const [, folder = text, name] =
      /^(.+\/\/.+\/)([^/]+\.(?:kvbackup|kvlog|age))$/s.exec(text) ?? [];
    const store = await openStore(folder, environment);
    return name === undefined ? { kind: 'repository', store } : { kind: 'archive', store, name };
  }
  try {
    const found = await stat(text).catch(ignoreMissing);
    if (found?.isDirectory() ?? /[/\\]$/.test(text))
      return { kind: 'repository', store: new DirectoryStore(text) };
    // A save replaces the file behind a symbolic link, not the link.
    const path = found?.isFile() === true ? await realpath(text) : text;
    return { kind: 'archive', store: new DirectoryStore(dirname(path)), name: basename(path) };
  } catch (error) {
    throw explain(error, `cannot open ${text}`);
  }
}

/** Throws if a save to `text` would replace something other than an archive or an empty file, or drop its encryption. */
export async function requireReplaceable(text: string, encrypts: boolean): Promise<void> {
  const found = isUrl(text) ? undefined : await stat(text).catch(() => undefined);
  if (found === undefined || found.isDirectory()) return;
  if (!found.isFile())
    throw new BackupError(
      'INVALID_ARGUMENT',
      `${text} is not a regular file; use - and redirect it`,
    );
  const input = new ByteReader(new DirectoryStore(dirname(text)).get(basename(text)));
  const start = await input.read(headBytes);
  await input.close();
  if (start.length === 0 || start.indexOf(magic) === 0) return;
  // No backup is encrypted to a passphrase or an SSH key. Without the key, nothing more can be known.
  if (start.indexOf(ageMagic) === 0 && !/\n-> (?:scrypt|ssh-)/.test(start.toString('latin1'))) {
    if (encrypts) return;
    throw new BackupError(
      'INVALID_ARGUMENT',
      `${text} is encrypted, and this backup would not be; pass --encrypt-to, or choose another name`,
    );
  }
  throw new BackupError(
    'INVALID_ARGUMENT',
    `${text} exists and is not a backup; choose another name`,
  );
}

export function isUrl(text: string): boolean {
  return /^(?:[a-z][a-z0-9+]+:\/\/|s3:)/i.test(text);
}
