import { diskBudget } from '../../../storage/space/disk-budget.ts';
import { SpoolFiles } from '../../../storage/wal/spool-files.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { makeEntry } from './log-fixtures.ts';

/** Opens a spool whose files hold a few entries each. */
export async function openSpool(disk = new SimDisk(1), clusterId = 'c'.repeat(32)) {
  const room = {
    budget: diskBudget(Infinity),
    isFull: false,
    reportShortage: () => {},
    freeBytes: Infinity,
    awaitedBytes: 0,
    hasRoom: (bytes) => Promise.resolve(!room.isFull && bytes <= room.freeBytes),
    onShortage: (listener) => void (room.reportShortage = listener),
  };
  const owner = { clusterId, nodeId: 'a'.repeat(16) };
  const spool = await SpoolFiles.open(
    { directory: '/spool', owner, fileBytes: 256 },
    { disk, room, awaitedBytes: () => room.awaitedBytes },
  );
  return { spool, disk, room };
}

/** Returns the entries in (after, last]. */
export function entriesOf(after: number, last: number) {
  return Array.from({ length: last - after }, (_, at) =>
    makeEntry({ index: after + 1 + at, term: 3 }),
  );
}
