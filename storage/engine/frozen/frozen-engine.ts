/**
 * Keeps the contents of the engine at one moment as hard links, which outlive the process. The links are read without
 * LevelDB, which would compact them and would verify no checksum.
 */
import type { Clock } from '../../../base/clock.ts';
import { partitionIndex } from '../../../base/partition-index.ts';
import { TimeSlice } from '../../../base/time-slice.ts';
import type { Disk } from '../../disk/disk.ts';
import { replaceFile } from '../../disk/replace-file.ts';
import { damage, IoError } from '../../errors.ts';
import { decodeSealedText, encodeSealedText } from '../../sealed-text.ts';
import { BlockingBudget } from '../blocking-budget.ts';
import { fetchesAtOnceMax, type Engine } from '../engine.ts';
import { fileName } from '../level-directory.ts';
import type { Write } from '../leveldb/encoding.ts';
import { readManifestInTurns } from '../leveldb/level-manifest.ts';
import { ReadMode } from '../raw-values.ts';
import { isPointer, placeOf, type ValuePlace } from '../value-log/value-index.ts';
import { levelOf } from '../value-log/value-log-engine.ts';
import { merge, mergeAll, SortedWrites, tableRun } from './runs.ts';
import type { FrozenFile, KeySpan } from './runs.ts';

type Pair = readonly [key: string, value: string];

/** Holds no descriptor, and so needs no closing. */
export interface FrozenEngine {
  /** Yields pages of about `bytesMax`, which may be empty. Throws `CorruptionError`. */
  scan(span: KeySpan, bytesMax: number): AsyncIterable<readonly Pair[]> | Iterable<readonly Pair[]>;
  /** Estimates the part of the contents that lies in these spans, from 0 to 1. */
  shareOf(spans: readonly KeySpan[]): number;
}

export interface EngineFreezer {
  /** Estimates the size of the engine's contents. */
  measure(): number;
  /** Durably creates the directory `path`. Call the result once that directory is removed. */
  freeze(path: string): Promise<(() => void) | undefined>;
  /** Takes over a directory that an earlier process froze. The result is that of `freeze`. */
  adopt?(path: string): Promise<(() => void) | undefined>;
  open(path: string): Promise<FrozenEngine>;
}

type Deps = { readonly disk: Disk; readonly clock: Clock };
type Table = {
  readonly number: number;
  readonly sizeBytes: number;
  readonly bounds: readonly [first: string, last: string];
};

/** Says how much counts of the MANIFEST and the logs, to which the engine goes on appending. */
const LENGTHS = 'LENGTHS';
const TITLE = 'kvorum frozen-engine 1';
const turnMs = 2;
/** A page also ends after so many writes, because all may be deletions. */
const pageWritesMax = 8192;

export function levelFreezer(current: () => Engine, deps: Deps): EngineFreezer {
  return {
    measure() {
      const engine = current();
      const valueBytes = (engine.valueBytes ?? 0) - (engine.deadValueBytes ?? 0);
      return (engine.tableBytes ?? 0) + (levelOf(engine)?.tableSet.logBytes ?? 0) + valueBytes;
    },
    async freeze(path) {
      const links = await current().linkFiles?.(path);
      if (links === undefined) throw new IoError('the engine has no files to link', { path });
      const lengths = links.files
        .filter(({ name }) => /^MANIFEST|\.log$/.test(name))
        .map(({ name, sizeBytes }) => `${name}:${sizeBytes}`);
      try {
        const text = encodeSealedText(TITLE, [['files', lengths.join(' ')]]);
        await replaceFile(deps.disk, { directory: path, name: LENGTHS }, text);
      } catch (error) {
        links.release?.();
        throw error;
      }
      return links.release;
    },
    adopt: async (path) => current().holdFiles?.(await deps.disk.list(path)),
    open: async (path) => await FrozenLevel.open(path, deps),
  };
}

class FrozenLevel implements FrozenEngine {
  readonly #path: string;
  readonly #deps: Deps;
  readonly #slice: TimeSlice;
  readonly #budget: BlockingBudget;
  readonly #logged: SortedWrites[] = [];
  /** Each level is sorted by first key. Only the tables of level 0 overlap. */
  readonly #levels: Table[][] = [];

