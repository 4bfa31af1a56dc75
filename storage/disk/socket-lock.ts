/**
 * Locks a directory on Linux by binding an abstract Unix socket named after its inode. The kernel frees the name when
 * the process exits, and no file operation releases it. The lock is scoped to the network namespace. A socket file
 * would break `fs.cp` of the directory.
 */
import { closeSync, fstatSync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import { codeOf } from '../../base/errors.ts';
import { LockedError } from '../errors.ts';
import { isPermitted } from '../../base/runtime.ts';

/** The size of `sun_path`. Runtimes differ in whether they pad a shorter name with zeros. */
const nameLength = 108;

/** Returns the unlock function, or undefined if abstract sockets are unavailable. Rejects with `LockedError`. */
export async function lockBySocket(directory: string): Promise<(() => Promise<void>) | undefined> {
  if (process.platform !== 'linux' || !isPermitted({ name: 'net' })) return undefined;
  // The open descriptor keeps the inode number from being reused.
  const descriptor = openSync(directory, 'r');
  const server = createServer((socket) => socket.destroy());
  try {
    const { dev, ino } = fstatSync(descriptor, { bigint: true });
    const path = `\0kvorum-lock-${dev}-${ino}`.padEnd(nameLength, '.');
    await new Promise<void>((resolve, reject) => {
      // Without `exclusive`, the workers of node:cluster would share one socket.
      server.on('error', reject).listen({ path, exclusive: true }, resolve);
    });
  } catch (error) {
    closeSync(descriptor);
    if (codeOf(error) === 'EADDRINUSE') {
      throw new LockedError(`${directory} is open in another process, or elsewhere in this one`);
    }
    // A sandbox may forbid the socket.
    return undefined;
  }
  server.unref();
  return async () => {
    await new Promise((resolve) => {
      server.close(resolve);
    });
    closeSync(descriptor);
  };
}
