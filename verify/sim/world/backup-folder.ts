/** The objects of one history of one Raft group in the simulated backup store. They may meet a quota, or get lost. */
import { invariant } from '../../../base/invariant.ts';
import type { Random } from '../../../base/random.ts';
import type { Entry } from '../../../raft/index.ts';
import type {
  Listing,
  LogSegment,
  StoredObject,
} from '../../../storage/backup/continuous/index.ts';
import { BackupError, parseName } from '../../../storage/backup/index.ts';
import { chance, pick } from '../seeded-random.ts';
import type { Host } from './host.ts';
import type { SimState } from './kept-backups.ts';

export type SimObject = StoredObject & {
  readonly kind: Listing['kind'];
  readonly segment?: LogSegment;
  /** Absent from a full backup that was never readable. */
  readonly state?: SimState | undefined;
  /** Only of an uploaded full backup: the names of its pieces. */
  readonly pieces?: readonly string[];
};

export type StoreWatcher = {
  readonly onPut: (object: SimObject) => void;
  readonly onFlaw: (uploadId: string | undefined, message: string) => void;
  /** Called before the object, or one of its pieces, is removed. */
  readonly onRemove: (object: SimObject, by: Host) => void;
};

export class BackupFolder {
  readonly objects = new Map<string, SimObject>();
  /** Every object that the folder has received, including removed ones. */
  readonly received: SimObject[] = [];
  /** The objects that were lost, wholly or in part. */
  readonly lost: SimObject[] = [];
  /** The markers, pieces and indexes of resumable full backups. */
  readonly uploaded = new Map<string, Buffer>();
  quotaBytes = Infinity;
  watcher: StoreWatcher | undefined;

  /** The objects that a restore can read. */
  get whole(): readonly SimObject[] {
    return [...this.objects.values()].filter((object) => this.isWhole(object));
  }

  /** True if there is a piece without an index. */
  get hasUnfinished(): boolean {
    return [...this.uploaded.keys()].some((name) => {
      const index = indexOfPiece(name);
      return index !== undefined && !this.uploaded.has(index);
    });
  }

  get usedBytes(): number {
    let bytes = 0;
    for (const { length } of this.uploaded.values()) bytes += length;
    for (const object of this.objects.values()) bytes += object.bytes ?? 0;
    return bytes;
  }

  get freeBytes(): number {
    return this.quotaBytes === Infinity ? Infinity : this.quotaBytes - this.usedBytes;
  }

  /** About the size of the newest full backup. */
  get fullBytes(): number {
    const { bytes = 0, pieces = [] } = this.whole.findLast(({ kind }) => kind === 'full') ?? {};
    return pieces.reduce((sum, name) => sum + (this.uploaded.get(name)?.length ?? 0), bytes);
  }

  isWhole({ kind, state, pieces = [] }: SimObject): boolean {
    return (
      kind !== 'full' || (state !== undefined && pieces.every((name) => this.uploaded.has(name)))
    );
  }

  hasLostPartOf(name: string): boolean {
    return this.lost.some((object) => object.name === name);
  }

  list({ kind, from, countMax }: Listing): readonly SimObject[] {
    return [...this.objects.values()]
      .filter((object) => object.kind === kind && object.first >= from)
      .toSorted((a, b) => a.first - b.first || a.last.index - b.last.index)
      .slice(0, countMax);
  }

  /** At its quota, the store refuses even an empty object. */
  admit(bytes: number): void {
    if (Math.max(1, bytes) > this.freeBytes)
      throw new BackupError('DISK_FULL', 'the store has reached its quota');
  }

  put(described: Omit<SimObject, 'name'>): void {
    const { kind, first, last, segment, state } = described;
    const bytes = (state?.records ?? []).reduce(
      (sum, [key, record]) => sum + key.length + record.length,
      sizeOfEntries(segment?.entries ?? []),
    );
    this.admit(bytes);
    this.#add({ ...described, bytes, name: `${kind} ${first}-${last.index}` });
  }

  /** The index `name` has appeared among the uploaded objects. */
  putUploaded(name: string, state: SimState | undefined): void {
    const found = parseName(name);
    invariant(found?.kind === 'full', 'only full backups are uploaded');
    const { index, time: timeMs } = found.last;
    const pieces = [...this.uploaded.keys()].filter((each) => indexOfPiece(each) === name);
    const point = { first: index, last: { index, timeMs }, savedAtMs: found.savedAt };
    const object = { kind: 'full', name, ...point, state, pieces } as const;
    if (state === undefined) this.objects.set(name, object);
    else this.#add(object);
  }

  remove(name: string, by: Host): void {
    const object = this.objects.get(indexOfPiece(name) ?? name);
    if (object !== undefined) this.watcher?.onRemove(object, by);
    this.objects.delete(name);
    this.uploaded.delete(name);
  }

  /** Loses a segment, a full backup or a piece, and returns its name. `isNewest` spares what precedes the newest full backup. */
  lose(random: Random, isNewest: boolean): string | undefined {
    const fulls = this.list({ kind: 'full', from: 0, countMax: Infinity });
    const from = isNewest ? (fulls.at(-1)?.first ?? 0) : 0;
    const kind = chance(random, 0.75) ? 'full' : 'log';
    const objects = this.list({ kind, from, countMax: Infinity });
    if (objects.length === 0) return undefined;
    const object = pick(random, objects);
    const { pieces = [] } = object;
    const name = pieces.length > 0 && chance(random, 0.8) ? pick(random, pieces) : object.name;
    this.lost.push(object);
    this.objects.delete(name);
    this.uploaded.delete(name);
    return name;
  }

  #add(object: SimObject): void {
    this.objects.set(object.name, object);
    this.received.push(object);
    this.watcher?.onPut(object);
  }
}

export function sizeOfEntries(entries: readonly Entry[]): number {
  return entries.reduce((sum, { command }) => sum + command.length, 0);
}

function indexOfPiece(name: string): string | undefined {
  const [, folder, file] = /^(.*\/)0-pieces\/([^/]+)\//.exec(name) ?? [];
  return folder === undefined ? undefined : `${folder}${file ?? ''}`;
}
