/**
 * Two text files with what a node has learned of its membership. It learns either again, so they have no checksum.
 *
 *     removed    the node's id, once it knows that it was removed
 *     voters     the other voters' peer addresses, one a line: whom to ask when the log is unreadable
 */
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

type Note = { readonly directory: string; readonly name: 'removed' | 'voters' };

export async function readNote(
  { directory, name }: Note,
  disk: Disk,
): Promise<readonly string[] | undefined> {
  const bytes = await readUnlessUnreadable(disk, `${directory}/${name}`);
  return bytes && new TextDecoder().decode(bytes).split('\n').slice(0, -1);
}

export async function storeNote(note: Note, lines: readonly string[], disk: Disk): Promise<void> {
  await replaceFile(disk, note, Buffer.from(lines.map((line) => `${line}\n`).join('')));
}
