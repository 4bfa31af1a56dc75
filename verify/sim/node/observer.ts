/** Adapts a `NodeProbe`, which sees all hosts, to the observer port of one node. */
import { asLogIndex } from '../../../base/brand.ts';
import type { NodeObserver } from '../../../node/index.ts';
import type { LogStore, LogWrite } from '../../../raft/index.ts';
import type { OpenStores } from '../../../storage/index.ts';
import type { Host } from '../world/host.ts';
import type { NodeProbe } from './probe.ts';

export function observerFor(
  host: Host,
  probe: NodeProbe,
): Omit<NodeObserver, 'onPeerStarts' | 'onRepair'> {
  return {
    wrapLog: (log) => observedLog(log, host, probe),
    onStarted: ({ log, stateMachine }, raft) =>
      probe.onStarted(host, {
        log: {
          firstIndex: log.firstIndex,
          base: log.base,
          lastIndex: log.lastIndex,
          termAt: (index) => log.termAt(asLogIndex(index)),
          hardState: log.stored.hardState,
        },
        lastApplied: stateMachine.lastApplied,
        status: () => raft.status(),
      }),
    onReceived: (envelopes) => {
      for (const envelope of envelopes) probe.onReceived(host, envelope);
    },
    onApplied: (entries, results) => probe.onApplied(host, entries, results),
    onSnapshotInstalled: (lastApplied) => probe.onSnapshotInstalled(host, lastApplied),
    onDelivery: (delivery, lastApplied) => probe.onDelivered(host, delivery, lastApplied),
  };
}

/** Reports each log write when it is issued and when it completes. */
function observedLog(wal: OpenStores['log'], host: Host, probe: NodeProbe): LogStore {
  return {
    stored: wal.stored,
    get base() {
      return wal.base;
    },
    get syncedAt() {
      return wal.syncedAt;
    },
    get sizeBytes() {
      return wal.sizeBytes;
    },
    get firstIndex() {
      return wal.firstIndex;
    },
    get lastIndex() {
      return wal.lastIndex;
    },
    termAt: (index) => wal.termAt(index),
    bytesBetween: (after, last) => wal.bytesBetween(after, last),
    entries: (range) => wal.entries(range),
    append: async (write: LogWrite) => {
      probe.onWriteIssued(host, write);
      await wal.append(write);
      if (host.isAlive) probe.onWriteDone(host, write);
    },
    compact: async (to) => {
      probe.onCompacting(host, to.index);
      await wal.compact(to);
    },
    rebase: async (to) => {
      await wal.rebase(to);
      if (host.isAlive) probe.onRebased(host, to.last);
    },
    close: async () => {
      await wal.close();
    },
  };
}
