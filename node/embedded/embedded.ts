/** Embedded nodes in data directories. A process runs one node per directory, which all its opens share. */
import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { defineError } from '../../base/errors.ts';
import { smallWriteBufferBytes } from '../../base/memory-budget.ts';
import type { Random } from '../../base/random.ts';
import { toObject } from '../../base/realms.ts';
import { effectiveUserId } from '../../base/runtime.ts';
import type { InProcessServer } from '../../rpc/index.ts';
import { NodeEndedError } from '../../api/index.ts';
import {
  isStateDamage,
  LockedError,
  NodeDisk,
  PinnedDisk,
  readIdentity,
  realPathOf,
} from '../../storage/index.ts';
import type { CorruptionError, Disk } from '../../storage/index.ts';
import { latestClusterVersion, oldestClusterVersion } from '../../api/model/index.ts';
import { isOvergrown, whenReplayed } from '../disk/data-budget.ts';
import { DataDirectory } from '../data-directory.ts';
import type { DataDirectoryDeps } from '../data-directory.ts';
import { systemStats } from '../disk/disk-usage.ts';
import { loggerOf, self, startServices } from './embedded-services.ts';
import type { EmbeddedLog, EmbeddedNode } from './embedded-services.ts';
import { OpenResources } from '../open-resources.ts';
import type { NodeSettings } from '../ports.ts';
import { hasRisen } from '../rise.ts';

export type EmbeddedDeps = {
  readonly clock: Clock;
  readonly random: Random;
  /** Default: nothing is logged. */
  readonly log?: EmbeddedLog | undefined;
  /** Default: the real file system. */
  readonly disk?: Disk;
  /**
   * Does not raise the cluster version, so that the release that wrote the directory can still open it. The open then
   * fails with UPGRADE_REQUIRED if the version is too old. Also keeps a server's limits on the log and the history.
   */
  readonly keepsVersion?: boolean;
};

class OldDirectoryError extends defineError('OldDirectoryError', 'UPGRADE_REQUIRED') {}

const registryName = Symbol.for(`kvorum.embeddedNodes.${latestClusterVersion}`);
const registry: { [registryName]?: Map<string, SharedNode> } = toObject(globalThis);
/** By the real path of their directory. Global, because a hot reload loads this module again. */
const inProcess = (registry[registryName] ??= new Map<string, SharedNode>());

/**
 * Opens the node in `path`, creating the directory if it is missing. Rejects with `LockedError` while it is open in
 * another process or Worker, and with `WrongOwnerError` if it belongs to a larger cluster. Rebuilds a damaged state if
 * the log still begins at the first entry, and otherwise rejects with `CorruptionError`.
 */
export async function openEmbeddedNode(path: string, deps: EmbeddedDeps): Promise<EmbeddedNode> {
  const { clock, random, log, disk = new NodeDisk(), keepsVersion = false } = deps;
  const absolute = resolve(path);
  if (isSqliteFile(absolute)) {
    throw new TypeError(
      `${path} is a SQLite file, which Kvorum does not open. Copy its data into a cluster with "kvorum import", and open that cluster: see docs/guide/migrate.md`,
    );
  }
  await disk.makeDirectory(absolute);
  const directory = await realPathOf(absolute);
  for (let old = inProcess.get(directory); old !== undefined; old = inProcess.get(directory)) {
    if (old.isStranded()) {
      throw new LockedError(
        `${directory} was removed or replaced while this process has it open; close that database first`,
      );
    }
    if (old.stopped === undefined) break;
    await old.stopped;
  }
  const overrides = keepsVersion
    ? { maxClusterVersion: isDataDirectory(directory) ? 0 : oldestClusterVersion }
    : { followsData: true };
  const node =
    inProcess.get(directory) ?? new SharedNode(directory, overrides, { clock, random, disk });
  inProcess.set(directory, node);
  return await node.join(log);
}

export function isDataDirectory(path: string): boolean {
  return existsSync(`${path}/identity`);
}

/** A program that comes from Deno may still name the file of its former database. */
function isSqliteFile(path: string): boolean {
  const head = Buffer.alloc(16);
  try {
    if (!statSync(path).isFile()) return false;
    const descriptor = openSync(path, 'r');
    try {
      readSync(descriptor, head);
    } finally {
      closeSync(descriptor);
    }
  } catch {
    // The path is missing, or opening the directory reports the failure.
    return false;
  }
  return head.toString('latin1') === 'SQLite format 3\0';
}

class SharedNode {
  /** Set as soon as the node starts to stop. Resolves when it has stopped; never rejects. */
  stopped: Promise<void> | undefined;
  readonly #where: { readonly directory: string; readonly name: string };
  readonly #overrides: Partial<NodeSettings>;
  readonly #deps: Omit<DataDirectoryDeps, 'opened'>;
  readonly #users = new Set<{ readonly log: EmbeddedLog | undefined }>();
  readonly #disk: PinnedDisk;
  /** The users that have not called `close`. */
  #openCount = 0;
  #hasStopped = false;
  #onFatal: ((cause: unknown) => void) | undefined;
  #opened = new OpenResources();
  #started: Promise<InProcessServer> | undefined;

