/**
 * The real disk with a power switch. A cut undoes some of the writes, new files and file renames that were not synced.
 * LevelDB writes past it, but syncs each batch.
 */
import * as fs from 'node:fs';
import { dirname } from 'node:path';
import type { Random } from '../../../base/random.ts';
import type { DiskFile } from '../../../storage/disk/disk.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { IoError } from '../../../storage/errors.ts';
import { chance } from '../../../verify/sim/seeded-random.ts';

/** A name is synced with its directory, and bytes with their file. */
type Change = { path: string; readonly isName: boolean; readonly undo: (path: string) => void };

export class PowerDisk extends NodeDisk {
  #unsynced: Change[] = [];
  #operationsLeft = Infinity;

  get isCut(): boolean {
    return this.#operationsLeft < 0;
  }

  /** After `count` more changes or syncs, all others fail. */
  cutAfter(count: number): void {
    if (!this.isCut) this.#operationsLeft = count;
  }

  /** Nothing may use the disk any more. */
  loseUnsynced(random: Random): void {
    for (const { path, undo } of this.#unsynced.splice(0).toReversed())
      if (chance(random, 0.7) && fs.existsSync(path)) undo(path);
  }

  override async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    if (options.create) this.#spend(path);
    const file = await super.open(path, options);
    if (options.create) this.#unsynced.push({ path, isName: true, undo: fs.rmSync });
    const write = async (bytes: Uint8Array, position: number): Promise<void> => {
      this.#spend(path);
      const before = Buffer.concat([file.readSync(position, bytes.length)], bytes.length);
      await file.write(bytes, position);
      this.#unsynced.push({ path, isName: false, undo: (at) => overwrite(at, before, position) });
    };
    const sync = async (): Promise<void> => {
      await this.#sync(path, (change) => !change.isName && change.path === path);
    };
    return {
      path,
      write,
      sync,
      writeDurable: async (bytes, position) => await write(bytes, position).then(sync),
      readSync: (position, length) => file.readSync(position, length),
      size: async () => await file.size(),
      close: async () => await file.close(),
    };
  }

  override async syncDirectory(path: string): Promise<void> {
    await this.#sync(path, (change) => change.isName && dirname(change.path) === path);
  }

  override async rename(source: string, target: string): Promise<void> {
    this.#spend(source);
    const before = await this.read(target);
    await super.rename(source, target);
    this.#unsynced = this.#unsynced.filter(({ path, isName }) => !isName || path !== source);
    for (const change of this.#unsynced)
      if (isWithin(change.path, source)) change.path = target + change.path.slice(source.length);
    const undo = (path: string): void =>
      before === undefined ? fs.rmSync(path, { recursive: true }) : fs.writeFileSync(path, before);
    this.#unsynced.push({ path: target, isName: true, undo });
  }

  override async remove(path: string): Promise<void> {
    await this.removeDirectory(path);
  }

  override async removeDirectory(path: string): Promise<void> {
    this.#spend(path);
    this.#unsynced = this.#unsynced.filter((change) => !isWithin(change.path, path));
    await super.removeDirectory(path);
  }

  async #sync(path: string, covers: (change: Change) => boolean): Promise<void> {
    this.#spend(path);
    this.#unsynced = this.#unsynced.filter((change) => !covers(change));
    await new Promise(setImmediate);
  }

  #spend(path: string): void {
    this.#operationsLeft -= 1;
    if (this.isCut) throw new IoError('the power is cut', { path });
  }
}

function isWithin(path: string, root: string): boolean {
  return path === root || path.startsWith(`${root}/`);
}

function overwrite(path: string, bytes: Uint8Array, position: number): void {
  const descriptor = fs.openSync(path, 'r+');
  fs.writeSync(descriptor, bytes, 0, bytes.length, position);
  fs.closeSync(descriptor);
}
