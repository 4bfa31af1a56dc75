/**
 * The names of a repository's objects. They carry indexes and times, so a listing tells what can be restored.
 *
 *     CLUSTER/full/INDEX-TIME-SAVED[-continuous|@DATABASE].kvbackup[.age]
 *     CLUSTER/log/FIRST-LAST-FIRSTTIME-LASTTIME.kvlog[.age]
 *     CLUSTER/gap/FIRST-LAST-FIRSTTIME-LASTTIME
 *     CLUSTER/watermark/INDEX-TIME
 *     CLUSTER/watermark/stopped
 *     CLUSTER/history/NUMBER-SINCE
 *     CLUSTER/group/ROOT-NUMBER-NAME
 *     CLUSTER/unfinished/ID~NAME
 *
 * From the second history on, the folders are `full-NUMBER`, `log-NUMBER` and so on.
 */
import { basename, resolve } from 'node:path';
import { asLogIndex, asWallMs, isClusterId, isCount } from '../../base/brand.ts';
import type { ClusterId, WallMs } from '../../base/brand.ts';
import { checkCompleteness } from './completeness.ts';
import { damaged, hasCode } from './errors.ts';
import type { GroupLabel } from './format/group-header.ts';
import type { ArchiveHeader, LogPoint } from './format/header.ts';
import type { ObjectReader, Store, StoredObject } from './stores/store.ts';
import { only } from './format/byte-reader.ts';
import { parsePiece } from './uploads/pieces.ts';
import { parseMarker } from './uploads/upload.ts';

/** So many indexes are checked at a time, because a store's latency would set the pace. */
const checksMax = 8;
const stopName = 'stopped';

/** `history` is absent for the first. */
type Place = { readonly clusterId: ClusterId; readonly history?: number | undefined };
type Described = Place & {
  readonly last: LogPoint;
  /** From a watermark: no data changed between `last` and this time. */
  readonly currentUntil?: WallMs;
};

/** An empty object, which records that a history began. Backups that were saved up to `since` are of earlier ones. */
export type HistoryStart = {
  readonly clusterId: ClusterId;
  readonly history: number;
  readonly since: number;
};

export type Repository = {
  /** The store in which the objects have their names. */
  readonly store: ObjectReader;
  readonly objects: readonly RepositoryObject[];
  readonly starts: readonly HistoryStart[];
  /** By cluster id, for the folders that belong to a cluster of several groups. */
  readonly groups: ReadonlyMap<string, GroupLabel>;
  /** The names of the full backups that are being stored or removed, or were abandoned. */
  readonly unfinished?: readonly string[];
  /** The time of the last watermark, by its folder. A backup that was stopped has none. */
  readonly heartbeats?: ReadonlyMap<string, number>;
};

type FullName = Described & {
  readonly kind: 'full';
  readonly savedAt: WallMs;
  /** Undefined for a backup of the whole cluster. */
  readonly database: string | undefined;
  /** Continuous backup took it, and will remove it. */
  readonly isContinuous: boolean;
  readonly isEncrypted: boolean;
};
type LogName = Described & {
  readonly kind: 'log';
  readonly first: LogPoint;
  readonly isEncrypted: boolean;
};
/** An empty object, which records that these entries could not be shipped. */
type GapName = Described & { readonly kind: 'gap'; readonly first: LogPoint };

export type FullObject = FullName &
  StoredObject & {
    /** It restores nothing. It stays in a listing, so that an older backup cannot pass for the newest. */
    readonly lacksPieces?: true;
  };
export type LogObject = LogName & StoredObject;
export type RepositoryObject = FullObject | LogObject | (GapName & StoredObject);

export function folderOf(
  { clusterId, history }: Place,
  kind: RepositoryObject['kind'] | 'watermark',
): string {
  return `${clusterId}/${kind}${history === undefined ? '' : `-${history}`}/`;
}

/** An empty object, which records that no data changed from the entry `index` until `time`. */
export function nameOfWatermark(place: Place, { index, time }: LogPoint): string {
  return `${watermarkStem(place, index)}-${timeText(time)}`;
}

/** An empty object, which records that continuous backup was turned off, or moved to another target. */
export function nameOfStop(place: Place): string {
  return folderOf(place, 'watermark') + stopName;
}

function watermarkStem(place: Place, index: number): string {
  return folderOf(place, 'watermark') + indexText(index);
}

export function nameOfStart({ clusterId, history, since }: HistoryStart): string {
  return `${clusterId}/history/${history}-${timeText(since)}`;
}

export function parseStart(name: string): HistoryStart | undefined {
  const [, clusterId = '', history, time] =
    /^(\w+)\/history\/([1-9]\d{0,8})-(.+)$/.exec(name) ?? [];
  const since = parseTime(time);
  return isClusterId(clusterId) && since !== undefined
    ? { clusterId, history: Number(history), since }
    : undefined;
}

