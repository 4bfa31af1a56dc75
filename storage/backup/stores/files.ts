/** What a store in a directory needs of the file system, and the meaning of its errors. */
import { lchown, mkdir, open, stat } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { briefReasonOf } from '../../../base/errors.ts';
import { isError } from '../../../base/realms.ts';
import { BackupError } from '../errors.ts';

export type OpenFile = typeof open;

/** Creates the directory and its parents durably. `path` is absolute. */
export async function makeDirectory(path: string): Promise<void> {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = path; made.length >= first.length; made = dirname(made)) {
    await inheritOwner({ chown: async (uid, gid) => await lchown(made, uid, gid) }, dirname(first));
    await syncDirectory(dirname(made));
  }
}

export async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open a directory.
  if (process.platform === 'win32') return;
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

export function systemCodeOf(error: unknown): unknown {
  return isError(error) && 'syscall' in error && 'code' in error ? error.code : undefined;
}

export function ignoreMissing(error: unknown): undefined {
  if (systemCodeOf(error) !== 'ENOENT') throw error;
  return undefined;
}

/** Converts an error of the file system. Returns any other as it is. */
export function explain(error: unknown, what: string): unknown {
  const code = systemCodeOf(error);
  if (code === undefined) return error;
  const isSync =
    isError(error) && 'syscall' in error && /^f(?:data)?sync$/.test(String(error.syscall));
  const cannotSync = isSync && (code === 'EINVAL' || code === 'ENOTSUP' || code === 'ENOSYS');
  const advice = cannotSync ? '; choose a file system that can sync files and directories' : '';
  const message = `${what}: ${briefReasonOf(error)}${advice}`;
  if (code === 'ENOENT') return new BackupError('NOT_FOUND', message, error);
  if (code === 'EFBIG') return new BackupError('TOO_LARGE', message, error);
  const isFull = code === 'ENOSPC' || code === 'EDQUOT';
  return new BackupError(isFull ? 'DISK_FULL' : 'IO', message, error);
}

/**
 * If the process runs as root, gives what it has just created to the owner of `directory`. Backups are private to their
 * owner, so the nodes would otherwise be locked out.
 */
export async function inheritOwner(
  created: Pick<FileHandle, 'chown'>,
  directory: string,
): Promise<void> {
  if (process.geteuid?.() !== 0) return;
  const { uid, gid } = await stat(directory);
  // A network file system may refuse, and the backup is still good.
  if (uid !== 0) await created.chown(uid, gid).catch(() => undefined);
}
