/** A leader waits for the running full backup. If an earlier leader uploads that backup, only the target shows its progress. */
import type { Clock } from '../../base/clock.ts';
import type { ListObjects } from '../../storage/backup/continuous/index.ts';
import type { BackupProgress } from '../../storage/index.ts';
import type { FullUploader } from './full-uploader.ts';
import { holdsFull } from './progress.ts';
import { TargetFullError } from './store-calls.ts';

export type RunningFull = NonNullable<BackupProgress['running']>;

export type WatchLimits = {
  /** Another node's upload may stall for as long as it has run, within these limits. */
  readonly stallMsMin: number;
  readonly stallMsMax: number;
};

type Deps = {
  readonly clock: Clock;
  readonly limits: WatchLimits;
  readonly isOwn: (id: string) => boolean;
  readonly uploader: () => FullUploader | undefined;
  readonly list: ListObjects;
  /** See `FullUploads.measure`. */
  readonly measure: (id: string, knownBytes: number) => Promise<number | undefined>;
};

export class FullWatch {
  readonly #deps: Deps;
  /** The other node's upload is given up unless it exceeds `bytes` by the monotonic time `until`. */
  #seen: { readonly id: string; readonly bytes: number; readonly until: number } | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Throws `BackupTargetError` while the target fails. */
  async check({ id, point, takenAtMs }: RunningFull): Promise<'running' | 'complete' | 'lost'> {
    const { clock, limits, isOwn, list, measure } = this.#deps;
    const isComplete = async (): Promise<boolean> =>
      holdsFull(await list({ kind: 'full', from: point.index, countMax: Infinity }), point);
    if (isOwn(id)) {
      const uploader = this.#deps.uploader();
      if (uploader?.id !== id) return 'running';
      if (uploader.hasEnded) return (await isComplete()) ? 'complete' : 'lost';
      // The uploader is about to end if the target is full.
      if (uploader.failure === undefined || uploader.failure instanceof TargetFullError)
        return 'running';
      throw uploader.failure;
    }
    const seen = this.#seen?.id === id ? this.#seen : undefined;
    // An outage of the store does not count against the other node.
    this.#seen = undefined;
    // In this order, because an upload's marker is removed after its archive has appeared.
    const bytes = await measure(id, seen?.bytes ?? 0);
    if (await isComplete()) return 'complete';
    if (bytes === undefined) return 'lost';
    const stallMs = Math.min(
      limits.stallMsMax,
      Math.max(limits.stallMsMin, clock.wall() - takenAtMs),
    );
    this.#seen = seen?.bytes === bytes ? seen : { id, bytes, until: clock.monotonic() + stallMs };
    return clock.monotonic() < this.#seen.until ? 'running' : 'lost';
  }
}
