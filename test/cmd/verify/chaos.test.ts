/** Tests what `chaos` rejects before it starts. Full runs are in test/system/cluster/faults/chaos.long.test.ts. */
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { runChaosCommand } from '../../../cmd/verify/chaos.ts';
import { freeBasePort } from '../../support/free-ports.ts';
import { FakeIo } from '../fake-io.ts';

const options = { minutes: '1', nodes: '3', faults: 'all', clients: '8', basePort: '21000' };

async function run(raw: Partial<Parameters<typeof runChaosCommand>[0]>): Promise<unknown> {
  const context = { clock: new SystemClock(), random: new SystemRandom(), version: '1' };
  return await runChaosCommand({ ...options, ...raw }, { io: new FakeIo(), ...context });
}

test('all invalid options are reported together', async () => {
  const running = run({ minutes: 'x', nodes: '2', faults: 'quake', dir: tmpdir() });
  await expect(running).rejects.toThrow(/--minutes[^]*--dir[^]*--nodes[^]*--faults/);
});

test('chaos does not start if one of its ports is in use', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-chaos-'));
  const basePort = await freeBasePort();
  const server = createServer().listen(basePort + 11, '127.0.0.1');
  await once(server, 'listening');
  const dir = join(folder, 'run');
  const running = run({ basePort: `${basePort}`, dir });
  await expect(running).rejects.toThrow(`port ${basePort + 11} in use by another program`);
  expect(existsSync(dir)).toBe(false);
  server.close();
  rmSync(folder, { recursive: true });
});

test.each([
  [{ groups: '1' }, /--groups/],
  [{ groups: '2', regions: true }, /--groups.*--regions/],
  [{ databases: '2' }, /--databases.*needs --groups/],
])('chaos refuses %o', async (raw, message) => {
  await expect(run(raw)).rejects.toThrow(message);
});
