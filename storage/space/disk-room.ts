/**
 * Turns a full disk into a slow one (W-15): a write that finds no space waits for it. Nothing is acknowledged
 * meanwhile, reads go on, and the disk monitor raises the alarm that makes the leader refuse writes.
 *
 * Reads need a leader, which needs a little space for the log and the file `peers`. These writes, and all writes of a
 * start, may take it from the ballast. A start never waits: without ballast it fails.
 *
 * If the log itself has filled the disk, only checkpoints can free space, so they get the ballast and the margin (W-21).
 */
import type { Clock } from '../../base/clock.ts';
import { smallWriteBufferBytes } from '../../base/memory-budget.ts';
import { Wakeup } from '../../base/waits.ts';
import { Ballast, ballastFileBytes } from './disk-ballast.ts';
import type { DiskBudget } from './disk-budget.ts';
import { diskBudget } from './disk-budget.ts';
import type { Disk } from '../disk/disk.ts';
import { measureSpace } from '../disk/measure-space.ts';
import { isNoSpace } from '../disk/no-space.ts';
import { retryingDisk } from '../disk/retrying-disk.ts';
import { IoError } from '../errors.ts';
import { stateDirectory } from '../identity/identity.ts';

const mib = 1024 * 1024;
const pollMs = 250;
/**
 * LevelDB writes only while it has room to flush a small write buffer and a checkpoint, or this fraction of a small disk.
 * A larger write buffer adds to that.
 */
const smallMarginBytes = 32 * mib;
const marginFraction = 1 / 16;
/** What a running node may take: a small log segment, and the file `peers`. The rest is for the next start. */
const runningFilesMax = 3;
/** That, and the 4 MiB that a start adds to the log. */
const ballastBytesMin = 12 * mib;
/** A start also copies the last segment, and turns LevelDB's log into a table: a small write buffer and a checkpoint. */
const startTableBytes = 24 * mib;
const ballastFraction = 1 / 8;
/** A log fills the disk if it awaits checkpoints for this share of the reserve, which is more than any ballast. */
const awaitingReserveFraction = 1 / 2;

type Options = {
  readonly directory: string;
  readonly hasBallast: boolean;
  /** What the memory allows for LevelDB's write buffer. */
  readonly writeBufferBytesMax?: number;
};
type Deps = { readonly disk: Disk; readonly clock: Clock };

export class DiskRoom {
  /** Its operations wait for space. */
  readonly disk: Disk;
  /** Set by `measure` at the start, and then by the disk monitor. Read it at every use. */
  budget: DiskBudget = diskBudget(Infinity);
  /** Returns the size of the committed entries that await a checkpoint. Set by the node. */
  awaitingBytes: () => number = () => 0;
  readonly #directory: string;
  readonly #writeBufferBytesMax: number;
  readonly #deps: Deps;
  readonly #ballast: Ballast | undefined;
  readonly #listeners = new Set<() => void>();
  /** Each ends one wait early. */
  readonly #closing: Wakeup;
  #phase: 'starting' | 'running' | 'closed' = 'starting';
  #waitingCount = 0;
  /** Ballast files that the running node has taken since the ballast was last whole. */
  #takenCount = 0;
  #filling: Promise<void> | undefined;

  constructor(options: Options, deps: Deps) {
    this.#closing = new Wakeup(deps.clock);
    const { directory, hasBallast, writeBufferBytesMax = smallWriteBufferBytes } = options;
    const state = `${stateDirectory(directory)}/`;
    this.#directory = directory;
    this.#writeBufferBytesMax = writeBufferBytesMax;
    this.#deps = deps;
    this.#ballast = hasBallast ? new Ballast(directory, deps.disk) : undefined;
    this.disk = retryingDisk(deps.disk, (path, attempt) =>
      this.retry(attempt, { isUrgent: !path.startsWith(state) }),
    );
  }

  /** True while a write waits for space. */
  get isWaiting(): boolean {
    return this.#waitingCount > 0;
  }