/** Stores the empty object that says which group a folder belongs to. */
export async function putLabel(
  store: Store,
  clusterId: ClusterId,
  { rootId, number, name }: GroupLabel,
  signal: AbortSignal,
): Promise<void> {
  await store.put(`${clusterId}/group/${rootId}-${number}-${name}`, only(new Uint8Array()), signal);
}

function parseLabels(object: string): readonly (readonly [string, GroupLabel])[] {
  const [, clusterId = '', rootId = '', number, name = ''] =
    /^(\w+)\/group\/(\w+)-(\d{1,4})-([a-z0-9-]+)$/.exec(object) ?? [];
  if (!isClusterId(clusterId) || !isClusterId(rootId)) return [];
  // The first group may have stored nothing since the second was added.
  return [
    [rootId, { rootId, number: 0, name: 'g1' }],
    [clusterId, { rootId, number: Number(number), name }],
  ];
}

export function nameOfArchive(
  header: ArchiveHeader,
  isEncrypted: boolean,
  isContinuous = false,
): string {
  const suffix = isEncrypted ? '.age' : '';
  if (header.kind === 'log') return `${folderOf(header, 'log')}${rangeText(header)}.kvlog${suffix}`;
  const { mark, savedAt, database } = header;
  const point = [indexText(mark.index), timeText(mark.now), timeText(savedAt)].join('-');
  const scope = database ? `@${database.name}` : '';
  return `${folderOf(header, 'full')}${point}${isContinuous ? '-continuous' : scope}.kvbackup${suffix}`;
}

/** Returns true if an archive with this header may have this name. */
export function isNameOf(name: string, header: ArchiveHeader, isEncrypted: boolean): boolean {
  const isContinuous = isContinuousFull(parseName(name));
  if (isContinuous && header.kind === 'full' && header.database !== undefined) return false;
  return nameOfArchive(header, isEncrypted, isContinuous) === name;
}

export function isContinuousFull(object: FullName | LogName | GapName | undefined): boolean {
  return object?.kind === 'full' && object.isContinuous;
}

export function lacksPieces(object: RepositoryObject): boolean {
  return object.kind === 'full' && object.lacksPieces === true;
}

/** Throws `CORRUPTION` for a full backup that lacks a piece. */
export function requirePieces(store: ObjectReader, object: RepositoryObject): void {
  if (lacksPieces(object))
    throw damaged(store.locate(object.name), 'a piece is missing or has another size');
}

export function nameOfGap(gap: Omit<GapName, 'kind'>): string {
  return `${folderOf(gap, 'gap')}${rangeText(gap)}`;
}

/** Lists a repository, or one cluster's folder of it. Sorts by name, and skips other names than ours. */
export async function readRepository(store: Store): Promise<Repository> {
  const whole = await readNames(store, '');
  const folder = basename(resolve(store.locate('')));
  if (whole.objects.length > 0 || !isClusterId(folder)) return whole;
  const inner = (name: string): string => name.slice(folder.length + 1);
  const reader: ObjectReader = {
    locate: (name) => store.locate(inner(name)),
    get: (name, ...how) => store.get(inner(name), ...how),
  };
  return { ...(await readNames(store, `${folder}/`)), store: reader };
}

export async function listRepository(store: Store): Promise<readonly RepositoryObject[]> {
  return (await readNames(store, '')).objects;
}

async function readNames(store: Store, prefix: string): Promise<Repository> {
  const listed: RepositoryObject[] = [];
  const starts: HistoryStart[] = [];
  const groups = new Map<string, GroupLabel>();
  const watermarks = new Map<string, WallMs | undefined>();
  const heartbeats = new Map<string, number>();
  const stopped: string[] = [];
  const marked = new Set<string>();
  const pieceBytes = new Map<string, number>();
  for await (const stored of store.list('')) {
    const name = prefix + stored.name;
    const [whole, upload] = [parsePiece(name)?.name, parseMarker(name)];
    if (whole !== undefined) pieceBytes.set(whole, (pieceBytes.get(whole) ?? 0) + stored.bytes);
    if (upload !== undefined) marked.add(upload.name);
    const [parsed, start] = [parseName(name), parseStart(name)];
    if (parsed !== undefined) listed.push(Object.assign(parsed, { name, bytes: stored.bytes }));
    if (start !== undefined) starts.push(start);
    for (const label of parseLabels(name)) groups.set(...label);
    const [, stem, time] = /^(\w+\/watermark.*)-(.+Z)$/.exec(name) ?? [];
    if (stem !== undefined) watermarks.set(stem, parseTime(time));
    const folder = name.slice(0, name.lastIndexOf('/') + 1);
    if (stem !== undefined)
      heartbeats.set(folder, Math.max(heartbeats.get(folder) ?? 0, parseTime(time) ?? 0));
    if (name === folder + stopName) stopped.push(folder);
  }
  for (const folder of stopped) heartbeats.delete(folder);
  const objects = await checkFulls(store, listed, prefix);
  for (const name of pieceBytes.keys()) if (parseName(name) !== undefined) marked.add(name);
  for (const object of objects) {
    marked.delete(object.name);
    if (pieceBytes.has(object.name)) Object.assign(object, { bytes: pieceBytes.get(object.name) });
    // A saved backup may be of another history than its folder.
    if (object.kind !== 'log' && !isContinuousFull(object)) continue;
    const currentUntil = watermarks.get(watermarkStem(object, object.last.index));
    if (currentUntil !== undefined) Object.assign(object, { currentUntil });
  }
  return {
    store,
    objects: objects.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    starts,
    groups,
    unfinished: [...marked].toSorted(),
    heartbeats,
  };
}

