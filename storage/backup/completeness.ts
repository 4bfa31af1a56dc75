/**
 * Defines when a stored full backup counts: it is one object, or an index with all its pieces. Everything that calls a
 * backup restorable asks here. This reads only an index and a listing, so it needs no key and checks no content.
 */
import { hasCode } from './errors.ts';
import type { CallOptions, Store, StoredObject } from './stores/store.ts';
import { listPieces, measurePieces, readIndex } from './uploads/pieces.ts';

/** An index holds a name and a few numbers, so a larger object is a whole archive. */
const indexBytesMax = 2048;

export type Completeness = 'complete' | 'incomplete' | 'gone';

/** `bytes` is the object's size in a listing. */
export async function checkCompleteness(
  store: Store,
  { name, bytes }: StoredObject,
  options: CallOptions,
): Promise<Completeness> {
  if (bytes > indexBytesMax) return 'complete';
  try {
    const index = await readIndex(store, name, options.signal);
    if (index === undefined) return 'complete';
    const { id, pieceBytes } = index;
    const upload = { name: name.slice(0, name.lastIndexOf('/') + 1) + index.name, id };
    const storedBytes = await measurePieces(store, upload, { ...options, pieceBytes });
    if (storedBytes === index.bytes) return 'complete';
    // Retention removes the index first, and may have begun meanwhile.
    await readIndex(store, name, options.signal);
    return 'incomplete';
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND')) return 'gone';
    if (hasCode(error, 'CORRUPTION')) return 'incomplete';
    // Credentials that may only put, list and delete are enough for continuous backup.
    if (!hasCode(error, 'PERMISSION_DENIED')) throw error;
    return (await hasHole(store, name, options)) ? 'incomplete' : 'complete';
  }
}

/** Without the index, only a missing piece before a stored piece shows. */
async function hasHole(store: Store, name: string, options: CallOptions): Promise<boolean> {
  let [count, highest] = [0, -1];
  for await (const piece of listPieces(store, name, options)) {
    count += 1;
    highest = Math.max(highest, Number(piece.name.slice(piece.name.lastIndexOf('-') + 1)));
  }
  return count <= highest;
}
