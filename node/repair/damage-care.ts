/** The background work that finds damage in a running node, and repairs its records from the other voters. */
import type { ScrubPort } from '../../service/index.ts';
import { fetchRecord, logPartBytes } from '../../rpc/index.ts';
import type { LocalCluster } from '../../rpc/index.ts';
import { otherVoters, RecordRepair, Scrub } from '../../storage/index.ts';
import type { CoreParts, NodePorts } from '../ports.ts';
import { reportLosses } from './salvage.ts';

export function startDamageCare(
  { dataDir, dialer, clock, logger, opened, observer, onFatal, repairs = { count: 0 } }: NodePorts,
  { self, stores: { log, stateMachine }, scheduler, node, gateway, membership, runs }: CoreParts,
): { readonly scrub: ScrubPort } & Required<Pick<LocalCluster, 'readRecord' | 'readLog'>> {
  const { directory, generations } = dataDir;
  const { clusterId, nodeId } = self;
  const { callPeer } = dialer;
  const engine = (): typeof generations.engine => generations.engine;
  const scrub = new Scrub({
    directory,
    log,
    engine,
    checkRecords: (chunkBytes, cursor) => stateMachine.checkRecords(chunkBytes, cursor),
    disk: dataDir.plainDisk,
    clock,
    logger,
    onOverslept: (): void => task?.wake(),
  });
  const task = runs('scrub') ? scheduler.start(scrub) : undefined;
  const request = (): void => {
    scrub.request();
    task?.wake();
  };
  const repair = new RecordRepair({
    engine,
    replace: async (...record) => await stateMachine.replaceRecord(...record),
    fetch: (key) =>
      otherVoters(membership(), nodeId).map(
        async (address) =>
          await fetchRecord({ address, clusterId, nodeId, key }, { callPeer, clock }),
      ),
    clock,
    logger,
    onFound: (key, copy) => {
      observer?.onRepair('state');
      if (copy !== undefined) repairs.keep?.(key, copy);
      // The damage may reach further, and hide records.
      request();
    },
    onRepaired: () => void (repairs.count += 1),
    onFatal,
  });
  stateMachine.repairs.begin = (key, stored) =>
    !runs('record_repair') || otherVoters(membership(), nodeId).length === 0
      ? undefined
      : repair.begin(key, stored);
  opened.add(async () => {
    repair.close();
    await task?.stop();
    await scrub.close();
  });
  const isHealthy = (): boolean =>
    runs('copies_for_peers') &&
    repair.pendingCount === 0 &&
    !gateway.lacksState &&
    !node.isDiverged;
  return {
    scrub: {
      request,
      get progress() {
        const { isRunning, ...status } = scrub.status;
        const lostKeys = [...stateMachine.lostKeys].map((key) => Buffer.from(key, 'latin1'));
        return {
          ...status,
          isRunning: isRunning && runs('scrub'),
          repairedCount: repairs.count,
          lostKeys,
          losses: dataDir.losses && reportLosses(dataDir.losses, stateMachine.catalog),
        };
      },
      get pendingCount() {
        return repair.pendingCount;
      },
    },
    readRecord: (from, key) => {
      if (!runs('copies_for_peers') || !membership().members.has(from)) return undefined;
      return { ...repair.read(key), isHealthy: isHealthy() };
    },
    readLog: (index) => {
      try {
        const part = log.partFrom(index, logPartBytes);
        return isHealthy() ? part : { ...part, start: undefined };
      } catch (error) {
        onFatal(error);
        return undefined;
      }
    },
  };
}
