/** Exports what is intact on a node that is being salvaged, and names the rest. */
import type { ScrubStatus } from '../../api/index.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import { recordKinds, type ByKind } from '../../storage/kv/records/index.ts';
import { readDatabase } from './database.ts';
import type { Database } from './database.ts';
import { asBuffer, describe } from './item.ts';
import type { Notes, SourcePages } from './item.ts';

/** The node has no leader unless it is the only voter. */
const eventual = { consistency: 'eventual' } as const;
const slotBytes = 4;

/** A lost range within one kind of one database, without the prefix and the slot. Undefined is an open end. */
type Bounds = { readonly first: Buffer | undefined; readonly last: Buffer | undefined };

type Wording = {
  /** `rest` is what follows the slot in the storage key, and `hex` is the whole key. */
  readonly record: (key: { rest: Buffer; hex: string }) => string;
  readonly range: (bounds: Bounds) => string;
};

const wordings: ByKind<'export', 'note', Wording> = {
  entry: {
    record: ({ rest }) => describe({ key: rest }),
    range: (bounds) => `entries ${describeBounds(bounds)}`,
  },
  index: {
    record: ({ hex }) => `the definition of an index (0x${hex})`,
    range: () => 'any definitions of indexes',
  },
  queue: {
    record: ({ hex }) => `a message or another record of a queue (0x${hex})`,
    range: () => 'any queued messages; delivered messages may be back',
  },
  tombstone: {
    record: ({ hex }) => `a range deletion, whose entries may be back (0x${hex})`,
    range: () => 'any recent range deletions, whose entries may be back',
  },
};

const meaningOfLoss =
  'where keys are named as lost, an entry may be missing, have an older value, or be back after its deletion';

/** Like `readDatabase`, and tolerates damage if the node is being salvaged. */
export async function* readIntact(
  database: Database,
  prefix: Uint8Array,
  notes: Notes,
): SourcePages {
  const { salvage } = database;
  const isOn = await salvage?.isOn();
  yield* (isOn === true ? readPastDamage : readDatabase)(database, prefix, notes);
  // A node that was slow or still starting may have served the reads.
  if (salvage === undefined || (isOn ?? (await salvage.isOn())) !== true) return;
  notes.isPartial = true;
  notes.add('the node is being salvaged, so the export may lack the last writes');
  try {
    noteLosses(await salvage.report(), salvage.database, notes);
  } catch (error) {
    if (!(error instanceof KvorumCallError)) throw error;
    notes.add(
      `data may be lost to damage, which only an export with an admin token names: ${error.message}`,
    );
  }
}

async function* readPastDamage(database: Database, prefix: Uint8Array, notes: Notes): SourcePages {
  const { kv } = database;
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
}

/** Names the losses of the database `only`, or of all databases. */
export function noteLosses(
  { lostKeys, losses }: Pick<ScrubStatus, 'lostKeys' | 'losses'>,
  only: string | undefined,
  notes: Notes,
): void {
  if (losses === undefined) {
    if (lostKeys.length > 0) notes.add("records are lost to damage; the node's log names them");
    return;
  }
  for (const note of losses.notes) notes.add(`lost to damage: ${note}`);
  const ranges = [...lostKeys.map((key) => ({ first: key, last: key })), ...losses.ranges].map(
    ({ first, last }) => [first, last].map((key) => asBuffer(key).toString('latin1')),
  );
  const countBefore = notes.size;
  for (const { database, slot } of losses.slots) {
    if (only !== undefined && database !== only) continue;
    const where = database === 'default' ? '' : ` in database ${database}`;
    for (const what of describeRanges(ranges, slot)) notes.add(`lost to damage${where}: ${what}`);
  }
  if (notes.size > countBefore) notes.add(meaningOfLoss);
}

function* describeRanges(ranges: readonly (readonly string[])[], slot: number): Generator<string> {
  const word = Buffer.alloc(slotBytes);
  word.writeUInt32BE(slot);
  for (const kind of recordKinds) {
    // An outdated owner leads to a key's former blob, which a read cannot notice.
    if (kind.export !== 'note' && kind.name !== 'blobOwner') continue;
    const prefix = kind.prefix + word.toString('latin1');
    const restOf = (key: string): Buffer | undefined =>
      key.startsWith(prefix) ? Buffer.from(key.slice(prefix.length), 'latin1') : undefined;
    for (const [first = '', last = ''] of ranges) {
      if (last < prefix || (first > prefix && !first.startsWith(prefix))) continue;
      const bounds = { first: restOf(first), last: restOf(last) };
      const hex = Buffer.from(first, 'latin1').toString('hex');
      if (kind.name === 'blobOwner') yield `any blobs ${describeBounds(bounds)}`;
      else if (first !== last || bounds.first === undefined)
        yield wordings[kind.name].range(bounds);
      else yield wordings[kind.name].record({ rest: bounds.first, hex });
    }
  }
}

function describeBounds({ first, last }: Bounds): string {
  const from = first === undefined ? 'the first key' : describe({ key: first });
  return `from ${from} to ${last === undefined ? 'the last key' : describe({ key: last })}`;
}
