/** The leases of ordered messages when a real connection breaks, and when a consumer leaves on purpose. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { openKv, type Kv } from '../../../../client/index.ts';
import type { TestCluster, TestNode } from '../../../support/cluster/cluster-process.ts';
import {
  clusterToken as token,
  slowElections,
  startKvCluster,
} from '../../../support/cluster/kv-cluster.ts';
import { loadReleasedBuild } from '../../../support/cluster/released-build.ts';
import { DroppingProxy } from '../../../support/net/dropping-proxy.ts';
import { bunEnv, findBun } from '../../../support/runtimes.ts';
import { denoPath, root } from '../client-process.ts';

/** No test outlasts this lease, so a message that comes back was given back. */
const longLeaseMs = 3_600_000;
const orderingKey = 'order/7';
let cluster: TestCluster;
let follower: TestNode;
let kv: Kv;
let topicCount = 0;

beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  const leader = await cluster.waitForLeader();
  follower = cluster.nodes.find((node) => node !== leader) ?? leader;
  kv = await openKv({ endpoints: [leader.endpoint], token });
});
afterAll(async () => {
  await kv[Symbol.asyncDispose]();
  await cluster.close();
});

const newTopic = (): string => `topic-${++topicCount}`;

async function statesIn(topic: string): Promise<string[]> {
  return (await kv.queue(topic).peek()).map(({ state }) => state);
}

/** Receives and acknowledges `count` messages. Returns each with its attempt. */
async function drain(topic: string, count: number): Promise<string[]> {
  await using queue = kv.queue<string>(topic);
  const received = [];
  while (received.length < count) {
    const { value, attempt, accept } = await queue.receive({ timeoutMs: 25_000 });
    received.push(`${value} ${attempt}`);
    await accept();
  }
  return received.toSorted();
}

describe.each(['gRPC', 'a URL'])('a worker whose connection over %s breaks', (route) => {
  async function openBehindProxy(): Promise<{ worker: Kv; proxy: DroppingProxy }> {
    const url = new URL(route === 'gRPC' ? `http://${follower.endpoint}` : follower.httpUrl);
    const proxy = await DroppingProxy.open({ host: url.hostname, port: Number(url.port) });
    url.port = `${proxy.port}`;
    const worker = await (route === 'gRPC'
      ? openKv({ endpoints: [url.host], token })
      : openKv(url.href, { token }));
    onTestFinished(async () => {
      await worker[Symbol.asyncDispose]();
      await proxy[Symbol.asyncDispose]();
    });
    return { worker, proxy };
  }

  test('keeps its message beyond the lease, and acknowledges it', async () => {
    const [topic, leaseMs] = [newTopic(), 3000];
    const { worker, proxy } = await openBehindProxy();
    const events: string[] = [];
    let finish: (() => void) | undefined;
    const handle = async (step: string, { attempt }: { attempt: number }): Promise<void> => {
      events.push(`${step} ${attempt}`);
      if (events.length === 1) await new Promise<void>((resolve) => (finish = resolve));
    };
    void worker.listenQueue(handle, { topic, leaseMs });
    for (const step of ['paid', 'shipped']) await kv.enqueue(step, { topic, orderingKey });
    await expect.poll(() => events).toEqual(['paid 1']);
    const other = new AbortController();
    onTestFinished(() => other.abort());
    void kv.listenQueue(handle, { topic, signal: other.signal });
    proxy.closeConnections();
    await kv.enqueue('after the lease', { topic, delay: 1.5 * leaseMs });
    await expect.poll(() => events).toEqual(['paid 1', 'after the lease 1']);
    finish?.();
    await expect.poll(() => events).toEqual(['paid 1', 'after the lease 1', 'shipped 1']);
  });

  test('gets the message that was on its way, as the same attempt', async () => {
    const topic = newTopic();
    const { worker, proxy } = await openBehindProxy();
    const attempts: number[] = [];
    const options = { topic, leaseMs: longLeaseMs };
    void worker.listenQueue((_, { attempt }) => void attempts.push(attempt), options);
    await kv.enqueue('created', { topic, orderingKey });
    await expect.poll(() => statesIn(topic)).toEqual([]);
    proxy.dropResponses();
    await kv.enqueue('paid', { topic, orderingKey });
    await expect.poll(() => statesIn(topic)).toEqual(['running']);
    proxy.closeConnections();
    await expect.poll(() => attempts).toEqual([1, 1]);
  });
});

