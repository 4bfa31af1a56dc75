/** Exports what is intact on a node that is being salvaged, and names the rest. */
import { KvorumCallError } from '../../client/core/index.ts';
import { readDatabase } from './database.ts';
import type { Database } from './database.ts';
import { asBuffer, describe } from './item.ts';
import type { Notes, Pages } from './item.ts';

/** The node has no leader unless it is the only voter. */
const eventual = { consistency: 'eventual' } as const;
/** A storage key begins with its key space and, for entries and messages, the number of its database. */
const prefixBytes = 5;
const lossOfKeySpace: Readonly<Record<string, string>> = {
  n: 'the definition of an index',
  q: 'a message or another record of a queue',
  r: 'a range deletion, whose entries may be back',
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

/** Other key spaces hold blobs, which are named by their keys, or nothing that an export has. */
function noteLoss(key: Buffer, notes: Notes): void {
  const space = key.toString('latin1', 0, 1);
  const loss = space === 'd' ? describe({ key: key.subarray(prefixBytes) }) : lossOfKeySpace[space];
  if (loss === undefined || key.length < prefixBytes) return;
  const number = key.readUInt32BE(1);
  const where = number === 0 ? '' : ` in database slot ${number}`;
  notes.add(`lost to damage${where}: ${loss}${space === 'd' ? '' : ` (0x${key.toString('hex')})`}`);
}
