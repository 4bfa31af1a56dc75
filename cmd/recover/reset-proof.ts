/**
 * Proves access to a node's machine where its peer port cannot tell who calls: the caller first writes its request
 * into the data directory. The file holds no secret, and admits only that request.
 */
import { constants } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import type { AdminReset } from '../../rpc/index.ts';

export const resetProofName = 'admin-reset';

function proofOf({ hash, revokesOthers }: AdminReset): string {
  return `${hash} ${revokesOthers ? 'revoke' : 'keep'}\n`;
}

/** Returns the function that removes the proof. */
export async function writeResetProof(
  directory: string,
  request: AdminReset,
): Promise<() => Promise<void>> {
  const path = `${directory}/${resetProofName}`;
  const remove = async (): Promise<void> => await rm(path, { force: true });
  await remove();
  // Exclusive creation follows no link, which matters when root writes into the directory of another user.
  await using file = await open(path, 'wx', 0o600);
  await file.writeFile(proofOf(request));
  await file.chmod(0o644);
  return remove;
}

/**
 * Returns true, once, if the directory holds the proof of `request`. Only this process's user or root may have written
 * it, because others can create files in a shared directory.
 */
export async function takeResetProof(directory: string, request: AdminReset): Promise<boolean> {
  const path = `${directory}/${resetProofName}`;
  const proof = proofOf(request);
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  await using file = await open(path, flags).catch(() => undefined);
  if (file === undefined) return false;
  try {
    const stats = await file.stat();
    const self = process.getuid?.();
    const isOwn =
      self === undefined || ([0, self].includes(stats.uid) && (stats.mode & 0o022) === 0);
    if (!isOwn || !stats.isFile() || stats.nlink !== 1 || stats.size !== proof.length) return false;
    if ((await file.readFile('utf8')) !== proof) return false;
    await rm(path);
    return true;
  } catch {
    // No caller may stop the node through a file that it cannot read or remove.
    return false;
  }
}
