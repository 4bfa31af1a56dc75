/**
 * The directory `ballast`: files of zeros that hold space for the day on which another program fills the disk. It is
 * released one file at a time, because that program may take whatever the node does not use at once.
 */
import type { Disk } from '../disk/disk.ts';
import { IoError } from '../errors.ts';

export const ballastFileBytes = 2 * 1024 * 1024;

export class Ballast {
  readonly #directory: string;
  readonly #disk: Disk;

  constructor(dataDirectory: string, disk: Disk) {
    this.#directory = `${dataDirectory}/ballast`;
    this.#disk = disk;
  }

  /** Removes one file. Returns false if none is left. */
  async release(): Promise<boolean> {
    const name = (await this.#disk.list(this.#directory)).at(-1);
    if (name !== undefined) await this.#disk.remove(`${this.#directory}/${name}`);
    return name !== undefined;
  }

  /** Removes the files that `fill` would not add for `bytes`. */
  async trim(bytes: number): Promise<void> {
    for (const name of await this.#disk.list(this.#directory)) {
      if ((Number(name) + 1) * ballastFileBytes > bytes)
        await this.#disk.remove(`${this.#directory}/${name}`);
    }
  }

  /** Adds files until it holds `bytes` or `mayAdd` returns false. Returns true if it holds them. */
  async fill(bytes: number, mayAdd: () => boolean): Promise<boolean> {
    try {
      const names = new Set(await this.#disk.list(this.#directory));
      for (let number = 0; (number + 1) * ballastFileBytes <= bytes; number += 1) {
        if (names.has(String(number))) continue;
        if (!mayAdd()) return false;
        await this.#add(`${this.#directory}/${number}`);
      }
      return true;
    } catch (error) {
      // The node works without ballast.
      if (error instanceof IoError) return false;
      throw error;
    }
  }

  /** Needs no sync: the file system sets the space aside at the write. */
  async #add(path: string): Promise<void> {
    await this.#disk.makeDirectory(this.#directory);
    const file = await this.#disk.open(path, { create: true });
    try {
      await file.write(new Uint8Array(ballastFileBytes), 0);
    } catch (error) {
      await this.#disk.remove(path);
      throw error;
    } finally {
      await file.close();
    }
  }
}
