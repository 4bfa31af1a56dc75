/** One file of the simulated disk: what a process reads from it, and what the device holds of it. */
import { invariant } from '../../base/invariant.ts';
import type { Random } from '../../base/random.ts';

export const SECTOR_BYTES = 512;

const noBytes = new Uint8Array(0);

type Write = {
  readonly position: number;
  readonly bytes: Uint8Array;
  /** `forgotten`: a sync failed, and no later one will write it. */
  state: 'unsynced' | 'synced' | 'forgotten';
};

export class SimInode {
  /** What a process reads. */
  #visible = new Image();
  /** What the device holds for sure; `#writes` come on top of it, in order. */
  readonly #base = new Image();
  #writes: Write[] = [];

  /** A file that the device holds as it is. */
  static durable(bytes: Uint8Array): SimInode {
    const inode = new SimInode();
    inode.#visible.write(bytes, 0);
    inode.#base.write(bytes, 0);
    return inode;
  }

  get size(): number {
    return this.#visible.size;
  }

  /** Bytes of the caller's own; fewer than `length` only at the end. */
  read(position: number, length: number): Uint8Array {
    return this.#visible.bytes.slice(position, position + length);
  }

  write(bytes: Uint8Array, position: number): void {
    this.#visible.write(bytes, position);
    this.#writes.push({ position, bytes, state: 'unsynced' });
  }

  /** Makes everything durable that no failed sync has made look clean. */
  sync(): void {
    for (const write of this.#writes) {
      write.state = write.state === 'unsynced' ? 'synced' : write.state;
    }
    this.#settle();
  }

  /** What a descriptor opened with O_DSYNC does: it vouches for its own bytes only. */
  syncLastWrite(): void {
    const last = this.#writes.findLast(({ state }) => state === 'unsynced');
    invariant(last !== undefined, 'no write to make durable');
    last.state = 'synced';
    this.#settle();
  }

  forget(): void {
    for (const write of this.#writes) {
      write.state = write.state === 'unsynced' ? 'forgotten' : write.state;
    }
  }

  /** True if the device holds everything. */
  get isAtRest(): boolean {
    return this.#writes.length === 0;
  }

  flipBit(bit: number): void {
    const at = Math.floor(bit / 8);
    invariant(this.isAtRest, 'a bit rots in a file that is at rest');
    invariant(at < this.size, () => `bit ${bit} is behind the end of the file`);
    for (const { bytes: image } of [this.#visible, this.#base]) {
      image[at] = (image[at] ?? 0) ^ (1 << (bit % 8));
    }
  }

  /** Bytes that were meant for another place land here; the file does not grow. */
  overwrite(bytes: Uint8Array, position: number): void {
    invariant(this.isAtRest, 'nobody else writes to the file');
    const fitting = bytes.subarray(0, Math.max(0, this.size - position));
    for (const image of [this.#visible, this.#base]) image.write(fitting, position);
  }

  losePower(random: Random): void {
    // Some crashes lose everything, some nothing: both ends matter as much as the mixtures between them.
    const lot = random.next();
    const keepShare = lot < 0.25 ? 0 : lot > 0.85 ? 1 : random.next();
    const image = this.#base;
    for (const { position, bytes, state } of this.#writes) {
      for (const { start, end } of sectorsOf(position, bytes.length)) {
        const piece = bytes.subarray(start - position, end - position);
        const isKept = state === 'synced' || random.next() < keepShare;
        if (isKept) {
          image.write(piece, start);
        } else if (keepShare > 0 && random.next() < 0.3) {
          const garbage = piece.map(() => Math.floor(random.next() * 256));
          image.write(garbage, start);
        }
      }
    }
    this.#visible = new Image();
    this.#visible.write(image.bytes, 0);
    this.#writes = [];
  }

  /** Moves the oldest writes into the base as long as they are durable. */
  #settle(): void {
    while (this.#writes[0]?.state === 'synced') {
      const { bytes, position } = this.#writes[0];
      this.#base.write(bytes, position);
      this.#writes.shift();
    }
  }
}

/** The bytes of a file, with room to grow: many files are appended to in small pieces. */
class Image {
  #room = noBytes;
  size = 0;

  /** A view: what is written later shows in it as long as the file does not grow. */
  get bytes(): Uint8Array {
    return this.#room.subarray(0, this.size);
  }

  /** What lies between the end and `position` becomes zeros. */
  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.length;
    if (end > this.#room.length) {
      const room = new Uint8Array(Math.max(end, 2 * this.#room.length));
      room.set(this.#room);
      this.#room = room;
    }
    this.#room.set(bytes, position);
    this.size = Math.max(this.size, end);
  }
}

/** [position, position + length) cut at the borders of sectors. */
function sectorsOf(
  position: number,
  length: number,
): readonly { readonly start: number; readonly end: number }[] {
  const pieces: { readonly start: number; readonly end: number }[] = [];
  for (let start = position; start < position + length;) {
    const next = (Math.floor(start / SECTOR_BYTES) + 1) * SECTOR_BYTES;
    const end = Math.min(next, position + length);
    pieces.push({ start, end });
    start = end;
  }
  return pieces;
}
