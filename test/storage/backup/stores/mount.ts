/** A directory store on a file system with the habits of a mount. The files are real. */
import { constants, existsSync, readdirSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { DirectoryStore } from '../../../../storage/backup/stores/directory-store.ts';
import { temporaryDirectory } from '../samples.ts';

export type MountHabits = {
  /** As `rclone mount` by default: only the descriptor that created a file writes it, and only in order. */
  readonly isWriteOnce?: boolean;
  /** The first sync of a file completes the file. */
  readonly endsAtSync?: boolean;
};

const failure = (code: string) => Object.assign(new Error(code), { code, syscall: 'write' });

export class Mount {
  readonly root = temporaryDirectory();
  readonly store = new DirectoryStore(this.root, async (...args) => await this.#open(...args));
  quotaBytes = Infinity;
  /** Every write fails with this code. */
  failsWith: string | undefined;
  openCount = 0;
  readonly #habits: MountHabits;

  constructor(habits: MountHabits = {}) {
    this.#habits = habits;
  }

  get files(): string[] {
    const names = readdirSync(this.root, { recursive: true, encoding: 'utf8' });
    return names.map((name) => join(this.root, name)).filter((path) => statSync(path).isFile());
  }

  get usedBytes(): number {
    return this.files.reduce((sum, path) => sum + statSync(path).size, 0);
  }

  async #open(...[path, flags, mode]: Parameters<typeof open>) {
    const { isWriteOnce = false, endsAtSync = false } = this.#habits;
    if (isWriteOnce && typeof flags === 'number' && (flags & constants.O_RDWR) !== 0)
      throw failure('EPERM');
    let isFinal = isWriteOnce && existsSync(path);
    let end = 0;
    const file = await open(path, flags, mode);
    const [write, sync, close] = [
      file.write.bind(file),
      file.sync.bind(file),
      file.close.bind(file),
    ];
    const admit = (length: number, position = end) => {
      if (this.failsWith !== undefined) throw failure(this.failsWith);
      if (isWriteOnce && position !== end) throw failure('ESPIPE');
      if (isFinal) throw failure('EPERM');
      if (this.quotaBytes < Infinity && this.usedBytes + length >= this.quotaBytes)
        throw failure('ENOSPC');
      end = position + length;
    };
    this.openCount += 1;
    return Object.assign(file, {
      async write(bytes: Buffer, at: number, length: number, position: number) {
        admit(length, position);
        return await write(bytes, at, length, position);
      },
      async writeFile(bytes: Buffer) {
        admit(bytes.length);
        await write(bytes);
      },
      async sync() {
        isFinal ||= endsAtSync;
        await sync();
      },
      close: async () => {
        this.openCount -= 1;
        await close();
      },
    });
  }
}
