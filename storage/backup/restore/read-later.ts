/** Reads what a history has after a restored point: the log, and a full backup wherever the log is missing or unreadable. */
import type { Entry } from '../../../raft/index.ts';
import type { AccessChanges, LaterAccess } from '../../index.ts';
import { BackupError, hasCode } from '../errors.ts';
import type { FullObject, LogObject, RepositoryObject } from '../repository.ts';
import { openSegments, sourceOfPlan, type SourceOptions } from './source.ts';

const keyCodes = ['INVALID_ARGUMENT', 'PERMISSION_DENIED'] as const;
/** These concern one object. A store that fails otherwise may work again, so the restore fails too. */
const damageCodes = ['CORRUPTION', 'NOT_FOUND', 'IO', 'NEWER_VERSION'] as const;
/** After a hole, so many unreadable segments are passed over. Without their key, all are unreadable. */
const skippedMax = 16;

type Follower = Pick<LaterAccess, 'follow' | 'jumpTo'>;
type Point = { readonly index: number; readonly time: number };

type LaterReading = {
  /** The log time up to which `access` has missed nothing. */
  readonly knownUntil: number;
  /** Why `access` may have missed something of what the history has. */
  readonly unknownReason?: string | undefined;
  /** `unknownReason` names an object that other keys or credentials could read. */
  readonly lacksKey?: boolean;
};

/** What a restore has withdrawn, and how sure that is. */
export type AccessReport = AccessChanges & Omit<LaterReading, 'lacksKey'>;

/** Returns the objects that tell of later commits. */
export function objectsAfter(
  objects: readonly RepositoryObject[],
  index: number,
): readonly (FullObject | LogObject)[] {
  return objects
    .filter((each) => each.kind !== 'gap')
    .filter(
      (each) => each.last.index > index && (each.kind === 'log' || each.database === undefined),
    );
}

export async function readLater(
  objects: readonly RepositoryObject[],
  from: Point,
  access: Follower,
  options: SourceOptions,
): Promise<LaterReading> {
  const later = objectsAfter(objects, from.index);
  const segments = later
    .filter((each) => each.kind === 'log')
    .toSorted((a, b) => a.first.index - b.first.index);
  const fulls = later
    .filter((each) => each.kind === 'full')
    .toSorted((a, b) => a.last.index - b.last.index);
  const reader = new LaterReader(from, access, options);
  await reader.readLog(runAfter(segments, reader.index));
  for (
    let full = takeNext(fulls, segments, reader.index);
    full !== undefined;
    full = takeNext(fulls, segments, reader.index)
  )
    if (await reader.readFull(full)) await reader.readLog(runAfter(segments, reader.index));
  const { time: knownUntil, failure, dropped } = reader;
  if (objectsAfter(later, reader.index).length === 0) return dropped ?? { knownUntil };
  // A revocation beyond a hole still holds.
  const unread = (all: readonly LogObject[]): readonly LogObject[] =>
    all.filter(({ last }) => last.index > reader.index);
  let rest = unread(segments);
  for (let skipped = 0; skipped < skippedMax && !(await reader.readLog(rest)); skipped += 1)
    rest = unread(rest).slice(1);
  return {
    knownUntil: dropped?.knownUntil ?? knownUntil,
    unknownReason: failure?.message ?? 'a part of the log is missing',
    lacksKey: hasCode(failure, ...keyCodes),
  };
}

/** Its calls return false if an object is unreadable. */
class LaterReader {
  /** Of the last entry that is known. */
  index: number;
  time: number;
  /** The first failure since the last full backup that was read. */
  failure: BackupError | undefined;
  dropped: LaterReading | undefined;
  readonly #access: Follower;
  readonly #options: SourceOptions;

  constructor({ index, time }: Point, access: Follower, options: SourceOptions) {
    this.index = index;
    this.time = time;
    this.#access = access;
    this.#options = options;
  }

  async readLog(segments: readonly LogObject[]): Promise<boolean> {
    const options = this.#options;
    options.onSize?.(segments.reduce((sum, { bytes }) => sum + bytes, 0));
    options.onSeek?.(0);
    try {
      for await (const { batches } of openSegments(segments, { ...options, onSize: undefined }))
        for await (const batch of batches) this.#follow(batch);
      return true;
    } catch (error) {
      return this.#onFailure(error);
    }
  }

  async readFull(full: FullObject): Promise<boolean> {
    try {
      const archive = await sourceOfPlan({ full, segments: [] }, this.#options).openFull();
      const [name] = await this.#access
        .jumpTo(archive.batches, archive.header.clusterVersion)
        .finally(async () => await archive.close());
      if (name !== undefined)
        this.dropped ??= {
          knownUntil: this.time,
          unknownReason: `no log shows what happened to the database "${name}" before its drop`,
        };
    } catch (error) {
      return this.#onFailure(error);
    }
    ({ index: this.index, time: this.time } = full.last);
    this.failure = undefined;
    return true;
  }

  #follow(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index <= this.index) continue;
      this.#access.follow(entry);
      this.index = entry.index;
      this.time = entry.stampedAt;
    }
  }

  #onFailure(error: unknown): false {
    if (!(error instanceof BackupError) || !hasCode(error, ...keyCodes, ...damageCodes))
      throw error;
    this.failure ??= error;
    return false;
  }
}

/** Returns the segments that continue the log after `index` without a hole. */
function runAfter(segments: readonly LogObject[], index: number): readonly LogObject[] {
  const run: LogObject[] = [];
  let end = index;
  for (const segment of segments) {
    if (segment.first.index > end + 1) break;
    if (segment.last.index <= end) continue;
    run.push(segment);
    end = segment.last.index;
  }
  return run;
}

/** Removes and returns the first full backup after `index` that a log continues, or else the newest. */
function takeNext(
  fulls: FullObject[],
  segments: readonly LogObject[],
  index: number,
): FullObject | undefined {
  const left = fulls.filter(({ last }) => last.index > index);
  const next = left.find(({ last }) => runAfter(segments, last.index).length > 0) ?? left.at(-1);
  if (next !== undefined) fulls.splice(fulls.indexOf(next), 1);
  return next;
}
