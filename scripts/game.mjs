// `npm run game`: starts a local cluster, does an operator's part of examples/game/README.md, and runs the game's backend.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

const { env } = process;
const root = join(import.meta.dirname, '..');
const directory = env.GAME_DATA ?? join(root, '.tmp/game');
const host = env.GAME_HOST ?? '127.0.0.1';
const port = Number(env.GAME_PORT ?? 4700);
const basePort = Number(env.GAME_CLUSTER_PORT ?? 4712);
const httpPorts = [basePort, basePort + 10, basePort + 20];
const endpoints = httpPorts.map((each) => `127.0.0.1:${each + 1}`).join(',');
// The shell may have the addresses and tokens of another cluster.
const localEnv = Object.fromEntries(
  Object.entries(env).filter(([name]) => !/^(?:KVORUM|DENO_KV)_/.test(name)),
);

let cluster;
const stopping = new AbortController();
const stop = () => stopping.abort();
stopping.signal.addEventListener('abort', () => {
  if (cluster === undefined) process.exit();
  // A message of base/pinned-messages.ts. On Windows, a signal would end `up` at once.
  cluster.send('kvorum:interrupt', () => undefined);
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, stop);
// As in start.mjs, the loss of the parent counts as SIGTERM.
const parent = process.ppid;
setInterval(() => process.ppid === parent || stop(), 100).unref();

try {
  await requireFreePort();
  if (!env.KV_ENDPOINTS) {
    await startCluster();
    Object.assign(env, await loadOrCreateSecrets(), {
      KV_DATABASE: 'game',
      KV_ENDPOINTS: endpoints,
      KV_URLS: httpPorts.map((each) => `http://127.0.0.1:${each}`).join(','),
    });
  }
  await import('../examples/game/server.mjs');
} catch (error) {
  if (!stopping.signal.aborted) {
    console.error(`error: ${error.message}`);
    process.exitCode = 1;
    stop();
  }
}

async function requireFreePort() {
  const probe = createServer().listen(port, host);
  await once(probe, 'listening').catch((error) => {
    if (error.code !== 'EADDRINUSE') throw error;
    throw new Error(
      `port ${port} in use by another program; stop it, or choose another port with GAME_PORT`,
    );
  });
  await once(probe.close(), 'close');
}

/** Resolves when the cluster is ready. This process exits when the cluster has stopped. */
function startCluster() {
  const flags = [
    `--dir=${directory}`,
    `--base-port=${basePort}`,
    `--cors-origins=http://${host}:${port},http://localhost:${port}`,
  ];
  cluster = spawn(process.execPath, [join(root, 'scripts/start.mjs'), ...flags], {
    env: localEnv,
    stdio: ['inherit', 'pipe', 'pipe', 'ipc'],
    // Otherwise a signal to the process group would arrive twice, which kills the nodes. In a terminal, Ctrl-C is a key of `up`.
    detached: !process.stdin.isTTY,
  });
  cluster.on('close', (code) => process.exit(process.exitCode ?? code ?? 1));
  createInterface(cluster.stderr).on('line', (line) =>
    console.error(
      line.replaceAll('--base-port', 'GAME_CLUSTER_PORT').replaceAll('--dir', 'GAME_DATA'),
    ),
  );
  return new Promise((resolve) => {
    createInterface(cluster.stdout).on('line', (line) => {
      // The suggested commands are for the default database.
      if (!/^ +(?:env|try this|export|npx) /.test(line)) console.log(line);
      // These words are pinned in base/pinned-messages.ts.
      if (/nodes (?:are )?up/.test(line)) resolve();
    });
  });
}

async function loadOrCreateSecrets() {
  const path = join(directory, 'game-secrets.json');
  if (existsSync(path)) return JSON.parse(readFileSync(path, 'utf8'));
  // The first start may have been interrupted.
  await kvorum('db', 'create', 'game', '--output=json').catch((error) => {
    if (!error.stderr?.includes('"ALREADY_EXISTS"')) throw error;
  });
  const secrets = {
    KV_TOKEN: await kvorum('token', 'create', '--db=game', '--output=raw'),
    KV_SIGNING_KEY: await kvorum('signing-key', 'create', '--db=game'),
  };
  writeFileSync(path, JSON.stringify(secrets), { mode: 0o600, flush: true });
  return secrets;
}

async function kvorum(...args) {
  const command = [
    join(root, 'bin/kvorum.js'),
    ...args,
    `--endpoint=${endpoints}`,
    '--timeout=30s',
  ];
  const running = promisify(execFile)(process.execPath, command, { env: localEnv });
  process.once('exit', () => running.child.kill('SIGKILL'));
  return (await running).stdout.trim();
}
