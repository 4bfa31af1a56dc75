/**
 * Computes the effects of each command, and keeps the parts of the state that are mirrored in memory. It must get the
 * commands in log order, and the caller must apply the effects of each before the next.
 */
import type { WallMs } from '../../base/brand.ts';
import { assertNever } from '../../base/invariant.ts';
import type { AtomicOutcome } from './atomic.ts';
import { databaseNotFound, executeAtomic, rejected } from './atomic.ts';
import { BackupRecord } from './backup/backup-record.ts';
import { Blobs } from './blobs/blobs.ts';
import type { Catalog } from './catalog/catalog.ts';
import type { ClusterVersion } from './cluster-version.ts';
import type { Effects, FindRecord, Writes } from './effects.ts';
import { joinWrites } from './effects.ts';
import { Expiries } from './expiry/expiries.ts';
import { executeLoad } from './load/load.ts';
import type { EncodedWrites } from './memtable/encoded-writes.ts';
import type { AtomicCommand, Command } from './model/command.ts';
import type { KeyText } from './model/keyspace.ts';
import { isUserDataKey, userDataPrefix } from './model/keyspace.ts';
import { formatVersionstamp, versionstampAt } from './model/versionstamp.ts';
import { withTimers } from './queue/queue-timers.ts';
import { executeQueueCommand } from './queue/queues.ts';
import type { DeletedRanges } from './ranges/deleted-ranges.ts';
import { isHidden } from './ranges/tombstone.ts';
import { commitSeparately } from './separate-commits.ts';
import type { SessionIndex } from './session/session-index.ts';
import type { ApplyPosition } from './session/sessions.ts';
import { Sessions } from './session/sessions.ts';

/** What is loaded from the engine on open. */
export type ExecutorState = {
  readonly version: ClusterVersion;
  readonly catalog: Catalog;
  readonly deletedRanges: DeletedRanges;
  readonly sessionIndex: SessionIndex;
  readonly expiringCount: number;
  readonly blobCount: number;
};

const tooManyRanges = rejected(
  'Too many deleted ranges are still being reclaimed; try again later',
);

export class Executor {
  readonly version: ClusterVersion;
  readonly catalog: Catalog;
  readonly deletedRanges: DeletedRanges;
  readonly sessions: Sessions;
  readonly expiries: Expiries;
  readonly blobs: Blobs;
  readonly backup: BackupRecord;
  readonly #find: FindRecord;
  readonly #findHead: FindRecord;
  readonly #separateWrites: EncodedWrites;

  /** `find` also returns hidden records. Separate commits go straight into `separateWrites`, before their effects. */
  constructor(
    state: ExecutorState,
    { find, findHead }: Record<'find' | 'findHead', FindRecord>,
    separateWrites: EncodedWrites,
  ) {
    this.version = state.version;
    this.catalog = state.catalog;
    this.deletedRanges = state.deletedRanges;
    this.sessions = new Sessions({ find, index: state.sessionIndex });
    this.expiries = new Expiries({ find: findHead, count: state.expiringCount });
    this.blobs = new Blobs({ find, count: state.blobCount });
    this.backup = new BackupRecord(find);
    this.#find = find;
    this.#findHead = findHead;
    this.#separateWrites = separateWrites;
  }

  /** Returns the record under a storage key, unless a range tombstone hides it. */
  readonly findVisible: FindRecord = (key) => {
    const record = this.#find(key);
    return record !== undefined && isHidden(this.deletedRanges.tombstones, key, record)
      ? undefined
      : record;
  };

