/**
 * The leader of three nodes dies during an import or an export. The console runs in this process, so that a test can
 * kill the leader at a chosen call of the console's client.
 */
import { createHash } from 'node:crypto';
import {
  afterAll,
  afterEach,
  beforeAll,
  expect,
  onTestFailed,
  onTestFinished,
  test,
  vi,
} from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { ClusterClient, type AtomicWrite } from '../../../../client/core/index.ts';
import { openKv } from '../../../../client/index.ts';
import { createDatabase } from '../../../../scripts/lib/databases.ts';
import { connectToCluster, startConsole } from '../../../../tools/console/index.ts';
import type { TransferStatus } from '../../../../tools/console/server/data/types.ts';
import { AcknowledgementReader } from '../../../support/cluster/acknowledgement-reader.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import { DroppingProxy, type MayPass } from '../../../support/net/dropping-proxy.ts';
import { laterMessagesNote } from '../../transfer/fixtures.ts';
import { openSession } from '../server/sign-in.ts';

const clock = new SystemClock();
const timeoutMs = 30_000;
/** The entries and the blob are each several times what a node may send ahead, so the leader's death cuts their streams. */
const rows = Array.from({ length: 4000 }, (_, at) => ({
  key: ['rows', at],
  value: `row ${at} `.padEnd(1000, '.'),
}));
const blob = {
  key: ['video'],
  bytes: createHash('shake256', { outputLength: 4 * 1024 * 1024 })
    .update('seed')
    .digest(),
};
const jobs = ['first', 'second', 'third'];
const counts = { entries: rows.length + 1, messages: jobs.length, skipped: 0, expired: 0 };
const uploadBytes = 256 * 1024;

let cluster: TestCluster;
let admin: ClusterClient;
let databaseCount = 0;
const endpoints = (): string[] => cluster.nodes.map(({ endpoint }) => endpoint);
const open = (database: string) => openKv({ endpoints: endpoints(), database, timeoutMs });

beforeAll(async () => {
  cluster = await TestCluster.start();
  admin = new ClusterClient({ endpoints: endpoints(), timeoutMs }, { clock });
  await createDatabase(admin, 'source');
  await using kv = await open('source');
  for (let at = 0; at < rows.length; at += 500) {
    const atomic = kv.atomic();
    for (const { key, value } of rows.slice(at, at + 500)) atomic.set(key, value);
    await atomic.commit();
  }
  await kv.setBlob(blob.key, blob.bytes);
  for (const job of jobs) await kv.enqueue(job, { delay: 86_400_000 });
});
afterEach(async () => {
  for (const node of cluster.nodes.filter(({ isRunning }) => !isRunning)) {
    node.start();
    await cluster.waitForCatchUp(node);
  }
});
afterAll(async () => {
  admin.close();
  await cluster.close();
});

/** The console calls the leader first. Its calls pass proxies, which can lose the response to a commit. */
async function openConsole() {
  onTestFailed(() => void process.stderr.write(`${cluster.logs()}\n`));
  const leader = await cluster.waitForLeader();
  let onCommitted: (() => void) | undefined;
  const filter = (): MayPass => {
    const reader = new AcknowledgementReader();
    return (bytes) => {
      if (reader.read(bytes).length === 0 || onCommitted === undefined) return true;
      onCommitted();
      onCommitted = undefined;
      return false;
    };
  };
  const proxies = await Promise.all(
    [...new Set([leader, ...cluster.nodes])].map(({ endpoint }) =>
      DroppingProxy.open({ host: '127.0.0.1', port: Number(endpoint.split(':')[1]) }, { filter }),
    ),
  );
  const options = { endpoints: proxies.map(({ port }) => `127.0.0.1:${port}`), timeoutMs };
  const backend = connectToCluster(options, clock);
  const running = await startConsole(backend, { host: '127.0.0.1', port: 0, version: '1.2.3' });
  onTestFinished(async () => {
    await running.close();
    backend.close();
    for (const proxy of proxies) await proxy[Symbol.asyncDispose]();
  });
  const headers = await openSession(running.loginUrl);
  const request = async (path: string, body?: object): Promise<Response> => {
    const post = body && { method: 'POST', body: JSON.stringify(body) };
    const response = await fetch(`${running.url}/api/data/transfers${path}`, { headers, ...post });
    if (!response.ok) throw new Error(await response.text());
    return response;
  };
  const begin = async () => `/${((await (await request('', {})).json()) as { id: string }).id}`;
  const endOf = (path: string) => {
    const findEnd = async () => {
      const status = (await (await request(path)).json()) as TransferStatus;
      return ['done', 'failed'].includes(status.state) && status;
    };
    return waitFor('the end of the transfer', findEnd, 90_000, 100);
  };
  return {
    leader,
    /** Runs `action` when a node acknowledges a commit, and closes that connection instead of passing the response. */
    replaceNextAcknowledgement: (action: () => void) => void (onCommitted = action),
    clientOf: (database: string) => backend.database(database).kv,
    exportSource: async (format: string) => {
      const path = await begin();
      const response = await request(`${path}/export?db=source&format=${format}`);
      const file = Buffer.from(await response.arrayBuffer());
      const status = await endOf(path);
      const notes = status.notes.filter((note) => note !== laterMessagesNote);
      return { file, status: { ...status, notes } };
    },
    /** A repeated key fails the import, whether the file or a resent commit repeats the key. */
    importInto: async (database: string, file: Buffer) => {
      const path = await begin();
      for (let offset = 0; offset < file.length; offset += uploadBytes) {
        const base64 = file.toString('base64', offset, offset + uploadBytes);
        await request(`${path}/upload`, { offset, base64 });
      }
      await request(`${path}/import?db=${database}`, { ifExists: 'fail' });
      return await endOf(path);
    },
  };
}

