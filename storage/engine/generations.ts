/**
 * The state machine's engines on disk, one directory per generation. The file CURRENT names the current generation;
 * replacing it atomically installs a received snapshot.
 *
 *     state/CURRENT                   replaced atomically
 *     state/<16 hex digits>/          one generation: the engine's files
 *     state/<16 hex digits>/changes/  its change log
 *     state/staging/<snapshot id>/    an engine that is receiving a snapshot
 *     state/outgoing-<snapshot id>/   hard links to the files of a snapshot that is being sent
 *
 * A generation's number is a random prefix and a count. LevelDB creates and deletes files by path in a thread of its own,
 * so it would destroy a state of the same name that is mounted in its place (W-20).
 *
 * The current engine's lock excludes older builds that do not use `../directory-lock.ts`. It is released only after the
 * next generation is current and locked, and `open` rereads CURRENT after taking a lock.
 */
import { isCount } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { CorruptionError, LockedError, UnknownFormatError } from '../errors.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import type { Engine, LinkedFile } from './engine.ts';
import type { EngineDirectory, LinkedDirectory, StagedEngine } from './engine-directory.ts';
import { HEADER } from './staged-files.ts';

const CURRENT = 'CURRENT';
const STAGING = 'staging';
const OUTGOING = 'outgoing-';
const CHANGES = 'changes';
const TITLE = 'kvorum state 1';
const FIRST_COUNT = 1;
/** Their product is the limit of safe integers, which every release reads. */
const COUNTS = 2 ** 16;
const PREFIXES = 2 ** 37;

type GenerationsDeps = {
  readonly disk: Disk;
  /** Opens and locks the engine in an existing directory, creating it if the directory is empty. */
  readonly openEngine: (path: string) => Promise<Engine>;
  readonly logger: Logger;
  /** Without it the prefix is 0, which suits only a disk that nothing can be mounted on. */
  readonly random?: Random | undefined;
};

type KeptLinks = { readonly name: string; readonly files: readonly string[] };

export class Generations implements EngineDirectory {
  readonly keptLinks: readonly LinkedDirectory[];
  readonly #directory: string;
  readonly #deps: GenerationsDeps;
  #generation: number;
  #engine: Engine;
  #staged: Staged | undefined;
  #retired: { readonly engine: Engine; readonly path: string } | undefined;
  #closing: Promise<void> | undefined;

  /**
   * Opens the current engine, or creates the first, and removes other generations. Keeps staged data. Throws
   * `LockedError` if another process has the state open, and `CorruptionError` if CURRENT is damaged or missing.
   */
  static async open(
    options: { readonly directory: string },
    deps: GenerationsDeps,
  ): Promise<Generations> {
    const { directory } = options;
    const { disk } = deps;
    await disk.makeDirectory(directory);
    const named = await findCurrent(disk, directory);
    const generation =
      named ?? (await findFirst(disk, directory)) ?? drawGeneration(FIRST_COUNT, deps);
    const path = `${directory}/${nameOf(generation)}`;
    if (named !== undefined) await requireGeneration(disk, directory, named);
    await disk.makeDirectory(path);
    const engine = await deps.openEngine(path);
    try {
      if ((await findCurrent(disk, directory)) !== named) {
        throw new LockedError(`the state in ${directory} is open in another process`);
      }
      if (named === undefined) {
        await disk.syncDirectory(path);
        await storeCurrent(disk, directory, generation);
      }
      const kept = await removeOthers(disk, directory, generation);
      return new Generations(directory, deps, { generation, engine, kept });
    } catch (error) {
      await engine.close();
      throw error;
    }
  }

  private constructor(
    directory: string,
    deps: GenerationsDeps,
    current: {
      readonly generation: number;
      readonly engine: Engine;
      readonly kept: readonly KeptLinks[];
    },
  ) {
    this.#directory = directory;
    this.#deps = deps;
    this.#generation = current.generation;
    this.#engine = current.engine;
    this.keptLinks = current.kept.map(({ name, files }) => {
      const { path, remove } = this.#linksIn(name);
      const release = current.engine.holdFiles?.(files);
      return { path, remove: async () => await remove().then(release) };
    });
  }

  get engine(): Engine {
    return this.#engine;
  }

  get files(): EngineDirectory['files'] {
    return { disk: this.#deps.disk, directory: `${this.#path(this.#generation)}/${CHANGES}` };
  }

  async syncNames(): Promise<void> {
    await this.#deps.disk.syncDirectory(this.#path(this.#generation));
  }

  /** Makes every file of the current engine durable. Call it after `close`. */
  async syncFiles(): Promise<void> {
    await syncEngineFiles(this.#deps.disk, this.#path(this.#generation));
  }

  async linkFiles(
    id: string,
    onPinned?: () => void,
  ): Promise<(LinkedDirectory & { readonly files: readonly LinkedFile[] }) | undefined> {
    const { path, remove } = this.#linksIn(`${OUTGOING}${id}`);
    const links = await this.#engine.linkFiles?.(path, onPinned).catch(async (error: unknown) => {
      await remove();
      throw error;
    });
    if (links === undefined) return undefined;
    return { path, files: links.files, remove: async () => await remove().then(links.release) };
  }

