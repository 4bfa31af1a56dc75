/** The file `file-tokens`: what this node's token files have held, so that a start notices a replaced token. Format: docs/internals/formats.md. */
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';

const NAME = 'file-tokens';
const TITLE = 'kvorum file-tokens 1';
const FIELDS = ['admin', 'full'] as const;

type Place = { readonly directory: string; readonly disk: Disk };

/** The SHA-256 of tokens, for `admin-token-file` and for `token-file`. */
export type FileTokenHashes = Readonly<Record<(typeof FIELDS)[number], readonly string[]>>;

export async function storeFileTokens(
  { directory, disk }: Place,
  hashes: FileTokenHashes,
): Promise<void> {
  const fields = FIELDS.map((name) => [name, hashes[name].join(' ') || 'none'] as const);
  await replaceFile(disk, { directory, name: NAME }, encodeSealedText(TITLE, fields));
}

/** A missing or damaged file has no tokens, so it revokes nothing. */
export async function readFileTokens({ directory, disk }: Place): Promise<FileTokenHashes> {
  const bytes = await readUnlessUnreadable(disk, `${directory}/${NAME}`);
  const text = decodeSealedText(bytes ?? new Uint8Array(), TITLE, FIELDS);
  const [admin, full] = text.kind === 'valid' ? text.values : [];
  return { admin: hashesIn(admin), full: hashesIn(full) };
}

function hashesIn(field = ''): readonly string[] {
  return field.match(/[0-9a-f]{64}/g) ?? [];
}
