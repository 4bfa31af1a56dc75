import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Network } from '../../../../verify/chaos/cluster/network.ts';
import { freeBasePort } from '../../../support/free-ports.ts';

test("a link carries traffic while the runner's event loop is blocked", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-network-'));
  const network = new Network({
    seed: 1,
    directory,
    onStall: vi.fn<() => void>(),
    onFailure: vi.fn<() => void>(),
  });
  onTestFinished(async () => {
    await network.close();
    rmSync(directory, { recursive: true });
  });
  const target = await freeBasePort();
  const port = await network.open('n1', 'n2', target);
  const code = `
    const server = net.createServer((socket) => { socket.end('hello'); server.close(); });
    server.listen(${target}, '127.0.0.1', () => net.connect(${port}, '127.0.0.1').pipe(process.stdout));`;
  expect(execFileSync(process.execPath, ['-e', code], { encoding: 'utf8', timeout: 30_000 })).toBe(
    'hello',
  );
});
