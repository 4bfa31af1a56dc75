/**
 * What a machine forgets when it loses its power. A process that is merely killed loses nothing: the system has its writes, synced
 * or not. So what each write replaces is kept here until a sync, and can be put back.
 *
 * It must never take back what a real disk would have kept; keeping more is right, since a system may write back at any time.
 */
import { fstatSync, readSync, writeSync } from 'node:fs';

/** Beyond these, the oldest writes count as written back. */
const writesMax = 4096;
const bytesMax = 16 * 1024 * 1024;

type Replaced = {
  readonly descriptor: number;
  readonly inode: number;
  readonly position: number;
  /** Zeros beyond the end of the file, whose new length stays. */
  readonly bytes: Buffer;
};

export class UnsyncedWrites {
  /** The oldest first. */
  readonly #writes = new Set<Replaced>();
  #bytes = 0;

  /** Before `length` bytes are written at `position`, through a descriptor that can read, too. */
  beforeWrite(descriptor: number, position: number, length: number): void {
    const bytes = Buffer.alloc(length);
    readSync(descriptor, bytes, 0, length, position);
    this.#writes.add({ descriptor, inode: fstatSync(descriptor).ino, position, bytes });
    this.#bytes += length;
    for (const oldest of this.#writes) {
      if (this.#writes.size <= writesMax && this.#bytes <= bytesMax) break;
      this.#drop(oldest);
    }
  }

  /** All that was written to this file stays, through whichever descriptor. To be called before one is closed, too. */
  keep(descriptor: number): void {
    const { ino } = fstatSync(descriptor);
    for (const write of this.#writes) if (write.inode === ino) this.#drop(write);
  }

  /** The files hold again what they held before the writes that were not kept. */
  takeBack(): void {
    for (const { descriptor, position, bytes } of [...this.#writes].toReversed()) {
      writeSync(descriptor, bytes, 0, bytes.length, position);
    }
  }

  #drop(write: Replaced): void {
    this.#writes.delete(write);
    this.#bytes -= write.bytes.length;
  }
}
