/**
 * How a node tells a missing volume from its first start: by a file outside the data volume.
 *
 * The file of the setting `bootstrap-marker` forbids a bootstrap while it exists. Without that setting, a file in the
 * user's state directory names the volume's mount point, and forbids a bootstrap only while nothing is mounted there.
 * So a test may delete its data directory and start again.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { BootstrapError } from '../../api/index.ts';
import type { Logger } from '../../base/logger.ts';
import { IoError, readUnlessUnreadable, replaceFile } from '../../storage/index.ts';
import type { Disk } from '../../storage/index.ts';
import type { NodeConfig } from '../config/config.ts';
import { mountPointOf } from './mounts.ts';
import type { Mounts } from './mounts.ts';

type Config = Pick<
  NodeConfig,
  'mayBootstrap' | 'bootstrapMarker' | 'requiresVolume' | 'dataDirectory' | 'join'
>;
type Deps = {
  readonly disk: Disk;
  readonly logger: Logger;
  readonly mounts: Mounts;
  /** Without it, there is no default marker. */
  readonly environment: Readonly<Record<string, string | undefined>> | undefined;
};
/** The content of a default marker, in two lines. */
type Volume = { readonly mountPoint: string; readonly dataDirectory: string };

/** Throws `BootstrapError` if `require-volume` is not met. A read replica has nothing to lose. */
export function requireVolume(config: Config, { mounted }: Mounts): void {
  const { dataDirectory } = config;
  if (!config.requiresVolume || config.join?.isReplica === true) return;
  if (mountPointOf(dataDirectory, mounted) !== '/') return;
  throw new BootstrapError(
    `no volume is mounted at ${dataDirectory}, and require-volume is set, as it is in the image: a container's own ` +
      `files end with the container. Mount the node's volume, as in docker run -v kvorum:${dataDirectory}. For data ` +
      `that you can lose, use --tmpfs ${dataDirectory}:mode=1777`,
  );
}

/** Returns `NodeSettings.bootstrapBan`. Rejects with `IoError` if the file of the setting cannot be opened. */
export async function findBootstrapBan(config: Config, deps: Deps): Promise<string | undefined> {
  const { disk, mounts } = deps;
  if (!config.mayBootstrap) return 'start it with --bootstrap true';
  const given = config.bootstrapMarker;
  if (given !== undefined && (await readUnlessUnreadable(disk, given)) !== undefined)
    return `delete ${given}, and restart it`;
  // This needs no earlier start, and no home directory, which the user of a service often lacks.
  const declared = mountPointOf(config.dataDirectory, mounts.declared);
  if (declared !== '/' && !mounts.mounted.includes(declared))
    return `mount ${declared} or remove it from /etc/fstab, and restart the node`;
  const path = defaultMarkerOf(config, deps);
  const volume = path === undefined ? undefined : await readVolume(path, disk);
  if (volume === undefined || mounts.mounted.includes(volume.mountPoint)) return undefined;
  return `delete ${path}, which records the missing volume at ${volume.mountPoint}, and restart the node`;
}

/** Call once the node is a member. A failure is no reason to keep a member down. */
export async function storeBootstrapMarker(config: Config, deps: Deps): Promise<void> {
  const { disk, logger } = deps;
  const given = config.bootstrapMarker;
  try {
    if (given === undefined) await storeDefaultMarker(config, deps);
    else if ((await readUnlessUnreadable(disk, given)) === undefined)
      await write(given, 'While this file exists, the node bootstraps no new cluster.\n', disk);
  } catch (error) {
    if (!(error instanceof IoError)) throw error;
    logger.warn({ err: error }, 'could not write the bootstrap marker');
  }
}

async function storeDefaultMarker(config: Config, deps: Deps): Promise<void> {
  const { dataDirectory } = config;
  const { disk, mounts } = deps;
  const path = defaultMarkerOf(config, deps);
  if (path === undefined) return;
  const mountPoint = mountPointOf(dataDirectory, mounts.mounted);
  // The root is never missing, and a marker on the volume itself would go missing with it.
  if (mountPoint === '/' || mountPoint === mountPointOf(path, mounts.mounted)) return;
  const known = (await readVolume(path, disk))?.mountPoint;
  // A node that has joined again without its volume must not forget the volume.
  if (known === mountPoint || known?.startsWith(`${mountPoint}/`) === true) return;
  await write(path, `${mountPoint}\n${dataDirectory}\n`, disk);
  await removeUnusedMarkers(dirname(path), deps);
}

/** Leaves one marker for each data directory that exists or whose volume is away, however many tests have run. */
async function removeUnusedMarkers(directory: string, { disk, mounts }: Deps): Promise<void> {
  for (const name of await disk.list(directory)) {
    const path = join(directory, name);
    const volume = await readVolume(path, disk);
    if (volume === undefined || !mounts.mounted.includes(volume.mountPoint)) continue;
    if (!existsSync(volume.dataDirectory)) await disk.remove(path);
  }
}

function defaultMarkerOf(config: Config, { environment }: Deps): string | undefined {
  const isUnneeded =
    config.bootstrapMarker !== undefined ||
    config.requiresVolume ||
    config.join?.isReplica === true;
  if (isUnneeded || environment === undefined) return undefined;
  const state = [
    environment['XDG_STATE_HOME'] ?? '',
    join(environment['HOME'] || homeOfUser(), '.local', 'state'),
  ].find((path) => isAbsolute(path));
  const name = createHash('sha256').update(config.dataDirectory).digest('hex').slice(0, 16);
  return state === undefined ? undefined : join(state, 'kvorum', 'volumes', name);
}

/** A service may have no `HOME`. Returns an empty string for a user without an account. */
function homeOfUser(): string {
  try {
    return userInfo().homedir;
  } catch {
    return '';
  }
}

/** A home directory that the node cannot read must not prevent its first start. */
async function readVolume(path: string, disk: Disk): Promise<Volume | undefined> {
  const bytes = await disk.read(path).catch((error: unknown) => {
    if (!(error instanceof IoError)) throw error;
  });
  if (bytes === undefined) return undefined;
  const [mountPoint = '', dataDirectory = ''] = Buffer.from(bytes).toString().split('\n');
  return dataDirectory === '' ? undefined : { mountPoint, dataDirectory };
}

async function write(path: string, text: string, disk: Disk): Promise<void> {
  const directory = dirname(path);
  await disk.makeDirectory(directory);
  await replaceFile(disk, { directory, name: basename(path) }, Buffer.from(text));
}
