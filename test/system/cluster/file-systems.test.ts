/** A node on a file system that lacks a feature. A preloaded library makes the system's call fail. Needs a C compiler. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isMissing } from '../interop/tools.ts';
import { program } from '../../support/cluster/cluster-process.ts';
import { freePorts } from '../../support/free-ports.ts';

const failLock = (errno: string): string => `
  int fcntl(int descriptor, int command, void *argument) {
    if (command != 6 /* F_SETLK */) return syscall(SYS_fcntl, descriptor, command, argument);
    errno = ${errno};
    return -1;
  }
  int fcntl64(int descriptor, int command, void *argument) { return fcntl(descriptor, command, argument); }`;
const failSync = 'int fsync(int descriptor) { errno = EINVAL; return -1; }';

test.skipIf(isMissing('gcc libc6-dev', 'cc', ['--version'])).each([
  ['locks', failLock('ENOLCK'), /No locks available.*supports file locks/],
  ['the call for locks', failLock('ENOSYS'), /supports file locks/],
  ['a free lock', failLock('EAGAIN'), /another process/],
  ['a sync of directories', failSync, /EINVAL.*can sync files and directories/],
])('a start without %s names the cause', async (_, source, cause) => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-file-system-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const library = join(directory, 'fault.so');
  const headers = ['errno.h', 'unistd.h', 'sys/syscall.h'].flatMap((name) => ['-include', name]);
  execFileSync('cc', ['-shared', '-fPIC', ...headers, '-o', library, '-xc', '-'], {
    input: source,
  });
  const ports = await freePorts(3);
  const addresses = ['http', 'grpc', 'peer'].map((name, at) => `--${name}=127.0.0.1:${ports[at]}`);
  const args = [program, 'start', '--name=n1', `--data=${directory}/data`, ...addresses];
  const options = { env: { LD_PRELOAD: library }, encoding: 'utf8', timeout: 60_000 } as const;
  const { stdout, stderr } = spawnSync(process.execPath, args, options);
  expect(stdout + stderr).toMatch(cause);
});
