import type { KvStateMachine, ReadView } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';

/** Exposes the reads of a state machine. `wrapView` lets the node schedule the scans of its views. */
export function readsOf(
  machine: KvStateMachine,
  wrapView: (view: ReadView, user: string | undefined) => ReadView = (view) => view,
): KvReads {
  const view = (user: string | undefined): ReadView => wrapView(machine.openView(), user);
  return {
    get appliedIndex() {
      return machine.lastApplied;
    },
    get clusterVersion() {
      return machine.clusterVersion;
    },
    get now() {
      return machine.now;
    },
    mustAwaitReclaim: (database, isUser) => machine.mustAwaitReclaim(database, isUser),
    get hasDeadlines() {
      return machine.expiringCount > 0;
    },
    isLive: (database) => database === 0 || machine.catalog.find(database) !== undefined,
    get directory() {
      return machine.catalog.directory;
    },
    serves: (database) => machine.catalog.directory.serves(database),
    offsetOf: (database) => machine.catalog.slots.offsetOf(database),
    quotaOf: (database) => machine.usage.quotaOf(database),
    attempt: (read, discard) => machine.attempt(read, discard),
    get: (database, key) => machine.get(database, key),
    hasIdempotencyKey: (database, key, request) =>
      machine.hasIdempotencyKey(database, key, request),
    findBlob: (database, key) => machine.findBlob(database, key),
    readBlobChunk: (database, blob, chunk) => machine.readBlobChunk(database, blob, chunk),
    findList: (range, limit) => machine.findList(range, limit),
    indexOfKey: (database, key) => machine.indexOfKey(database, key),
    indexOfRange: (range) => machine.indexOfRange(range),
    findSkippedIndex: (range) => machine.findSkippedIndex(range),
    linksOf: (database, keys) => machine.linksOf(database, keys),
    view,
    viewFor: (_, user) => view(user),
    indexProgress: () => machine.indexProgress,
    trackedRanges: () => machine.trackedRanges,
    touchesOf: (entry) => machine.touchesOf(entry),
  };
}
