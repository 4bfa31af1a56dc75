/**
 * A node's data directory: its lock, the node's identity and cluster, and the state machine's engines. The lock is
 * taken first, so that two processes never share a directory.
 */
import type { ClusterId } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { bootstrapEntry } from '../raft/index.ts';
import type { Member } from '../raft/index.ts';
import type { ClusterDecision } from '../rpc/index.ts';
import type { CorruptionError, Disk, Engine, Identity } from '../storage/index.ts';
import {
  adoptCluster,
  checkLevelFiles,
  countCrashes,
  DiskRoom,
  entryChecksum,
  finishDroppingState,
  finishSetAside,
  forgetCrashes,
  foundState,
  Generations,
  isSalvaging,
  isStateSuspect,
  listDamagedStates,
  lockDirectory,
  Losses,
  makePrivate,
  openDiskEngine,
  openFilesWithin,
  openIdentity,
  requireLevelClosed,
  requireStartable,
  replaceFile,
  setStateAside,
  setStateSuspect,
  stateDirectory,
} from '../storage/index.ts';
import { systemStats } from './disk/disk-usage.ts';
import { memorySizes } from '../base/memory-budget.ts';
import type { OpenResources } from './open-resources.ts';
import { finishSalvage, salvageDirectory } from './repair/salvage.ts';
import { isSeeded } from './seed.ts';

/**
 * Bytes of LevelDB tables that are verified at start-up, by the number of crashes in a row; after three, all (H-6).
 * 128 MiB take about a second. Most crashes are kills, which must not keep a large node away for minutes.
 */
const startTableBytesMax = [128, 128, 2048].map((mib) => mib * 1024 * 1024);
/** A crash after a run of this length has nothing to do with the crash before it. */
const steadyRunMs = 10 * 60_000;
/** The entries that a node creates in its directory. */
const ownNames: ReadonlySet<string> = new Set([
  'admin-reset',
  'ballast',
  'before-recovery',
  'before-salvage',
  'damaged',
  'file-tokens',
  'founding',
  'identity',
  'lock',
  'peers',
  'probe',
  'recovered',
  'recovery',
  'removed',
  'salvaging',
  'scrub',
  'second-cluster',
  'set-aside',
  'state',
  'superseded',
  'timeout',
  'voters',
  'wal',
]);

type Location = { readonly directory: string; readonly name: string };

export type DataDirectoryDeps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Collects what must be closed. */
  readonly opened: OpenResources;
};

type EngineOptions = Pick<Parameters<typeof Generations.open>[1], 'openEngine' | 'random'> & {
  readonly isSalvaged: boolean;
  /** Default: one without ballast. */
  readonly room?: DiskRoom;
};

export class DataDirectory {
  readonly directory: string;
  /** Its writes wait for space once the node runs. */
  readonly disk: Disk;
  /** Its writes fail on a full disk. */
  readonly plainDisk: Disk;
  readonly room: DiskRoom;
  /** The state machine's engines. */
  readonly generations: Generations;
  /**
   * Paths of the damaged states that had been set aside. If there are any, the state is being rebuilt. Empty during a
   * salvage.
   */
  readonly damagedStates: readonly string[];
  /** The operator has asked the node to serve what it can still read of a damaged state. */
  readonly isSalvaged: boolean;
  /** What a salvaged state lacks. */
  readonly losses: Losses | undefined;
  /** The state came from another cluster; see seed.ts. */
  readonly isSeeded: boolean;
  #identity: Identity;

  private constructor(
    directory: string,
    parts: Pick<
      DataDirectory,
      | 'room'
      | 'plainDisk'
      | 'generations'
      | 'damagedStates'
      | 'isSalvaged'
      | 'losses'
      | 'isSeeded'
      | 'identity'
    >,
  ) {
    this.directory = directory;
    this.disk = parts.room.disk;
    this.room = parts.room;
    this.plainDisk = parts.plainDisk;
    this.generations = parts.generations;
    this.damagedStates = parts.damagedStates;
    this.isSalvaged = parts.isSalvaged;
    this.losses = parts.losses;
    this.isSeeded = parts.isSeeded;
    this.#identity = parts.identity;
  }