  /** The size of LevelDB's write buffer, which the ballast and the margin must cover. Valid after `measure`. */
  get writeBufferBytes(): number {
    return Math.min(this.#writeBufferBytesMax, this.budget.writeBufferBytes);
  }

  /** The listener is called whenever a write finds no space, and repeatedly while one waits. */
  onShortage(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Sizes the budget for the volume. */
  async measure(): Promise<void> {
    const space = await measureSpace(this.#deps.disk, this.#directory);
    this.budget = diskBudget(space?.totalBytes ?? Infinity);
  }

  /** From now on, writes wait. */
  endStart(): void {
    if (this.#phase === 'starting') this.#phase = 'running';
  }

  /** Returns true for the error of a write that `close` kept from waiting. The next start repeats or drops it. */
  isAbandoned(error: unknown): boolean {
    return this.#phase === 'closed' && isNoSpace(error);
  }

  /** Repeats `attempt` while it fails for lack of space, up to `waitMsMax`. An urgent one may use ballast. */
  async retry<Result>(
    attempt: () => Promise<Result>,
    { isUrgent, waitMsMax = Infinity }: { readonly isUrgent: boolean; readonly waitMsMax?: number },
  ): Promise<Result> {
    let isCounted = false;
    try {
      for (let waitedMs = 0; ; waitedMs += pollMs) {
        try {
          return await attempt();
        } catch (error) {
          // Creating a directory includes a sync, which is never repeated (W-12).
          if (!isNoSpace(error) || (error instanceof IoError && error.isSync)) throw error;
          if (!isCounted) this.#waitingCount += 1;
          isCounted = true;
          for (const listener of this.#listeners) listener();
          if (await this.#takeBallast(isUrgent)) continue;
          if (this.#phase !== 'running' || waitedMs >= waitMsMax) throw error;
          await this.#closing.wait(pollMs);
        }
      }
    } finally {
      if (isCounted) this.#waitingCount -= 1;
    }
  }

  /** Returns true if LevelDB may write `bytes`. */
  async hasRoom(bytes: number): Promise<boolean> {
    const space = await measureSpace(this.#deps.disk, this.#directory);
    if (space === undefined) return true;
    const marginBytes = smallMarginBytes + this.#extraBufferBytes;
    return space.freeBytes >= bytes + Math.min(marginBytes, marginFraction * space.totalBytes);
  }

  /** Throws the error of a full disk unless LevelDB may write. For an attempt of `retry`. */
  async requireRoom(): Promise<void> {
    if (this.#phase === 'starting' || (await this.hasRoom(0))) return;
    const path = this.#directory;
    throw new IoError(`cannot write in ${path}: no space left on device`, {
      path,
      lacksSpace: true,
    });
  }

  /** Like `requireRoom`, for a write of the live state. */
  async requireRoomForCheckpoint(): Promise<void> {
    if (this.#phase === 'starting' || (await this.hasRoom(0))) return;
    if (!this.#isFilledByLog) return await this.requireRoom();
    // LevelDB recovers from a failed write only by a reopen, so the ballast goes before that write.
    while ((await this.#ballast?.release()) === true) if (await this.hasRoom(0)) return;
  }

  /** Grows the ballast, in the background and by at most `spareBytes`, to what a start with this log needs. */
  fillBallast(sizes: {
    readonly logBytes: number;
    readonly totalBytes: number;
    readonly spareBytes: number;
  }): void {
    const { logBytes, totalBytes } = sizes;
    let { spareBytes } = sizes;
    const mayAdd = (): boolean => {
      spareBytes -= ballastFileBytes;
      return spareBytes >= 0 && this.#phase === 'running' && !this.isWaiting;
    };
    this.#filling ??= this.#ballast
      ?.fill(Math.min(this.#ballastBytesFor(logBytes), ballastFraction * totalBytes), mayAdd)
      .then((isWhole) => {
        if (isWhole) this.#takenCount = 0;
        this.#filling = undefined;
      });
  }

  /** Shrinks the ballast to what a start with this log needs. LevelDB's own log must have been flushed. */
  async trimBallast(logBytes: number): Promise<void> {
    await this.#filling;
    await this.#ballast?.trim(this.#ballastBytesFor(logBytes));
  }

  /** Fails the writes that wait, so that the node can stop. Idempotent. */
  async close(): Promise<void> {
    this.#phase = 'closed';
    this.#closing.wake();
    await this.#filling;
  }

  get #isFilledByLog(): boolean {
    return this.awaitingBytes() > awaitingReserveFraction * this.budget.reserveBytes;
  }

  get #extraBufferBytes(): number {
    return Math.max(0, this.writeBufferBytes - smallWriteBufferBytes);
  }

  #ballastBytesFor(logBytes: number): number {
    const startBytes = Math.min(2 * logBytes, this.budget.fileBytes + startTableBytes);
    return ballastBytesMin + startBytes + Math.min(logBytes, this.#extraBufferBytes);
  }

  async #takeBallast(isUrgent: boolean): Promise<boolean> {
    if (this.#phase !== 'starting' && !this.#isFilledByLog) {
      if (!isUrgent || this.#takenCount >= runningFilesMax) return false;
      this.#takenCount += 1;
    }
    return (await this.#ballast?.release()) ?? false;
  }
}
