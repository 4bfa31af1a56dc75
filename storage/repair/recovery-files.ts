/**
 * What `kvorum cluster recover` leaves in a data directory, and the swap that puts the new files in place. The
 * directory itself may be a mount point, so its entries move one by one, and the name of the stage records the step.
 *
 *     recovery/work/              scratch space; a repeated recovery discards it
 *     recovery/ready/             the new files are complete; the old ones are moving out
 *     recovery/installing/        the old files are out; the new ones are moving in
 *     before-recovery/<ms>/       the old files, unchanged
 *     recovered                   this node began a new cluster from the data of the clusters that it names
 *     superseded                  this node's cluster was recovered without it, so it must not serve
 */
import { asWallMs, isClusterId, isCount } from '../../base/brand.ts';
import type { ClusterId, WallMs } from '../../base/brand.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { UnrepairableError, WrongOwnerError } from '../errors.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

const TITLE = 'kvorum recovered 1';
const FIELDS = ['at', 'clusters', 'peers'] as const;
const noClusters = 'none';

/** The entries of a data directory that belong to one cluster. */
const clusterNames: ReadonlySet<string> = new Set([
  'damaged',
  'founding',
  'identity',
  'peers',
  'recovered',
  'removed',
  'salvage',
  'scrub',
  'second-cluster',
  'state',
  'superseded',
  'timeout',
  'voters',
  'wal',
]);

export type RecoveryRecord = {
  readonly recoveredAt: WallMs;
  /** The clusters that this one replaces, the latest first. Empty for a rehearsal. */
  readonly formerClusterIds: readonly ClusterId[];
  /** The peer addresses of their members, the recovered node's first. */
  readonly formerPeers: readonly string[];
};

export async function storeRecoveryRecord(
  directory: string,
  record: RecoveryRecord,
  disk: Disk,
): Promise<void> {
  const bytes = encodeSealedText(TITLE, [
    [FIELDS[0], String(record.recoveredAt)],
    [FIELDS[1], record.formerClusterIds.join(' ') || noClusters],
    [FIELDS[2], record.formerPeers.join(' ')],
  ]);
  await replaceFile(disk, { directory, name: 'recovered' }, bytes);
}

/** Returns undefined unless a recovery made this directory. Throws `CorruptionError` if the record is damaged. */
export async function readRecoveryRecord(
  directory: string,
  disk: Disk,
): Promise<RecoveryRecord | undefined> {
  const path = `${directory}/recovered`;
  const bytes = await readUnlessUnreadable(disk, path);
  if (bytes === undefined) return undefined;
  const text = decodeSealedText(bytes, TITLE, FIELDS);
  const [at, clusters = '', peers = ''] = text.kind === 'valid' ? text.values : [];
  const formerClusterIds = clusters.split(' ').filter((id) => isClusterId(id));
  if ((formerClusterIds.length === 0 && clusters !== noClusters) || !isCount(Number(at))) {
    throw new UnrepairableError(
      `${path} is damaged, or was written by a later version of Kvorum. Make sure that no member of the cluster from ` +
        'before the recovery can start, then remove the file.',
    );
  }
  return {
    recoveredAt: asWallMs(Number(at)),
    formerClusterIds,
    formerPeers: peers.split(' ').filter((address) => address !== ''),
  };
}

/** Durably bars the node of `directory` from starting. The file's content is only informative. */
export async function markSuperseded(directory: string, disk: Disk): Promise<void> {
  await replaceFile(
    disk,
    { directory, name: 'superseded' },
    Buffer.from('see docs/operations/recover.md\n'),
  );
}

export async function isSuperseded(directory: string, disk: Disk): Promise<boolean> {
  return (await disk.list(directory)).includes('superseded');
}

export function supersededError(directory: string): WrongOwnerError {
  return new WrongOwnerError(
    `the cluster of this node was recovered without it (kvorum cluster recover), so its data is out of date and it ` +
      `must not serve. Move ${directory} aside, and start the node with --join and the address of the recovered ` +
      'node; see docs/operations/recover.md',
  );
}

/** Rejects with `WrongOwnerError` if a recovery has superseded the directory, or stopped in the middle of its swap. */
export async function requireStartable(directory: string, disk: Disk): Promise<void> {
  if (await isSwapping(directory, disk)) {
    throw new WrongOwnerError(
      `a recovery of ${directory} was interrupted: run kvorum cluster recover on it again to finish it`,
    );
  }
  if (await isSuperseded(directory, disk)) throw supersededError(directory);
}

export function recoveryWorkDirectory(directory: string): string {
  return `${directory}/recovery/work`;
}

export function keptDirectory(directory: string, { recoveredAt }: RecoveryRecord): string {
  return `${directory}/before-recovery/${recoveredAt}`;
}

export async function isSwapping(directory: string, disk: Disk): Promise<boolean> {
  const stages = await disk.list(`${directory}/recovery`);
  return stages.includes('ready') || stages.includes('installing');
}

/** Removes the scratch space, unless a swap needs to be finished. */
export async function discardRecoveryWork(directory: string, disk: Disk): Promise<void> {
  if (!(await isSwapping(directory, disk))) await disk.removeDirectory(`${directory}/recovery`);
}

/**
 * The point of no return: from here on only `finishSwap` makes the directory usable. `built` is a durable data
 * directory with a recovery record, inside the scratch space.
 */
export async function beginSwap(directory: string, built: string, disk: Disk): Promise<void> {
  await disk.rename(built, `${directory}/recovery/ready`);
  await disk.syncDirectory(recoveryWorkDirectory(directory));
  await disk.syncDirectory(`${directory}/recovery`);
}

/** Idempotent. The caller must hold the directory's lock. */
export async function finishSwap(directory: string, disk: Disk): Promise<void> {
  const stages = `${directory}/recovery`;
  const record = await readRecoveryRecord(`${stages}/ready`, disk);
  if (record !== undefined) {
    const kept = keptDirectory(directory, record);
    await disk.makeDirectory(kept);
    await moveClusterFiles(directory, kept, disk);
    await disk.rename(`${stages}/ready`, `${stages}/installing`);
  }
  if ((await disk.list(stages)).includes('installing')) {
    await disk.syncDirectory(stages);
    await moveClusterFiles(`${stages}/installing`, directory, disk);
  }
  await disk.removeDirectory(stages);
  await disk.syncDirectory(directory);
}

export async function moveClusterFiles(
  from: string,
  to: string,
  disk: Disk,
  except?: string,
): Promise<void> {
  for (const name of await disk.list(from)) {
    if (clusterNames.has(name) && name !== except)
      await disk.rename(`${from}/${name}`, `${to}/${name}`);
  }
  await disk.syncDirectory(to);
  await disk.syncDirectory(from);
}
