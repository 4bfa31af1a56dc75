import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { IoError } from '../../../storage/errors.ts';

const disk = new NodeDisk();
let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'kvorum-disk-'));
});
afterEach(async () => {
  await rm(root, { recursive: true });
});

function encode(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

describe('the real disk', () => {
  test('writes at positions, durably or not, and reads back what it wrote', async () => {
    const file = await disk.open(`${root}/f`, { create: true });
    await file.writeDurable(encode('durable'), 4);
    await file.write(encode('plain'), 11);
    await file.sync();
    expect(await file.size()).toBe(16);
    expect(file.readSync(4, 12)).toEqual(encode('durableplain'));
    expect(file.readSync(0, 4)).toEqual(new Uint8Array(4));
    expect(file.readSync(11, 100)).toEqual(encode('plain'));
    expect(file.readSync(16, 1)).toHaveLength(0);
    await file.close();
    await file.close();
    expect(await readFile(`${root}/f`)).toHaveLength(16);
    expect((await stat(`${root}/f`)).mode & 0o007).toBe(0);
  });

  test('reports the free space of an existing path', async () => {
    const { freeBytes, totalBytes } = await disk.space(root);
    expect(freeBytes).toBeGreaterThan(0);
    expect(totalBytes).toBeGreaterThan(freeBytes);
    await expect(disk.space(`${root}/none`)).rejects.toThrow(IoError);
  });

  test('creates only new files and opens only existing ones', async () => {
    await (await disk.open(`${root}/f`, { create: true })).close();
    await expect(disk.open(`${root}/f`, { create: true })).rejects.toThrow(IoError);
    await expect(disk.open(`${root}/g`, { create: false })).rejects.toThrow(IoError);
    await (await disk.open(`${root}/f`, { create: false })).close();
  });

  test('lists names in order, and none for a missing directory', async () => {
    for (const name of ['b', 'a', 'c']) {
      await (await disk.open(`${root}/${name}`, { create: true })).close();
    }
    expect(await disk.list(root)).toEqual(['a', 'b', 'c']);
    expect(await disk.list(`${root}/none`)).toEqual([]);
  });

  test('reads whole files, and returns undefined for a missing one', async () => {
    expect(await disk.read(`${root}/f`)).toBeUndefined();
    const file = await disk.open(`${root}/f`, { create: true });
    await file.write(encode('text'), 0);
    await file.close();
    expect(new TextDecoder().decode(await disk.read(`${root}/f`))).toBe('text');
  });

  test('renames over an existing file, and removes a file idempotently', async () => {
    for (const name of ['old', 'new']) {
      const file = await disk.open(`${root}/${name}`, { create: true });
      await file.write(encode(name), 0);
      await file.close();
    }
    await disk.rename(`${root}/new`, `${root}/old`);
    await disk.syncDirectory(root);
    expect(new TextDecoder().decode(await disk.read(`${root}/old`))).toBe('new');
    await disk.remove(`${root}/old`);
    await disk.remove(`${root}/old`);
    expect(await disk.list(root)).toEqual([]);
    await expect(disk.rename(`${root}/old`, `${root}/new`)).rejects.toThrow(IoError);
  });

  test('creates directories with their parents, idempotently', async () => {
    await disk.makeDirectory(`${root}/a/b/c`);
    await disk.makeDirectory(`${root}/a/b/c`);
    expect(await disk.list(`${root}/a/b`)).toEqual(['c']);
  });

  test('moves a directory with its contents, but not onto a non-empty one', async () => {
    await disk.makeDirectory(`${root}/a/deep`);
    await (await disk.open(`${root}/a/f`, { create: true })).close();
    await disk.makeDirectory(`${root}/b`);
    await disk.rename(`${root}/a`, `${root}/b/c`);
    expect(await disk.list(`${root}/b/c`)).toEqual(['deep', 'f']);
    expect(await disk.list(`${root}/a`)).toEqual([]);
    await disk.makeDirectory(`${root}/a`);
    await expect(disk.rename(`${root}/a`, `${root}/b`)).rejects.toThrow(IoError);
  });

  test('removes a directory recursively and idempotently', async () => {
    await disk.makeDirectory(`${root}/a/deep`);
    await (await disk.open(`${root}/a/deep/f`, { create: true })).close();
    await disk.removeDirectory(`${root}/a`);
    await disk.removeDirectory(`${root}/a`);
    expect(await disk.list(root)).toEqual([]);
  });

  test('does not take a file for a directory', async () => {
    const file = await disk.open(`${root}/f`, { create: true });
    await file.close();
    await expect(disk.makeDirectory(`${root}/f`)).rejects.toThrow('it is not a directory');
  });

  test('errors name the file and keep their cause', async () => {
    const reading = disk.read(root);
    await expect(reading).rejects.toMatchObject({
      code: 'IO',
      path: root,
      cause: { code: 'EISDIR' },
    });
    await expect(reading).rejects.toThrow(`cannot read ${root}`);
    await expect(disk.syncDirectory(`${root}/none`)).rejects.toThrow(IoError);
    const file = await disk.open(`${root}/f`, { create: true });
    await file.close();
    await expect(disk.list(`${root}/f`)).rejects.toThrow(`cannot list ${root}/f`);
    await expect(disk.makeDirectory(`${root}/f/x`)).rejects.toThrow('cannot create directory');
    expect(() => file.readSync(0, 1)).toThrow(IoError);
    await expect(file.size()).rejects.toThrow(IoError);
  });
});
