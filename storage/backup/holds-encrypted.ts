/** Finds out whether a place holds encrypted backups, without listing the log, which may have a million objects. */
import { readdir } from 'node:fs/promises';
import { isClusterId } from '../../base/brand.ts';
import type { ClusterId } from '../../base/brand.ts';
import { hasCode } from './errors.ts';
import { readHead } from './format/byte-reader.ts';
import { ageMagic } from './format/encryption.ts';
import { folderOf, parseStart } from './repository.ts';
import { DirectoryStore } from './stores/directory-store.ts';
import { explain } from './stores/files.ts';
import type { Store } from './stores/store.ts';

/** A bucket may hold much else. The search ends after so many folders, or names. */
const foldersMax = 100;
const namesMax = 10_000;
/** Of so many single files in a directory, the start is read, because a name need not show the encryption. */
const headsMax = 100;

/** Looks at single files and at the full backups of every cluster. What the caller may not list counts as clear. */
export async function holdsEncrypted(store: Store, signal: AbortSignal): Promise<boolean> {
  const names = (await listTop(store, signal).catch(ignoreRefusal)) ?? [];
  if (names.some(isEncryptedName)) return true;
  for (const clusterId of names.filter(isClusterId))
    if ((await hasEncryptedFull(store, clusterId, signal).catch(ignoreRefusal)) === true)
      return true;
  const files = store instanceof DirectoryStore ? names : [];
  for (const name of files.filter((each) => each.endsWith('.kvbackup')).slice(-headsMax)) {
    const head = await readHead(store.get(name, signal), ageMagic.length).catch(ignoreRefusal);
    if (head?.indexOf(ageMagic) === 0) return true;
  }
  return false;
}

function isEncryptedName(name: string): boolean {
  return name.endsWith('.kvbackup.age');
}

async function hasEncryptedFull(
  store: Store,
  clusterId: ClusterId,
  signal: AbortSignal,
): Promise<boolean> {
  const histories = new Set<number | undefined>([undefined]);
  for await (const { name } of store.list(`${clusterId}/history/`, { signal }))
    histories.add(parseStart(name)?.history);
  for (const history of histories) {
    const folder = folderOf({ clusterId, history }, 'full');
    // The pieces sort before every archive.
    for await (const { name } of store.list(folder, { startAfter: `${folder}00`, signal }))
      if (isEncryptedName(name)) return true;
  }
  return false;
}

/** Returns the names of the files and folders at the top of the store. */
async function listTop(store: Store, signal: AbortSignal): Promise<readonly string[]> {
  if (store instanceof DirectoryStore) {
    const path = store.locate('.');
    const found = await readdir(path, { withFileTypes: true }).catch((error: unknown) => {
      throw explain(error, `cannot list ${path}`);
    });
    // Reading a pipe would block.
    return found.filter((each) => !each.isFIFO()).map(({ name }) => name);
  }
  const names: string[] = [];
  let startAfter: string | undefined;
  for (let count = 0; count < foldersMax; count += 1) {
    const before = startAfter;
    for await (const { name } of store.list('', { startAfter, signal })) {
      const [top = '', below] = name.split('/');
      if (names.push(top) >= namesMax) return names;
      if (below === undefined) continue;
      // "0" follows "/", so this skips the folder.
      startAfter = `${top}0`;
      break;
    }
    if (startAfter === before) break;
  }
  return names;
}

/** Credentials that may only write must still be able to save. */
function ignoreRefusal(error: unknown): undefined {
  if (!hasCode(error, 'NOT_FOUND', 'PERMISSION_DENIED', 'IO')) throw error;
  return undefined;
}
