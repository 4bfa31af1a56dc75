/** Keeps pages until they are read back in order: the first in memory, and the rest in a temporary file. */
import { open, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { deserialize, serialize } from 'node:v8';
import { briefReasonOf } from '../../base/errors.ts';
import { TransferError } from './errors.ts';
import type { Pages } from './item.ts';
import { Scratch } from './scratch.ts';

const lengthBytes = 4;

export class Spool<T> {
  readonly #what: string;
  readonly #inMemory: Buffer[] = [];
  #memoryBytesLeft: number;
  #scratch: Scratch | undefined;
  #file: FileHandle | undefined;
  #fileBytes = 0;

  /** `what` names the items in an error. */
  constructor(what: string, memoryBytesMax = 0) {
    this.#what = what;
    this.#memoryBytesLeft = memoryBytesMax;
  }

  async add(page: readonly T[]): Promise<void> {
    if (page.length === 0) return;
    const bytes = serialize(page);
    this.#memoryBytesLeft -= bytes.length;
    if (this.#memoryBytesLeft >= 0) return void this.#inMemory.push(bytes);
    const frame = Buffer.concat([Buffer.alloc(lengthBytes), bytes]);
    frame.writeUInt32BE(bytes.length);
    try {
      this.#scratch ??= new Scratch(tmpdir());
      this.#file ??= await open(this.#scratch.path, 'a+');
      await this.#file.appendFile(frame);
    } catch (error) {
      throw new TransferError(
        'INVALID_TARGET',
        `${this.#what} can't be kept in ${tmpdir()}: ${briefReasonOf(error)}; set TMPDIR to another directory`,
      );
    }
    this.#fileBytes += frame.length;
  }

  async *read(): Pages<T> {
    const decode: (bytes: Buffer) => readonly T[] = deserialize;
    for (const bytes of this.#inMemory) yield decode(bytes);
    let position = 0;
    const take = async (length: number): Promise<Buffer> => {
      const buffer = Buffer.alloc(length);
      await this.#file?.read(buffer, 0, length, position);
      position += length;
      return buffer;
    };
    while (position < this.#fileBytes)
      yield decode(await take((await take(lengthBytes)).readUInt32BE()));
  }

  async close(): Promise<void> {
    await this.#file?.close();
    this.#scratch?.remove();
  }

  readonly [Symbol.asyncDispose] = (): Promise<void> => this.close();
}
