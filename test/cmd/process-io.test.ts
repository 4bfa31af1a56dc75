import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { UsageError } from '../../cmd/common/errors.ts';
import { exitCodes } from '../../cmd/exit-codes.ts';
import { ProcessIo, reloadInput } from '../../cmd/process-io.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-io-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

test('a file is read up to the size limit, and rejected beyond it', async () => {
  const io = new ProcessIo();
  const path = join(directory, 'f');
  writeFileSync(path, Buffer.alloc(100_000, 7));
  expect(await io.readFile(path, 100_000)).toEqual(Buffer.alloc(100_000, 7));
  await expect(io.readFile(path, 99_999)).rejects.toMatchObject({
    code: 'TOO_LARGE',
    exitCode: exitCodes.limit,
    message: `${path} exceeds the limit of 99999 bytes`,
  });
});

test('an unreadable file is a usage error with a short message', async () => {
  const io = new ProcessIo();
  const missing = io.readFile(join(directory, 'nowhere'), 10);
  await expect(missing).rejects.toThrow(UsageError);
  await expect(missing).rejects.toThrow(/nowhere can't be read: no such file or directory$/);
  await expect(io.readFile(directory, 10)).rejects.toThrow(/can't be read: illegal operation/);
});

test('a shell runs in its own process group, which Ctrl-C does not reach', async () => {
  const io = new ProcessIo();
  // A group with the shell's id exists only if the shell leads that group.
  const leads = 'kill -0 -$$';
  expect(await io.runShell(leads, { input: new Uint8Array(), environment: {} })).toBe(0);
});

test.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
  '%s calls the interrupt listener until it is removed',
  (signal) => {
    const io = new ProcessIo();
    const before = process.listenerCount(signal);
    let interrupts = 0;
    const end = io.onInterrupt(() => {
      interrupts++;
    });
    process.emit(signal);
    process.emit(signal);
    end();
    expect(interrupts).toBe(2);
    expect(process.listenerCount(signal)).toBe(before);
  },
);

test('a reload follows a link, as Kubernetes uses, and reads only regular files', async () => {
  writeFileSync(join(directory, 'file'), 'a');
  symlinkSync('file', join(directory, 'link'));
  expect(await reloadInput.readFile(join(directory, 'link'), 1)).toEqual(Buffer.from('a'));
  await expect(reloadInput.readFile(directory, 1)).rejects.toThrow('regular file');
});
