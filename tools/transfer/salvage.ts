/** Exports what is intact on a node that is being salvaged, and names the rest. */
import { KvorumCallError } from '../../client/core/index.ts';
import { kindOf, type ByKind } from '../../storage/kv/records/index.ts';
import { readDatabase } from './database.ts';
import type { Database } from './database.ts';
import { asBuffer, describe } from './item.ts';
import type { Notes, Pages } from './item.ts';

/** The node has no leader unless it is the only voter. */
const eventual = { consistency: 'eventual' } as const;
const slotBytes = 4;

/** `rest` is what follows the slot in the storage key, and `hex` is the whole key. */
const losses: ByKind<'export', 'note', (key: { rest: Buffer; hex: string }) => string> = {
  entry: ({ rest }) => describe({ key: rest }),
  index: ({ hex }) => `the definition of an index (0x${hex})`,
  queue: ({ hex }) => `a message or another record of a queue (0x${hex})`,
  tombstone: ({ hex }) => `a range deletion, whose entries may be back (0x${hex})`,
};

/** Like `readDatabase`, and tolerates damage if the node is being salvaged. */
export async function* readIntact(database: Database, prefix: Uint8Array, notes: Notes): Pages {
  const { kv, salvage } = database;
  if (salvage === undefined || !(await salvage.isOn())) {
    yield* readDatabase(database, prefix, notes);
    return;
  }
  notes.add('the node is being salvaged, so the export may lack the last writes');
  // A blob is read twice, because one that breaks off would make the file invalid.
  const keepsBlob = async (key: Uint8Array): Promise<boolean> => {
    try {
      for await (const _ of kv.blobs.read(key, eventual));
      return true;
    } catch (error) {
      if (!(error instanceof KvorumCallError) || !['BLOB_GONE', 'NOT_A_BLOB'].includes(error.code))
        throw error;
      notes.add(`lost to damage: the blob under ${describe({ key })}`);
      return false;
    }
  };
  yield* readDatabase({ ...database, reads: eventual, keepsBlob }, prefix, notes);
  try {
    const lost = await salvage.lostKeys();
    for (const key of lost) noteLoss(asBuffer(key), notes);
    if (lost.length > 0) notes.add("the node's log names every damaged record that it has met");
  } catch (error) {
    if (!(error instanceof KvorumCallError)) throw error;
    notes.add(`damaged records are named only in the node's log: ${error.message}`);
  }
}

/** Adds a note if the export lacks something because the record under this storage key is damaged. */
export function noteLoss(key: Buffer, notes: Pick<Notes, 'add'>): void {
  const kind = kindOf(key.toString('latin1'));
  if (kind?.export !== 'note' || key.length < kind.prefix.length + slotBytes) return;
  const slot = key.readUInt32BE(kind.prefix.length);
  const rest = key.subarray(kind.prefix.length + slotBytes);
  const where = slot === 0 ? '' : ` in database slot ${slot}`;
  notes.add(`lost to damage${where}: ${losses[kind.name]({ rest, hex: key.toString('hex') })}`);
}