test.each(['this build', '0.6.0'])(
  'a listener of %s that stops gives back the messages that no handler has',
  async (version) => {
    const client =
      version === 'this build' ? { openKv } : (await loadReleasedBuild('0.6.0')).client;
    const topic = newTopic();
    const steps = Array.from({ length: 100 }, (_, at) => `${100 + at}`);
    const commit = kv.atomic();
    for (const step of steps) commit.enqueue(step, { topic, orderingKey: step });
    await commit.commit();
    await using worker = await client.openKv({ endpoints: [follower.endpoint], token });
    const stop = new AbortController();
    const handled: string[] = [];
    const handle = (step: string): void => {
      handled.push(step);
      stop.abort();
    };
    await worker.listenQueue(handle, { topic, leaseMs: longLeaseMs, signal: stop.signal });
    const rest = steps.filter((step) => !handled.includes(step));
    expect(await drain(topic, rest.length)).toEqual(rest.map((step) => `${step} 1`));
  },
);

function opening(route = 'gRPC'): string {
  const options = { token, leaseMs: longLeaseMs };
  const args =
    route === 'gRPC'
      ? [{ endpoints: [follower.endpoint], ...options }]
      : [follower.httpUrl, options];
  return `import { openKv } from 'kvorum'; const kv = await openKv(...${JSON.stringify(args)});`;
}

describe('a program', () => {
  const runtimes: Record<string, () => readonly string[]> = {
    'Node.js': () => [process.execPath],
    Deno: () => [denoPath, 'run', '--no-config', '--unstable-kv', '-A'],
    Bun: () => [findBun(), '--no-install'],
  };

  async function launch(runtime: string, contents: string) {
    const outfile = join(cluster.directory, 'worker.mjs');
    const options = { bundle: true, platform: 'node', format: 'esm' } as const;
    await build({ stdin: { contents, resolveDir: root }, outfile, ...options });
    const [command = '', ...args] = runtimes[runtime]?.() ?? [];
    const env = {
      DENO_DIR: join(root, '.tmp/deno'),
      DENO_NO_UPDATE_CHECK: '1',
      DENO_KV_ACCESS_TOKEN: token,
      KVORUM_QUEUE_LEASE_MS: `${longLeaseMs}`,
      ...bunEnv,
    };
    const child = spawn(command, [...args, outfile], { env, stdio: ['pipe', 'pipe', 'inherit'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    return child;
  }

  test.each([
    ['Node.js', 'gRPC'],
    ['Deno', 'gRPC'],
    ['Bun', 'gRPC'],
    ['Node.js', 'a URL'],
  ])(
    'that exits in %s over %s fails its running attempt, and gives back the other messages',
    async (runtime, route) => {
      const topic = newTopic();
      await kv
        .atomic()
        .enqueue('a', { topic, orderingKey })
        .enqueue('b', { topic, orderingKey: 'order/8' })
        .enqueue('c', { topic })
        .commit();
      const program = `await kv.listenQueue(() => process.exit(0), { topic: '${topic}' });`;
      expect(await once(await launch(runtime, opening(route) + program), 'exit')).toEqual([
        0,
        null,
      ]);
      expect(await drain(topic, 3)).toEqual(['a 2', 'b 1', 'c 1']);
    },
  );

  test('that ends after a rejection does not hold up the ordering key', async () => {
    const topic = newTopic();
    await kv.enqueue('paid', { topic, orderingKey });
    const program = `(await kv.queue('${topic}').receive()).reject();`;
    expect(await once(await launch('Node.js', opening() + program), 'exit')).toEqual([0, null]);
    expect(await drain(topic, 1)).toEqual(['paid 2']);
  });

  test('that closes under the preload keeps the ordered message of a handler until it exits', async () => {
    await kv.atomic().enqueue('paid', { orderingKey }).enqueue('plain').commit();
    const child = await launch(
      'Deno',
      `import 'kvorum/preload';
      const kv = await Deno.openKv('${follower.httpUrl}');
      await kv.listenQueue((step) => new Promise(() => step === 'plain' && kv.close()));
      console.log('closed');
      await Deno.stdin.read(new Uint8Array(1));`,
    );
    await once(child.stdout, 'data');
    expect(await drain('', 1)).toEqual(['plain 1']);
    expect(await statesIn('')).toEqual(['running']);
    child.stdin.write('\n');
    expect(await drain('', 1)).toEqual(['paid 1']);
  });
});
