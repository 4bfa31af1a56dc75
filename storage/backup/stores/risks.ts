/** Finds what makes a place a poor target for backups, although it accepts them. Each risk is a line for people. */
import { randomBytes } from 'node:crypto';
import { realpath, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { reasonOf } from '../../../base/errors.ts';
import { isUrl } from './location.ts';
import type { Store } from './store.ts';

/** A store that lists in random order passes once in 90 times. */
const sample = { count: 6, pageSize: 2 };
const writableByOthers = 0o022;

/** `target` need not exist. A URL has none of these risks. */
export async function findDirectoryRisks(target: string): Promise<readonly string[]> {
  if (isUrl(target)) return [];
  const data = await findDataDirectory(resolve(target));
  if (data === undefined) return [];
  return [
    `${target} is inside the data directory ${data}: backups fill its disk, and are lost with it`,
  ];
}

/** A directory's owner gets what root saves there, but those who share a directory of root do not. */
export async function isSharedByRoot(target: string): Promise<boolean> {
  const found = await stat(target).catch(() => undefined);
  return found?.isDirectory() === true && found.uid === 0 && (found.mode & writableByOthers) !== 0;
}

async function findDataDirectory(given: string): Promise<string | undefined> {
  const path = await realpath(given).catch(() => given);
  const marks = await Promise.allSettled(
    ['identity', 'wal'].map(async (name) => await stat(join(path, name))),
  );
  if (marks.every(({ status }) => status === 'fulfilled')) return path;
  return dirname(path) === path ? undefined : await findDataDirectory(dirname(path));
}

/** Tries what continuous backup needs of S3, with a few objects in `folder`. Throws if it cannot write or list them. */
export async function findStoreRisks(
  store: Store,
  folder: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const start = `${folder}sample-${randomBytes(8).toString('hex')}-`;
  const names = Array.from({ length: sample.count }, (_, at) => `${start}${at}`);
  const content = Buffer.from(start);
  const risks: string[] = [];
  try {
    // In order, as the log is written: a store that lists by age is good enough.
    for (const name of names) await store.put(name, Readable.from([content]), signal);
    const listed: string[] = [];
    for await (const { name } of store.list(folder, {
      startAfter: start,
      pageSize: sample.pageSize,
      signal,
    })) {
      if (name.startsWith(start) && listed.push(name) > sample.count) break;
    }
    if (listed.join() !== names.join()) {
      risks.push(
        'the store does not list new objects completely and in order, which continuous backup needs; use another store, or backup save',
      );
    }
    await buffer(store.get(`${start}0`, signal)).then(
      (read) =>
        read.equals(content) || risks.push('the store returns other bytes than it was given'),
      (error: unknown) => risks.push(`an object cannot be read back: ${reasonOf(error)}`),
    );
    return risks;
  } finally {
    await Promise.allSettled(names.map(async (name) => await store.delete(name, signal)));
  }
}
