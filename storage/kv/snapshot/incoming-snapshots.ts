/** Holds the one snapshot that a node stages (S-10), through restarts, until it is installed or of no more use (S-5). */
import type { LogIndex } from '../../../base/brand.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { snapshotPauseMsMax } from '../../../raft/index.ts';
import type { SnapshotMeta } from '../../../raft/index.ts';
import { FileSnapshotSink } from './files/file-sink.ts';
import { isSnapshotId } from './snapshot-format.ts';
import { StagedSnapshotSink } from './snapshot-sink.ts';
import type { SinkDeps, StagedSnapshot, StagingSink } from './staging-sink.ts';

const checkMs = 60_000;

type Deps = SinkDeps & {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly lastApplied: () => LogIndex;
};

export class IncomingSnapshots {
  readonly #deps: Deps;
  #sink: StagingSink | undefined;
  /** What the previous process left, until an offer is accepted. */
  #leftover: StagedSnapshot | undefined;
  #timer: Timer | undefined;
  /** Never rejects. */
  #clearing: Promise<void> | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Undefined also if the log has overtaken the snapshot. */
  get staged(): StagedSnapshot | undefined {
    const sink = this.#sink;
    const staged =
      sink?.isUsable === true || sink?.isInstalling === true ? sink.staged : this.#leftover;
    return (staged?.index ?? Infinity) > this.#deps.lastApplied() ? staged : undefined;
  }

  /** The part of the staged snapshot that has yet to arrive, or 0 if its size is unknown. */
  get awaitedBytes(): number {
    const { staged } = this;
    return staged?.totalBytes === undefined ? 0 : staged.totalBytes - staged.receivedBytes;
  }

  /** Records are the smaller form of a snapshot, and are sent only if the log cannot help. */
  get isReceivingRecords(): boolean {
    const sink = this.#sink;
    return sink?.isUsable === true && sink.meta.isFiles !== true && this.staged !== undefined;
  }

  async findLeftover(): Promise<void> {
    const id = (await this.#deps.directory.listStaged?.())?.find(isSnapshotId);
    if (id === undefined) return;
    const unknown = { id, receivedBytes: 0, isComplete: false };
    this.#leftover = (await FileSnapshotSink.describe(id, this.#deps)) ?? unknown;
    this.#watch(0);
  }

  async receive(meta: SnapshotMeta): Promise<StagingSink> {
    this.#timer?.cancel();
    await this.#clearing;
    try {
      const before = this.#sink;
      if (before?.isUsable === true && isSameSnapshot(before.meta, meta)) return before;
      await before?.discard();
      const form = meta.isFiles === true ? FileSnapshotSink : StagedSnapshotSink;
      this.#sink = await form.open(meta, this.#deps);
      return this.#sink;
    } finally {
      this.#leftover = undefined;
      this.#watch(0);
    }
  }

  /** A leader whose transfer of files failed may send the log instead (S-17). */
  discardOvertaken(): void {
    const sink = this.#sink;
    if (sink?.meta.isFiles === true && sink.isUsable && this.staged === undefined)
      sink.discard().catch(this.#warn);
  }

  /** Keeps the staged chunks for the next start. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#clearing;
    await this.#sink?.stop();
  }

  #watch(idleMs: number): void {
    const { clock, room, lastApplied } = this.#deps;
    const appliedBefore = lastApplied();
    const stepsBefore = this.#sink?.stepCount;
    this.#timer?.cancel();
    this.#timer = clock.after(checkMs, () => {
      const sink = this.#sink;
      // The leader may have turned to the log (S-17), whose entries need the space.
      const isInTheWay =
        this.#leftover === undefined
          ? sink?.meta.isFiles === true && room?.isWaiting === true
          : room?.budget.pressure === 'full';
      // The index of leftover records is unknown. A node that still applies entries after its replay does not need them.
      const isOvertaken =
        this.staged === undefined ||
        (this.staged.index === undefined && idleMs > 0 && lastApplied() > appliedBefore);
      if (sink !== undefined && (sink.isBusy || sink.stepCount !== stepsBefore)) this.#watch(0);
      else if (isOvertaken || isInTheWay || idleMs + checkMs >= snapshotPauseMsMax)
        this.#clearing = this.#clear().catch(this.#warn);
      else this.#watch(idleMs + checkMs);
    });
  }

  async #clear(): Promise<void> {
    const sink = this.#sink;
    this.#sink = undefined;
    this.#leftover = undefined;
    await (sink?.discard() ?? this.#deps.directory.clearStaged());
  }

  /** The next snapshot or start tries again. */
  readonly #warn = (error: unknown): void => {
    this.#deps.logger.warn({ err: error }, 'could not remove a partly received snapshot');
  };
}

function isSameSnapshot(a: SnapshotMeta, b: SnapshotMeta): boolean {
  return a.id === b.id && a.last.index === b.last.index && a.last.term === b.last.term;
}