  static async open(path: string, deps: Deps): Promise<FrozenLevel> {
    const frozen = new FrozenLevel(path, deps);
    const bytes = await deps.disk.read(`${path}/${LENGTHS}`);
    const text = bytes && decodeSealedText(bytes, TITLE, ['files']);
    if (text?.kind !== 'valid') throw damage(`${path}/${LENGTHS} is missing or invalid`);
    for (const each of text.values[0]?.split(' ') ?? []) {
      const [name = '', length] = each.split(':');
      const file = frozen.#file(name, Number(length));
      await (name.endsWith('.log') ? frozen.#loadLog(file) : frozen.#loadManifest(file));
    }
    return frozen;
  }

  private constructor(path: string, deps: Deps) {
    this.#path = path;
    this.#deps = deps;
    this.#slice = new TimeSlice(deps.clock, turnMs);
    this.#budget = new BlockingBudget(deps.clock);
  }

  shareOf(spans: readonly KeySpan[]): number {
    const all = this.#levels.flat();
    const own = all.filter((table) => spans.some((span) => overlaps(table, span)));
    return all.length === 0 ? 1 : own.length / all.length;
  }

  async *scan(span: KeySpan, bytesMax: number): AsyncGenerator<readonly Pair[]> {
    const [young = [], ...deeper] = this.#levels;
    const logged = mergeAll(this.#logged.map((writes) => writes.run(span)));
    let run = merge(logged, mergeAll(young.map((table) => this.#run([table], span))));
    // The deepest level has most of the writes, which so pass through only one merge.
    for (const tables of deeper) run = merge(run, this.#run(tables, span));
    const mode = new ReadMode();
    let page: [string, string][] = [];
    let [bytes, count] = [0, 0];
    let last: string | undefined;
    for await (const writes of run) {
      for (const { key, value } of writes) {
        if (key !== last && value !== undefined) {
          const stored = mode.decode(value);
          page.push([key, stored]);
          bytes += key.length + (isPointer(stored) ? requirePlace(stored) : stored).length;
        }
        last = key;
        if (bytes < bytesMax && (count += 1) < pageWritesMax) continue;
        yield await this.#withValues(page);
        [page, bytes, count] = [[], 0, 0];
      }
      await this.#slice.yieldIfOver();
    }
    yield await this.#withValues(page);
  }

  /** `tables` do not overlap. */
  async *#run(tables: readonly Table[], span: KeySpan): AsyncGenerator<readonly Write[], void> {
    let at = partitionIndex(tables.length, (each) => (tables[each]?.bounds[1] ?? '') >= span.start);
    for (let table = tables[at]; table && overlaps(table, span); table = tables[++at])
      yield* tableRun(this.#file(fileName(table.number, 'ldb'), table.sizeBytes), span);
  }

  /** Replaces the pointers into the value log. */
  async #withValues(page: readonly [string, string][]): Promise<readonly Pair[]> {
    const pointers = page.filter(([, stored]) => isPointer(stored));
    for (let at = 0; at < pointers.length; at += fetchesAtOnceMax) {
      await Promise.all(
        pointers.slice(at, at + fetchesAtOnceMax).map(async (pair) => {
          pair[1] = (await this.#readValue(requirePlace(pair[1]))).toString('latin1');
        }),
      );
    }
    return page;
  }

  async #readValue({ file: number, position, length }: ValuePlace): Promise<Buffer> {
    const file = this.#file(fileName(number, 'values'), position + length);
    if (!this.#budget.mayBlock()) return await file.read(position, length);
    const startedAt = this.#deps.clock.monotonic();
    const bytes = this.#deps.disk.readSync?.(file.path, position, length);
    this.#budget.charge(startedAt, length);
    return requireWhole(bytes, file.path, length);
  }

  async #loadLog(file: FrozenFile): Promise<void> {
    for (const writes of SortedWrites.ofLog(await file.read(0, file.sizeBytes), file.path)) {
      this.#logged.push(writes);
      await this.#slice.yieldIfOver();
    }
  }

  async #loadManifest({ path, sizeBytes }: FrozenFile): Promise<void> {
    const readSync = (at: number, wanted: number): Uint8Array => {
      const length = Math.min(wanted, sizeBytes - at);
      return requireWhole(this.#deps.disk.readSync?.(path, at, length), path, length);
    };
    const manifest = await readManifestInTurns({ readSync }, this.#deps.clock);
    if (manifest === undefined) throw damage(`${path} has an invalid record`);
    // A damaged last edit passes for a torn edit, and would leave out a table.
    const linked = (await this.#deps.disk.list(this.#path)).filter((name) => name.endsWith('.ldb'));
    const { tables } = manifest;
    if (!linked.every((name) => tables.has(Number.parseInt(name, 10))))
      throw damage(`${path} lacks a table`);
    for (const [number, table] of tables) {
      while (this.#levels.length <= table.level) this.#levels.push([]);
      this.#levels[table.level]?.push({ number, ...table });
    }
    for (const level of this.#levels) level.sort(byBounds);
  }

  #file(name: string, sizeBytes: number): FrozenFile {
    const path = `${this.#path}/${name}`;
    const read: FrozenFile['read'] = async (position, length) =>
      requireWhole(await this.#deps.disk.fetch?.(path, position, length), path, length);
    return { path, sizeBytes, read };
  }
}

/** The versions of a key may span tables, which a compaction numbers in order. */
function byBounds(a: Table, b: Table): number {
  const side = a.bounds[0] === b.bounds[0] ? 1 : 0;
  if (a.bounds[side] === b.bounds[side]) return a.number - b.number;
  return a.bounds[side] < b.bounds[side] ? -1 : 1;
}

function overlaps({ bounds: [first, last] }: Table, { start, end }: KeySpan): boolean {
  return first < end && last >= start;
}

function requirePlace(pointer: string): ValuePlace {
  const place = placeOf(pointer);
  if (place === undefined) throw damage('a pointer into the value log does not match its check');
  return place;
}

function requireWhole(bytes: Uint8Array | undefined, path: string, length: number): Buffer {
  if (bytes?.length !== length) throw damage(`${path} is missing or short`);
  return Buffer.from(bytes.buffer, bytes.byteOffset, length);
}
