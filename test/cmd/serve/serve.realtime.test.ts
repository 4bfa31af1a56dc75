import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hashToken } from '../../../cmd/access-token.ts';
import type { NodeConfig } from '../../../cmd/config/config.ts';
import { exitCodes } from '../../../cmd/exit-codes.ts';
import { serve } from '../../../cmd/serve/serve.ts';
import { CorruptionError, UnrepairableError } from '../../../storage/errors.ts';
import { idOfSharedToken } from '../../../storage/index.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { freePorts } from '../../support/free-ports.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { captureLog, QuickStartClock, singleNodeConfig } from '../single-node.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-serve-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

function run(config: NodeConfig): {
  readonly code: Promise<number>;
  readonly stop: () => void;
  readonly lines: readonly string[];
  /** The codes passed to `exit`. */
  readonly exits: readonly number[];
  readonly throwSomewhere: (error: unknown) => void;
} {
  const { logger, lines } = captureLog();
  const exits: number[] = [];
  const listeners: ((error: unknown) => void)[] = [];
  const stopping = new AbortController();
  const code = serve(config, {
    clock: new QuickStartClock(),
    random: seededRandom(3),
    logger,
    exit: (exitCode) => exits.push(exitCode),
    onUncaught: (listener) => listeners.push(listener),
    signal: stopping.signal,
  });
  return {
    code,
    lines,
    exits,
    throwSomewhere: (error) => {
      for (const listener of listeners) listener(error);
    },
    stop: () => {
      stopping.abort();
    },
  };
}

test('a node runs until it is stopped, logs that, and exits with 0', async () => {
  const node = run(await singleNodeConfig(directory));
  await waitFor('the start', () => node.lines.find((line) => line.includes('node started')));
  node.stop();
  expect(await node.code).toBe(exitCodes.done);
  const messages = node.lines.map((line) => /"msg":"([^"]*)"/.exec(line)?.[1]);
  // The election may be logged between the two lines.
  expect(messages).toContain('stopping');
  expect(messages.at(-1)).toBe('stopped');
  expect(node.lines.every((line) => line.includes('"node":"n1"'))).toBe(true);
});

test('a node that cannot start logs why, and its exit code says whether a retry may help', async () => {
  const config = await singleNodeConfig(directory);
  const first = run(config);
  await waitFor('the start', () => first.lines.find((line) => line.includes('node started')));
  const second = run(config);
  expect(await second.code).toBe(exitCodes.otherError);
  expect(second.lines.join('')).toMatch(/the node cannot start/);
  first.stop();
  await first.code;
  const renamed = run({ ...config, name: 'n2' });
  expect(await renamed.code).toBe(exitCodes.usage);
});

test.each([
  [new TypeError('a bug'), exitCodes.otherError],
  [new UnrepairableError('a flipped bit in the log'), exitCodes.corruption],
])('an uncaught error is logged and exits the process immediately: %s', async (error, exitCode) => {
  const node = run(await singleNodeConfig(directory));
  await waitFor('the start', () => node.lines.find((line) => line.includes('node started')));
  node.throwSomewhere(error);
  expect(node.exits).toEqual([exitCode]);
  const line: unknown = JSON.parse(node.lines.at(-1) ?? '');
  expect(line).toMatchObject({
    level: 'error',
    node: 'n1',
    msg: 'fatal error, the node stops',
    err: { message: error.message },
  });
  node.stop();
  await node.code;
});

test('a node that is stopped while waiting for its cluster exits with 0', async () => {
  const config = await singleNodeConfig(directory);
  const initialCluster = new Map([
    ...config.initialCluster,
    ['n2', { host: '127.0.0.1', port: 1 }],
  ]);
  const node = run({ ...config, initialCluster });
  node.stop();
  expect(await node.code).toBe(exitCodes.done);
});

test('a repair restores neither a withdrawn secret nor a withdrawn token', async () => {
  const [secretPath, tokenFile] = [join(directory, 'secret'), join(directory, 'token')];
  const [before, after] = ['a'.repeat(40), 'b'.repeat(40)];
  for (const path of [secretPath, tokenFile]) writeFileSync(path, after);
  const node = run({
    ...(await singleNodeConfig(join(directory, 'data'))),
    peerCredentialPaths: { secretPath, certificates: undefined },
    peerCredentials: { secrets: [before], certificates: undefined },
    tokenFile,
    tokenHashes: [hashToken(before)],
  });
  const logged = async (text: string, nth: number) =>
    await waitFor(text, () => node.lines.filter((line) => line.includes(text))[nth]);
  const renewed = /"secrets":\[.+?\]/.exec(await logged('peer credentials in use', 1))?.[0];
  await logged('the token from the token file grants', 0);
  rmSync(secretPath);
  node.throwSomewhere(new CorruptionError('a flipped bit'));
  const secrets = await logged('peer credentials in use', 2);
  const token = await logged('the token from the token file grants', 1);
  node.stop();
  await node.code;
  expect.soft(secrets).toContain(renewed);
  expect(token).toContain(idOfSharedToken(hashToken(after)));
}, 30_000);

test('between two runs, a node that waits to heal is live and says so', async () => {
  const config = await singleNodeConfig(directory);
  const first = run(config);
  await waitFor('the start', () => first.lines.find((line) => line.includes('node started')));
  first.stop();
  await first.code;
  const [port = 0] = await freePorts(1);
  const initialCluster = new Map([...config.initialCluster, ['n2', { host: '127.0.0.1', port }]]);
  const node = run({ ...config, initialCluster, autoHeal: true });
  await waitFor('the start', () => node.lines.find((line) => line.includes('node started')));
  node.throwSomewhere(new UnrepairableError('the log is gone'));
  const probe = async (path: string) =>
    await (await fetch(`http://127.0.0.1:${config.http.port}${path}`)).text();
  await expect.poll(() => probe('/readyz')).toContain('n1 is starting, and waits for');
  expect(await probe('/livez')).toBe('ok\n');
  node.stop();
  expect(await node.code).toBe(exitCodes.done);
});
