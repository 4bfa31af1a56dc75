import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { LocalProcess, nodeCommand } from '../../../tools/launcher/index.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { freePorts } from '../../support/free-ports.ts';
import { lacksCompose, readServices } from './compose.ts';

/** Outlives the timeout of 3 s, and then blocks the event loop. */
const freeze = `process.on('SIGUSR2', () => setTimeout(() => {
  console.error('freezing');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}, 3600));`;

function createDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-watchdog-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

test('the watchdog spares a running node, and kills a frozen one', async () => {
  const ports = await freePorts(3);
  const listeners = ['http', 'grpc', 'peer'].map((name, at) => `--${name}=127.0.0.1:${ports[at]}`);
  let log = '';
  const node = new LocalProcess(nodeCommand(['start', '--name=n1', '--data=n1', ...listeners]), {
    kind: 'captured',
    cwd: createDirectory(),
    environment: {
      KVORUM_WATCHDOG_TIMEOUT: '3s',
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(freeze)}`,
    },
    onOutput: (text) => (log += text),
  });
  onTestFinished(async () => {
    node.signal('SIGKILL');
    await node.exited;
  });
  await waitFor('a log line', () => log || undefined, 60_000);
  node.signal('SIGUSR2');
  expect(await node.exited).toMatchObject({ signal: 'SIGKILL' });
  expect(log).toMatch(/freezing.*the watchdog kills it/s);
});

test('the watchdog kills a node whose event loop runs, but which is not live', () => {
  const watchdog = new URL('../../../dist/cmd/serve/watchdog.js', import.meta.url);
  const source = `import { startWatchdog } from ${JSON.stringify(watchdog.href)};
    const clock = { after: (ms, run) => setTimeout(run, ms) };
    startWatchdog({ name: 'n1', watchdogMs: 100 }, { clock, isLive: () => false });`;
  const { signal, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', source], {
    encoding: 'utf8',
    timeout: 30_000,
  });
  expect(signal).toBe('SIGKILL');
  expect(stderr).toContain('the watchdog kills it');
});

test.skipIf(lacksCompose)(
  'Compose restarts a frozen node, heals, and bounds the logs',
  async () => {
    const node = {
      init: true,
      restart: 'unless-stopped',
      environment: { KVORUM_AUTO_HEAL: 'true', KVORUM_WATCHDOG_TIMEOUT: '1m' },
      logging: { options: { 'max-size': '20m' } },
    };
    expect(await readServices(createDirectory())).toMatchObject({ n1: node, n2: node, n3: node });
  },
);
