/** The data that drills write before a failure, and compare after the procedure. */
import { deepStrictEqual } from 'node:assert';
import { createHash } from 'node:crypto';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { openKv, type Kv, type KvKey } from '../../../client/index.ts';
import type { TestNode } from './cluster-process.ts';

/** By the name of the database; undefined without an owner. Versionstamps and ids are left out, because a restore may change them. */
export type Data = Record<string, Awaited<ReturnType<typeof readDatabase>> | undefined>;
export type Host = Pick<TestNode, 'endpoint'> & {
  readonly token?: string;
  /** For a detached group, which cannot reach the other databases. */
  readonly only?: string;
};

const dayMs = 86_400_000;
const optionsOf = ({ endpoint, token }: Host) => ({
  endpoints: [endpoint],
  token,
  timeoutMs: 60_000,
});

/** Adds every kind of data to a database. Each `label` adds other keys, and overwrites one key. */
export async function writeData(host: Host, database: string, label: string): Promise<void> {
  await using kv = await openKv({ ...optionsOf(host), database });
  const text = `${label} in ${database}`;
  await kv.createIndex('by_name', { on: ['users'], fields: ['name'], unique: true });
  await Promise.all([
    ...[1, 2, 3].map((number) => kv.set(['users', label, number], { name: `${text} ${number}` })),
    kv.set(['latest'], text),
    kv.set(['expiring', label], text.repeat(300), { expireIn: dayMs }),
    kv.setBlob(['blobs', label], Buffer.alloc(900_000, text)),
    kv.enqueue(text, { delay: dayMs }),
    kv.schedule(label, '0 0 29 2 *', text),
  ]);
}

/** Reads every database of the cluster. Fails if a database takes no writes. */
export async function readData(host: Host): Promise<Data> {
  if (host.only !== undefined) return { [host.only]: await readDatabase(host, host.only) };
  const client = new ClusterClient(optionsOf(host), { clock: new SystemClock() });
  const [databases, { ownerless }] = await Promise.all([
    client.catalog.databases(),
    client.groups.list(),
  ]).finally(() => client.close());
  const data: Data = {};
  for (const { name } of databases)
    data[name] = ownerless.includes(name) ? undefined : await readDatabase(host, name);
  return data;
}

export async function expectData(host: Host, expected: Data): Promise<void> {
  deepStrictEqual(await readData(host), expected);
}

async function readDatabase(host: Host, database: string) {
  const options = { ...optionsOf(host), database };
  await using kv = await openKv(options);
  const written = await kv.atomic().delete(['absent']).commit();
  const list = (prefix: KvKey) => readEntries(kv, prefix, written.ok ? written.versionstamp : '');
  const indexes = [];
  for (const { name, on, fields, unique, state } of await kv.indexes())
    indexes.push({ name, on, fields, unique, state, entries: await list([name]) });
  const client = new ClusterClient(options, { clock: new SystemClock() });
  try {
    const databases = await client.catalog.databases({ withUsage: true });
    const messages = await client.queues.peek('', 100);
    return {
      entries: await list([]),
      indexes,
      schedules: await kv.schedules(),
      messages: messages.map(({ payload, dueMs }) => ({ payload: hashOf(payload), dueMs })),
      quota: databases.find(({ name }) => name === database)?.quota,
    };
  } finally {
    client.close();
  }
}

/** The reads are eventual, so that a follower serves them from its own state. */
async function readEntries(kv: Kv, prefix: KvKey, atLeastVersionstamp: string) {
  const options = { consistency: 'eventual', atLeastVersionstamp } as const;
  const entries = [];
  for await (const { key, value, expireAt } of kv.list(
    { prefix },
    { ...options, withExpiry: true },
  )) {
    const blob = key[0] === 'blobs' ? (await kv.getBlob(key, options)).value : null;
    entries.push({ key, value: blob === null ? value : hashOf(blob), expireAt });
  }
  return entries;
}

function hashOf(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
