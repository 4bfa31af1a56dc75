/**
 * Removes what a repository no longer needs: abandoned uploads, and everything before the newest intact full backup that
 * is at least `keepMs` old. The newest `keepMs / everyMs` full backups stay, however old they seem. Retention only lists,
 * reads and deletes, so it also works on a store that is full.
 */
import { BackupTargetError } from '../../api/index.ts';
import { Backoff } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type {
  FoundUpload,
  ListObjects,
  StoredObject,
} from '../../storage/backup/continuous/index.ts';
import type { ProgressRecorder } from './progress-recorder.ts';
import { holdsFull } from './progress.ts';
import type { SteadyClock } from './steady-clock.ts';
import type { CallRepository } from './store-calls.ts';
import type { StoredFulls } from './stored-fulls.ts';

/** The longest time between two rounds. */
const roundMsMax = 3_600_000;
/** A jump of the wall clock counts once it has lasted this long, or for `keepMs`. */
const jumpMsMax = 86_400_000;
/** Objects of a kind that are listed at a time. */
const batchMax = 1000;
/** After so many failed deletes in a row, the rest of their batch waits for the next round. */
const failuresMax = 8;

type Dated = Pick<StoredObject, 'last' | 'savedAtMs'>;

type Deps = {
  readonly everyMs: number;
  readonly keepMs: number;
  readonly limits: { readonly intervalMs: number };
  readonly clock: Clock;
  readonly steadyClock: SteadyClock;
  readonly recorder: ProgressRecorder;
  readonly fulls: StoredFulls;
  readonly call: CallRepository;
  readonly list: ListObjects;
  readonly isAbandoned: (id: string, index: number) => boolean;
  readonly lacksSpace: () => boolean;
  /** A full backup is gone. */
  readonly onFreed: () => void;
};