  /**
   * Creates the directory if it is missing. Rejects with `LockedError` while it is open elsewhere, and with
   * `WrongOwnerError` if it belongs to a node with another name.
   */
  static async open(
    where: Location & {
      /** Not for an embedded database, which programs often leave open. */
      readonly countsCrashes?: boolean;
      /** Root may take over the directory of another user. */
      readonly admitsRoot?: boolean;
      readonly memoryBudgetBytes?: number | undefined;
      /** Instead of the size that the budget gives. */
      readonly writeBufferBytes?: number;
      /** The open-file limit. An embedded database leaves the descriptors to its program. */
      readonly descriptorLimit?: number;
      /** Interrupts a salvage. */
      readonly signal?: AbortSignal | undefined;
    },
    deps: DataDirectoryDeps,
  ): Promise<DataDirectory> {
    const { clock, random, logger, opened } = deps;
    const { directory } = where;
    const memory = memorySizes(where.memoryBudgetBytes);
    const writeBufferBytesMax = where.writeBufferBytes ?? memory.writeBufferBytes;
    const room = new DiskRoom({ directory, hasBallast: true, writeBufferBytesMax }, deps);
    const { disk } = room;
    await disk.makeDirectory(directory);
    opened.add(
      await room.retry(async () => await lockDirectory(directory, disk, where), { isUrgent: true }),
    );
    await requireStartable(directory, disk);
    const paths = await makePrivate(directory, ownNames);
    if (paths.length > 0) logger.warn({ paths }, 'could not make the data directory private');
    await finishSalvage(directory, disk);
    const isSalvaged = await isSalvaging(directory, disk);
    await finishDroppingState(directory, disk);
    const openUnchecked = async (path: string): Promise<Engine> => {
      const options = {
        path,
        toleratesDamage: isSalvaged,
        cacheBytes: memory.blockCacheBytes,
        writeBufferBytes: room.writeBufferBytes,
        ...openFilesWithin(where.descriptorLimit ?? 0, memory.openTableBytes),
      };
      // Its writes must fail on a full disk, not wait: the state machine and the snapshot sink decide what follows.
      const open = async (): Promise<Engine> => await openDiskEngine(options, deps);
      return await room.retry(open, { isUrgent: false });
    };
    if (isSalvaged)
      await salvageDirectory(directory, {
        ...deps,
        signal: where.signal,
        openEngine: openUnchecked,
      });
    const hadDamage = await isStateSuspect(directory, disk);
    const crashCount = where.countsCrashes === true ? await countCrashes(directory, deps.disk) : 0;
    // A salvage has verified all tables.
    let tableBytesMax = isSalvaged ? 0 : (startTableBytesMax[crashCount] ?? Infinity);
    if (hadDamage && !isSalvaged) tableBytesMax = Infinity;
    let isSuspect = crashCount > 0;
    const forgetEarlier = (): Promise<void> =>
      forgetCrashes(directory, deps.disk, { isClosed: false });
    const steady = isSuspect ? clock.after(steadyRunMs, () => void forgetEarlier()) : undefined;
    opened.add(async () => {
      steady?.cancel();
      if (!isSuspect) await forgetCrashes(directory, deps.disk, { isClosed: true });
    });
    const openEngine = async (path: string): Promise<Engine> => {
      const check = { endsCrashLoop: false };
      const onTables = (bytes: number): void => {
        check.endsCrashLoop = isSuspect && crashCount > 1 && bytes <= tableBytesMax;
        if (check.endsCrashLoop)
          logger.warn(
            { waitsFor: 'the check of all its tables' },
            'verifying all tables after repeated crashes',
          );
      };
      await checkEngine({ path, tableBytesMax }, { disk, clock, onTables });
      if (hadDamage) await setStateSuspect(directory, disk, false);
      if (check.endsCrashLoop) await forgetEarlier();
      isSuspect = false;
      // Engines that are opened later hold a snapshot, which is verified as it is received.
      tableBytesMax = 0;
      const engine = await openUnchecked(path);
      // Background work reads the tables that an engine lists, and would stop at a damaged record.
      return isSalvaged ? Object.defineProperty(engine, 'tables', { value: undefined }) : engine;
    };
    return await DataDirectory.load(where, { openEngine, random, isSalvaged, room }, deps);
  }