  execute(command: Command, at: ApplyPosition): Effects {
    switch (command.kind) {
      case 'atomic': {
        const { session } = command;
        if (session === undefined) return this.#commit(command, at);
        return this.sessions.execute({ ...command, session }, at, () => this.#commit(command, at));
      }
      case 'openSession':
        return this.sessions.open(command, at);
      case 'closeSession':
        return this.sessions.close(command);
      case 'sweepSessions':
        return this.sessions.sweep(command.term, at);
      case 'raiseClusterVersion':
        return this.version.raise(command, at);
      case 'setBackup':
        return this.backup.set(command, at);
      case 'recordBackup':
        return this.backup.record(command, at);
      case 'expireEntries': {
        const { result, writes } = this.expiries.expire(command, at);
        const all = joinWrites(writes, this.blobs.track(writes.keys(), at.now));
        return this.#withoutHidden({ result, writes: all });
      }
      case 'reclaimRanges': {
        const { writes } = this.deletedRanges.reclaim(command, at, this.#findHead);
        return { result: undefined, writes: new Map(), unreported: this.#track(writes, at.now) };
      }
      case 'beginBlob':
      case 'writeBlob':
      case 'abortBlob':
        return this.blobs.execute(
          this.catalog.slots.resolve(command),
          at,
          this.catalog.isLive(command.database),
        );
      case 'removeBlobs':
        return this.blobs.removeDue(command, at);
      case 'settleMessages':
      case 'rejectMessages':
      case 'changeDeadLetters':
      case 'endQueueTimers': {
        const { slots } = this.catalog;
        const isLive = (slot: number): boolean => this.catalog.isLive(slots.ownerOf(slot));
        // The leader's dispatcher knows only slots, so its commands already name one.
        const resolved = 'term' in command ? command : slots.resolve(command);
        const { result, writes } = executeQueueCommand(resolved, at, {
          find: this.findVisible,
          isLive,
        });
        return { result, writes: this.#track(writes, at.now) };
      }
      case 'loadDatabase': {
        const { catalog, expiries, blobs } = this;
        return executeLoad(command, at, { catalog, expiries, blobs, find: this.#find });
      }
      case 'createDatabase':
      case 'dropDatabase':
      case 'replaceDatabase':
      case 'clearDatabase':
      case 'createToken':
      case 'revokeToken': {
        const stored = { clusterVersion: this.version.current, find: this.#find };
        const { result, writes } = this.catalog.execute(command, at, stored);
        return { result, writes: this.#track(withTimers(writes, this.#find), at.now) };
      }
      default:
        return assertNever(command);
    }
  }

  #commit(command: AtomicCommand, { index, now }: ApplyPosition): AtomicOutcome {
    if (!this.catalog.isLive(command.database)) return databaseNotFound;
    const resolved = this.catalog.slots.resolve(command);
    const versionstamp = versionstampAt(index);
    if (command.areSeparate === true) {
      commitSeparately(resolved, index, this.#separateWrites);
      return { result: { kind: 'committed', versionstamp }, writes: this.#trackSeparate(now) };
    }
    const { hasRawValues } = this.#separateWrites;
    const outcome = executeAtomic(resolved, { versionstamp, now, hasRawValues }, this.findVisible);
    const { result, deletedRanges, blobOwners } = outcome;
    if (deletedRanges === undefined)
      return { result, writes: this.#track(outcome.writes, now, blobOwners) };
    if (!this.deletedRanges.canAdd(deletedRanges.length)) return tooManyRanges;
    const tombstones = this.deletedRanges.add(deletedRanges, formatVersionstamp(versionstamp));
    return {
      result,
      writes: this.#track(joinWrites(outcome.writes, tombstones), now, blobOwners),
      deletedRanges,
    };
  }

  /** Returns `writes` and what follows from those to user keys, for the expiry index, blobs and tombstones. */
  #track(writes: Writes, now: WallMs, blobOwners?: ReadonlyMap<KeyText, number>): Writes {
    const tracked = joinWrites(
      this.expiries.track(writes),
      this.blobs.track(writes.keys(), now, blobOwners),
    );
    if (this.deletedRanges.tombstones.length === 0) return tracked;
    const sets = [...writes.keys()].filter((key) => writes.get(key) !== undefined);
    return joinWrites(tracked, this.deletedRanges.trackSets(sets));
  }

  /** Like `#track`. It counts deletions as sets, which only makes scans skip less. */
  #trackSeparate(now: WallMs): Writes {
    const { keys } = this.#separateWrites;
    const tracked = joinWrites(this.expiries.trackNonExpiring(keys), this.blobs.track(keys, now));
    if (this.deletedRanges.tombstones.length === 0) return tracked;
    return joinWrites(tracked, this.deletedRanges.trackSets(keys));
  }

  /** Clients already know that a hidden record is gone, and never saw a staged one, so neither expiration is reported. */
  #withoutHidden(effects: Effects): Effects {
    const staged = [...this.catalog.staged.keys()].map((database) => userDataPrefix(database));
    if (this.deletedRanges.tombstones.length + staged.length === 0) return effects;
    const isReported = ([key]: readonly [KeyText, unknown]): boolean =>
      !isUserDataKey(key) ||
      (!isHidden(this.deletedRanges.tombstones, key, this.#findHead(key) ?? '') &&
        !staged.some((prefix) => key.startsWith(prefix)));
    const all = [...effects.writes];
    return {
      result: effects.result,
      writes: new Map(all.filter((write) => isReported(write))),
      unreported: new Map(all.filter((write) => !isReported(write))),
    };
  }
}
