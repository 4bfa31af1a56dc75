/** Compares blobs by a hash of their content, so that an inline, an uploaded and an exported blob can be equal. */
import { createHash, type Hash } from 'node:crypto';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { inlineBlob } from '../../../api/model/index.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import { partKey, readHeader } from '../blobs.ts';
import type { Database } from '../database.ts';
import { asBuffer, describe, isUnder, type Entry, type Pages } from '../item.ts';
import type { Findings } from './findings.ts';
import { canonicalOf } from './values.ts';

/** A blob whose parts are entries. */
type OpenBlob = {
  readonly header: Entry;
  readonly layout: 'inline' | 'exported';
  readonly hash: Hash;
  count: number;
  bytesLeft: number;
};

export class Blobs {
  readonly #scratch: DatabaseSync;
  readonly #insert: StatementSync;

  constructor(scratch: DatabaseSync) {
    scratch.exec(`create table blobs (
      key blob, is_held integer, digest text, expiry real, primary key (key, is_held)
    ) without rowid`);
    this.#scratch = scratch;
    this.#insert = scratch.prepare('insert or replace into blobs values (?, ?, ?, ?)');
  }

  /** Yields the entries without the parts of blobs. With `database`, the entries are that database's. */
  async *take(pages: Pages<Entry>, database?: Database): Pages<Entry> {
    const isTarget = database !== undefined;
    const store = (header: Entry, digest: string | undefined): void => {
      // Without its content, a header is an ordinary value.
      const compared = digest ?? canonicalOf(header.value).toString('hex');
      this.#insert.run(header.key, Number(isTarget), compared, header.expireAtMs ?? Infinity);
    };
    /** Each key is under the one before, so the length of a key bounds this. */
    const open: OpenBlob[] = [];
    const closeBefore = (next?: Entry): void => {
      for (let blob; (blob = open.at(-1)); open.pop()) {
        if (next && blob.bytesLeft > 0 && isUnder(blob.header.key, next.key)) return;
        const digest = blob.hash.digest('base64');
        store(blob.header, blob.bytesLeft === 0 ? digest : `${blob.bytesLeft} ${digest}`);
      }
    };
    for await (const page of pages) {
      const entries: Entry[] = [];
      for (const entry of page) {
        closeBefore(entry);
        const blob = open.at(-1);
        if (blob && isNextPart(blob, entry)) {
          if (!isReadableWith(blob, entry, isTarget)) blob.hash.update('unreadable');
          blob.hash.update(entry.value.bytes);
          blob.count += 1;
          blob.bytesLeft -= entry.value.bytes.length;
          continue;
        }
        entries.push(entry);
        const { layout, bytes = 0 } = readHeader(entry.value) ?? {};
        if (layout === 'inline' || (layout === 'exported' && !isTarget))
          open.push({
            header: entry,
            layout,
            hash: createHash('sha256'),
            count: 0,
            bytesLeft: bytes,
          });
        else if (layout !== undefined)
          store(entry, database && (await hashUpload(database, entry)));
      }
      yield entries;
    }
    closeBefore();
  }

  /** Compares the keys at which both sides have a blob. A blob that has expired meanwhile may have been read in part. */
  compare(nowMs: number, findings: Findings): void {
    const different = this.#scratch.prepare(
      'select key from blobs where expiry > ? group by key having min(digest) != max(digest)',
    );
    for (const { key } of different.iterate(nowMs))
      findings.add('blob', () => describe(key instanceof Uint8Array ? { key } : {}));
  }
}

function isNextPart(
  { header, layout, count, bytesLeft }: OpenBlob,
  { key, value }: Entry,
): boolean {
  return (
    value.encoding === 'bytes' &&
    value.bytes.length === Math.min(inlineBlob.chunkBytes, bytesLeft) &&
    partKey(header.key, layout, count).equals(key)
  );
}

/** A client reads an inline blob only if one commit wrote all of it, and only until a part expires. */
function isReadableWith({ header, layout }: OpenBlob, part: Entry, isTarget: boolean): boolean {
  if (layout !== 'inline') return true;
  const [own, wanted] = [part.versionstamp, header.versionstamp];
  const isTorn = isTarget && own && wanted && !asBuffer(own).equals(wanted);
  return isTorn !== true && part.expireAtMs === header.expireAtMs;
}

/** Returns undefined if the value only resembles a header. */
async function hashUpload({ kv }: Database, { key }: Entry): Promise<string | undefined> {
  const hash = createHash('sha256');
  try {
    for await (const { data } of kv.blobs.read(key)) hash.update(data);
  } catch (error) {
    if (error instanceof KvorumCallError && error.code === 'NOT_A_BLOB') return undefined;
    throw error;
  }
  return hash.digest('base64');
}
