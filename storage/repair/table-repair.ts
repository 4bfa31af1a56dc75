/**
 * Restores damaged blocks of a closed state's LevelDB tables in place. A block is written only if it matches its
 * checksum again, with the one flipped bit that the checksum locates, or with peers' copies of its damaged records.
 */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Disk } from '../disk/disk.ts';
import { BlockCursor } from '../engine/leveldb/block-cursor.ts';
import { findFlippedBit } from '../engine/leveldb/crc32c.ts';
import { checkLevelFiles } from '../engine/level-files.ts';
import { requireLevelClosed } from '../engine/level-lock.ts';
import { isIntactBlock } from '../engine/leveldb/table-reader.ts';
import { CorruptionError, DamagedBlockError } from '../errors.ts';
import { stateDirectory } from '../identity/identity.ts';
import { isReplicatedKey } from '../kv/model/keyspace.ts';
import { areIntact, matchesChecksum } from '../kv/record-checksum.ts';
import { isPointer } from '../engine/value-log/value-index.ts';

/** More is no small damage. Each block costs a check of the tables before it. */
const blocksMax = 16;
const fetchesPerBlockMax = 8;

type Deps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the peers' stored records under a key. */
  readonly copiesOf: (key: string) => Promise<readonly string[]>;
};

/** Returns the number of restored blocks, or 0 if damage remains. The caller must hold the directory lock. */
export async function repairTables(directory: string, deps: Deps): Promise<number> {
  const state = stateDirectory(directory);
  const generations = (await deps.disk.list(state)).filter((name) => /^[0-9a-f]{16}$/.test(name));
  let count = 0;
  for (const path of generations.map((name) => `${state}/${name}`)) {
    await requireLevelClosed(path);
    for (; ; count += 1) {
      try {
        await checkLevelFiles({ path, tableBytesMax: Infinity }, deps);
        break;
      } catch (error) {
        if (!(error instanceof CorruptionError)) throw error;
        const isSmall = error instanceof DamagedBlockError && count < blocksMax;
        if (!isSmall || !(await repairBlock(error.block, deps))) return 0;
      }
    }
  }
  return count;
}

async function repairBlock(
  { path, position, end }: DamagedBlockError['block'],
  deps: Deps,
): Promise<boolean> {
  const file = await deps.disk.open(path, { create: false });
  try {
    const block = Buffer.from(file.readSync(position, end - position));
    const bit = findFlippedBit(block);
    if (bit === undefined) await patchRecords(block, deps);
    else block.writeUInt8(block.readUInt8(bit >>> 3) ^ (1 << (bit & 7)), bit >>> 3);
    if (!isIntactBlock(block)) return false;
    await file.write(block, position);
    await file.sync();
    deps.logger.warn({ path, position }, 'repaired a block of a table');
    return true;
  } finally {
    await file.close();
  }
}

async function patchRecords(block: Buffer, { copiesOf }: Deps): Promise<void> {
  let fetches = 0;
  for (const cursor = new BlockCursor().open(block); cursor.next();) {
    const { key, value } = cursor.decode();
    const stored = value?.toString() ?? '';
    if (!value || isPointer(stored) || !isReplicatedKey(key) || areIntact([[key, stored]]))
      continue;
    if ((fetches += 1) > fetchesPerBlockMax) return;
    const copies = (await copiesOf(key)).filter((copy) => Buffer.byteLength(copy) === value.length);
    const copy = copies.find((each) => matchesChecksum(stored, each)) ?? copies[0];
    if (copy !== undefined) value.write(copy);
  }
}
