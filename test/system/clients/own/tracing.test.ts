/** The main client's spans, with the real SDK and a real node. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { context, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { TracerProvider, type ReadableSpan } from '@opentelemetry/sdk-trace';
import { build } from 'esbuild';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { openKv, type Kv } from '../../../../client/index.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { denoPath, root } from '../client-process.ts';

const key = ['secret', 'secret key'];
const range = { prefix: ['secret'] };
let cluster: TestCluster;
let kv: Kv;
/** In the order of their start. */
let spans: ReadableSpan[];

const nothing = async () => undefined;
const fail = () => {
  throw new RangeError('secret');
};

function register(hooks = {}): void {
  const processor = {
    onStart: (span: ReadableSpan) => void spans.push(span),
    onEnd: () => undefined,
    forceFlush: nothing,
    shutdown: nothing,
    ...hooks,
  };
  trace.disable();
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [processor] }));
}

const within = <T>(name: string, work: () => Promise<T>) =>
  trace.getTracer('app').startActiveSpan(name, (span) => work().finally(() => span.end()));

function pathOf({ name, parentSpanContext, attributes }: ReadableSpan): string {
  const parent = spans.find((span) => span.spanContext().spanId === parentSpanContext?.spanId);
  return `${parent ? `${pathOf(parent)}/` : ''}${(attributes['db.operation.name'] as string | undefined) ?? name}`;
}
const paths = () => spans.map(pathOf);

async function run(command: string, args: string[], env = {}): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(command, args, { cwd: root, env });
  return stdout + stderr;
}
const runModule = (code: string) => run(process.execPath, ['--input-type=module', '-e', code]);

beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
  kv = await openKv(cluster.node('n1').endpoint, { token, database: 'default', timeoutMs: 60_000 });
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
});
beforeEach(() => {
  spans = [];
  register();
});
afterEach(() => {
  trace.disable();
  const text = JSON.stringify(
    spans.map((span) => [span.name, span.attributes, span.events, span.status]),
  );
  if (text.includes('secret') || text.includes(token)) throw new Error(`a span leaks: ${text}`);
  if (spans.some(({ ended }) => !ended)) throw new Error('a span is still open');
});
afterAll(async () => {
  context.disable();
  kv.close();
  await cluster.close();
});

test('a span follows the conventions for databases', async () => {
  await kv.get(key);
  await using local = await openKv(':memory:');
  await local.get(key);
  const { endpoint } = cluster.node('n1');
  const common = { 'db.system.name': 'kvorum', 'db.operation.name': 'get' };
  const server = { 'server.address': '127.0.0.1', 'server.port': Number(endpoint.split(':')[1]) };
  expect(spans.map(({ name, kind, attributes }) => [name, kind, attributes])).toEqual([
    ['get default', SpanKind.CLIENT, { ...common, ...server, 'db.namespace': 'default' }],
    ['get', SpanKind.CLIENT, common],
  ]);
});

test('each request has exactly one span', async () => {
  const queue = kv.queue('idle');
  const calls = {
    set: () => kv.set(key, 'secret'),
    get: () => kv.get(key),
    getMany: () => kv.getMany([key, key]),
    setExpiry: () => kv.setExpiry(key, null),
    count: () => kv.count(range),
    list: () => kv.list(range).next(),
    listKeys: () => kv.listKeys(range).next(),
    commit: () => kv.atomic().check({ key, versionstamp: null }).commit(),
    delete: () => kv.delete(key),
    increment: () => kv.increment(key),
    setBlob: () => kv.setBlob(key, new Uint8Array(1e6)),
    getBlob: () => kv.getBlob(key),
    getBlobStream: async () => await (await kv.getBlobStream(key)).value?.cancel(),
    moveBlob: () => kv.moveBlob(key, [...key, 'moved']),
    deleteBlob: () => kv.deleteBlob(key),
    deleteRange: () => kv.deleteRange(range),
    enqueue: () => kv.enqueue('secret', { topic: 'idle' }),
    schedule: () => kv.schedule('yearly', '0 0 1 1 *', 'secret'),
    schedules: () => kv.schedules(),
    runSchedule: () => kv.runSchedule('none'),
    unschedule: () => kv.unschedule('yearly'),
    createIndex: () => kv.createIndex('all', { on: range.prefix, fields: ['.'] }),
    indexes: () => kv.indexes(),
    verifyIndex: () => kv.verifyIndex('all'),
    dropIndex: () => kv.dropIndex('all'),
    'queue.length': () => queue.length(),
    'queue.peek': () => queue.peek(),
    'queue.hasConsumer': () => queue.hasConsumer(),
    'queue.cancel': () => queue.cancel('0'.repeat(24)),
    'queue.purge': () => queue.purge(),
    'queue.deadLetters': () => queue.deadLetters(),
    'queue.retryDeadLetters': () => queue.retryDeadLetters(),
    'queue.purgeDeadLetters': () => queue.purgeDeadLetters(),
  };
  for (const call of Object.values(calls)) await call();
  expect(paths()).toEqual(Object.keys(calls));
  expect(spans.filter(({ status }) => status.code !== SpanStatusCode.UNSET)).toEqual([]);
});

test('batched calls keep their own parents', async () => {
  const names = ['a', 'b', 'c'];
  await Promise.all(
    names.map((name) =>
      within(name, async () => {
        await kv.set([name], 1);
        await kv.get([name]);
      }),
    ),
  );
  expect(paths().toSorted()).toEqual(names.flatMap((name) => [name, `${name}/get`, `${name}/set`]));
});

