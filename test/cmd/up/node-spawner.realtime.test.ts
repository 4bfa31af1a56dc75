import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ProcessSpawner } from '../../../cmd/up/node-spawner.ts';
import { planNodes } from '../../../tools/launcher/index.ts';
import type { NodePlan, ProcessExit } from '../../../tools/launcher/index.ts';
import type { NodeProcess } from '../../../cmd/up/supervisor.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';

let directory = '';
let plan: NodePlan;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-spawner-'));
  const [first] = planNodes({ nodes: 1, basePort: 4512 }, directory);
  if (first === undefined) throw new Error('no node was planned');
  plan = { ...first, logPath: join(directory, 'log') };
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

/** Starts `script` in place of the program. */
function spawn(script: string): {
  readonly process: NodeProcess;
  readonly exit: Promise<ProcessExit>;
} {
  const entryPath = join(directory, 'entry.mjs');
  writeFileSync(entryPath, script);
  const spawner = new ProcessSpawner({ entryPath });
  const started: NodeProcess[] = [];
  const exit = new Promise<ProcessExit>((resolve) => {
    started.push(spawner.spawn(plan, resolve));
  });
  const [process] = started;
  if (process === undefined) throw new Error('nothing was started');
  return { process, exit };
}

const readLog = (): string => readFileSync(plan.logPath, 'utf8');

test('a process gets the arguments of its plan, and its stdout and stderr go to its log', async () => {
  writeFileSync(plan.logPath, 'before\n');
  const { process, exit } = spawn(
    'console.log(process.argv.slice(2).join(" ")); console.error("said"); process.exitCode = 9;',
  );
  expect(process.pid).toBeGreaterThan(0);
  expect(await exit).toEqual({ code: 9, signal: null });
  expect(readLog()).toBe(`before\n${plan.args.join(' ')}\nsaid\n`);
});

test('a process does not inherit the TLS variables', async () => {
  vi.stubEnv('KVORUM_TLS_CERT', 'cert.pem');
  vi.stubEnv('KVORUM_TLS_KEY', 'key.pem');
  vi.stubEnv('KVORUM_LOG_LEVEL', 'warn');
  const { exit } = spawn(
    'console.log(...Object.keys(process.env).filter((name) => name.startsWith("KVORUM_")));',
  );
  vi.unstubAllEnvs();
  expect(await exit).toEqual({ code: 0, signal: null });
  expect(readLog()).toBe('KVORUM_LOG_LEVEL\n');
});

test("a process gets its plan's Node.js options and variables on top of its parent's", async () => {
  const launch = { nodeArgs: ['--title=linked'], environment: { KVORUM_TEST: 'said' } };
  plan = { ...plan, launch };
  const { exit } = spawn(
    'const { env, title } = process; console.log(title, env.KVORUM_TEST, env.PATH !== undefined);',
  );
  expect(await exit).toEqual({ code: 0, signal: null });
  expect(readLog()).toBe('linked said true\n');
});

test('a stop closes the channel, and orders do nothing once the process has ended', async () => {
  const { process, exit } = spawn(
    'process.on("disconnect", () => process.exit(5)); console.log("up"); setInterval(() => {}, 1e6);',
  );
  await waitFor('the process', () => (readLog().includes('up') ? true : undefined));
  process.stop();
  expect(await exit).toEqual({ code: 5, signal: null });
  for (const order of ['pause', 'resume', 'stop', 'kill'] as const) process[order]();
});

test('a process has an IPC channel, so that it notices when its supervisor dies', async () => {
  const { exit } = spawn('process.exitCode = process.connected ? 0 : 1; process.disconnect();');
  expect(await exit).toEqual({ code: 0, signal: null });
});
