/** Tests the faults that the chaos harness injects, from inside the affected process. */
import { fork, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ChaosNode } from '../../../../verify/chaos/cluster/chaos-node.ts';
import { noFaults, powerOff, setupVariable } from '../../../../verify/chaos/cluster/conditions.ts';
import type { Conditions, HarnessSetup } from '../../../../verify/chaos/cluster/conditions.ts';
import { program } from '../../../support/cluster/cluster-process.ts';

const harness = join(dirname(program), '..', 'verify', 'chaos', 'cluster', 'harness.js');
let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'kvorum-harness-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs `code` in a process under the harness, returns the first message it sends, then simulates a power failure. */
async function run(setup: Partial<HarnessSetup>, code: string): Promise<unknown> {
  const path = join(folder, 'program.mjs');
  writeFileSync(path, code);
  const defaults: HarnessSetup = { redirects: {}, conditions: noFaults };
  const child = fork(path, {
    execArgv: ['--import', pathToFileURL(harness).href],
    env: { [setupVariable]: JSON.stringify({ ...defaults, ...setup }) },
  });
  const ended = once(child, 'exit');
  const [message] = (await once(child, 'message')) as [unknown];
  child.send(powerOff, ignore);
  await ended;
  return message;
}

function under(conditions: Partial<Conditions>): Partial<HarnessSetup> {
  return { conditions: { ...noFaults, ...conditions } };
}

const writeTo = (path: string): string => `
  import { open, write, fdatasync } from 'node:fs';
  open('${path}', 'w', (_, file) => {
    const began = process.hrtime.bigint();
    write(file, Buffer.from('text'), 0, 4, 0, (error, written) => fdatasync(file, (failure) =>
      process.send({ written, code: error?.code, later: failure?.code, tookMs: Number(process.hrtime.bigint() - began) / 1e6 })));
  });`;

test('a disk is normal, full or slow', async () => {
  const code = writeTo(join(folder, 'file'));
  expect(await run({}, code)).toMatchObject({ written: 4 });
  expect(await run(under({ diskError: 'ENOSPC' }), code)).toMatchObject({
    code: 'ENOSPC',
    later: 'ENOSPC',
  });
  const slow = (await run(under({ diskDelayMs: 60 }), code)) as { readonly tookMs: number };
  expect(slow.tookMs).toBeGreaterThan(115);
  const slowSync = (await run(under({ syncDelayMs: 60 }), code)) as { readonly tookMs: number };
  expect(slowSync.tookMs).toBeGreaterThan(55);
});

test('a hung disk completes its writes once it is healed', async () => {
  const code = `
    import { openSync, write } from 'node:fs';
    let isHealed = false;
    write(openSync('${join(folder, 'hung')}', 'w'), Buffer.from('text'), 0, 4, 0, () => process.send(isHealed));
    setTimeout(() => { isHealed = process.emit('message', ${JSON.stringify(noFaults)}); }, 100);`;
  expect(await run(under({ isDiskHung: true }), code)).toBe(true);
});

test('a starved event loop runs its timers late', async () => {
  const code = `
    const began = performance.now();
    let ticks = 0;
    setInterval(() => ++ticks === 10 && process.send(performance.now() - began), 5);`;
  expect(await run(under({ cpuShare: 0.1 }), code)).toBeGreaterThan(200);
});

test('a power failure loses data that was neither synced nor written durably', async () => {
  const path = join(folder, 'forgetful');
  const disk = pathToFileURL(join(dirname(program), '..', 'storage', 'disk', 'node-disk.js'));
  const code = `
    import { NodeDisk } from ${JSON.stringify(disk)};
    const file = await new NodeDisk().open('${path}', { create: true });
    await file.write(Buffer.from('synced'), 0);
    await file.sync();
    await file.write(Buffer.from('lost'), 4);
    await file.writeDurable(Buffer.from('durable'), 8);
    process.channel.ref();
    process.send('written');`;
  await run({}, code);
  expect(readFileSync(path, 'latin1')).toBe('synced\0\0durable');
});

test('clocks are offset and run at another rate', async () => {
  const code = `
    const real = () => Number(process.hrtime.bigint()) / 1e6;
    // Real time is read on both sides, so a stall between the reads only widens the range.
    const read = () => ({ before: real(), now: performance.now(), after: real() });
    const [wall, a] = [Date.now(), read()];
    setTimeout(() => {
      const b = read();
      process.send({ wall, rateMin: (b.now - a.now) / (b.after - a.before), rateMax: (b.now - a.now) / (b.before - a.after) });
    }, 50);`;
  const seen = (await run(under({ wallOffsetMs: 3_600_000, clockRate: 1.5 }), code)) as {
    readonly wall: number;
    readonly rateMin: number;
    readonly rateMax: number;
  };
  expect(seen.wall - Date.now()).toBeGreaterThan(3_500_000);
  expect(seen.rateMin).toBeLessThan(1.55);
  expect(seen.rateMax).toBeGreaterThan(1.45);
});

test('connections are redirected to the configured ports', async () => {
  const server = createServer((socket) => socket.end('the detour'));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const code = `
    import { connect } from 'node:net';
    connect(1, '127.0.0.1').on('data', (text) => process.send(String(text)));`;
  expect(await run({ redirects: { 1: port } }, code)).toBe('the detour');
  server.close();
});

function ignore(): void {
  // Unused callback.
}

test('a node that exits while its conditions change does not end the run', async () => {
  const node = new ChaosNode({
    name: 'n1',
    directory: folder,
    redirects: {},
    onHealth: ignore,
    onUnexpectedExit: ignore,
  });
  // The node exits while this process is blocked, so the exit event is still pending.
  node.begin('n1', ['--version']);
  spawnSync('sleep', ['1']);
  node.conditions = { diskDelayMs: 1 };
  // An unhandled error would surface here.
  await expect.poll(() => node.isRunning).toBe(false);
  await node.kill();
});