  #linksIn(name: string): LinkedDirectory {
    const { disk, logger } = this.#deps;
    const path = `${this.#directory}/${name}`;
    const remove = async (): Promise<void> => {
      try {
        await disk.remove(`${path}/${HEADER}`);
        await disk.removeDirectory(path);
      } catch (error) {
        logger.warn({ err: error, path }, 'could not remove an old state');
      }
    };
    return { path, remove };
  }

  async listStaged(): Promise<readonly string[]> {
    return await this.#deps.disk.list(`${this.#directory}/${STAGING}`);
  }

  async stagingPath(id: string): Promise<string> {
    const path = this.#requireStageable(id);
    await this.#removeStaged((name) => name !== id);
    return path;
  }

  /** Returns the path. */
  #requireStageable(id: string): string {
    invariant(/^[\w-]+$/.test(id), () => `invalid staging id: ${id}`);
    invariant(this.#staged === undefined, 'another engine is already staged');
    invariant(this.#closing === undefined, 'stage after close');
    return `${this.#directory}/${STAGING}/${id}`;
  }

  async stage(id: string): Promise<StagedEngine> {
    const { disk } = this.#deps;
    const path = this.#requireStageable(id);
    await this.#removeStaged((name) => name !== id);
    const engine = await this.#openStaged(path);
    const staged = new Staged(path, engine, {
      disk,
      install: async () => await this.#install(path),
      onClosed: () => {
        this.#staged = undefined;
      },
    });
    this.#staged = staged;
    return staged;
  }

  async clearStaged(): Promise<void> {
    invariant(this.#staged === undefined, 'cannot clear a staged engine that is open');
    await this.#removeStaged(() => true);
  }

  async #removeStaged(isObsolete: (name: string) => boolean): Promise<void> {
    const { disk } = this.#deps;
    const staging = `${this.#directory}/${STAGING}`;
    for (const name of await disk.list(staging)) {
      if (isObsolete(name)) await disk.removeDirectory(`${staging}/${name}`);
    }
  }

  async retire(): Promise<void> {
    const retired = this.#retired;
    if (retired === undefined) return;
    this.#retired = undefined;
    await retired.engine.close();
    try {
      await this.#deps.disk.removeDirectory(retired.path);
    } catch (error) {
      // The next start removes it.
      this.#deps.logger.warn({ err: error, path: retired.path }, 'could not remove an old state');
    }
  }

  async close(): Promise<void> {
    this.#closing ??= this.#close();
    await this.#closing;
  }

  async #close(): Promise<void> {
    await this.#staged?.close();
    await this.#retired?.engine.close();
    await this.#engine.close();
  }

  /** Resumes a staged engine left by a crash, unless it is damaged. */
  async #openStaged(path: string): Promise<Engine> {
    const { disk, openEngine } = this.#deps;
    await disk.makeDirectory(path);
    try {
      return await openEngine(path);
    } catch (error) {
      if (!(error instanceof CorruptionError)) throw error;
      await disk.removeDirectory(path);
      await disk.makeDirectory(path);
      return await openEngine(path);
    }
  }

  async #install(staged: string): Promise<void> {
    invariant(this.#retired === undefined, 'install before the previous engine was retired');
    const { disk, openEngine } = this.#deps;
    const generation = drawGeneration((this.#generation + 1) % COUNTS, this.#deps);
    const path = this.#path(generation);
    await disk.rename(staged, path);
    await disk.syncDirectory(this.#directory);
    await disk.syncDirectory(`${this.#directory}/${STAGING}`);
    // Lock it before CURRENT names it, or another process could lock it first.
    const engine = await openEngine(path);
    try {
      await disk.syncDirectory(path);
      await storeCurrent(disk, this.#directory, generation);
    } catch (error) {
      await engine.close();
      throw error;
    }
    this.#retired = { engine: this.#engine, path: this.#path(this.#generation) };
    this.#engine = engine;
    this.#generation = generation;
  }

  #path(generation: number): string {
    return `${this.#directory}/${nameOf(generation)}`;
  }
}

type StagedDeps = {
  readonly disk: Disk;
  /** Makes the sealed engine current. */
  readonly install: () => Promise<void>;
  /** Called after an install or discard. */
  readonly onClosed: () => void;
};

class Staged implements StagedEngine {
  readonly engine: Engine;
  readonly #path: string;
  readonly #deps: StagedDeps;
  #state: 'open' | 'sealed' | 'gone' = 'open';

  constructor(path: string, engine: Engine, deps: StagedDeps) {
    this.#path = path;
    this.engine = engine;
    this.#deps = deps;
  }

  async seal(): Promise<void> {
    invariant(this.#state === 'open', () => `sealing an engine that is ${this.#state}`);
    const { disk } = this.#deps;
    await this.engine.close();
    await syncEngineFiles(disk, this.#path);
    this.#state = 'sealed';
  }

  async install(): Promise<void> {
    invariant(this.#state === 'sealed', () => `installing an engine that is ${this.#state}`);
    this.#state = 'gone';
    await this.#deps.install();
    this.#deps.onClosed();
  }

  async discard(): Promise<void> {
    if (this.#state === 'gone') return;
    this.#state = 'gone';
    try {
      await this.close();
      await this.#deps.disk.removeDirectory(this.#path);
    } finally {
      // The next `stage` removes any remains.
      this.#deps.onClosed();
    }
  }

  /** Keeps the staged data for the next start. */
  async close(): Promise<void> {
    await this.engine.close();
  }
}

/** An engine syncs only its log; data that it moved to other files may not be durable yet. It must be closed. */
async function syncEngineFiles(disk: Disk, path: string): Promise<void> {
  for (const name of await disk.list(path)) {
    if (name === CHANGES) continue;
    const file = await disk.open(`${path}/${name}`, { create: false });
    try {
      await file.sync();
    } finally {
      await file.close();
    }
  }
  await disk.syncDirectory(path);
}

/** Returns the generation that CURRENT names, or undefined if the file does not exist. */
async function findCurrent(disk: Disk, directory: string): Promise<number | undefined> {
  const path = `${directory}/${CURRENT}`;
  const bytes = await disk.read(path);
  if (bytes === undefined) return undefined;
  if (new TextDecoder().decode(bytes).startsWith('MANIFEST-')) {
    throw new CorruptionError(
      `${directory} was written by a build before the first release, in an unsupported layout. Remove the directory ` +
        `${directory} (not the log) and restart: the node rebuilds its state from the log or from a snapshot of the leader.`,
    );
  }
  const text = decodeSealedText(bytes, TITLE, ['generation']);
  if (text.kind === 'unknownVersion') {
    throw new UnknownFormatError(
      `${path} has a format that this version of Kvorum does not support. Start the node with the version ` +
        `that wrote it, or a later one.`,
    );
  }
  const [value = ''] = text.kind === 'valid' ? text.values : [];
  const generation = findGeneration(value);
  if (generation === undefined) {
    throw new CorruptionError(`${path} is damaged: its checksum or format is invalid`);
  }
  return generation;
}

async function storeCurrent(disk: Disk, directory: string, generation: number): Promise<void> {
  const bytes = encodeSealedText(TITLE, [['generation', nameOf(generation)]]);
  await replaceFile(disk, { directory, name: CURRENT }, bytes);
}

function drawGeneration(count: number, { random }: GenerationsDeps): number {
  return Math.floor((random?.next() ?? 0) * PREFIXES) * COUNTS + count;
}

/** Returns the generation of an interrupted first start. Without CURRENT, no other may exist. */
async function findFirst(disk: Disk, directory: string): Promise<number | undefined> {
  const found = (await disk.list(directory)).flatMap((name) => findGeneration(name) ?? []);
  if (found.length > 1 || found.some((generation) => generation % COUNTS !== FIRST_COUNT)) {
    throw new CorruptionError(
      `${directory}/${CURRENT} is missing, although the directory holds a state`,
    );
  }
  return found[0];
}

/**
 * Throws if the named generation is gone. Otherwise `open` would create an empty engine and remove the other
 * generations, one of which may hold the state.
 */
async function requireGeneration(disk: Disk, directory: string, named: number): Promise<void> {
  const path = `${directory}/${nameOf(named)}`;
  if ((await disk.list(path)).some((name) => name !== CHANGES)) return;
  if ((await findCurrent(disk, directory)) !== named) {
    throw new LockedError(`the state in ${directory} is open in another process`);
  }
  throw new CorruptionError(`${path} is missing or empty, although ${CURRENT} names it`);
}

/** Removes the generations left by an interrupted install, and links that cannot be resumed. Returns the other links. */
async function removeOthers(
  disk: Disk,
  directory: string,
  generation: number,
): Promise<readonly KeptLinks[]> {
  const kept: KeptLinks[] = [];
  for (const name of await disk.list(directory)) {
    const found = findGeneration(name);
    if (found === undefined ? !name.startsWith(OUTGOING) : found === generation) continue;
    const path = `${directory}/${name}`;
    const files = found === undefined ? await disk.list(path) : [];
    if (files.includes(HEADER)) kept.push({ name, files });
    else await disk.removeDirectory(path);
  }
  return kept;
}

function nameOf(generation: number): string {
  return generation.toString(16).padStart(16, '0');
}

function findGeneration(name: string): number | undefined {
  const generation = /^[0-9a-f]{16}$/.test(name) ? Number.parseInt(name, 16) : -1;
  return isCount(generation) ? generation : undefined;
}
