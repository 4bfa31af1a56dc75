/** Behavior that only the special files and the tools of Linux can show. The quick tier needs neither. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { reloadInput } from '../../../cmd/process-io.ts';
import { ClusterDirectory } from '../../../cmd/up/cluster-directory.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { planNodes } from '../../../tools/launcher/index.ts';

const disk = new NodeDisk();
const root = mkdtempSync(join(tmpdir(), 'kvorum-linux-'));
afterAll(() => rmSync(root, { recursive: true }));

test('a node fails instead of hanging under a parent that takes no directories', async () => {
  await expect(disk.makeDirectory('/proc/nowhere/x')).rejects.toThrow('/proc/nowhere');
});

test('up fails instead of hanging under a parent that takes no directories', () => {
  const shape = { nodes: 1, basePort: 4512 };
  const plans = planNodes(shape, '/proc/nowhere');
  expect(() => new ClusterDirectory('/proc/nowhere').claim(shape, plans)).toThrow('ENOENT');
});

test('the error for a full disk has advice', async () => {
  const full = await disk.open('/dev/full', { create: false });
  await expect(full.write(Buffer.from('x'), 0)).rejects.toThrow(
    /ENOSPC.* The disk is full: free some space, then start the node again\.$/,
  );
  await full.close();
});

test('a reload does not wait for a pipe', async () => {
  execFileSync('mkfifo', [join(root, 'pipe')]);
  await expect(reloadInput.readFile(join(root, 'pipe'), 1)).rejects.toThrow('regular file');
});
