/**
 * An ordered store on the simulated disk that loses what LevelDB loses. Batches go into a log of blocks, and recovery
 * silently skips a damaged block. So an unsynced batch may vanish while later ones survive, which rules D-4 and D-5
 * guard against.
 *   <n>.table   everything before log n, written as a whole
 *   <n>.log     the batches since, in blocks of records: crc u32 | length u16 | type u8 | fragment of a batch
 *
 * Each open, and each log that grows too long, starts a new pair. The old pair is removed once the new one is durable.
 */
import { crc32 } from 'node:zlib';
import { invariant } from '../../../base/invariant.ts';
import { CorruptionError, MemoryEngine } from '../../../storage/index.ts';
import type {
  Disk,
  DiskFile,
  Engine,
  EngineSnapshot,
  EngineWrite,
} from '../../../storage/index.ts';
import type { SlowReads } from './slow-reads.ts';

/** Two sectors, so that a single block can be damaged even when batches are small. */
const BLOCK_BYTES = 1024;
const RECORD_HEADER_BYTES = 7;
const LOG_BYTES_MAX = 32 * 1024;

const WHOLE = 1;
const FIRST = 2;
const MIDDLE = 3;
const LAST = 4;

export type SimEngineOptions = {
  readonly directory: string;
  /** False in the mutant of rule D-4: batches are written but not synced. */
  readonly isBarrierOn: boolean;
  /** A longer log is replaced by a table of everything, which is slow for a large state. */
  readonly logBytesMax?: number | undefined;
  readonly slowReads?: SlowReads | undefined;
};

export class SimEngine implements Engine {
  readonly #options: SimEngineOptions;
  readonly #disk: Disk;
  readonly #memory: MemoryEngine;
  readonly #contents: { current: ReadonlyMap<string, string> };
  #number: number;
  #log: DiskFile;
  #end = 0;

  static async open(options: SimEngineOptions, disk: Disk): Promise<SimEngine> {
    const { directory } = options;
    await disk.makeDirectory(directory);
    const numbers = (await disk.list(directory))
      .filter((name) => name.endsWith('.table'))
      .map((name) => Number.parseInt(name, 10));
    const number = Math.max(0, ...numbers);
    const contents = new Map<string, string>();
    if (number > 0) {
      const table = await disk.read(`${directory}/${number}.table`);
      applyBatch(contents, decodeSealed(`${directory}/${number}.table`, table));
      const log = await disk.read(`${directory}/${number}.log`);
      for (const batch of batchesIn(log ?? new Uint8Array())) applyBatch(contents, batch);
    }
    const log = await beginPair(disk, directory, { number: number + 1, contents });
    await removeOthers(disk, directory, number + 1);
    return new SimEngine(options, disk, { number: number + 1, log, contents });
  }

  private constructor(
    options: SimEngineOptions,
    disk: Disk,
    opened: {
      readonly number: number;
      readonly log: DiskFile;
      readonly contents: ReadonlyMap<string, string>;
    },
  ) {
    this.#options = options;
    this.#disk = disk;
    this.#number = opened.number;
    this.#log = opened.log;
    this.#contents = { current: opened.contents };
    this.#memory = new MemoryEngine(this.#contents);
  }

  get(key: string): string | undefined {
    this.#options.slowReads?.onDirectLookup(key);
    return this.#memory.get(key);
  }

