/** Runs the product's kept backups and uploads, with sections and pieces of a few hundred bytes. */
import { invariant } from '../../../base/invariant.ts';
import {
  BackupError,
  ByteReader,
  hasCode,
  KeptBackups,
  openArchive,
  readStored,
} from '../../../storage/backup/index.ts';
import type { ArchiveHeader, Store } from '../../../storage/backup/index.ts';
import type { KeptBackupsDeps } from '../../../storage/backup/continuous/index.ts';
import {
  isReplicatedKey,
  MemoryDisk,
  type Engine,
  type EngineFreezer,
  type SnapshotRecord,
} from '../../../storage/index.ts';

export type SimState = {
  readonly header: ArchiveHeader & { readonly kind: 'full' };
  readonly records: readonly SnapshotRecord[];
};

export const pieceBytes = 256;
const sectionBytes = 700;
/** The backup of a larger state costs too much time in pieces this small. */
const stateBytesMax = 32 * 1024;

/** What one host keeps through its crashes. A frozen engine is a copy, because the simulated disk has no hard links. */
export class KeptStates {
  readonly #disk = new MemoryDisk();
  readonly #copies = new Map<string, readonly SnapshotRecord[]>();
  /** Includes the damaged copies, whose backups use a view instead. */
  readonly #released = new Set<string>();
  #lastBytes = 0;

  /** Returns true if `records` are not the frozen state of the backup `id`. A view of the running engine has no copy. */
  differs(id: string, records: readonly SnapshotRecord[]): boolean {
    const [, copy] =
      [...this.#copies].find(([path]) => path.endsWith(id) && !this.#released.has(path)) ?? [];
    const own = copy?.filter(([key]) => isReplicatedKey(key));
    // A stored record begins with its checksum, and a large value may be stored in another form.
    const isSame = ([key, record]: SnapshotRecord, at: number): boolean =>
      own?.[at]?.[0] === key && (record.length >= 2048 || own[at][1].endsWith(record));
    return own !== undefined && !(own.length === records.length && records.every(isSame));
  }

  open(deps: KeptBackupsDeps, engine: () => Engine): KeptBackups {
    const freezer: EngineFreezer = {
      measure: () => Number(this.#lastBytes <= stateBytesMax),
      freeze: async (path) => {
        const copy = await copyOf(engine());
        this.#lastBytes = copy.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
        this.#copies.set(path, copy);
        await this.#disk.makeDirectory(path);
        return () => void this.#released.add(path);
      },
      open: async (path) =>
        await Promise.resolve({
          shareOf: () => 1,
          scan: ({ start, end }) => [
            (this.#copies.get(path) ?? []).filter(([key]) => key >= start && key < end),
          ],
        }),
    };
    return new KeptBackups({
      ...deps,
      disk: this.#disk,
      freezer,
      limits: { stateBytesMin: 1, sectionBytes },
    });
  }
}

async function copyOf(engine: Engine): Promise<readonly SnapshotRecord[]> {
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterate({ start: '', end: '\u00FF', reverse: false });
  const pairs: SnapshotRecord[] = [];
  for (let page = await iterator.next(1000); page.length > 0; page = await iterator.next(1000))
    pairs.push(...page);
  await iterator.close();
  snapshot.close();
  return pairs;
}

type Send = <Result>(act: () => Result) => Promise<Result>;

const atOnce: Send = async (act) => await Promise.resolve(act());

type Hooks = {
  /** Throws to refuse a write of this size. */
  readonly admit?: (bytes: number) => void;
  /** Called when an object has appeared. */
  readonly onPut?: (name: string) => void;
  /** Carries out a delete. */
  readonly remove?: (name: string) => void;
};

/** `send` delays or fails a request. */
export function objectStore(
  objects: Map<string, Buffer>,
  send = atOnce,
  { admit, onPut, remove = (name) => objects.delete(name) }: Hooks = {},
): Store {
  // Only the first ten pieces meet delays and faults, so that any upload ends within a run.
  const sendFor = (name: string): Send => (/\/\w+-(?!0{8})\d{9}$/.test(name) ? atOnce : send);
  return {
    locate: (name) => name,
    async put(name, content, signal) {
      const bytes = await new ByteReader(content).read(Infinity);
      signal?.throwIfAborted();
      await sendFor(name)(() => {
        admit?.(bytes.length);
        objects.set(name, bytes);
        onPut?.(name);
      });
    },
    async *get(name, _, { offset = 0 } = {}) {
      const bytes = await send(() => objects.get(name));
      if (bytes === undefined) throw new BackupError('NOT_FOUND', `there is no ${name}`);
      yield bytes.subarray(offset);
    },
    async *list(folder, { startAfter = '', signal } = {}) {
      signal?.throwIfAborted();
      const found = await send(() =>
        [...objects].filter(([name]) => name.startsWith(folder) && name > startAfter),
      );
      yield* found
        .toSorted(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, { length }]) => ({ name, bytes: length }));
    },
    async delete(name, signal) {
      signal?.throwIfAborted();
      await sendFor(name)(() => remove(name));
    },
    close: () => undefined,
  };
}

/** Reads a full backup as a restore does. Returns the message of any damage. */
export async function readState(
  objects: Map<string, Buffer>,
  name: string,
): Promise<SimState | string> {
  const store = objectStore(objects);
  try {
    const archive = await openArchive(readStored(store, name), { name });
    invariant(archive.kind === 'full', 'only full backups are uploaded');
    const records: SnapshotRecord[] = [];
    for await (const batch of archive.batches) records.push(...batch);
    return { header: archive.header, records };
  } catch (error) {
    if (hasCode(error, 'CORRUPTION')) return String(error);
    throw error;
  }
}
