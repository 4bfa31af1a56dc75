/** Yarn's Plug'n'Play replaces `open` of fs/promises. Its handles have a real descriptor, but lack these abilities. */
import { fdatasync, fsync, writeFile } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { promisify } from 'node:util';

type Chunk = string | Uint8Array;

export async function completeYarnFileHandles(): Promise<void> {
  const sample = await open(process.execPath);
  await sample.close();
  Object.assign(Object.getPrototypeOf(sample), {
    sync(this: FileHandle): Promise<void> {
      return promisify(fsync)(this.fd);
    },
    datasync(this: FileHandle): Promise<void> {
      return promisify(fdatasync)(this.fd);
    },
    async writeFile(this: FileHandle, data: Chunk | AsyncIterable<Chunk> | Chunk[]): Promise<void> {
      const chunks = typeof data === 'string' || ArrayBuffer.isView(data) ? [data] : data;
      for await (const chunk of chunks) await promisify(writeFile)(this.fd, chunk);
    },
    [Symbol.asyncDispose](this: FileHandle): Promise<void> {
      return this.close();
    },
  });
}
