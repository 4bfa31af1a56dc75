/** Decides what a repeated restore may take over from an interrupted one. */
import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { codeOf } from '../../base/errors.ts';
import { findIntervals, isUrl, readHead } from '../../storage/backup/index.ts';
import type { Location, Repository } from '../../storage/backup/index.ts';
import { isNoSpace } from '../../storage/index.ts';
import type { RestoreJournal } from './restore-journal.ts';

/** Has an archive's header, or the random key of an encrypted archive. */
const headBytes = 1024;

/** Returns a hash of the source and `options`; undefined for a pipe, which cannot be read again. */
export async function identifyCommand(
  location: Location,
  options: readonly unknown[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const { store } = location;
  const place = store.locate(location.kind === 'archive' ? location.name : '');
  const hash = createHash('sha256').update(JSON.stringify([place, options]));
  if (location.kind === 'archive') {
    if (location.name === '-') return undefined;
    if (!isUrl(place) && (await stat(place).catch(() => undefined))?.isFile() !== true)
      return undefined;
    // A later save may have replaced the file.
    hash.update(await readHead(store.get(location.name, signal), headBytes));
  }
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
