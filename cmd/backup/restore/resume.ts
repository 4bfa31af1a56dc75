/** Decides what a repeated restore may take over from an interrupted one. */
import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { codeOf } from '../../../base/errors.ts';
import { findIntervals, isUrl, readHead } from '../../../storage/backup/index.ts';
import type { Location, Repository } from '../../../storage/backup/index.ts';
import { isNoSpace } from '../../../storage/index.ts';
import type { BackupContext } from '../context.ts';
import type { RestoreJournal } from './journal.ts';

/** Has an archive's header, or the random key of an encrypted archive. */
const headBytes = 1024;

/** Returns `TARGET-REST`, which are hashes; undefined for a pipe, which cannot be read again. */
export async function identifyCommand(
  location: Location,
  { target, options }: Readonly<Record<'target' | 'options', readonly unknown[]>>,
  { io: { environment }, signal }: BackupContext,
): Promise<string | undefined> {
  const { store } = location;
  const place = store.locate(location.kind === 'archive' ? location.name : '');
  const source = isUrl(place)
    ? [place, environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL']]
    : [resolve(place)];
  if (location.kind === 'archive') {
    if (location.name === '-') return undefined;
    if (!isUrl(place) && (await stat(place).catch(() => undefined))?.isFile() !== true)
      return undefined;
    // A later save may have replaced the file.
    source.push((await readHead(store.get(location.name, signal), headBytes)).toString('hex'));
  }
  return `${hashOf(target)}-${hashOf([source, options])}`;
}

/** Of two such commands, the later supersedes the earlier. */
export function haveSameTarget(one: string, other: string): boolean {
  return one.split('-')[0] === other.split('-')[0];
}

/** The names in a repository have the cluster, the indexes and the times of their archives. */
export function identifyListing({ objects, starts, groups }: Repository): string {
  return hashOf([...objects, ...starts, ...groups]);
}

function hashOf(items: readonly unknown[]): string {
  const hash = createHash('sha256');
  for (const item of items) hash.update(JSON.stringify([item]));
  return hash.digest('hex');
}

/** Returns false for a failure that the same command would meet again. */
export function mayPass(error: unknown): boolean {
  return !isNoSpace(error) && codeOf(error) !== 'CORRUPTION' && codeOf(error) !== 'NOT_FOUND';
}

/** Hides the full backups that have appeared since the restore began, as far as the log leads past them. */
export function withoutLaterFulls(repository: Repository, journal: RestoreJournal): Repository {
  const { objects } = repository;
  const begun = objects.find(
    (each) =>
      each.kind === 'full' && each.isContinuous && journal.isFrom(each.clusterId, each.last.index),
  );
  if (begun?.kind !== 'full') return repository;
  const own = objects.filter(
    ({ clusterId, history }) => clusterId === begun.clusterId && history === begun.history,
  );
  const fulls = findIntervals(own).find((interval) => interval.fulls.includes(begun))?.fulls;
  const later = new Set<unknown>(
    fulls?.filter(({ last, isContinuous }) => isContinuous && last.index > begun.last.index),
  );
  return { ...repository, objects: objects.filter((each) => !later.has(each)) };
}