/** Marks the full backups that lack pieces, and leaves out those that are gone since the listing. */
async function checkFulls(
  store: Store,
  listed: readonly RepositoryObject[],
  prefix: string,
): Promise<readonly RepositoryObject[]> {
  const { signal } = new AbortController();
  const waiting = listed.filter(({ kind }) => kind === 'full');
  const gone = new Set<RepositoryObject>();
  const check = async (): Promise<void> => {
    for (let full = waiting.pop(); full !== undefined; full = waiting.pop()) {
      const stored = { name: full.name.slice(prefix.length), bytes: full.bytes };
      const state = await checkCompleteness(store, stored, { signal }).catch((error: unknown) => {
        // One unreadable file must not block the other backups. A later read of that file reports the error.
        if (!hasCode(error, 'IO')) throw error;
      });
      if (state === 'gone') gone.add(full);
      if (state === 'incomplete') Object.assign(full, { lacksPieces: true });
    }
  };
  await Promise.all(Array.from({ length: checksMax }, check)).finally(() => (waiting.length = 0));
  return listed.filter((object) => !gone.has(object));
}

export function byCluster(
  objects: readonly RepositoryObject[],
): ReadonlyMap<ClusterId, readonly RepositoryObject[]> {
  return Map.groupBy(objects, ({ clusterId }) => clusterId);
}

const fullPattern =
  /^(\d{16})-([\dT.]+Z)-([\dT.]+Z)(?:(-continuous)|@([a-z0-9._-]+))?\.kvbackup(?:\.age)?$/;
const rangePattern = /^(\d{16})-(\d{16})-([\dT.]+Z)-([\dT.]+Z)(\.kvlog(?:\.age)?)?$/;

export function parseName(name: string): FullName | LogName | GapName | undefined {
  const [clusterId = '', folder = '', file = '', ...deeper] = name.split('/');
  if (!isClusterId(clusterId) || deeper.length > 0) return undefined;
  const [, kind, history] = /^([a-z]+)(?:-([1-9]\d{0,8}))?$/.exec(folder) ?? [];
  const place = history === undefined ? { clusterId } : { clusterId, history: Number(history) };
  const isEncrypted = file.endsWith('.age');
  if (kind === 'full') {
    const [, index, time, saved, continuous, database] = fullPattern.exec(file) ?? [];
    const [last, savedAt] = [parsePoint(index, time), parseTime(saved)];
    if (last === undefined || savedAt === undefined) return undefined;
    const isContinuous = continuous !== undefined;
    return { kind, last, savedAt, database, isContinuous, isEncrypted, ...place };
  }
  const [, firstIndex, lastIndex, firstTime, lastTime, suffix] = rangePattern.exec(file) ?? [];
  const [first, last] = [parsePoint(firstIndex, firstTime), parsePoint(lastIndex, lastTime)];
  if (first === undefined || last === undefined || first.index > last.index) return undefined;
  if (kind === 'log' && suffix !== undefined) return { kind, first, last, isEncrypted, ...place };
  return kind === 'gap' && suffix === undefined ? { kind, first, last, ...place } : undefined;
}

function rangeText({ first, last }: Pick<GapName, 'first' | 'last'>): string {
  return `${indexText(first.index)}-${indexText(last.index)}-${timeText(first.time)}-${timeText(last.time)}`;
}

function indexText(index: number): string {
  return String(index).padStart(16, '0');
}

/** ISO 8601 without colons, which some file systems refuse. */
function timeText(time: number): string {
  return new Date(time).toISOString().replaceAll(/[-:]/g, '');
}

function parseTime(text = ''): WallMs | undefined {
  const time = Date.parse(text.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)/, '$1-$2-$3:$4:'));
  return isCount(time) && timeText(time) === text ? asWallMs(time) : undefined;
}

function parsePoint(index: string | undefined, text: string | undefined): LogPoint | undefined {
  const time = parseTime(text);
  if (time === undefined || !isCount(Number(index))) return undefined;
  return { index: asLogIndex(Number(index)), time };
}
