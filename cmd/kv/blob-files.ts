/** The files that `kv blob put` reads and `kv blob get` writes. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { open, realpath, rename, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { briefReasonOf } from '../../base/errors.ts';
import { expandHome } from '../input/path.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';

/** Opens the file now, so that a wrong path fails before anything is sent. */
export async function openSource(path: string): Promise<AsyncIterable<Uint8Array>> {
  const file = await open(expandHome(path), 'r').catch(failure(path, 'read'));
  if (!(await file.stat()).isDirectory()) return file.createReadStream();
  await file.close();
  throw new UsageError(`${path} can't be read: it is a directory`);
}

/**
 * Writes a temporary file beside `path`, and renames it once `fill` has succeeded. After a failure or Ctrl-C, `path`
 * is as it was. A new file is private. A device or pipe is written directly.
 */
export async function replaceFile<T>(
  path: string,
  io: Pick<CommandIo, 'onInterrupt'>,
  fill: (write: (data: Uint8Array) => Promise<void>) => Promise<T>,
): Promise<T> {
  const given = expandHome(path);
  const existing = await stat(given).catch(() => undefined);
  if (existing?.isFile() === false) {
    await using device = await open(given, 'w').catch(failure(path, 'written'));
    return await fill(async (data) => await device.writeFile(data));
  }
  // A symbolic link stays a link.
  const target = existing === undefined ? given : await realpath(given);
  const partial = join(dirname(target), `.kvorum-${randomUUID()}.partial`);
  const removePartial = (): void => rmSync(partial, { force: true });
  // The process exits without waiting for an interrupted command.
  const endInterrupts = io.onInterrupt(removePartial);
  try {
    const file = await open(partial, 'wx', existing?.mode ?? 0o600).catch(failure(path, 'written'));
    let result: T;
    try {
      result = await fill(async (data) => await file.writeFile(data));
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(partial, target).catch(failure(path, 'written'));
    return result;
  } finally {
    endInterrupts();
    removePartial();
  }
}

function failure(path: string, verb: 'read' | 'written'): (error: unknown) => never {
  return (error) => {
    const reason = briefReasonOf(error);
    throw new UsageError(`${path} can't be ${verb}: ${reason}`, { cause: error });
  };
}