  constructor(
    directory: string,
    overrides: Partial<NodeSettings>,
    deps: Omit<DataDirectoryDeps, 'opened' | 'logger'>,
  ) {
    this.#where = { directory, name: self.name };
    this.#overrides = overrides;
    const logger = loggerOf((...line) => {
      for (const log of new Set([...this.#users].map((user) => user.log))) log?.(...line);
    });
    this.#disk = new PinnedDisk(directory, deps.disk, (error) => this.#onFatal?.(error));
    this.#deps = { ...deps, disk: this.#disk, logger };
  }

  /** Returns true if the directory was replaced under a user that is still open. A replacement also stops the node. */
  isStranded(): boolean {
    return this.#disk.isReplaced() && this.#openCount > 0;
  }

  /** Starts the node for its first user. */
  async join(log: EmbeddedLog | undefined): Promise<EmbeddedNode> {
    const user = { log };
    this.#users.add(user);
    const leave = async (last: Promise<void> | undefined): Promise<void> => {
      this.#openCount -= 1;
      this.#unlistIfDone();
      await last?.catch(() => undefined);
      // The last user stays, to receive the log lines of the stop.
      if (this.#users.size > 1) this.#users.delete(user);
      else this.#stop();
      await this.stopped;
    };
    try {
      const server = await (this.#started ??= this.#start());
      this.#openCount += 1;
      let left: Promise<void> | undefined;
      return { connect: () => server.connect(), close: (last) => (left ??= leave(last)) };
    } catch (error) {
      this.#stop();
      await this.stopped;
      throw error;
    }
  }

  async #start(): Promise<InProcessServer> {
    // The loop ends because the number of repairs is limited.
    for (;;) {
      try {
        return await this.#tryStart();
      } catch (error) {
        const damage = error instanceof NodeEndedError ? error.cause : error;
        if (!isStateDamage(damage)) throw error;
        await this.#closeResources();
        await DataDirectory.repair(this.#where, damage, this.#deps);
      }
    }
  }

  async #tryStart({
    mayShrink = this.#overrides.followsData === true,
  } = {}): Promise<InProcessServer> {
    const deps = { ...this.#deps, opened: this.#opened };
    let isOpen = false;
    const end = (cause: unknown): void => {
      // During start-up the open rejects instead.
      if (isOpen) this.#stop(isStateDamage(cause) ? cause : undefined);
    };
    const admitsRoot = await this.#admitsRoot();
    const where = { ...this.#where, admitsRoot, writeBufferBytes: smallWriteBufferBytes };
    const dataDir = await DataDirectory.open(where, deps);
    const { server, parts, requireRunning, onFatal } = await startServices(this.#overrides, {
      ...deps,
      dataDir,
      stats: systemStats,
      end,
    });
    const { stateMachine, log } = parts.stores;
    while (this.#overrides.maxClusterVersion === 0 && !hasRisen(stateMachine)) {
      // The rise may be in the log, and not yet in the stored state.
      if (stateMachine.lastApplied >= log.lastIndex)
        throw new OldDirectoryError(
          `${dataDir.directory} is below cluster version ${oldestClusterVersion}. To upgrade it, write to it once with openKv of this release; its old release then cannot open it. To keep it as it is, upgrade a copy`,
        );
      await whenReplayed(parts, deps.clock);
      requireRunning();
    }
    if (mayShrink && (await isOvergrown(dataDir, parts))) {
      // Closing shrinks the directory, and this run may not close either.
      await whenReplayed(parts, deps.clock);
      await this.#closeResources();
      requireRunning();
      return await this.#tryStart({ mayShrink: false });
    }
    requireRunning();
    this.#disk.requireInPlace();
    this.#onFatal = onFatal;
    isOpen = true;
    return server;
  }

  /** A program may move to root for good, as into a container. A tool only visits, and a server's directory would not open. */
  async #admitsRoot(): Promise<boolean> {
    if (effectiveUserId() !== 0 || this.#overrides.followsData !== true) return false;
    const identity = await readIdentity(this.#where.directory, this.#disk).catch(() => undefined);
    return identity?.name === self.name;
  }

  #stop(damage?: CorruptionError): void {
    this.#onFatal = undefined;
    this.stopped ??= this.#closeResources()
      .then(async () => damage && (await DataDirectory.repair(this.#where, damage, this.#deps)))
      .catch((error: unknown) => {
        this.#deps.logger.error({ err: error }, 'the state cannot be repaired');
      })
      .then(() => {
        this.#hasStopped = true;
        this.#unlistIfDone();
      });
  }

  #unlistIfDone(): void {
    const { directory } = this.#where;
    if (this.#hasStopped && inProcess.get(directory) === this && !this.isStranded())
      inProcess.delete(directory);
  }

  async #closeResources(): Promise<void> {
    const opened = this.#opened;
    this.#opened = new OpenResources();
    try {
      await opened.close();
    } catch (error) {
      // Acknowledged writes are durable; the next start recovers the rest.
      this.#deps.logger.error({ err: error }, 'stopping failed');
    }
  }
}