  /** The part of `open` that needs only the `Disk` port: it takes no lock, and works with any engine. */
  static async load(
    where: Location,
    { isSalvaged, room: given, ...engines }: EngineOptions,
    deps: DataDirectoryDeps,
  ): Promise<DataDirectory> {
    const { directory } = where;
    const { clock, random, logger, opened } = deps;
    const room = given ?? new DiskRoom({ directory, hasBallast: false }, deps);
    const { disk } = room;
    await room.measure();
    await finishSetAside(directory, disk);
    const generations = await Generations.open(
      { directory: stateDirectory(directory) },
      { ...engines, disk, logger },
    );
    opened.add(async () => {
      await generations.close();
    });
    const identity = await openIdentity(where, { disk, random, clock });
    // A salvage serves the state that is in place, and must not remove the others.
    const damagedStates = isSalvaged ? [] : await listDamagedStates(directory, disk);
    const parts = { room, plainDisk: deps.disk, generations, damagedStates, isSalvaged, identity };
    const losses = isSalvaged ? await Losses.read(stateDirectory(directory), disk) : undefined;
    return new DataDirectory(directory, {
      ...parts,
      losses,
      isSeeded: await isSeeded(directory, disk),
    });
  }

  /**
   * Sets the damaged state aside, so that the next start rebuilds it. The node must be closed. Rejects with
   * `UnrepairableError` if the state could not be rebuilt.
   */
  static async repair(
    where: Location & { readonly isDispensable?: boolean },
    damage: CorruptionError,
    deps: Omit<DataDirectoryDeps, 'opened'>,
  ): Promise<void> {
    const unlock = await lockDirectory(where.directory, deps.disk);
    try {
      const stateBytes = await systemStats.directoryBytes(stateDirectory(where.directory));
      await setStateAside({ ...where, damage, stateBytes }, deps);
    } catch (error) {
      await setStateSuspect(where.directory, deps.disk, true);
      throw error;
    } finally {
      await unlock();
    }
  }

  get identity(): Identity {
    return this.#identity;
  }

  /** Durably makes this node an initial member of the cluster. */
  async adopt(decision: ClusterDecision): Promise<void> {
    await this.#adopt(decision.clusterId, bootstrapEntry({ ...decision, checksum: entryChecksum }));
  }

  /** Durably makes this node a member with an empty log. The leader sends everything, including the membership. */
  async enter(clusterId: ClusterId): Promise<void> {
    await this.#adopt(clusterId, undefined);
  }

  /**
   * Durably makes this node the only member of a new cluster, whose log continues the seeded state. The old placement is
   * dropped, because its regions may be gone, and the node announces its own region again.
   */
  async found(clusterId: ClusterId, self: Member): Promise<void> {
    const { nodeId } = this.identity;
    const membership = { voters: [nodeId], learners: [], members: new Map([[nodeId, self]]) };
    await foundState(this.generations.engine, membership);
    await this.generations.syncNames();
    await this.enter(clusterId);
  }

  async #adopt(
    clusterId: ClusterId,
    first: ReturnType<typeof bootstrapEntry> | undefined,
  ): Promise<void> {
    const { directory, disk, identity } = this;
    this.#identity = await adoptCluster({ directory, identity, clusterId, first }, { disk });
  }
}

async function checkEngine(...[options, deps]: Parameters<typeof checkLevelFiles>): Promise<void> {
  const { path } = options;
  const brokenLog = await checkLevelFiles(options, deps).catch(async (error: unknown) => {
    // An older build, which takes only LevelDB's lock, may be changing the files.
    await requireLevelClosed(path);
    throw error;
  });
  if (brokenLog === undefined) return;
  await requireLevelClosed(path);
  // Usually a crash tore the last write. But if the file was damaged later and a single node's Raft log no longer has
  // those entries, this is the only copy, so keep it.
  const bytes = (await deps.disk.read(brokenLog)) ?? new Uint8Array();
  await replaceFile(deps.disk, { directory: path, name: 'DROPPED' }, bytes);
}