test('a transaction is the parent of its reads', async () => {
  await kv.transaction(async (tx) => {
    await tx.get(key);
    await tx.list(range).next();
    tx.set(key, 'secret');
  });
  expect(paths()).toEqual(['transaction', 'transaction/get', 'transaction/list']);
});

test('a failure has its code or name, and not its message', async () => {
  await kv.createIndex('unique', { on: ['users'], fields: ['.'], unique: true });
  await kv.set(['users', 'secret 1'], 'secret');
  spans = [];
  await expect(kv.set(['users', 'secret 2'], 'secret')).rejects.toThrow('unique');
  await expect(kv.transaction(fail)).rejects.toThrow('secret');
  await expect(kv.get('secret' as never)).rejects.toThrow(TypeError);
  expect(spans.map(({ status, attributes }) => [status.code, attributes['error.type']])).toEqual(
    ['UNIQUE_VIOLATION', 'RangeError', 'TypeError'].map((type) => [SpanStatusCode.ERROR, type]),
  );
});

test('the span of a stream ends with its first result, even if nobody reads it', async () => {
  const watch = kv.watch([key]).getReader();
  const [pages, changes] = [kv.watchList(range), kv.changes(range)];
  await expect.poll(() => spans.map(({ ended }) => ended)).toEqual([true, true, true]);
  await watch.read();
  await kv.set(key, 'secret 2');
  await watch.read();
  await Promise.all([watch.cancel(), pages.cancel(), changes.return?.()]);
  await kv.watch([key]).cancel();
  expect(paths()).toEqual(['watch', 'watchList', 'changes', 'set', 'watch']);
});

test.each(['before', 'after'])(
  'a listener from %s the provider starts a trace for each message',
  async (topic) => {
    if (topic === 'before') trace.disable();
    const stop = new AbortController();
    const { listening } = await within('start', async () => ({
      listening: kv.listenQueue(
        async (_, { atomic }) => {
          await atomic().commit();
          stop.abort();
        },
        { topic, signal: stop.signal },
      ),
    }));
    register();
    await kv.enqueue('secret', { topic });
    await listening;
    const start = topic === 'before' ? [] : ['start', 'start/listenQueue'];
    expect(paths()).toEqual([...start, 'enqueue', `process ${topic}`, `process ${topic}/commit`]);
  },
);

test('pulled messages have spans, and waiting for one has none', async () => {
  trace.disable();
  const queue = kv.queue('pulled');
  for (const value of [1, 2]) await kv.enqueue(value, { topic: 'pulled' });
  register();
  const [leased] = await queue.receiveMany({ waitMs: 60_000 });
  await leased?.extend();
  await leased?.accept();
  await (await queue.receive()).accept();
  await Promise.allSettled([queue.receive(), queue.close()]);
  expect(paths().join(' ')).toBe(
    'queue.receiveMany message.extend message.accept queue.receive message.accept',
  );
});

test.each(['onStart', 'onEnd'])('a write succeeds once although %s throws', async (hook) => {
  register({ [hook]: fail });
  expect((await kv.increment([hook])).value).toBe(1);
});

const example =
  /```js\n([^]*?)```/.exec(readFileSync(join(root, 'docs/guide/tracing.md'), 'utf8'))?.[1] ?? '';

test("the guide's example prints its spans, and an ignored failure stays unhandled", async () => {
  const ignored = `process.on('unhandledRejection', (error) => console.log('unhandled', error.name)); kv.get(['a']);`;
  const output = await runModule(example + ignored);
  expect(output).toMatch(/name: 'set'[^]*name: 'checkout'/);
  expect(output).toContain('unhandled BadResource');
});

test('a minified CommonJS bundle has spans', async () => {
  const target = JSON.stringify({ endpoints: [cluster.node('n1').endpoint], token });
  const contents = example
    .replace("':memory:'", target)
    .replace(/const kv[^]*/, '(async () => {$&})()');
  const outfile = join(cluster.directory, 'bundle.cjs');
  await build({
    stdin: { contents, resolveDir: root },
    outfile,
    bundle: true,
    minify: true,
    platform: 'node',
    logLevel: 'error',
  });
  expect(await run(process.execPath, [outfile])).toContain("'db.operation.name': 'set'");
});

test("Deno's own OpenTelemetry gets the spans of the preload", async () => {
  const program = join(cluster.directory, 'app.js');
  writeFileSync(program, `await (await Deno.openKv('${cluster.node('n1').httpUrl}')).get(['a']);`);
  const flags = ['-ER', '--allow-net=127.0.0.1', '--unstable-kv', '--no-remote', '--no-config'];
  const output = await run(
    denoPath,
    ['run', ...flags, '--preload', './dist/client/preload.js', program],
    {
      DENO_DIR: join(root, '.tmp/deno'),
      DENO_NO_UPDATE_CHECK: '1',
      DENO_KV_ACCESS_TOKEN: token,
      NO_COLOR: '1',
      OTEL_DENO: 'true',
      OTEL_EXPORTER_OTLP_PROTOCOL: 'console',
    },
  );
  expect(output).toMatch(/db\.operation\.name\W+get/);
});

test('the web client has none of this code', () => {
  expect(readFileSync(join(root, 'dist/web/index.js'), 'utf8')).not.toContain('opentelemetry');
});
