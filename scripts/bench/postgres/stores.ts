/** The same operations on documents, through the usual Node.js client of Kvorum and of PostgreSQL. */
import type { Pool, PoolClient } from 'pg';

import type { Kv } from '../../../client/index.ts';
import { commitAll } from '../load/kv-load.ts';

type Document = Readonly<Record<string, unknown>> & {
  readonly id: number;
  readonly visits: number;
};

export type Store = {
  readonly fill: (count: number) => Promise<void>;
  readonly put: (id: number) => Promise<unknown>;
  readonly get: (id: number) => Promise<Document | null | undefined>;
  readonly list: (from: number, limit: number) => Promise<readonly Document[]>;
  readonly count: () => Promise<number>;
  /** Reads a document and writes it back, in a transaction. */
  readonly modify: (id: number) => Promise<unknown>;
};

/** About 200 bytes as JSON. */
function documentOf(id: number): Document {
  return {
    id,
    name: `User ${id}`,
    email: `user${id}@example.com`,
    isActive: id % 3 > 0,
    visits: id % 100,
    createdAt: 1_700_000_000_000 + id,
    tags: ['new', `team-${id % 50}`],
    note: `Note ${id} `.padEnd(48, 'x'),
  };
}

function visited(document: Document | null | undefined): Document {
  if (!document) throw new Error('a document is missing');
  return { ...document, visits: document.visits + 1 };
}

const prefix = ['documents'];
const keyOf = (id: number): readonly [string, number] => ['documents', id];

export function kvorumStore(kv: Kv): Store {
  return {
    fill: (to) => commitAll(kv, { to }, (commit, id) => commit.set(keyOf(id), documentOf(id))),
    put: (id) => kv.set(keyOf(id), documentOf(id)),
    get: async (id) => (await kv.get<Document>(keyOf(id))).value,
    list: async (from, limit) => {
      const documents = [];
      for await (const { value } of kv.list<Document>({ prefix, start: keyOf(from) }, { limit }))
        documents.push(value);
      return documents;
    },
    count: () => kv.count({ prefix }),
    modify: (id) =>
      kv.transaction(async (tx) => {
        tx.set(keyOf(id), visited((await tx.get<Document>(keyOf(id))).value));
      }),
  };
}

const statements = {
  fill: "INSERT INTO documents SELECT (body->>'id')::int, body FROM json_array_elements($1) body",
  put: 'INSERT INTO documents VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET body = excluded.body',
  get: 'SELECT body FROM documents WHERE id = $1',
  list: 'SELECT id, body FROM documents WHERE id >= $1 ORDER BY id LIMIT $2',
  count: 'SELECT count(*)::int AS body FROM documents',
  lock: 'SELECT body FROM documents WHERE id = $1 FOR UPDATE',
  update: 'UPDATE documents SET body = $2 WHERE id = $1',
};

/** Each connection prepares a named statement once. */
async function query<Body = Document>(
  client: Pool | PoolClient,
  name: keyof typeof statements,
  ...values: unknown[]
): Promise<Body[]> {
  const { rows } = await client.query<{ body: Body }>({ name, text: statements[name], values });
  return rows.map(({ body }) => body);
}

export function postgresStore(pool: Pool): Store {
  return {
    fill: async (length) => {
      // `json` is read faster than `jsonb`. The free space lets an update stay in its page.
      await pool.query(
        'CREATE TABLE documents (id int PRIMARY KEY, body json NOT NULL) WITH (fillfactor = 90)',
      );
      await query(pool, 'fill', JSON.stringify(Array.from({ length }, (_, id) => documentOf(id))));
      await pool.query('VACUUM ANALYZE documents');
    },
    put: (id) => query(pool, 'put', id, documentOf(id)),
    get: async (id) => (await query(pool, 'get', id))[0],
    list: (from, limit) => query(pool, 'list', from, limit),
    count: async () => (await query<number>(pool, 'count'))[0] ?? 0,
    modify: async (id) => {
      const client = await pool.connect();
      try {
        await client.query('BEGIN');
        await query(client, 'update', id, visited((await query(client, 'lock', id))[0]));
        await client.query('COMMIT');
      } finally {
        client.release();
      }
    },
  };
}
