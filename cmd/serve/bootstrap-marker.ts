/**
 * The setting `bootstrap-marker`: a file outside the data volume, by which a node tells a missing volume from its first
 * start. Its content is only informative.
 */
import { basename, dirname } from 'node:path';
import type { Logger } from '../../base/logger.ts';
import { IoError, readUnlessUnreadable, replaceFile } from '../../storage/index.ts';
import type { Disk } from '../../storage/index.ts';
import type { NodeConfig } from '../config/config.ts';

type Config = Pick<NodeConfig, 'mayBootstrap' | 'bootstrapMarker'>;

/** Returns `NodeSettings.bootstrapBan`. Rejects with `IoError` if the marker cannot be opened. */
export async function findBootstrapBan(
  { mayBootstrap, bootstrapMarker: path }: Config,
  disk: Disk,
): Promise<string | undefined> {
  if (mayBootstrap === false) return 'start it with --bootstrap true';
  if (path === undefined || (await readUnlessUnreadable(disk, path)) === undefined)
    return undefined;
  return `delete ${path}, and restart it`;
}

/** Call once the node is a member. A failure is no reason to keep a member down. */
export async function storeBootstrapMarker(
  { bootstrapMarker: path }: Config,
  { disk, logger }: { readonly disk: Disk; readonly logger: Logger },
): Promise<void> {
  try {
    if (path === undefined || (await readUnlessUnreadable(disk, path)) !== undefined) return;
    const directory = dirname(path);
    await disk.makeDirectory(directory);
    const text = 'While this file exists, the node bootstraps no new cluster.\n';
    await replaceFile(disk, { directory, name: basename(path) }, Buffer.from(text));
  } catch (error) {
    if (!(error instanceof IoError)) throw error;
    logger.warn({ err: error }, 'could not write the bootstrap marker');
  }
}
