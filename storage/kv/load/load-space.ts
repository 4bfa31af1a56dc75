/** Whether a database fits on the disk of the group that is to load it. */
import { formatBytes } from '../../../base/format.ts';
import { diskBudget } from '../../space/disk-budget.ts';
import type { KvStateMachine } from '../state-machine.ts';
import { SizeScan } from '../usage/size-scan.ts';

/** The log holds the data a second time, until the log is compacted. */
const loggedBytesMax = 1024 ** 3;

/** Stops once it has counted `bytesMax`. */
export async function measureDatabase(
  machine: KvStateMachine,
  database: number,
  bytesMax: number = Infinity,
): Promise<number> {
  const scan = new SizeScan(machine.catalog.slots.of(database));
  const sizeView = machine.openSizeView();
  try {
    while (scan.bytes < bytesMax && !(await scan.step(sizeView)));
    return scan.bytes;
  } finally {
    sizeView.view.close();
  }
}

/** Completes "the group …". A node whose free space falls below its reserve refuses the writes of all databases. */
export function findLoadShortage(
  bytes: number,
  freeBytes: number,
  totalBytes: number,
): string | undefined {
  const needed = bytes + Math.min(bytes, loggedBytesMax) + diskBudget(totalBytes).reserveBytes;
  if (freeBytes >= needed) return undefined;
  return `is short of disk space: ${formatBytes(freeBytes)} are free, and loading ${formatBytes(bytes)} needs ${formatBytes(needed)} with the log and the reserve`;
}