  async fetch(key: string): Promise<string | undefined> {
    const slow = this.#options.slowReads?.fetch(() => this.#contents.current.get(key));
    return await (slow ?? this.#memory.fetch(key));
  }

  mayBlock(): boolean {
    return this.#options.slowReads?.mayBlock() ?? true;
  }

  countLevel0(): number {
    return this.#options.slowReads?.countLevel0() ?? 0;
  }

  snapshot(): EngineSnapshot {
    return this.#memory.snapshot();
  }

  async write(writes: Iterable<EngineWrite>): Promise<void> {
    const batch = [...writes];
    invariant(batch.length > 0, 'an empty batch writes nothing');
    if (this.#end > (this.#options.logBytesMax ?? LOG_BYTES_MAX)) await this.#beginNext();
    const bytes = encodeRecords(encodeBatch(batch), this.#end);
    if (this.#options.isBarrierOn) await this.#log.writeDurable(bytes, this.#end);
    else await this.#log.write(bytes, this.#end);
    this.#end += bytes.length;
    await this.#memory.write(batch);
  }

  /** Flips a bit in a replicated record, without the engine noticing. Both draws are in [0, 1). Returns false if there is none. */
  rot(which: number, where: number): boolean {
    const records = [...this.#contents.current].filter(([key]) => /^[bdenpqst]/.test(key));
    const [key, value] = records[Math.floor(which * records.length)] ?? [];
    if (key === undefined || value === undefined) return false;
    this.#options.slowReads?.onDamaged();
    const bytes = Buffer.from(value, 'latin1');
    const bit = Math.floor(where * 8 * bytes.length);
    bytes.writeUInt8(bytes.readUInt8(bit >>> 3) ^ (1 << (bit & 7)), bit >>> 3);
    this.#contents.current = new Map(this.#contents.current).set(key, bytes.toString('latin1'));
    return true;
  }

  async close(): Promise<void> {
    await this.#memory.close();
    await this.#log.close();
  }

  async #beginNext(): Promise<void> {
    await this.#log.close();
    const { directory } = this.#options;
    this.#number += 1;
    const pair = { number: this.#number, contents: this.#contents.current };
    this.#log = await beginPair(this.#disk, directory, pair);
    this.#end = 0;
    await removeOthers(this.#disk, directory, this.#number);
  }
}

/** Durably creates a table and an empty log, and returns the log. */
async function beginPair(
  disk: Disk,
  directory: string,
  pair: { readonly number: number; readonly contents: ReadonlyMap<string, string> },
): Promise<DiskFile> {
  const { number, contents } = pair;
  const path = `${directory}/${number}`;
  for (const leftover of [`${path}.log`, `${path}.tmp`]) await disk.remove(leftover);
  const log = await disk.open(`${path}.log`, { create: true });
  const puts = [...contents].map(([key, value]) => ({ kind: 'put', key, value }) as const);
  const table = await disk.open(`${path}.tmp`, { create: true });
  await table.writeDurable(encodeSealed(puts), 0);
  await table.close();
  await disk.rename(`${path}.tmp`, `${path}.table`);
  await disk.syncDirectory(directory);
  return log;
}

async function removeOthers(disk: Disk, directory: string, kept: number): Promise<void> {
  for (const name of await disk.list(directory)) {
    const number = Number.parseInt(name, 10);
    if (!Number.isNaN(number) && number !== kept) await disk.remove(`${directory}/${name}`);
  }
}

function applyBatch(contents: Map<string, string>, batch: readonly EngineWrite[]): void {
  for (const write of batch) {
    if (write.kind === 'put') contents.set(write.key, write.value);
    else contents.delete(write.key);
  }
}

function encodeSealed(batch: readonly EngineWrite[]): Uint8Array {
  const payload = encodeBatch(batch);
  const bytes = Buffer.alloc(4 + payload.length);
  bytes.writeUInt32BE(crc32(payload), 0);
  bytes.set(payload, 4);
  return bytes;
}

function decodeSealed(path: string, bytes: Uint8Array | undefined): readonly EngineWrite[] {
  const buffer = Buffer.from(bytes ?? new Uint8Array());
  const payload = buffer.subarray(4);
  if (buffer.length < 4 || crc32(payload) !== buffer.readUInt32BE(0)) {
    throw new CorruptionError(`${path} is damaged`);
  }
  return decodeBatch(payload);
}

/** Splits the non-empty `payload` into records that do not cross a block boundary. `at` is the offset of the first. */
function encodeRecords(payload: Uint8Array, at: number): Uint8Array {
  const parts: Uint8Array[] = [];
  let position = at;
  let taken = 0;
  while (taken < payload.length) {
    const blockLeft = BLOCK_BYTES - (position % BLOCK_BYTES);
    if (blockLeft <= RECORD_HEADER_BYTES) {
      parts.push(new Uint8Array(blockLeft));
      position += blockLeft;
      continue;
    }
    const length = Math.min(blockLeft - RECORD_HEADER_BYTES, payload.length - taken);
    const isLast = taken + length === payload.length;
    const type = taken === 0 ? (isLast ? WHOLE : FIRST) : isLast ? LAST : MIDDLE;
    const fragment = payload.subarray(taken, taken + length);
    const header = Buffer.alloc(RECORD_HEADER_BYTES);
    header.writeUInt32BE(crc32(fragment, type), 0);
    header.writeUInt16BE(length, 4);
    header.writeUInt8(type, 6);
    parts.push(header, fragment);
    position += RECORD_HEADER_BYTES + length;
    taken += length;
  }
  return Buffer.concat(parts);
}

/** Yields all complete batches. Skips the rest of a damaged block, and any batch that lacks a fragment. */
function* batchesIn(bytes: Uint8Array): Generator<readonly EngineWrite[]> {
  const buffer = Buffer.from(bytes);
  let begun: Uint8Array[] | undefined;
  let at = 0;
  while (at + RECORD_HEADER_BYTES <= buffer.length) {
    const blockEnd = (Math.floor(at / BLOCK_BYTES) + 1) * BLOCK_BYTES;
    const record =
      at + RECORD_HEADER_BYTES < blockEnd ? readRecord(buffer, at, blockEnd) : undefined;
    if (record === undefined) {
      if (at + RECORD_HEADER_BYTES < blockEnd) begun = undefined;
      at = blockEnd;
      continue;
    }
    const { type, fragment } = record;
    at += RECORD_HEADER_BYTES + fragment.length;
    if (type === WHOLE || type === FIRST) begun = [fragment];
    else begun?.push(fragment);
    if ((type === WHOLE || type === LAST) && begun !== undefined) {
      yield decodeBatch(Buffer.concat(begun));
      begun = undefined;
    }
  }
}

function readRecord(
  buffer: Buffer,
  at: number,
  blockEnd: number,
): { readonly type: number; readonly fragment: Uint8Array } | undefined {
  const length = buffer.readUInt16BE(at + 4);
  const type = buffer.readUInt8(at + 6);
  const end = at + RECORD_HEADER_BYTES + length;
  if (type < WHOLE || type > LAST || end > Math.min(blockEnd, buffer.length)) return undefined;
  const fragment = buffer.subarray(at + RECORD_HEADER_BYTES, end);
  return crc32(fragment, type) === buffer.readUInt32BE(at) ? { type, fragment } : undefined;
}

/** Keys and values are length-prefixed latin1 strings. */
function encodeBatch(batch: readonly EngineWrite[]): Uint8Array {
  let text = '';
  for (const write of batch) {
    text +=
      write.kind === 'put'
        ? `\x01${counted(write.key)}${counted(write.value)}`
        : `\x00${counted(write.key)}`;
  }
  return Buffer.from(text, 'latin1');
}

function counted(text: string): string {
  const { length } = text;
  return (
    String.fromCharCode(length >>> 24, (length >>> 16) & 255, (length >>> 8) & 255, length & 255) +
    text
  );
}

function decodeBatch(bytes: Uint8Array): readonly EngineWrite[] {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const batch: EngineWrite[] = [];
  let at = 0;
  const text = (): string => {
    const start = at + 4;
    at = start + buffer.readUInt32BE(at);
    return buffer.toString('latin1', start, at);
  };
  while (at < buffer.length) {
    const isPut = buffer.readUInt8(at) === 1;
    at += 1;
    const key = text();
    batch.push(isPut ? { kind: 'put', key, value: text() } : { kind: 'delete', key });
  }
  invariant(at === buffer.length, 'the lengths in a batch add up to its size');
  return batch;
}