async function createTarget(): Promise<string> {
  const name = `target-${++databaseCount}`;
  await createDatabase(admin, name);
  return name;
}

/** Also fails if the import has left its marker. */
async function expectCopy(database: string): Promise<void> {
  await using kv = await open(database);
  const entries = await Array.fromAsync(kv.list({ prefix: [] }));
  expect(entries.map(({ key }) => key)).toEqual([...rows, blob].map(({ key }) => key));
  expect(rows.filter(({ value }, at) => entries[at]?.value !== value)).toEqual([]);
  expect(blob.bytes.equals((await kv.getBlob(blob.key)).value ?? Buffer.of())).toBe(true);
  const client = new ClusterClient({ endpoints: endpoints(), timeoutMs, database }, { clock });
  onTestFinished(() => client.close());
  expect(await client.queues.stats(Infinity)).toMatchObject([{ messages: jobs.length }]);
}

const hasMessages = ({ enqueues = [] }: AtomicWrite): boolean => enqueues.length > 0;
const hasRows = ({ mutations }: AtomicWrite): boolean => mutations.length > 100;

test.each([
  { when: 'before it reads the third batch', isChosen: hasRows, nth: 3, isApplied: false },
  { when: 'after it commits the third batch', isChosen: hasRows, nth: 3, isApplied: true },
  { when: 'after it commits the messages', isChosen: hasMessages, nth: 1, isApplied: true },
])('an import writes everything once if the leader dies $when', async (point) => {
  const { leader, replaceNextAcknowledgement, clientOf, exportSource, importInto } =
    await openConsole();
  const { file } = await exportSource('ndjson');
  const target = await createTarget();
  const client = clientOf(target);
  const atomic = client.atomic.bind(client);
  let seenCount = 0;
  let lostCall: Promise<unknown> | undefined;
  vi.spyOn(client, 'atomic').mockImplementation(async (write) => {
    if (!point.isChosen(write) || ++seenCount !== point.nth) return await atomic(write);
    const kill = (): void => leader.process.signal('SIGKILL');
    if (point.isApplied) replaceNextAcknowledgement(kill);
    else leader.process.signal('SIGSTOP');
    const result = atomic(write);
    lostCall = result.catch((error: unknown) => error);
    // The request leaves in the next turn of the event loop.
    if (!point.isApplied) setImmediate(kill);
    return await result;
  });

  const status = await importInto(target, file);
  expect(status).toMatchObject({ state: 'done', ...counts, notes: [] });
  expect(await lostCall).toMatchObject(point.isApplied ? { outcome: 'unknown' } : {});
  expect(leader.process.state).toBe('ended by SIGKILL');
  await expectCopy(target);
});

test.each(['ndjson', 'sqlite'])(
  'an export as %s has everything once if the leader dies amid the entries, and tells of the later state',
  async (format) => {
    const { leader, clientOf, exportSource, importInto } = await openConsole();
    const undisturbed = await exportSource(format);
    const client = clientOf('source');
    const list = client.list.bind(client);
    const lists = vi.spyOn(client, 'list').mockImplementationOnce(async function* (...args) {
      for await (const page of list(...args)) {
        yield page;
        if (!leader.isRunning) continue;
        await leader.kill();
        await using kv = await open('source');
        await kv.atomic().set(rows[0].key, rows[0].value).commit();
      }
    });

    const { file, status } = await exportSource(format);
    expect(status).toMatchObject({ state: 'done', ...counts });
    expect(lists.mock.calls.map(([{ cursor }]) => cursor !== '')).toEqual([false, true]);
    expect(status.notes.length).toBeGreaterThan(undisturbed.status.notes.length);
    const target = await createTarget();
    expect(await importInto(target, file)).toMatchObject({ state: 'done', ...counts });
    await expectCopy(target);
  },
);

test('an export has the whole blob if the leader dies amid the blob', async () => {
  const { leader, clientOf, exportSource } = await openConsole();
  const undisturbed = await exportSource('ndjson');
  const { blobs } = clientOf('source');
  const read = blobs.read.bind(blobs);
  vi.spyOn(blobs, 'read').mockImplementationOnce(async function* (...args) {
    for await (const part of read(...args)) {
      yield part;
      await leader.kill();
    }
  });

  const { file, status } = await exportSource('ndjson');
  expect(leader.isRunning).toBe(false);
  expect(status).toEqual(undisturbed.status);
  expect(file.equals(undisturbed.file)).toBe(true);
});
