/** Writes an export to a stream, or to a file that appears whole or not at all. */
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { chmod, link, open, realpath, rename, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { briefReasonOf } from '../../base/errors.ts';
import { TransferError } from './errors.ts';
import type { Format } from './format.ts';
import type { Notes, SourcePages } from './item.ts';
import { writeNdjson } from './ndjson/writer.ts';
import { Scratch } from './scratch.ts';

export type TargetOptions = {
  readonly format: Format;
  /** Of a table, as the user typed it. */
  readonly separator?: string | undefined;
  readonly notes: Notes;
};

/** Returns true if a file is at `path`. Rejects with `TransferError` if none can be written there. */
export async function isReplaceable(path: string): Promise<boolean> {
  const stats = await stat(path).catch(() => undefined);
  if (stats?.isFile() === false)
    throw invalidTarget('it is not a regular file; use - for standard output');
  if (!existsSync(dirname(path))) throw invalidTarget('its directory does not exist');
  const real = stats === undefined ? path : await realpath(path);
  // SQLite would apply that log to the new file, and corrupt it.
  const log = [`${real}-wal`, `${real}-journal`].find((name) => existsSync(name));
  if (log === undefined) return stats !== undefined;
  throw invalidTarget(
    `${log} exists, so a program has the database open or did not close it; choose another name, or stop the program and remove its files`,
  );
}

export async function writeStream(
  write: (bytes: Uint8Array) => Promise<void>,
  pages: SourcePages,
  options: TargetOptions,
): Promise<void> {
  for await (const bytes of encodeItems(pages, options)) await write(bytes);
}

/** A name that ends in `.gz` is compressed. */
export async function writeFile(
  given: string,
  pages: SourcePages,
  options: TargetOptions & { readonly mayReplace: boolean },
): Promise<void> {
  let scratch: Scratch | undefined;
  try {
    // A symbolic link stays a link.
    const path = existsSync(given) ? await realpath(given) : given;
    scratch = new Scratch(dirname(path));
    if (/\.gz$/i.test(given)) {
      await pipeline(encodeItems(pages, options), createGzip(), createWriteStream(scratch.path));
    } else if (options.format === 'sqlite') {
      await writeSqlite(scratch.path, pages, options);
    } else {
      await pipeline(encodeItems(pages, options), createWriteStream(scratch.path));
    }
    await sync(scratch.path, 'r+');
    await publish(scratch.path, path, options.mayReplace);
    // Windows cannot open a directory.
    if (process.platform !== 'win32') await sync(dirname(path), 'r');
  } catch (error) {
    const isOfFile = error instanceof Error && ('syscall' in error || error.name === 'SqliteError');
    throw isOfFile ? invalidTarget(`it can't be written: ${briefReasonOf(error)}`) : error;
  } finally {
    scratch?.remove();
  }
}

async function publish(from: string, to: string, mayReplace: boolean): Promise<void> {
  if (await isReplaceable(to)) {
    if (!mayReplace) throw invalidTarget('it was created meanwhile, and was left as it is');
    await chmod(from, (await stat(to)).mode);
    return await rename(from, to);
  }
  // Unlike a rename, a link never replaces a file. Some file systems have no links.
  await link(from, to).catch(
    async () => await (existsSync(to) ? publish(from, to, mayReplace) : rename(from, to)),
  );
}

/** Yields the bytes of the file. */
export async function* encodeItems(
  pages: SourcePages,
  options: TargetOptions,
): AsyncGenerator<Uint8Array> {
  if (options.format === 'ndjson') {
    yield* writeNdjson(pages, options.notes);
    return;
  }
  if (options.format === 'csv') {
    const { writeCsv } = await import('./csv/writer.ts');
    yield* writeCsv(pages, options.notes, options.separator);
    return;
  }
  if (options.format === 'json')
    throw invalidTarget('an export does not write a JSON array; choose ndjson, csv or sqlite');
  using scratch = new Scratch(tmpdir());
  await writeSqlite(scratch.path, pages, options);
  yield* createReadStream(scratch.path);
}

async function writeSqlite(
  path: string,
  pages: SourcePages,
  { notes }: TargetOptions,
): Promise<void> {
  await (await import('./sqlite/writer.ts')).writeSqlite(path, pages, notes);
}

async function sync(path: string, flags: string): Promise<void> {
  await using file = await open(path, flags);
  await file.sync();
}

function invalidTarget(message: string): TransferError {
  return new TransferError('INVALID_TARGET', message);
}
