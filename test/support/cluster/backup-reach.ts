import { findIntervals, listRepository, openLocation } from '../../../storage/backup/index.ts';
import { readHeader } from '../../../storage/backup/restore/index.ts';

/** Returns true if an unencrypted repository has the commit. Names have only log indexes, so this reads headers. */
export async function hasReached(
  repository: string,
  versionstamp: string,
): Promise<true | undefined> {
  const { store } = await openLocation(repository, {});
  const reading = { store, identities: [], signal: new AbortController().signal };
  for (const { fulls, segments, last } of findIntervals(await listRepository(store))) {
    const header = await readHeader((segments.at(-1) ?? fulls[0]).name, reading);
    const { stamp = last.index } = header.kind === 'log' ? header.last : header;
    if (stamp >= Number.parseInt(versionstamp.slice(0, 16), 16)) return true;
  }
  return undefined;
}