export class Retention {
  readonly #deps: Deps;
  readonly #restMs: number;
  readonly #jumpMs: number;
  readonly #backoff: Backoff;
  /** The monotonic time of the next round. */
  #roundAt = 0;
  /** The first failed delete of the last round. */
  #failure: BackupTargetError | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#restMs = Math.min(deps.keepMs, roundMsMax);
    this.#jumpMs = Math.min(deps.keepMs, jumpMsMax);
    this.#backoff = new Backoff({ first: deps.limits.intervalMs, max: this.#restMs });
  }

  /** The next step runs a round. */
  wake(): void {
    this.#roundAt = 0;
  }

  /** Throws `BackupTargetError` until a round has removed all that it should. */
  async step(): Promise<'again' | 'rest'> {
    const { clock, steadyClock } = this.#deps;
    const nowMs = steadyClock.read(this.#jumpMs);
    if (clock.monotonic() >= this.#roundAt) {
      this.#roundAt = Infinity;
      const hadFailed = this.#failure !== undefined;
      this.#failure = undefined;
      let restMs = 0;
      try {
        await this.#round(nowMs, hadFailed);
        restMs = this.#nextRestMs();
      } finally {
        this.#roundAt = Math.min(this.#roundAt, clock.monotonic() + restMs);
      }
    }
    if (this.#failure !== undefined) throw this.#failure;
    return clock.monotonic() >= this.#roundAt ? 'again' : 'rest';
  }

  #nextRestMs(): number {
    if (this.#failure !== undefined) return this.#backoff.next();
    this.#backoff.reset();
    return this.#restMs;
  }

  async #round(nowMs: number, hadFailed: boolean): Promise<void> {
    const { call, list, recorder, isAbandoned, lacksSpace, keepMs, steadyClock } = this.#deps;
    const { full } = recorder.progress;
    const fulls = await list({ kind: 'full', from: 0, countMax: Infinity });
    const safeMs = this.#findTimeBeforeJump(fulls);
    const sinceMs = (fulls.length > 0 ? steadyClock.rewindAtStart(nowMs, safeMs) : nowMs) - keepMs;
    // A backup's age counts from its log time, which a clock that is behind cannot set back. But after a clock was far
    // ahead, log time stays in the future, and no backup would ever expire. Such a backup counts from when it was saved.
    const futureMs = this.#deps.clock.wall() + this.#jumpMs;
    const isOld = ({ last: { timeMs }, savedAtMs = timeMs }: Dated): boolean =>
      (timeMs > futureMs ? savedAtMs : timeMs) <= sinceMs;
    const isWaste = (upload: FoundUpload): boolean =>
      isAbandoned(upload.id, upload.last.index) &&
      (upload.isMarked || isOld(upload) || lacksSpace());
    await this.#try(async () => {
      await call(
        async ({ uploads }, signal, onProgress) =>
          await uploads?.removeAbandoned(isWaste, { signal, onProgress }),
      );
    });
    // A target that lacks the cluster's newest backup may be another file system at the same path. Its backups must stay.
    const own = holdsFull(fulls, full)
      ? fulls.filter(({ last }) => last.index <= (full?.index ?? 0))
      : [];
    const base = await this.#findBase(this.#withoutNewest(own).filter(isOld), own[0]);
    // A full backup that the store fails to delete would be left without its log, so the log waits for one more round.
    // The log does not wait longer, or one such backup would fill the store.
    const isClear = await this.#removeAll(own.filter(({ last }) => last.index < base));
    if (lacksSpace()) await this.#removeIncomplete(fulls);
    if (base > 0 && (isClear || hadFailed))
      for (const kind of ['log', 'gap'] as const) await this.#removeUpTo(kind, base);
    const { gaps, hasUnstoredGap } = recorder.progress;
    const recent = gaps.filter(({ until }) => until === undefined || until.timeMs > sinceMs);
    if (!hasUnstoredGap && recent.length < gaps.length) recorder.update({ gaps: recent });
  }

  /**
   * Returns the backups that may become the oldest. Under a clock that stays ahead all backups look old, and all but one
   * would be deleted, so the newest are kept by their number. In a full store only the age counts, or the log would stall.
   */
  #withoutNewest(fulls: readonly StoredObject[]): readonly StoredObject[] {
    const { keepMs, everyMs, lacksSpace } = this.#deps;
    const laterMin = lacksSpace() ? 0 : Math.floor(keepMs / everyMs);
    return fulls.slice(0, Math.max(1, fulls.length - laterMin));
  }

  /**
   * Returns when the last backup before a recent hole in the series was saved, or Infinity without a hole. The hole may be a
   * jump of the clock, which makes the earlier backups look older than they are. An idle time looks the same.
   */
  #findTimeBeforeJump(fulls: readonly StoredObject[]): number {
    const { clock, everyMs } = this.#deps;
    const settledMs = clock.wall() - jumpMsMax;
    const times = fulls.map(({ last, savedAtMs = last.timeMs }) => savedAtMs);
    const lastMs = times.findLast((timeMs) => timeMs <= settledMs) ?? Infinity;
    return lastMs < settledMs - everyMs ? lastMs : Infinity;
  }

  /** Returns the index of the newest intact backup, or 0. The first backup is not checked, because nothing before it would be deleted. */
  async #findBase(old: readonly StoredObject[], first: StoredObject | undefined): Promise<number> {
    for (const full of old.toReversed())
      if (full === first || (await this.#deps.fulls.isIntact(full))) return full.last.index;
    return 0;
  }

  /** Someone may bring a lost piece back, so the other pieces stay until their space is needed. */
  async #removeIncomplete(fulls: readonly StoredObject[]): Promise<void> {
    for (const full of fulls)
      if (await this.#deps.fulls.isStillIncomplete(full)) await this.#removeAll([full]);
  }

  async #removeUpTo(kind: 'log' | 'gap', base: number): Promise<void> {
    for (let from = 0; from <= base;) {
      const batch = await this.#deps.list({ kind, from, countMax: batchMax });
      await this.#removeAll(batch.filter(({ last }) => last.index <= base));
      if (batch.length < batchMax) return;
      from = Math.max(from + 1, batch.at(-1)?.first ?? 0);
    }
  }

  /** Returns false if an object stays. */
  async #removeAll(objects: readonly StoredObject[]): Promise<boolean> {
    const { call, fulls, onFreed } = this.#deps;
    let [isClear, failures] = [true, 0];
    for (const { name, savedAtMs } of objects) {
      const isRemoved = await this.#try(async () => {
        await call(async (repository, ...how) => await repository.remove(name, ...how));
        fulls.forget(name);
        if (savedAtMs !== undefined) onFreed();
      });
      isClear &&= isRemoved;
      failures = isRemoved ? 0 : failures + 1;
      if (failures >= failuresMax) break;
    }
    return isClear;
  }

  async #try(remove: () => Promise<void>): Promise<boolean> {
    try {
      await remove();
      return true;
    } catch (error) {
      if (!(error instanceof BackupTargetError)) throw error;
      this.#failure ??= error;
      return false;
    }
  }
}
