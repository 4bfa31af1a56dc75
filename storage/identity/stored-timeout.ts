/** The file `timeout`: the longest vote promise that this node may have running (E-12). Format: docs/internals/formats.md. */
import { isCount } from '../../base/brand.ts';
import { electionTimeoutMsMax } from '../../base/election-timeout.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

const NAME = 'timeout';
const TITLE = 'kvorum timeout 1';

type Place = { readonly directory: string; readonly disk: Disk };

export async function storeTimeout({ directory, disk }: Place, ms: number): Promise<void> {
  await replaceFile(disk, { directory, name: NAME }, encodeSealedText(TITLE, [['ms', String(ms)]]));
}

/** Returns 0 if there is no file, and the longest timeout that can be set if it is damaged. */
export async function readStoredTimeout({ directory, disk }: Place): Promise<number> {
  const bytes = await readUnlessUnreadable(disk, `${directory}/${NAME}`);
  if (bytes === undefined) return 0;
  const text = decodeSealedText(bytes, TITLE, ['ms']);
  const ms = text.kind === 'valid' ? Number(text.values[0]) : Number.NaN;
  return isCount(ms) ? ms : electionTimeoutMsMax;
}
