/** Ends the run of a node whose outdated state leaves no room for the snapshot that would replace it (S-18). */
import { dirname } from 'node:path';
import { fetchRecord } from '../../rpc/index.ts';
import { measureLargeEngine, otherVoters, OutdatedStateError } from '../../storage/index.ts';
import type { RecordCopy } from '../../storage/index.ts';
import { walkedFilesMax } from '../disk/disk-usage.ts';
import type { CoreParts, NodePorts } from '../ports.ts';

const intervalMs = 2000;
/** With a smaller share of the volume, something else has filled the disk. */
const stateShareMin = 1 / 8;

/** `copies` has one response for each other voter. */
export function isHealthyQuorum(copies: readonly (RecordCopy | undefined)[]): boolean {
  return 2 * copies.filter((copy) => copy?.isHealthy === true).length > copies.length + 1;
}

export function watchRoomForSnapshots(
  { dataDir, dialer: { callPeer }, clock, stats, opened, onFatal }: NodePorts,
  { self: { clusterId, nodeId }, stores: { log, stateMachine }, membership }: CoreParts,
): void {
  const { room } = dataDir;
  let isOpen = true;
  let checkAt = 0;
  // A log that begins at the first entry would only build the same state again.
  const isInTheWay = (): boolean =>
    isOpen && stateMachine.isReceivingRecords && log.base.index > 0 && stateMachine.lastApplied > 0;
  const sizeOf = async (path: string): Promise<number> =>
    await stats.directoryBytes(path).catch(() => 0);
  const check = async (): Promise<void> => {
    const stateBytes =
      measureLargeEngine(dataDir.generations.engine, walkedFilesMax)?.bytes ??
      (await sizeOf(dirname(dataDir.generations.files.directory)));
    if (stateBytes < stateShareMin * room.budget.totalBytes) return;
    const copies = await Promise.all(
      otherVoters(membership(), nodeId).map(
        async (address) =>
          await fetchRecord({ address, clusterId, nodeId, key: '' }, { callPeer, clock }),
      ),
    );
    if (isHealthyQuorum(copies) && isInTheWay())
      onFatal(new OutdatedStateError('the outdated state leaves no room for a snapshot'));
  };
  opened.add(() => void (isOpen = false));
  room.onShortage(() => {
    if (clock.monotonic() < checkAt || !isInTheWay()) return;
    checkAt = Infinity;
    check().then(() => void (checkAt = clock.monotonic() + intervalMs), onFatal);
  });
}
